// A percentile of results such as "<5" may be only a bound. The column median__sign says so of the column median, and
// is shown as a part of it.

import type { Cell } from "./values";

type Columns = { name: string }[];

export const SIGN_SUFFIX = "__sign";

const SYMBOLS = new Map([
  ["=", ""],
  ["<", "<"],
  [">", ">"],
  ["<=", "≤ "],
  [">=", "≥ "],
  ["?", "? "],
]);

/** The position of a column's sign, or -1. */
export const signColumn = (columns: Columns, i: number) =>
  columns.findIndex(({ name }) => name === columns[i].name + SIGN_SUFFIX);

export const isSign = (columns: Columns, i: number) =>
  columns[i].name.endsWith(SIGN_SUFFIX) && columns.some(({ name }) => name + SIGN_SUFFIX === columns[i].name);

/** What stands before the number. */
export const signAt = (row: (Cell | undefined)[], at = -1) => SYMBOLS.get(row[at] ?? "=") ?? `${row[at]} `;
