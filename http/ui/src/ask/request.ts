// The one value that describes a question completely, and the one function that turns it into a request. The screen,
// its sorting, charts and downloads use that request, and cards, alerts and endpoints store it.

import { accepting, withChoices } from "../api/statement";
import type { Statement } from "../api/types";
import type { AskParams, Origins } from "../results/asked";
import { type Output } from "./output";
import { outputsOf, toSQL, usesResults } from "./query";
import {
  codeOf,
  completed,
  HOSPITALS,
  namesOf,
  type Question,
  type Relation,
  type Scope,
  showsRows,
  standardOf,
  storedName,
} from "./question";
import { labelsOf } from "./words";

export interface Asked {
  question: Question;
  /** Its table and cohort. */
  scope: Scope;
  /** The study through which the table is read. */
  study?: string;
  /** Keeps just the hospitals that delivered throughout. */
  completeOnly: boolean;
  /** The codes of the doubts that were accepted. */
  accept?: string;
}

export interface Request {
  statement: Statement;
  outputs: Output[];
  /** The headings by the names of the columns. */
  labels: Record<string, string>;
  origins: Origins;
}

export function requestOf(asked: Asked): Request {
  const { question, scope } = asked;
  const sql = accepting(toSQL(question, scope), question.mixUnits ? "mixed-units" : "");
  const outputs = outputsOf(question, scope);

  const table = standardOf(scope)?.view ?? scope.table.name;
  const isStored = (name: string) => ["_source", "_period", ...scope.table.columns.map((c) => c.name)].includes(name);
  const grouped = outputs.flatMap((each) => ("group" in each && each.name === each.group.column ? each.name : []));
  const traced = [scope.table.measure?.test ?? "", ...grouped].filter(isStored);
  return {
    statement: withChoices({ sql, screenLimit: showsRows(question) && !question.limit }, paramsOf(asked)),
    outputs,
    labels: labelsOf(scope, outputs),
    origins: new Map(traced.map((name) => [name, { table, column: storedName(scope, name) }])),
  };
}

/** Spells the value as the parameters of Ask, in which links, cards and alerts keep it. */
export const paramsOf = ({ question, scope, study, completeOnly, accept }: Asked): AskParams => ({
  table: scope.table.name,
  q: JSON.stringify(question),
  cohort_version: scope.cohort?.version?.toString(), // the one whose criteria are in the stored SQL
  study,
  complete_only: completeOnly ? "true" : undefined,
  accept,
});

export function scopeOf(question: Question, table: Relation, all: Relation[], standard?: boolean): Scope {
  const others = [...all.filter((each) => each !== table), HOSPITALS];
  return { table, standard, others, names: question.names ?? [], computed: question.computed };
}

/** Reports whether a question calculates with the results of all tests together, such as glucose and cholesterol. */
export function mixesTests(asked: Question, scope: Scope): boolean {
  const { test, name } = scope.table.measure ?? {};
  const question = completed(asked, scope.table);
  const isTest = ({ column }: { column: string }) => [test, name].includes(codeOf(scope, column));
  return !!test && usesResults(question, scope) && ![...question.filters, ...question.groups].some(isTest);
}

/** Such a figure means nothing, so each test gets its own. */
export function withTestsApart(question: Question, scope: Scope): Question {
  if (!mixesTests(question, scope)) return question;
  const { test } = scope.table.measure!;
  return { ...question, groups: [...question.groups, { column: namesOf(scope, test) ?? test }] };
}
