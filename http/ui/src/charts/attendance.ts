// Learns which months a chart's table has, with the reader's rights.

import type { Origin } from "../api/derived";
import { knownHospitals, readLoadedMonths } from "../api/hospitals";
import { read, v1 } from "../api/http";
import { quoteTable, quoteText, same } from "../api/names";
import { fixesColumn, sourcesNamedIn } from "../api/statement";
import { probe, shared } from "../api/turns";
import type { Query, Statement, Table } from "../api/types";
import { isMonth } from "../lib/format";
import { extent, groupBy, runsOf, unique } from "../lib/lists";
import { charts } from "../text/charts";
import { type Data, groupsOf } from "./data";
import { calendarOf, isTime } from "./time";
import { absentFrom, type Attendance, monthsBetween, unfinishedIn } from "./unfinished";

export const takesDeliveries = (table: Table) => !table.reference && !table.materialized && !table.attached;

export const tablesOf = (query: Query, tables: Table[]) =>
  tables.filter(({ name }) => query.tables?.some((used) => same(used, name)));

/** Each hospital takes a request. For more, the whole grid is cheaper. */
const MAX_SINGLE_HOSPITALS = 8;

/** It has at least the hospitals that are given, or else all. The months are always those of the whole table. */
export function attendanceOf(table: Table, hospitals?: string[]): Promise<Attendance> {
  const only = hospitals && hospitals.length <= MAX_SINGLE_HOSPITALS ? hospitals : undefined;
  return shared(["attendance", table.name, table.rows, table.deliveries, only], () => readAttendance(table, only));
}

async function readSlots(table: Table, source?: string) {
  type Grid = { periods: string[]; sources: { source: string; cells: string }[] };
  const grid = await read<Grid>(v1`/tables/${table.name}/grid`, { source });
  return grid.sources.flatMap(({ source, cells }) => grid.periods.map((period, i) => [source, period, cells[i]]));
}

async function readAttendance(table: Table, only?: string[]): Promise<Attendance> {
  const [tableMonths, ...grids] = await Promise.all([
    only ? readLoadedMonths(table.name) : [],
    ...(only ?? [undefined]).map((source) => readSlots(table, source)),
  ]);
  let slots = grids.flat();
  const isUnknown = only?.length && tableMonths.length && !slots.length;
  if (isUnknown) return attendanceOf(table); // the statement may spell the codes in another way
  if (!slots.length && !tableMonths.length && table.partial) {
    // Under opt-outs a reader gets no grid, but sees the rows and what is owed.
    // The other hospitals count only for the months, so they are folded into one without a code.
    const isAsked = (column: string) => (only ? `${column} IN (${["", ...only].map(quoteText)})` : "TRUE");
    const sql = `SELECT IF(${isAsked("_source")}, _source, ''), _period, '0' FROM ${quoteTable(table)} GROUP BY 1, 2
      UNION ALL SELECT source, period, IF(state = 'expected', 'w', 'm') FROM assay.coverage
      WHERE table_name = ${quoteText(table.name)} AND state IN ('missing', 'held', 'expected') AND ${isAsked("source")}`;
    slots = (await probe({ sql })) as string[][];
  }

  const monthsWith = (some: string[][], state: RegExp) =>
    unique(some.filter(([, period, cell]) => isMonth(period) && state.test(cell)).map(([, period]) => period)).sort();
  const months = tableMonths.length ? tableMonths : monthsWith(slots, /[\da-f]/);
  const asked = slots.filter(([source]) => !only || only.includes(source));
  const sources = [...groupBy(asked, ([source]) => source)].map(([source, own]) => {
    const loaded = monthsWith(own, /[\da-f]/);
    const left = knownHospitals.value.find((each) => each.source === source)?.last_period;
    const skipped = monthsBetween(loaded[0], left ? loaded.at(-1) : months.at(-1)).filter(
      (month) => !loaded.includes(month),
    );
    // A month that is not due, and for which no hospital has sent anything, is no gap in a chart.
    const awaited = monthsWith(own, /w/).filter((month) => month <= months.at(-1)!);
    return { source, loaded, gaps: [...skipped, ...monthsWith(own, /[mh]/), ...awaited] };
  });
  return { months, sources };
}

