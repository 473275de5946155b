// Decides what a chart shows: its panels, series, axes and ranges. Pixels come later, in draw.ts.

import { sentence } from "../lib/format";
import { extent, groupBy, unique } from "../lib/lists";
import { signAt } from "../lib/signs";
import type { Cell } from "../lib/values";
import { charts } from "../text/charts";
import { type Axis, categoryAxis, continuousAxis, ordered, slotsOf, slottedAxis } from "./axis";
import type { Data } from "./data";
import { cellLabel, exactLabel, type Measure, shortLabel, titleWithUnit, toNumber } from "./labels";
import { MAX_COLORS } from "./palette";
import { isRanking, isSpread, type Kind, type Picked } from "./spec";
import { isTime, wholeCycle } from "./time";

/** One mark: a bar, a dot, a box or a cell. */
export interface Point {
  row: Cell[];
  /** Its place on the axis of the grouping. */
  at: number;
  /** Its position in Scene.series or, in a heat map, its place on Scene.across. */
  series: number;
  /** One measure, or the percentiles of a box or band. A value is NaN for NULL. */
  measures: Measure[];
  values: number[];
  /** Another value has the focus. */
  muted: boolean;
  /** The bounds of its confidence interval, and how many values that rests on. */
  interval?: number[];
}

export interface Panel {
  title: string;
  points: Point[];
  /** The axis of the values. */
  measure: Measure;
  valueTitle: string;
  range: [number, number];
  whole: boolean;
}

export interface Scene {
  kind: Kind;
  title: string;
  axis: Axis;
  axisTitle: string;
  /** Whether the grouping runs from left to right, so that bars stand upright. */
  upright: boolean;
  across?: Axis;
  /** The places of the periods that are unfinished. */
  unfinished: number[];
  series: string[];
  seriesTitle: string;
  /** The series that stands out, or -1. */
  focus: number;
  panels: Panel[];
  log: boolean;
  reference: number[];
  /** Whether the numbers of the reference are shares. */
  percent: boolean;
  captions: string[];
  caveats: string[];
  /** Says which mark this is, and its exact values. */
  describe(point: Point): { heading: string; facts: [string, string][] };
  pick(point: Point): Picked[];
}

const MAX_CATEGORIES = 250;
const MAX_HEAT_CATEGORIES = 500;
const MAX_PANELS = 48;
/** Values that are this many times smaller than others vanish on a common axis. */
const DWARFED = 8;

const NO_COLUMN = { name: "", type: "VARCHAR" };
const keyOf = (row: Cell[], columns: number[]) => JSON.stringify(columns.map((i) => row[i]));

/** Reports whether two rows would be drawn in one place, so that one would hide the other. */
export function overlaps({ rows, layout: { x, z, facet } }: Data): boolean {
  return new Set(rows.map((row) => keyOf(row, [x, z, facet]))).size < rows.length;
}

/** The distinct values of a column, in order. Without a column, all rows have the one value undefined. */
function valuesOf({ rows, columns }: Data, i: number) {
  if (i < 0) return { values: [undefined as Cell | undefined], label: () => "" };
  const cells = rows.map((row) => row[i]);
  return ordered(cells, columns[i]);
}

/** Gives each row a place of its own, for bars that colours cannot tell apart. */
function listed(data: Data, parts: number[]): Data {
  const x = data.columns.length;
  const labels = parts.map((i) => valuesOf(data, i).label);
  const names = data.rows.map((row) => parts.map((i, k) => labels[k](row[i])).join(" · "));
  const title = parts.map((i) => data.titles[i]).join(" · ");
  return {
    ...data,
    columns: [...data.columns, NO_COLUMN],
    titles: [...data.titles, title],
    rows: data.rows.map((row, i) => [...row, String(i)]),
    layout: { ...data.layout, x, z: -1 },
    axis: categoryAxis(
      names.slice(0, MAX_CATEGORIES).map((_, i) => String(i)),
      (cell) => names[Number(cell)],
    ),
    caveats: [
      ...data.caveats,
      ...(names.length > MAX_CATEGORIES ? [charts.partial(MAX_CATEGORIES, names.length)] : []),
    ],
  };
}

