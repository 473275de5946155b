// A question is what the builder edits and a link carries. query.ts turns it into SQL, and words.ts into a title.
//
// Questions arrive in URLs, so every part is quoted or looked up. Links outlive releases, so members are only added.

import type { CohortQueries } from "../api/cohorts";
import { quoteTable, tableSQL } from "../api/names";
import { SCREEN_ROWS } from "../api/statement";
import type { Column, Table } from "../api/types";
import { type Cell, isNumeric, isTemporal } from "../lib/values";
import { zoneOfTable } from "../lib/zone";
import type { Lookup } from "../names/lookup";

export const STEPS = ["hour", "day", "week", "month", "quarter", "year"] as const;
/** These come round again, so each gathers the rows of many years, weeks or days. */
export const CYCLES = ["month_of_year", "weekday", "hour_of_day"] as const;
export const COMPARISONS = ["is", "not", "min", "max", "above", "below"] as const;
export const RANGE_TESTS = ["outside", "inside", "high", "low"] as const;
const OPERATORS = [
  ...COMPARISONS,
  ...RANGE_TESTS,
  "between",
  "oneOf",
  "noneOf",
  "last",
  "starts",
  "contains",
  "empty",
  "filled",
] as const;

/** The calculations that need a column of numbers. */
export const ARITHMETIC = ["avg", "median", "percentile", "spread", "stddev", "sum"] as const;
const CALCULATIONS = ["count", "patients", "share", "matching", "distinct", ...ARITHMETIC, "min", "max"] as const;

/** How a result below a limit can count in the calculations that add results up. See LIMITS_AS. */
export const LIMIT_COUNTS = ["limit", "half", "zero"] as const;

export const SHOWS = ["share", "change", "change_percent", "yearly", "yearly_percent", "running"] as const;

export const TAKES = ["first", "last", "highest", "lowest", "nearest"] as const;
export const SYMBOLS = ["+", "-", "*", "/"] as const;
export const SPANS = ["minute", "hour", "day", "week", "month", "year"] as const;

/** The column with the time of each patient's index event, if the question's cohort names one. */
export const INDEX = "_index";

export type Step = (typeof STEPS)[number];
export type Cycle = (typeof CYCLES)[number];
export type Show = (typeof SHOWS)[number];

export interface Group {
  column: string;
  by?: Step | Cycle;
  /** The width of the bins of a number, or "auto". */
  width?: string;
}

/** A grouping by consecutive periods. */
export type TimeGroup = Group & { by: Step };

export interface Filter extends Group {
  op: (typeof OPERATORS)[number];
  value?: string;
  /** The upper end of "between". */
  to?: string;
  /** The column is a date of birth, and the filter is about the age at this column's time, or on this day. */
  age_at?: string;
  /** A row may meet one of these instead. They have no alternatives of their own. */
  or?: Filter[];
  /** A column to compare with, in place of the value. */
  other?: string;
  values?: string[];
  /** What the values were called when they were picked. Only titles use them. */
  labels?: string[];
  /** "The last 24 months" end with the current one, or with the one before it if they must be complete. */
  last?: { count: number; step: Step; complete?: boolean };
}

export interface Measure {
  fn: (typeof CALCULATIONS)[number];
  column: string;
  /** Which percentile, from 0 to 100. */
  percent?: number;
  /** Without it, a limit among the rows refuses the answer. */
  limits?: (typeof LIMIT_COUNTS)[number];
  /** The rows that a share counts meet all of these, or any. */
  where?: Filter[];
  any?: boolean;
  /** Counts the rows where the condition is unknown as "no". Otherwise a share leaves them out. */
  unknownAsNo?: boolean;
  /** Adds the figure in relation to others. See related.ts. */
  show?: Show;
  /** The name of the grouping in each of whose values a share of the total makes up 100%. */
  within?: string;
}