const chosenIn = ({ sql, filters = [] }: Statement) =>
  filters.find(({ column, name }) => column === "_source" && !sql.includes(`:${name}`))?.values;

/** The hospitals to which a statement is plainly limited, if it is. */
function hospitalsOf(statement: Statement): string[] | undefined {
  if (statement.completeOnly) return [];
  const chosen = chosenIn(statement)?.filter((source) => source !== null);
  return [chosen, sourcesNamedIn(statement.sql)].find((sources) => sources?.length);
}

/** Keeps the hospitals that a statement is about, as far as its filters and its text tell. */
function narrowed({ months, sources }: Attendance, statement: Statement): Attendance {
  const { sql, completeOnly } = statement;
  const chosen = chosenIn(statement);
  const written = fixesColumn(sql, "_source") ? sources.filter(({ source }) => sql.includes(quoteText(source))) : [];
  const asked = (written.length ? written : sources).filter(({ source }) => !chosen?.length || chosen.includes(source));
  return { months, sources: completeOnly ? [] : asked };
}

const MAX_LISTED = 4;

/** Spells periods. Three or more in a row become a range. */
function inRuns(periods: string[], { place, label }: ReturnType<typeof calendarOf>): string[] {
  return runsOf(periods, place).flatMap((run) => {
    const labels = run.map(label);
    return labels.length > 2 ? charts.periodRange(labels[0], labels.at(-1)!) : labels;
  });
}

/** Marks the unfinished periods of a chart, and says so below it. */
export async function withUnfinished(data: Data, { query, statement }: Origin, tables: Table[]): Promise<Data> {
  const { kind, spec } = data.layout;
  const cellsOf = (i: number) => unique(data.rows.map((row) => row[i])).filter((cell) => cell !== null);
  const at = groupsOf(data.layout).find((i) => isTime(cellsOf(i), data.columns[i]));
  const used = tablesOf(query, tables).filter(({ reference }) => !reference);
  if (at === undefined || !used.length || ["scatter", "number"].includes(kind)) return data;

  const none = { months: [], sources: [] };
  const table = used.find(takesDeliveries);
  // The request fails if _period is hidden.
  const attendance = table ? await attendanceOf(table, hospitalsOf(statement)).catch(() => none) : none;
  const periods = (statement.filters ?? []).filter(({ column }) => column === "_period");
  const windows = [...(spec.window ?? "").split(";"), ...periods.map(({ from, to }) => `${from ?? ""}..${to ?? ""}`)];
  const column = data.columns[at];
  const cells = cellsOf(at).sort();
  const asked = narrowed(attendance, statement);
  const unfinished = unfinishedIn(cells, column.name, asked, windows, Date.now());

  // Without this warning, no owed month passes the statement's conditions, and the axis need not reach any.
  const lacksFiles = query.warnings?.some(({ code }) => code === "incomplete");
  const { place } = calendarOf(cells, column.name);
  const [low, high] = extent(cells.map(place));
  const absent = absentFrom(cells, column.name, asked, windows, Date.now()).filter(
    (day) => lacksFiles || (low < place(day) && place(day) < high),
  );

  const caption = (periods: string[], say: (latest: string[], more: number) => string) => {
    const labels = inRuns(periods, calendarOf(cells, column.name));
    return labels.length ? [say(labels.slice(-MAX_LISTED), Math.max(0, labels.length - MAX_LISTED))] : [];
  };
  return {
    ...data,
    columns: data.columns.with(at, { ...column, unfinished, absent }),
    unfinishedCaption: caption(unfinished, charts.unfinishedPeriods)[0],
    captions: [
      ...data.captions,
      ...caption(unfinished, charts.unfinishedPeriods),
      ...caption(absent, charts.absentPeriods),
    ],
  };
}
