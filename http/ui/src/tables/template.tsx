import { call, type Params, read, v1 } from "../api/http";
import { manages } from "../api/me";
import type { Column, Mapping, Table } from "../api/types";
import { readVersion } from "../api/version";
import { sentence, typeInWords } from "../lib/format";
import { unique } from "../lib/lists";
import { isNumeric } from "../lib/values";
import { useList, useLoad } from "../state/load";
import { tableText } from "../text/tables";
import { Checkbox, type Choice, Confirm, Edit, EditForm, Input, openForm, Select, type Values } from "../widgets/form";
import { Card } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await, Notice } from "../widgets/notice";
import { putSettings } from "./checks";
import { sourceLabel } from "./mappings";

const types = [
  "VARCHAR",
  "BIGINT",
  ...[1, 2, 3, 4, 6].map((scale) => `DECIMAL(18,${scale})`),
  "DOUBLE",
  "DATE",
  "TIMESTAMP",
  "BOOLEAN",
];

const describe = (type: string) => `${typeInWords(type)} · ${type}`;

export const typeChoices = (current = "VARCHAR") =>
  unique([current, ...types]).map((type): Choice => [type, describe(type)]);

/** The columns that keep the sign of a cell such as "<0.5", and the text of one such as "pending". */
export function companionsOf({ name, type }: Column): Column[] {
  const suffixes = type === "VARCHAR" ? [] : isNumeric(type) ? ["__comparator", "__text"] : ["__text"];
  return suffixes.map((suffix) => ({ name: name + suffix, type: "VARCHAR" }));
}

function aliases(mappings: Mapping[], column: string): string[] {
  return mappings.flatMap(({ source, columns = {} }) =>
    Object.keys(columns)
      .filter((header) => columns[header] === column)
      .map((header) => `${header} (${sourceLabel(source)})`),
  );
}

export function Template({ table, reload }: { table: Table; reload(): void }) {
  const path = v1`/tables/${table.name}`;
  const edits = manages(table);
  const units = useLoad(() => read<Values>(path + "/units"), [path]);
  const mappings = useList<Mapping>(path + "/mappings");

  async function addColumns(added: object[]) {
    const version = await readVersion<Table>({ path });
    await putSettings(version, { columns: [...version.stored.columns, ...added] });
    reload();
  }

  const lacking = (column: Column) =>
    companionsOf(column).filter((c) => !table.columns.some(({ name }) => name === c.name));

  const companions = new Set(table.columns.flatMap(companionsOf).map(({ name }) => name));
  const acceptsOdd = (column: Column) => lacking(column).length < companionsOf(column).length;

  function oddInWords(column: Column) {
    const held = companionsOf(column).filter(({ name }) => !lacking(column).some((c) => c.name === name));
    return tableText.alsoTakes(held.map(({ name }) => (name.endsWith("__text") ? tableText.words : tableText.limits)));
  }

  async function retype(column: string, { type, force }: Values) {
    const run = (params?: Params) =>
      call<{ rows: number; warnings: string[] }>("POST", path + "/retype", {
        params: { column, type, force: force && 1, ...params },
      });
    const { rows, warnings } = await run({ dry_run: 1 });
    openForm(
      column,
      tableText.rewriteTheTable,
      <>
        <p>{tableText.retypeEffect(rows)}</p>
        {warnings.map((w) => (
          <Notice tone="warn">{sentence(w)}</Notice>
        ))}
      </>,
      () => run().then(reload),
    );
  }

  return (
    <>
      <Card
        title={tableText.columns}
        actions={
          edits && (
            <Confirm verb={tableText.addColumn} run={(column) => addColumns([column])}>
              <Input name="name" label={tableText.name} required />
              <Select name="type" label={tableText.type} choices={typeChoices()} />
            </Confirm>
          )
        }
      >
        <Await value={units}>
          {(known) => (
            <List
              label={tableText.columns}
              items={table.columns.filter((c) => !companions.has(c.name))}
              columns={[
                [tableText.name, (c) => <b>{c.name}</b>],
                [
                  tableText.type,
                  (c) => [describe(c.type), acceptsOdd(c) && <span class="muted"> · {oddInWords(c)}</span>],
                ],
                [tableText.unit, (c) => known[c.name]],
                [tableText.hospitalsCallIt, (c) => aliases(mappings.data ?? [], c.name).join(", ")],
              ]}
              menu={
                !edits
                  ? undefined
                  : ({ name, type }) => (
                      <>
                        {isNumeric(type) && lacking({ name, type }).length > 0 && (
                          <Confirm
                            verb={tableText.acceptOdd}
                            title={name}
                            run={() => addColumns(lacking({ name, type }))}
                          >
                            <p>{tableText.acceptOddEffect(name)}</p>
                          </Confirm>
                        )}
                        {(isNumeric(type) || known[name]) && (
                          <Edit<Values>
                            verb={tableText.setUnit}
                            title={name}
                            path={path + "/units"}
                            save={({ unit }, version) =>
                              putSettings(version, { ...version.stored, [name]: unit }).then(units.reload)
                            }
                          >
                            {(stored) => <Input name="unit" label={tableText.unit} value={stored[name]} />}
                          </Edit>
                        )}
                        <Confirm verb={tableText.changeType} title={name} run={(values) => retype(name, values)}>
                          <Select name="type" label={tableText.type} choices={typeChoices(type)} />
                          <Checkbox name="force" label={tableText.retypeAnyway} />
                        </Confirm>
                      </>
                    )
              }
            />
          )}
        </Await>
      </Card>
      {edits && (
        <Card title={tableText.policy}>
          <EditForm<Table>
            key={JSON.stringify(table.columns)} // a change above makes a new version
            verb={tableText.save}
            path={path}
            save={(policy, version) => putSettings(version, { policy }).then(reload)}
          >
            {({ policy }) => (
              <div class="row">
                <Select
                  name="columns"
                  label={tableText.unknownColumns}
                  value={policy?.columns}
                  choices={[
                    ["refuse", tableText.refuseTheFile],
                    ["ignore", tableText.ignoreThem],
                    ["add", tableText.addThem],
                  ]}
                />
                <Select
                  name="widen"
                  label={tableText.valuesWithMoreDigits}
                  value={policy?.widen}
                  choices={[
                    ["no", tableText.rejectTheRow],
                    ["yes", tableText.widenTheType],
                  ]}
                />
              </div>
            )}
          </EditForm>
        </Card>
      )}
    </>
  );
}
