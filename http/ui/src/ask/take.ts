// The SQL that takes one result of each patient. Questions and the description of a cohort share it.

import { columnSQL, fromLocal, localSQL } from "./condition";
import { eventTime, fieldOf, INDEX, type PerPatient, type Scope, signOf, TAKES, typeOf, zoneOf } from "./question";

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

/**
 * Orders a patient's results so that the one to take is first. A word such as "clotted" comes after all numbers. Of
 * results with one time the lowest is taken, and of equal results the earliest. <5 is lower than 5, and >5 higher.
 */
export function resultOrder(scope: Scope, { take }: PerPatient): string[] {
  const { value, unit } = scope.table.measure ?? {};
  const byTime = timeOrder(scope, take);
  if (!value) return byTime;

  const number = columnSQL(scope, value);
  const sign = columnSQL(scope, signOf(value));
  // A condition on the comparator, even COALESCE, would end the server's warning about a mean of limits.
  const rank = `FIELD(${sign}, '>=', '>') - FIELD(${sign}, '<=', '<')`;
  const keys = fieldOf(scope, signOf(value)) ? [number, rank] : [number];
  const byValue = keys.map((key) => (take === "highest" ? `${key} DESC` : key));
  const byUnit = unit ? [columnSQL(scope, unit)] : [];
  return [
    `${number} IS NULL`,
    ...(takesExtreme({ take }) ? [...byValue, ...byTime] : [...byTime, ...byUnit, ...byValue]),
  ];
}

export const firstOfEach = (partition: string[], order: string[]) =>
  `QUALIFY ROW_NUMBER() OVER (PARTITION BY ${partition.join(", ")}\n  ORDER BY ${order.join(", ")}) = 1`;

/** Keeps one row of each patient and test. Numbers in two units have no order, so each unit has its own highest. */
export function takeSQL(scope: Scope, each: PerPatient): string {
  const { test, unit } = scope.table.measure ?? {};
  const apart = [test, takesExtreme(each) && unit].flatMap((column) => (column ? columnSQL(scope, column) : []));
  return firstOfEach(["`_subject`", ...apart], resultOrder(scope, each));
}
