// The SQL of a question's groups and conditions. The server translates those of a cohort, in planner/cohort.

import { isNumeric } from "../lib/values";
import {
  alternativesOf,
  type Cycle,
  fieldOf,
  type Filter,
  type Group,
  isDay,
  isOneOf,
  quoteName,
  quoteText,
  RANGE_TESTS,
  type Relation,
  type Scope,
  standardOf,
  type Step,
  storedName,
  typeOf,
  zoneOf,
} from "./question";

const signs = { is: "=", not: "<>", min: ">=", max: "<=", above: ">", below: "<" };

/** Each of these sorts by time as text, and a step is spelled like the period of a delivery. */
const stepLabels: Record<Step | Cycle, (time: string) => string> = {
  hour: (time) => `DATE_FORMAT(${time}, '%Y-%m-%d %H:00')`,
  day: (time) => `DATE_FORMAT(${time}, '%Y-%m-%d')`,
  week: (time) => `DATE_FORMAT(${time}, '%x-W%v')`,
  month: (time) => `DATE_FORMAT(${time}, '%Y-%m')`,
  quarter: (time) => `TO_CHAR(${time}, 'YYYY-"Q"Q')`,
  year: (time) => `DATE_FORMAT(${time}, '%Y')`,
  month_of_year: (time) => `DATE_FORMAT(${time}, '%m %b')`,
  weekday: (time) => `CONCAT(WEEKDAY(${time}) + 1, ' ', DAYNAME(${time}))`,
  hour_of_day: (time) => `DATE_FORMAT(${time}, '%H:00')`,
};

export const asText = (sql: string, type: string) => (type === "VARCHAR" ? sql : `CAST(${sql} AS CHAR)`);

/** A code that has no name stands for itself, so that its rows do not merge with those of other such codes. */
export function columnSQL(scope: Scope, column: string): string {
  const code = fieldOf(scope, column)?.lookup?.column;
  if (code === undefined) return quoteName(storedName(scope, column));
  return `COALESCE(${quoteName(column)}, ${asText(columnSQL(scope, code), typeOf(scope, code))})`;
}

const toLocal = (time: string, zone?: string) => (zone ? `CONVERT_TZ(${time}, 'UTC', ${quoteText(zone)})` : time);
export const fromLocal = (time: string, zone?: string) =>
  zone ? `CONVERT_TZ(${time}, ${quoteText(zone)}, 'UTC')` : time;

/** Only a timestamp is an instant. A date or a period is the same everywhere. */
export const zoneFor = (scope: Scope, column: string) =>
  typeOf(scope, column) === "TIMESTAMP" ? zoneOf(scope) : undefined;

/** A date, or a time as the clocks of the table's zone show it. */
export const localSQL = (scope: Scope, column: string) => toLocal(columnSQL(scope, column), zoneFor(scope, column));

/** The whole years from a date of birth to the time in a column, or to a day. */
export const ageSQL = (scope: Scope, born: string, at: string) =>
  `TIMESTAMPDIFF(YEAR, DATE(${localSQL(scope, born)}), DATE(${isDay(at) ? quoteText(at) : localSQL(scope, at)}))`;

/** The type of what a filter tests. */
export const testedType = (scope: Scope, { column, by, age_at }: Filter) =>
  age_at ? "BIGINT" : by ? "VARCHAR" : typeOf(scope, column);

/** A period counts as its first day. One that is only a name has no date. */
export function timeSQL(scope: Scope, column: string): string {
  if (column !== "_period") return columnSQL(scope, column);

  const plain = "TRY_CAST(LEFT(CONCAT(`_period`, '-01-01'), 10) AS DATE)";
  if (!scope.oddPeriods) return plain;
  return [
    "CASE",
    "WHEN `_period` REGEXP '^[0-9]{4}-Q[1-4]$' THEN MAKEDATE(TRY_CAST(LEFT(`_period`, 4) AS INT), 1) + " +
      "INTERVAL (TRY_CAST(RIGHT(`_period`, 1) AS INT) - 1) QUARTER",
    "WHEN `_period` REGEXP '^[0-9]{4}-W[0-9]{2}$' THEN STR_TO_DATE(CONCAT(`_period`, ' 1'), '%x-W%v %w')",
    `ELSE ${plain} END`,
  ].join("\n    ");
}