/** A column that is calculated from another, or from two. */
export interface Computed {
  name: string;
  kind: "arithmetic" | "age" | "bands" | "elapsed";
  column: string;
  other?: string;
  symbol?: (typeof SYMBOLS)[number];
  /** The number with which to calculate, in place of the other column. */
  value?: string;
  /** Where each band but the first begins, in ascending order. */
  cuts?: string[];
  span?: (typeof SPANS)[number];
}

/** Which rows of each patient count. */
export interface PerPatient {
  /** Keeps one result of each patient and each value of the columns in `per`. */
  take?: (typeof TAKES)[number];
  /** Without it, perColumns in take.ts finds them. */
  per?: string[];
  /** The first and last calendar day, counted from that of the index event. */
  from?: number;
  to?: number;
}

export interface Question {
  computed?: Computed[];
  each?: PerPatient;
  /** These apply to the result that was taken of each patient, whereas the filters apply before. */
  afterwards?: Filter[];
  filters: Filter[];
  measures: Measure[];
  groups: Group[];
  names?: Lookup[];
  mixUnits?: boolean;
  /** The name of a saved cohort, whose patients it is about. */
  cohort?: string;
  /** The test, value, unit and range mean their standard, where they are mapped. */
  standard?: boolean;
  sort?: string;
  descending?: boolean;
  limit?: number;
  /** The user typed the limit. In a link, 1,000 without this is the screen's limit, which readQuestion drops. */
  ownLimit?: boolean;
  /** The time filters choose whole periods of this grouping, as they do where a change goes along it. */
  periods?: TimeGroup;
  /** The columns that the rows leave out. A link without it shows the stored columns, where its chart expects them. */
  omitted?: string[];
}

export const showsRows = ({ measures, groups }: Question) => !measures.length && !groups.length;

/** The name of a grouping's column in the result. */
export function groupName({ column, by, width }: Group): string {
  const suffix = by ?? (width && "bin");
  return suffix ? `${column}_${suffix}` : column;
}

/** A table or a view. */
export interface Relation extends Pick<
  Table,
  | "name"
  | "database"
  | "columns"
  | "reference"
  | "release"
  | "measure"
  | "standard"
  | "subject"
  | "materialized"
  | "attached"
  | "hidden_virtual"
> {
  view?: boolean;
}

/** The list of hospitals serves as a reference table for _source. */
export const HOSPITALS: Relation = {
  name: "assay.sources",
  database: "assay",
  reference: true,
  columns: ["source", "name"].map((name) => ({ name, type: "VARCHAR" })),
};

/** What a question is asked of. */
export interface Scope {
  table: Relation;
  /** The tables in which names can be looked up. */
  others: Relation[];
  names: Lookup[];
  /** See Question. */
  standard?: boolean;
  /** Whether some deliveries cover a quarter or a week. The SQL for periods is much shorter if none does. */
  oddPeriods?: boolean;
  /** The question's cohort. Its SQL goes into the statement, and so into whatever is saved from that. */
  cohort?: CohortQueries & { title?: string; version?: number };
  computed?: Computed[];
  /** The conditions are those of a cohort, which compare with fixed values only. */
  ofCohort?: boolean;
  /** The user knows the table from the dictionary alone, so its values cannot be offered. */
  unreadable?: boolean;
}

export { localName, quoteName, quoteTable, quoteText } from "../api/names";

const CONVERTED = ["test", "value", "unit", "ref_low", "ref_high"] as const;

export const standardOf = ({ table, standard }: Scope) => (standard ? table.standard : undefined);

export const relationSQL = (scope: Scope) =>
  standardOf(scope) ? tableSQL(standardOf(scope)!.view) : quoteTable(scope.table);

/** The column that is read for one of the table's: itself, or its counterpart in the standard view. */
export function storedName(scope: Scope, column: string): string {
  const [, base, companion = ""] = /^(.*?)(__comparator|__text)?$/s.exec(column)!;
  const role = CONVERTED.find((role) => scope.table.measure?.[role] === base);
  return ((role && standardOf(scope)?.measure[role]) ?? base) + companion;
}

