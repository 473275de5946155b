import { ChevronLeft, ChevronRight } from "lucide";
import type { Delivery } from "../api/types";
import { formatDay, formatPeriod, isMonth, monthsOf } from "../lib/format";
import { unique } from "../lib/lists";
import { dropTarget } from "../state/dropped";
import { linkTo, linkWith, route } from "../state/route";
import { deliveryText } from "../text/deliveries";
import { t } from "../text/en";
import { month } from "../text/months";
import { Icon } from "../widgets/icon";
import { Card } from "../widgets/layout";
import { Badge, Notice, toneOf } from "../widgets/notice";

export interface Slot {
  source: string;
  period: string;
  state: string;
  marks: string[];
  due_at?: string;
  rows: number;
  rejected: number;
  deliveries: string[];
}

/** A file is late from the midnight that the server names, so it is due on the day before. */
export const formatDue = (at: string) => formatDay(Date.parse(at) - 1);

interface Props {
  table: string;
  source: string;
  slots: Slot[];
  held: Delivery[];
  loading: (string | undefined)[];
}

export function Calendar({ table, source, slots, held, loading }: Props) {
  const latest =
    slots
      .map((slot) => slot.period)
      .filter(isMonth)
      .sort()
      .at(-1) ?? "";
  const year = Number(route.value.params.year) || Math.min(parseInt(latest) || Infinity, new Date().getFullYear());
  const inYear = (slot: Slot) => slot.period.startsWith(String(year));
  const periods = unique([...monthsOf(year), ...slots.filter(inYear).map((slot) => slot.period)]);
  const overdue = slots.filter((slot) => slot.state === "missing" && !inYear(slot)).length;

  return (
    <Card
      title={String(year)}
      actions={
        <>
          <a class="button quiet" href={linkWith({ year: year - 1 })}>
            <Icon of={ChevronLeft} />
            {year - 1}
          </a>
          <a class="button quiet" href={linkWith({ year: year + 1 })}>
            {year + 1}
            <Icon of={ChevronRight} />
          </a>
        </>
      }
    >
      {overdue > 0 && <Notice tone="info">{deliveryText.missingElsewhere(overdue)}</Notice>}
      <div class="calendar" {...dropTarget(linkTo("send", { table, source }))}>
        {periods.map((period) => (
          <Month
            period={period}
            slot={slots.find((slot) => slot.period === period)}
            held={held.some((d) => d.period === period)}
            loading={loading.includes(period)}
            story={linkTo("month", { table, source, period })}
            send={linkTo("send", { table, source, period })}
          />
        ))}
      </div>
      <small class="muted">{deliveryText.dropHint}</small>
    </Card>
  );
}

interface MonthProps {
  period: string;
  slot?: Slot;
  held: boolean;
  loading: boolean;
  story: string;
  send: string;
}

function Month({ period, slot, held, loading, story, send }: MonthProps) {
  const received = held || !!slot?.deliveries?.length;
  const state = loading ? "loading" : slot?.state;
  const marks = slot?.marks?.filter((mark) => toneOf(mark) && mark !== state) ?? [];

  return (
    <a
      class="month"
      {...dropTarget(send)}
      data-tone={slot?.rejected ? "warn" : toneOf(state ?? "")}
      href={received ? story : send}
    >
      <b>{formatPeriod(period, { month: "long" })}</b>
      <span class="badges">{state && [state, ...marks].map((each) => <Badge state={each} />)}</span>
      <span class="muted">
        {slot?.state === "loaded"
          ? slot.rows + slot.rejected > 0
            ? t.rows(slot.rows)
            : month.noResults
          : received
            ? deliveryText.viewReceipt
            : slot?.due_at
              ? deliveryText.due(formatDue(slot.due_at))
              : deliveryText.sendFile}
      </span>
    </a>
  );
}
