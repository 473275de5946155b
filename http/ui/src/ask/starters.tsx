import { ChartArea, ChartColumn, ChartNoAxesCombined, Grid3x3, ListOrdered, Users } from "lucide";
import type { Remedies, Remedy } from "../charts/warnings";
import { words } from "../text/ask";
import { warningText } from "../text/names";
import { Icon } from "../widgets/icon";
import { filterOn } from "./filter";
import { usesResults } from "./query";
import {
  addsUpLimits,
  codeOf,
  countRows,
  fieldOf,
  type Filter,
  hasRange,
  isComplete,
  LIMIT_COUNTS,
  namesOf,
  type Question,
  type Scope,
  timeColumn,
} from "./question";
import { perColumns } from "./take";
import { columnLabel, picksTests } from "./words";

interface Props {
  scope: Scope;
  question: Question;
  onChange(question: Question): void;
}

const ICONS = {
  abnormal: ChartNoAxesCombined,
  ranking: ListOrdered,
  spread: ChartArea,
  distribution: ChartColumn,
  patients: Users,
  volume: Grid3x3,
};

export const hasStarters = (scope: Scope) => !!scope.table.measure && !!timeColumn(scope);

/** The usual questions about a table of results. They keep the filters, and ask for a test if there is none. */
export function Starters({ scope, question, onChange, inMenu }: Props & { inMenu?: boolean }) {
  const { measure } = scope.table;
  const time = timeColumn(scope);
  if (!measure || !time) return null;

  const test = question.filters.some((f) => picksTests(scope, f)) ? [] : [filterOn(scope, measure.test)];
  const recent: Filter[] = question.filters.some(({ column }) => column === time)
    ? []
    : [{ column: time, op: "last", last: { count: 24, step: "month" } }];
  const hospital = { column: namesOf(scope, "_source") ?? "_source" };
  const base = {
    names: question.names,
    standard: question.standard,
    cohort: question.cohort,
    computed: question.computed,
    each: question.each,
    afterwards: question.afterwards,
    filters: [...test, ...question.filters, ...recent],
  };

  const starters: Record<keyof typeof words.starters, Question | false> = {
    abnormal: hasRange(scope.table) && {
      ...base,
      measures: [{ fn: "share", column: "", where: [{ column: measure.value, op: "outside" }] }],
      groups: [hospital, { column: time, by: "quarter" }],
    },
    ranking: hasRange(scope.table) && {
      ...base,
      measures: [{ fn: "share", column: "", where: [{ column: measure.value, op: "outside" }] }],
      groups: [hospital],
      sort: "percent_outside_range",
      descending: true,
    },
    spread: { ...base, measures: [{ fn: "spread", column: measure.value }], groups: [{ column: time, by: "month" }] },
    distribution: { ...base, measures: [countRows], groups: [{ column: measure.value, width: "auto" }] },
    patients: !!scope.table.subject && { ...base, measures: [{ fn: "patients", column: "" }], groups: [hospital] },
    volume: { ...base, measures: [countRows], groups: [hospital, { column: time, by: "month" }] },
  };
  const buttons = (Object.keys(starters) as (keyof typeof starters)[]).map((key) => {
    const [starter, [name, about]] = [starters[key], words.starters[key]];
    if (!starter) return null;
    const button = (
      <button type="button" onClick={() => onChange(starter)}>
        {inMenu && <Icon of={ICONS[key]} />}
        {name}
      </button>
    );
    return inMenu ? (
      button
    ) : (
      <div class="card">
        <Icon of={ICONS[key]} />
        {button}
        <small class="muted">{about}</small>
      </div>
    );
  });
  if (inMenu) return <>{buttons}</>;
  return (
    <section class="stack no-print" aria-label={words.startWith}>
      <h2 class="muted">{words.startWith}</h2>
      <div class="starters">{buttons}</div>
    </section>
  );
}

/** Returns the filter on tests that is still empty, if the answer would say little about all tests together. */
export function unchosenTest(question: Question, scope: Scope): Filter | undefined {
  const tests = question.filters.filter((filter) => picksTests(scope, filter));
  const needsOne = usesResults(question, scope) || question.measures.some(({ fn }) => fn === "share");
  return needsOne && !tests.some((filter) => isComplete(filter, scope.table)) ? tests[0] : undefined;
}

/** The changes to a question that answer the server's warnings. */
export function remediesFor({ scope, question, onChange }: Props): Remedies {
  const { measure, standard, subject } = scope.table;
  const offer = (label: string, changes: Partial<Question>): Remedy => [
    label,
    () => onChange({ ...question, ...changes }),
  ];
  const apart = (label: string, column = "") =>
    !!fieldOf(scope, column) &&
    question.measures.length > 0 &&
    offer(label, { groups: [...question.groups, { column }] });
  const odd = (suffix: string) => {
    const used = [...question.measures, ...question.groups, ...question.filters].map(({ column }) => column);
    const column = [...used, measure?.value].map((name) => name + suffix).find((name) => fieldOf(scope, name));
    return [apart(warningText.showApart, column)]; // leaving them out would bias the rest
  };
  const undecided = question.measures.filter((each) => !each.limits && addsUpLimits(scope, each));
  const counting = LIMIT_COUNTS.map((limits) =>
    offer(words.countLimits(words.limitCounts[limits]), {
      measures: question.measures.map((each) => (undecided.includes(each) ? { ...each, limits } : each)),
    }),
  );
  return {
    "mixed-units": [
      standard && !question.standard && offer(warningText.useStandard, { standard: true }),
      apart(warningText.eachUnit, measure?.unit),
    ],
    "limits-as-values": [...(undecided.length ? counting : []), ...odd("__comparator")],
    "words-as-null": odd("__text"),
    "bare-identifier": [subject && apart(warningText.countPatients, "_source")],
  };
}

/** Offers a row of each value of the groupings in which tied rows differ, so that no group loses its rows. */
export function tieRemedies({ scope, question, onChange }: Props, differing: string[]): Remedy[] {
  const grouped = question.groups.filter(({ by, width }) => !by && !width).map(({ column }) => codeOf(scope, column));
  const per = perColumns(question, scope);
  return differing
    .filter((column) => grouped.includes(column))
    .map((column) => [
      words.takeOnePer(columnLabel(scope, column)),
      () => onChange({ ...question, each: { ...question.each, per: [...per, column] } }),
    ]);
}
