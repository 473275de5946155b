// The warnings that the console adds to an answer, since the server sees only its SQL.

import type { Query, Statement, Warning } from "../api/types";
import { words } from "../text/ask";
import { findTies } from "./probes";
import type { Asked } from "./request";
import { TIED } from "./take";
import { columnLabel } from "./words";

export const UNKNOWN_TIES: Warning = { code: TIED, message: words.tiesUnknown };

/** Warns of ties under the filters of a statement, at the time of its query or else now, and lists their columns. */
export async function checkTies(
  { question, scope }: Asked,
  answer: [Query | undefined, Statement],
  abort: AbortSignal,
) {
  const ties = await findTies(question, scope, answer, abort).catch(() => undefined);
  if (!ties) return { warnings: [UNKNOWN_TIES], columns: [] };
  const labels = ties.columns.map((column) => columnLabel(scope, column));
  const warnings: Warning[] = ties.patients ? [{ code: TIED, message: words.tied(ties.patients, labels) }] : [];
  return { warnings, columns: ties.columns };
}
