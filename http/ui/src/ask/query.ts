// The SQL for a question. "Average value by month, where test is GLU" becomes:
//
//   SELECT DATE_FORMAT(`taken`, '%Y-%m') AS `taken_month`, AVG(`value`) AS `avg_value`
//   FROM `labs` WHERE `test` = 'GLU' GROUP BY 1 ORDER BY 1
//
// A further query on top of that adds the zeros of zeros.ts and the windows of related.ts.

import { GROUPED, withGrouped } from "../api/statement";
import { unique } from "../lib/lists";
import { SIGN_SUFFIX } from "../lib/signs";
import { clockSQL, columnSQL, conditionSQL, groupSQL } from "./condition";
import { dependsOnUnit } from "./formula";
import { fromSQL } from "./from";
import { isRelated, type Output } from "./output";
import { filtersSQL, shownSQL, wholePeriodsOf } from "./periods";
import {
  addsUpLimits,
  alternativesOf,
  codeOf,
  COMPARISONS,
  completed,
  conditionsOf,
  eventTime,
  type Field,
  fieldOf,
  fieldsOf,
  type Filter,
  freeName,
  type Group,
  groupName,
  hasCondition,
  INDEX,
  isOneOf,
  localName,
  type Measure,
  type Question,
  quoteName,
  RANGE_TESTS,
  type Scope,
  signOf,
} from "./question";
import { relatedOf, relatedSQL, START } from "./related";
import {
  candidatesSQL,
  firstOfEach,
  needsIndex,
  partitionOf,
  resultRanking,
  signRankSQL,
  takesExtreme,
  tiedOfEach,
  withPer,
} from "./take";
import { hasZeros, zerosSQL } from "./zeros";

/** The percentiles of a spread: the whiskers, the box and the median. */
export const SPREAD = [5, 25, 50, 75, 95];
export const DEFAULT_PERCENTILE = 95;

const ONE_LINE = 80;
/** With fewer, the approximate interval of an average or a median is far too narrow. */
const FEWEST_VALUES = 20;

const aggregates = { avg: "AVG", median: "MEDIAN", stddev: "STDDEV_SAMP", sum: "SUM", min: "MIN", max: "MAX" };
const rangeNames = { outside: "outside_range", inside: "within_range", high: "above_range", low: "below_range" };

function whereSQL(scope: Scope, { where = [], any }: Measure): string {
  return where.map((filter) => conditionSQL(scope, filter, "share")).join(any ? " OR " : " AND ");
}

const FRACTIONS: Partial<Record<Measure["fn"], string>> = { min: "0", median: "0.5", max: "1" };

const fractionOf = ({ fn, percent = DEFAULT_PERCENTILE }: Measure) =>
  FRACTIONS[fn] ?? (percent / 100).toFixed(12).replace(/\.?0+$/, "");

/** Reports whether a measure is a percentile or an extreme that results such as "<5" can turn into a bound. */
const needsSign = (scope: Scope, { fn, column }: Measure) =>
  ["median", "percentile", "spread", "min", "max"].includes(fn) && !!fieldOf(scope, `${column}__comparator`);

const signSQL = (scope: Scope, measure: Measure) =>
  `PERCENTILE_SIGN(${columnSQL(scope, measure.column)}, ${fractionOf(measure)})`;

function argumentSQL(scope: Scope, measure: Measure): string {
  const value = columnSQL(scope, measure.column);
  return measure.limits && addsUpLimits(scope, measure) ? `LIMITS_AS(${value}, '${measure.limits}')` : value;
}

function measureOutput(scope: Scope, measure: Measure): Output {
  const { fn, column, where = [], percent = DEFAULT_PERCENTILE } = measure;
  const output = (name: string, sql: string): Output => ({ role: "measure", measure, name, sql });
  const argument = argumentSQL(scope, measure);

  if (fn === "count") return output("row_count", "COUNT(*)");
  const ofPeople = fn === "patients" || (fn === "distinct" && column === scope.table.subject?.column);
  if (ofPeople) return output(fn === "patients" ? fn : `distinct_${column}`, "COUNT(DISTINCT `_subject`)");
  if (fn === "distinct") return output(`distinct_${column}`, `COUNT(DISTINCT ${argument})`);
  if (fn === "percentile" || fn === "spread") {
    return output(
      `p${percent}_${column}`.replace(/^(p\d+)\./, "$1_"),
      `PERCENTILE_CONT(${argument}, ${fractionOf(measure)})`,
    );
  }
  if (fn !== "share" && fn !== "matching") return output(`${fn}_${column}`, `${aggregates[fn]}(${argument})`);

  const { op } = where[0];
  const what = where.length === 1 && !where[0].or && isOneOf(RANGE_TESTS, op) ? rangeNames[op] : "matching";
  const condition = whereSQL(scope, measure);
  if (fn === "matching") return output(`rows_${what}`, `COUNT_IF(${condition})`);
  return output(`percent_${what}`, `100 * AVG(${measure.unknownAsNo ? `(${condition}) IS TRUE` : condition})`);
}

