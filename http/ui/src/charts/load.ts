// Gets the rows that a chart draws: those of the result, or figures that the server computes from all of them.

import { type Origin, resultTable, selectFrom, tolerating } from "../api/derived";
import { problemOf } from "../api/http";
import { quoteText } from "../api/names";
import { readRows } from "../api/sql";
import { ALL_DOUBTS, isCutOff } from "../api/statement";
import { range, unique } from "../lib/lists";
import { type Cell, isTemporal } from "../lib/values";
import { charts } from "../text/charts";
import { binsFor, binSQL, type Spread } from "./bins";
import { combinerOf, type Data, groupsOf, histogramOf, isComputed, plain, SPANS } from "./data";
import { toNumber } from "./labels";
import { isSpread, type Kind, type Layout } from "./spec";

const MAX_ROWS: Partial<Record<Kind, number>> = { number: 1, bar: 10_000, stack: 20_000, box: 10_000, heat: 30_000 };
const maxRows = (kind: Kind) => MAX_ROWS[kind] ?? 100_000;
const HISTOGRAM_BINS = 50;
const PERCENTILES = [5, 25, 50, 75, 95];

/** Has the server find bins for some columns. A column without values gets none. */
export async function findBins(
  origin: Origin,
  columns: { index: number; type: string }[],
  count: number,
  abort: AbortSignal,
) {
  if (!columns.length) return [];
  const spreads = columns.map(({ index: i }) => [
    `MIN(c${i})`,
    ...[0.01, 0.05, 0.95, 0.99].map((share) => `PERCENTILE_DISC(c${i}, ${share})`),
    `MAX(c${i})`,
  ]);
  const sql = `SELECT ${spreads.flat()} FROM ${resultTable(origin)}`;
  const [row] = (await selectFrom(tolerating(origin, ALL_DOUBTS), sql, abort)).rows; // the counts are judged
  return columns.map(({ type }, i) => {
    const [min, p1, p5, p95, p99, max] = row.slice(6 * i, 6 * i + 6).map(toNumber);
    const manyOutliers = p95 > p5 && p99 - p1 > 10 * (p95 - p5);
    const spread: Spread = manyOutliers ? [min, p5, p95, max] : [min, p1, p99, max];
    return spread.every(Number.isFinite) ? binsFor(spread, count, /INT|,0\)/.test(type)) : undefined;
  });
}

export function spanSQL(span: (typeof SPANS)[number], time: string, zone?: string): string {
  const column = zone ? `CONVERT_TZ(${time}, @@time_zone, ${quoteText(zone)})` : time;
  if (span === "quarter") return `CONCAT(DATE_FORMAT(${column}, '%Y-Q'), QUARTER(${column}))`;
  return `DATE_FORMAT(${column}, '${{ day: "%Y-%m-%d", month: "%Y-%m", year: "%Y" }[span]}')`;
}

/** Chooses a span that divides the time between two dates into about a hundred parts at most. */
export function spanBetween(first: Cell, last: Cell) {
  const days = (Date.parse(last?.slice(0, 10) ?? "") - Date.parse(first?.slice(0, 10) ?? "")) / 86_400_000;
  return days > 10 * 366 ? "year" : days > 100 ? "month" : "day";
}

async function spanOf(origin: Origin, { spec }: Layout, i: number, abort: AbortSignal) {
  const chosen = SPANS.find((span) => span === spec.per);
  if (chosen) return chosen;
  const { rows } = await selectFrom(origin, `SELECT MIN(c${i}), MAX(c${i}) FROM ${resultTable(origin)}`, abort);
  return spanBetween(rows[0][0], rows[0][1]);
}

