// The SQL for a question. "Average value by month, where test is GLU" becomes:
//
//   SELECT DATE_FORMAT(`taken`, '%Y-%m') AS `taken_month`, AVG(`value`) AS `avg_value`
//   FROM `labs` WHERE `test` = 'GLU' GROUP BY 1 ORDER BY 1

import { SCREEN_ONLY } from "../api/statement";
import { unique } from "../lib/lists";
import { SIGN_SUFFIX } from "../lib/signs";
import { asText, columnSQL, conditionSQL, groupSQL } from "./condition";
import { dependsOnUnit, formulaSQL } from "./formula";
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
  hasScreenLimit,
  INDEX,
  isOneOf,
  localName,
  type Measure,
  type Question,
  quoteName,
  quoteTable,
  RANGE_TESTS,
  relationSQL,
  type Scope,
  signOf,
  standardOf,
  storedName,
  typeOf,
} from "./question";
import { type Related, relatedOf, relatedSQL } from "./related";
import {
  candidatesSQL,
  firstOfEach,
  indexEventsSQL,
  needsIndex,
  partitionOf,
  resultRanking,
  signRankSQL,
  takesExtreme,
  tiedOfEach,
  withPer,
} from "./take";

/** The percentiles of a spread: the whiskers, the box and the median. */
export const SPREAD = [5, 25, 50, 75, 95];
export const DEFAULT_PERCENTILE = 95;

const ONE_LINE = 80;
/** With fewer, the approximate interval of an average or a median is far too narrow. */
const FEWEST_VALUES = 20;

const aggregates = { avg: "AVG", median: "MEDIAN", stddev: "STDDEV_SAMP", sum: "SUM", min: "MIN", max: "MAX" };
const rangeNames = { outside: "outside_range", inside: "within_range", high: "above_range", low: "below_range" };

/**
 * A column of the result. Those that are known and unknown say how many rows a share rests on. A measure that is shown
 * in relation to others has the figure itself beside it, as its base.
 */
export type Output = { name: string; sql: string } & (
  | { role: "group" | "unit"; group: Group }
  | {
      role: "measure" | "base" | "known" | "unknown" | "from" | "to" | "basis" | "sign";
      measure: Measure;
      related?: Related;
    }
);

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

  function addMeasure(measure: Measure) {
    const itself = measureOutput(scope, measure);
    const related = relatedOf(scope, measure, question.groups);
    if (!related) return add(itself);

    const name = add({ ...itself, role: "base", measure });
    // The distance from a figure such as "at most 5" is unknown.
    const exact = needsSign(scope, measure) ? `IF(${signSQL(scope, measure)} <> '=', NULL, ${itself.sql})` : itself.sql;
    const total = () => toSQL(ungrouped(question, scope, [measure]), scope);
    const sql = relatedSQL(scope, measure, related, exact, [...question.groups, ...units], total);
    return add({ role: "measure", measure, related, name: `${name}_${related.show}`, sql });
  }

  for (const group of question.groups) addGroup("group", group);
  for (const measure of question.measures) {
    const parts = measure.fn === "spread" ? SPREAD.map((percent) => ({ ...measure, percent })) : [measure];
    parts.forEach(addMeasure);
  }
  for (const group of units) addGroup("unit", group);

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
  return { ...withPer(question, scope), measures, groups: [], mixUnits: true, sort: undefined, limit: undefined };
}

/**
 * Joins the names of the columns that are used. The join is LEFT, so a code without a name keeps its rows, and its
 * right side has one row a code, so a code that is listed twice does not double them.
 */
function joinedSQL(scope: Scope, used: (column: string) => boolean): string {
  const fields = fieldsOf(scope);
  const taken = [localName(scope.table), ...fields.map(({ name }) => name)];
  const claim = (name: string) => quoteName(taken[taken.push(freeName(name, taken)) - 1]);

  const joins = fields.flatMap(({ name, lookup }) => {
    if (!lookup || !used(name)) return [];
    const source = scope.others.find((other) => other.name === lookup.table);
    const typeIn = (column: string) => source?.columns.find((c) => c.name === column)?.type ?? "VARCHAR";

    // As numbers, the keys "7" and "07" would both match the code 7.
    const types = [
      storedName(scope, lookup.column) === lookup.column ? typeOf(scope, lookup.column) : "VARCHAR",
      typeIn(lookup.key),
    ];
    const alike = types[0] === types[1] || types.every((type) => type.includes("INT"));
    const [code, key] = [storedName(scope, lookup.column), lookup.key].map((c, i) =>
      alike ? quoteName(c) : asText(quoteName(c), types[i]),
    );

    const label = asText(quoteName(lookup.name), typeIn(lookup.name));
    const keyName = claim(`${lookup.column}_key`);
    return [
      "LEFT JOIN (",
      `  SELECT ${key} AS ${keyName}, MIN(${label}) AS ${quoteName(name)}`,
      `  FROM ${quoteTable(source ?? { name: lookup.table })} GROUP BY 1`,
      `) AS ${claim(`${lookup.column}_names`)} ON ${keyName} = ${code}`,
    ];
  });
  if (scope.cohort?.index_sql && used(INDEX)) {
    joins.push(`JOIN (\n${indexEventsSQL(scope)}) AS ${claim("index_events")} ON _person = _subject`);
  }
  const alias = standardOf(scope) && joins.length ? ` AS ${quoteName(localName(scope.table))}` : "";
  return [relationSQL(scope) + alias, ...joins].join("\n");
}

