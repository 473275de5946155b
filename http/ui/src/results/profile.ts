// The most frequent values and the distribution of some columns of a result, counted by the server in one pass.

import { type Origin, resultTable, selectFrom } from "../api/derived";
import type { Column } from "../api/types";
import { binSQL } from "../charts/bins";
import { type Data, dataOf, histogramOf } from "../charts/data";
import { findBins, spanBetween, spanSQL } from "../charts/load";
import type { Layout } from "../charts/spec";
import { groupBy } from "../lib/lists";
import { type Cell, isNumeric, isTemporal } from "../lib/values";
import { localTime } from "../lib/zone";
import { charts } from "../text/charts";

/** A column, with its row of SUMMARIZE. */
export interface Summarized extends Column {
  index: number;
  facts: Record<string, Cell>;
}

export interface Profile {
  top: [value: Cell, count: number][];
  distribution?: Data;
}

/** A value with its count. */
type Counted = Cell[];

const TOP_VALUES = 5;
const BINS = 30;
const MAX_PERIODS = 200;

const layoutFor = (kind: Layout["kind"], x: number, y: number): Layout => ({
  kind,
  x,
  ys: [y],
  z: -1,
  facet: -1,
  labels: [],
  spec: {},
});

/** Counts the values of each expression, and returns at most so many of the most frequent. NULL is left out. */
async function count(origin: Origin, keys: [sql: string, most: number][], abort: AbortSignal): Promise<Counted[][]> {
  const names = keys.map((_, i) => `k${i}`);
  const choice = (values: unknown[]) =>
    `CASE ${names.map((name, i) => `WHEN ${name} IS NOT NULL THEN ${values[i]}`).join(" ")} END`;
  const which = choice([...keys.keys()]);
  const limit = choice(keys.map(([, most]) => most));
  const { rows } = await selectFrom(
    origin,
    `SELECT ${which}, COUNT(*), ${names}
    FROM (SELECT ${keys.map(([sql], i) => `${sql} AS k${i}`)} FROM ${resultTable(origin)}) AS keyed
    GROUP BY GROUPING SETS (${names.map((name) => `(${name})`)})
    QUALIFY ROW_NUMBER() OVER (PARTITION BY ${which} ORDER BY COUNT(*) DESC, ${names}) <= ${limit}
    ORDER BY 2 DESC, ${names}`,
    abort,
  );
  const byKey = groupBy(rows, ([key]) => Number(key));
  return keys.map((_, i) => (byKey.get(i) ?? []).map((row) => [row[2 + i], row[1]]));
}

export async function profilesOf(origin: Origin, columns: Summarized[], abort: AbortSignal): Promise<Profile[]> {
  const varied = columns.filter(({ facts }) => Number(facts.approx_unique) > TOP_VALUES);
  const numbers = varied.filter(({ type }) => isNumeric(type));
  const allBins = await findBins(origin, numbers, BINS, abort);

  const distributions = varied.flatMap((column) => {
    const { index, name, type, facts } = column;
    const bins = allBins[numbers.indexOf(column)];
    if (bins) {
      const source = dataOf({ columns: [column], rows: [] }, layoutFor("histogram", -1, 0));
      const describe = (counts: Counted[]) =>
        histogramOf(
          source,
          bins,
          counts.map((row) => [null, ...row]),
        );
      return { column, sql: binSQL(bins, `c${index}`), describe };
    }
    if (!isTemporal(type)) return [];

    const span = spanBetween(facts.min, facts.max);
    const pair = [
      { name: span, type: "VARCHAR" },
      { name: charts.rows, type: "BIGINT" },
    ];
    const describe = (rows: Counted[]) => dataOf({ columns: pair, rows }, layoutFor("bar", 0, 1), { [span]: name });
    return { column, sql: spanSQL(span, `c${index}`, column.zone), describe };
  });

  const counts = await count(
    origin,
    [
      ...columns.map(({ index }): [string, number] => [`c${index}`, TOP_VALUES]),
      ...distributions.map(({ sql }): [string, number] => [sql, MAX_PERIODS]),
    ],
    abort,
  );
  return columns.map((column, i) => {
    const k = distributions.findIndex((each) => each.column === column);
    return {
      top: counts[i].map(([value, n]) => [localTime(value, column.zone), Number(n)]),
      distribution: distributions[k]?.describe(counts[columns.length + k]),
    };
  });
}
