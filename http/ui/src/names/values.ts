import { quoteText } from "../api/names";
import { probe } from "../api/turns";
import type { Names, QueryFilter } from "../api/types";
import { withName } from "../lib/format";
import type { Cell } from "../lib/values";
import { picking } from "../text/names";

/** Where the values of a picker come from. */
export interface ValueSource {
  /** The SQL of a table, and of the value in each of its rows. */
  from: string;
  value: string;
  filters?: QueryFilter[];
  names?(): Promise<Names | undefined>;
  withNull?: boolean;
}

export interface Found {
  value: Cell;
  name?: string;
  rows?: number;
}

/** Keeps a search for one letter within the size of a statement. */
const MAX_NAMED = 2000;

/** Finds the most frequent values that hold some text, or whose names do. */
export async function findValues(
  source: ValueSource,
  part: string,
  limit: number,
  abort?: AbortSignal,
): Promise<Found[]> {
  const { from, value, filters, withNull } = source;
  const names: Names = (await source.names?.()) ?? new Map();
  const text = `CAST(${value} AS CHAR)`;
  const named = [...names].filter(([, name]) => name.toLowerCase().includes(part.toLowerCase())).slice(0, MAX_NAMED);
  const byName = named.length ? ` OR ${text} IN (${named.map(([code]) => quoteText(code!))})` : "";
  const all = withNull ? "TRUE" : `${value} IS NOT NULL`;
  const where = part ? `INSTR(LOWER(${text}), LOWER(${quoteText(part)})) > 0${byName}` : all;
  const sql = `SELECT ${value}, COUNT(*) FROM ${from} WHERE ${where} GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT ${limit}`;
  return (await probe({ sql, filters }, abort)).map(([value, rows]) => ({
    value,
    name: names.get(value),
    rows: Number(rows),
  }));
}

export const valueLabel = (value: Cell, name?: string) =>
  withName(value === "" ? picking.emptyText : (value ?? picking.noValue), name);
