import { type Dashboard, readDashboard } from "../api/dashboard";
import { call, read, v1 } from "../api/http";
import { can } from "../api/me";
import { groupBy, unique } from "../lib/lists";
import { useLoad, useTables } from "../state/load";
import { linkTo } from "../state/route";
import { notify } from "../state/toast";
import { words } from "../text/dashboards";
import { t } from "../text/en";
import { Action, Form, Input } from "../widgets/form";
import { List } from "../widgets/list";
import { Await, Notice } from "../widgets/notice";

/** Only administrators may list users and roles, but every cluster has these. */
const READING_ROLES = ["hospital", "analyst", "steward"];

export function Sharing({ dashboard: { name, editable } }: { dashboard: Dashboard }) {
  const copy = () => navigator.clipboard.writeText(location.href).then(() => notify(t.widgets.copied));
  return (
    <>
      <p>{words.shareNote}</p>
      {editable && <Readers name={name} />}
      <label class="field">
        <small class="muted">{words.link}</small>
        <input readOnly value={location.href} onFocus={(event) => event.currentTarget.select()} />
      </label>
      <Action run={copy}>{words.copyLink}</Action>
    </>
  );
}

function Readers({ name }: { name: string }) {
  const readers = useLoad(async () => (await readDashboard(name)).shared_with ?? [], [name]);
  const blocked = useLoad(
    async () => (await read<{ items: Blocked[] }>(v1`/dashboards/${name}/blocked`)).items,
    [name, readers.data],
  );
  const change = (method: string, grantee: string) =>
    call(method, v1`/dashboards/${name}/shares/${grantee}`).then(readers.reload);

  return (
    <>
      <Form verb={words.share} action={({ grantee }) => change("PUT", grantee.trim())}>
        <Input name="grantee" label={words.userOrRole} suggestions={READING_ROLES} required />
      </Form>
      <Await value={blocked}>
        {(all) =>
          [...groupBy(all, ({ reader }) => reader)].map(([reader, cards]) => (
            <Obstacle key={reader} reader={reader} cards={cards} mended={blocked.reload} />
          ))
        }
      </Await>
      <Await value={readers}>
        {(names) => (
          <List
            label={words.sharedWith}
            items={names}
            empty={words.onlyYou}
            columns={[[words.sharedWith, (grantee) => grantee]]}
            actions={(grantee) => <Action run={() => change("DELETE", grantee)}>{words.stopSharing}</Action>}
          />
        )}
      </Await>
    </>
  );
}

interface Blocked {
  reader: string;
  card: number;
  title?: string;
  tables?: string[];
}

/** Only a list of codes is granted from here. Patients' rows take a decision of their own. */
function Obstacle({ reader, cards, mended }: { reader: string; cards: Blocked[]; mended(): void }) {
  const lacking = unique(cards.flatMap(({ tables = [] }) => tables));
  const tables = useTables().data?.filter(({ name }) => lacking.includes(name)) ?? [];
  const grant = (table: string) =>
    call("POST", v1`/grants`, { body: { grantee: reader, right: "select", table } }).then(mended);
  return (
    <Notice tone="warn">
      <p>
        {words.cannotRun(
          reader,
          cards.map(({ card, title }) => title || words.card(card)),
        )}
      </p>
      <p>
        {lacking.length ? words.lacksTables(lacking) : words.lacksColumn} {!can("administer") && words.askAdministrator}
      </p>
      {can("administer") && (
        <div class="row remedies">
          {tables.map(({ name, reference, subject }) =>
            reference && !subject ? (
              <Action run={() => grant(name)}>{words.letRead(reader, name)}</Action>
            ) : (
              <a class="button" href={linkTo("tables", { table: name, tab: "patients" })}>
                {words.decideReaders(name)}
              </a>
            ),
          )}
        </div>
      )}
    </Notice>
  );
}
