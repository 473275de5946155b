// How SQL that the console writes names columns and tables.

import type { Table } from "./types";

export const quoteName = (name: string) => "`" + name.replaceAll("`", "``") + "`";

type Named = Pick<Table, "name" | "database">;

export const localName = ({ name, database }: Named) => (database ? name.slice(database.length + 1) : name);

export const quoteTable = (table: Named) =>
  (table.database ? `${quoteName(table.database)}.` : "") + quoteName(localName(table));

export const quoteText = (text: string) => `'${text.replace(/['\\]/g, "$&$&")}'`;

/** A view is in no list of tables, so a dot in its name is taken to follow its database. */
export function tableSQL(name: string, tables: Named[] = []): string {
  const database = name.includes(".") ? name.slice(0, name.indexOf(".")) : undefined;
  return quoteTable(tables.find((table) => same(table.name, name)) ?? { name, database });
}

export const same = (a = "", b = "") => a.toLowerCase() === b.toLowerCase();
