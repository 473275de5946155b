import { BOUNDS, type Criterion } from "../api/cohorts";
import { sentence } from "../lib/format";
import { cohortText as text } from "../text/research";
import { type Entry, testLabel } from "./api";

/** Says all that a criterion asks, since stewards and hospitals decide by these words. */
export function criterionInWords(c: Criterion, entries: Entry[] = []): string {
  const words = text.inWords;
  const entry = entries.find(({ table }) => table === c.table);
  const what = c.tests?.map((code) => testLabel(code, entry)).join(words.or);
  const bounds = BOUNDS.flatMap((bound) => (c[bound] === undefined ? [] : `${text.bounds[bound]} ${c[bound]}`));
  const parts = [
    [c.without ? text.haveNot : text.have, what || words.row(c.table), ...bounds, c.unit, c.words?.join(words.or)]
      .filter(Boolean)
      .join(" "),
    ...(c.where ?? []).map(({ column, values }) => `${column} ${values.join(words.or)}`),
    c.times && c.times > 1 && words.times(c.times),
    c.days_apart && words.apart(c.days_apart),
    c.from && words.from(c.from),
    c.to && words.to(c.to),
    ...(["after", "before"] as const).map((side) => c[side] && words.tie(side, c[side].criterion, c[side].within_days)),
  ];
  return sentence(parts.filter(Boolean).join(", "));
}
