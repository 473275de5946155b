// The SQL that takes one result of each patient. Questions and the description of a cohort share it.

import { unique } from "../lib/lists";
import { columnSQL, fromLocal, localSQL } from "./condition";
import {
  codeOf,
  eventTime,
  fieldOf,
  INDEX,
  isTime,
  type PerPatient,
  type Question,
  type Scope,
  signOf,
  TAKES,
  typeOf,
  zoneOf,
} from "./question";

/** The code of the warning that rows tie for the one to take, and differ. */
export const TIED = "tied-rows";

export const takesExtreme = ({ take }: PerPatient = {}) => take === "highest" || take === "lowest";

export const needsIndex = ({ take, from, to }: PerPatient = {}) =>
  take === "nearest" || from !== undefined || to !== undefined;

/** Reports whether the rows can be placed before or after an index event. */
export const hasIndex = (scope: Scope) => !!scope.cohort?.index_sql && !!eventTime(scope.table);

export const possibleTakes = (scope: Scope) =>
  TAKES.filter((take) => {
    if (takesExtreme({ take })) return scope.table.measure;
    return take === "nearest" ? hasIndex(scope) : eventTime(scope.table);
  });

/** Returns the query for _person and _index. The server gives the time on a local clock, and this makes it an instant. */
export function indexEventsSQL(scope: Scope): string {
  const { index_sql, index_type } = scope.cohort!;
  if (index_type === "DATE" || !zoneOf(scope)) return index_sql!;
  return `SELECT _person, ${fromLocal(INDEX, zoneOf(scope))} AS _index FROM (\n${index_sql}) AS local_events`;
}

const daysAfterIndex = (scope: Scope) =>
  `DATEDIFF(${localSQL(scope, eventTime(scope.table)!)}, ${localSQL(scope, INDEX)})`;

/** Returns the conditions for the rows among which to choose. A row without a time is neither first nor last. */
export function candidatesSQL(scope: Scope, { take, from, to }: PerPatient = {}): string[] {
  const conditions = take ? ["`_subject` IS NOT NULL"] : [];
  if (take && !takesExtreme({ take })) conditions.push(`${columnSQL(scope, eventTime(scope.table)!)} IS NOT NULL`);
  if (from !== undefined) conditions.push(`${daysAfterIndex(scope)} >= ${from}`);
  if (to !== undefined) conditions.push(`${daysAfterIndex(scope)} <= ${to}`);
  return conditions;
}

/** Orders rows by their time. Of two that are equally near to the index event, the earlier comes first. */
export function timeOrder(scope: Scope, take: PerPatient["take"]): string[] {
  const column = eventTime(scope.table);
  if (!column) return [];
  const time = `${columnSQL(scope, column)}${take === "last" ? " DESC" : ""} NULLS LAST`;
  if (take !== "nearest") return [time];

  const haveTimeOfDay = [column, INDEX].every((each) => typeOf(scope, each) === "TIMESTAMP");
  const seconds = `TIMESTAMPDIFF(SECOND, ${localSQL(scope, INDEX)}, ${localSQL(scope, column)})`;
  return [`ABS(${haveTimeOfDay ? seconds : daysAfterIndex(scope)}) NULLS LAST`, time];
}

/** Ranks <5 before 5, and >5 after it. */
export const signRankSQL = (sign: string) => `FIELD(${sign}, '>=', '>') - FIELD(${sign}, '<=', '<')`;

export interface Ranking {
  /** What was asked for. Rows that are equal in this tie. */
  order: string[];
  /** These choose among the rows that tie, so that the answer is the same each time. */
  tieBreakers: string[];
}

/**
 * Orders a patient's results so that the one to take is first. A word such as "clotted" comes after all numbers. Of
 * results with one time the lowest is taken, and of equal results the earliest. <5 is lower than 5, and >5 higher.
 */
export function resultRanking(scope: Scope, { take }: PerPatient): Ranking {
  const { value, unit } = scope.table.measure ?? {};
  const byTime = timeOrder(scope, take);
  if (!value) return { order: byTime, tieBreakers: [] };

  const number = columnSQL(scope, value);
  const sign = columnSQL(scope, signOf(value));
  const keys = fieldOf(scope, signOf(value)) ? [number, signRankSQL(sign)] : [number];
  const byValue = keys.map((key) => (take === "highest" ? `${key} DESC` : key));
  const byUnit = unit ? [columnSQL(scope, unit)] : [];
  const numbersFirst = `${number} IS NULL`;
  return takesExtreme({ take })
    ? { order: [numbersFirst, ...byValue, ...byTime], tieBreakers: [] }
    : { order: [numbersFirst, ...byTime], tieBreakers: [...byUnit, ...byValue] };
}

const qualify = (rank: string, partition: string[], order: string[]) =>
  `QUALIFY ${rank}() OVER (PARTITION BY ${partition.join(", ")}\n  ORDER BY ${order.join(", ") || "NULL"}) = 1`;

export const firstOfEach = (partition: string[], { order, tieBreakers }: Ranking) =>
  qualify("ROW_NUMBER", partition, [...order, ...tieBreakers]);

/** Keeps all the rows among which only the tie-breakers choose. */
export const tiedOfEach = (partition: string[], { order }: Ranking) => qualify("RANK", partition, order);

/**
 * Lists the columns that a patient has one result for each value of. Unless they were chosen, that is the test, or else
 * the groupings, so that no group loses its rows to another. Times, bins and bands describe the row that was taken.
 */
export function perColumns({ each, groups }: Question, scope: Scope): string[] {
  const { measure, subject } = scope.table;
  if (each?.per) return each.per;
  if (measure) return [measure.test];

  const isOfPatient = (column: string) => column === subject?.column || (column === "_source" && subject?.per_source);
  const kinds = groups.filter(
    ({ column, width }) => !width && !isTime(scope, column) && !fieldOf(scope, column)?.computed,
  );
  return unique(kinds.map(({ column }) => codeOf(scope, column))).filter((column) => !isOfPatient(column));
}

/** Returns the question with those columns written down, so that other groupings take the same rows. */
export const withPer = (question: Question, scope: Scope): Question =>
  question.each?.take ? { ...question, each: { ...question.each, per: perColumns(question, scope) } } : question;

/** The columns within which one row is taken. Numbers in two units have no order, so each unit has its own highest. */
export function partitionOf(question: Question, scope: Scope): string[] {
  const unit = takesExtreme(question.each) && scope.table.measure?.unit;
  const columns = unique([...perColumns(question, scope), ...(unit ? [unit] : [])]);
  return ["`_subject`", ...columns.map((column) => columnSQL(scope, column))];
}
