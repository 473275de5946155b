import { useMemo, useState } from "preact/hooks";
import type { Rows } from "../api/arrow";
import { momentOf } from "../api/derived";
import { readRows, runQuery } from "../api/sql";
import { ALL_DOUBTS, asSubquery, forScreen, isCutOff, isSelect } from "../api/statement";
import type { Query, Statement } from "../api/types";
import { compareCells } from "../lib/values";
import { useLoad } from "../state/load";

export interface Order {
  column: number;
  descending: boolean;
}

export interface Sortable {
  query: Query;
  /** The first rows of the query. */
  head: Rows;
  /** Without it, only a result that fits into its first rows can be sorted. */
  statement?: Statement;
}

function sortedHere(head: Rows, { column, descending }: Order): Rows {
  const { type } = head.columns[column];
  const rows = head.rows.toSorted(({ [column]: a }, { [column]: b }) =>
    a === null || b === null
      ? Number(a === null) - Number(b === null)
      : compareCells(a, b, type) * (descending ? -1 : 1),
  );
  return { ...head, rows };
}

function ordered(statement: Statement, { column, descending }: Order): Statement {
  const order = `${column + 1} ${descending ? "DESC" : "ASC"} NULLS LAST`;
  return { ...statement, sql: `SELECT * FROM ${asSubquery(statement.sql)} AS result ORDER BY ${order}` };
}

/** Returns a stored result with all rows, also those beyond the screen's limit, in an order or as they come. */
export async function wholeResult(query: Query, statement: Statement, order?: Order): Promise<Query> {
  if (!order && !isCutOff(statement, query.rows)) return query;
  const { signal } = new AbortController(); // the result expires by itself, after the browser has fetched it
  return runQuery(order ? ordered(statement, order) : statement, signal, undefined, { at: momentOf(query) });
}

/** Sorts a whole result by a column, with NULL last: in the browser if all rows are there, or else on the server. */
export function useSorting({ query, head, statement }: Sortable) {
  const [order, setOrder] = useState<Order>();
  const isCut = !!statement && isCutOff(statement, query.rows);
  const complete = head.rows.length >= query.rows && !isCut;
  const source = statement && isSelect(statement.sql) ? statement : undefined;

  const here = useMemo(() => (order && complete ? sortedHere(head, order) : head), [head, order]);
  const remote = order && !complete ? source : undefined;
  const { data, error, reload } = useLoad(
    async (abort) => {
      if (!remote) return null;
      // The server doubts the first rows of an order by values in several units. The reader sees them with their units.
      const first = { ...forScreen(ordered(remote, order!)), accept: remote.screenLimit ? ALL_DOUBTS : remote.accept };
      const sorted = await runQuery(first, abort, undefined, { at: momentOf(query) });
      return { query: sorted, head: { ...head, rows: (await readRows(sorted.id, 0, head.rows.length)).rows } };
    },
    [query.id, remote && order],
  );

  return {
    query: data?.query ?? query,
    head: data?.head ?? here,
    /** The order of the rows above, which lags while the server sorts. */
    order: complete || data ? order : undefined,
    busy: !!remote && !data && !error,
    error,
    reload,
    cancel: () => setOrder(undefined),
    /** Goes from ascending to descending, and then back to the order of the statement. */
    toggle:
      query.rows > 1 && (complete || source)
        ? (column: number) =>
            setOrder(
              order?.column !== column
                ? { column, descending: false }
                : order.descending
                  ? undefined
                  : { column, descending: true },
            )
        : undefined,
    /** Returns a stored result with all rows in the order shown. */
    stored: async () => {
      if (data && !isCut) return data.query;
      return source ? wholeResult(query, source, complete || data ? order : undefined) : query;
    },
  };
}

export type Sorting = ReturnType<typeof useSorting>;
