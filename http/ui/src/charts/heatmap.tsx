import { extent, unique } from "../lib/lists";
import type { Cell } from "../lib/values";
import { t } from "../text/en";
import { Notice } from "../widgets/notice";
import type { Drawing } from "./drawing";
import { cellLabel, figureLabel, overlaps, toNumber } from "./spec";

const MAX_CELLS = 10_000;

export function HeatMap({ rows, columns, spec }: Drawing) {
  const { x, y, z } = spec;
  const [down, across] = [x, z].map((axis) => unique(rows.map((row) => row[axis])));
  if (z < 0) return <Notice tone="info">{t.charts.needsTwo}</Notice>;
  if (overlaps(rows, spec)) return <Notice tone="info">{t.charts.overlap}</Notice>;
  if (down.length * across.length > MAX_CELLS) return <Notice tone="info">{t.charts.tooManyGroups}</Notice>;

  const cells = new Map(rows.map((row) => [JSON.stringify([row[x], row[z]]), row[y]]));
  const [low, high] = extent(rows.map((row) => toNumber(row[y])).filter(Number.isFinite));
  const heat = (cell: Cell) => 5 + (40 * (toNumber(cell) - low)) / (high - low || 1) || 0;

  return (
    <div class="scroll" tabIndex={0} role="group" aria-label={t.charts.heatMap}>
      <table class="cells heat">
        <thead>
          <tr>
            <th>{columns[x].name}</th>
            {across.map((b) => (
              <th class="number">{cellLabel(b)}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {down.map((a) => (
            <tr>
              <th scope="row">{cellLabel(a)}</th>
              {across.map((b) => {
                const cell = cells.get(JSON.stringify([a, b])) ?? null;
                return (
                  <td class="number" style={{ "--heat": `${heat(cell)}%` }}>
                    {cell && figureLabel(cell)}
                  </td>
                );
              })}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