/** Reports whether a question calculates with results, which only makes sense within one test and one unit. */
export function usesResults({ measures, groups, each }: Question, scope: Scope): boolean {
  const inUnit = ({ column }: { column: string }) => dependsOnUnit(scope, column);
  const againstNumber = (f: Filter) => inUnit(f) && isOneOf([...COMPARISONS, "between"], f.op) && f.other === undefined;
  return (
    (takesExtreme(each) && measures.length > 0) ||
    groups.some(inUnit) ||
    measures.some((m) =>
      hasCondition(m)
        ? m.where?.flatMap(alternativesOf).some(againstNumber)
        : !/count|distinct/.test(m.fn) && inUnit(m),
    )
  );
}

/**
 * Returns the bounds of a 95% confidence interval and the count: Wilson's for a share, the normal one for an average,
 * and the notch of a box plot for a median.
 */
function intervalSQL(scope: Scope, measure: Measure): string[] {
  const x = argumentSQL(scope, measure);
  const around = (bound: (sign: string) => string, n: string) => [bound("-"), bound("+"), n];
  if (measure.fn === "share") {
    const condition = whereSQL(scope, measure);
    const [k, n] = [`COUNT_IF(${condition})`, `COUNT(${measure.unknownAsNo ? "*" : condition})`];
    const root = `SQRT(${n} / 4e0 - POW(${k} - ${n} / 2e0, 2) / NULLIF(${n}, 0) + 0.9604)`;
    return around((sign) => `ABS(ROUND(100 * (${k} + 1.9208 ${sign} 1.96 * ${root}) / (${n} + 3.8416), 2))`, n);
  }
  if (measure.fn !== "avg" && measure.fn !== "median") return [];
  const centre = `${aggregates[measure.fn]}(${x})`;
  const spread =
    measure.fn === "avg"
      ? `1.96 * STDDEV_SAMP(${x})`
      : `1.58 * (PERCENTILE_CONT(${x}, 0.75) - PERCENTILE_CONT(${x}, 0.25))`;
  const quartiles = needsSign(scope, measure) ? [0.25, 0.5, 0.75] : [];
  const unknown = [`COUNT(${x}) < ${FEWEST_VALUES}`, ...quartiles.map((q) => `PERCENTILE_SIGN(${x}, ${q}) <> '='`)];
  return around(
    (sign) => `IF(${unknown.join(" OR ")}, NULL, ${centre} ${sign} ${spread} / SQRT(COUNT(${x})))`,
    `COUNT(${x})`,
  );
}

