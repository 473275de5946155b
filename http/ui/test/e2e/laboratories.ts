// Three hospitals' results of the last 27 months, random questions about them, and their answers by a plain model.
//
// B measures no potassium at all, and A none in one month: those are true zeros. C has not delivered one month, and
// reports glucose in another unit. One patient has opted out. Days are those of Tokyo.

import type { Filter, Group, Measure, Question } from "../../src/ask/question";
import { addMonths } from "../../src/lib/format";
import { groupBy, range, unique } from "../../src/lib/lists";
import { randomFrom } from "../random";

export const { below, pick } = randomFrom(Number(process.env.ASSAY_E2E_SEED ?? 128));

export const ZONE = "Asia/Tokyo";
export const HOSPITALS: Record<string, string> = { A: "Alder", B: "Birch", C: "Cedar" };
const THIS_MONTH = new Date().toLocaleDateString("sv", { timeZone: ZONE }).slice(0, 7);
export const MONTHS = range(27).map((i) => addMonths(THIS_MONTH, i - 27));
export const [MISSING, WITHOUT_POTASSIUM] = [MONTHS[22], MONTHS[24]];

export interface Result {
  source: string;
  month: string;
  patient: string;
  day: string;
  test: string;
  value: number;
  unit: string;
}

export const SLOTS = Object.keys(HOSPITALS)
  .flatMap((source) => MONTHS.map((month) => ({ source, month })))
  .filter(({ source, month }) => source !== "C" || month !== MISSING);

export const DELIVERED = SLOTS.flatMap(({ source, month }) =>
  range(16 + below(6)).map((i): Result => {
    const isPotassium = i % 3 === 0 && source !== "B" && (source !== "A" || month !== WITHOUT_POTASSIUM);
    const [test, unit] = isPotassium ? ["K", "mmol/L"] : ["GLU", source === "C" ? "mmol/L" : "mg/dL"];
    const value = unit === "mg/dL" ? 60 + below(2000) / 10 : (30 + below(35)) / 10;
    const day = `${month}-${String(1 + below(28)).padStart(2, "0")}`;
    return { source, month, patient: `P${below(30)}`, day, test, value: Number(value.toFixed(1)), unit };
  }),
);

export const HEADER = "patient,taken,test,value,unit";
/** In UTC, that hour of a month's first day belongs to the month before. */
export const lineOf = (r: Result) => `${r.patient},${r.day} 06:00:00,${r.test},${r.value},${r.unit}`;

export const OPT_OUT = { source: "A", patient: "P7" };
const visible = DELIVERED.filter((r) => r.source !== OPT_OUT.source || r.patient !== OPT_OUT.patient);

const personOf = (r: Result) => `${r.source}/${r.patient}`;
export const COHORT = { criteria: [{ table: "labs", tests: ["GLU"], at_least: 250, unit: "mg/dL" }] };
const members = new Set(visible.filter((r) => r.test === "GLU" && r.value >= 250).map(personOf));

type Key = "hospital" | "month" | "quarter" | "test";

/** A question in the model's terms. Without a figure, it asks for the rows. */
export interface Drawn {
  test?: string;
  /** The first and the last day, and the filter that says so. */
  time?: [from: string, to: string, filter: Filter];
  keys: Key[];
  figure?: "count" | "patients" | "avg" | "max";
  show?: "change" | "yearly_percent";
  completeOnly?: boolean;
  inCohort?: boolean;
}

/** The days of the months from one to another. */
export const monthsAsTime = (from: string, to: string): Drawn["time"] => [
  `${from}-01`,
  `${to}-31`,
  { column: "_period", op: "between", value: from, to },
];

export function drawTime(): Drawn["time"] {
  const [count, first] = [2 + below(12), 13 + below(10)];
  const [from, to] = [`${MONTHS[first]}-${10 + below(10)}`, `${MONTHS[first + 2 + below(3)]}-${10 + below(10)}`];
  const recent: Filter = { column: "taken", op: "last", last: { count, step: "month", complete: true } };
  return pick<Drawn["time"]>([
    [`${MONTHS.at(-count)}-01`, `${MONTHS.at(-1)}-31`, recent],
    [from, to, { column: "taken", op: "between", value: from, to }],
    monthsAsTime(from.slice(0, 7), to.slice(0, 7)),
  ]);
}

export function draw(given: Partial<Drawn> = {}): Drawn {
  const keys =
    given.keys ??
    pick<Key[]>([
      ["hospital"],
      ["month"],
      ["quarter"],
      ["hospital", "quarter"],
      ["hospital", "month"],
      ["hospital", "test"],
    ]);
  const isOverTime = keys.includes("month") || keys.includes("quarter");
  const inCohort = given.inCohort ?? !below(4);
  return {
    test: pick(["K", "K", "GLU", undefined]),
    time: below(4) ? drawTime() : undefined,
    figure: pick(["count", "count", "patients", "avg", "max"] as const),
    show: isOverTime ? pick([undefined, "change", "yearly_percent"] as const) : undefined,
    completeOnly: !below(3),
    ...given,
    keys,
    inCohort,
  };
}

const GROUPS: Record<Key, Group> = {
  hospital: { column: "_source" },
  month: { column: "taken", by: "month" },
  quarter: { column: "taken", by: "quarter" },
  test: { column: "test" },
};

export const isInUnit = ({ figure }: Drawn) => figure === "avg" || figure === "max";

