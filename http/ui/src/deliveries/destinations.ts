import { read, readAll, v1 } from "../api/http";
import { loadableSources } from "../api/me";
import type { Table } from "../api/types";
import { useLoad } from "../state/load";

/** A reference table is loaded without a source, which needs the right for all of them. */
function isLoadable({ name, database, reference, materialized }: Table) {
  if (materialized) return false;
  const sources = loadableSources({ name, database });
  return !sources || (!reference && sources.length > 0);
}

/** Lists the tables that the user can load, the likeliest first: one that expects files, then those that have most. */
export const useDestinations = () =>
  useLoad(async () => {
    const tables = (await readAll<Table>(v1`/tables`)).filter(isLoadable);
    const hasChoice = tables.filter(({ reference }) => !reference).length > 1;
    const expected = hasChoice ? await read<{ items: { table: string }[] }>(v1`/coverage?limit=1`) : undefined;
    const rank = ({ name, reference, deliveries }: Table) =>
      reference ? -1 : name === expected?.items[0]?.table ? Number.MAX_SAFE_INTEGER : deliveries;
    return tables.sort((a, b) => rank(b) - rank(a));
  }, []);
