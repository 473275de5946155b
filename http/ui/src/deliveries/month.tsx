import { ChevronLeft, ChevronRight } from "lucide";
import { hospitalLabel } from "../api/hospitals";
import { problemOf, read, readAll, v1 } from "../api/http";
import { can, loadableSources } from "../api/me";
import type { Delivery, Receipt, Table } from "../api/types";
import { addMonths, formatCount, formatPeriod, formatTime, isMonth } from "../lib/format";
import { handOver } from "../state/dropped";
import { useLoad } from "../state/load";
import { linkTo, linkWith, route } from "../state/route";
import { emptyMonth } from "../text/answers";
import { deliveryText } from "../text/deliveries";
import { sendText } from "../text/send";
import { outcomeText } from "../text/reasons";
import { month as text } from "../text/months";
import { DropZone } from "../widgets/drop";
import { Icon } from "../widgets/icon";
import { Card, Facts, Page } from "../widgets/layout";
import { Await, Badge, Notice, toneOf } from "../widgets/notice";
import { formatDue, type Slot } from "./calendar";
import { Corrections } from "./corrections";
import { isOwed, NothingToSend } from "./empty";
import { Expected } from "./expected";
import { Remarks } from "./findings";
import { Decision, EndDeletions, outcomeOf, Undo } from "./receipt";
import { HowItWrites } from "./record";
import { lastVersion, undoTarget } from "./versions";
import { effectOfApproval, endInWords, rowsThatCount, shownState } from "./words";

interface Entry {
  delivery: Delivery;
  /** Absent if it is past retention, or needs a right that the reader lacks. */
  receipt?: Receipt;
  undo?: string;
}

interface Story {
  table: Table;
  slot?: Slot;
  entries: Entry[];
}

async function readStory(table: string, source: string, period: string): Promise<Story> {
  const [definition, slots, all] = await Promise.all([
    read<Table>(v1`/tables/${table}`),
    readAll<Slot>(v1`/coverage`, { table, source, period }),
    readAll<Delivery>(v1`/tables/${table}/deliveries`, { source, period }),
  ]);

  const entries = await Promise.all(
    all
      .filter((delivery) => delivery.source === source && lastVersion(delivery, all) === delivery)
      .sort((a, b) => Date.parse(b.loaded_at) - Date.parse(a.loaded_at))
      .map(async (delivery) => {
        const receipt = await read<Receipt>(v1`/deliveries/${delivery.delivery_id}`).catch((error) => {
          if (![403, 404, 410].includes(problemOf(error).status ?? 0)) throw error;
          return undefined;
        });
        return { delivery, receipt, undo: undoTarget(delivery, all, receipt) };
      }),
  );
  return { table: definition, slot: slots.find((slot) => slot.source === source), entries };
}

/** Everything about one hospital's month, and everything that can be done about it. */
export function MonthScreen() {
  const { table = "", source = "", period = "" } = route.value.params;
  const story = useLoad(async () => {
    if (!table || !period) throw new Error(text.incomplete);
    return readStory(table, source, period);
  }, [table, source, period]);

  const step = (months: number) => (
    <a class="button quiet" href={linkWith({ period: addMonths(period, months) })}>
      {months < 0 && <Icon of={ChevronLeft} />}
      {formatPeriod(addMonths(period, months), { month: "long" })}
      {months > 0 && <Icon of={ChevronRight} />}
    </a>
  );
  return (
    <Page
      title={[formatPeriod(period), hospitalLabel(source)].filter(Boolean).join(" · ") || sendText.month}
      actions={
        <>
          {isMonth(period) && step(-1)}
          {isMonth(period) && step(1)}
          {can("load") && (
            <a class="button" href={linkTo("deliveries", { table, source, year: parseInt(period) || undefined })}>
              {text.calendar}
            </a>
          )}
        </>
      }
    >
      <Await value={story}>{(data) => <Month {...{ ...data, source, period }} reload={story.reload} />}</Await>
    </Page>
  );
}