/**
 * Returns the table with the columns that some SQL reads of it. Calculated columns need subqueries, and so does `choice`,
 * which is the clauses that take one row of each patient.
 */
export function fromSQL(scope: Scope, used: (column: string) => boolean, reader: string, choice = ""): string {
  const { computed = [], table } = scope;
  const isOperand = (name: string) => computed.some(({ column, other }) => name === column || name === other);
  const joined = joinedSQL(scope, (name) => used(name) || isOperand(name));
  if (!computed.length && !choice) return joined;

  // SELECT * would lack the virtual and the standard columns, and the user may not have the right to all of those.
  const formulas = computed.map((each) => formulaSQL(scope, each));
  const sql = [reader, choice, ...formulas].join("\n");
  const stored = fieldsOf(scope).flatMap(({ name, computed }) => (computed ? [] : [name, storedName(scope, name)]));
  const columns = unique(["_subject", ...stored])
    .map(quoteName)
    .filter((name) => sql.includes(name));

  let [from, list] = [joined, columns.join(", ")];
  for (const formula of formulas) {
    from = `(\nSELECT ${list},\n  ${formula}\nFROM ${from}\n) AS ${quoteName(localName(table))}`;
    list = "*";
  }
  return choice ? `(\nSELECT ${list}\nFROM ${from}\n${choice}\n) AS one_for_each_patient` : from;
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

function selectSQL(outputs: Output[], scope: Scope, question: Question): string {
  const named = (sql: string, name: string) => (sql === quoteName(name) ? sql : `${sql} AS ${quoteName(name)}`);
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
  const line = items.join(", ");
  return line.length <= ONE_LINE ? `SELECT ${line}` : `SELECT\n  ${items.join(",\n  ")}`;
}

const allOf = (scope: Scope, filters: Filter[] = [], ...more: string[]) =>
  [...filters.map((filter) => conditionSQL(scope, filter)), ...more].join("\n  AND ");

/** The conditions that apply before a row of each patient is taken. */
function candidatesOf(question: Question, scope: Scope): string {
  // The join with the index events keeps only the cohort's patients anyway.
  const among = scope.cohort && !usesIndex(question) ? [`\`_subject\` IN (\n${scope.cohort.sql})`] : [];
  return allOf(scope, question.filters, ...candidatesSQL(scope, question.each), ...among);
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
  const sql = [...shown, allOf(scope, question.afterwards)].join("\n");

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

export function toSQL(asked: Question, scope: Scope): string {
  const question = completed(asked, scope.table);
  const { each = {}, afterwards, sort = "", descending, limit } = question;
  const outputs = outputsOf(question, scope);
  const positions = outputs.flatMap((output, i) => ("group" in output ? [i + 1] : [])).join(", ");
  const sorted = (outputs.length ? outputs : rowFields(scope, question)).some(({ name }) => name === sort);

  const candidates = candidatesOf(question, scope);
  const choice = each.take && `WHERE ${candidates}\n${takeSQL(question, scope)}`;
  const where = choice ? allOf(scope, afterwards) : candidates;
  const select = selectSQL(outputs, scope, question);
  const rows = Math.min(Number.MAX_SAFE_INTEGER, Math.max(0, Math.floor(Number(limit))));

  const clauses = {
    FROM: fromSQL(scope, usedIn(question, !outputs.length), select + where, choice),
    WHERE: where,
    "GROUP BY": positions,
    "ORDER BY": sorted ? quoteName(sort) + (descending ? " DESC" : "") : positions,
    LIMIT: hasScreenLimit(question) ? `${rows} ${SCREEN_ONLY}` : rows,
  };
  const rest = Object.entries(clauses).filter(([, text]) => text);
  return [select, ...rest.map((clause) => clause.join(" "))].join("\n");
}
