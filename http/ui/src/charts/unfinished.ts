// A quarter of which two months have arrived looks like a fall. This finds such periods.

import { addMonths } from "../lib/format";
import { extent, range, unique } from "../lib/lists";
import { calendarOf, isTime } from "./time";

/** Which months a table has. A gap is one that a hospital owes, or has skipped. */
export interface Attendance {
  months: string[];
  sources: { source: string; loaded: string[]; gaps: string[] }[];
}

const MAX_MONTHS = 1200;
const MAX_PERIODS = 4000;

const spanOf = (month: string) => [Date.parse(month), Date.parse(addMonths(month, 1))];

export function monthsBetween(first = "", last = ""): string[] {
  const all = [];
  for (let month = first; month && month <= last && all.length < MAX_MONTHS; month = addMonths(month, 1))
    all.push(month);
  return all;
}

/** Reads a chart's `window`: two days, or months counted from the present one. Either may be empty. */
function boundsOf(window: string, now: number): number[] {
  const [from = "", to = ""] = window.split("..");
  const month = (n: number) => Date.parse(addMonths(new Date(now).toISOString().slice(0, 7), n));
  const relative = (text: string) => /^-?\d{1,3}$/.test(text);
  return [
    (relative(from) ? month(Number(from)) : Date.parse(from)) || -Infinity,
    (relative(to)
      ? month(Number(to) + 1)
      : isTime([to], { name: "year", type: "" }) && calendarOf([to], "").span(to)[1]) || Infinity,
  ];
}

/** Returns the periods of a column that are still running, lack a file, or are cut by a window. */
export function unfinishedIn(
  cells: string[],
  name: string,
  { months, sources }: Attendance,
  windows: string[],
  now: number,
): string[] {
  const calendar = calendarOf(cells, name);
  if (calendar.instants) return [];

  const [first, end] = months.length ? [spanOf(months[0])[0], spanOf(months.at(-1)!)[1]] : [NaN, NaN];
  const spans = cells.map(calendar.span);
  // Years of birth do not follow the deliveries.
  const follows = 2 * spans.filter(([from, to]) => to > first && from < end).length >= spans.length;
  const gaps = follows
    ? [[-Infinity, first], [end, Infinity], ...unique(sources.flatMap((each) => each.gaps)).map(spanOf)]
    : [];
  const cuts = [now, ...windows.flatMap((window) => boundsOf(window, now))];

  return cells.filter((_, i) => {
    const [from, to] = spans[i];
    return cuts.some((at) => from < at && at < to) || gaps.some((gap) => gap[0] < to && from < gap[1]);
  });
}

/**
 * Returns the first days of the periods that a column lacks, unless all their files are there and just have no such row.
 * Beyond its ends, these are only the adjoining periods that are owed and for which nothing has arrived: any other may
 * be left out by the statement itself.
 */
export function absentFrom(
  cells: string[],
  name: string,
  { sources }: Attendance,
  windows: string[],
  now: number,
): string[] {
  const { instants, periodic, place, span, dayAt } = calendarOf(cells, name);
  const [low, high] = extent(cells.map(place));
  if (instants || high - low > MAX_PERIODS) return [];

  const touches = (months: string[]) => {
    const spans = unique(months).map(spanOf);
    return (at: number) => {
      const [from, to] = span(dayAt(at));
      return spans.some((month) => month[0] < to && from < month[1]);
    };
  };
  const isOwed = touches(sources.flatMap(({ gaps }) => gaps));
  const hasFile = touches(sources.flatMap(({ loaded }) => loaded));
  const isAsked = (at: number) => {
    const [from, to] = span(dayAt(at));
    return windows.map((window) => boundsOf(window, now)).every((bounds) => bounds[0] < to && from < bounds[1]);
  };
  const adjoins = (at: number) => isOwed(at) && !hasFile(at) && isAsked(at);

  let [first, last] = [low, high];
  while (adjoins(first - 1)) first--;
  while (adjoins(last + 1)) last++;

  const present = new Set(cells.map((cell) => dayAt(place(cell))));
  return range(Math.round(last - first) + 1)
    .map((i) => first + i)
    .filter((at) => (periodic ? isOwed(at) || !hasFile(at) : isOwed(at) && !hasFile(at)))
    .map(dayAt)
    .filter((day) => !present.has(day));
}
