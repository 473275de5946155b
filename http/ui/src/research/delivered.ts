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
  tables.some(({ name, measure, standard }) => name === entry.table && measure && !standard);

/** Gives such entries the codes and units of the rows that the user reads. */
export async function withDeliveredTests(entries: Entry[]): Promise<Entry[]> {
  const tables = await readTables();
  return Promise.all(
    entries.map(async (entry) => {
      if (!lacksStandard(entry, tables)) return entry;
      const table = tables.find(({ name }) => name === entry.table)!;
      const { test, unit } = table.measure!;
      const sql = `SELECT ${quoteName(test)}, ${unit ? quoteName(unit) : "NULL"} FROM ${quoteTable(table)}
      WHERE ${quoteName(test)} IS NOT NULL GROUP BY 1, 2 ORDER BY COUNT(*) DESC, 1, 2 LIMIT ${MAX_KINDS}`;
      const names = new Map(entry.tests.map(({ test, names }) => [test, names]));
      const tests = [...groupBy(await probe({ sql }), ([code]) => code!)].map(([test, rows]) => ({
        test,
        names: names.get(test) ?? [],
        units: rows.map(([, unit]) => unit ?? ""),
      }));
      return { ...entry, standard: undefined, tests };
    }),
  );
}
