// The small charts of a hospital's comparison.

import { extent } from "../lib/lists";
import { peersText as text } from "../text/research";
import { type Compared, fencesOf, standingOf } from "./standing";

/** Maps the extent of some values onto a span of pixels. */
export function scale(values: number[], from: number, to: number) {
  const [least, most] = extent(values);
  return (v: number) => from + (to - from) * (most > least ? (v - least) / (most - least) : 0.5);
}

/** The fences have the same place in every row, so a hospital that stands apart sticks out of the column. */
export function Position({ cell }: { cell: Compared }) {
  const x = scale(fencesOf(cell), 40, 160);
  const [lower, median, upper] = cell.quartiles.map(x);
  const standing = standingOf(cell);
  const label = standing ? text.standing[standing] : cell.own === undefined ? text.middleHalf : text.usual;
  return (
    <svg class="course mark" width={200} height={24} viewBox="0 0 200 24" role="img" aria-label={label}>
      <polyline points="40,12 160,12" />
      <rect x={lower} y={4} width={upper - lower} height={16} />
      <polyline points={`${median},4 ${median},20`} />
      {cell.own !== undefined && (
        <circle
          cx={Math.min(194, Math.max(6, x(cell.own)))}
          cy={12}
          r={4.5}
          data-flag={standing}
          data-limit={!!cell.own_sign}
        />
      )}
    </svg>
  );
}

/** Draws a figure in each period, oldest first, on the band of the quartiles. A period may lack it. */
export function Trend({ cells }: { cells: (Compared | undefined)[] }) {
  const y = scale(
    cells.flatMap((cell) => (cell ? [...cell.quartiles, cell.own ?? cell.quartiles[1]] : [])),
    28,
    4,
  );
  const width = 132 / cells.length;
  const label = text.trendOf(cells.map((cell) => cell?.own ?? "–").join(", "));
  const points = cells.flatMap((cell, i) =>
    cell?.own === undefined ? [] : [{ cell, cx: (i + 0.5) * width, cy: y(cell.own) }],
  );
  return (
    <svg class="course mark" width={132} height={32} viewBox="0 0 132 32" role="img" aria-label={label}>
      <title>{label}</title>
      {cells.map(
        (cell, i) =>
          cell && <path d={`M${i * width} ${y(cell.quartiles[0])}h${width}V${y(cell.quartiles[2])}h${-width}Z`} />,
      )}
      <polyline points={points.map(({ cx, cy }) => `${cx},${cy}`).join(" ")} />
      {points.map(({ cell, cx, cy }) => (
        <circle cx={cx} cy={cy} r={1.5} data-flag={standingOf(cell)} />
      ))}
    </svg>
  );
}
