// A question in words: the headings of its result, and its title.

import { extremesInWords, sentence } from "../lib/format";
import { unique } from "../lib/lists";
import { words } from "../text/ask";
import { t } from "../text/en";
import type { Output } from "./output";
import { DEFAULT_PERCENTILE } from "./query";
import {
  addsUpLimits,
  alternativesOf,
  codeOf,
  completed,
  completeFilters,
  eventTime,
  fieldOf,
  fieldsOf,
  type Filter,
  type Group,
  hasCondition,
  INDEX,
  isOneOf,
  isTime,
  type Measure,
  type PerPatient,
  type Question,
  RANGE_TESTS,
  type Scope,
  typeOf,
} from "./question";
import { isPercent, type Related, relatedOf } from "./related";
import { perColumns } from "./take";

const LISTED_VALUES = 3;
const MAX_TITLE = 150;

export function columnLabel(scope: Scope, column: string): string {
  const code = fieldOf(scope, column)?.lookup?.column;
  if (code !== undefined) return words.nameOf(columnLabel(scope, code));
  const [, owner, companion] = /^(.+)__(comparator|text)$/s.exec(column) ?? [];
  if (owner && fieldOf(scope, owner)) return words.companions[companion](owner);
  if (column === "_subject") return words.patient;
  if (column === INDEX) return words.indexEvent;
  return column === "_source" ? t.ask.sendingHospital : column === "_period" ? t.ask.deliveryMonth : column;
}

export function groupLabel(scope: Scope, { column, by, width }: Group): string {
  if (by && column === "_period") return `${words.delivery} ${words.steps[by]}`;
  const label = columnLabel(scope, column);
  if (by) return words.stepOf(label, words.steps[by]);
  if (width === "auto") return words.stepOf(label, words.automaticBins);
  return width ? words.binOf(label, width) : label;
}

/** The few words that stand for a grouping in the sentence of a question. */
export function groupInShort(scope: Scope, group: Group): string {
  if (group.by && group.column === eventTime(scope.table)) return words.steps[group.by];
  return group.column === "_source" ? words.hospital : groupLabel(scope, group);
}

export function operatorLabel(scope: Scope, { column, op, age_at }: Filter): string {
  return { ...words.operators, ...(isTime(scope, column) && !age_at && words.timeOperators) }[op];
}

/** Lists the first few values of a filter, by name if they have one. */
export function valuesInWords({ value, values = [value ?? ""], labels }: Filter, listed = LISTED_VALUES): string {
  const all = values.map((each, i) => (labels?.[i] ?? each) || words.emptyText);
  const more = all.length - listed;
  return (more > 1 ? [...all.slice(0, listed), words.andMore(more)] : all).join(", ");
}

const recent = ({ last }: Filter) => words.recent(last!.count, last!.step, last!.complete);

export function filterInWords(scope: Scope, filter: Filter): string {
  const { op, other } = filter;
  if (filter.or?.length) return words.either(alternativesOf(filter).map((each) => filterInWords(scope, each)));
  const subject = filter.age_at ? words.ageAt(columnLabel(scope, filter.age_at)) : groupLabel(scope, filter);
  if (op === "last") return `${subject}: ${recent(filter)}`;

  const start = `${subject} ${operatorLabel(scope, filter)}`;
  if (op === "empty" || op === "filled" || isOneOf(RANGE_TESTS, op)) return start;
  if (op === "between") return `${start} ${words.list([filter.value!, filter.to!])}`;
  const listed = scope.ofCohort ? Infinity : undefined; // a steward approves a cohort by its words
  return `${start} ${other === undefined ? valuesInWords(filter, listed) : columnLabel(scope, other)}`;
}

/** The few words that stand for a filter in the sentence of a question. */
export function filterInShort(scope: Scope, filter: Filter): string {
  const [applied] = completeFilters([filter], scope.table);
  if (!applied) return `${groupLabel(scope, filter)} ${operatorLabel(scope, filter)} …`;
  if (applied.op === "last" && !applied.or) return words.within(groupLabel(scope, applied), recent(applied));
  const isSingle = applied.op === "oneOf" && applied.values?.length === 1;
  return filterInWords(scope, isSingle ? { ...applied, op: "is" } : applied);
}

export const calculationsInWords = (type: string) => ({ ...words.calculations, ...extremesInWords(type) });

export function measureLabel(scope: Scope, measure: Measure): string {
  const { fn, column, where = [], percent = DEFAULT_PERCENTILE } = measure;
  const calculation = calculationsInWords(typeOf(scope, column))[fn];
  if (fn === "count" || fn === "patients") return calculation;
  if (fn === "spread" && measure.percent === undefined) return words.percentilesOf(column);
  if (fn === "spread" || fn === "percentile") return words.percentileOf(percent, column);
  const limits = measure.limits && addsUpLimits(scope, measure) ? ` ${words.withLimits[measure.limits]}` : "";
  if (!hasCondition(measure)) return `${calculation} ${columnLabel(scope, column)}${limits}`;

  const { op } = where[0];
  if (where.length === 1 && !where[0].or && isOneOf(RANGE_TESTS, op)) {
    return (fn === "share" ? words.shareIn : words.rowsIn)(words.ranges[op]);
  }
  const conditions = where.map((filter) => filterInWords(scope, filter));
  return `${calculation} ${words.list(conditions, measure.any ? "disjunction" : "conjunction")}`;
}

