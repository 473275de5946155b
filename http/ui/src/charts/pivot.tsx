import { unique } from "../lib/lists";
import { signAt } from "../lib/signs";
import type { Cell } from "../lib/values";
import { charts } from "../text/charts";
import { Notice } from "../widgets/notice";
import { ordered } from "./axis";
import type { Data } from "./data";
import { exactLabel, shortLabel, titleWithUnit } from "./labels";
import { overlaps, pickedIn } from "./scene";
import type { Picked } from "./spec";

const MAX_CELLS = 20_000;

/** Undefined stands for all values of a column, which is a total. */
type Key = Cell | undefined;

const keyOf = (cells: Key[]) => JSON.stringify(cells.map((cell) => (cell === undefined ? 0 : cell)));

/** The rows and columns of the table in their order, each with the total last if the server computed any. */
function arrange({ rows, columns, totals = [], layout: { x, z, facet } }: Data) {
  const down = unique([facet, x]).filter((i) => i >= 0 && i !== z);
  const orders = new Map(
    [...down, z]
      .filter((i) => i >= 0)
      .map((i) => [
        i,
        ordered(
          rows.map((row) => row[i]),
          columns[i],
        ),
      ]),
  );
  const ranks = down.map((i) => new Map(orders.get(i)!.values.map((cell, rank) => [cell, rank])));
  const compare = (a: Cell[], b: Cell[]) =>
    ranks.reduce((sign, rank, k) => sign || rank.get(a[k])! - rank.get(b[k])!, 0);

  const heads = rows.map((row) => down.map((i) => row[i]));
  const lines: Key[][] = [...new Map(heads.map((head) => [keyOf(head), head])).values()].sort(compare);
  const across: Key[] = z < 0 ? [undefined] : [...orders.get(z)!.values];
  if (totals.length && down.length) lines.push(down.map(() => undefined));
  if (totals.length && z >= 0) across.push(undefined);

  const found = new Map([...rows, ...totals].map((row) => [keyOf([...down, z].map((i) => row[i])), row]));
  return {
    down,
    lines,
    across,
    rowAt: (line: Key[], key: Key) => found.get(keyOf([...line, key])),
    label: (i: number, key: Key) => (key === undefined ? charts.all : orders.get(i)!.label(key)),
  };
}

export function Pivot({ data, title, onPick }: { data: Data; title: string; onPick?(picked: Picked[]): void }) {
  const { measures, titles, layout } = data;
  const { z, spec } = layout;
  const { down, lines, across, rowAt, label } = arrange(data);
  if (overlaps(data)) return <Notice tone="info">{charts.overlap}</Notice>;
  if (lines.length * across.length * measures.length > MAX_CELLS)
    return <Notice tone="info">{charts.tooManyCells}</Notice>;

  const names = measures.map((m) => titleWithUnit((measures.length === 1 && spec.ytitle) || m.label, m));
  const named = z < 0 || measures.length > 1;
  const corner = down.map((i) => (
    <th scope="col" rowSpan={z >= 0 && named ? 2 : 1}>
      {(i === layout.x && spec.xtitle) || titles[i]}
    </th>
  ));

  let buttons = 0; // Tab stops at the first, and arrow keys lead on from there
  function cellsOf(line: Key[], key: Key) {
    const row = rowAt(line, key);
    const picked = row && onPick ? pickedIn(data, row) : [];
    return measures.map((measure) => {
      if (!row) return <td />;
      const cell = row[measure.index] ?? null;
      const text = cell === null ? "–" : signAt(row, measure.sign) + shortLabel(cell, measure);
      return (
        <td class={row.includes(undefined) ? "number total" : "number"} title={exactLabel(cell, measure)}>
          {picked.length ? (
            <button tabIndex={buttons++ ? -1 : 0} onClick={() => onPick!(picked)}>
              {text}
            </button>
          ) : (
            text
          )}
        </td>
      );
    });
  }

  return (
    <div class="scroll pivot" tabIndex={0} role="group" aria-label={title} onKeyDown={moveFocus}>
      <table class="cells">
        {!named && <caption>{names[0]}</caption>}
        <thead>
          {z >= 0 && (
            <tr>
              {corner}
              {across.map((key) => (
                <th scope="col" class="number" colSpan={measures.length}>
                  {label(z, key)}
                </th>
              ))}
            </tr>
          )}
          {named && (
            <tr>
              {z < 0 && corner}
              {across.flatMap(() =>
                names.map((name) => (
                  <th scope="col" class="number">
                    {name}
                  </th>
                )),
              )}
            </tr>
          )}
        </thead>
        <tbody>
          {lines.map((line) => (
            <tr>
              {down.map((i, k) => (
                <th scope="row" class={line[k] === undefined ? "total" : ""}>
                  {label(i, line[k])}
                </th>
              ))}
              {across.flatMap((key) => cellsOf(line, key))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** Arrow keys lead from one cell's button to the next, over empty cells. */
function moveFocus(event: KeyboardEvent) {
  const cell = (event.target as Element).closest("td");
  const step = { ArrowRight: [1, 0], ArrowLeft: [-1, 0], ArrowDown: [0, 1], ArrowUp: [0, -1] }[event.key];
  if (!cell || !step || event.altKey) return;
  event.preventDefault();

  const { rows } = cell.closest("tbody")!;
  const { sectionRowIndex } = cell.closest("tr")!;
  for (let n = 1; ; n++) {
    const next = rows[sectionRowIndex + n * step[1]]?.cells[cell.cellIndex + n * step[0]];
    const button = next?.querySelector("button");
    if (!next || button) return button?.focus();
  }
}
