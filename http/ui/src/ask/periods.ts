// What a time filter means for a change over time. It chooses the periods that are shown, and each of them is read
// whole, as is the earlier one that it is compared with.
//
// "From February 2025, by quarter, change from a year before" thus shows the quarters from 2025-Q1 on, and reads all
// rows from January 2024 on.

import { spanOfLabel } from "../charts/time";
import { unique } from "../lib/lists";
import { conditionSQL, fromLocal, recentBounds, timeSQL, zoneFor } from "./condition";
import {
  alternativesOf,
  eventTime,
  type Filter,
  isOneOf,
  isTime,
  type Question,
  type Scope,
  type Step,
  STEPS,
  type TimeGroup,
} from "./question";
import { isChange, isYearly, relatedOf } from "./related";

/** Two local times in SQL. The first belongs to it and the second does not. Either may be open. */
export type Interval = [from?: string, to?: string];

const timestampSQL = (ms: number) => `TIMESTAMP '${new Date(ms).toISOString().slice(0, 19).replace("T", " ")}'`;

function intervalsOfOne(scope: Scope, filter: Filter): Interval[] | undefined {
  const { column, by, op, value = "", values = [value] } = filter;
  const isRelative = filter.other !== undefined || !!filter.age_at;
  if (!isTime(scope, column) || isRelative || (by && !isOneOf(STEPS, by))) return undefined;
  if (op === "last") return [recentBounds(scope, filter.last!) as Interval];

  // Without a grouping, a time is compared with whole days.
  const labels = op === "between" ? [value, filter.to!] : op === "oneOf" ? values : [value];
  const spans = labels.map((label) => spanOfLabel(by || column === "_period" ? label : label.slice(0, 10)));
  if (!spans.flat().every(Number.isFinite)) return undefined;

  const all = spans.map((span) => span.map(timestampSQL) as Interval);
  const [[start, end]] = all;
  if (op === "is" || op === "oneOf") return all;
  if (op === "between") return [[start, all[1][1]]];
  if (op === "min" || op === "above") return [[op === "min" ? start : end, undefined]];
  if (op === "max" || op === "below") return [[undefined, op === "max" ? end : start]];
  return undefined;
}

/** Returns the intervals of which a filter wants any, if it does nothing but choose times. */
export function intervalsOf(scope: Scope, filter: Filter): Interval[] | undefined {
  const all = alternativesOf(filter).map((each) => intervalsOfOne(scope, each));
  return all.every((each) => !!each) ? all.flat() : undefined;
}

/** The conditions for what lies after the start of an interval, and before its end. */
export type BoundTests = [from: (bound: string) => string, to: (bound: string) => string];

const testsOf = (time: string, zone?: string): BoundTests => [
  (from) => `${time} >= ${fromLocal(from, zone)}`,
  (to) => `${time} < ${fromLocal(to, zone)}`,
];

/** Returns the condition that holds if the tests of both bounds do for any interval. */
export function anyIntervalSQL(all: Interval[], tests: BoundTests): string {
  const each = all.map((interval) => interval.flatMap((bound, i) => (bound ? tests[i](bound) : [])).join(" AND "));
  return each.length > 1 ? `((${each.join(") OR (")}))` : each[0];
}

const changesOf = ({ measures, groups }: Question, scope: Scope) =>
  measures.flatMap((measure) => relatedOf(scope, measure, groups) ?? []).filter(({ show }) => isChange(show));

/** Returns the grouping whose periods the time filters choose, if they do not simply choose rows. */
export const wholePeriodsOf = (question: Question, scope: Scope): TimeGroup | undefined =>
  changesOf(question, scope)[0]?.time ?? question.periods;

/**
 * Reports whether a filter chooses periods. The month of a delivery and the time of its results stand for each other.
 */
export function choosesPeriods(question: Question, scope: Scope, filter: Filter): boolean {
  const time = wholePeriodsOf(question, scope);
  if (!time) return false;
  const pair = ["_period", eventTime(scope.table)];
  const columns = pair.includes(time.column) ? pair : [time.column];
  return alternativesOf(filter).every(({ column }) => columns.includes(column)) && !!intervalsOf(scope, filter);
}

/** How far the two ends of an interval move back. The same week of the year before is 52 or 53 weeks away. */
function distances(step: Step, yearly: boolean): string[] {
  if (!yearly) return [`1 ${step.toUpperCase()}`, `1 ${step.toUpperCase()}`];
  if (step === "week") return ["53 WEEK", "52 WEEK"];
  return step === "day" || step === "hour" ? ["366 DAY", "365 DAY"] : ["1 YEAR", "1 YEAR"];
}

/** Tests for the periods that all the filters touch, or for those that lie `back` from them. */
function withinSQL(scope: Scope, filters: Filter[], step: Step, tests: BoundTests, back?: string[]): string {
  const moved = (local: string, end: number) => (back ? `${local} - INTERVAL ${back[end]}` : local);
  const startOf = (local: string) => `DATE_TRUNC('${step}', ${local})`;
  const widened: BoundTests = [
    (from) => tests[0](moved(startOf(from), 0)),
    (to) => tests[1](moved(`${startOf(`${to} - INTERVAL 1 SECOND`)} + INTERVAL 1 ${step.toUpperCase()}`, 1)),
  ];
  return filters.map((filter) => anyIntervalSQL(intervalsOf(scope, filter)!, widened)).join("\n  AND ");
}

/**
 * Returns the condition for the rows of the periods that some filters choose, and of those that they are compared with.
 * It tests the grouping's own column, unless other tests are given.
 */
export function readPeriodsSQL(question: Question, scope: Scope, filters: Filter[], tests?: BoundTests): string[] {
  const chosen = filters.filter((filter) => choosesPeriods(question, scope, filter));
  if (!chosen.length) return [];
  const time = wholePeriodsOf(question, scope)!;
  const own = testsOf(timeSQL(scope, time.column), zoneFor(scope, time.column));
  const within = (back?: string[]) => withinSQL(scope, chosen, time.by, tests ?? own, back);

  // Earlier rows would change which result of a patient is the first or the highest.
  const kinds = question.each?.take ? [] : unique(changesOf(question, scope).map(({ show }) => isYearly(show)));
  const earlier = kinds.map((yearly) => within(distances(time.by, yearly)));
  return [earlier.length ? `((${[within(), ...earlier].join(")\n  OR (")}))` : within()];
}

/** Returns the conditions for some of a question's filters. */
export function filtersSQL(question: Question, scope: Scope, filters: Filter[] = []): string[] {
  const others = filters.filter((filter) => !choosesPeriods(question, scope, filter));
  return [...others.map((filter) => conditionSQL(scope, filter)), ...readPeriodsSQL(question, scope, filters)];
}

/** Tests whether the period with a local time is shown. It is empty if all periods that are read are. */
export function shownSQL(question: Question, scope: Scope, start: string): string {
  const chosen = question.filters.filter((filter) => choosesPeriods(question, scope, filter));
  const readsEarlier = chosen.length > 0 && changesOf(question, scope).length > 0 && !question.each?.take;
  return readsEarlier ? withinSQL(scope, chosen, wholePeriodsOf(question, scope)!.by, testsOf(start)) : "";
}