/** Groups all rows by the chart's columns, and appends the figures, which are SQL by title, to those columns. */
async function aggregate(origin: Origin, data: Data, figures: [title: string, sql: string][], abort: AbortSignal) {
  const { layout } = data;
  const keys = groupsOf(layout);
  const [columns, titles] = [[...data.columns], [...data.titles]];
  const inputs = range(origin.width).map((i) => `c${i}`);
  const dated = keys.filter((i) => isTemporal(columns[i].type));
  for (const i of keys) {
    const span = dated.includes(i) && (await spanOf(origin, layout, i, abort));
    inputs.push(`${span ? spanSQL(span, `c${i}`, columns[i].zone) : `c${i}`} AS k${i}`);
    if (!span) continue;
    columns[i] = { name: span, type: "VARCHAR" };
    titles[i] = charts.spanned(titles[i], span);
  }

  const names = (some: number[]) => some.map((i) => `k${i}`);
  const margins =
    layout.kind === "pivot" ? [keys.filter((i) => i !== layout.z), keys.filter((i) => i === layout.z), []] : [];
  const sets = unique([keys, ...margins].map((set) => `(${names(set)})`));
  const flags = names(keys).map((name) => (sets.length > 1 ? `GROUPING(${name})` : "0"));
  const grouping = sets.length > 1 ? `GROUPING SETS (${sets})` : names(keys).join();
  const limit = maxRows(layout.kind);
  const answer = await selectFrom(
    origin,
    `SELECT ${[...names(keys), ...flags, ...figures.map(([, sql]) => sql)]}
    FROM (SELECT ${inputs} FROM ${resultTable(origin)}) AS keyed
    ${grouping && `GROUP BY ${grouping} ORDER BY ${names(keys)}`} LIMIT ${limit + 1}`,
    abort,
  );

  const all = answer.rows.slice(0, limit).map((row) => {
    const cells: (Cell | undefined)[] = range(origin.width).map(() => null);
    keys.forEach((i, k) => (cells[i] = row[keys.length + k] === "1" ? undefined : row[k]));
    return [...cells, ...row.slice(2 * keys.length)];
  });
  return {
    ...data,
    computed: true,
    warnings: answer.warnings,
    columns: [...columns, ...answer.columns.slice(2 * keys.length)],
    titles: [...titles, ...figures.map(([title]) => title)],
    rows: all.filter((row): row is Cell[] => !row.includes(undefined)),
    totals: all.filter((row) => row.includes(undefined)),
    groups: keys.filter((i) => !dated.includes(i)),
    caveats: answer.rows.length > limit ? [charts.partialGroups(limit)] : [],
  };
}

/** If some values are limits, asks again with the signs of the measures, which are percentiles. */
async function withSigns(
  origin: Origin,
  data: Data,
  figures: [string, string][],
  percentiles: [column: number, percent: number][],
  abort: AbortSignal,
): Promise<[Data, signs: number[]]> {
  const isOfLimits = ({ code }: { code: string }) => code === "limits-as-values";
  const bare = aggregate(origin, data, figures, abort);
  const doubts = await bare.then(
    ({ warnings }) => warnings,
    (error) => problemOf(error).doubts,
  );
  if (!percentiles.length || !doubts?.some(isOfLimits)) return [await bare, []];

  const signs = percentiles.map(([i, percent]): [string, string] => ["", `PERCENTILE_SIGN(c${i}, ${percent / 100})`]);
  // A computed value has lost its sign, and PERCENTILE_SIGN refuses it. The doubt then stays.
  const signed = await aggregate(origin, data, [...figures, ...signs], abort).catch((error) => {
    if (problemOf(error).doubts) throw error;
  });
  return signed ? [signed, signs.map((_, i) => origin.width + figures.length + i)] : [await bare, []];
}

async function combined(origin: Origin, data: Data, abort: AbortSignal): Promise<Data> {
  const name = combinerOf(data.layout)!;
  const measures = name === "count" ? [plain(-1, charts.rows)] : data.measures;
  const figures = measures.map(({ index, label }): [string, string] =>
    name === "count" ? [label, "COUNT(*)"] : [charts.combinedOf(name, label), `${name}(c${index})`],
  );
  const medians = name === "median" ? measures : [];
  const [answer, signs] = await withSigns(
    origin,
    data,
    figures,
    medians.map(({ index }) => [index, 50]),
    abort,
  );
  return {
    ...answer,
    measures: measures.map((measure, i) => ({
      ...measure,
      index: origin.width + i,
      label: figures[i][0],
      sign: signs[i],
    })),
  };
}

