import { Plus } from "lucide";
import type { Rows } from "../api/arrow";
import { isNumeric, isTemporal } from "../lib/values";
import { charts } from "../text/charts";
import { type Choice, Input, Select } from "../widgets/form";
import { Icon } from "../widgets/icon";
import { canCombine, COMBINERS, dataOf, isComputed, SPANS } from "./data";
import { type ChartSpec, isSpread, type Kind, KINDS, layoutOf, withKind, withMeasures } from "./spec";

/** A setting has a comma between the ends of a range, so a typed decimal comma must become a point. */
const withPoints = (typed: string) => typed.replace(/(?<![\d.,])(\d+),(\d+)(?![\d.])/g, "$1.$2");

interface Props {
  head: Rows;
  spec: ChartSpec;
  labels?: Record<string, string>;
  /** Each row is a group's figures already. */
  summarized?: boolean;
  /** Gets the settings that changed. An empty one is back at its default. */
  onChange(changes: ChartSpec): void;
}

export function ChartControls({ head, spec, labels, summarized, onChange }: Props) {
  const layout = layoutOf(head, spec);
  const { kind, x, ys, z, facet } = layout;
  const { titles } = dataOf(head, layout, labels);
  const all = titles.map((title, i): Choice => [String(i), title]);
  const numbers = all.filter((_, i) => isNumeric(head.columns[i].type) || ys.includes(i));
  const orNone = (choices: Choice[]): Choice[] => [["-1", charts.nothing], ...choices];

  const select = (key: keyof ChartSpec, label: string, choices: Choice[], value = spec[key] ?? "") => (
    <Select
      key={key}
      label={label}
      value={value}
      choices={choices}
      onChange={(next) => onChange({ [key]: key === "ref" ? withPoints(next) : next })}
    />
  );
  const input = (key: keyof ChartSpec, label: string) => (
    <Input key={key} label={label} value={spec[key]?.trim()} onChange={(next) => onChange({ [key]: next })} />
  );

  const show = (next: number[]) => onChange(withMeasures(layout, next));
  const replace = (k: number, index: string) => show(ys.toSpliced(k, 1, Number(index)).filter((i) => i >= 0));

  const grouped = kind !== "histogram" && kind !== "number";
  const drawn = kind !== "number" && kind !== "pivot";
  const several = grouped && kind !== "heat";
  const unused = numbers.map(([index]) => Number(index)).find((i) => ![...ys, x, z, facet].includes(i));
  const dated = grouped && isComputed(layout) && [x, z, facet].some((i) => isTemporal(head.columns[i]?.type));
  // One figure for each group has no percentiles, unless a further grouping gives several.
  const hasSpread = !summarized || z >= 0 || layoutOf(head, { chart: "box" }).ys.length > 1;
  const fits = (each: Kind) => each === kind || hasSpread || !isSpread(each);
  const formats: Choice[] = [
    ["number", charts.plainNumbers],
    ["percent", charts.percent],
    ...(spec.format?.includes(",") ? [[spec.format, charts.asEachMeasure] as Choice] : []),
  ];

  return (
    <div class="chart-controls no-print">
      <div class="row fields">
        <Select
          label={charts.chartType}
          value={kind}
          choices={KINDS.filter(fits).map((each) => [each, charts.kinds[each]])}
          onChange={(next) => onChange(withKind(head, layout, next as Kind))}
        />
        {kind !== "number" &&
          (kind === "histogram" ? ys.slice(0, 1) : ys).map((index, k) => (
            <Select
              label={k ? charts.andShow(k + 1) : charts.show}
              value={String(index)}
              choices={k ? orNone(numbers) : numbers}
              onChange={(next) => replace(k, next)}
            />
          ))}
        {several && unused !== undefined && (
          <button type="button" class="quiet" onClick={() => show([...ys, unused])}>
            <Icon of={Plus} />
            {isSpread(kind) ? charts.addPercentile : charts.addMeasure}
          </button>
        )}
        {grouped && select("x", charts.by, orNone(all), String(x))}
        {grouped && all.length > 2 && select("z", charts.andBy, orNone(all), String(z))}
        {kind !== "number" &&
          all.length > (grouped ? 2 : 1) &&
          select("facet", drawn ? charts.facet : charts.outerRows, orNone(all), String(facet))}
        {canCombine(kind) &&
          select("combine", charts.combine, [
            ["", charts.asTheyAre],
            ...COMBINERS.map((name): Choice => [name, charts.combiners[name]]),
          ])}
        {dated &&
          select("per", charts.per, [
            ["", charts.automatic],
            ...SPANS.map((span): Choice => [span, charts.spans[span]]),
          ])}
      </div>
      <details>
        <summary>{charts.moreSettings}</summary>
        <div class="row fields">
          {select("format", charts.format, formats, spec.format ?? "number")}
          {input("unit", charts.unit)}
          {kind !== "number" && input("ytitle", charts.valueTitle)}
          {grouped && input("xtitle", charts.groupTitle)}
          {drawn && kind !== "heat" && input("ref", charts.referenceField)}
          {drawn && several && input("focus", charts.focus)}
          {(isSpread(kind) || kind === "line" || kind === "scatter") &&
            select("scale", charts.scale, [
              ["", charts.linear],
              ["zero", charts.fromZero],
              ["log", charts.logarithmic],
            ])}
          {kind === "stack" &&
            select("scale", charts.scale, [
              ["", charts.sums],
              ["share", charts.share],
            ])}
          {drawn &&
            kind !== "heat" &&
            (facet >= 0 || (ys.length > 1 && !isSpread(kind))) &&
            select("panels", charts.panels, [
              ["", charts.automatic],
              ["same", charts.sameAxis],
              ["own", charts.ownAxis],
            ])}
        </div>
      </details>
    </div>
  );
}
