// The SQL that describes a cohort. One query has a row for each patient, and another sums those rows up, so the figures
// and the download cannot disagree.

import type { CohortQueries } from "../api/cohorts";
import { ageSQL, columnSQL, conditionSQL, localSQL } from "../ask/condition";
import {
  eventTime,
  fieldOf,
  freeName,
  INDEX,
  type PerPatient,
  quoteName,
  quoteText,
  type Relation,
  relationSQL,
  type Scope,
  signOf,
  typeOf,
} from "../ask/question";
import {
  candidatesSQL,
  firstOfEach,
  indexEventsSQL,
  type Ranking,
  resultRanking,
  tiedOfEach,
  timeOrder,
} from "../ask/take";
import { type Cell, isTemporal } from "../lib/values";

export interface Source {
  table: Relation;
  column: string;
}

/** A column that is described besides age, sex and the tests. */
export interface Further extends Source {
  /** Patients are counted by its values. Otherwise it holds numbers. */
  counted: boolean;
  /** The last value is taken although there is an index event, as for an outcome. */
  last?: boolean;
}

export interface Description {
  /** The table of results. */
  table: Relation;
  standard?: boolean;
  tests: { test: string; unit: string }[];
  each: PerPatient;
  /** A column of ages, or of dates of birth. */
  age?: Source;
  sex?: Source;
  further?: Further[];
}

const QUARTILES = [0.25, 0.5, 0.75];

/** A column with more values than this is not listed by them. */
export const MAX_VALUES = 30;

/** Makes names that R and pandas take without quotes. */
function plainNames(texts: string[], prefix: string, taken: string[] = []): string[] {
  const fixed = ["patient", "index_time", "age", "sex", ...taken];
  const names: string[] = [];
  for (const text of texts) {
    const plain = (text.match(/[a-z\d]+/gi) ?? []).join("_").slice(0, 40);
    names.push(freeName(/^[a-z]/i.test(plain) ? plain : prefix + plain, [...fixed, ...names]));
  }
  return names;
}

/** Names the column of each test after its code. */
export function testColumns({ tests }: Description): string[] {
  const codes = tests.map(({ test }) => test);
  return plainNames(codes, "test");
}

/** Names each further column after the stored one. */
export function furtherColumns(description: Description): string[] {
  const columns = (description.further ?? []).map(({ column }) => column);
  return plainNames(columns, "column", testColumns(description));
}

/** Returns the column that says which values of a further column are limits, if it has one. */
export const comparatorOf = ({ table, column }: Source) => fieldOf(scopeOf(table), signOf(column))?.name;

const scopeOf = (table: Relation, cohort?: CohortQueries, standard?: boolean): Scope => ({
  table,
  cohort,
  standard,
  others: [],
  names: [],
});

/** The suffixes of the columns that go with each test's, and the table's columns from which they come. */
export function companionsOf({ table }: Description) {
  const { value = "", unit } = table.measure ?? {};
  const existing = (column: string) => fieldOf(scopeOf(table), column)?.name;
  return {
    __comparator: existing(signOf(value)),
    __text: existing(`${value}__text`),
    __time: eventTime(table),
    __other_unit: unit,
  };
}

/** How one value of each patient is chosen. The items name it _value. */
interface Selection extends Ranking {
  scope: Scope;
  items: string[];
  conditions: string[];
}

function candidateRowsSQL({ scope, conditions }: Selection): string {
  return `FROM ${relationSQL(scope)} JOIN _cohort ON _person = _subject\nWHERE ${conditions.join(" AND ")}`;
}

const firstRowSQL = (pick: Selection) =>
  [`SELECT _person, ${pick.items.join(",\n  ")}`, candidateRowsSQL(pick), firstOfEach(["_person"], pick)].join("\n");

