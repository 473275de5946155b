// The statement of a schedule that is made from a question.

import { asSubquery, storedSQL } from "../api/statement";
import type { Statement } from "../api/types";
import { unique } from "../lib/lists";
import { SIGN_SUFFIX } from "../lib/signs";
import { type Cell, isNumeric } from "../lib/values";
import { dependsOnUnit } from "./formula";
import { isCount, type Output } from "./output";
import { offeredFields, ownerOf, rowFields } from "./query";
import {
  alternativesOf,
  anyOf,
  completed,
  conditionsOf,
  eventTime,
  type Filter,
  filterFor,
  hasCondition,
  isOneOf,
  type Question,
  quoteName,
  RANGE_TESTS,
  type Scope,
  showsRows,
} from "./question";
import { isPercent } from "./related";
import { type Asked, type Request, requestOf } from "./request";
import { withPer } from "./take";

/** What an alert looks for. With neither results nor a column, that is the whole answer. */
export interface Watch {
  /** It looks at the rows that the question is about, and not at their figures. */
  results?: boolean;
  column?: string;
  /** The column in words. */
  label?: string;
  comparison?: string;
  threshold?: string;
  /** Only the results in this unit count. */
  unit?: { column: string; value: Cell };
  /** It tells of a result or group when that first passes, and not at every run. */
  once?: boolean;
}

/** The column by which the server knows whether it has told of a row. */
export const KEY = "_key";

const NEEDS_UTC = "-- This question converts times by itself, so it must run in UTC.";

/** Reports whether a schedule in a time zone would convert the times of its question a second time. */
export const convertsTwice = (sql = "", zone = "") => sql.includes(NEEDS_UTC) && !/^(UTC)?$/i.test(zone);

/** Reports whether a question compares results with a number, which is high in one unit and low in another. */
export function comparesWithNumber(question: Question, scope: Scope): boolean {
  const hasNumber = ({ op, other }: Filter) => other === undefined && !isOneOf([...RANGE_TESTS, "empty", "filled"], op);
  const conditions = conditionsOf(completed(question, scope.table));
  return !!scope.table.measure?.unit && conditions.some((each) => dependsOnUnit(scope, each.column) && hasNumber(each));
}

/** Reports whether the threshold of an alert, or one in its question, means nothing without a unit. */
export function needsUnit({ question, scope }: Asked, outputs: Output[], { column }: Watch): boolean {
  const watched = outputs.find(({ name }) => name === column);
  if (!scope.table.measure?.unit || !watched) return comparesWithNumber(question, scope);
  const isInUnit =
    "group" in watched
      ? dependsOnUnit(scope, watched.group.column)
      : !isCount(watched) && !isPercent(watched.related?.show) && dependsOnUnit(scope, watched.measure.column);
  return isInUnit || comparesWithNumber(question, scope);
}

/** The columns that make up a result. Whoever reads the table at all is likely to read these. */
function resultColumns(scope: Scope): string[] {
  const { measure, subject } = scope.table;
  const { time_zone, ...roles } = measure ?? {};
  const all = offeredFields(scope).map(({ name }) => name);
  const wanted = ["_source", "_period", subject?.column, eventTime(scope.table), ...Object.values(roles)];
  return measure ? all.filter((name) => wanted.includes(ownerOf(scope, name))) : all;
}

/** Returns the question for the rows that another one counts. */
function rowsOf(asked: Question, scope: Scope): Question {
  const question = completed(asked, scope.table);
  if (showsRows(question)) return { ...question, omitted: question.omitted ?? [] };

  const [first, ...others] = question.measures;
  const where = first && !others.length && hasCondition(first) ? first.where! : [];
  const counted = first?.any && where.length ? [anyOf(where.flatMap(alternativesOf))] : where;
  const stage = question.each?.take ? "afterwards" : "filters";
  const shown = resultColumns(scope);
  return {
    ...withPer(question, scope),
    [stage]: [...(question[stage] ?? []), ...counted],
    ...{ measures: [], groups: [], sort: undefined, limit: undefined },
    omitted: offeredFields(scope).flatMap(({ name }) => (shown.includes(name) ? [] : name)),
  };
}

/** Returns the question that an alert runs. */
export function watchedQuestion(asked: Asked, { results, unit }: Watch): Asked {
  const question = results ? rowsOf(asked.question, asked.scope) : asked.question;
  if (!unit) return { ...asked, question };
  // Filtering earlier would take another result of a patient.
  const stage = question.each?.take ? "afterwards" : "filters";
  const inUnit = filterFor({ column: unit.column }, unit.value);
  return { ...asked, question: { ...question, [stage]: [...(question[stage] ?? []), inUnit] } };
}

/** A limit counts where it is certainly beyond the threshold: >60 is above 60, and <90 is not. */
function thresholdSQL(columns: string[], { column, comparison = ">", threshold }: Watch): string {
  const compare = (symbol: string) => `${quoteName(column!)} ${symbol} ${Number(threshold)}`;
  const signs = columns.find((name) => name === column + SIGN_SUFFIX);
  if (!signs) return compare(comparison);
  const [sign, direction] = [`COALESCE(${quoteName(signs)}, '=')`, comparison[0]];
  const asMeasured = `${compare(comparison)} AND ${sign} IN ('=', '${direction}=')`;
  return `${asMeasured}\n  OR ${compare(`${direction}=`)} AND ${sign} = '${direction}'`;
}

/**
 * Lists what tells the rows of an answer apart. The patient does not, since each reader may know them by another
 * pseudonym, and the notice's link must find the row for all. The server counts equal rows instead.
 */
function keyParts({ question, scope }: Asked, outputs: Output[]): string[] {
  if (outputs.length) return outputs.flatMap((output) => ("group" in output ? quoteName(output.name) : []));
  const fields = rowFields(scope, question).filter(({ name }) => name !== scope.table.subject?.column);
  const own = fields.filter(({ name }) => resultColumns(scope).includes(name));
  // A column that a later file widens has more zeros, and the same numbers.
  return (own.length ? own : fields).map(({ name, type }) =>
    isNumeric(type) ? `CAST(${quoteName(name)} AS DOUBLE)` : quoteName(name),
  );
}

/** Returns the request for the rows that an alert tells of, or writes to its file. */
export function alertRequest(asked: Asked, watch: Watch): Request {
  const watched = watchedQuestion(asked, watch);
  const request = requestOf(watched);
  const { statement, outputs } = request;
  if (!watch.column && !watch.once) return request;

  const parts = unique(keyParts(watched, outputs)).map((part) => `QUOTE(${part})`);
  const key = `, LEFT(MD5(CONCAT_WS(',', ${parts.join(", ") || "''"})), 16) AS ${KEY}`;
  const names = outputs.map(({ name }) => name);
  const where = watch.column ? `\nWHERE ${thresholdSQL(names, watch)}` : "";
  const sql = `SELECT *${watch.once ? key : ""} FROM ${asSubquery(statement.sql)} AS answer${where}`;
  return { ...request, statement: { ...statement, sql } };
}

export function scheduledSQL(statement: Statement): string {
  const sql = storedSQL(statement);
  return sql.includes("CONVERT_TZ(") ? `${sql}\n${NEEDS_UTC}` : sql;
}

/** Reads what an alert keeps beside its question. */
export function readWatch(json = "{}"): Watch {
  try {
    const kept = JSON.parse(json);
    return typeof (kept.column ?? "") === "string" ? kept : {};
  } catch {
    return {};
  }
}
