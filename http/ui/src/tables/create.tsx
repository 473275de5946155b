import { call, orMissing, read, v1 } from "../api/http";
import type { Column } from "../api/types";
import { useLoad } from "../lib/load";
import { linkTo, redirect, route } from "../lib/route";
import { isNumeric, isTemporal } from "../lib/values";
import { FileStep } from "../send/file";
import { FilePreview, readingOptions, withoutCompanions } from "../send/preview";
import { rehearse } from "../send/review";
import { t } from "../text/en";
import { notify } from "../widgets/dialog";
import { Checkbox, type Choice, Form, Input, Select, type Values } from "../widgets/form";
import { Card, Page } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await } from "../widgets/notice";
import { typeChoices } from "./template";

export function NewTableScreen() {
  return (
    <Page title={t.tables.newTable}>
      <p class="muted">{t.tables.intro}</p>
      <FileStep>{(id) => <Proposal id={id} />}</FileStep>
    </Page>
  );
}

function withCompanions({ name, type, odd }: Column & { odd?: string }): Column[] {
  const suffixes = !odd || type === "VARCHAR" ? [] : isNumeric(type) ? ["__comparator", "__text"] : ["__text"];
  return [{ name, type }, ...suffixes.map((suffix) => ({ name: name + suffix, type: "VARCHAR" }))];
}

async function create(proposed: Column[], values: Values) {
  const { table } = values;
  // PUT would extend a table that exists.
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
  await call("PUT", v1`/tables/${table}`, {
    body: { columns: kept.flatMap(withCompanions), partition_by },
  });
  await call("PUT", v1`/tables/${table}/units`, { body: Object.fromEntries(kept.map((c) => [c.name, c.unit])) });

  const renamed = decided.filter((c) => c.name !== c.header).map((c) => [c.header, c.name || null]);
  if (renamed.length)
    await call("PUT", v1`/tables/${table}/mappings/*`, { body: { columns: Object.fromEntries(renamed) } });

  notify(t.tables.created);
  redirect(linkTo("send", { ...route.value.params, table }));
}

function Proposal({ id }: { id: string }) {
  // Rehearsing a load into a table that does not exist infers the types from every row.
  const params = { ...readingOptions(), table: "proposal_" + id.slice(-12), max_rejects: "100%" };
  const proposal = useLoad((abort) => rehearse(id, params, abort), [id, params]);

  return (
    <>
      <Card title={t.tables.proposedTemplate}>
        <Await value={proposal}>{({ columns }) => <TemplateForm inferred={columns} />}</Await>
      </Card>
      <FilePreview id={id} receipt={proposal.data} />
    </>
  );
}

function TemplateForm({ inferred }: { inferred: Column[] }) {
  const columns = withoutCompanions(inferred);
  const hasOddCells = (column: Column) => inferred.some(({ name }) => name.startsWith(column.name + "__"));

  return (
    <Form verb={t.tables.createTable} action={(values) => create(columns, values)}>
      <div class="row">
        <Input name="table" label={t.tables.tableName} required />
        <Select
          name="partition"
          label={t.tables.partition}
          choices={[
            ["", t.tables.noColumn],
            ...columns.flatMap((c, i): Choice[] => (isTemporal(c.type) ? [[String(i), c.name]] : [])),
          ]}
        />
      </div>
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
              />
            ),
          ],
          [t.tables.unit, (c, i) => <Input hideLabel name={`unit${i}`} label={`${t.tables.unit}: ${c.name}`} />],
          [
            t.tables.oddCells,
            (c, i) =>
              (isNumeric(c.type) || hasOddCells(c)) && (
                <Checkbox name={`odd${i}`} label={t.tables.oddExamples} on={hasOddCells(c)} />
              ),
          ],
        ]}
      />
    </Form>
  );
}
