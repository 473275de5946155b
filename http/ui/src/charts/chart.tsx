import type { Rows } from "../api/arrow";
import { readRows } from "../api/sql";
import type { Column, Query } from "../api/types";
import { isNumeric } from "../lib/values";
import { useLoad } from "../state/load";
import { setParams } from "../state/route";
import { t } from "../text/en";
import { type Choice, Select } from "../widgets/form";
import { Facts } from "../widgets/layout";
import { Await, Notice } from "../widgets/notice";
import { Bars } from "./bars";
import type { ChartOptions, Drawing } from "./drawing";
import { HeatMap } from "./heatmap";
import { Histogram } from "./histogram";
import { Plot } from "./plot";
import { cellLabel, type ChartSpec, figureLabel } from "./spec";

const kinds = [
  { key: "bar", label: t.charts.bars, Draw: Bars, maxRows: 60, axes: "xyz" },
  { key: "line", label: t.charts.line, Draw: Plot, maxRows: 100_000, axes: "xyz" },
  { key: "histogram", label: t.charts.histogram, Draw: Histogram, maxRows: 100_000, axes: "y" },
  { key: "heat", label: t.charts.heatMap, Draw: HeatMap, maxRows: 5000, axes: "xyz" },
  { key: "scatter", label: t.charts.scatter, Draw: Plot, maxRows: 100_000, axes: "xy" },
  { key: "number", label: t.charts.singleNumber, Draw: SingleNumber, maxRows: 1, axes: "" },
];

const kindOf = (spec: ChartSpec) => kinds.find(({ key }) => key === spec.chart) ?? kinds[0];

export function ChartControls({ columns, spec }: { columns: Column[]; spec: ChartSpec }) {
  const all = columns.map(({ name }, i): Choice => [String(i), name]);
  const axis = (name: "x" | "y" | "z", label: string, choices: Choice[]) =>
    kindOf(spec).axes.includes(name) && (
      <Select
        label={label}
        value={String(spec[name])}
        choices={choices}
        onChange={(index) => setParams({ [name]: index })}
      />
    );

  return (
    <div class="row">
      <Select
        label={t.charts.chartType}
        value={spec.chart}
        choices={kinds.map(({ key, label }) => [key, label])}
        onChange={(chart) => setParams({ chart })}
      />
      {axis("y", t.charts.show, all)}
      {axis("x", t.charts.by, all)}
      {columns.length > 2 && axis("z", t.charts.andBy, [["-1", t.charts.nothing], ...all])}
    </div>
  );
}

export function Chart({ query, head, ...options }: ChartOptions & { query: Query; head: Rows }) {
  const { Draw, maxRows, axes } = kindOf(options.spec);
  const wanted = Math.min(maxRows, query.rows);
  const value = useLoad(
    async () => (wanted <= head.rows.length ? head.rows.slice(0, wanted) : (await readRows(query.id, 0, wanted)).rows),
    [query.id, wanted],
  );

  if (!query.rows) return <p class="muted">{t.charts.noRowsMatch}</p>;
  if (axes && !isNumeric(head.columns[options.spec.y].type)) return <Notice tone="info">{t.charts.needsNumber}</Notice>;
  return (
    <>
      {wanted < query.rows && (
        <Notice tone="warn">
          {t.charts.partial(wanted, query.rows)}
          {options.onRank && Draw === Bars && (
            <button class="quiet" onClick={() => options.onRank!(head.columns[options.spec.y].name)}>
              {t.charts.rank}
            </button>
          )}
        </Notice>
      )}
      <Await value={value}>{(rows) => <Draw columns={head.columns} rows={rows} {...options} />}</Await>
    </>
  );
}

function SingleNumber({ columns, rows }: Drawing) {
  return (
    <div class="single">
      <Facts
        large
        items={columns.map(({ name, type }, i) => [name, (isNumeric(type) ? figureLabel : cellLabel)(rows[0][i])])}
      />
    </div>
  );
}