/** Takes a value from the row that has one and is nearest to the index event, or else from the last such row. */
function traitPick(trait: Further, cohort: CohortQueries): Selection {
  const { table, column, counted, last } = trait;
  const scope = scopeOf(table, cohort);
  const stored = columnSQL(scope, column);
  const sign = comparatorOf(trait) && columnSQL(scope, comparatorOf(trait)!);
  const text = `NULLIF(CAST(${stored} AS CHAR), '')`;
  let value = stored;
  if (counted) value = sign ? `CONCAT(COALESCE(${sign}, ''), ${text})` : text; // <5 is another value than 5
  if (isTemporal(typeOf(scope, column))) {
    const at = cohort.index_sql ? INDEX : eventTime(table);
    value = at ? ageSQL(scope, column, at) : `TIMESTAMPDIFF(YEAR, DATE(${localSQL(scope, column)}), CURRENT_DATE)`;
  }
  const order = timeOrder(scope, cohort.index_sql && !last ? "nearest" : "last");
  const items = [`${value} AS _value`];
  if (sign && !counted) items.push(`${sign} AS _value__comparator`);
  return { scope, items, conditions: [`${value} IS NOT NULL`], order, tieBreakers: sign ? [stored, sign] : [stored] };
}

/** A number in the wanted unit comes first. A patient without one has a row that says why. */
function resultPick(description: Description, at: number, cohort: CohortQueries): Selection {
  const { table, standard, each, tests } = description;
  const scope = scopeOf(table, cohort, standard);
  const { test, value } = table.measure!;
  const { __comparator: sign, __text: word, __time: time, __other_unit: unit } = companionsOf(description);
  const read = (column: string) => columnSQL(scope, column);

  const unitText = unit && `COALESCE(CAST(${read(unit)} AS CHAR), '')`;
  const isOther = unit && `${unitText} <> ${quoteText(tests[at].unit)}`;
  const ifWanted = (column: string) => (isOther ? `IF(${isOther}, NULL, ${read(column)})` : read(column));
  const items = [
    `${ifWanted(value)} AS _value`,
    sign && `${ifWanted(sign)} AS _value__comparator`,
    word && `${read(word)} AS _value__text`,
    time && `${read(time)} AS _value__time`,
    unit && `IF(${isOther} AND ${read(value)} IS NOT NULL, ${unitText}, NULL) AS _value__other_unit`,
  ].flatMap((item) => item || []);

  const { order, tieBreakers } = resultRanking(scope, each);
  const conditions = [
    conditionSQL(scope, { column: test, op: "is", value: tests[at].test }),
    ...candidatesSQL(scope, each),
  ];
  // The first key of the order puts numbers before words.
  return { scope, items, conditions, order: isOther ? order.toSpliced(1, 0, isOther) : order, tieBreakers };
}

const membersSQL = ({ table }: Description, cohort: CohortQueries) =>
  cohort.index_sql
    ? indexEventsSQL(scopeOf(table, cohort))
    : `SELECT person AS _person FROM (\n${cohort.sql}) AS members`;

/** Returns the query for the columns in which some patients' rows tie and differ, with the number of those patients. */
export function tiesSQL(description: Description, cohort: CohortQueries): string | undefined {
  const picks = new Map<string, Selection>();
  for (const name of ["age", "sex"] as const) {
    if (description[name]) picks.set(name, traitPick({ ...description[name], counted: name === "sex" }, cohort));
  }
  furtherColumns(description).forEach((name, i) => picks.set(name, traitPick(description.further![i], cohort)));
  testColumns(description).forEach((name, i) => picks.set(name, resultPick(description, i, cohort)));

  const counts = [...picks].map(([name, pick]) => {
    const values = pick.items.filter((item) => / AS _value(__comparator)?$/.test(item));
    return [
      `SELECT ${quoteText(name)}, COUNT(*) FROM (SELECT _person FROM (`,
      `SELECT DISTINCT _person, ${values.join(", ")}`,
      candidateRowsSQL(pick),
      tiedOfEach(["_person"], pick),
      ") AS tied GROUP BY 1 HAVING COUNT(*) > 1) AS differing HAVING COUNT(*) > 0",
    ].join("\n");
  });
  if (!counts.length) return undefined;
  return `WITH _cohort AS (\n${membersSQL(description, cohort)}\n)\n${counts.join("\nUNION ALL\n")}\nORDER BY 1`;
}

