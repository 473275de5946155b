import { useState } from "preact/hooks";
import { withoutCompanions } from "../api/names";
import { call, problemOf, v1 } from "../api/http";
import type { Table } from "../api/types";
import type { Version } from "../api/version";
import { formatPeriod, formatTime } from "../lib/format";
import { splitList } from "../lib/lists";
import type { Cell } from "../lib/values";
import { linkTo, route } from "../state/route";
import { deliveryText } from "../text/deliveries";
import { tableText } from "../text/tables";
import { measure } from "../text/measure";
import { setupText } from "../text/setup";
import { Checkbox, Editing, Form, Input, Select, type Values } from "../widgets/form";
import { HospitalInput } from "../widgets/hospital";
import { Card } from "../widgets/layout";
import { List, type ListColumn } from "../widgets/list";
import { Badge } from "../widgets/notice";
import { putSettings } from "./checks";

/** A list for each column of a key, and one for the next. */
export function KeyFields({
  columns,
  value,
  onChange,
}: {
  columns: string[];
  value: string[];
  onChange(key: string[]): void;
}) {
  return (
    <>
      <div class="row">
        {[...value, ""].map((column, i) => (
          <Select
            key={i}
            label={setupText.key(i)}
            value={column}
            choices={[["", measure.none], ...columns.filter((name) => name === column || !value.includes(name))]}
            onChange={(name) => onChange(value.toSpliced(i, 1, name).filter(Boolean))}
          />
        ))}
      </div>
      <small class="muted">{setupText.keyNote}</small>
    </>
  );
}

export function Key({ table, reload }: { table: Table; reload(): void }) {
  return (
    <>
      <Card title={setupText.keyTitle}>
        <Editing<Table> key={JSON.stringify([table.subject, table.protected])} path={v1`/tables/${table.name}`}>
          {(version, renew) => <KeyForm version={version} renew={renew} saved={reload} />}
        </Editing>
      </Card>
      {table.key && <Versions table={table.name} columns={table.key.columns} />}
    </>
  );
}

function KeyForm({ version, renew, saved }: { version: Version<Table>; renew(): void; saved(): void }) {
  const { key } = version.stored;
  const names = withoutCompanions(version.stored.columns).map(({ name }) => name);
  const [columns, setColumns] = useState(key?.columns ?? splitList(route.value.params.key));
  const [reused, setReused] = useState(false);

  async function save({ status, statuses, approve }: Values) {
    const withdrawn = status ? { column: status, values: splitList(statuses) } : undefined;
    try {
      await putSettings(version, {
        key: columns.length ? { columns, withdrawn, reach: key?.reach, approve_reused: !!approve } : { columns },
      });
    } catch (error) {
      setReused(problemOf(error).code === "reused-keys");
      throw error;
    }
    saved();
  }

  return (
    <Form verb={tableText.save} action={save} reload={renew}>
      <KeyFields columns={names} value={columns} onChange={setColumns} />
      {columns.length > 0 && (
        <div class="row">
          <Select
            name="status"
            label={setupText.status}
            value={key?.withdrawn?.column ?? ""}
            choices={[["", measure.none], ...names]}
          />
          <Input name="statuses" label={setupText.statuses} value={key?.withdrawn?.values.join(", ")} />
        </div>
      )}
      {reused && <Checkbox name="approve" label={setupText.approveReused} />}
    </Form>
  );
}

interface ResultVersion {
  state: string;
  period: string;
  delivery_id: string;
  loaded_at: string;
  values: Cell[];
}

/** A key can identify a patient, so it stays out of the URL. */
function Versions({ table, columns }: { table: string; columns: string[] }) {
  const [found, setFound] = useState<{ columns: string[]; versions: ResultVersion[] | null }>();
  async function find(values: Values) {
    setFound(undefined);
    setFound(
      await call<typeof found>("POST", v1`/tables/${table}/versions`, {
        body: { source: values.source, key: columns.map((_, i) => values[i]) },
      }),
    );
  }

  return (
    <Card title={setupText.versions}>
      <Form verb={setupText.showVersions} action={find}>
        <div class="row">
          <HospitalInput name="source" label={deliveryText.hospital} />
          {columns.map((column, i) => (
            <Input name={String(i)} label={setupText.keyValue(column)} required />
          ))}
        </div>
      </Form>
      {found && (
        <List
          label={setupText.versions}
          items={found.versions ?? []}
          empty={setupText.noVersions}
          columns={[
            [deliveryText.status, ({ state }) => <Badge state={state} />],
            [
              deliveryText.receipt,
              (v) => (
                <a href={linkTo("receipt", { id: v.delivery_id })}>{formatPeriod(v.period) || deliveryText.noMonth}</a>
              ),
            ],
            [deliveryText.received, (v) => formatTime(v.loaded_at)],
            ...found.columns.map((name, i): ListColumn<ResultVersion> => [name, (v) => v.values[i]]),
          ]}
        />
      )}
    </Card>
  );
}
