// Bars side by side or stacked, dots, histograms, and boxes: the marks that share out a slot of the grouping's axis.

import * as Plot from "@observablehq/plot";
import { formatCount } from "../lib/format";
import { groupBy } from "../lib/lists";
import { signAt } from "../lib/signs";
import { charts } from "../text/charts";
import { slotsOf } from "./axis";
import { channels, colorOf, type Extent, type Marks, ROW_PIXELS, type Size, SMALL_TEXT } from "./frame";
import { shortLabel } from "./labels";
import { GREY, INK, MAX_COLORS, PAPER, SOFT_INK } from "./palette";
import { marksPerSlot, type Panel, type Point, type Scene } from "./scene";
import { widest } from "./svg";

const MAX_BAR_PIXELS = 72;
const COUNTS_FROM_PIXELS = 500;
const MANY_ROWS = 30;

/** Returns the part of its slot that each point gets, when `count` of them stand side by side. */
function sharing(scene: Scene, { width }: Size, count: number) {
  const { step } = scene.axis;
  const natural = scene.kind === "histogram" ? 0.94 : count > 1 ? 0.8 : 0.72;
  const fill = scene.upright ? Math.min(natural, (MAX_BAR_PIXELS * count * slotsOf(scene.axis)) / width) : natural;
  const each = (step * (scene.kind === "histogram" ? natural : fill)) / count;
  return ({ at, series }: Point): [number, number] => {
    const start = at + each * ((count > 1 ? series : 0) - count / 2);
    return [start, start + each];
  };
}

const rowPixels = (scene: Scene, count: number) =>
  count > 1 ? count * 18 + 8 : slotsOf(scene.axis) > MANY_ROWS ? 17 : ROW_PIXELS;

/** A lone mark in a row can be chosen anywhere in that row. */
const reachable = (scene: Scene, count: number) => (extent: Extent) =>
  count > 1 || scene.upright
    ? extent
    : { ...extent, along: [extent.point.at - 0.5, extent.point.at + 0.5] as [number, number] };

function bareFigureOf({ point: { row, measures } }: Extent) {
  const [{ sign, index, unit, percent }] = measures;
  return signAt(row, sign) + shortLabel(row[index], measures[0]) + (unit === "%" && !percent && row[index] ? "%" : "");
}

const countOf = ({ point: { interval } }: Extent) => (interval ? charts.counted(formatCount(interval[2])) : "");

const figureOf = (extent: Extent) => `${bareFigureOf(extent)} ${countOf(extent)}`.trim();

export function bars(scene: Scene, { points }: Panel, size: Size): Marks {
  const count = marksPerSlot(scene);
  const along = sharing(scene, size, count);
  const extents = points.map((point): Extent => ({ point, along: along(point), values: [0, point.values[0] || 0] }));
  const fill = ({ point }: Extent) => (scene.axis.isTail?.(point.at) ? GREY : colorOf(point, scene));

  const labelPixels = Math.min(size.width / 3, widest(extents.slice(0, 500).map(figureOf)) + 8);
  const roomy = scene.kind === "bar" && labelPixels < (0.7 * size.width) / slotsOf(scene.axis) / count;
  const middle = ({ along }: Extent) => (along[0] + along[1]) / 2;
  const end = ({ values, point }: Extent) => Math.max(0, values[1], point.interval?.[1] || 0);
  const intervals = extents.flatMap((extent): Extent[] => {
    const [low, high] = extent.point.interval ?? [];
    return low <= high ? [{ ...extent, along: [middle(extent), middle(extent)], values: [low, high] }] : [];
  });
  const whiskers = intervals.length
    ? Plot.link(intervals, { ...channels(scene), stroke: INK, strokeWidth: 1.5 })
    : null;
  const figures = scene.upright
    ? Plot.text(roomy ? extents : [], { ...SMALL_TEXT, x: middle, y: end, text: figureOf, dy: -7 })
    : Plot.text(extents, { ...SMALL_TEXT, y: middle, x: end, text: figureOf, dx: 5, textAnchor: "start" });

  return {
    marks: [Plot.rect(extents, { ...channels(scene), fill, fillOpacity: whiskers ? 0.6 : 1 }), whiskers, figures],
    extents: extents.map(reachable(scene, count)),
    rowPixels: rowPixels(scene, count),
    labelPixels,
  };
}

