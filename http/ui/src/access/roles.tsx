import { call, v1 } from "../api/http";
import type { Grant } from "../api/types";
import { splitList } from "../lib/lists";
import { useList, useTables } from "../state/load";
import { t } from "../text/en";
import { Confirm, Input, Select } from "../widgets/form";
import { ListCard } from "../widgets/list";

export interface Role {
  name: string;
  builtin: boolean;
  members: string[];
  grants: Grant[];
}

const tableRights = ["select", "load", "update", "delete", "approve", "manage"];

function describe({ right, role, table, columns, sources }: Grant): string {
  return [right ?? role, table === "*" ? t.tables.allTables : table, columns?.join(", "), sources?.join(", ")]
    .filter(Boolean)
    .join(" · ");
}

export function Roles() {
  const roles = useList<Role>(v1`/roles`);
  const tables = useTables().data ?? [];
  const post = (path: string, body: object) => call("POST", path, { body }).then(roles.reload);

  return (
    <ListCard
      label={t.access.roles}
      value={roles}
      tools={
        <Confirm primary verb={t.access.addRole} run={(values) => post(v1`/roles`, values)}>
          <Input name="name" label={t.tables.name} required />
        </Confirm>
      }
      columns={[
        [t.tables.name, (r) => <b>{r.name}</b>],
        [t.access.rights, (r) => (r.builtin ? t.roles[r.name] : r.grants.map((grant) => <p>{describe(grant)}</p>))],
        [t.access.members, (r) => r.members.join(", ")],
      ]}
      actions={({ name: grantee, builtin, grants }) =>
        !builtin && (
          <>
            <Confirm
              verb={t.access.grant}
              title={grantee}
              run={(values) => post(v1`/grants`, { ...values, grantee, columns: splitList(values.columns) })}
            >
              <Select name="right" label={t.access.right} choices={tableRights} />
              <Select
                name="table"
                label={t.deliveries.table}
                choices={[...tables.map(({ name }) => name), ["*", t.tables.allTables]]}
              />
              <Input name="columns" label={t.access.onlyColumns} />
            </Confirm>
            {grants.length > 0 && (
              <Confirm
                verb={t.access.revoke}
                title={grantee}
                run={({ index }) => post(v1`/grants/revoke`, { ...grants[Number(index)], grantee })}
              >
                <Select
                  name="index"
                  label={t.access.right}
                  choices={grants.map((grant, i) => [String(i), describe(grant)])}
                />
              </Confirm>
            )}
            <Confirm
              verb={t.tables.delete}
              title={grantee}
              run={() => call("DELETE", v1`/roles/${grantee}`).then(roles.reload)}
            >
              <p>{t.access.deleteRole}</p>
            </Confirm>
          </>
        )
      }
    />
  );
}
