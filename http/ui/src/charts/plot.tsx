import uPlot from "uplot";
import { useEffect, useMemo, useRef } from "preact/hooks";
import type { Cell } from "../lib/values";
import { t } from "../text/en";
import { Notice } from "../widgets/notice";
import { type Drawing, Omitted } from "./drawing";
import { cellLabel, overlaps, toNumber, toSeconds } from "./spec";

// These stand out on both the light and the dark background.
const colors = ["#15919b", "#d9661f", "#8a6fe0", "#3f9b43", "#d6538f", "#3d86e0", "#a8861c", "#7b8794"];
const dashes = [[], [8, 4], [2, 4]];
const HEIGHT = 320;

/** Lays rows out along x, with a series for each value of z. In a scatter plot, rows may share an x. */
function arrange({ rows, columns, spec }: Drawing) {
  const { x, y, z } = spec;
  const scatter = spec.chart === "scatter";
  const time = rows.some((row) => Number.isFinite(toSeconds(row[x])));
  const place = time ? toSeconds : toNumber;
  const points = rows
    .map((row) => ({ row, at: place(row[x]) }))
    .filter(({ row, at }) => Number.isFinite(at + toNumber(row[y])))
    .sort((a, b) => a.at - b.at);

  const labels: Cell[] = [];
  const series = new Map<Cell, Cell[]>();
  for (const { row } of points) {
    if (scatter || labels.at(-1) !== row[x]) labels.push(row[x]);
    const name = scatter || z < 0 ? columns[y].name : row[z];
    if (!series.has(name)) series.set(name, []);
    series.get(name)![labels.length - 1] = row[y];
  }
  return {
    scatter,
    time,
    labels,
    places: labels.map(place),
    series: [...series],
    omitted: rows.length - points.length,
  };
}

/** Without a margin, uPlot draws only one of the points that share the last x. */
function padded(_: uPlot, min: number, max: number): uPlot.Range.MinMax {
  const margin = (max - min) / 50 || 1;
  return [min - margin, max + margin];
}

/** ISO dates, because 2/3 means different days to different readers. */
function timeTicks(_: uPlot, seconds: number[]): string[] {
  const length = seconds.every((s) => s % 86_400 === 0) ? 10 : 19;
  return seconds.map((s) => new Date(s * 1000).toISOString().slice(0, length).replace("T", "\n"));
}

function draw(box: HTMLElement, xName: string, { scatter, time, labels, places, series }: ReturnType<typeof arrange>) {
  const grid = { stroke: "#7b879433", width: 1 };
  const axis = { stroke: () => getComputedStyle(box).color, grid, ticks: grid };
  const exact =
    (cells: Cell[]): uPlot.Series.Value =>
    (_plot, _value, _series, i) =>
      cells[i ?? -1] ?? "–";
  const ticks = (_: uPlot, values: number[]) => values.map((n) => String(Number(n.toPrecision(12))));
  const ownLabels: uPlot.Axis = { splits: () => places, values: () => labels };
  const fits = !scatter && labels.join("  ").length * 8 < box.clientWidth;

  const lines = series.map(([name, cells], i): uPlot.Series => {
    const stroke = colors[i % colors.length];
    return {
      label: cellLabel(name),
      value: exact(cells),
      stroke,
      width: 2,
      dash: dashes[Math.floor(i / colors.length)],
      points: { show: true, fill: stroke, size: 5 },
      ...(scatter && { paths: () => null }),
    };
  });

  return new uPlot(
    {
      width: box.clientWidth,
      height: HEIGHT,
      padding: [12, 40, 0, 0],
      scales: { x: { time, range: padded } },
      cursor: { drag: { x: !scatter } },
      tzDate: (seconds) => uPlot.tzDate(new Date(seconds * 1000), "Etc/UTC"),
      axes: [
        { ...axis, ...(fits ? ownLabels : { space: 90, values: time ? timeTicks : ticks }) },
        {
          ...axis,
          values: ticks,
          size: (_, texts) => 24 + 8 * Math.max(2, ...(texts ?? []).map((text) => text.length)),
        },
      ],
      series: [{ label: xName, value: exact(labels) }, ...lines],
    },
    [places, ...series.map(([, cells]) => places.map((_, i) => (cells[i] ? Number(cells[i]) : null)))],
    box,
  );
}

/** Line and scatter charts. This is the only use of uPlot. */
export function Plot(drawing: Drawing) {
  const { rows, columns, spec } = drawing;
  const box = useRef<HTMLDivElement>(null);
  const layout = useMemo(() => arrange(drawing), [rows, JSON.stringify(spec)]);

  useEffect(() => {
    if (!box.current) return;
    const plot = draw(box.current, columns[spec.x].name, layout);
    const observer = new ResizeObserver(([{ contentRect }]) =>
      plot.setSize({ width: contentRect.width, height: HEIGHT }),
    );
    observer.observe(box.current);

    const scheme = matchMedia("(prefers-color-scheme: dark)");
    scheme.onchange = () => plot.redraw(false); // a canvas does not follow the style sheet
    return () => {
      scheme.onchange = null;
      observer.disconnect();
      plot.destroy();
    };
  }, [layout]);

  if (!layout.scatter && overlaps(rows, spec)) return <Notice tone="info">{t.charts.overlap}</Notice>;
  if (layout.series.length > colors.length * dashes.length)
    return <Notice tone="info">{t.charts.tooManyGroups}</Notice>;
  return (
    <>
      <Omitted rows={layout.omitted} />
      {layout.places.length > 0 && (
        <div ref={box} class="plot" role="img" aria-label={t.charts.plot(columns[spec.y].name, columns[spec.x].name)} />
      )}
    </>
  );
}
