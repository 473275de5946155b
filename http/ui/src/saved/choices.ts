// The values that a filter offers. They are read with the reader's rights, and narrowed by the filters before it.

import { useEffect } from "preact/hooks";
import type { DashboardFilter } from "../api/dashboard";
import { quoteName, same, tableSQL } from "../api/names";
import { shared } from "../api/turns";
import type { Column, Table } from "../api/types";
import { takesDeliveries } from "../charts/attendance";
import { zoneOfTable } from "../lib/zone";
import { namesBeside, namesFor, resultsNamed } from "../names/lookup";
import { findValues, type ValueSource } from "../names/values";
import { useLoad } from "../state/load";
import { isSystemTable, stampOf } from "./run";
import { type Chosen, restricts, toQueryFilter } from "./selection";

/** A column that the cards read. */
export interface Filterable extends Column {
  table: string;
}

/** Lists the columns of the tables that have these names. Those of deliveries come first, and code lists last. */
export function columnsOf(tables: Table[], names: string[]): Filterable[] {
  const used = tables.filter((table) => names.some((name) => same(name, table.name)));
  return used
    .toSorted((a, b) => Number(!!a.reference) - Number(!!b.reference))
    .flatMap((table) => {
      const virtual = takesDeliveries(table) ? ["_source", "_period"].map((name) => ({ name, type: "VARCHAR" })) : [];
      return [...virtual, ...table.columns].map((column) => ({ ...column, table: table.name }));
    });
}

export const columnOf = (filter: DashboardFilter, columns: Filterable[]): Filterable | undefined =>
  columns.find(({ name, table }) => same(name, filter.column) && same(table, filter.table ?? table)) ??
  (filter.table && !isSystemTable(filter.table)
    ? {
        name: filter.column,
        table: filter.table,
        type: columns.find(({ name }) => same(name, filter.column))?.type ?? "",
      }
    : undefined);

/** Says where a filter finds its values and their names. */
export function sourceOf(
  { column, names }: DashboardFilter,
  table: string,
  tables: Table[],
  before: Chosen[],
): ValueSource {
  const from = tableSQL(table, tables);
  const own = () => shared([from, column, names], () => namesBeside(from, column, names!)).catch(() => undefined);
  return {
    from,
    value: quoteName(column),
    withNull: true,
    filters: before.filter(restricts).map(toQueryFilter),
    names: async () => (names ? own() : namesFor(table, column, tables)),
  };
}

/** Gives a range of times the zone of its table. */
export function inZone(filter: Chosen, tables: Table[]): Chosen {
  const has = ({ columns }: Table) =>
    columns.some(({ name, type }) => same(name, filter.column) && type === "TIMESTAMP");
  const table = filter.table
    ? (resultsNamed(filter.table, tables.filter(has)) ??
      tables.filter(has).find(({ name }) => same(name, filter.table!)))
    : tables.find(has);
  return { ...filter, zone: table && zoneOfTable(table) };
}

const isOpen = ({ kind, choice }: Chosen) => kind === "one" && !choice.length;

/**
 * Gives each filter that needs exactly one value the commonest, unless the reader has chosen. The data is undefined
 * until then, so that no card mixes the values.
 */
export function useSettled(chosen: Chosen[], tables: Table[]) {
  const relevant = chosen.slice(0, chosen.findLastIndex(isOpen) + 1);
  const value = useLoad(
    async (abort) => {
      const settled: Chosen[] = [];
      let empty = false;
      for (const filter of relevant) {
        const found = isOpen(filter)
          ? await findValues(sourceOf(filter, filter.table!, tables, settled), "", 2, abort)
          : undefined;
        empty ||= found?.length === 0;
        settled.push(found ? { ...filter, choice: [found[0]?.value ?? null], narrows: !!found[1]?.value } : filter);
      }
      return { settled, empty };
    },
    [relevant],
  );

  // A choice stays when data arrives, unless there was nothing to choose from.
  const sources = relevant.map(({ table = "" }) => resultsNamed(table, tables)?.name ?? table);
  useEffect(() => void (value.data?.empty && value.reload()), [stampOf(tables, sources)]);

  const settled = relevant.length ? value.data?.settled : [];
  return { ...value, data: settled && [...settled, ...chosen.slice(relevant.length)] };
}
