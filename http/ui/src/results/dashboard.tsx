import { useState } from "preact/hooks";
import {
  changeCards,
  createDashboard,
  type Dashboard,
  type DashboardBody,
  type DashboardCard,
  type DashboardFilter,
  draftKey,
  exemptions,
  usualFilters,
} from "../api/dashboard";
import { readAll, v1 } from "../api/http";
import type { Table } from "../api/types";
import { sentence } from "../lib/format";
import { useLoad } from "../state/load";
import { linkTo } from "../state/route";
import { recall, remember } from "../state/storage";
import { words } from "../text/dashboards";
import { answerText } from "../text/results";
import { openDialog } from "../widgets/dialog";
import { Action, Checkbox, type Choice, Form, Input, Select, type Values } from "../widgets/form";
import { Await } from "../widgets/notice";
import { viewFor } from "./asked";
import { PatientNotice } from "./identifiers";

interface Props {
  /** A single card gets its title and kind in the dialog. */
  cards: DashboardCard[];
  /** What the cards read, for the filters of a new dashboard. */
  tables?: string[];
  withSession?: boolean;
  verb?: string;
}

const NEW = "+"; // no dashboard can have this name

/** If this tab is editing the dashboard, its draft gets the cards too, and can still be saved. */
async function addCards(name: string, cards: DashboardCard[]): Promise<Dashboard> {
  const draft = recall<(DashboardBody & { etag: string }) | null>(draftKey(name), null);
  const { dashboard, before, after } = await changeCards(name, (old) => [...old, ...cards]);
  if (draft) {
    const etag = draft.etag === before ? after : draft.etag;
    remember(draftKey(name), { ...draft, cards: [...draft.cards, ...cards], etag }, sessionStorage);
  }
  return dashboard;
}

export function AddToDashboard(props: Props) {
  const open = () => openDialog(words.addToDashboard, <Choices {...props} />);
  return <Action run={open}>{props.verb ?? words.addToDashboard}</Action>;
}

function Choices(props: Props) {
  const all = useLoad(
    () => Promise.all([readAll<Dashboard>(v1`/dashboards`), readAll<Table>(v1`/tables`), usualFilters(props.tables)]),
    [],
  );
  return (
    <Await value={all}>
      {([list, known, usual]) => (
        <Fields {...props} {...{ known, usual }} own={list.filter(({ editable }) => editable)} />
      )}
    </Await>
  );
}

function Fields({
  cards,
  withSession,
  own,
  known,
  usual,
}: Props & { own: Dashboard[]; known: Table[]; usual: DashboardFilter[] }) {
  const [target, setTarget] = useState(own.find(({ name }) => name === recall("dashboard", ""))?.name ?? NEW);
  const single = cards.length === 1 ? cards[0] : undefined;

  const filters = own.find(({ name }) => name === target)?.filters ?? usual;
  const exempt = cards.map((card) => ({ ...card, ignores: exemptions(card, filters, known) }));

  async function add({ title, kind, heading, ...ticks }: Values) {
    const shape = { kind: kind as DashboardCard["kind"], width: undefined, height: undefined }; // the kind's usual size
    const chosen = single ? [{ ...single, title, ...shape, ignores: unticked(filters, ticks) }] : exempt;
    const added = chosen.map((card) => ({ ...card, view: viewFor(card) }));
    const dashboard =
      target === NEW ? await createDashboard({ title: heading, filters, cards: added }) : await addCards(target, added);
    remember("dashboard", dashboard.name);
    openDialog(
      words.added,
      <>
        <p>{words.addedTo(dashboard.title)}</p>
        <a class="button primary" href={linkTo("dashboard", { name: dashboard.name })}>
          {words.openDashboard}
        </a>
      </>,
    );
  }

  return (
    <Form verb={words.addToDashboard} action={add}>
      {single && <Input name="title" label={words.cardTitle} value={single.title} required />}
      {single && <Select name="kind" label={words.showAs} value={single.kind} choices={QUERY_KINDS} />}
      <Select
        label={words.dashboard}
        value={target}
        choices={[[NEW, words.newDashboard], ...own.map(({ name, title }): Choice => [name, title])]}
        onChange={setTarget}
      />
      {target === NEW && <Input name="heading" label={words.dashboardTitle} required />}
      {single && <FilterTicks key={target} filters={filters} ignored={exempt[0].ignores} />}
      <PatientNotice />
      {withSession && <p>{answerText.withoutSession}</p>}
    </Form>
  );
}

export const QUERY_KINDS = (["chart", "figure", "table"] as const).map((kind): Choice => [kind, words.kinds[kind]]);

/** Asks which filters of its dashboard a card follows. */
export function FilterTicks({ filters, ignored = [] }: { filters: DashboardFilter[]; ignored?: string[] }) {
  return filters.length ? (
    <fieldset class="row">
      <legend>{words.follows}</legend>
      {filters.map(({ name, label }) => (
        <Checkbox
          name={`filter.${name}`}
          label={label || sentence(name.replaceAll("_", " "))}
          on={!ignored.includes(name)}
        />
      ))}
    </fieldset>
  ) : null;
}

export const unticked = (filters: DashboardFilter[], values: Values) =>
  filters.map(({ name }) => name).filter((name) => !values[`filter.${name}`]);
