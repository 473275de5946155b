import { hospitalLabel } from "../api/hospitals";
import { read, readAll, v1 } from "../api/http";
import type { Delivery } from "../api/types";
import { formatCount, formatPeriod, formatTime } from "../lib/format";
import { useLoad } from "../state/load";
import { linkTo } from "../state/route";
import { deliveryText } from "../text/deliveries";
import { ListCard, type ListColumn } from "../widgets/list";
import { Badge } from "../widgets/notice";

export const deliveryColumns: ListColumn<Delivery>[] = [
  [
    deliveryText.receipt,
    (d) => (
      <a href={linkTo("receipt", { id: d.delivery_id })}>
        {formatPeriod(d.period) || deliveryText.noMonth} {d.amends && deliveryText.correction}
      </a>
    ),
  ],
  [deliveryText.hospital, (d) => hospitalLabel(d.source)],
  [deliveryText.status, (d) => <Badge state={d.taken_back ? "reverted" : d.state} />],
  [deliveryText.rows, (d) => formatCount(d.accepted)],
  [deliveryText.rowsToCorrect, (d) => formatCount(d.open)],
  [deliveryText.received, (d) => formatTime(d.loaded_at)],
];

/** Five years of 2,000 hospitals are 120,000 files. */
const MAX_OF_ALL_HOSPITALS = 500;

export function DeliveryHistory({ table, source, refreshMs }: { table: string; source?: string; refreshMs?: number }) {
  const newestFirst = useLoad(
    async () => {
      const path = v1`/tables/${table}/deliveries`;
      const all = source
        ? await readAll<Delivery>(path, { source })
        : (await read<{ items: Delivery[] }>(path, { limit: MAX_OF_ALL_HOSPITALS })).items;
      return all.sort((a, b) => Date.parse(b.loaded_at) - Date.parse(a.loaded_at));
    },
    [table, source],
    refreshMs,
  );
  const isCut = !source && newestFirst.data?.length === MAX_OF_ALL_HOSPITALS;
  const note = isCut && <span class="muted">{deliveryText.newestFiles(MAX_OF_ALL_HOSPITALS)}</span>;
  return (
    <ListCard
      label={deliveryText.filesReceived}
      value={newestFirst}
      empty={deliveryText.noFiles}
      step={source ? 12 : undefined}
      columns={deliveryColumns.filter(([heading]) => !source || heading !== deliveryText.hospital)}
      tools={note}
    />
  );
}
