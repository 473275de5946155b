import { useState } from "preact/hooks";
import { v1 } from "../api/http";
import type { Table } from "../api/types";
import { splitList } from "../lib/lists";
import { useList, useTables } from "../state/load";
import { deliveryText } from "../text/deliveries";
import { tableText } from "../text/tables";
import { rightsText } from "../text/rights";
import { Checkbox, Confirm, Input, Select, type Values } from "../widgets/form";
import { ListCard } from "../widgets/list";
import { Await, Notice } from "../widgets/notice";
import { changeAccess } from "./change";

interface Rule {
  name?: string;
  table: string;
  to: string[] | null;
  except?: string[];
}

interface Policy extends Rule {
  name: string;
  conditions: { column: string; not?: boolean; values?: string[]; attribute?: string }[];
  using?: string;
  restrictive?: boolean;
}

interface Mask extends Rule {
  column: string;
  method: string;
  length?: number;
  label?: string;
}

const quote = (text: string) => `'${text.replaceAll("'", "''")}'`;

function describeCondition({ using, conditions }: Policy): string {
  const terms = conditions.map(({ column, not, values, attribute }) => {
    const list = values?.map(quote).join(", ") ?? `USER_ATTRIBUTE(${quote(attribute!)})`;
    return `${column} ${not ? "NOT IN" : "IN"} (${list})`;
  });
  return using ?? (terms.join(" AND ") || "TRUE");
}

function describeAudience({ to, except }: Rule): string {
  const named = to?.map((name) => (name === "public" ? rightsText.everybody : name)).join(", ") || rightsText.nobody;
  return except ? rightsText.except(named, except.join(", ")) : named;
}

const audienceOf = ({ to, except }: Values) => ({ to: splitList(to.trim() || "public"), except: splitList(except) });

function AudienceFields() {
  return (
    <>
      <Input name="to" label={rightsText.toField} />
      <Input name="except" label={rightsText.exceptField} />
    </>
  );
}

export function Rules() {
  return (
    <Await value={useTables()}>
      {(tables) => (
        <>
          <Policies tables={tables} />
          <Masks tables={tables} />
        </>
      )}
    </Await>
  );
}

function Policies({ tables }: { tables: Table[] }) {
  const policies = useList<Policy>(v1`/policies`);
  const isLast = (p: Policy) =>
    !policies.data!.some((other) => other !== p && other.table === p.table && (p.restrictive || !other.restrictive));

  function add(values: Values) {
    const body = { ...values, ...audienceOf(values), restrictive: !!values.restrictive };
    return changeAccess("POST", v1`/policies`, body).then(policies.reload);
  }

  return (
    <ListCard
      label={rightsText.policies}
      empty={rightsText.noPolicies}
      value={policies}
      tools={
        <Confirm primary verb={rightsText.addPolicy} run={add}>
          <p>{rightsText.aboutPolicies}</p>
          <Select name="table" label={deliveryText.table} choices={tables.map(({ name }) => name)} />
          <Input name="name" label={tableText.name} required />
          <Input name="using" label={rightsText.conditionField} required />
          <AudienceFields />
          <Checkbox name="restrictive" label={rightsText.restrictiveField} />
        </Confirm>
      }
      columns={[
        [deliveryText.table, (p) => <b>{p.table}</b>],
        [tableText.name, (p) => p.name],
        [rightsText.appliesTo, describeAudience],
        [rightsText.effect, (p) => (p.restrictive ? rightsText.restrictive : rightsText.permissive)],
        [rightsText.rows, (p) => <code>{describeCondition(p)}</code>],
      ]}
      actions={(p) => (
        <Confirm
          verb={tableText.delete}
          title={p.name}
          run={() => changeAccess("DELETE", v1`/policies/${p.table}/${p.name}`).then(policies.reload)}
        >
          {isLast(p) ? <Notice tone="warn">{rightsText.lastPolicy(p.table)}</Notice> : <p>{rightsText.deleteRule}</p>}
        </Confirm>
      )}
    />
  );
}

function MaskFields({ tables }: { tables: Table[] }) {
  const [table, setTable] = useState(tables[0]?.name);
  const [method, setMethod] = useState("hash");
  const columns = tables.find(({ name }) => name === table)?.columns.map(({ name }) => name) ?? [];
  return (
    <>
      <Select name="table" label={deliveryText.table} choices={tables.map(({ name }) => name)} onChange={setTable} />
      <Select key={table} name="column" label={rightsText.column} choices={[...columns, "_source", "_period"]} />
      <Select
        name="method"
        label={rightsText.shownAs}
        choices={Object.entries(rightsText.methods)}
        onChange={setMethod}
      />
      {method === "hash" && <Input name="label" label={rightsText.labelField} />}
      {method === "first" && <Input name="length" type="number" min={1} label={rightsText.lengthField} required />}
      <AudienceFields />
      <Input name="name" label={rightsText.maskNameField} />
    </>
  );
}

function Masks({ tables }: { tables: Table[] }) {
  const masks = useList<Mask>(v1`/masks`);

  function add(values: Values) {
    const body = { ...values, ...audienceOf(values), length: Number(values.length ?? 0) };
    return changeAccess("POST", v1`/masks`, body).then(masks.reload);
  }

  return (
    <ListCard
      label={rightsText.masks}
      empty={rightsText.noMasks}
      value={masks}
      tools={
        <Confirm verb={rightsText.addMask} run={add}>
          <MaskFields tables={tables} />
        </Confirm>
      }
      columns={[
        [deliveryText.table, (m) => <b>{m.table}</b>],
        [rightsText.column, (m) => m.column],
        [rightsText.appliesTo, describeAudience],
        [rightsText.shownAs, (m) => [rightsText.methods[m.method], m.label, m.length].filter(Boolean).join(" · ")],
      ]}
      actions={({ table, column, name }) => (
        <Confirm
          verb={tableText.delete}
          title={name ?? column}
          run={() => changeAccess("DELETE", v1`/masks/${table}/${column}`, undefined, { name }).then(masks.reload)}
        >
          <p>{rightsText.deleteRule}</p>
        </Confirm>
      )}
    />
  );
}