async function percentiles(origin: Origin, data: Data, abort: AbortSignal): Promise<Data> {
  const [measure] = data.measures;
  const column = `c${measure.index}`;
  const figures: [string, string][] = [
    ...PERCENTILES.map((p): [string, string] => [charts.percentile(p), `PERCENTILE_CONT(${column}, ${p / 100})`]),
    [charts.lowest, `MIN(${column})`],
    [charts.highest, `MAX(${column})`],
    [charts.values, `COUNT(${column})`],
  ];
  const ranks = [...PERCENTILES, 0, 100];
  const [answer, signs] = await withSigns(
    origin,
    data,
    figures,
    ranks.map((p) => [measure.index, p]),
    abort,
  );
  const all = figures.map(([label], i) => ({ ...measure, index: origin.width + i, label, sign: signs[i] }));
  const count = all.pop()!;
  return {
    ...answer,
    subject: measure.label,
    measures: all.slice(0, PERCENTILES.length),
    details: [...all.slice(PERCENTILES.length), plain(count.index, count.label)],
  };
}

async function histogram(origin: Origin, data: Data, abort: AbortSignal): Promise<Data> {
  const { facet, ys, kind } = data.layout;
  const [bins] = await findBins(origin, [{ index: ys[0], type: data.columns[ys[0]].type }], HISTOGRAM_BINS, abort);
  if (!bins) return { ...data, rows: [] };

  const limit = maxRows(kind);
  const { rows, warnings } = await selectFrom(
    origin,
    `SELECT ${facet < 0 ? "''" : `c${facet}`}, ${binSQL(bins, `c${ys[0]}`)}, COUNT(*)
    FROM ${resultTable(origin)} GROUP BY 1, 2 ORDER BY 1, 2 LIMIT ${limit + 1}`,
    abort,
  );
  const caveats = rows.length > limit ? [charts.partialGroups(limit)] : [];
  return { ...histogramOf(data, bins, rows.slice(0, limit)), caveats, warnings };
}

/** Returns up to some rows of the whole answer, which may have more than the screen's result, and the number of all. */
async function firstRows(origin: Origin, head: Data, most: number, abort: AbortSignal) {
  const { id, rows: all } = origin.query;
  if (!isCutOff(origin.statement, all)) {
    const wanted = Math.min(most, all);
    const { rows } = wanted <= head.rows.length ? head : await readRows(id, 0, wanted);
    return { rows: rows.slice(0, wanted), all };
  }

  const { rows } = await selectFrom(origin, `${origin.statement.sql}\nLIMIT ${most}`, abort);
  if (rows.length < most) return { rows, all: rows.length };
  const counted = await selectFrom(origin, `SELECT COUNT(*) FROM ${resultTable(origin)}`, abort);
  return { rows, all: Number(counted.rows[0][0]) };
}

/** Completes the description of a result's first rows to all that its chart needs. */
export async function loadData(origin: Origin, head: Data, abort: AbortSignal): Promise<Data> {
  const { layout } = head;
  if (layout.kind === "histogram") return histogram(origin, head, abort);
  if (isComputed(layout)) return (isSpread(layout.kind) ? percentiles : combined)(origin, head, abort);

  const { rows, all } = await firstRows(origin, head, maxRows(layout.kind), abort);
  // A hospital without results has no unit either, and needs no chart of its own for that.
  const isBlank = (row: Cell[]) => [layout.facet, ...layout.ys].every((i) => row[i] === null);
  return {
    ...head,
    rows: rows.filter((row) => !isBlank(row)),
    caveats: rows.length < all ? [charts.partial(rows.length, all)] : [],
  };
}