/** Lists the groups, the calculations, the unit if it must be kept apart, and the rows behind each share. */
export function outputsOf(asked: Question, scope: Scope): Output[] {
  const question = completed(asked, scope.table);
  const outputs: Output[] = [];
  const add = (output: Output, taken: string[] = []) => {
    const name = freeName(output.name, [...taken, ...outputs.map(({ name }) => name)]);
    outputs.push({ ...output, name });
    return name;
  };
  const addGroup = (role: "group" | "unit", group: Group) =>
    add({ role, group, name: groupName(group), sql: groupSQL(scope, group) });

  const unit = scope.table.measure?.unit;
  const keepsUnitsApart = unit && !question.mixUnits && usesResults(question, scope);
  const units = keepsUnitsApart && !question.groups.some((g) => g.column === unit) ? [{ column: unit }] : [];

  const keyOf = (group: Group) => ({
    group,
    column: quoteName(outputs.find((output) => "group" in output && output.group === group)!.name),
  });
  const windows: (() => void)[] = []; // they need the name of the unit's column, which comes after them

  function addMeasure(measure: Measure) {
    const itself = measureOutput(scope, measure);
    const related = relatedOf(scope, measure, question.groups);
    if (!related) return add(itself);

    const name = add({ ...itself, role: "base", measure });
    add({ role: "measure", measure, related, name: `${name}_${related.show}`, sql: "" });
    const output = outputs.at(-1)!;
    // The distance from a figure such as "at most 5" is unknown.
    const [figure, sign] = [name, name + SIGN_SUFFIX].map(quoteName);
    const exact = needsSign(scope, measure) ? `IF(${sign} <> '=', NULL, ${figure})` : figure;
    windows.push(() => {
      output.sql = relatedSQL(scope, measure, related, exact, {
        keys: [...question.groups, ...units].map(keyOf),
        shown: shownSQL(question, scope, START),
        total: () => toSQL(ungrouped(question, scope, [measure]), scope),
      });
    });
  }

  for (const group of question.groups) addGroup("group", group);
  for (const measure of question.measures) {
    const parts = measure.fn === "spread" ? SPREAD.map((percent) => ({ ...measure, percent })) : [measure];
    parts.forEach(addMeasure);
  }
  for (const group of units) addGroup("unit", group);
  for (const write of windows) write();

  // A later expression can use an alias only if no column has its name.
  const columns = fieldsOf(scope).map(({ name }) => name);
  for (const measure of question.measures.filter(({ fn }) => fn === "share")) {
    const sql = `COUNT(${whereSQL(scope, measure)})`;
    const known = add({ role: "known", measure, name: "rows_known", sql }, columns);
    add({ role: "unknown", measure, name: "rows_unknown", sql: `COUNT(*) - ${quoteName(known)}` });
  }

  // A ranking of hospitals would otherwise put chance first and last.
  const { groups, measures } = question;
  const isRanking = groups.length === 1 && codeOf(scope, groups[0].column) === "_source" && measures.length === 1;
  if (isRanking) {
    const roles = ["from", "to", "basis"] as const;
    intervalSQL(scope, measures[0]).forEach((sql, i) =>
      add({ role: roles[i], measure: measures[0], name: `interval_${roles[i]}`, sql }),
    );
  }

  for (const output of [...outputs]) {
    const isFigure = output.role === "base" || (output.role === "measure" && !output.related);
    if (!isFigure || !needsSign(scope, output.measure)) continue;
    const { measure, name } = output;
    add({ role: "sign", measure, name: name + SIGN_SUFFIX, sql: signSQL(scope, measure) });
  }
  return outputs;
}

/** Returns the question for some figures of all the rows that another question divides into groups. */
export function ungrouped(question: Question, scope: Scope, measures: Measure[]): Question {
  const all = { measures, groups: [], mixUnits: true, sort: undefined, limit: undefined };
  return { ...withPer(question, scope), ...all, periods: wholePeriodsOf(question, scope) };
}

function usedColumns(question: Question): (string | undefined)[] {
  const { measures, groups, computed = [] } = question;
  return [
    ...conditionsOf(question).flatMap(({ column, other, age_at }) => [column, other, age_at]),
    ...computed.flatMap(({ column, other }) => [column, other]),
    ...[...measures, ...groups].map(({ column }) => column),
    ...(question.each?.per ?? []),
  ];
}

export const usesIndex = (question: Question) => needsIndex(question.each) || usedColumns(question).includes(INDEX);

const isListed = (scope: Scope, field: Field) => field.lookup || field.computed || scope.table.columns.includes(field);

/** The columns that rows can have. They begin with the hospital and the month, if they were delivered. */
export function offeredFields(scope: Scope): Field[] {
  const isDelivered = !scope.table.materialized && !scope.table.attached;
  const isOfDelivery = ({ name }: Field) => isDelivered && (name === "_source" || name === "_period");
  const all = fieldsOf(scope);
  return [...all.filter(isOfDelivery), ...all.filter((field) => !isOfDelivery(field) && isListed(scope, field))];
}

/** The column that a comparator or a word belongs to. Any other column stands for itself. */
export function ownerOf(scope: Scope, column: string): string {
  const owner = column.replace(/__(comparator|text)$/, "");
  return fieldOf(scope, owner) ? owner : column;
}

