// The question that a card or an alert keeps beside its SQL, as the state of the screen on which it was asked.

import type { Params } from "../api/http";
import { parseRoute, stateOf } from "../state/route";

export interface Asked {
  view?: string;
  sql?: string;
}

/** The parameters of Ask. A kept question about a cohort also has the cohort_version whose criteria are in its SQL. */
export type AskParams = Record<string, string | undefined>;

/** FNV-1a, without the blanks that YAML or an editor may change. */
function checksum(sql: string): string {
  let hash = 0x811c9dc5;
  for (const letter of sql.replace(/\s+/g, "")) hash = Math.imul(hash ^ letter.codePointAt(0)!, 0x01000193);
  return (hash >>> 0).toString(36);
}

/** Returns the time zone of a card. Only one that was written in the platform's zone records it, in its view. */
export const zoneOfCard = ({ view = "" }: Asked) => parseRoute(view).params.tz || "UTC";

/** Ties a question to its SQL, which a script may change later without a look at the question. */
export function viewFor({ view, sql = "" }: Asked, more?: Params): string | undefined {
  const { screen, params } = parseRoute(view ?? "");
  return screen === "ask" ? stateOf(screen, { ...params, ...more, sql_sum: checksum(sql) }) : view;
}

/** Returns the parameters of Ask, unless the SQL was written or changed by hand. Earlier releases stored no checksum. */
export function questionOf({ view = "", sql = "" }: Asked): AskParams | undefined {
  const { screen, params } = parseRoute(view);
  const { sql_sum, ...state } = params;
  return screen === "ask" && (!sql_sum || sql_sum === checksum(sql)) ? state : undefined;
}
