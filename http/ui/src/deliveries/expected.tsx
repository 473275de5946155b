import { withoutCompanions } from "../api/names";
import { orMissing, read, readAll, v1 } from "../api/http";
import type { Table } from "../api/types";
import { formatPeriod, typeInWords } from "../lib/format";
import { useLoad } from "../state/load";
import { deliveryText } from "../text/deliveries";
import { Card } from "../widgets/layout";
import { formatDue, type Slot } from "./calendar";

interface Props {
  table: Table;
  source?: string;
  /** Without one, the oldest month that is still to come is named. */
  period?: string;
}

/** Tells a sender what a table expects, and by when. */
export function Expected({ table: { name, columns }, source, period }: Props) {
  const due = useLoad(async () => {
    if (!source) return "";
    const slots = await readAll<Slot>(v1`/coverage`, { table: name, source, period });
    const slot = slots.find(({ state, due_at }) => due_at && (period || state === "missing" || state === "expected"));
    if (slot?.due_at) return deliveryText.dueOn(formatPeriod(slot.period), formatDue(slot.due_at), isPast(slot.due_at));

    const rule = await read<{ due_day: number }>(v1`/tables/${name}/expectations`).catch(orMissing);
    return rule ? deliveryText.dueAfter(rule.due_day) : "";
  }, [name, source, period]);
  const units = useLoad(() => read<Record<string, string>>(v1`/tables/${name}/units`), [name]);

  return (
    <Card title={deliveryText.expectedBy(name)}>
      {due.data === undefined && !due.error ? <p class="loading">&nbsp;</p> : due.data && <p>{due.data}</p>}
      <ul class="expected" aria-label={deliveryText.columns}>
        {withoutCompanions(columns).map(({ name, type }) => (
          <li>
            <b>{name}</b>{" "}
            <span class="muted">{[typeInWords(type), units.data?.[name]].filter(Boolean).join(", ")}</span>
          </li>
        ))}
      </ul>
      <small class="muted">{deliveryText.anyOrder}</small>
    </Card>
  );
}

const isPast = (time: string) => Date.parse(time) <= Date.now();
