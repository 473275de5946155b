import { withoutCompanions } from "../api/names";
import { call, v1 } from "../api/http";
import { can, me } from "../api/me";
import type { Table } from "../api/types";
import type { Version } from "../api/version";
import { linkTo } from "../state/route";
import { notify } from "../state/toast";
import { t } from "../text/en";
import { tableText } from "../text/tables";
import { measure } from "../text/measure";
import { setupText } from "../text/setup";
import { Checkbox, Confirm, EditForm, Select, type Values } from "../widgets/form";
import { Card } from "../widgets/layout";
import { putSettings } from "./checks";

export function Patients({ table, reload }: { table: Table; reload(): void }) {
  const save = ({ column, shared, impersonal }: Values, version: Version<Table>) =>
    putSettings(version, {
      subject: column ? { ...version.stored.subject, column, per_source: !shared } : {},
      no_subject: !column && !!impersonal,
    }).then(reload);

  const personal = table.personal_columns;

  return (
    <>
      <Card
        title={setupText.readers}
        actions={
          <>
            {me.value.exposure && (
              <a class="button" href={linkTo("exposure")}>
                {t.shell.exposure}
              </a>
            )}
            {!personal && can("administer") && me.value.method !== "open" && <LetAnalystsIn table={table} />}
          </>
        }
      >
        <p>{personal ? setupText.undecided(personal) : setupText.readersNote}</p>
      </Card>
      <Card title={setupText.patients}>
        <EditForm<Table>
          key={JSON.stringify(table.key)}
          verb={tableText.save}
          path={v1`/tables/${table.name}`}
          save={save}
        >
          {({ subject, columns, no_subject, personal_columns }) => (
            <>
              <Select
                name="column"
                label={setupText.patient}
                value={subject?.column ?? ""}
                choices={[["", measure.none], ...withoutCompanions(columns).map(({ name }) => name)]}
              />
              <div>
                {(no_subject || personal_columns) && (
                  <Checkbox name="impersonal" label={setupText.impersonal} on={no_subject} />
                )}
                <Checkbox name="shared" label={setupText.sharedNumbers} on={subject && !subject.per_source} />
              </div>
            </>
          )}
        </EditForm>
      </Card>
    </>
  );
}

export function LetAnalystsIn({ table, done }: { table: Table; done?(): void }) {
  const patient = table.subject?.column;
  const others = withoutCompanions(table.columns)
    .map(({ name }) => name)
    .filter((name) => name !== patient);
  const opensPlainly = (name: string) => !table.closed_columns?.includes(name);
  async function grant(values: Values) {
    const ticked = others.filter((_, i) => values[i]);
    if (!ticked.length) throw new Error(setupText.noColumns);
    const isPlain = others.every((name) => ticked.includes(name) === opensPlainly(name));
    const columns = isPlain ? undefined : [...(patient ? [patient] : []), ...ticked, "_source", "_period"];
    await call("POST", v1`/grants`, { body: { grantee: "analyst", right: "select", table: table.name, columns } });
    notify(setupText.granted);
    done?.();
  }
  return (
    <Confirm primary verb={setupText.letIn} run={grant}>
      <p>{patient ? setupText.letInNote : setupText.letInPlain}</p>
      <div>
        {others.map((name, i) => (
          <Checkbox name={String(i)} label={name} on={opensPlainly(name)} />
        ))}
      </div>
    </Confirm>
  );
}