/** Returns the query with one row for each patient. */
export function patientsSQL(description: Description, cohort: CohortQueries): string {
  const members = membersSQL(description, cohort);
  const items = ["_cohort._person AS patient", ...(cohort.index_sql ? ["_index AS index_time"] : [])];
  const parts = new Map<string, string>();

  for (const name of ["age", "sex"] as const) {
    if (!description[name]) continue;
    parts.set(`_${name}`, firstRowSQL(traitPick({ ...description[name], counted: name === "sex" }, cohort)));
    items.push(`_${name}._value AS ${name}`);
  }
  furtherColumns(description).forEach((name, i) => {
    const [part, trait] = [`_further_${i + 1}`, description.further![i]];
    parts.set(part, firstRowSQL(traitPick(trait, cohort)));
    items.push(`${part}._value AS ${quoteName(name)}`);
    if (!trait.counted && comparatorOf(trait)) items.push(`${part}._value__comparator AS ${quoteName(signOf(name))}`);
  });
  const suffixes = Object.entries(companionsOf(description)).flatMap(([suffix, column]) => (column ? suffix : []));
  testColumns(description).forEach((name, i) => {
    const part = `_test_${i + 1}`;
    parts.set(part, firstRowSQL(resultPick(description, i, cohort)));
    items.push(...["", ...suffixes].map((suffix) => `${part}._value${suffix} AS ${quoteName(name + suffix)}`));
  });

  return [
    `WITH ${[["_cohort", members], ...parts].map(([name, sql]) => `${name} AS (\n${sql}\n)`).join(", ")}`,
    `SELECT ${items.join(",\n  ")}`,
    "FROM _cohort",
    ...[...parts.keys()].map((name) => `LEFT JOIN ${name} ON ${name}._person = _cohort._person`),
  ].join("\n");
}

/** Lists the columns by whose values patients are counted. */
function countedColumns(description: Description): string[] {
  const further = furtherColumns(description).filter((_, i) => description.further![i].counted);
  return description.sex ? ["sex", ...further] : further;
}

/**
 * Returns the query for the figures: a row for all patients, and one for each value of each counted column, which
 * _counted names. readFigures reads it.
 */