/** A dot for each figure, on its confidence interval. In rows, the figures form a column at the right. */
export function sortedDots(scene: Scene, { points }: Panel, size: Size): Marks {
  const count = marksPerSlot(scene);
  const along = sharing(scene, size, count);
  const middle = (point: Point) => (along(point)[0] + along(point)[1]) / 2;
  const stretch = (point: Point, low: number, high: number): Extent => ({
    point,
    along: [middle(point), middle(point)],
    values: [low, high],
  });
  const dots = points.flatMap((point) =>
    Number.isFinite(point.values[0]) ? stretch(point, point.values[0], point.values[0]) : [],
  );
  const intervals = points.flatMap((point) => {
    const [low, high] = point.interval ?? [];
    return low <= high ? stretch(point, low, high) : [];
  });

  const [at, value] = scene.upright ? "xy" : "yx";
  const color = ({ point }: Extent) => colorOf(point, scene);
  const place = { [at]: (d: Extent) => d.along[0] };
  const guides = Plot.ruleY(dots, { ...place, stroke: GREY, strokeOpacity: 0.15 });

  // A narrow chart has no room for the counts. A mark still tells its own.
  const columnOf = (text: (d: Extent) => string) => widest(dots.slice(0, 500).map(text)) + 12;
  const hasCounts = size.width >= COUNTS_FROM_PIXELS;
  const figurePixels = Math.min(size.width / 3, columnOf(bareFigureOf));
  const labelPixels = figurePixels + (hasCounts ? columnOf(countOf) : 0);
  const column = { ...SMALL_TEXT, ...place, frameAnchor: "right", textAnchor: "end" } as const;
  const figures = [
    Plot.text(dots, { ...column, text: bareFigureOf, dx: figurePixels }),
    hasCounts ? Plot.text(dots, { ...column, text: countOf, dx: labelPixels, fill: SOFT_INK }) : null,
  ];
  return {
    marks: [
      scene.upright ? null : [guides, figures],
      Plot.link(intervals, { ...channels(scene), stroke: color, strokeWidth: 2, strokeOpacity: 0.5 }),
      Plot.dot(dots, { ...place, [value]: (d: Extent) => d.values[0], fill: color, r: 4 }),
    ],
    extents: dots.map((dot) => reachable(scene, count)(scene.upright ? dot : { ...dot, along: along(dot.point) })),
    rowPixels: rowPixels(scene, count),
    labelPixels,
  };
}

/** Returns the series of a stack that get a colour. If there are too many, these are the largest. */
export function colouredSeries({ series, panels, focus }: Scene): number[] {
  if (focus >= 0) return [focus];
  const sizes = series.map(() => 0);
  for (const point of panels.flatMap(({ points }) => points)) sizes[point.series] += Math.abs(point.values[0] || 0);
  const largest = [...series.keys()].sort((a, b) => sizes[b] - sizes[a]);
  return largest.slice(0, series.length > MAX_COLORS ? MAX_COLORS - 1 : MAX_COLORS).sort((a, b) => a - b);
}

export function stacks(scene: Scene, { points }: Panel, size: Size): Marks {
  const along = sharing(scene, size, 1);
  const coloured = colouredSeries(scene);
  const rank = ({ series }: Point) => (coloured.includes(series) ? coloured.indexOf(series) : MAX_COLORS + series);

  // Negative values stack downwards, on their own.
  const piles = groupBy(points, ({ at, values }) => `${at} ${values[0] < 0}`);
  const extents = [...piles.values()].flatMap((pile) => {
    let sum = 0;
    return pile
      .sort((a, b) => rank(a) - rank(b))
      .map((point): Extent => ({ point, along: along(point), values: [sum, (sum += point.values[0] || 0)] }));
  });

  const fill = ({ point }: Extent) =>
    rank(point) < MAX_COLORS ? colorOf({ ...point, series: rank(point) }, scene) : GREY;
  const edges = scene.series.length <= 3 * MAX_COLORS && slotsOf(scene.axis) < size.width / 6;
  return {
    marks: [Plot.rect(extents, { ...channels(scene), fill, ...(edges && { stroke: PAPER, strokeWidth: 0.5 }) })],
    extents,
    rowPixels: rowPixels(scene, 1),
  };
}

export function boxes(scene: Scene, { points }: Panel, size: Size): Marks {
  const count = marksPerSlot(scene);
  const along = sharing(scene, size, count);
  const drawn = points.filter(({ values }) => values.every(Number.isFinite));
  const length = drawn[0]?.values.length ?? 0;
  const inner = Math.floor(length / 2) - 1;

  /** Runs from one percentile to another, over a share of the box's thickness. */
  const part = (from: number, to: number, share: number) =>
    drawn.map((point): Extent => {
      const [start, end] = along(point);
      const inset = ((end - start) * (1 - share)) / 2;
      return { point, along: [start + inset, end - inset], values: [point.values.at(from)!, point.values.at(to)!] };
    });

  const color = ({ point }: Extent) => colorOf(point, scene);
  const whiskers =
    inner > 0 ? [...part(0, inner, 0), ...part(-1 - inner, -1, 0), ...part(0, 0, 0.4), ...part(-1, -1, 0.4)] : [];
  const medians = length % 2 ? part(inner + 1, inner + 1, 0.9) : [];
  return {
    marks: [
      Plot.link(whiskers, { ...channels(scene), stroke: color, strokeWidth: 1.25 }),
      Plot.rect(part(inner, -1 - inner, 0.9), { ...channels(scene), fill: color, fillOpacity: 0.35, stroke: color }),
      Plot.link(medians, { ...channels(scene), stroke: INK, strokeWidth: 2 }),
    ],
    extents: part(0, -1, 1).map(reachable(scene, count)),
    rowPixels: rowPixels(scene, count),
  };
}