export function relatedLabel(scope: Scope, measure: Measure, related?: Related, join = words.shownAs): string {
  const label = measureLabel(scope, measure);
  if (!related) return label;
  const { show, time, within } = related;
  const how = within
    ? words.shareWithin(groupLabel(scope, within))
    : words.shows[show](words.steps[time?.by ?? "year"]);
  return join(label, how);
}

export function outputLabel(scope: Scope, output: Output, all: Output[]): string {
  if ("group" in output) {
    // Glucose in mg/dL divided by 18 is no longer in mg/dL.
    const isCalculated = (each: Output) =>
      "measure" in each && fieldOf(scope, each.measure.column)?.computed?.kind === "arithmetic";
    const isUnit = output.group.column === scope.table.measure?.unit;
    return isUnit && all.some(isCalculated) ? words.unitBefore : groupLabel(scope, output.group);
  }

  const { fn, percent } = output.measure;
  const spreadAlone = all.every((each) => !("measure" in each) || each.measure.column === output.measure.column);
  if (fn === "spread" && spreadAlone && output.role !== "sign") return words.rank(percent!);

  const label = relatedLabel(scope, output.measure, output.related);
  if (isPercent(output.related?.show)) return words.inPercent(label);
  if (output.related) return fn === "share" ? words.inPoints(label) : label;
  if (output.role === "measure" || output.role === "base") return fn === "share" ? words.inPercent(label) : label;
  const several = all.filter(({ role }) => role === output.role).length > 1;
  return several ? words.about(words[output.role], label) : words[output.role];
}

/** The headings of a result by the names of its columns. Rows need them only for what the table does not name. */
export function labelsOf(scope: Scope, outputs: Output[]): Record<string, string> {
  if (outputs.length) return Object.fromEntries(outputs.map((each) => [each.name, outputLabel(scope, each, outputs)]));
  const names = ["_subject", ...fieldsOf(scope).map(({ name }) => name)];
  const labels = names.map((name) => [name, name === INDEX ? sentence(words.indexEvent) : columnLabel(scope, name)]);
  return Object.fromEntries(labels.filter(([name]) => columnLabel(scope, name) !== name));
}

export const perPatientInWords = ({ take, from, to }: PerPatient = {}) => [
  ...(take ? [words.takes[take]] : []),
  ...(from !== undefined || to !== undefined ? [words.daysAround(from, to)] : []),
];

const midSentence = (text: string) => text.charAt(0).toLowerCase() + text.slice(1);

/** Such as "HbA1c: share outside the reference range by hospital and quarter, last 24 months". */
export function titleOf(asked: Question, scope: Scope, most = MAX_TITLE): string {
  const { filters, measures, groups, each, afterwards = [] } = completed(asked, scope.table);
  const keys = groups.map(({ column, by }) => {
    const code = codeOf(scope, column);
    if (by) return words.steps[by];
    return code === "_source" ? words.hospital : code === "_period" ? midSentence(t.ask.deliveryMonth) : code;
  });

  const what = words.list(
    unique(
      measures.map((measure) =>
        midSentence(relatedLabel(scope, measure, relatedOf(scope, measure, groups), words.stepOf)),
      ),
    ),
  );
  const grouped = what ? words.by(what, words.list(keys)) : midSentence(words.valuesOf(words.list(keys)));
  const main = keys.length ? grouped : what || midSentence(words.rowsOf(scope.table.name));

  const test = filters.find((filter) => picksTests(scope, filter));
  const period = filters.find(({ op, or }) => op === "last" && !or);
  const others = filters.filter((f) => f !== test && f !== period).map((filter) => filterInWords(scope, filter));
  // One result of each test goes without saying.
  const per = perColumns(asked, scope).map((column) => columnLabel(scope, column));
  const namesPer = each?.take && per.some((column) => column !== scope.table.measure?.test);
  const title = [
    test ? words.about(valuesInWords(test), main) : sentence(main),
    ...(period ? [recent(period)] : []),
    ...perPatientInWords(each).map((part, i) => (!i && namesPer ? words.takePer(part, per) : part)),
    ...(others.length ? [words.where(words.list(others))] : []),
    ...afterwards.map((filter) => words.ifThen(filterInWords(scope, filter))),
  ].join(", ");

  const letters = [...title];
  return letters.length > most ? `${letters.slice(0, most - 1).join("")}…` : title;
}

export const picksTests = (scope: Scope, { column, op, other, or }: Filter) =>
  !or && codeOf(scope, column) === scope.table.measure?.test && (op === "oneOf" || op === "is") && other === undefined;