function Month({ table, slot, entries, source, period, reload }: Story & Pick<Slot, "source" | "period"> & Reloading) {
  const sends = !table.materialized && (loadableSources(table)?.includes(source) ?? true);
  const live = entries.map(({ delivery }) => delivery).filter(({ state }) => state === "live");
  const sum = (of: (d: Delivery) => number) => formatCount(live.reduce((n, d) => n + of(d), 0));
  const states = slot ? [slot.state, ...slot.marks.filter((mark) => toneOf(mark) && mark !== slot.state)] : [];

  return (
    <>
      <Card
        title={table.name}
        actions={states.map((state) => (
          <Badge state={state} />
        ))}
      >
        <Facts
          large
          items={[
            !!slot?.due_at && [text.due, formatDue(slot.due_at)],
            [deliveryText.rows, sum(rowsThatCount)],
            [deliveryText.rowsToCorrect, sum((d) => d.open)],
          ]}
        />
        {!entries.length && <p>{text.nothingYet}</p>}
        {sends && isOwed(slot) && <NothingToSend table={table.name} source={source} period={period} reload={reload} />}
      </Card>
      {sends && <Corrections deliveries={live.filter(({ open }) => open > 0)} onSaved={reload} />}
      {entries.length > 0 && (
        <Card title={text.files}>
          <ol class="timeline stack">
            {entries.map((entry) => (
              <Event key={entry.delivery.delivery_id} {...entry} sends={sends} reload={reload} />
            ))}
          </ol>
        </Card>
      )}
      {sends && (
        <DropZone
          many
          label={live.length ? text.dropAgain : text.drop}
          onFiles={(files) => handOver(files, linkTo("send", { table: table.name, source, period }))}
        />
      )}
      {sends && !live.length && <Expected table={table} source={source} period={period} />}
      {sends && source && <HowItWrites table={table} source={source} />}
    </>
  );
}

interface Reloading {
  reload(): void;
}

function titleOf({ delivery, receipt }: Entry) {
  if (receipt?.keeps_deletions) return text.deletions(receipt.deleted ?? 0, receipt.filename);
  if (receipt?.nothing_to_send) return emptyMonth.verb;
  if (receipt?.statement) return text.statement;
  if (!delivery.amends) return [receipt?.filename, receipt?.member].filter(Boolean).join(" › ") || text.file;
  return receipt?.filename ? `${text.correction}: ${receipt.filename}` : text.correction;
}

function Event({ delivery, receipt, undo, sends, reload }: Entry & Reloading & { sends: boolean }) {
  const { state, accepted, rejected, change, loaded_at } = delivery;
  const sender = receipt?.sent_by ?? receipt?.statement?.by;
  const facts = [
    receipt?.nothing_to_send ? emptyMonth.because(receipt.nothing_to_send) : text.counts(accepted, rejected),
    receipt?.cut && text.partOfFile(receipt.cut.file_records, receipt.cut.column),
    change && text.changedSince,
    sender && text.by(sender),
    formatTime(loaded_at),
  ];

  return (
    <li class="stack" data-tone={toneOf(shownState(state, receipt))}>
      <div class="row spread">
        <div>
          <b>{titleOf({ delivery, receipt })}</b> <Badge state={shownState(state, receipt)} />
          <p class="muted">{receipt?.keeps_deletions ? outcomeOf(receipt) : facts.filter(Boolean).join(" · ")}</p>
        </div>
        <div class="row no-print">
          {receipt && (
            <a class="button" href={linkTo("receipt", { id: delivery.delivery_id })}>
              {deliveryText.receipt}
            </a>
          )}
          {sends && state === "live" && undo && (
            <Undo delivery={{ ...receipt, ...delivery, delivery_id: undo }} reload={reload} />
          )}
        </div>
      </div>
      {state === "held" && (
        <Notice tone="info">
          {receipt ? outcomeOf({ ...receipt, state }) : outcomeText.held}{" "}
          {delivery.has_question ? (
            <a href={linkTo("receipt", { id: delivery.delivery_id })}>{sendText.answerIt}</a>
          ) : (
            !receipt?.nothing_to_send && <b>{effectOfApproval(delivery, receipt)}</b>
          )}
        </Notice>
      )}
      {state === "rejected" && receipt?.held_for && (
        <Notice tone={toneOf(shownState(state, receipt)) ?? "info"}>{endInWords(receipt.held_for)}</Notice>
      )}
      {receipt && !receipt.nothing_to_send && (state === "live" || state === "held") && <Remarks receipt={receipt} />}
      {state === "deletions" && <EndDeletions delivery={delivery} reload={reload} />}
      {state === "held" && (sends || can("approve")) && (
        <Decision
          delivery={{
            ...delivery,
            results: receipt?.results,
            needs_mode: receipt?.needs_mode,
            question: receipt?.question,
          }}
          reload={reload}
        />
      )}
    </li>
  );
}
