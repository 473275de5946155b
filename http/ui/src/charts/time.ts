// Finds the calendar in a column: whether its values are years, quarters, months, weeks, days or instants.

import type { Column } from "../api/types";
import { range, unique } from "../lib/lists";
import type { Cell } from "../lib/values";
import { t } from "../text/en";

type Grain = "year" | "quarter" | "month" | "week" | "day" | "instant";

export interface Tick {
  at: number;
  label: string;
}

const DAY_MS = 86_400_000;
const WEEK_MS = 7 * DAY_MS;
const MONTHS_IN = { year: 12, quarter: 3, month: 1 };
const monthName = new Intl.DateTimeFormat(t.locale, { month: "short", timeZone: "UTC" });

const startOfMonth = (months: number) => new Date(0).setUTCFullYear(Math.floor(months / 12), months % 12, 1);
const monthsTo = (ms: number) => new Date(ms).getUTCFullYear() * 12 + new Date(ms).getUTCMonth();
const isoText = (ms: number, length: number) => new Date(ms).toISOString().slice(0, length).replace("T", " ");

/** Week 1 is the week of January 4, and starts on a Monday (ISO 8601). */
function startOfWeek(year: number, week: number): number {
  const fourth = startOfMonth(year * 12) + 3 * DAY_MS;
  return fourth + ((week - 1) * 7 - ((new Date(fourth).getUTCDay() + 6) % 7)) * DAY_MS;
}

/** Returns the start of a period in milliseconds or NaN, and its grain if the spelling tells. */
function parse(cell: string): [ms: number, grain?: Grain] {
  if (/^\d{4}$/.test(cell)) return [startOfMonth(Number(cell) * 12), "year"];
  if (/^\d{4}-\d\d$/.test(cell)) return [Date.parse(cell), "month"];
  if (/^\d{4}-\d\d-\d\d$/.test(cell)) return [Date.parse(cell)];
  if (/^\d{4}-\d\d-\d\d[ T]\d\d:[\d:.]+Z?$/.test(cell)) return [Date.parse(cell.replace(" ", "T").replace(/Z?$/, "Z"))];

  const quarter = /^(\d{4})[- /]?Q([1-4])$/i.exec(cell.replace(/^(Q\d)[- /](\d{4})$/i, "$2$1"));
  if (quarter) return [startOfMonth(Number(quarter[1]) * 12 + (Number(quarter[2]) - 1) * 3), "quarter"];
  const week = /^(\d{4})-?W(\d\d)$/i.exec(cell);
  return week ? [startOfWeek(Number(week[1]), Number(week[2])), "week"] : [NaN];
}

/** Returns when the year, quarter, month, week, day or hour with a label begins and ends. Other labels give NaN. */
export function spanOfLabel(label: string): [from: number, to: number] {
  const [start, grain] = parse(label);
  if (grain === "year" || grain === "quarter" || grain === "month") {
    return [start, startOfMonth(monthsTo(start) + MONTHS_IN[grain])];
  }
  return [start, start + (grain === "week" ? WEEK_MS : label.includes(":") ? DAY_MS / 24 : DAY_MS)];
}

/** Four digits could be a code or a count, so they are years only if the column's name says so. */
export function isTime(cells: Cell[], { name }: Column): boolean {
  const filled = cells.filter((cell) => cell !== null);
  const years = /year|period|^yr?$/i.test(name);
  return filled.length > 0 && filled.every((cell) => Number.isFinite(parse(cell)[0]) && (years || cell.length > 4));
}

/** Dates that all begin a quarter come from DATE_TRUNC('quarter', ...), unless the column is named otherwise. */
function grainOf(cells: string[], name: string): Grain {
  const parsed = cells.map(parse);
  const [spelled, ...others] = unique(parsed.map(([, grain]) => grain));
  if (spelled && !others.length) return spelled;

  const starts = parsed.map(([ms]) => ms);
  if (starts.some((ms) => ms % DAY_MS)) return "instant";
  if (starts.every((ms) => ms === startOfMonth(monthsTo(ms)))) {
    const fitting = (["year", "quarter", "month"] as const).filter((grain) =>
      starts.every((ms) => monthsTo(ms) % MONTHS_IN[grain] === 0),
    );
    const named = fitting.find((grain) => name.toLowerCase().includes(grain));
    if (named || starts.length > 1) return named ?? fitting[0];
  }
  const all = new Set(starts);
  const weekly = starts.every((ms) => (ms - starts[0]) % WEEK_MS === 0) && starts.some((ms) => all.has(ms + WEEK_MS));
  return weekly && starts.length > 2 ? "week" : "day";
}

function periodLabel(months: number, grain: keyof typeof MONTHS_IN): string {
  const year = Math.floor(months / 12);
  if (grain === "year") return String(year);
  return `${grain === "month" ? monthName.format(startOfMonth(months)) : `Q${(months % 12) / 3 + 1}`} ${year}`;
}