/** The columns of a question that shows the rows themselves. */
export function rowFields(scope: Scope, { omitted }: Question): Field[] {
  if (!omitted) return fieldsOf(scope).filter((field) => isListed(scope, field));
  const kept = offeredFields(scope).filter(({ name }) => !omitted.includes(ownerOf(scope, name)));
  return kept.length ? kept : offeredFields(scope);
}

const named = (sql: string, name: string) => (sql === quoteName(name) ? sql : `${sql} AS ${quoteName(name)}`);

function listSQL(items: string[]): string {
  const line = items.join(", ");
  return line.length <= ONE_LINE ? `SELECT ${line}` : `SELECT\n  ${items.join(",\n  ")}`;
}

function selectItems(outputs: Output[], scope: Scope, question: Question): string[] {
  const items = outputs.map(({ sql, name }) => named(sql, name));
  const fields = rowFields(scope, question);
  if (!items.length && (question.omitted || question.each?.take || scope.computed?.length || usesIndex(question))) {
    // _subject would give away a patient whose column was left out.
    const showsPatient = question.each?.take && !question.omitted?.includes(scope.table.subject?.column ?? "");
    const about = [...(showsPatient ? ["_subject"] : []), ...(usesIndex(question) ? [INDEX] : [])];
    const names = fields.map(({ name }) => name);
    const leading = question.omitted ? names.filter((name) => name === "_source" || name === "_period") : [];
    items.push(...unique([...leading, ...about, ...names]).map((name) => named(columnSQL(scope, name), name)));
  }
  if (!items.length) {
    const names = fields.filter(({ lookup }) => lookup);
    items.push(names.length ? `${quoteName(localName(scope.table))}.*` : "*");
    items.push(...names.map(({ name }) => named(columnSQL(scope, name), name)));
  }
  return items;
}

const allOf = (question: Question, scope: Scope, filters?: Filter[], ...more: string[]) =>
  [...filtersSQL(question, scope, filters), ...more].join("\n  AND ");

/** The conditions that apply before a row of each patient is taken. */
function candidatesOf(question: Question, scope: Scope): string {
  // The join with the index events keeps only the cohort's patients anyway.
  const among = scope.cohort && !usesIndex(question) ? [`\`_subject\` IN (\n${scope.cohort.sql})`] : [];
  return allOf(question, scope, question.filters, ...candidatesSQL(scope, question.each), ...among);
}

function usedIn(question: Question, all: boolean) {
  const used = usedColumns(question);
  return (column: string) => (column === INDEX ? usesIndex(question) : all || used.includes(column));
}

/** Lists the columns by which the answer can tell apart the rows that tie for the one to take. */
function decisiveColumns(question: Question, scope: Scope): string[] {
  const measures = question.measures.map((measure) => ({ ...measure, show: undefined }));
  const outputs = outputsOf({ ...question, measures }, scope).map(({ sql }) => sql);
  const shown = outputs.length ? outputs : rowFields(scope, question).map(({ name }) => columnSQL(scope, name));
  const sql = [...shown, allOf(question, scope, question.afterwards)].join("\n");

  // The SQL of a name has its code. Functions such as CERTAINLY_ABOVE read a comparator without naming it.
  const isRead = (name: string) => sql.includes(columnSQL(scope, name));
  const names = fieldsOf(scope).flatMap(({ name, lookup }) => (lookup ? [] : name));
  const read = names.filter((name) => isRead(name) || names.some((each) => signOf(each) === name && isRead(each)));
  const partition = partitionOf(question, scope);
  const isShared = (name: string) =>
    name === INDEX || name === eventTime(scope.table) || partition.includes(columnSQL(scope, name));
  return read.filter((name) => !isShared(name));
}

function takeSQL(question: Question, scope: Scope): string {
  const { order, tieBreakers } = resultRanking(scope, question.each!);
  const { value } = scope.table.measure ?? {};
  const isRanked = (name: string) => value && (name === value || name === signOf(value));
  const rest = decisiveColumns(question, scope)
    .filter((name) => !isRanked(name) && !tieBreakers.includes(columnSQL(scope, name)))
    .map((name) =>
      name.endsWith(signOf("")) ? signRankSQL(columnSQL(scope, name)) : `${columnSQL(scope, name)} NULLS LAST`,
    );
  return firstOfEach(partitionOf(question, scope), { order, tieBreakers: [...tieBreakers, ...rest] });
}

