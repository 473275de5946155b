import { quoteName, quoteTable } from "../api/names";
import { probe } from "../api/turns";
import type { Table } from "../api/types";
import { groupBy } from "../lib/lists";
import { readTables } from "../state/load";
import type { Entry } from "./api";

const MAX_KINDS = 20_000;

/** An open entry lists the standard tests even to a reader, such as a clerk, who may not read their mapping. */
export const lacksStandard = (entry: Entry, tables: Table[]) =>
  entry.readable &&
  entry.standard &&
  tables.some(
    ({ name, measure, standard, mapping_empty }) => name === entry.table && measure && !standard && !mapping_empty,
  );

/** Gives such entries the codes and units of the rows that the user reads. */
export async function withDeliveredTests(entries: Entry[]): Promise<Entry[]> {
  const tables = await readTables();
  return Promise.all(
    entries.map(async (entry) => {
      if (!lacksStandard(entry, tables)) return entry;
      const table = tables.find(({ name }) => name === entry.table)!;
      return { ...entry, standard: undefined, tests: await readDeliveredTests(entry, table) };
    }),
  );
}

export async function readDeliveredTests(entry: Entry, table: Table) {
  const { test, unit, name } = table.measure!;
  const anyName = name ? `MIN(${quoteName(name)})` : "NULL";
  const sql = `SELECT ${quoteName(test)}, ${unit ? quoteName(unit) : "NULL"}, ${anyName} FROM ${quoteTable(table)}
      WHERE ${quoteName(test)} IS NOT NULL GROUP BY 1, 2 ORDER BY COUNT(*) DESC, 1, 2 LIMIT ${MAX_KINDS}`;
  const names = new Map(entry.tests.map(({ test, names }) => [test, names]));
  return [...groupBy(await probe({ sql }), ([code]) => code!)].map(([test, rows]) => ({
    test,
    names: names.get(test) ?? rows.flatMap(([, , name]) => name || []).slice(0, 1),
    units: rows.map(([, unit]) => unit ?? ""),
  }));
}