/** Returns the axis for a column. Names keep the order of the result, unless they have to be looked up. */
function axisFor(data: Data, i: number, caveats: string[]): Axis {
  const { kind } = data.layout;
  if (i < 0) return { ...categoryAxis([""], () => ""), place: () => 0 };

  const column = data.columns[i];
  const cells = data.rows.map((row) => row[i]);
  const flowing = kind === "line" || kind === "band" || kind === "scatter";
  const axis = flowing ? continuousAxis(cells, column) : slottedAxis(cells, column);
  if (axis) return axis;

  const { values, label } = ordered(cells, column);
  // Bands and the parts of the calendar have an order of their own.
  const isSorted = kind === "dot" && !column.hidesCodes && !wholeCycle(cells) && !isTime(values, column);
  // Bars that were sorted by their figure stay a ranking.
  const isRanked = kind === "bar" && data.layout.z < 0 && String(unique(cells)) !== String(values);
  const cycle = !isRanked && wholeCycle(cells);
  if (cycle) return categoryAxis(cycle, label);

  const inOrder = kind === "heat" || data.computed || isTime(values, column) ? values : unique(cells);
  const all = isSorted ? highestFirst(data, i) : inOrder;
  const limit = kind === "heat" ? MAX_HEAT_CATEGORIES : MAX_CATEGORIES;
  if (all.length > limit) caveats.push(charts.partialValues(limit, all.length, data.titles[i]));
  return categoryAxis(all.slice(0, limit), label);
}

/** Orders the values of a column by their first measure. Those without a figure come last. */
function highestFirst({ rows, measures: [{ index }] }: Data, i: number): Cell[] {
  const figure = (row: Cell[]) => (row[index] === null ? -Number.MAX_VALUE : toNumber(row[index]));
  return unique(rows.toSorted((a, b) => figure(b) - figure(a)).map((row) => row[i]));
}

const largest = (values: number[]) => values.reduce((most, n) => (Math.abs(n) > most ? Math.abs(n) : most), 0);

function dwarfs(sizes: number[]): boolean {
  const [low, high] = extent(sizes.filter((size) => size > 0));
  return high > DWARFED * low;
}

/** Reports whether the measures can be the series of one panel. If not, each gets a panel. */
function comparable({ rows, measures, layout }: Data): boolean {
  if (layout.z >= 0 || layout.kind === "heat") return false;
  if (unique(measures.map(({ percent, unit }) => `${percent} ${unit}`)).length > 1) return false;
  if (layout.spec.panels === "own") return layout.facet >= 0;
  const sizes = measures.map(({ index }) => largest(rows.map((row) => toNumber(row[index]))));
  return layout.kind === "stack" || layout.spec.panels === "same" || !dwarfs(sizes);
}

/** The values that the axis of a panel must reach. */
function reach(kind: Kind, points: Point[]): number[] {
  if (kind !== "stack")
    return points.flatMap(({ values, interval = [] }) => [...values, ...interval.slice(0, 2)]).filter(Number.isFinite);
  const stacks = groupBy(points, ({ at, values }) => `${at} ${values[0] < 0}`);
  return [...stacks.values()]
    .map((stack) => stack.reduce((sum, { values }) => sum + (values[0] || 0), 0))
    .map((sum) => Number(sum.toPrecision(13))); // shares must not add up to more than 1
}

/** Bars, counts and shares start at zero. Measured values do not, or their changes would be too small to see. */
function rangeOf({ kind, reference, log, zero, measured }: Scale, values: number[], { percent }: Measure) {
  const whole = values.every(Number.isInteger) && !percent;
  const amounts =
    zero ||
    (percent && kind !== "dot") ||
    ["bar", "stack", "histogram"].includes(kind) ||
    (kind === "line" && whole && !measured);
  const reached = [...values, ...(kind === "histogram" ? [] : reference), ...(amounts && !log ? [0] : [])];
  return { range: extent(reached.length ? reached : [1]), whole };
}

type Scale = Pick<Scene, "kind" | "reference" | "log"> & { zero: boolean; measured: boolean };
type Draft = Omit<Panel, "range" | "whole">;

/** Where the three groupings put a row. */
function placesOf(data: Data, caveats: string[]) {
  const { kind, x, z, facet, spec } = data.layout;
  const axis = data.axis ?? axisFor(data, x, caveats);
  const across = kind === "heat" ? axisFor(data, z, caveats) : undefined;
  const colors = valuesOf(data, across ? -1 : z);
  const positions = new Map(colors.values.map((cell, i) => [cell, i]));
  const wanted = spec.focus !== undefined && !across;
  return {
    axis,
    across,
    colors,
    facets: valuesOf(data, facet),
    seriesOf: (cell: Cell) => across?.place(cell) ?? positions.get(cell)!,
    /** The column that has the value in focus. */
    focused: [z, x].find((i) => wanted && data.rows.some((row) => row[i] === spec.focus)),
  };
}
type Places = ReturnType<typeof placesOf>;

/** Makes every stack 100% high. */
function asShares(draft: Draft): Draft {
  const sums = new Map<number, number>();
  for (const { at, values } of draft.points) sums.set(at, (sums.get(at) ?? 0) + Math.abs(values[0] || 0));
  return {
    ...draft,
    points: draft.points.map((point) => ({ ...point, values: [point.values[0] / sums.get(point.at)!] })),
    measure: { ...draft.measure, percent: true },
    valueTitle: charts.shareOf(draft.valueTitle),
  };
}

