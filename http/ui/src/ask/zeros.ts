// A hospital or month that has delivered, but has no matching row, gets a row with zero in its counts and nothing in
// its other figures. One that has not delivered gets none.
//
// What was delivered is read from the table itself. So the reader learns only of the files of which they see a row, and
// a dashboard's hospitals and "delivered throughout" apply to the zeros as they do to the rows.

import { GROUPED } from "../api/statement";
import { clockSQL, conditionSQL, groupSQL } from "./condition";
import { joinedSQL } from "./from";
import { isCount, type Output } from "./output";
import {
  anyIntervalSQL,
  type BoundTests,
  choosesPeriods,
  intervalsOf,
  readPeriodsSQL,
  wholePeriodsOf,
} from "./periods";
import {
  alternativesOf,
  codeOf,
  eventTime,
  type Filter,
  type Group,
  isQuantity,
  isTime,
  localName,
  type Question,
  quoteName,
  quoteTable,
  type Relation,
  type Scope,
  type TimeGroup,
  typeOf,
} from "./question";
import { START } from "./related";

/** With more values of the other groupings, such as specimen numbers, the zeros would swamp the answer. */
export const MAX_SERIES = 250;

const IS_MONTH = "TRY_CAST(CONCAT(`_period`, '-01') AS DATE) IS NOT NULL";

// These compare the bare column. Under opt-outs, the server would see no other condition when it decides which files
// the answer lacks, and would take it to be about all months.
const monthOf = (time: string) => `DATE_FORMAT(${time}, '%Y-%m')`;
const monthBefore = (time: string) => monthOf(`${time} - INTERVAL 1 SECOND`);
const OVERLAPS: BoundTests = [(from) => `\`_period\` >= ${monthOf(from)}`, (to) => `\`_period\` <= ${monthBefore(to)}`];
const LIES_WITHIN: BoundTests = [
  (from) => `\`_period\` > ${monthBefore(from)}`,
  (to) => `\`_period\` < ${monthOf(to)}`,
];

/** In a release, a row that is absent may have been suppressed, and so is no zero. */
const showsDeliveries = ({ view, reference, materialized, attached, release, hidden_virtual }: Relation) =>
  !(view || reference || materialized || attached || release || hidden_virtual?.length);

const isOfDelivery = (scope: Scope, column: string) => ["_source", "_period"].includes(codeOf(scope, column));

const isByMonths = (scope: Scope, { column, by = "hour" }: Group) =>
  column === eventTime(scope.table) && ["month", "quarter", "year", "month_of_year"].includes(by);

/** Returns the grouping of deliveries that gives the same values as one of rows, if there is one. */
function deliveryGroup(scope: Scope, group: Group): Group | undefined {
  if (isOfDelivery(scope, group.column)) return group;
  return isByMonths(scope, group) ? { ...group, column: "_period" } : undefined;
}

const isPatient = (scope: Scope, column: string) =>
  ["_subject", scope.table.subject?.column].includes(codeOf(scope, column));

/** Deliveries say nothing about days, numbers or single patients, so an answer by those has no zeros. */
export function hasZeros({ measures, groups }: Question, scope: Scope): boolean {
  const others = groups.filter((group) => !deliveryGroup(scope, group));
  const areCategories = others.every(
    ({ column, width }) =>
      !width && !isPatient(scope, column) && !isTime(scope, column) && !isQuantity(typeOf(scope, column)),
  );
  return showsDeliveries(scope.table) && measures.length > 0 && others.length < groups.length && areCategories;
}

/** Returns the condition for the deliveries in which a row could meet a filter, unless it could in all. */
function mayMatchSQL(scope: Scope, filter: Filter): string | undefined {
  const { column, op, other, age_at } = filter;
  if (other !== undefined || age_at) return undefined;
  if (isOfDelivery(scope, column)) return conditionSQL(scope, filter);
  if (column !== eventTime(scope.table)) return undefined;
  if (op === "empty") return "FALSE";
  if (filter.by === "month_of_year") return conditionSQL(scope, { ...filter, column: "_period" });

  const isNegated = op === "not" || op === "noneOf";
  const intervals = intervalsOf(scope, isNegated ? { ...filter, op: op === "not" ? "is" : "oneOf" } : filter);
  if (!intervals) return undefined;
  const inTime = isNegated ? `NOT (${anyIntervalSQL(intervals, LIES_WITHIN)})` : anyIntervalSQL(intervals, OVERLAPS);
  return `${inTime} AND ${IS_MONTH}`;
}

