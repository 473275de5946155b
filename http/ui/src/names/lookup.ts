// Finds what the codes of a column are called. All of it is read with the user's rights.

import type { Rows } from "../api/arrow";
import { hospitalNames } from "../api/hospitals";
import { read, readAll, v1 } from "../api/http";
import { quoteName, quoteTable, quoteText, same, tableSQL } from "../api/names";
import { probe, shared } from "../api/turns";
import type { Names, Query, Table } from "../api/types";
import type { Cell } from "../lib/values";
import { zoneOfTable } from "../lib/zone";
import { useLoad } from "../state/load";
import { route } from "../state/route";
import { findValues, valueLabel } from "./values";

/** Gives the codes in a column the names that another table has for them. */
export interface Lookup {
  column: string;
  table: string;
  key: string;
  name: string;
}

type Listed = Pick<Table, "name" | "database" | "columns" | "reference">;

const MAX_NAMES = 20_000;
const SAMPLE_CODES = 200;
const MAX_KEY_COLUMNS = 60;
const NAME_LIKE = /name|label|title|display|descr|bezeichnung/i;

const textOf = (column: string) => `CAST(${quoteName(column)} AS CHAR)`;

/** The column of a table that most likely holds names. */
export function nameColumn({ columns }: Listed, key: string): string | undefined {
  const texts = columns.filter(({ name, type }) => name !== key && type === "VARCHAR");
  const tests = [/^(name|label|title|display|description)$/i, NAME_LIKE, /./];
  return tests.map((test) => texts.find(({ name }) => test.test(name))?.name).find((name) => name !== undefined);
}

/** Finds the column of a reference table that knows the most of a column's codes. */
export async function guessLookup(from: string, column: string, lists: Listed[]): Promise<Lookup | null> {
  const candidates = lists
    .filter(({ reference }) => reference)
    .flatMap((source) => source.columns.map((key) => ({ source, key, name: nameColumn(source, key.name) })))
    .filter(({ key, name }) => name !== undefined && /VARCHAR|INT/.test(key.type))
    .slice(0, MAX_KEY_COLUMNS);
  if (!candidates.length) return null;

  const codes = await findValues({ from, value: quoteName(column) }, "", SAMPLE_CODES);
  if (!codes.length) return null;

  const matches = candidates.map(({ source, key, name }, i) => {
    const text = textOf(key.name);
    // A mapping of units knows the codes too, but has no name for each.
    const named = `LEAST(COUNT(DISTINCT ${text}), COUNT(DISTINCT NULLIF(${textOf(name!)}, ${text})))`;
    return `SELECT ${i}, ${named} FROM ${quoteTable(source)} WHERE ${text} IN (SELECT * FROM asked_codes)`;
  });
  const sample = `WITH asked_codes (code) AS (VALUES ${codes.map(({ value }) => `(${quoteText(value!)})`).join(", ")})`;
  const [[best, count]] = await probe({
    sql: `${sample}\n${matches.join("\nUNION ALL ")}\nORDER BY 2 DESC, 1 LIMIT 1`,
  });
  const { source, key, name } = candidates[Number(best)];
  return Number(count) ? { column, table: source.name, key: key.name, name: name! } : null;
}

/** Reads names that stand beside their codes. Of several, a code gets the commonest. */
export async function namesBeside(from: string, code: string, name: string, only = "TRUE"): Promise<Names> {
  const sql = `SELECT ${quoteName(code)}, ${quoteName(name)}, COUNT(*) FROM ${from}
    WHERE ${textOf(name)} <> '' AND ${only} GROUP BY 1, 2 ORDER BY 3 DESC, 2 LIMIT ${MAX_NAMES}`;
  const rows = await probe({ sql });
  return new Map(rows.toReversed().flatMap(([code, name]) => (code === null ? [] : [[code, name!]])));
}

export const lookUpNames = (from: string, { column, table, key, name }: Lookup, lists: Listed[]) =>
  namesBeside(tableSQL(table, lists), key, name, `${textOf(key)} IN (SELECT DISTINCT ${textOf(column)} FROM ${from})`);

type Results = Listed & Partial<Pick<Table, "measure" | "standard" | "deliveries" | "protected">>;