/** The local time by which a column is grouped. */
export const clockSQL = (scope: Scope, column: string) => toLocal(timeSQL(scope, column), zoneFor(scope, column));

/** A bin is named by its lower bound, which it includes. */
function binSQL(number: string, type: string, width: string): string {
  if (type !== "DOUBLE") return `FLOOR(${number} / ${width}) * ${width}`;
  // In floating point, 0.3 / 0.1 is just under 3, and 3 * 0.1 just over 0.3.
  return `ROUND(FLOOR(ROUND(${number} / ${width}, 9)) * ${width}, ${width.split(".")[1]?.length ?? 0})`;
}

export function groupSQL(scope: Scope, { column, by, width }: Group): string {
  if (by) return stepLabels[by](clockSQL(scope, column));
  const sql = columnSQL(scope, column);
  return width ? binSQL(sql, typeOf(scope, column), width === "auto" ? "1" : width) : sql;
}

/** Returns the local times at which a recent span begins and ends. A saved question moves with the server's date. */
export function recentBounds(scope: Scope, { count, step, complete }: NonNullable<Filter["last"]>): string[] {
  const now = toLocal("NOW()", zoneOf(scope));
  const today = zoneOf(scope) ? `DATE(${now})` : "CURRENT_DATE";
  const current = step === "day" ? today : `DATE_TRUNC('${step}', ${step === "hour" ? now : today})`;
  const shifted = (n: number) =>
    n ? `${current} ${n < 0 ? "-" : "+"} INTERVAL ${Math.abs(n)} ${step.toUpperCase()}` : current;
  return [-count, 0].map((n) => shifted(n + (complete ? 0 : 1)));
}

function recentSQL(scope: Scope, { column, last }: Filter, gap: string): string {
  const time = timeSQL(scope, column);
  const [from, to] = recentBounds(scope, last!).map((bound) => fromLocal(bound, zoneFor(scope, column)));
  return `${time} >= ${from}${gap}AND ${time} < ${to}`;
}

/** ">300" is above 300 and at least 300, but it is not 300, and "<400" is none of these. */
function limitSQL(scope: Scope, { column, op }: Filter, right: string, use: string): string {
  const [value, sign] = [column, `${column}__comparator`].map((name) => columnSQL(scope, name));
  if (op === "above" || op === "below") return `CERTAINLY_${op.toUpperCase()}(${value}, ${right})`;
  const allowed = op === "min" ? "'=', '>', '>='" : op === "max" ? "'=', '<', '<='" : "'='";
  const holds = `(${value} ${op === "min" || op === "max" ? signs[op] : "="} ${right} AND COALESCE(${sign}, '=') IN (${allowed}))`;
  return op !== "not" ? holds : use === "filter" ? `${holds} IS NOT TRUE` : `NOT ${holds}`;
}

/** Compares a time with a local day. Moving the day's ends, and not each row, lets the server skip segments. */
function daySQL(time: string, { op, value }: Filter, zone: string): string {
  const day = `DATE(${quoteText(value!)})`;
  const [start, end] = [day, `${day} + INTERVAL 1 DAY`].map((bound) => fromLocal(bound, zone));
  if (op === "min" || op === "above") return `${time} >= ${op === "min" ? start : end}`;
  return op === "is" ? `(${time} >= ${start} AND ${time} < ${end})` : `${time} < ${op === "max" ? end : start}`;
}

