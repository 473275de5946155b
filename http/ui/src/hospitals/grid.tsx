import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { formatPeriod, isMonth, withName } from "../lib/format";
import { linkTo } from "../state/route";
import { hospitalText as words } from "../text/hospitals";
import { type GridRow, SIGNS, type State, statesOf } from "./cells";

/** As in hospitals.css. */
const ROW_PX = 30;
const HEAD_PX = 44;
const SPARE_ROWS = 4;

const clamp = (n: number, low: number, high: number) => Math.max(low, Math.min(high, n));

/** Groups periods by their year. Those that are not of the calendar have none. */
function yearsOf(periods: string[]): [year: string, length: number][] {
  const years: [string, number][] = [];
  for (const period of periods) {
    const year = /^\d{4}(?=-)/.exec(period)?.[0] ?? "";
    if (years.at(-1)?.[0] === year) years.at(-1)![1]++;
    else years.push([year, 1]);
  }
  return years;
}

const shortName = (period: string) =>
  isMonth(period) ? formatPeriod(period, { month: "narrow" }) : period.replace(/^\d{4}-/, "");

/** Draws only the rows in view. It is one tab stop, within which the arrow keys move. */
export function MonthGrid({ table, periods, rows }: { table: string; periods: string[]; rows: GridRow[] }) {
  const frame = useRef<HTMLDivElement>(null);
  const [topRow, setTopRow] = useState(0);
  const [cursor, setCursor] = useState({ row: 0, column: periods.length - 1 });
  const moved = useRef(false);
  const names = useMemo(() => periods.map((period) => formatPeriod(period)), [periods]);
  const heads = useMemo(() => periods.map(shortName), [periods]);

  const pageRows = Math.ceil(innerHeight / ROW_PX);
  const first = clamp(topRow - SPARE_ROWS, 0, Math.max(0, rows.length - pageRows));
  const end = Math.min(rows.length, first + pageRows + 2 * SPARE_ROWS);
  const stop = { row: clamp(cursor.row, first, end - 1), column: clamp(cursor.column, 0, periods.length - 1) };

  useLayoutEffect(() => frame.current!.scrollTo({ left: frame.current!.scrollWidth }), []);
  useLayoutEffect(() => {
    if (!moved.current) return;
    moved.current = false;
    const cell = frame.current!.querySelector<HTMLElement>("a[tabindex='0']");
    cell?.focus({ preventScroll: true });
    cell?.scrollIntoView({ block: "nearest", inline: "nearest" });
  });

  function move(event: KeyboardEvent) {
    const box = frame.current!;
    const inView = Math.max(1, Math.floor((box.clientHeight - HEAD_PX) / ROW_PX));
    const far = event.ctrlKey || event.metaKey ? rows.length : 0;
    const step = {
      ArrowUp: [-1, 0],
      ArrowDown: [1, 0],
      ArrowLeft: [0, -1],
      ArrowRight: [0, 1],
      PageUp: [-inView, 0],
      PageDown: [inView, 0],
      Home: [-far, -periods.length],
      End: [far, periods.length],
    }[event.key];
    if (!step || event.altKey) return;
    event.preventDefault();

    const row = clamp(stop.row + step[0], 0, rows.length - 1);
    box.scrollTop = clamp(box.scrollTop, (row + 1 - inView) * ROW_PX, row * ROW_PX);
    moved.current = true;
    setTopRow(Math.floor(box.scrollTop / ROW_PX));
    setCursor({ row, column: clamp(stop.column + step[1], 0, periods.length - 1) });
  }

  return (
    <div
      class="months"
      ref={frame}
      onScroll={({ currentTarget }) => setTopRow(Math.floor(currentTarget.scrollTop / ROW_PX))}
    >
      <table role="grid" aria-label={words.grid} aria-rowcount={rows.length + 2} onKeyDown={move}>
        <thead>
          <tr aria-rowindex={1}>
            <th rowSpan={2} scope="col">
              {words.hospital}
            </th>
            {yearsOf(periods).map(([year, length]) =>
              year ? (
                <th colSpan={length} scope="colgroup" class="year">
                  <span class={length > 1 ? "" : "unseen"}>{year}</span>
                </th>
              ) : (
                <td colSpan={length} />
              ),
            )}
          </tr>
          <tr aria-rowindex={2}>
            {heads.map((head, i) => (
              <th scope="col" title={names[i]}>
                {head}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          <Spacer rows={first} />
          {rows.slice(first, end).map((row, offset) => (
            <tr key={row.source} aria-rowindex={first + offset + 3}>
              <RowHead row={row} />
              {periods.map((period, column) => {
                const states = statesOf(row.cells[column]);
                const label = `${withName(row.source, row.name)}, ${names[column]}: ${states.map((s) => words.states[s]).join(", ")}`;
                const place = { row: first + offset, column };
                return (
                  <td class={period.endsWith("-01") ? "january" : undefined}>
                    <a
                      href={linkTo("month", { table, source: row.source, period })}
                      data-state={states.at(-1)}
                      title={label}
                      aria-label={label}
                      tabIndex={place.row === stop.row && column === stop.column ? 0 : -1}
                      onFocus={() => (place.row !== cursor.row || column !== cursor.column) && setCursor(place)}
                    >
                      {SIGNS[states.at(-1)!]}
                    </a>
                  </td>
                );
              })}
            </tr>
          ))}
          <Spacer rows={rows.length - end} />
        </tbody>
      </table>
    </div>
  );
}

/** Takes the place of the rows that are not drawn. */
function Spacer({ rows }: { rows: number }) {
  return (
    <tr aria-hidden="true">
      <td style={{ height: `${rows * ROW_PX}px` }} />
    </tr>
  );
}

function RowHead({ row }: { row: GridRow }) {
  const silent = (row.silent_months ?? 0) > 2 && words.silent(row.silent_months!);
  const note = silent || (row.unlisted && words.unlisted) || (row.missing && words.missing(row.missing)) || "";
  return (
    <th scope="row" title={[row.source, row.name, note].filter(Boolean).join(" · ")}>
      <div>
        <span>
          <b>{row.source}</b> {row.name}
        </span>
        <small>{note}</small>
      </div>
    </th>
  );
}

export function Legend() {
  const states = (Object.keys(SIGNS) as State[]).filter((state) => state !== "none");
  return (
    <ul class="months-legend">
      {states.map((state) => (
        <li>
          <span data-state={state} aria-hidden="true">
            {SIGNS[state]}
          </span>
          {words.states[state]}
        </li>
      ))}
    </ul>
  );
}
