import { decodeRows, type Rows } from "./arrow";
import { attended } from "./attended";
import { call, follow, type Params, read, request, v1 } from "./http";
import type { Query, Statement } from "./types";

export function postStatement(path: string, statement: Statement, options?: Params, abort?: AbortSignal) {
  const { sql, params, database, filters, rows_behind, all_behind, slot_behind } = statement;
  const { completeOnly, accept, session = "", zone = "UTC", from } = statement;
  return request("POST", path, {
    body: { sql, params, database, filters, rows_behind, all_behind, slot_behind },
    params: { complete_only: completeOnly ? "true" : "", accept, tz: zone, ...options },
    headers: { "Assay-Session": session, ...(from && { "Assay-From": from }) },
    abort,
    showsWarnings: true,
  });
}

/** Runs a statement that the console wrote itself, and whose result is small. */
export async function selectRows(statement: Statement, abort?: AbortSignal, at?: number | string): Promise<Rows> {
  return decodeRows(await postStatement(v1`/sql`, statement, { format: "arrow", at }, abort));
}

/** Starts a background query. These cannot write, so a statement from a link is safe to start. */
export async function startQuery(statement: Statement, options?: Params): Promise<string> {
  return (await (await postStatement(v1`/queries`, statement, { signs: statement.signs ? 1 : "", ...options })).json())
    .id;
}

/** Stops a query on the server, or discards its result. */
export const dropQuery = (id: string) => call("DELETE", v1`/queries/${id}`);

/** Like dropQuery, for cleaning up: a result that is missed expires by itself. */
export const releaseQuery = (id: string) => void dropQuery(id).catch(() => {});

/** Follows a query to its end. Closing the tab meanwhile stops it. */
export function attend(id: string, abort: AbortSignal, report?: (query: Query) => void) {
  attended.add(id);
  return follow(v1`/queries/${id}`, abort, report).finally(() => attended.delete(id));
}

/** DELETE alone would discard the result of a query that has just ended. */
export async function stopIfRunning(id: string) {
  const query = await read<Query>(v1`/queries/${id}`).catch(() => null);
  if (query && !query.ended_at) releaseQuery(id);
}

/** Runs a query whose result lasts until abort. */
export async function runQuery(
  statement: Statement,
  abort: AbortSignal,
  report?: (query: Query) => void,
  options?: Params,
) {
  abort.throwIfAborted();
  const id = await startQuery(statement, options);
  if (abort.aborted) releaseQuery(id);
  abort.addEventListener("abort", () => releaseQuery(id));
  return attend(id, abort, report);
}

export async function readRows(id: string, offset: number, limit: number): Promise<Rows> {
  return decodeRows(await request("GET", v1`/queries/${id}/results`, { params: { format: "arrow", offset, limit } }));
}
