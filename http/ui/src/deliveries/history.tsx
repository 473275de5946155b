import { hospitalLabel } from "../api/hospitals";
import { readAll, v1 } from "../api/http";
import type { Delivery } from "../api/types";
import { formatCount, formatPeriod, formatTime } from "../lib/format";
import { useLoad } from "../state/load";
import { linkTo } from "../state/route";
import { t } from "../text/en";
import { ListCard, type ListColumn } from "../widgets/list";
import { Badge } from "../widgets/notice";

export const deliveryColumns: ListColumn<Delivery>[] = [
  [
    t.deliveries.receipt,
    (d) => (
      <a href={linkTo("receipt", { id: d.delivery_id })}>
        {formatPeriod(d.period) || t.deliveries.noMonth} {d.amends && t.deliveries.correction}
      </a>
    ),
  ],
  [t.deliveries.hospital, (d) => hospitalLabel(d.source)],
  [t.deliveries.status, (d) => <Badge state={d.state} />],
  [t.deliveries.rows, (d) => formatCount(d.accepted)],
  [t.deliveries.rowsToCorrect, (d) => formatCount(d.open)],
  [t.deliveries.received, (d) => formatTime(d.loaded_at)],
];

export function DeliveryHistory({ table, source, refreshMs }: { table: string; source?: string; refreshMs?: number }) {
  const newestFirst = useLoad(
    async () => {
      const all = await readAll<Delivery>(v1`/tables/${table}/deliveries`, { source });
      return all.sort((a, b) => Date.parse(b.loaded_at) - Date.parse(a.loaded_at));
    },
    [table, source],
    refreshMs,
  );
  return <ListCard label={t.deliveries.filesReceived} value={newestFirst} columns={deliveryColumns} />;
}