function deliveryConditions(question: Question, scope: Scope, filters: Filter[]): string[] {
  const plain = filters.filter((filter) => !choosesPeriods(question, scope, filter));
  const conditions = plain.flatMap((filter) => {
    const alternatives = alternativesOf(filter).map((each) => mayMatchSQL(scope, each));
    if (alternatives.includes(undefined)) return [];
    return alternatives.length > 1 ? `((${alternatives.join(") OR (")}))` : alternatives[0]!;
  });
  const tests = wholePeriodsOf(question, scope)?.column === "_period" ? undefined : OVERLAPS;
  return [...conditions, ...readPeriodsSQL(question, scope, filters, tests)];
}

type Key = Extract<Output, { group: Group }>;

/** Returns the query for the values that some groupings have in what was delivered. */
function deliveredSQL(question: Question, scope: Scope, keys: Key[], time?: TimeGroup): string {
  const filters = [...question.filters, ...(question.afterwards ?? [])];
  const groups = keys.map(({ group }) => group);
  const columns = [...filters.flatMap(alternativesOf), ...groups].map(({ column }) => column);
  const isNamed = (name: string) => isOfDelivery(scope, name) && columns.includes(name);

  const conditions = [
    ...deliveryConditions(question, scope, filters),
    // Rows that were inserted have no hospital and no month.
    ...groups.map(({ column }) =>
      isOfDelivery(scope, column) ? `${quoteName(codeOf(scope, column))} <> ''` : IS_MONTH,
    ),
  ];
  const items = keys.map(({ group, name }) => `${groupSQL(scope, deliveryGroup(scope, group)!)} AS ${quoteName(name)}`);
  if (time) items.push(`MIN(${clockSQL(scope, "_period")}) AS ${START}`);

  // Names are joined to the deliveries, and not to all their rows.
  const table = quoteTable(scope.table);
  const slots = `(SELECT \`_source\`, \`_period\` FROM ${table} GROUP BY 1, 2) AS ${quoteName(localName(scope.table))}`;
  const hasNames = columns.some((name) => isNamed(name) && codeOf(scope, name) !== name);
  return [
    `SELECT ${items.join(", ")}`,
    `FROM ${hasNames ? joinedSQL({ ...scope, standard: false }, isNamed, slots) : table}`,
    `WHERE ${[...new Set(conditions)].join("\n  AND ")}`,
    `GROUP BY ${keys.map((_, i) => i + 1).join(", ")}`,
  ].join("\n");
}

/** Returns the query for the values that the other groupings have in the answer, with their unit if they have one. */
function seriesSQL(others: Key[], unit?: Key): string {
  const names = others.map(({ name }) => quoteName(name));
  const units = unit && quoteName(unit.name);
  const items = [...names, ...(units ? [`IF(COUNT(DISTINCT ${units}) = 1, MIN(${units}), NULL) AS ${units}`] : [])];
  const grouping = names.length ? ` GROUP BY ${names.join(", ")} QUALIFY COUNT(*) OVER () <= ${MAX_SERIES}` : "";
  return `SELECT ${items.join(", ")} FROM ${GROUPED}${grouping}`;
}

/**
 * Returns the query for the rows that the grouped query lacks. It has the same columns, and START if there is a time.
 */
export function zerosSQL(question: Question, scope: Scope, outputs: Output[], time?: TimeGroup): string {
  const keys = outputs.filter((output) => "group" in output);
  const delivered = keys.filter(({ group }) => deliveryGroup(scope, group));
  // A hospital does not lack the units of other hospitals.
  const unit = keys.find(({ group }) => group.column === scope.table.measure?.unit);
  const others = keys.filter((key) => !delivered.includes(key) && key !== unit);

  const cellOf = (key: Key) => `${delivered.includes(key) ? "_delivered" : "_series"}.${quoteName(key.name)}`;
  const items = outputs.map((output) => ("group" in output ? cellOf(output) : isCount(output) ? "0" : "NULL"));
  const matches = [...delivered, ...others].map((key) => `${GROUPED}.${quoteName(key.name)} <=> ${cellOf(key)}`);
  return [
    `SELECT ${[...items, ...(time ? [`_delivered.${START}`] : [])].join(", ")}`,
    `FROM (\n${deliveredSQL(question, scope, delivered, time)}\n) AS _delivered`,
    ...(unit || others.length ? [`CROSS JOIN (${seriesSQL(others, unit)}) AS _series`] : []),
    `WHERE NOT EXISTS (SELECT 1 FROM ${GROUPED} WHERE ${matches.join(" AND ")})`,
  ].join("\n");
}
