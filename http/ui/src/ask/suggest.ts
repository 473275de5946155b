// The chart that fits a question. The question knows what its columns mean, which a result alone does not say.

import type { Rows } from "../api/arrow";
import { slottedAxis } from "../charts/axis";
import { type ChartSpec, type Kind, MAX_LINES } from "../charts/spec";
import { unique } from "../lib/lists";
import { type Cell, isNumeric } from "../lib/values";
import { words } from "../text/ask";
import { dependsOnUnit, isInUnit } from "./formula";
import type { Output } from "./output";
import { wholePeriodsOf } from "./periods";
import { SPREAD } from "./query";
import { codeOf, CYCLES, type Group, isOneOf, isTime, type Measure, type Question, type Scope } from "./question";
import { isPercent, type Related } from "./related";

/** More bars than this side by side read better as a heat map. */
const MAX_GROUPED_BARS = 4;

const LEVELS = ["avg", "median", "percentile", "min", "max"];

/** A column of the result that is a group or a calculation. */
type Key = { at: number; group: Group; cells: Cell[]; distinct: number };
type Figure = { at: number; measure: Measure; related?: Related };

/** Time runs along the axis, or else bins do. What is `apart` gets a chart for each of its values. */
function arrange(scope: Scope, keys: Key[], apart: Key | undefined, spread: boolean, head: Rows) {
  // By month of the year and by year, each year gets a line across the months.
  const cycle = keys.find(({ group }) => isOneOf(CYCLES, group.by));
  const time = cycle ?? keys.find(({ group }) => isTime(scope, group.column));
  const bins = keys.find(({ group }) => group.width);
  const [x, z, third] = unique([time ?? bins, ...keys]).filter((key) => key && key !== apart);
  const facet = apart ?? third;
  const drawn = (chart: Kind) => ({ chart, x, z, facet });

  if (!keys.length) return drawn("number");
  if (spread && x && x === time) return facet ? drawn("band") : { ...drawn("band"), z: undefined, facet: z };
  if (spread) return drawn("box");
  if (x && x === cycle && !z) return drawn("bar");
  if (x && x === time && x.distinct > 1) {
    return z && z.distinct > MAX_LINES ? { ...drawn("heat"), x: z, z: x } : drawn("line");
  }
  if (x && x === bins) return drawn(!z && slottedAxis(x.cells, head.columns[x.at]) ? "bar" : "line");
  return drawn(z && z.distinct > MAX_GROUPED_BARS ? "heat" : "bar");
}

/** `units` are the table's own, by column. Without a number to draw, the spec leaves the choice to the result. */
export function suggestChart(outputs: Output[], scope: Scope, units: Record<string, string>, head: Rows): ChartSpec {
  const groups = outputs.flatMap((output, at): Key[] => {
    const cells = head.rows.map((row) => row[at]);
    return "group" in output ? [{ at, group: output.group, cells, distinct: unique(cells).length }] : [];
  });
  const figures = outputs.flatMap((output, at): Figure[] =>
    output.role === "measure" && isNumeric(head.columns[at].type)
      ? [{ at, measure: output.measure, related: output.related }]
      : [],
  );
  if (!figures.length) return {};

  // Results in one unit have it on their axis. Those in several get a chart each, and so do different tests.
  const roles = scope.table.measure;
  const unit = groups.find(({ group }) => group.column === roles?.unit);
  const mixed = unit && unit.distinct > 1 ? unit : undefined;
  const keys = groups.filter((key) => key === mixed || outputs[key.at].role !== "unit");
  const results = figures.filter(({ measure }) => measure.fn !== "distinct" && dependsOnUnit(scope, measure.column));
  const measured = results.length > 0 || keys.some(({ group }) => dependsOnUnit(scope, group.column));
  const test = keys.find(({ group, distinct }) => codeOf(scope, group.column) === roles?.test && distinct > 1);
  const apart = measured ? (mixed ?? (keys.length > 1 ? test : undefined)) : undefined;

  function unitOf(column: string): string {
    const own = Object.hasOwn(units, column) ? units[column] : "";
    return unit && isInUnit(scope, column) ? (mixed ? "" : (unit.cells[0] ?? own)) : own;
  }

  // A chart for one unit has no room for a count beside the results.
  const spread = figures.filter(({ measure }) => measure.fn === "spread").slice(0, SPREAD.length);
  const ys = spread.length ? spread : apart && results.length ? results : figures;
  const yUnits = ys.map(({ measure: { fn, column }, related }) => {
    if (isPercent(related?.show)) return "%";
    if (fn === "share") return related ? words.points : "%";
    return fn === "distinct" ? "" : unitOf(column).replaceAll(",", ".");
  });
  const bounds = outputs.findIndex(({ role }) => role === "from");
  const arranged = arrange(scope, keys, apart, spread.length > 0, head);
  const { x, z, facet } = arranged;
  // From zero, the medians of hospitals all look alike. They are no amounts, so they need no bar.
  const isLevel = ({ measure, related }: Figure) => !related && (isOneOf(LEVELS, measure.fn) || bounds > 0);
  const isNamed = x && !x.group.by && !x.group.width && !isTime(scope, x.group.column);
  const chart = arranged.chart === "bar" && isNamed && !z && ys.length === 1 && isLevel(ys[0]) ? "dot" : arranged.chart;
  return {
    chart,
    x: String(x?.at ?? -1),
    y: ys.map(({ at }) => at).join(","),
    z: String(z?.at ?? -1),
    facet: String(facet?.at ?? -1),
    unit: (unique(yUnits).length > 1 ? yUnits.join(",") : yUnits[0]) || undefined,
    scale:
      chart === "line" && ys.some(({ measure, related }) => related || measure.fn === "share") ? "zero" : undefined,
    panels: apart && results.length ? "own" : undefined,
    xtitle: x?.group.width && words.binAxis(x.group.column, unitOf(x.group.column), x.group.width),
    ytitle: spread[0]?.measure.column,
    interval: bounds > 0 ? [ys[0].at, bounds, bounds + 1, bounds + 2].join() : undefined,
  };
}

/** The time that a question's filters leave of the column that it is grouped by. See ChartSpec. */
export function windowOf(question: Question, scope: Scope): string | undefined {
  if (wholePeriodsOf(question, scope)) return undefined;
  const { filters, groups } = question;
  const own = filters.filter(
    (f) => !f.by && !f.or && !f.age_at && groups.some(({ column, by }) => by && column === f.column),
  );
  const { count, step, complete } = own.find(({ last }) => last)?.last ?? {};
  if (step === "month") return complete ? `${-count!}..-1` : `${1 - count!}..0`;

  const range = own.find(({ op, value, to }) => op === "between" && value && to);
  if (range) return `${range.value}..${range.to}`;

  const bound = (inclusive: string, exclusive: string, days: number) => {
    const { op, value = "" } = own.find(({ op }) => op === inclusive || op === exclusive) ?? {};
    return op === exclusive ? (new Date(Date.parse(value) + days * 86_400_000).toJSON()?.slice(0, 10) ?? "") : value;
  };
  const bounds = [bound("min", "above", 1), bound("max", "below", -1)];
  return bounds.some(Boolean) ? bounds.join("..") : undefined;
}
