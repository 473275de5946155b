// Statements about a whole result, such as its quartiles or its rows in another order. The server runs the original
// statement again as a subquery, on the data as it was then.

import { range } from "../lib/lists";
import { selectRows } from "./sql";
import { asSubquery } from "./statement";
import type { Query, Statement } from "./types";

/** A finished query, with its statement and the number of its columns. */
export interface Origin {
  query: Query;
  statement: Statement;
  width: number;
}

export const momentOf = (query: Query) => query.catalog_index || query.created_at;

/** The result as a table for FROM. Its columns are named c0, c1 and so on, since their own names may repeat. */
export function resultTable({ query: { added_signs = 0 }, statement, width }: Origin): string {
  const names = range(width).map((i) => `c${i}`);
  const own = `${asSubquery(statement.sql)} AS result (${names.slice(0, width - added_signs)})`;
  // The values bring their signs along, so the added columns only have to keep their places.
  const added = names.slice(width - added_signs).map((name) => `NULL AS ${name}`);
  return added_signs ? `(SELECT *, ${added} FROM ${own}) AS result` : own;
}

let lastTurn: Promise<unknown> = Promise.resolve();

/** Runs one statement at a time, so that a page of charts stays within the user's limit on concurrent queries. */
export function selectFrom(origin: Origin, sql: string, abort: AbortSignal) {
  const turn = lastTurn.then(() => selectRows({ ...origin.statement, sql }, abort, momentOf(origin.query)));
  lastTurn = turn.catch(() => {});
  return turn;
}

/** Returns the same result for statements that deal with some doubts by themselves. */
export const tolerating = (origin: Origin, accept: string): Origin => ({
  ...origin,
  statement: { ...origin.statement, accept },
});