export function figuresSQL(description: Description, cohort: CohortQueries): string {
  const { __comparator, __text, __other_unit } = companionsOf(description);
  const counted = countedColumns(description);
  const ofGroup = (value: (column: string) => string) => {
    const cases = counted.map((column) => `WHEN GROUPING(${quoteName(column)}) = 0 THEN ${value(column)}`);
    return cases.length ? `CASE ${cases.join(" ")} END` : "NULL";
  };
  const items = [`${ofGroup(quoteText)} AS _counted`, `${ofGroup(quoteName)} AS _value`, "COUNT(*) AS _patients"];
  for (const column of counted) {
    items.push(`COUNT(*) - COUNT(${quoteName(column)}) AS ${quoteName(`${column}__missing`)}`);
  }

  function add(column: string, companions: Record<string, unknown> = {}) {
    const [x, as] = [quoteName(column), (suffix: string) => `AS ${quoteName(column + suffix)}`];
    items.push(`COUNT(*) - COUNT(${x}) ${as("__missing")}`);
    const number = companions.__comparator ? `LIMITS_AS(${x}, 'limit')` : x; // readFigures makes the mean a bound
    items.push(`AVG(CAST(${number} AS DOUBLE)) ${as("__mean")}, STDDEV_SAMP(${number}) ${as("__sd")}`);
    if (companions.__comparator) {
      items.push(`COUNT(IF(${quoteName(signOf(column))} IN ('<', '<='), 1, NULL)) ${as("__below")}`);
    }
    for (const [i, q] of QUARTILES.entries()) {
      items.push(
        `PERCENTILE_CONT(${x}, ${q}) ${as(`__q${i + 1}`)}, PERCENTILE_SIGN(${x}, ${q}) ${as(`__q${i + 1}__sign`)}`,
      );
    }
    for (const suffix of Object.keys(companions).filter((suffix) => companions[suffix])) {
      items.push(`COUNT(${quoteName(column + suffix)}) ${as(`${suffix}_count`)}`);
    }
  }
  if (description.age) add("age");
  for (const column of testColumns(description)) add(column, { __comparator, __text, __other_unit });

  furtherColumns(description).forEach((column, i) => {
    const trait = description.further![i];
    if (!trait.counted) add(column, { __comparator: comparatorOf(trait) });
  });

  const all = `SELECT ${items.join(",\n  ")}\nFROM (\n${patientsSQL(description, cohort)}\n) AS patients`;
  if (!counted.length) return all;
  // One value more than can be listed shows that there are too many, and another row may be that of NULL.
  return [
    all,
    `GROUP BY GROUPING SETS ((), ${counted.map((column) => `(${quoteName(column)})`).join(", ")})`,
    `ORDER BY 1, 2 LIMIT ${MAX_VALUES + 2} BY _counted`,
  ].join("\n");
}

export interface Spread {
  quartiles: { value: Cell; sign: Cell }[];
  /** With limits, the mean is at most a bound, and the standard deviation is unknown. */
  mean: { value: Cell; sign: Cell };
  deviation: Cell;
  /** All are numbers of patients. Those with only a word or another unit are among the missing. */
  missing: number;
  limits: number;
  words: number;
  otherUnit: number;
}

export interface Figures {
  patients: number;
  /** The patients by their value of a counted column, without those who have none. It may end after MAX_VALUES + 1. */
  countsOf(column: string): Map<string, number>;
  spreadOf(column: string): Spread;
}

export function readFigures({ columns, rows }: { columns: { name: string }[]; rows: Cell[][] }): Figures {
  const lines = rows.map((row) => new Map(columns.map(({ name }, i) => [name, row[i]])));
  const total = lines.find((line) => line.get("_counted") === null);
  const cell = (name: string) => total?.get(name) ?? null;

  function spreadOf(column: string): Spread {
    const [limits, below] = [Number(cell(`${column}__comparator_count`)), Number(cell(`${column}__below`))];
    let sign = "?";
    if (below === 0) sign = limits ? ">=" : "=";
    else if (below === limits) sign = "<=";
    return {
      quartiles: [1, 2, 3].map((i) => ({ value: cell(`${column}__q${i}`), sign: cell(`${column}__q${i}__sign`) })),
      mean: { value: cell(`${column}__mean`), sign },
      deviation: limits ? null : cell(`${column}__sd`),
      missing: Number(cell(`${column}__missing`)),
      limits,
      words: Number(cell(`${column}__text_count`)),
      otherUnit: Number(cell(`${column}__other_unit_count`)),
    };
  }

  function countsOf(column: string) {
    const own = lines.filter((line) => line.get("_counted") === column && line.get("_value") !== null);
    return new Map(own.map((line) => [String(line.get("_value")), Number(line.get("_patients"))]));
  }
  return { patients: Number(cell("_patients")), spreadOf, countsOf };
}

/** Returns the query for those of some tests of which the reader has any row. */
export function presentTestsSQL(table: Relation, standard: boolean | undefined, values: string[]): string {
  const scope = scopeOf(table, undefined, standard);
  const column = table.measure!.test;
  const condition = conditionSQL(scope, { column, op: "oneOf", values });
  return `SELECT DISTINCT CAST(${columnSQL(scope, column)} AS CHAR) FROM ${relationSQL(scope)} WHERE ${condition}`;
}
