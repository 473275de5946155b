import { read, readAll, v1 } from "../api/http";
import { loadableSources } from "../api/me";
import type { Table } from "../api/types";
import { useLoad } from "../state/load";
import { route } from "../state/route";

/** A reference table is loaded without a source, which needs the right for all of them. */
export function isLoadable({ name, database, reference, materialized }: Table) {
  if (materialized) return false;
  const sources = loadableSources({ name, database });
  return !sources || (!reference && sources.length > 0);
}

/** Lists the tables to which a hospital has sent files. */
async function sentBy(source: string, tables: Table[]): Promise<string[]> {
  const has = async ({ name }: Table) =>
    (await read<{ items: unknown[] }>(v1`/tables/${name}/deliveries`, { source, limit: 1 })).items.length ? name : [];
  return (await Promise.all(tables.map((table) => has(table).catch(() => [])))).flat();
}

/**
 * Lists the tables that the user can load, the likeliest first: those of the hospital with which the page was opened,
 * one that expects files, and then those that have most.
 */
export const useDestinations = () =>
  useLoad(async () => {
    const tables = (await readAll<Table>(v1`/tables`)).filter(isLoadable);
    const hasChoice = tables.filter(({ reference }) => !reference).length > 1;
    const expected = hasChoice ? await read<{ items: { table: string }[] }>(v1`/coverage?limit=1`) : undefined;
    const { source, table } = route.value.params;
    const own =
      hasChoice && source && !table
        ? await sentBy(
            source,
            tables.filter(({ reference }) => !reference),
          )
        : [];
    const rank = ({ name, reference, deliveries }: Table) =>
      reference || (own.length && !own.includes(name))
        ? -1
        : name === expected?.items[0]?.table
          ? Number.MAX_SAFE_INTEGER
          : deliveries;
    return tables.sort((a, b) => rank(b) - rank(a));
  }, []);
