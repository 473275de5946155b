// Reads the question that a link, a card or an alert keeps.

import type { CohortQueries, SavedCohort } from "../api/cohorts";
import { read, v1 } from "../api/http";
import { isCompleteOnly } from "../api/statement";
import type { Table } from "../api/types";
import { studyOf } from "../names/study";
import type { AskParams } from "../results/asked";
import { fit } from "./probes";
import { type Filter, type Question, readQuestion, type Relation, type Scope } from "./question";
import { readRelations } from "./relations";
import { type Asked, scopeOf } from "./request";

export async function readCohort({ cohort }: Question, table: string) {
  const saved = cohort && (await read<SavedCohort & CohortQueries>(v1`/cohorts/${cohort}`, { table }));
  return saved ? { ...saved, title: saved.title || saved.name } : undefined;
}

/** Completes a question and its scope with the other parameters of Ask. */
export const askedOf = (question: Question, scope: Scope, params: AskParams): Asked => ({
  question,
  scope,
  study: studyOf([scope.table.name]),
  completeOnly: isCompleteOnly(params),
  accept: params.accept,
});

/** Returns the scope of a kept question without its cohort, if the reader knows its table. */
export function keptScope(kept: AskParams, question: Question, all: Relation[]): Scope | undefined {
  const table = all.find(({ name }) => name === kept.table);
  return table && scopeOf(question, table, all, table.standard && (kept.q ? question.standard : true));
}

export interface Reopened extends Asked {
  /** The question can still be written as it was meant: its cohort has not changed, and the reader may read it. */
  isCurrent: boolean;
}

/** Returns nothing if the question is damaged, or the reader does not know its table. */
export async function reopen(kept: AskParams, tables: Table[], abort: AbortSignal): Promise<Reopened | undefined> {
  const question = readQuestion(kept.q);
  if (!question) return undefined;
  const scope = keptScope(kept, question, tables) ?? keptScope(kept, question, await readRelations(tables, abort));
  if (!scope) return undefined;

  const cohort = await readCohort(question, scope.table.name).catch(() => undefined);
  const isSame = !!cohort && (!kept.cohort_version || kept.cohort_version === String(cohort.version));
  const lacksStandard = !!question.standard && !scope.standard;
  const isCurrent = (!question.cohort || isSame) && !lacksStandard;
  return { ...askedOf(question, { ...scope, cohort }, kept), isCurrent };
}

/** Adds filters to a kept question, and learns which kinds of period it meets. Its bins get any width. */
export async function narrowed(asked: Asked, filters: Filter[], abort: AbortSignal): Promise<Asked> {
  const groups = asked.question.groups.map((group) => (group.width === "auto" ? { ...group, width: "1" } : group));
  const all = { ...asked.question, groups, filters: [...asked.question.filters, ...filters] };
  const [question, scope] = await fit(all, asked.scope, abort);
  return { ...asked, question, scope };
}