/** Returns a panel for each facet, in one list for each measure that needs panels of its own. */
function draftsOf(data: Data, places: Places, together: boolean, caveats: string[]): Draft[][] {
  const { kind, x, z, facet, spec } = data.layout;
  const { axis, facets, focused, seriesOf } = places;
  const sets = isSpread(kind) ? [data.measures] : data.measures.map((measure) => [measure]);
  const bundles = together ? [sets] : sets.map((set) => [set]);

  const byFacet = groupBy(data.rows, (row): Cell | undefined => row[facet]);
  const shown = facets.values.slice(0, Math.ceil(MAX_PANELS / bundles.length));
  if (shown.length < facets.values.length) {
    caveats.push(charts.partialValues(shown.length, facets.values.length, data.titles[facet]));
  }

  const pointOf = (row: Cell[], measures: Measure[]): Point => ({
    row,
    at: axis.place(row[x]),
    series: together ? sets.indexOf(measures) : seriesOf(row[z]),
    measures,
    values: measures.map(({ index }) => toNumber(row[index])),
    muted: focused !== undefined && row[focused] !== spec.focus,
    interval: data.intervals ? data.details.map(({ index }) => toNumber(row[index])) : undefined,
  });

  return bundles.map((bundle) =>
    shown.map((value) => {
      const [measure] = bundle[0];
      const name = bundles.length > 1 ? measure.label : (spec.ytitle ?? subjectOf(data));
      const all = bundle.flatMap((set) => byFacet.get(value)!.map((row) => pointOf(row, set)));
      const points = all.filter(({ at, series }) => Number.isFinite(at + series));
      const draft = { title: facets.label(value as Cell), points, measure, valueTitle: titleWithUnit(name, measure) };
      return showsShares(data) ? asShares(draft) : draft;
    }),
  );
}

const showsShares = ({ layout }: Data) => layout.kind === "stack" && layout.spec.scale === "share";

/** What the values are. Percentiles such as p25_glucose and p75_glucose tell by what their names share. */
function subjectOf({ subject, measures, layout }: Data): string {
  if (subject) return subject;
  if (!isSpread(layout.kind)) return measures.map(({ label }) => label).join(", ");
  const [first, ...others] = measures.map(({ label }) => label.split(" "));
  const common = first.filter((word) =>
    others.every((words) => words.some((each) => sentence(each) === sentence(word))),
  );
  return sentence(common.join(" ").replace(/^(percentile\b ?)?(of\b ?)?/i, "")) || charts.value;
}

function describe(data: Data, { axis, across, colors, facets }: Places, { row, measures, values }: Point) {
  const { kind, x, z, facet } = data.layout;
  const parts = [
    x >= 0 && kind !== "scatter" && axis.label(row[x]),
    z >= 0 && z !== x && (across ?? colors).label(row[z]),
    facet >= 0 && facet !== x && facet !== z && facets.label(row[facet]),
  ];
  const others = kind === "scatter" ? unique([x, ...data.groups.slice(0, 3)]).filter((i) => i >= 0 && i !== z) : [];
  const facts: [string, string][] = [];
  for (const i of others) facts.push([data.titles[i], cellLabel(row[i])]);
  for (const measure of [...measures, ...data.details])
    facts.push([measure.label, signAt(row, measure.sign) + exactLabel(row[measure.index], measure)]);
  if (showsShares(data)) facts.push([charts.share, shortLabel(String(values[0] || 0), { percent: true, unit: "" })]);
  return { heading: parts.filter(Boolean).join(" · "), facts };
}

/** Counts the rows that leave no trace. Elsewhere than in a scatter plot, a NULL value shows as a gap. */
function countUnplaced({ rows, measures, layout: { kind, x, z } }: Data, { axis, across }: Places): number {
  const needed = [!axis.categories && x, across?.categories === false && z, kind === "scatter" && measures[0].index];
  return rows.filter((row) => needed.some((i) => i !== false && row[i] === null)).length;
}