/** Finds the table of results behind a name, which may be that of its standard view. */
export const resultsNamed = <T extends Results>(name: string, tables: T[]) =>
  tables.find(
    (table) => table.measure && (same(table.name, name) || (table.standard && same(table.standard.view, name))),
  );

/** A clerk or a study's member may read no list of tests, but gets its names from the dictionary if it is open. */
async function namesInDictionary(table: string): Promise<Names | undefined> {
  const { tables } = await read<{ tables: { tests: { test: string; names: string[] }[] }[] }>(v1`/dictionary`, {
    table,
  });
  const named = tables.flatMap(({ tests }) => tests).filter(({ names }) => names.length);
  return named.length ? new Map(named.map(({ test, names }) => [test, names[0]])) : undefined;
}

/** Returns the names for a column of hospitals or tests. Codes serve too, so a failure gives none. */
export async function namesFor(table: string, column: string, tables: Results[]): Promise<Names | undefined> {
  if (column === "_source") return hospitalNames.value;
  const results = resultsNamed(table, tables);
  const { measure, standard } = results ?? {};
  if (!results || ![measure?.test, standard?.measure.test, "code_std"].includes(column)) return undefined;

  const from = tableSQL(column === measure!.test ? results.name : (standard?.view ?? table), tables);
  const stem = measure!.test.replace(/_?code$/i, "");
  const beside =
    measure!.name ?? results.columns.find(({ name }) => same(name, `${stem}_name`) || same(name, "test_name"))?.name;
  const lists = tables.filter(
    ({ reference, columns }) => reference && columns.some(({ name }) => NAME_LIKE.test(name)),
  );
  return shared([from, column, beside, [results, ...lists].map(({ deliveries }) => deliveries)], async () => {
    if (beside) return namesBeside(from, column, beside);
    const lookup = await guessLookup(from, column, lists);
    if (lookup && NAME_LIKE.test(lookup.name)) return lookUpNames(from, lookup, lists);
    return results.protected ? namesInDictionary(results.name) : undefined;
  }).catch(() => undefined);
}

const BAND = /^\d+: (under -?[\d.]+|-?[\d.]+ (?:to under -?[\d.]+|or more))$/;

/** Ask numbers its bands so that they sort, as in "2: 18 to under 40". Their names are without the number. */
function bandNames(cells: Cell[]): Names | undefined {
  const names = cells.flatMap((cell): [string, string][] =>
    cell && BAND.test(cell) ? [[cell, BAND.exec(cell)![1]]] : [],
  );
  return names.length ? new Map(names) : undefined;
}

/** Gives the columns of a result that hold hospitals or tests their names. The cells stay codes. */
export async function withNames(
  head: Rows,
  { origins = [], tables: used = [], tz }: Query,
  tables: Table[],
): Promise<Rows> {
  const columns = head.columns.map(async (each, i) => {
    const { table = "", column = "" } = origins[i] ?? {};
    const isHospital = each.type === "VARCHAR" && /(^|_)(hospital|source)$/i.test(each.name);
    // In SQL that a person wrote for UTC, a computed time may be a local one already.
    const { screen } = route.value;
    const isInstant =
      each.type === "TIMESTAMP" && screen !== "sql" && (screen === "ask" || screen === "schedules" || !!column);
    const results = (table ? [table] : used).map((name) => resultsNamed(name, tables)).find(Boolean);
    const bands = screen !== "sql" && bandNames(head.rows.map((row) => row[i]));
    if (bands) return { ...each, names: bands, hidesCodes: true };
    return {
      ...each,
      zone: (each.type === "TIMESTAMP" && tz) || (isInstant ? zoneOfTable(results) : undefined),
      names: await namesFor(table, isHospital ? "_source" : column, tables),
    };
  });
  return { ...head, columns: await Promise.all(columns) };
}

/** Spells the tests of a table with their names. Without a table, it asks for nothing. */
export function useTestLabel(table: string, standard = false) {
  const { data } = useLoad(async () => {
    const tables = table ? await readAll<Table>(v1`/tables`) : [];
    return namesFor(table, standard ? "code_std" : (resultsNamed(table, tables)?.measure?.test ?? ""), tables);
  }, [table, standard]);
  return (test: Cell) => valueLabel(test, data?.get(test));
}
