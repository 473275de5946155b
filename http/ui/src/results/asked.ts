// The question that a card or an alert keeps beside its SQL, as the state of the screen on which it was asked.

import type { Rows } from "../api/arrow";
import type { Params } from "../api/http";
import { forScreen, readStored } from "../api/statement";
import type { Query, Warning } from "../api/types";
import { parseRoute, stateOf } from "../state/route";

export interface Stored {
  view?: string;
  sql?: string;
}

/** The parameters of Ask. See ask/request.ts. */
export type AskParams = Record<string, string | undefined>;

/** The columns of tables behind some of a result's, by name. The server does not trace them through a subquery. */
export type Origins = Map<string, { table: string; column: string }>;

/** FNV-1a, without the blanks that YAML or an editor may change. */
function checksum(sql: string): string {
  let hash = 0x811c9dc5;
  for (const letter of sql.replace(/\s+/g, "")) hash = Math.imul(hash ^ letter.codePointAt(0)!, 0x01000193);
  return (hash >>> 0).toString(36);
}

/** Returns the time zone of a card. Only one that was written in the platform's zone records it, in its view. */
export const zoneOfCard = ({ view = "" }: Stored) => parseRoute(view).params.tz || "UTC";

/** Ties a question to its SQL, which a script may change later without a look at the question. */
export function viewFor({ view, sql = "" }: Stored, more?: Params): string | undefined {
  const { screen, params } = parseRoute(view ?? "");
  return screen === "ask" ? stateOf(screen, { ...params, ...more, sql_sum: checksum(sql) }) : view;
}

/** Returns the parameters of Ask, unless the SQL was written or changed by hand. Earlier releases stored no checksum. */
export function questionOf({ view = "", sql = "" }: Stored): AskParams | undefined {
  const { screen, params } = parseRoute(view);
  const { sql_sum, ...state } = params;
  return screen === "ask" && (!sql_sum || sql_sum === checksum(sql)) ? state : undefined;
}

/** Returns the parameters with which the SQL page opens a stored statement. */
export function editorParams(text: string): AskParams {
  const { sql, completeOnly, screenLimit } = readStored(text);
  return { q: forScreen({ sql, screenLimit }).sql, complete_only: completeOnly ? "true" : undefined };
}

/** Adds to a query the warnings and the origins of columns that only the console knows. */
export function reviewed(query: Query, { columns }: Rows, origins?: Origins, found: Warning[] = []): Query {
  return {
    ...query,
    origins: columns.map(({ name }, i) => origins?.get(name) ?? query.origins?.[i] ?? {}),
    warnings: [...found, ...(query.warnings ?? [])],
  };
}
