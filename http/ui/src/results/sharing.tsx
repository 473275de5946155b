import { Bookmark } from "lucide";
import type { ComponentChildren } from "preact";
import type { Rows } from "../api/arrow";
import { createEndpoint } from "../api/endpoint";
import { call, type Params, readAll, v1 } from "../api/http";
import { me } from "../api/me";
import { storedSQL } from "../api/statement";
import type { Query, SavedQuery, Statement } from "../api/types";
import { type ChartSpec, hasNumbers } from "../charts/spec";
import { platformZone } from "../lib/zone";
import { linkTo, navigate, route, stateOf } from "../state/route";
import { notify } from "../state/toast";
import { words } from "../text/dashboards";
import { answerText } from "../text/results";
import { endpointText } from "../text/endpoints";
import { Action, Checkbox, Confirm, Input, openCopyDialog, type Values } from "../widgets/form";
import { Icon } from "../widgets/icon";
import { Popover } from "../widgets/popover";
import { SaveToCard } from "./card";
import { changing } from "./changing";
import { AddToDashboard } from "./dashboard";
import { PatientNotice } from "./identifiers";

/** Sharing the same thing again must not push an older link out. */
const links = new Map<string, string>();

const ONLY_ON_SCREEN = { all_rows: "", own_rights: "" };

interface Props {
  statement: Statement;
  query: Query;
  head: Rows;
  spec: ChartSpec;
  title?: string;
  labels?: Record<string, string>;
  /** The tab that shows unless the URL names another. */
  initial?: string;
  alert?(query: Query): ComponentChildren;
  kept?: Params;
}

export function Sharing(props: Props) {
  const { statement, query, head, spec, title, labels, initial } = props;
  const { params, session, zone } = statement;
  const sql = storedSQL(statement);
  // The editor may have moved on since the statement ran, and a result belongs to the user who ran it.
  const editor = route.value.screen === "sql" && { q: "", params: "", run: "", tz: zone || platformZone.value };
  const state = { ...route.value.params, ...props.kept, ...editor, ...spec, ...ONLY_ON_SCREEN, study: query.study };
  const viewOf = (tab?: string) => stateOf(route.value.screen, { ...state, ...(tab && { tab }) });
  const save = (title?: string) =>
    call<SavedQuery>("POST", v1`/saved`, { body: { title, sql, params, view: viewOf(title && "chart") } });

  async function saveChart({ title, replace }: Values) {
    const earlier = replace ? (await readAll<SavedQuery>(v1`/saved`)).filter((saved) => saved.title === title) : [];
    await save(title);
    for (const { id } of earlier) await call("DELETE", v1`/saved/${id}`);
    notify(earlier.length ? answerText.replaced : answerText.saved);
  }

  const drawn = hasNumbers(head) && (route.value.params.tab ?? initial) === "chart";
  const kind = spec.chart === "number" ? "figure" : drawn ? "chart" : "table";

  async function share() {
    const key = JSON.stringify([sql, params, location.hash]);
    const id = links.get(key) ?? (await save()).id;
    links.set(key, id);
    openCopyDialog(
      answerText.linkForColleagues,
      `${answerText.linkNote} ${session ? answerText.withoutSession : ""}`,
      `${location.origin}/${linkTo("s", { id })}`,
    );
  }

  async function publish({ name }: Values) {
    await createEndpoint(name, statement);
    me.value = { ...me.value, endpoints: true };
    navigate(linkTo("endpoints", { name }));
  }

  const card = { kind, title, sql, params, labels, chart: spec, view: viewOf() } as const;
  const schedule = props.alert?.(query);
  const changesAlert = !!changing.value && "schedule" in changing.value;
  // The main action of the SQL page is to run, and that of a changed card is to save it there.
  const isMain = route.value.screen === "ask" && !changing.value;
  const summary = (
    <>
      <Icon of={Bookmark} />
      <span>{answerText.saveOrShare}</span>
    </>
  );

  return (
    <>
      <SaveToCard card={card} />
      {changesAlert && schedule}
      <Popover isMenu class={isMain ? "primary" : ""} summary={summary}>
        <AddToDashboard cards={[card]} tables={query.tables} withSession={!!session} />
        <Confirm verb={answerText.saveChart} run={saveChart}>
          <Input name="title" label={answerText.title} value={title} required />
          <Checkbox name="replace" label={words.replaceChart} />
          <PatientNotice />
          {session && <p>{answerText.withoutSession}</p>}
        </Confirm>
        <Action run={share}>{answerText.shareLink}</Action>
        {!changesAlert && schedule}
        <Confirm verb={endpointText.create} run={publish}>
          <p>{endpointText.createNote}</p>
          <Input name="name" label={endpointText.name} required />
          <PatientNotice />
          {session && <p>{answerText.withoutSession}</p>}
        </Confirm>
      </Popover>
    </>
  );
}