/** It is unknown without a result or without any limit. A range may have only one. */
function rangeSQL({ measure, columns }: Relation, op: (typeof RANGE_TESTS)[number]): string {
  const { value, ref_low, ref_high } = measure!;
  const result = quoteName(value);

  // ">10" is above a limit of 10, although its bare number is not.
  const limits = columns.some(({ name }) => name === `${value}__comparator`);
  const beyond = (limit: string | undefined, sign: string, certainly: string) =>
    limit && (limits ? `${certainly}(${result}, ${quoteName(limit)})` : `${result} ${sign} ${quoteName(limit)}`);
  const [low, high] = [beyond(ref_low, "<", "CERTAINLY_BELOW"), beyond(ref_high, ">", "CERTAINLY_ABOVE")];

  if (op === "low" || op === "high") {
    const [wanted, opposite] = op === "low" ? [low, high] : [high, low];
    const no = `IF((${opposite}) IS NULL, NULL, FALSE)`;
    return wanted && opposite ? `COALESCE(${wanted}, ${no})` : wanted || no;
  }
  const outside = low && high ? `COALESCE(${low} OR ${high}, ${low}, ${high})` : (low || high)!;
  return op === "outside" ? outside : `NOT (${outside})`;
}

export const containsSQL = (text: string, part: string) => `INSTR(LOWER(${text}), LOWER(${quoteText(part)})) > 0`;

export function literalSQL(value: string, type: string): string {
  const bare = (isNumeric(type) || type === "BOOLEAN") && /^(-?\d*\.?\d+(e[-+]?\d+)?|true|false)$/.test(value);
  return bare ? value : quoteText(value);
}

/**
 * Returns a condition that can stand beside AND and OR. As a filter, "is not" keeps the rows that have no value. A
 * share must be able to tell them apart, so there they are unknown.
 */
export function conditionSQL(scope: Scope, filter: Filter, use: "filter" | "share" = "filter"): string {
  const { column, op, other, value = "", values = [] } = filter;
  const all = (parts: Filter[], word: string) => `(${parts.map((part) => conditionSQL(scope, part, use)).join(word)})`;
  if (filter.or?.length) return all(alternativesOf(filter), " OR ");
  if (op === "between")
    return all(
      [
        { ...filter, op: "min" },
        { ...filter, op: "max", value: filter.to },
      ],
      " AND ",
    );

  const isCode = standardOf(scope) && [scope.table.measure?.test, scope.table.measure?.unit].includes(column);
  const type = isCode ? "VARCHAR" : testedType(scope, filter);
  const left = filter.age_at ? ageSQL(scope, column, filter.age_at) : groupSQL(scope, filter);

  if (isOneOf(RANGE_TESTS, op)) return rangeSQL(scope.table, op);
  if (op === "last") return recentSQL(scope, filter, use === "share" ? " " : "\n  ");
  if (op === "empty") return `${left} IS NULL`;
  if (op === "filled") return `${left} IS NOT NULL`;
  if (op === "starts") return `STARTS_WITH(${asText(left, type)}, ${quoteText(value)})`;
  if (op === "contains") return containsSQL(asText(left, type), value);

  if (op === "oneOf" || op === "noneOf") {
    const list = `(${values.map((each) => literalSQL(each, type)).join(", ")})`;
    if (op === "oneOf") return `${left} IN ${list}`;
    return use === "share" ? `${left} NOT IN ${list}` : `(${left} NOT IN ${list} OR ${left} IS NULL)`;
  }

  // "Up to January 31" includes that whole day. Two timestamps are compared exactly.
  const otherType = other === undefined ? "" : typeOf(scope, other);
  const side = (sql: string, own: string) =>
    own === "TIMESTAMP" && type !== otherType ? `DATE(${toLocal(sql, zoneOf(scope))})` : sql;
  const right = other === undefined ? literalSQL(value, type) : side(columnSQL(scope, other), otherType);
  const zone = type === "TIMESTAMP" && zoneOf(scope);
  if (zone && other === undefined && op !== "not") return daySQL(left, filter, zone);
  if (!filter.width && fieldOf(scope, `${column}__comparator`)) return limitSQL(scope, filter, right, use);
  return `${side(left, type)} ${op === "not" && use === "filter" ? "IS DISTINCT FROM" : signs[op]} ${right}`;
}