export const zoneOf = ({ table }: Scope) => zoneOfTable(table);

export const isOneOf = <T extends string>(all: readonly T[], word: unknown): word is T => all.includes(word as T);

/** Returns the name, numbered if it is taken. SQL ignores the case of names. */
export function freeName(name: string, taken: string[]): string {
  const lower = taken.map((each) => each.toLowerCase());
  let free = name;
  for (let n = 2; lower.includes(free.toLowerCase()); n++) free = `${name}_${n}`;
  return free;
}

/** A column that a question can use: stored, virtual, calculated, or the names that a lookup adds. */
export interface Field extends Column {
  lookup?: Lookup;
  computed?: Computed;
}

export const signOf = (column: string) => `${column}__comparator`;

const COMPUTED_TYPES = { arithmetic: "DOUBLE", age: "BIGINT", bands: "VARCHAR", elapsed: "BIGINT" };

export function fieldsOf({ table, names, cohort, computed: all = [] }: Omit<Scope, "others">): Field[] {
  const virtual =
    table.view || table.reference ? [] : ["_source", "_period"].filter((name) => !table.hidden_virtual?.includes(name));
  const fields: Field[] = [...table.columns, ...virtual.map((name) => ({ name, type: "VARCHAR" }))];
  for (const lookup of names) {
    const taken = fields.map(({ name }) => name);
    fields.push({ name: freeName(`${lookup.column}_name`, taken), type: "VARCHAR", lookup });
  }
  if (cohort?.index_type) fields.push({ name: INDEX, type: cohort.index_type });
  for (const computed of all) {
    const { name, kind, column, other = column } = computed;
    const readsLimits = fields.some((field) => field.name === signOf(column) || field.name === signOf(other));
    fields.push({ name, type: COMPUTED_TYPES[kind], computed });
    if (kind === "arithmetic" && readsLimits) fields.push({ name: signOf(name), type: "VARCHAR", computed });
  }
  return fields;
}

export const fieldOf = (scope: Scope, name: string) => fieldsOf(scope).find((field) => field.name === name);
export const typeOf = (scope: Scope, name: string) => fieldOf(scope, name)?.type ?? "";

/** The column that holds the names of another one's codes. */
export const namesOf = (scope: Scope, column: string) =>
  fieldsOf(scope).find(({ lookup }) => lookup?.column === column)?.name;

/** The stored column behind a field. */
export const codeOf = (scope: Scope, name: string) => fieldOf(scope, name)?.lookup?.column ?? name;

export const isTime = (scope: Scope, column: string) => column === "_period" || isTemporal(typeOf(scope, column));

export const isBirth = ({ name, type }: Column) =>
  isTemporal(type) && /birth|born|dob|(^|[^r])geb|naiss|nacim/i.test(name);
export const isAge = ({ name, type }: Column) =>
  isNumeric(type) && /^(pat(ient)?_?)?(age|alter)(_?(in_)?(years|yrs|y))?$/i.test(name);
export const isDay = (text = "") => /^\d{4}-\d\d-\d\d$/.test(text);
export const isNumber = (text: string) => /^-?\d{1,18}(\.\d{1,12})?$/.test(text);

/** Spells what a field for numbers allows, such as .5 or 1e3, in plain digits. */
export const plainNumber = (text: string) =>
  isNumber(text) ? text : Number(text).toLocaleString("en", { useGrouping: false, maximumFractionDigits: 12 });

/** The column that says when a row's event took place, if the table has one. */
export const eventTime = ({ measure, columns }: Relation) =>
  measure?.time ?? columns.find((c) => isTemporal(c.type) && !isBirth(c) && !/death|died/i.test(c.name))?.name;

export const timeColumn = (scope: Scope) =>
  eventTime(scope.table) ?? fieldsOf(scope).find(({ name }) => isTime(scope, name))?.name;

