import { groupBy } from "../lib/lists";
import type { Line } from "./api";

/** Returns the positions of the lines with the lowest and the highest medians of each unit, by rising median. */
export function extremesOf(lines: Line[], most: number): number[] {
  const medians = lines.map(({ unit, median }, position) => ({ unit, median: parseFloat(median ?? ""), position }));
  const rising = medians.filter(({ median }) => !isNaN(median)).sort((a, b) => a.median - b.median);
  return [...groupBy(rising, ({ unit }) => unit).values()]
    .flatMap((ofUnit) => ofUnit.map((line, i) => ({ ...line, fromEnd: Math.min(i, ofUnit.length - 1 - i) })))
    .sort((a, b) => a.fromEnd - b.fromEnd)
    .slice(0, most)
    .sort((a, b) => a.median - b.median)
    .map(({ position }) => position);
}