/**
 * Returns the query for the ties that matter to a question, unless there can be none. Its row has the number of patients
 * whose rows tie and differ, and then says for each of the columns whether they differ in it.
 */
export function tiesOf(asked: Question, scope: Scope): { sql: string; columns: string[] } | undefined {
  const question = completed(asked, scope.table);
  const columns = question.each?.take ? decisiveColumns(question, scope) : [];
  if (!columns.length) return undefined;

  const partition = partitionOf(question, scope);
  const tests = columns.map((name, i) => {
    const x = columnSQL(scope, name);
    return `(MIN(${x}) <> MAX(${x}) OR COUNT(${x}) NOT IN (0, COUNT(*))) IS TRUE AS _differs_${i}`;
  });
  const select = `SELECT \`_subject\` AS _patient, ${tests.join(",\n  ")}`;
  const choice = `WHERE ${candidatesOf(question, scope)}\n${tiedOfEach(partition, resultRanking(scope, question.each!))}`;
  const flags = columns.map((_, i) => `_differs_${i}`);
  const sql = [
    `SELECT COUNT(DISTINCT _patient), ${flags.map((flag) => `COUNT_IF(${flag})`).join(", ")} FROM (`,
    select,
    `FROM ${fromSQL(scope, usedIn(question, false), select, choice)}`,
    `GROUP BY ${partition.join(", ")}`,
    `) AS ties WHERE ${flags.join(" OR ")}`,
  ];
  return { sql: sql.join("\n"), columns };
}

const clausesSQL = (select: string, clauses: Record<string, string | number>) =>
  [select, ...Object.entries(clauses).flatMap((clause) => (clause[1] ? clause.join(" ") : []))].join("\n");

const positionsOf = (outputs: Output[]) => outputs.flatMap((output, i) => ("group" in output ? i + 1 : [])).join(", ");

/** Returns the query that reads the table and groups its rows, without an order. */
function groupedSQL(question: Question, scope: Scope, outputs: Output[], more: string[] = []): string {
  const candidates = candidatesOf(question, scope);
  const choice = question.each?.take && `WHERE ${candidates}\n${takeSQL(question, scope)}`;
  const where = choice ? allOf(question, scope, question.afterwards) : candidates;
  const select = listSQL([...selectItems(outputs, scope, question), ...more]);
  return clausesSQL(select, {
    FROM: fromSQL(scope, usedIn(question, !outputs.length), select + where, choice),
    WHERE: where,
    "GROUP BY": positionsOf(outputs),
  });
}

/** Returns the query that adds zeros and related figures to the grouped one, without an order. */
function layeredSQL(question: Question, scope: Scope, outputs: Output[]): string {
  const grouped = outputs.filter((output) => !isRelated(output));
  const time = outputs.filter(isRelated).find(({ related }) => related?.time)?.related?.time;
  const start = time ? [`MIN(${clockSQL(scope, time.column)}) AS ${START}`] : [];
  const found = groupedSQL(question, scope, grouped, start);
  const zeros = hasZeros(question, scope) && zerosSQL(question, scope, grouped, time);

  const select = listSQL(outputs.map((each) => (isRelated(each) ? named(each.sql, each.name) : quoteName(each.name))));
  const from = zeros ? `(\nSELECT * FROM ${GROUPED}\nUNION ALL\n${zeros}\n) AS _filled` : GROUPED;
  return withGrouped(found, clausesSQL(select, { FROM: from, QUALIFY: shownSQL(question, scope, START) }));
}

export function toSQL(asked: Question, scope: Scope): string {
  const question = completed(asked, scope.table);
  const { sort = "", descending, limit } = question;
  const outputs = outputsOf(question, scope);
  const sorted = (outputs.length ? outputs : rowFields(scope, question)).some(({ name }) => name === sort);
  const isLayered = outputs.some(isRelated) || hasZeros(question, scope);

  // A ranking from the lowest up must not begin with the hospitals that have no figure.
  const direction = descending ? " DESC" : isLayered ? " NULLS LAST" : "";
  return clausesSQL((isLayered ? layeredSQL : groupedSQL)(question, scope, outputs), {
    "ORDER BY": sorted ? quoteName(sort) + direction : positionsOf(outputs),
    LIMIT: Math.min(Number.MAX_SAFE_INTEGER, Math.max(0, Math.floor(Number(limit)))),
  });
}
