import { formatCount } from "../lib/format";
import { t } from "../text/en";
import { List } from "../widgets/list";
import { type Bin, binsOf } from "./bins";
import { type Drawing, Omitted } from "./drawing";
import { toNumber } from "./spec";

export function Histogram({ rows, columns, spec: { y } }: Drawing) {
  const values = rows.map((row) => toNumber(row[y])).filter(Number.isFinite);
  if (!values.length) return <Omitted rows={rows.length} />;

  const bins = binsOf(values);
  const tallest = Math.max(...bins.map((bin) => bin.count));
  const across = (i: number) => `${(100 * i) / bins.length}%`;
  const label = (bin: Bin) => t.charts.bin(bin.from, bin.to);

  return (
    <>
      <Omitted rows={rows.length - values.length} />
      <svg class="histogram" role="img" aria-label={`${t.charts.histogram}: ${columns[y].name}`}>
        {bins.map((bin, i) => {
          const height = (240 * bin.count) / tallest;
          return (
            <g>
              <rect x={across(i)} width={across(0.94)} y={260 - height} height={height}>
                <title>{`${label(bin)}: ${t.rows(bin.count)}`}</title>
              </rect>
              {bin.count === tallest && (
                <text x={across(i)} y="14">
                  {bin.count}
                </text>
              )}
              {i % Math.ceil(bins.length / 8) === 0 && (
                <text x={across(i)} y="278">
                  {bin.from}
                </text>
              )}
            </g>
          );
        })}
      </svg>
      <details>
        <summary>{t.charts.countsAsATable}</summary>
        <List
          label={t.charts.histogram}
          items={bins}
          columns={[
            [columns[y].name, label],
            [t.deliveries.rows, (bin) => formatCount(bin.count)],
          ]}
        />
      </details>
    </>
  );
}
