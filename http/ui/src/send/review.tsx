import { useState } from "preact/hooks";
import { follow, type Params, problemOf, v1 } from "../api/http";
import type { Delivery, Job, Preview, Receipt, Table } from "../api/types";
import { Findings } from "../deliveries/findings";
import { withoutCompanions } from "../deliveries/words";
import { formatPeriod } from "../lib/format";
import { useList, useLoad } from "../state/load";
import { linkTo, linkWith, redirect, route, setParams } from "../state/route";
import { t } from "../text/en";
import { batch } from "../text/months";
import { Action, type Choice, Select } from "../widgets/form";
import { Card } from "../widgets/layout";
import { Await, Notice, Progress } from "../widgets/notice";
import { FilePreview, readingOptions } from "./preview";
import { Refusal } from "./refusal";
import { commit } from "./transfer";
import { WideFile } from "./wide";

/** Reads a whole upload as a load would, and stores nothing. */
export async function rehearse(id: string, params: Params, abort: AbortSignal, report?: (job: Job) => void) {
  const job = await commit(id, { ...params, rehearse: 1 }, abort);
  return (await follow<Job<Receipt>>(v1`/jobs/${job.id}`, abort, report)).result;
}

export function Review({ id, table, slot }: { id: string; table: Table; slot: Params }) {
  const { force, max_rejects, columns } = route.value.params;
  const params = { ...readingOptions(), ...slot, table: table.name, force, max_rejects, columns };
  const [job, setJob] = useState<Job | null>(null);
  const check = useLoad((abort) => rehearse(id, params, abort, setJob), [id, params]);
  const load = async () =>
    redirect(linkWith({ job: (await commit(id, { ...params, remember: slot.source && 1 })).id }));
  const mayBeWide =
    /-column$/.test(problemOf(check.error).code) || check.data?.warnings.some((w) => w.includes("--tests"));
  const remembered = check.data?.columns_remembered ? check.data : undefined;

  return (
    <>
      <Card title={t.send.resultOfTheCheck}>
        {remembered && <Notice tone="info">{batch.remembered}</Notice>}
        {check.error ? (
          <Refusal
            problem={problemOf(check.error)}
            retry={check.reload}
            checkLeniently={(abort) => rehearse(id, { ...params, max_rejects: "100%" }, abort)}
          />
        ) : check.data ? (
          <Verdict table={table} receipt={check.data} load={load} />
        ) : (
          <Progress label={t.send.checkingEveryRow} done={job?.bytes} total={job?.bytes_total} />
        )}
        {!!check.error && slot.source && <Replacement table={table.name} slot={slot} />}
      </Card>
      <FilePreview id={id} receipt={check.data} refused={!!check.error}>
        {(preview) => (
          <>
            {slot.source && mayBeWide && (
              <WideFile preview={preview} table={table} source={String(slot.source)} saved={check.reload} />
            )}
            {!!(check.error || columns || remembered) && (
              <HeaderMatching preview={preview} table={table} remembered={remembered} />
            )}
          </>
        )}
      </FilePreview>
    </>
  );
}

function Verdict({ table, receipt, load }: { table: Table; receipt: Receipt; load(): unknown }) {
  if (receipt.duplicate) {
    return (
      <Notice tone={receipt.deleted ? "warn" : "info"}>
        {t.send.duplicate} {!!receipt.deleted && t.send.deletedSince(receipt.deleted)}{" "}
        <a href={linkTo("receipt", { id: receipt.delivery_id })}>{t.deliveries.viewReceipt}</a>
      </Notice>
    );
  }

  const replaceWith = table.reference ? t.send.replaceListWith : t.send.replaceWith;
  return (
    <>
      {receipt.replaced && table.reference && <Notice tone="warn">{t.send.listHas(table.rows)}</Notice>}
      {receipt.replaced && !table.reference && (
        <Replacement table={receipt.table} slot={{ source: receipt.source, period: receipt.period }} />
      )}
      <OtherMonths receipt={receipt} />
      <Findings receipt={receipt} />
      {receipt.held_for && <Notice tone="info">{t.send.willBeHeld}</Notice>}
      {route.value.params.check ? (
        <Notice tone="info">{t.send.onlyChecked}</Notice>
      ) : (
        <div class="row middle">
          <Action primary run={load}>
            {(receipt.replaced ? replaceWith : t.send.load)(receipt.accepted)}
          </Action>
          <span class="muted">
            {t.send.notYet} {receipt.rejected > 0 && t.send.correctLater}{" "}
            {route.value.params.columns && receipt.source && batch.willRemember}
          </span>
        </div>
      )}
    </>
  );
}

/** The share of rows from which the server warns, and from which it divides a file that has no month. */
const TOLERATED_SHARE = 0.05;

/** A year must not go in as its January. */
function OtherMonths({ receipt: { outside_period, period, amends } }: { receipt: Receipt }) {
  const share = outside_period?.share ?? 0;
  if (amends || share <= TOLERATED_SHARE || share === 1) return null;
  return (
    <Notice tone="warn">
      {batch.outside(share.toLocaleString(t.locale, { style: "percent" }), formatPeriod(period))}{" "}
      <a href={linkWith({ period: "", split_column: outside_period?.column })}>{batch.splitIt}</a>
    </Notice>
  );
}

/** A few corrected rows must not take the place of their whole month by mistake. */
function Replacement({ table, slot }: { table: string; slot: Params }) {
  const live = useList<Delivery>(v1`/tables/${table}/deliveries`, { ...slot, state: "live" });
  return (
    <Await value={live}>
      {(deliveries) => {
        if (!deliveries.length) return null;
        const amends = deliveries.find((d) => d.open > 0)?.delivery_id;
        return (
          <Notice tone="warn">
            <p>{t.send.replaces(deliveries.reduce((rows, d) => rows + d.accepted, 0))}</p>
            {amends && <a href={linkWith({ amends })}>{t.send.correctInstead}</a>}
          </Notice>
        );
      }}
    </Await>
  );
}

/** Lets the sender say which column of the table an unknown header means. */
export function HeaderMatching({
  preview,
  table,
  remembered,
}: {
  preview: Preview;
  table: Table;
  remembered?: Receipt;
}) {
  const known = table.columns.map(({ name }) => name);
  const unknown = withoutCompanions(preview.columns).filter(
    ({ name }) => !known.some((k) => k.toLowerCase() === name.toLowerCase()),
  );
  const pairs = (route.value.params.columns ?? remembered?.mapping?.columns)?.split("|") ?? [];

  return (
    <div class="row">
      {unknown.map(({ name }) => {
        const chosen = pairs.find((pair) => pair.startsWith(name + ":"));
        return (
          <Select
            label={t.send.headerMeans(name)}
            value={chosen ?? ""}
            choices={[...known.map((k): Choice => [`${name}:${k}`, k]), [`${name}:`, t.send.notNeeded]]}
            onChange={(pair) => setParams({ columns: [...pairs.filter((p) => p !== chosen), pair].join("|") })}
          />
        );
      })}
    </div>
  );
}
