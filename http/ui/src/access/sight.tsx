import { useState } from "preact/hooks";
import { read, v1 } from "../api/http";
import { useList, useLoad, useTables } from "../state/load";
import { deliveryText } from "../text/deliveries";
import { rightsText } from "../text/rights";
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
        <Select label={rightsText.userOrRole} value={name} choices={grantees} onChange={setName} />
        <Select label={deliveryText.table} value={table} choices={tables} onChange={setTable} />
      </div>
      {name && table ? <Answer name={name} table={table} /> : <p class="muted">{rightsText.chooseBoth}</p>}
    </>
  );
}

function Answer({ name, table }: { name: string; table: string }) {
  const title = rightsText.sees(name, table);
  return (
    <Await value={useLoad(() => read<TableAccess>(v1`/access/${name}/${table}`), [name, table])}>
      {({ parts, reasons }) => (
        <>
          <Card title={title}>
            <List
              label={title}
              items={parts}
              empty={rightsText.nothing}
              columns={[
                [rightsText.through, (p) => <b>{p.through}</b>],
                [rightsText.rows, (p) => (p.rows ? <code>{p.rows}</code> : rightsText.allRows)],
                [rightsText.inClear, (p) => p.clear.join(", ")],
                [rightsText.masked, (p) => Object.entries(p.masked).map((entry) => <p>{entry.join(": ")}</p>)],
                [rightsText.hidden, (p) => p.hidden?.join(", ")],
              ]}
            />
          </Card>
          <Card title={rightsText.why}>
            <List
              label={rightsText.why}
              items={reasons}
              columns={[
                [rightsText.what, (r) => r.subject],
                [rightsText.effect, (r) => r.effect],
                [rightsText.decidedBy, (r) => r.decided_by],
              ]}
            />
          </Card>
        </>
      )}
    </Await>
  );
}
