import type { Rows } from "../api/arrow";
import type { Params } from "../api/http";
import { formatFigure } from "../lib/format";
import { range } from "../lib/lists";
import { type Cell, isNumeric } from "../lib/values";
import { t } from "../text/en";

/** A kind of chart and the positions of its columns. z is a second grouping, or -1. */
export type ChartSpec = { chart: string; x: number; y: number; z: number };

export const cellLabel = (cell: Cell) => cell ?? t.charts.noValue;

export const figureLabel = (cell: Cell) => formatFigure(cellLabel(cell));

export const toNumber = (cell: Cell) => (cell?.trim() ? Number(cell) : NaN);

/** Reads a month, date or UTC timestamp as seconds since 1970, or NaN. */
export function toSeconds(cell: Cell): number {
  if (!cell || !/^\d{4}-\d\d(-\d\d( [\d:.]+)?)?$/.test(cell)) return NaN;
  return Date.parse(cell.includes(" ") ? cell.replace(" ", "T") + "Z" : cell) / 1000;
}

/** Picks a chart that suits the columns, of which the first `keys` are groups even if they are numbers. */
function suggest({ columns, rows }: Rows, keys: number): ChartSpec {
  const numbers = range(columns.length).filter((i) => i >= keys && isNumeric(columns[i].type));
  const labels = range(columns.length).filter((i) => !numbers.includes(i));
  const time = labels.find((i) => Number.isFinite(toSeconds(rows.at(-1)?.[i] ?? null)));
  const x = time ?? labels[0] ?? 0;
  const axes = { x, y: numbers[0] ?? 0, z: labels.find((i) => i !== x) ?? -1 };

  if (!labels.length && rows.length === 1) return { ...axes, chart: "number" };
  if (!labels.length && numbers.length > 1) return { ...axes, y: 1, chart: "scatter" };
  if (!labels.length || (labels.length > 2 && !keys)) return { ...axes, chart: "histogram" };
  return { ...axes, chart: time !== undefined && rows.length > 1 ? "line" : labels.length === 2 ? "heat" : "bar" };
}

/** Returns the suggested chart, overridden by what the user chose. */
export function chartSpec(data: Rows, chosen: Params, keys = 0): ChartSpec {
  const spec = suggest(data, keys);
  for (const axis of ["x", "y", "z"] as const) {
    const index = Number(chosen[axis]);
    if (data.columns[index] || (axis === "z" && index === -1)) spec[axis] = index;
  }
  return { ...spec, chart: String(chosen.chart ?? spec.chart) };
}

/** Reports whether two rows would be drawn in one place, so that one would hide the other. */
export function overlaps(rows: Cell[][], { x, z }: ChartSpec): boolean {
  return new Set(rows.map((row) => JSON.stringify([row[x], row[z]]))).size < rows.length;
}