export function questionOf(drawn: Drawn): Question {
  const { test, time, keys, figure, show, inCohort } = drawn;
  const measures: Measure[] = figure ? [{ fn: figure, column: isInUnit(drawn) ? "value" : "", show }] : [];
  return {
    filters: [...(test ? [{ column: "test", op: "oneOf" as const, values: [test] }] : []), ...(time ? [time[2]] : [])],
    measures,
    groups: keys.map((key) => GROUPS[key]),
    cohort: inCohort ? "high" : undefined,
    omitted: figure ? undefined : ["patient", "taken"],
  };
}

/** A figure of results is never one of several tests. */
export const withTestKey = (drawn: Drawn): Drawn =>
  isInUnit(drawn) && !drawn.test && !drawn.keys.includes("test") ? { ...drawn, keys: [...drawn.keys, "test"] } : drawn;

const quarterOf = (month: string) => `${month.slice(0, 4)}-Q${Math.ceil(Number(month.slice(5)) / 3)}`;
const periodOf = ({ keys }: Drawn, month: string) => (keys.includes("quarter") ? quarterOf(month) : month);

/** How many months lie between a period and the one that it is compared with. */
const distanceOf = ({ show, keys }: Drawn) => (show === "yearly_percent" ? 12 : keys.includes("quarter") ? 3 : 1);

/** Tells the months that are shown, and the months and days that are read. */
function windowOf(drawn: Drawn) {
  const [from = "0000", to = "9999"] = drawn.time ?? [];
  if (!drawn.show || !drawn.time) {
    const touches = (month: string) => month >= from.slice(0, 7) && month <= to.slice(0, 7);
    return { shows: touches, reads: touches, readsDay: (day: string) => day >= from && day <= to };
  }
  const [first, last] = [from, to].map((day) => periodOf(drawn, day.slice(0, 7)));
  const shows = (month: string) => periodOf(drawn, month) >= first && periodOf(drawn, month) <= last;
  const reads = (month: string) => shows(month) || shows(addMonths(month, distanceOf(drawn)));
  return { shows, reads, readsDay: (day: string) => reads(day.slice(0, 7)) };
}

function figureOf({ figure }: Drawn, rows: Result[]): number | null {
  const values = rows.map(({ value }) => value);
  if (figure === "count") return rows.length;
  if (figure === "patients") return unique(rows.map(personOf)).length;
  if (!rows.length) return null;
  return figure === "max" ? Math.max(...values) : values.reduce((a, b) => a + b) / values.length;
}

export type Row = (string | number | null)[];

/** Returns the rows of the answer: the keys, the figure, its change, and its unit, as far as the question has them. */
export function answerOf(asked: Drawn, onlyUnit?: string): Row[] {
  const drawn = withTestKey(asked);
  const { shows, reads, readsDay } = windowOf(drawn);
  // A cohort reads all months.
  const dropsCedar = drawn.completeOnly && (reads(MISSING) || drawn.inCohort);
  const isKept = ({ source }: { source: string }) => !dropsCedar || source !== "C";
  const rows = visible
    .filter((r) => isKept(r) && readsDay(r.day) && r.test === (drawn.test ?? r.test) && r.unit === (onlyUnit ?? r.unit))
    .filter((r) => !drawn.inCohort || members.has(personOf(r)));
  if (!drawn.figure) return rows.map((r) => [r.source, r.month, r.test, r.value, r.unit]);

  const keysOf = (source: string, month: string, test: string) =>
    drawn.keys.map((key) => (key === "hospital" ? source : key === "test" ? test : periodOf(drawn, month)));
  const tests = drawn.keys.includes("test") ? unique(rows.map(({ test }) => test)) : [""];
  const found = groupBy(rows, (r) => keysOf(r.source, r.month, r.test).join());
  const delivered = SLOTS.filter((slot) => isKept(slot) && reads(slot.month));
  const cells = groupBy(
    delivered.flatMap((slot) => tests.map((test) => ({ ...slot, test }))),
    ({ source, month, test }) => keysOf(source, month, test).join(),
  );

  const lines = [...cells].flatMap(([key, [cell]]) => {
    const own = found.get(key) ?? [];
    if (!isInUnit(drawn)) return [{ ...cell, key, unit: null, figure: figureOf(drawn, own) }];
    const units = unique(
      (own.length ? own : rows.filter((r) => !cell.test || r.test === cell.test)).map((r) => r.unit),
    );
    return (own.length || units.length === 1 ? units : [null]).map((unit) => {
      const inUnit = own.filter((r) => r.unit === unit);
      return { ...cell, key, unit, figure: figureOf(drawn, inUnit) };
    });
  });

  function changeOf({ source, month, test, unit, figure }: (typeof lines)[0]): number | null {
    const key = keysOf(source, addMonths(month, -distanceOf(drawn)), test).join();
    const earlier = lines.find((line) => line.key === key && line.unit === unit)?.figure ?? null;
    if (figure === null || earlier === null) return null;
    return drawn.show === "change" ? figure - earlier : earlier ? (100 * (figure - earlier)) / earlier : null;
  }
  return lines
    .filter(({ month }) => shows(month))
    .map((line) => [
      ...line.key.split(","),
      line.figure,
      ...(drawn.show ? [changeOf(line)] : []),
      ...(isInUnit(drawn) ? [line.unit] : []),
    ]);
}
