import { extent, range } from "../lib/lists";

export interface Bin {
  from: number;
  to: number;
  count: number;
}

const TARGET_BINS = 30;

/** Counts values in bins of a round width. A bin includes its lower edge: 0.3 belongs to 0.3 to 0.4. */
export function binsOf(values: number[]): Bin[] {
  const [low, high] = extent(values);
  const rough = Math.max(high / TARGET_BINS - low / TARGET_BINS, Math.abs(high) * 1e-12);
  const power = low === high && Math.abs(high) < 1e12 ? 0 : Math.floor(Math.log10(rough));
  const factor = [1, 2, 5].find((f) => f * 10 ** power >= rough) ?? 10;

  // Edges are parsed from decimal text, as the values were, because 3 * 0.1 is not 0.3.
  const edge = (i: number) => Number(`${i * factor}e${power}`);
  const indexOf = (value: number) => {
    const nearest = Math.round(value / edge(1));
    return value < edge(nearest) ? nearest - 1 : nearest;
  };

  const start = indexOf(low);
  const bins = range(indexOf(high) - start + 1).map((i) => ({
    from: edge(start + i),
    to: edge(start + i + 1),
    count: 0,
  }));
  for (const value of values) bins[indexOf(value) - start].count++;
  return bins;
}
