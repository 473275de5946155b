import * as Plot from "@observablehq/plot";
import { range } from "../lib/lists";
import { signAt } from "../lib/signs";
import { charts } from "../text/charts";
import { type Axis, slotsOf } from "./axis";
import { binsFor, edgeOf, intervalOf, type Spread } from "./bins";
import {
  domainOf,
  type Extent,
  horizontalAxis,
  plotted,
  type Plotted,
  ROW_PIXELS,
  rowAxis,
  type Size,
  SMALL_TEXT,
  TALL_PIXELS,
  titleMark,
} from "./frame";
import { shortLabel, tickLabels } from "./labels";
import { GREY, HEAT_LEVELS, heatColors, INK, SOFT_INK } from "./palette";
import type { Panel, Scene } from "./scene";
import { clipped, element, widest, widthOf } from "./svg";

const SCALE_PIXELS = 52;
const MAX_DOTTED_CELLS = 30_000;
const MAX_CELL_PIXELS = 110;

/** Divides the values of a measure into classes of colour. Outliers join the first or the last. */
function classesOf({ panels }: Scene, { measure, whole }: Panel) {
  const values = panels
    .filter((panel) => panel.measure === measure)
    .flatMap(({ points }) => points.map((point) => point.values[0]))
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  const spread = [0, 0.02, 0.98, 1].map((share) => values[Math.round(share * (values.length - 1))] ?? 0) as Spread;

  // Round edges add a class or two, so ask for fewer until they fit.
  const tries = range(HEAT_LEVELS).map((i) => binsFor(spread, HEAT_LEVELS - i, whole));
  const bins = tries.find(({ first, last }) => last - first < HEAT_LEVELS)!;
  const count = bins.last - bins.first + 1;
  const edges = tickLabels(
    range(count + 1).map((i) => edgeOf(bins, bins.first + i)),
    measure,
  );
  if (bins.below) edges[0] = charts.less;
  if (bins.above) edges[count] = charts.more;
  const classOf = (value: number) => Math.max(0, Math.min(count - 1, intervalOf(bins, value) - bins.first));
  return { count, edges, colorsOf: (value: number) => heatColors(classOf(value), count) };
}

function colorScale({ count, edges }: ReturnType<typeof classesOf>, title: string, width: number): Element {
  const [start, end] = [widthOf(edges[0]) / 2, widthOf(edges[count]) / 2];
  const each = Math.min(56, (width - start - end) / count);
  const stride = Math.ceil((widest(edges) + 6) / each);
  return element(
    "g",
    { "data-mark": "legend" },
    element("text", { y: 12, fill: INK, "text-anchor": "start", "font-weight": 500 }, clipped(title, width)),
    ...range(count).map((i) =>
      element("rect", { x: start + i * each, y: 18, width: each, height: 10, fill: heatColors(i, count).fill }),
    ),
    ...edges.flatMap((edge, i) =>
      i % stride ? [] : element("text", { x: start + i * each, y: 42, fill: SOFT_INK }, edge),
    ),
  );
}

/** The places without a value. They get a dot, because an empty cell is hard to tell from a pale one. */
function emptySlots({ axis, across }: Scene, filled: Extent[]): [number, number][] {
  const [rows, columns] = [slotsOf(axis), slotsOf(across!)];
  if (rows * columns > MAX_DOTTED_CELLS) return [];
  const slot = ({ low, step }: Axis, at: number) => Math.round((at - low) / step);
  const taken = new Set(filled.map(({ point }) => slot(axis, point.at) * columns + slot(across!, point.series)));
  return range(rows * columns)
    .filter((i) => !taken.has(i))
    .map((i) => [across!.low + (i % columns) * across!.step, axis.low + Math.floor(i / columns) * axis.step]);
}

/** The first grouping makes the rows and the second the columns. */
export function heatMap(scene: Scene, panel: Panel, size: Size): Plotted {
  const { axis } = scene;
  const across = scene.across!;
  const classes = classesOf(scene, panel);
  const [rowCount, columnCount] = [axis, across].map(slotsOf);
  const rowPixels = rowCount > 40 ? 13 : ROW_PIXELS;
  const body = rowCount * rowPixels;

  const rows = rowAxis(axis, size.width, body);
  const room = Math.min(size.width - rows.width, columnCount * MAX_CELL_PIXELS);
  const top = horizontalAxis(across, room - 20, "top");
  const marginRight = Math.max(top.overhang, size.width - rows.width - room);
  const marginLeft = Math.max(rows.width, across.categories ? 0 : top.overhang);
  const cellPixels = (size.width - marginLeft - marginRight) / columnCount;
  const repeated = body > TALL_PIXELS && top.height < 30;
  const [marginTop, marginBottom] = [SCALE_PIXELS + top.height + 16, repeated ? top.height : 2];

  const cells = panel.points.map((point): Extent => ({
    point,
    along: [point.series - across.step / 2, point.series + across.step / 2],
    values: [point.at - axis.step / 2, point.at + axis.step / 2],
  }));
  const filled = cells.filter(({ point }) => Number.isFinite(point.values[0]));
  const empty = emptySlots(scene, filled);
  const colors = ({ point }: Extent) => classes.colorsOf(point.values[0]);
  const figureOf = ({ point }: Extent) =>
    signAt(point.row, panel.measure.sign) + shortLabel(point.row[panel.measure.index], panel.measure);
  const legible = rowPixels === ROW_PIXELS && cellPixels > 20 && widest(filled.map(figureOf)) < cellPixels;

  // The title of the columns is centred above them, unless that of the rows is in its way.
  const rowsTitleEnd = Math.min(widthOf(scene.axisTitle), size.width / 2) + 24 - marginLeft;
  const titleAt = Math.max((room - widthOf(scene.seriesTitle)) / 2, rowsTitleEnd);

  const result = plotted(
    {
      width: size.width,
      height: marginTop + body + marginBottom,
      marginTop,
      marginLeft,
      marginRight,
      marginBottom,
      x: { type: "linear", domain: domainOf(across) },
      y: { type: "linear", domain: domainOf(axis).reverse() },
      color: { type: "identity" },
      marks: [
        top.mark,
        repeated ? horizontalAxis(across, room - 20, "bottom").mark : null,
        rows.mark,
        titleMark(scene.axisTitle, size.width / 2, { frameAnchor: "top-left", dx: -marginLeft, dy: -top.height - 14 }),
        titleMark(scene.seriesTitle, size.width - marginLeft - titleAt, {
          frameAnchor: "top-left",
          dx: titleAt,
          dy: -top.height - 14,
        }),
        Plot.frame({ stroke: GREY, strokeOpacity: 0.4 }),
        Plot.dot(empty, { r: 1, fill: SOFT_INK }),
        Plot.rect(filled, {
          x1: ({ along }: Extent) => along[0],
          x2: ({ along }: Extent) => along[1],
          y1: ({ values }: Extent) => values[0],
          y2: ({ values }: Extent) => values[1],
          fill: (cell: Extent) => colors(cell).fill,
          inset: cellPixels > 8 ? 0.5 : 0,
        }),
        Plot.text(legible ? filled : [], {
          ...SMALL_TEXT,
          x: ({ point }: Extent) => point.series,
          y: ({ point }: Extent) => point.at,
          text: figureOf,
          fill: (cell: Extent) => colors(cell).ink,
        }),
      ],
    },
    true,
    cells,
  );
  result.svg.append(colorScale(classes, panel.valueTitle, size.width));
  return result;
}
