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
import { candidatesSQL, firstOfEach, indexEventsSQL, resultOrder, timeOrder } from "../ask/take";
import { type Cell, isTemporal } from "../lib/values";

export interface Source {
  table: Relation;
  column: string;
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
}

const QUARTILES = [0.25, 0.5, 0.75];

/** Names the column of each test after its code, in a form that R and pandas take without quotes. */
export function testColumns({ tests }: Description): string[] {
  const fixed = ["patient", "index_time", "age", "sex"];
  const names: string[] = [];
  for (const { test } of tests) {
    const plain = (test.match(/[a-z\d]+/gi) ?? []).join("_").slice(0, 40);
    names.push(freeName(/^[a-z]/i.test(plain) ? plain : `test${plain}`, [...fixed, ...names]));
  }
  return names;
}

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

function firstRowSQL(scope: Scope, items: string[], conditions: string[], order: string[]): string {
  return [
    `SELECT _person, ${items.join(",\n  ")}`,
    `FROM ${relationSQL(scope)} JOIN _cohort ON _person = _subject`,
    `WHERE ${conditions.join(" AND ")}`,
    firstOfEach(["_person"], order),
  ].join("\n");
}

/** Takes age or sex from the row that has one and is nearest to the index event, or else from the last such row. */
function traitSQL(name: "age" | "sex", { table, column }: Source, cohort: CohortQueries): string {
  const scope = scopeOf(table, cohort);
  const stored = columnSQL(scope, column);
  let value = name === "sex" ? `NULLIF(CAST(${stored} AS CHAR), '')` : stored;
  if (isTemporal(typeOf(scope, column))) {
    const at = cohort.index_sql ? INDEX : eventTime(table);
    value = at ? ageSQL(scope, column, at) : `TIMESTAMPDIFF(YEAR, DATE(${localSQL(scope, column)}), CURRENT_DATE)`;
  }
  const order = [...timeOrder(scope, cohort.index_sql ? "nearest" : "last"), stored];
  return firstRowSQL(scope, [`${value} AS _value`], [`${value} IS NOT NULL`], order);
}

/** A number in the wanted unit comes first. A patient without one has a row that says why. */
function resultSQL(description: Description, at: number, cohort: CohortQueries): string {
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

  const [numbersFirst, ...order] = resultOrder(scope, each);
  const conditions = [
    conditionSQL(scope, { column: test, op: "is", value: tests[at].test }),
    ...candidatesSQL(scope, each),
  ];
  return firstRowSQL(scope, items, conditions, [numbersFirst, ...(isOther ? [isOther] : []), ...order]);
}

/** Returns the query with one row for each patient. */
export function patientsSQL(description: Description, cohort: CohortQueries): string {
  const members = cohort.index_sql
    ? indexEventsSQL(scopeOf(description.table, cohort))
    : `SELECT person AS _person FROM (\n${cohort.sql}) AS members`;
  const items = ["_cohort._person AS patient", ...(cohort.index_sql ? ["_index AS index_time"] : [])];
  const parts = new Map<string, string>();

  for (const name of ["age", "sex"] as const) {
    if (!description[name]) continue;
    parts.set(`_${name}`, traitSQL(name, description[name], cohort));
    items.push(`_${name}._value AS ${name}`);
  }
  const suffixes = Object.entries(companionsOf(description)).flatMap(([suffix, column]) => (column ? suffix : []));
  testColumns(description).forEach((name, i) => {
    const part = `_test_${i + 1}`;
    parts.set(part, resultSQL(description, i, cohort));
    items.push(...["", ...suffixes].map((suffix) => `${part}._value${suffix} AS ${quoteName(name + suffix)}`));
  });

  return [
    `WITH ${[["_cohort", members], ...parts].map(([name, sql]) => `${name} AS (\n${sql}\n)`).join(", ")}`,
    `SELECT ${items.join(",\n  ")}`,
    "FROM _cohort",
    ...[...parts.keys()].map((name) => `LEFT JOIN ${name} ON ${name}._person = _cohort._person`),
  ].join("\n");
}

/** Returns the query for the figures: a row for all patients, and one for each sex. readFigures reads it. */
export function figuresSQL(description: Description, cohort: CohortQueries): string {
  const { __comparator, __text, __other_unit } = companionsOf(description);
  const items = [description.sex ? "GROUPING(sex) AS is_total, sex" : "1 AS is_total", "COUNT(*) AS patients"];
  function add(column: string, counted: Record<string, unknown> = {}) {
    const [x, as] = [quoteName(column), (suffix: string) => `AS ${quoteName(column + suffix)}`];
    items.push(`COUNT(*) - COUNT(${x}) ${as("__missing")}`);
    for (const [i, q] of QUARTILES.entries()) {
      items.push(
        `PERCENTILE_CONT(${x}, ${q}) ${as(`__q${i + 1}`)}, PERCENTILE_SIGN(${x}, ${q}) ${as(`__q${i + 1}__sign`)}`,
      );
    }
    for (const suffix of Object.keys(counted).filter((suffix) => counted[suffix])) {
      items.push(`COUNT(${quoteName(column + suffix)}) ${as(`${suffix}_count`)}`);
    }
  }
  if (description.age) add("age");
  for (const column of testColumns(description)) add(column, { __comparator, __text, __other_unit });

  const groups = description.sex ? "\nGROUP BY ROLLUP(sex) ORDER BY 1 DESC, 2" : "";
  return `SELECT ${items.join(",\n  ")}\nFROM (\n${patientsSQL(description, cohort)}\n) AS patients${groups}`;
}

export interface Spread {
  quartiles: { value: Cell; sign: Cell }[];
  /** All are numbers of patients. Those with only a word or another unit are among the missing. */
  missing: number;
  limits: number;
  words: number;
  otherUnit: number;
}

export interface Figures {
  patients: number;
  sexes: Map<Cell, number>;
  spreadOf(column: string): Spread;
}

export function readFigures({ columns, rows }: { columns: { name: string }[]; rows: Cell[][] }): Figures {
  const lines = rows.map((row) => new Map(columns.map(({ name }, i) => [name, row[i]])));
  const total = lines.find((line) => Number(line.get("is_total")));
  const cell = (name: string) => total?.get(name) ?? null;
  return {
    patients: Number(cell("patients")),
    sexes: new Map(
      lines.filter((line) => line !== total).map((line) => [line.get("sex")!, Number(line.get("patients"))]),
    ),
    spreadOf: (column) => ({
      quartiles: [1, 2, 3].map((i) => ({ value: cell(`${column}__q${i}`), sign: cell(`${column}__q${i}__sign`) })),
      missing: Number(cell(`${column}__missing`)),
      limits: Number(cell(`${column}__comparator_count`)),
      words: Number(cell(`${column}__text_count`)),
      otherUnit: Number(cell(`${column}__other_unit_count`)),
    }),
  };
}
