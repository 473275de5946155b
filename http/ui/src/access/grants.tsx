import { useState } from "preact/hooks";
import { hospitalLabel } from "../api/hospitals";
import { v1 } from "../api/http";
import type { Grant } from "../api/types";
import { columnsInWords, formatTime } from "../lib/format";
import { splitList } from "../lib/lists";
import { useTables } from "../state/load";
import { deliveryText } from "../text/deliveries";
import { accessText } from "../text/access";
import { rightsText } from "../text/rights";
import { Checkbox, Confirm, Input, Select, type Values } from "../widgets/form";
import { changeAccess, useOtherObjects } from "./change";

/** What users and roles have in common. */
export interface Grantee {
  name: string;
  roles: string[];
  roles_until?: Record<string, string>;
  grants?: Grant[];
  revoked?: Grant[];
}

const TABLE_RIGHTS = ["select", "history", "load", "update", "delete", "approve", "manage"];

export const hasEnded = (end?: string) => !!end && Date.parse(end) <= Date.now();

export const describeEnd = (end: string) => (hasEnded(end) ? rightsText.ended : rightsText.until)(formatTime(end));

export function describeRoles({ roles, roles_until: ends = {} }: Grantee): string[] {
  return roles.map((role) => (Object.hasOwn(ends, role) ? `${role} (${describeEnd(ends[role])})` : role));
}

export const rightInWords = (right: string) => rightsText.inWords[right] ?? right;

const objectInWords = (table: string) =>
  table === "*" ? rightsText.allTables : table.endsWith(".*") ? rightsText.tablesOf(table.slice(0, -2)) : table;

function describe(grant: Grant): string {
  const { right, role, table, endpoint = grant.function, columns, sources, own_sources } = grant;
  const limits = [
    columns && columnsInWords(columns.join(", ")),
    sources?.map(hospitalLabel).join(", "),
    own_sources && rightsText.ownSource,
  ];
  return [
    right?.split(", ").map(rightInWords).join(", ") ?? rightsText.role(role!),
    table && objectInWords(table),
    endpoint,
    ...limits,
  ]
    .filter(Boolean)
    .join(" · ");
}

/** Lists the grants, with one line for the rights on the same object, and then what was taken away. */
export function Holdings({ of: { grants = [], revoked = [] } }: { of: Grantee }) {
  const lines = new Map<string, Grant>();
  for (const grant of grants) {
    const key = JSON.stringify({ ...grant, right: "" });
    lines.set(key, { ...grant, right: [lines.get(key)?.right, grant.right].filter(Boolean).join(", ") });
  }

  return (
    <>
      {Array.from(lines.values(), (grant) => (
        <p>{describe(grant)}</p>
      ))}
      {revoked.map((grant) => (
        <p>
          <b>{rightsText.revoked}</b> {describe(grant)}
        </p>
      ))}
    </>
  );
}

function RightFields() {
  const objects = [...(useTables().data ?? []).map(({ name }) => name), ...useOtherObjects()];
  return (
    <>
      <Select
        name="right"
        label={accessText.right}
        choices={TABLE_RIGHTS.map((right) => [right, rightInWords(right)])}
      />
      <Select name="table" label={deliveryText.table} value="" choices={[...objects, ["*", rightsText.allTables]]} />
    </>
  );
}

function GrantFields({ roles }: { roles: string[] }) {
  const [role, setRole] = useState("");
  return (
    <>
      {roles.length > 0 && (
        <Select
          name="role"
          label={rightsText.what}
          onChange={setRole}
          choices={[["", rightsText.aRight], ...roles.map((name): [string, string] => [name, rightsText.role(name)])]}
        />
      )}
      {role ? (
        <Input name="valid_until" type="date" label={rightsText.endsOn} />
      ) : (
        <>
          <RightFields />
          <Input name="columns" label={accessText.onlyColumns} />
          <Checkbox name="own_sources" label={rightsText.onlyOwnSource} />
        </>
      )}
    </>
  );
}

function RevokeFields({ held }: { held: Grant[] }) {
  const [index, setIndex] = useState(held.length ? "0" : "");
  const choices = held.map((grant, i): [string, string] => [String(i), describe(grant)]);
  return (
    <>
      <Select
        name="index"
        label={rightsText.what}
        onChange={setIndex}
        choices={[...choices, ["", rightsText.aRight]]}
      />
      {!index && <RightFields />}
    </>
  );
}

/** The buttons Grant and Revoke. A built-in role takes no roles, and gives up what it comes with table by table. */
export function GrantActions(props: { to: Grantee; roles: string[]; builtin?: boolean; done: () => void }) {
  const { name: grantee, roles, grants = [] } = props.to;
  const removable = grants.filter(
    ({ table, right }) => !props.builtin || right === "execute" || (table && table !== "*"),
  );
  const held: Grant[] = [...removable, ...roles.map((role) => ({ role }))];

  async function send(path: string, grant: Grant) {
    if (!grant.role && grant.table === "") throw new Error(rightsText.chooseTable);
    await changeAccess("POST", path, { ...grant, grantee });
    props.done();
  }

  function grant({ columns, own_sources, ...rest }: Values) {
    return send(v1`/grants`, { ...rest, own_sources: !!own_sources, ...(columns && { columns: splitList(columns) }) });
  }

  return (
    <>
      <Confirm verb={accessText.grant} title={grantee} run={grant}>
        <GrantFields roles={props.builtin ? [] : props.roles.filter((role) => role !== grantee)} />
      </Confirm>
      <Confirm
        verb={accessText.revoke}
        title={grantee}
        run={({ index, ...named }) => send(v1`/grants/revoke`, index ? held[Number(index)] : named)}
      >
        <RevokeFields held={held} />
      </Confirm>
    </>
  );
}
