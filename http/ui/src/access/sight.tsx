import { useState } from "preact/hooks";
import { read, v1 } from "../api/http";
import { useList, useLoad, useTables } from "../state/load";
import { t } from "../text/en";
import { Select } from "../widgets/form";
import { Card } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await } from "../widgets/notice";
import { useOtherObjects } from "./change";

interface TableAccess {
  parts: { through: string; rows?: string; clear: string[]; masked: Record<string, string>; hidden?: string[] }[];
  reasons: { subject: string; effect: string; decided_by: string }[];
}

const namesOf = (list: { data?: { name: string }[] }) => (list.data ?? []).map(({ name }) => name);

/** "What does this user see?" The server answers with the decisions that it makes for a query. */
export function Sight() {
  const [name, setName] = useState("");
  const [table, setTable] = useState("");
  const grantees = [...namesOf(useList(v1`/users`)), ...namesOf(useList(v1`/roles`))];
  const tables = [...namesOf(useTables()), ...useOtherObjects().filter((object) => !object.endsWith(".*"))];

  return (
    <>
      <div class="row">
        <Select label={t.rights.userOrRole} value={name} choices={grantees} onChange={setName} />
        <Select label={t.deliveries.table} value={table} choices={tables} onChange={setTable} />
      </div>
      {name && table && <Answer name={name} table={table} />}
    </>
  );
}

function Answer({ name, table }: { name: string; table: string }) {
  const title = t.rights.sees(name, table);
  return (
    <Await value={useLoad(() => read<TableAccess>(v1`/access/${name}/${table}`), [name, table])}>
      {({ parts, reasons }) => (
        <>
          <Card title={title}>
            <List
              label={title}
              items={parts}
              empty={t.rights.nothing}
              columns={[
                [t.rights.through, (p) => <b>{p.through}</b>],
                [t.rights.rows, (p) => (p.rows ? <code>{p.rows}</code> : t.rights.allRows)],
                [t.rights.inClear, (p) => p.clear.join(", ")],
                [t.rights.masked, (p) => Object.entries(p.masked).map((entry) => <p>{entry.join(": ")}</p>)],
                [t.rights.hidden, (p) => p.hidden?.join(", ")],
              ]}
            />
          </Card>
          <Card title={t.rights.why}>
            <List
              label={t.rights.why}
              items={reasons}
              columns={[
                [t.rights.what, (r) => r.subject],
                [t.rights.effect, (r) => r.effect],
                [t.rights.decidedBy, (r) => r.decided_by],
              ]}
            />
          </Card>
        </>
      )}
    </Await>
  );
}
