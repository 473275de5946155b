import { useState } from "preact/hooks";
import { orMissing, read, v1 } from "../api/http";
import { createsIn } from "../api/me";
import type { Column, Job } from "../api/types";
import { createNew } from "../api/version";
import { withoutCompanions } from "../deliveries/words";
import { isNumeric, isTemporal } from "../lib/values";
import { FileStep } from "../send/file";
import { FilePreview, readingOptions } from "../send/preview";
import { rehearse } from "../send/review";
import { useList, useLoad } from "../state/load";
import { linkTo, linkWith, redirect, route } from "../state/route";
import { notify } from "../state/toast";
import { t } from "../text/en";
import { Checkbox, type Choice, Form, Input, Select, type Values } from "../widgets/form";
import { Card, Page } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await, Progress } from "../widgets/notice";
import { companionsOf, typeChoices } from "./template";

export function NewTableScreen() {
  return (
    <Page title={t.tables.newTable}>
      <p class="muted">{t.tables.intro}</p>
      <Await value={useList<{ name: string }>(v1`/databases`)}>
        {(all) => <Steps databases={all.map(({ name }) => name).filter(createsIn)} />}
      </Await>
    </Page>
  );
}

function Steps({ databases }: { databases: string[] }) {
  const first = databases.includes("assay") ? "assay" : (databases[0] ?? "assay");
  const { database = first } = route.value.params;
  const prefix = database === "assay" ? "" : `${database}.`;
  return (
    <>
      {databases.some((name) => name !== "assay") && (
        <div class="row">
          <Select
            label={t.databases.database}
            value={database}
            choices={databases}
            onChange={(database) => redirect(linkWith({ database }))}
          />
        </div>
      )}
      <FileStep>
        {([{ id, filename = "" }]) => <Proposal id={id} prefix={prefix} name={tableNameOf(filename)} />}
      </FileStep>
    </>
  );
}

/** "Lab results 2025-01.csv.gz" becomes "lab_results". */
const tableNameOf = (file: string) =>
  file
    .split(".")[0]
    .toLowerCase()
    .match(/\p{L}+/gu)
    ?.join("_") ?? "";

function withCompanions({ name, type, odd }: Column & { odd?: string }): Column[] {
  return [{ name, type }, ...(odd ? companionsOf({ name, type }) : [])];
}

async function create(prefix: string, proposed: Column[], values: Values) {
  const table = values.table.startsWith(prefix) ? values.table : prefix + values.table;
  if (await read(v1`/tables/${table}`).catch(orMissing)) throw new Error(t.tables.nameTaken);

  const decided = proposed.map((c, i) => ({
    header: c.name,
    name: values[`name${i}`].trim(),
    type: values[`type${i}`],
    unit: values[`unit${i}`],
    odd: values[`odd${i}`],
  }));
  const kept = decided.filter((c) => c.name);
  const partition_by = values.partition ? [`month(${decided[Number(values.partition)].name})`] : [];
  await createNew(v1`/tables/${table}`, {
    columns: kept.flatMap(withCompanions),
    partition_by,
    reference: !!values.reference,
  });
  await createNew(v1`/tables/${table}/units`, Object.fromEntries(kept.map((c) => [c.name, c.unit])));

  const renamed = decided.filter((c) => c.name !== c.header).map((c) => [c.header, c.name || null]);
  if (renamed.length) await createNew(v1`/tables/${table}/mappings/*`, { columns: Object.fromEntries(renamed) });

  notify(t.tables.created);
  redirect(linkTo("send", { ...route.value.params, table }));
}

function Proposal({ id, prefix, name }: { id: string; prefix: string; name: string }) {
  // Rehearsing a load into a table that does not exist infers the types from every row.
  const params = { ...readingOptions(), table: `${prefix}proposal_${id.slice(-12)}`, max_rejects: "100%" };
  const [job, setJob] = useState<Job | null>(null);
  const proposal = useLoad((abort) => rehearse(id, params, abort, setJob), [id, params]);

  return (
    <>
      <Card title={t.tables.proposedTemplate}>
        {proposal.data || proposal.error ? (
          <Await value={proposal}>
            {({ columns }) => <TemplateForm prefix={prefix} name={name} inferred={columns} />}
          </Await>
        ) : (
          <Progress label={t.send.checkingEveryRow} done={job?.bytes} total={job?.bytes_total} />
        )}
      </Card>
      <FilePreview id={id} receipt={proposal.data} refused={!!proposal.error} />
    </>
  );
}

function TemplateForm({ prefix, name, inferred }: { prefix: string; name: string; inferred: Column[] }) {
  const columns = withoutCompanions(inferred);
  const [types, setTypes] = useState(columns.map(({ type }) => type));

  // A column that was proposed as text has cells that fit no other type.
  const hasOddCells = (column: Column) =>
    column.type === "VARCHAR" || inferred.some((other) => other.name.startsWith(column.name + "__"));

  return (
    <Form verb={t.tables.createTable} action={(values) => create(prefix, columns, values)}>
      <div class="row">
        <Input name="table" label={t.tables.tableName} value={name} required />
        <Select
          name="partition"
          label={t.tables.partition}
          choices={[
            ["", t.tables.noColumn],
            ...columns.flatMap((c, i): Choice[] => (isTemporal(c.type) ? [[String(i), c.name]] : [])),
          ]}
        />
      </div>
      <Checkbox name="reference" label={t.tables.isReference} />
      <List
        label={t.tables.columns}
        items={columns}
        step={Infinity}
        columns={[
          [t.tables.inTheFile, (c) => c.name],
          [
            t.tables.nameOrOmit,
            (c, i) => <Input hideLabel name={`name${i}`} label={`${t.tables.name}: ${c.name}`} value={c.name} />,
          ],
          [
            t.tables.type,
            (c, i) => (
              <Select
                hideLabel
                name={`type${i}`}
                label={`${t.tables.type}: ${c.name}`}
                value={c.type}
                choices={typeChoices(c.type)}
                onChange={(type) => setTypes(types.with(i, type))}
              />
            ),
          ],
          [t.tables.unit, (c, i) => <Input hideLabel name={`unit${i}`} label={`${t.tables.unit}: ${c.name}`} />],
          [
            t.tables.oddCells,
            (c, i) =>
              types[i] !== "VARCHAR" &&
              (isNumeric(types[i]) || hasOddCells(c)) && (
                <Checkbox name={`odd${i}`} label={t.tables.oddExamples} on={hasOddCells(c)} />
              ),
          ],
        ]}
      />
    </Form>
  );
}