/** Lists a filter and its alternatives. anyOf puts such a list together again. */
export const alternativesOf = ({ or = [], ...first }: Filter): Filter[] => [first, ...or];
export const anyOf = ([first, ...or]: Filter[]): Filter => (or.length ? { ...first, or } : first);

/** Changes each alternative of some filters, and drops those for which there is no replacement. */
const mapFilters = (filters: Filter[], change: (filter: Filter) => Filter[]) =>
  filters
    .map((filter) => alternativesOf(filter).flatMap(change))
    .filter((all) => all.length)
    .map(anyOf);

export const conditionsOf = ({ filters, afterwards = [], measures }: Question) =>
  [...filters, ...afterwards, ...measures.flatMap(({ where = [] }) => where)].flatMap(alternativesOf);

/** Whole numbers tend to be IDs or codes, whose average means nothing. */
export const isQuantity = (type: string) => isNumeric(type) && !type.includes("INT");

export const hasRange = ({ measure }: Relation) => !!(measure?.ref_low || measure?.ref_high);

/** Reports whether a measure needs a number for each result, although some may be limits. */
export const addsUpLimits = (scope: Scope, { fn, column }: Measure) =>
  ["avg", "stddev", "sum"].includes(fn) && !!fieldOf(scope, signOf(column));

export const hasCondition = ({ fn }: Measure) => fn === "share" || fn === "matching";

/** A filter that still lacks its value is left out of the SQL. */
export function isComplete(filter: Filter, table: Relation): boolean {
  const { op } = filter;
  if (op === "oneOf" || op === "noneOf") return !!filter.values?.length;
  if (op === "last") return !!filter.last;
  if (op === "between") return filter.value !== undefined && filter.to !== undefined;
  if (isOneOf(RANGE_TESTS, op)) return hasRange(table);
  return op === "empty" || op === "filled" || filter.value !== undefined || filter.other !== undefined;
}

export const completeFilters = (filters: Filter[], table: Relation) =>
  mapFilters(filters, (filter) => (isComplete(filter, table) ? [filter] : []));

/** Returns the question without the parts that are not complete. */
export function completed(question: Question, table: Relation): Question {
  const only = (filters: Filter[] = []) => completeFilters(filters, table);
  const measures = question.measures
    .map((measure) => (hasCondition(measure) ? { ...measure, where: only(measure.where) } : measure))
    .filter((measure) => !hasCondition(measure) || measure.where?.length);
  if (question.measures.length && !measures.length) measures.push(countRows);
  return {
    ...question,
    filters: only(question.filters),
    measures,
    afterwards: question.each?.take && only(question.afterwards),
  };
}

export const countRows: Measure = { fn: "count", column: "" };

export function groupBy(scope: Scope, column: string): Group {
  const type = typeOf(scope, column);
  return isTemporal(type) ? { column, by: "month" } : isQuantity(type) ? { column, width: "auto" } : { column };
}

/** The filter for the rows behind one value of a group. */
export const filterFor = (group: Group, value: Cell): Filter =>
  value === null ? { ...group, op: "empty" } : { ...group, op: "is", value };

/** Replaces a column's name wherever a question uses it, and drops the parts whose column becomes undefined. */
export function renameColumns(question: Question, rename: (column: string) => string | undefined): Question {
  const each = <T extends { column: string }>(parts: T[]) =>
    parts.flatMap((part) => {
      const column = rename(part.column);
      return column === undefined ? [] : [{ ...part, column }];
    });
  const filters = (all: Filter[]) => mapFilters(all, (f) => each([{ ...f, other: f.other && rename(f.other) }]));
  return {
    ...question,
    filters: filters(question.filters),
    afterwards: question.afterwards && filters(question.afterwards),
    groups: each(question.groups),
    each: question.each && { ...question.each, per: question.each.per?.flatMap((column) => rename(column) ?? []) },
    omitted: question.omitted?.flatMap((column) => rename(column) ?? []),
    measures: each(question.measures).map((m) => ({ ...m, where: m.where && filters(m.where) })),
  };
}

