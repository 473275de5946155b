// The small queries with which the builder learns about the data.

import { momentOf } from "../api/derived";
import { selectRows } from "../api/sql";
import { ALL_DOUBTS } from "../api/statement";
import { inTurn, probe } from "../api/turns";
import type { Query, Statement } from "../api/types";
import { unique } from "../lib/lists";
import type { Cell } from "../lib/values";
import { ownerOf, tiesOf, toSQL, ungrouped } from "./query";
import {
  conditionsOf,
  countRows,
  type Group,
  isQuantity,
  type Question,
  quoteTable,
  roundWidth,
  type Scope,
  typeOf,
} from "./question";
import { picksTests } from "./words";

const BINS = 40;
const MAX_UNITS = 40;

const rowsOf = async (sql: string, abort?: AbortSignal) => (await selectRows({ sql, accept: ALL_DOUBTS }, abort)).rows;

/** Fits the bins to the middle 98% of the rows that are asked about, since results have far outliers. */
async function fitBins(question: Question, scope: Scope, column: string, abort: AbortSignal): Promise<string> {
  const measures = [1, 99].map((percent) => ({ fn: "percentile" as const, column, percent }));
  const [[low, high]] = await rowsOf(toSQL(ungrouped(question, scope, measures), scope), abort);
  return roundWidth((Number(high) - Number(low)) / BINS, !isQuantity(typeOf(scope, column)));
}

function datesPeriods(question: Question): boolean {
  const parts = [...conditionsOf(question), ...question.groups];
  return parts.some((part) => part.column === "_period" && (part.by || "last" in part));
}

/** Reports whether the SQL of a question depends on the data. */
export const needsFitting = (question: Question) =>
  datesPeriods(question) || question.groups.some(({ width }) => width === "auto");

/** Chooses the widths of automatic bins, and learns which kinds of period there are. */
export async function fit(question: Question, asked: Scope, abort: AbortSignal): Promise<[Question, Scope]> {
  const scope = { ...asked };
  if (datesPeriods(question)) {
    const periods = await rowsOf(`SELECT \`_period\` FROM ${quoteTable(scope.table)} GROUP BY 1`, abort);
    scope.oddPeriods = periods.some(([period]) => /^\d{4}-[QW]/.test(period ?? ""));
  }

  const groups: Group[] = [];
  for (const group of question.groups) {
    const automatic = group.width === "auto";
    groups.push(automatic ? { ...group, width: await fitBins(question, scope, group.column, abort) } : group);
  }
  return [{ ...question, groups }, scope];
}

/** Finds the units of the tests that a question picks, or else of all, the commonest first. NULL is none. */
export async function unitsAsked({ filters }: Question, scope: Scope, abort: AbortSignal): Promise<Cell[]> {
  const column = scope.table.measure?.unit;
  if (!column) return [];
  const tests = filters.filter((filter) => picksTests(scope, filter));
  const units = { filters: tests, measures: [countRows], groups: [{ column }], sort: "row_count", descending: true };
  const sql = toSQL({ ...units, limit: MAX_UNITS }, { ...scope, cohort: undefined, computed: [] });
  return (await probe({ sql }, abort)).map(([unit]) => unit);
}

/** Counts the patients whose rows tie for the one to take, and finds the columns in which those rows differ. */
export async function findTies(
  question: Question,
  scope: Scope,
  answer: [Query | undefined, Statement],
  abort: AbortSignal,
) {
  const ties = tiesOf(question, scope);
  if (!ties) return { patients: 0, columns: [] };
  const [query, statement] = answer;
  const { rows } = await inTurn(abort, () =>
    selectRows({ ...statement, sql: ties.sql, accept: ALL_DOUBTS }, abort, query && momentOf(query)),
  );
  const [patients, ...counts] = rows[0].map(Number);
  return { patients, columns: unique(ties.columns.filter((_, i) => counts[i]).map((name) => ownerOf(scope, name))) };
}