/** Returns the scene, or else a sentence that says why these rows cannot be drawn like this. */
export function sceneOf(given: Data): Scene | string {
  const data = withPlaces(given);
  if (typeof data === "string") return data;
  const { titles, measures } = data;
  const { kind, x, z, facet, spec } = data.layout;
  const [captions, caveats] = [[...data.captions], [...data.caveats]];

  const places = placesOf(data, caveats);
  const { axis, across, colors } = places;
  const together = !isSpread(kind) && measures.length > 1 && comparable(data);
  const drafts = draftsOf(data, places, together, caveats);
  const values = drafts
    .flat()
    .flatMap(({ points }) => points.flatMap((point) => point.values))
    .filter(Number.isFinite);
  if (!values.length) return charts.nothingToDraw;

  const unplaced = countUnplaced(data, places);
  if (unplaced) caveats.push(charts.omitted(unplaced));
  if (data.rows.some((row) => measures.some(({ sign }) => signAt(row, sign)))) captions.push(charts.bounds);
  if (kind === "box") captions.push(boxCaption(measures));
  if (across && values.length < drafts.flat().length * slotsOf(axis) * slotsOf(across))
    captions.push(charts.emptyCells);

  const reference = across || drafts.length > 1 ? [] : referenceIn(spec.ref, drafts[0][0].measure);
  const wantsLog = spec.scale === "log" && (isSpread(kind) || kind === "line" || kind === "scatter");
  const zero = spec.scale === "zero";
  const measured = !!spec.unit; // a count has no unit
  const scale = { kind, reference, zero, measured, log: wantsLog && [...values, ...reference].every((n) => n > 0) };
  if (wantsLog && !scale.log) captions.push(charts.notLogarithmic);

  const panels = drafts.flatMap((some) => {
    const reached = some.map(({ points }) => reach(kind, points));
    const own = !across && (spec.panels ? spec.panels === "own" : !scale.log && dwarfs(reached.map(largest)));
    if (own && some.length > 1) captions.push(charts.ownAxes);
    return some.map((draft, i) => ({ ...draft, ...rangeOf(scale, own ? reached[i] : reached.flat(), draft.measure) }));
  });

  const { unfinished = [], absent = [] } = data.columns[x] ?? {};
  const by = [x, z, facet].filter((i) => i >= 0).map((i) => (i === x && spec.xtitle) || titles[i]);
  return {
    ...scale,
    title:
      kind === "histogram"
        ? charts.title(charts.distribution(by[0]), by.slice(1))
        : charts.title(spec.ytitle ?? subjectOf(data), unique(by)),
    axis,
    axisTitle: spec.xtitle ?? titles[x] ?? "",
    upright: !across && (!axis.categories || !["bar", "dot", "stack", "box"].includes(kind)),
    across,
    unfinished: [...unfinished, ...absent].map(axis.place),
    series: together ? measures.map(({ label }) => label) : colors.values.map((cell) => colors.label(cell as Cell)),
    seriesTitle: titles[z] ?? "",
    focus: z >= 0 && places.focused === z ? places.seriesOf(spec.focus!) : -1,
    panels,
    percent: panels[0].measure.percent,
    captions: unique(captions),
    caveats,
    describe: (point) => describe(data, places, point),
    pick: ({ row }) => pickedIn(data, row),
  };
}

/** Each series gets its own part of a slot, unless no slot has two marks, as when each hospital sends one unit. */
export function marksPerSlot({ series, panels }: Scene): number {
  const isShared = panels.some(({ points }) => new Set(points.map(({ at }) => at)).size < points.length);
  return isShared ? series.length : 1;
}

/** Reads "7", "4, 5.6", "4-5.6" or "10%". */
function referenceIn(text = "", { percent }: Measure): number[] {
  const numbers = [...text.matchAll(/((?<![\d%])-?\d*\.?\d+)(%?)/g)].slice(0, 2);
  return numbers.map(([, digits, sign]) => Number(sign && percent ? `${digits}e-2` : digits)).sort((a, b) => a - b);
}

export const pickedIn = ({ groups, columns }: Data, row: (Cell | undefined)[]): Picked[] =>
  groups
    .filter((i) => row[i] !== undefined)
    .map((i) => ({
      index: i,
      name: columns[i].name,
      value: row[i]!,
      ...(columns[i].names && { label: columns[i].names.get(row[i]!) }),
    }));

/** Makes sure that no mark hides another, or says why that is impossible. */
function withPlaces(data: Data): Data | string {
  const { kind, x, z, facet, labels } = data.layout;
  const crowded = z >= 0 && unique(data.rows.map((row) => row[z])).length > MAX_COLORS;
  const parts = (more: number[]) => unique([x, z, ...more]).filter((i) => i >= 0 && i !== facet);

  if (kind === "heat" && (x < 0 || z < 0)) return charts.needsTwo;
  if (kind === "scatter") return crowded ? { ...data, layout: { ...data.layout, z: -1 } } : data;
  const canList = isRanking(kind) || kind === "box";
  if (overlaps(data)) return canList ? listed(data, parts(labels)) : charts.overlap;
  if (crowded && canList) return listed(data, parts([]));
  return crowded && kind === "band" ? charts.tooManyBands : data;
}

/** A box is the innermost pair of percentiles, and its whiskers are the outermost. */
function boxCaption(measures: Measure[]): string {
  const names = measures.map(({ label }) => label);
  const inner = Math.floor(names.length / 2) - 1;
  const median = names.length % 2 ? names[inner + 1] : "";
  return charts.boxes([names[inner], names.at(-1 - inner)!], median, inner ? [names[0], names.at(-1)!] : undefined);
}
