import { extent } from "../lib/lists";
import { t } from "../text/en";
import type { Drawing } from "./drawing";
import { cellLabel, figureLabel, overlaps, toNumber } from "./spec";

/** One bar for each row, from zero, with its value beside it. */
export function Bars({ rows, spec, onPick }: Drawing) {
  const { x, y, z } = spec;
  const ambiguous = overlaps(rows, spec); // then a label needs all other columns
  const labelOf = (row: Drawing["rows"][number]) => row.filter((_, i) => i === x || i === z || (ambiguous && i !== y));

  const values = rows.map((row) => toNumber(row[y])).map((n) => (Number.isFinite(n) ? n : 0));
  const [low, high] = extent([0, ...values]);
  const share = (n: number) => `${(100 * n) / (high - low || 1)}%`;

  return (
    <>
      <div class="bars">
        {rows.map((row, i) => {
          const bar = (
            <>
              <span>{labelOf(row).map(cellLabel).join(" · ")}</span>
              <svg aria-hidden="true">
                <rect x={share(Math.min(0, values[i]) - low)} width={share(Math.abs(values[i]))} height="100%" rx="3" />
              </svg>
              <span class="number" title={cellLabel(row[y])}>
                {figureLabel(row[y])}
              </span>
            </>
          );
          return onPick ? <button onClick={() => onPick(row)}>{bar}</button> : <div>{bar}</div>;
        })}
      </div>
      {onPick && <small class="muted">{t.charts.clickABar}</small>}
    </>
  );
}
