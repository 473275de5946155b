import { createEndpoint } from "../api/endpoint";
import { call, v1 } from "../api/http";
import type { SavedQuery, Statement } from "../api/types";
import type { ChartSpec } from "../charts/spec";
import { linkTo, linkWith, navigate, route } from "../state/route";
import { notify } from "../state/toast";
import { t } from "../text/en";
import { Action, Confirm, Input, openCopyDialog } from "../widgets/form";

/** Sharing the same thing again must not push an older link out. */
const links = new Map<string, string>();

export function Sharing({ statement: { sql, params, session }, spec }: { statement: Statement; spec: ChartSpec }) {
  function save(title?: string) {
    // The editor may have moved on since the statement ran, and a result belongs to the user who ran it.
    const editor = route.value.screen === "sql" && { q: "", params: "", run: "" };
    const view = linkWith({ ...editor, ...spec, ...(title && { tab: "chart" }) });
    return call<SavedQuery>("POST", v1`/saved`, { body: { title, sql, params, view } });
  }

  async function share() {
    const key = JSON.stringify([sql, params, location.hash]);
    const id = links.get(key) ?? (await save()).id;
    links.set(key, id);
    openCopyDialog(
      t.results.linkForColleagues,
      `${t.results.linkNote} ${session ? t.results.withoutSession : ""}`,
      `${location.origin}/${linkTo("s", { id })}`,
    );
  }

  return (
    <>
      <Action run={share}>{t.results.shareLink}</Action>
      <Confirm verb={t.results.saveChart} run={({ title }) => save(title).then(() => notify(t.results.saved))}>
        <Input name="title" label={t.results.title} required />
        {session && <p>{t.results.withoutSession}</p>}
      </Confirm>
      <Confirm
        verb={t.endpoints.create}
        run={({ name }) => createEndpoint(name, { sql, params }).then(() => navigate(linkTo("endpoints", { name })))}
      >
        <p>{t.endpoints.createNote}</p>
        <Input name="name" label={t.endpoints.name} required />
        {session && <p>{t.results.withoutSession}</p>}
      </Confirm>
    </>
  );
}
