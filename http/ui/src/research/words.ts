import { BOUNDS, type Cohort, type Criterion } from "../api/cohorts";
import { filterInWords } from "../ask/words";
import { sentence } from "../lib/format";
import { cohortText as text } from "../text/research";
import { type Entry, testLabel } from "./api";
import { conditionsAsFilters, entryOf, scopeOf } from "./draft";

/** Says all that a criterion asks, since stewards and hospitals decide by these words. */
export function criterionInWords(c: Criterion, entries: Entry[] = []): string {
  const words = text.inWords;
  const tests = c.tests?.map((code) => testLabel(code, entryOf(c, entries))).join(words.or);
  const bounds = BOUNDS.flatMap((bound) =>
    c[bound] === undefined ? [] : words.bounds[bound](`${c[bound]} ${c.unit ?? ""}`.trim()),
  );
  const subject = [
    c.or && words.otherwise,
    c.without && words.no,
    tests ? words.result(tests) : words.row(c.table, c.without),
    bounds.join(words.and) || (c.unit && words.inUnit(c.unit)),
    c.words?.map((word) => `"${word}"`).join(words.or),
  ];
  const conditions = conditionsAsFilters(c).map((filter) => filterInWords(scopeOf(c, entries), filter));
  const parts = [
    [...subject, conditions.length && words.where(conditions)].filter(Boolean).join(" "),
    c.times && c.times > 1 && words.times(c.times),
    c.days_apart && words.apart(c.days_apart),
    c.from && words.from(c.from),
    c.to && words.to(c.to),
    ...(["after", "before"] as const).map((side) => c[side] && words.tie(side, c[side].criterion, c[side].within_days)),
  ];
  const all = parts.filter(Boolean).join(", ");
  return tests && all.startsWith(tests) ? all : sentence(all); // case matters in eGFR
}

/** A numbered line for each criterion, and one for the index event. */
export const cohortInWords = ({ criteria, index }: Cohort, entries?: Entry[]) => [
  ...criteria.map((c, i) => `${i + 1}. ${criterionInWords(c, entries)}`),
  ...(index ? [`${text.index}: ${text.indexChoice(index.criterion, index.last)}`] : []),
];
