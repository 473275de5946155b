import { useLayoutEffect, useRef } from "preact/hooks";
import { call, problemOf, read, v1 } from "../api/http";
import { can, manages } from "../api/me";
import type { Table } from "../api/types";
import type { Version } from "../api/version";
import { TablePublication } from "../cluster/publications";
import { formatBytes, formatCount, formatPeriod } from "../lib/format";
import { useLoad } from "../state/load";
import { notify } from "../state/toast";
import { deliveryText } from "../text/deliveries";
import { tableText } from "../text/tables";
import { storageText } from "../text/storage";
import { Edit, Input, openForm, type Values } from "../widgets/form";
import { Card, Facts } from "../widgets/layout";
import { List, type ListColumn } from "../widgets/list";
import { Await, Badge, Notice } from "../widgets/notice";
import { Order } from "./order";

/** Null sets no limit. */
interface Limits {
  local_periods: number | null;
  keep_periods: number | null;
  unit?: string;
}

interface Period {
  period: string;
  /** Where the limits want it. The bytes say where it is. */
  place: "local" | "cold" | "expired";
  rows: number;
  rejects: number;
  local_bytes: number;
  cold_bytes: number;
}

interface Report extends Limits {
  periods: Period[];
  confirm?: string;
}

const REFRESH_MS = 5000;

const total = (periods: Period[], field: "rows" | "local_bytes" | "cold_bytes") =>
  periods.reduce((sum, period) => sum + period[field], 0);

/** Goes by the bytes, because a period stays on disk until the mirror has verified it, and a full disk cools it early. */
function stateOf({ place, local_bytes, cold_bytes }: Period): string {
  if (place === "expired") return "expired";
  if (cold_bytes) return local_bytes ? "partly_cold" : "cold";
  return place === "cold" && local_bytes ? "cooling" : "local";
}

const periodColumns: ListColumn<Period>[] = [
  [storageText.period, (p) => formatPeriod(p.period)],
  [deliveryText.rows, (p) => formatCount(p.rows)],
];
const sizeColumn: ListColumn<Period> = [tableText.size, (p) => formatBytes(p.local_bytes + p.cold_bytes)];
const tierColumns: ListColumn<Period>[] = [
  [deliveryText.status, (p) => <Badge state={stateOf(p)} />],
  [storageText.onDisk, (p) => p.local_bytes > 0 && formatBytes(p.local_bytes)],
  [storageText.cold, (p) => p.cold_bytes > 0 && formatBytes(p.cold_bytes)],
];

export function Storage({ table }: { table: Table }) {
  return (
    <>
      <Periods table={table} />
      {manages(table) && !table.attached && !table.materialized && <Order table={table} />}
      <TablePublication table={table.name} changeable={manages(table) || can("operate")} />
    </>
  );
}

function Periods({ table }: { table: Table }) {
  const path = v1`/tables/${table.name}/lifecycle`;
  const value = useLoad(() => read<Report>(path), [path], REFRESH_MS);

  return (
    <Await value={value}>
      {(report) => {
        const { periods } = report;
        const limited = report.local_periods !== null || report.keep_periods !== null;
        const tiered = limited || total(periods, "cold_bytes") > 0;
        return (
          <Card
            title={storageText.title}
            actions={manages(table) && <SetLimits table={table} path={path} reload={value.reload} />}
          >
            {tiered ? <Summary report={report} /> : <p class="muted">{storageText.noLimits}</p>}
            <List
              label={storageText.periods}
              items={periods}
              empty={storageText.noPeriods}
              columns={[...periodColumns, ...(tiered ? tierColumns : [sizeColumn])]}
            />
          </Card>
        );
      }}
    </Await>
  );
}

function Summary({ report: { periods, local_periods, keep_periods, unit } }: { report: Report }) {
  return (
    <>
      <Facts
        items={[
          [storageText.staysOnDisk, storageText.limit(local_periods, unit)],
          [storageText.kept, storageText.limit(keep_periods, unit)],
          [storageText.onDisk, formatBytes(total(periods, "local_bytes"))],
          [storageText.cold, formatBytes(total(periods, "cold_bytes"))],
        ]}
      />
      <small class="muted">{storageText.coldMeans}</small>
    </>
  );
}

function SetLimits({ table, path, reload }: { table: Table; path: string; reload(): void }) {
  const dryRun = (body: Limits) => call<Report>("PUT", path, { body, params: { dry_run: 1 } });

  async function store({ write }: Version<Report>, { local_periods, keep_periods, unit, confirm }: Report) {
    await write({ local_periods, keep_periods, unit }, { params: { confirm } });
    notify(tableText.saved);
    reload();
  }

  /** If a load changes what would go while the dialog is open, the server refuses, and the user is asked again. */
  function askToRetire(version: Version<Report>, plan: Report, again = false) {
    const verb = plan.confirm ? storageText.deletePeriods(expiredOf(plan).length) : tableText.save;
    openForm(storageText.retentionOf(table.name), verb, <Retention plan={plan} again={again} />, () =>
      store(version, plan).catch(async (error) => {
        if (problemOf(error).code !== "retention-unconfirmed") throw error;
        askToRetire(
          version,
          await dryRun({ local_periods: plan.local_periods, keep_periods: plan.keep_periods }),
          true,
        );
      }),
    );
  }

  async function submit({ local, keep }: Values, version: Version<Report>) {
    const plan = await dryRun({
      local_periods: local ? Number(local) : null,
      keep_periods: keep ? Number(keep) : null,
    });
    const keepsLess = (plan.keep_periods ?? Infinity) < (version.stored.keep_periods ?? Infinity);
    if (plan.confirm || keepsLess) askToRetire(version, plan);
    else await store(version, plan);
  }

  return (
    <Edit<Report> verb={storageText.setLimits} path={path} save={submit}>
      {(now) => (
        <>
          <p>{storageText.limitsCount(now.unit)}</p>
          <Input
            name="local"
            type="number"
            min={0}
            label={storageText.localPeriods}
            value={`${now.local_periods ?? ""}`}
          />
          <small class="muted">{storageText.localEffect}</small>
          {!table.reference && !table.materialized && (
            <>
              <Input
                name="keep"
                type="number"
                min={1}
                label={storageText.keepPeriods}
                value={`${now.keep_periods ?? ""}`}
              />
              <small class="muted">{storageText.keepEffect}</small>
            </>
          )}
        </>
      )}
    </Edit>
  );
}

const expiredOf = (plan: Report) => plan.periods.filter(({ place }) => place === "expired");

/** The outcome of a dry run. */
function Retention({ plan, again }: { plan: Report; again: boolean }) {
  const expired = expiredOf(plan);

  // The button that led here now deletes. It must lose the focus, or a second Enter would confirm an unread list.
  const outcome = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => outcome.current?.focus(), [plan]);

  return (
    <div class="stack" ref={outcome} tabIndex={-1}>
      {again && <Notice tone="info">{storageText.changedMeanwhile}</Notice>}
      {expired.length ? (
        <>
          <Notice tone="warn">{storageText.willDelete(expired.length, total(expired, "rows"))}</Notice>
          <List
            label={storageText.periodsToDelete}
            items={expired}
            step={12}
            columns={[...periodColumns, [storageText.rejects, (p) => formatCount(p.rejects)], sizeColumn]}
          />
        </>
      ) : (
        <p>{storageText.nothingGoesNow}</p>
      )}
      <p>{storageText.fromNowOn(storageText.limit(plan.keep_periods, plan.unit))}</p>
    </div>
  );
}
