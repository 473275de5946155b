import { hospitalLabel } from "../api/hospitals";
import { call, v1 } from "../api/http";
import type { Mapping, Table } from "../api/types";
import { formatTime } from "../lib/format";
import { useList } from "../state/load";
import { deliveryText } from "../text/deliveries";
import { sendText } from "../text/send";
import { wide } from "../text/sources";
import { tableText } from "../text/tables";
import { remembered as text } from "../text/months";
import { Confirm } from "../widgets/form";
import { ListCard } from "../widgets/list";

interface Remembered {
  source: string;
  headers: { header: string[]; columns: Mapping["columns"]; tests?: Mapping["tests"]; by?: string; at: string }[];
}

export function Renames({ columns = {}, tests = {} }: Pick<Mapping, "columns" | "tests">) {
  const lines = [
    ...Object.entries(columns).map(([from, to]) => [from, to ?? sendText.notNeeded]),
    ...Object.entries(tests).map(([from, { code = from, unit }]) => [from, wide.test(code, unit)]),
  ];
  return lines.map(([from, to]) => (
    <p>
      {from} → {to}
    </p>
  ));
}

/** What hospitals have confirmed for their own headings when they sent a file. */
export function RememberedColumns({ table: { name } }: { table: Table }) {
  const all = useList<Remembered>(v1`/tables/${name}/remembered-columns`);
  const rows = all.data?.flatMap(({ source, headers }) => headers.map((header) => ({ source, ...header })));
  return (
    <ListCard
      label={text.title}
      value={{ ...all, data: rows }}
      empty={text.none}
      columns={[
        [deliveryText.hospital, (row) => hospitalLabel(row.source)],
        [text.headings, (row) => row.header.join(", ")],
        [tableText.columns, (row) => <Renames columns={row.columns} tests={row.tests} />],
        [text.confirmed, (row) => [row.by, formatTime(row.at)].filter(Boolean).join(", ")],
      ]}
      actions={({ source }) => (
        <Confirm
          verb={text.forget}
          title={source}
          run={() => call("DELETE", v1`/tables/${name}/remembered-columns/${source}`).then(all.reload)}
        >
          <p>{text.effect}</p>
        </Confirm>
      )}
    />
  );
}