export const isWidth = (text: string) => /^\d{1,18}(\.\d{1,12})?$/.test(text) && Number(text) > 0;

/** Rounds up to 1, 2 or 5 times a power of ten. */
export function roundWidth(least: number, whole: boolean): string {
  if (!(least > 0 && least < 1e17) || (whole && least < 1)) return "1";
  const power = Math.max(-12, Math.floor(Math.log10(least)));
  const digit = [1, 2, 5].find((n) => n * 10 ** power >= least);
  return digit
    ? (digit * 10 ** power).toFixed(Math.max(0, -power))
    : (10 ** (power + 1)).toFixed(Math.max(0, -power - 1));
}

type Check = (value: any) => boolean;

const isText: Check = (value) => typeof value === "string";
const optional = (check: Check) => (value: unknown) => value === undefined || check(value);
const listOf = (check: Check) => (value: unknown) => Array.isArray(value) && value.every(check);
const shaped = (checks: Record<string, Check>) => (value: any) =>
  !!value && Object.entries(checks).every(([member, check]) => check(value[member]));

const groupChecks = {
  column: isText,
  by: optional((by) => isOneOf([...STEPS, ...CYCLES], by)),
  width: optional((width) => isText(width) && (width === "auto" || isWidth(width))),
};
const filterChecks = {
  ...groupChecks,
  op: (op: unknown) => isOneOf(OPERATORS, op),
  value: optional(isText),
  other: optional(isText),
  to: optional(isText),
  age_at: optional(isText),
  values: optional(listOf(isText)),
  labels: optional(listOf(isText)),
  last: optional(shaped({ count: (n) => Number.isSafeInteger(n) && n > 0, step: (step) => isOneOf(STEPS, step) })),
};
const isFilter = shaped({ ...filterChecks, or: optional(listOf(shaped({ ...filterChecks, or: (or) => !or }))) });
const isNumberText: Check = (value) => isText(value) && isNumber(value);
const isComputed = shaped({
  name: isText,
  kind: (kind) => isOneOf(Object.keys(COMPUTED_TYPES), kind),
  column: isText,
  other: optional(isText),
  symbol: optional((symbol) => isOneOf(SYMBOLS, symbol)),
  value: optional(isNumberText),
  cuts: optional(listOf(isNumberText)),
  span: optional((span) => isOneOf(SPANS, span)),
});
export const isPerPatient = shaped({
  take: optional((take) => isOneOf(TAKES, take)),
  per: optional(listOf(isText)),
  from: optional(Number.isSafeInteger),
  to: optional(Number.isSafeInteger),
});
const isMeasure = shaped({
  fn: (fn) => isOneOf(CALCULATIONS, fn),
  column: isText,
  percent: optional((n) => typeof n === "number" && n >= 0 && n <= 100),
  where: optional(listOf(isFilter)),
  limits: optional((how) => isOneOf(LIMIT_COUNTS, how)),
  show: optional((show) => isOneOf(SHOWS, show)),
  within: optional(isText),
});
const isQuestion = shaped({
  filters: listOf(isFilter),
  measures: listOf(isMeasure),
  groups: listOf(shaped(groupChecks)),
  names: optional(listOf(shaped({ column: isText, table: isText, key: isText, name: isText }))),
  sort: optional(isText),
  periods: optional(shaped({ column: isText, by: (by) => isOneOf(STEPS, by) })),
  omitted: optional(listOf(isText)),
  computed: optional(listOf(isComputed)),
  each: optional(isPerPatient),
  afterwards: optional(listOf(isFilter)),
});

/** Reads the question of a link. One that is damaged gives null, because the rest of it would ask something else. */
export function readQuestion(json = "{}"): Question | null {
  try {
    const question = { filters: [], measures: [countRows], groups: [], ...JSON.parse(json) };
    if (question.limit === SCREEN_ROWS && !question.ownLimit) delete question.limit;
    return isQuestion(question) ? question : null;
  } catch {
    return null;
  }
}
