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

/** A column with fewer values, such as the tests, is searched here. */
const MAX_SEARCHED_HERE = 5000;

/** Finds the most frequent values that hold some text, or whose names do. */
export async function findValues(
  source: ValueSource,
  part: string,
  limit: number,
  abort?: AbortSignal,
): Promise<Found[]> {
  const { from, value, filters, withNull } = source;
  const names: Names = (await source.names?.()) ?? new Map();
  const holdsPart = (text?: Cell) => !!text?.toLowerCase().includes(part.toLowerCase());
  const count = async (where: string, most: number): Promise<Found[]> => {
    const sql = `SELECT ${value}, COUNT(*) FROM ${from} WHERE ${where} GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT ${most}`;
    const found = await probe({ sql, filters }, abort);
    return found.map(([value, rows]) => ({ value, name: names.get(value), rows: Number(rows) }));
  };

  // This statement is the same whatever is typed, so the server has its answer, or its partial aggregates.
  const commonest = await count(withNull ? "TRUE" : `${value} IS NOT NULL`, Math.max(limit, MAX_SEARCHED_HERE));
  const matches = commonest.filter(({ value, name }) => !part || holdsPart(value) || holdsPart(name));
  if (commonest.length < MAX_SEARCHED_HERE || matches.length >= limit) return matches.slice(0, limit);

  const text = `CAST(${value} AS CHAR)`;
  const named = [...names].filter(([, name]) => holdsPart(name)).slice(0, MAX_NAMED);
  const byName = named.length ? ` OR ${text} IN (${named.map(([code]) => quoteText(code!))})` : "";
  return count(`INSTR(LOWER(${text}), LOWER(${quoteText(part)})) > 0${byName}`, limit);
}

export const valueLabel = (value: Cell, name?: string) =>
  withName(value === "" ? picking.emptyText : (value ?? picking.noValue), name);