/** The multiples of the first stride that has at most `count` of them from low to high. */
function multiples(low: number, high: number, strides: number[], count: number): number[] {
  const between = (stride: number) => Math.floor(high / stride) - Math.ceil(low / stride) + 1;
  const stride = strides.find((each) => between(each) <= count) ?? strides.at(-1)!;
  return range(between(stride)).map((i) => (Math.ceil(low / stride) + i) * stride);
}

const MONTH_STRIDES = [1, 2, 3, 6, 12, 24, 60, 120, 240, 600, 1200, 6000, 12_000, 60_000];
const DAY_STRIDES = [1, 2, 7, 14, 28, 56];
const SECOND_STRIDES = [1, 5, 15, 60, 300, 900, 3600, 10_800, 21_600, 43_200, 86_400];

/** Returns at most `count` ticks between two instants. Dates are ISO, because 2/3 means different days to readers. */
function ticksBetween(from: number, to: number, grain: Grain, count: number): Tick[] {
  const days = (to - from) / DAY_MS;
  const period = grain === "year" || grain === "quarter" ? grain : "month";
  if (grain === period || days > 100) {
    const strides = MONTH_STRIDES.filter((stride) => stride % MONTHS_IN[period] === 0);
    const months = multiples(monthsTo(from - 1) + 1, monthsTo(to), strides, count);
    const unit = grain !== period && months.every((month) => month % 12 === 0) ? "year" : period;
    return months.map((month) => ({ at: startOfMonth(month), label: periodLabel(month, unit) }));
  }
  if (grain !== "instant" || days > 3) {
    const first = Math.ceil(from / DAY_MS) * DAY_MS;
    const strides = DAY_STRIDES.filter((stride) => grain !== "week" || stride >= 7);
    const starts = multiples(0, (to - first) / DAY_MS, strides, count).map((day) => first + day * DAY_MS);
    return starts.map((at) => ({ at, label: isoText(at, 10) }));
  }
  const seconds = multiples(from / 1000, to / 1000, SECOND_STRIDES, Math.ceil(count / 2));
  const length = seconds.some((second) => second % 60) ? 19 : 16;
  return seconds.map((second) => ({ at: second * 1000, label: isoText(second * 1000, length) }));
}

/** Places times so that neighbouring periods are 1 apart, however long they are. Instants count in days. */
export function calendarOf(cells: string[], name: string) {
  const grain = grainOf(cells, name);
  const period = grain === "year" || grain === "quarter" || grain === "month" ? grain : undefined;
  const length = grain === "week" ? WEEK_MS : DAY_MS;
  const toPlace = (ms: number) => (period ? monthsTo(ms) / MONTHS_IN[period] : ms / length);
  const toMs = (at: number) => (period ? startOfMonth(at * MONTHS_IN[period]) : Math.round(at * length));

  return {
    /** Whether every period is expected to have a value. */
    periodic: ["quarter", "month", "week"].includes(grain),
    instants: grain === "instant",
    place: (cell: string) => toPlace(parse(cell)[0]),
    /** The first day of the period at a place. */
    dayAt: (at: number) => isoText(toMs(at), 10),
    /** When a period begins and ends, in milliseconds. */
    span: (cell: string) => [0, 1].map((n) => toMs(toPlace(parse(cell)[0]) + n)),
    label: (cell: string) =>
      period ? periodLabel(monthsTo(parse(cell)[0]), period) : grain === "instant" ? cell : cell.slice(0, 10),
    ticks(low: number, high: number, pixels: number): Tick[] {
      const count = Math.max(2, Math.floor(pixels / (grain === "year" ? 48 : period ? 66 : 84)));
      return ticksBetween(toMs(low), toMs(high), grain, count).map(({ at, label }) => ({ at: toPlace(at), label }));
    },
  };
}

const twoDigits = (n: number) => String(n).padStart(2, "0");

/** The months of the year, the weekdays and the hours of the day, as Ask has the server spell them. */
const CYCLES = [
  "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ").map((name, i) => `${twoDigits(i + 1)} ${name}`),
  "Monday Tuesday Wednesday Thursday Friday Saturday Sunday".split(" ").map((name, i) => `${i + 1} ${name}`),
  range(24).map((hour) => `${twoDigits(hour)}:00`),
];

/** Returns all values of the cycle that some cells are from, so that a line does not lead from March to December. */
export function wholeCycle(cells: Cell[]): Cell[] | undefined {
  const filled = unique(cells).filter((cell) => cell !== null);
  const cycle = filled.length ? CYCLES.find((all) => filled.every((cell) => all.includes(cell))) : undefined;
  return cycle && (cells.includes(null) ? [...cycle, null] : cycle);
}
