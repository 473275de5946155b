// A figure in relation to others of its answer: as a share of their total, a change over time, or a running total.
//
// Each is a window over the rows of the grouped query. A change finds the earlier period by its number in the calendar,
// and not by its place among the rows, so a period that is missing is never replaced by the one before it.

import { isNumeric } from "../lib/values";
import { dependsOnUnit } from "./formula";
import {
  codeOf,
  type Cycle,
  type Group,
  groupName,
  isOneOf,
  type Measure,
  type Scope,
  type Show,
  SHOWS,
  type Step,
  STEPS,
  type TimeGroup,
  typeOf,
} from "./question";

export interface Related {
  show: Show;
  /** The grouping along which it changes or runs. */
  time?: TimeGroup;
  /** The grouping in each of whose values the shares make up 100%. */
  within?: Group;
}

/** The figures of the groups add up to that of all rows. Those of patients do not, since one can be in several. */
export const addsUp = ({ fn }: Measure) => fn === "count" || fn === "matching" || fn === "sum";

export const isPercent = (show?: Show) => show === "share" || show === "change_percent" || show === "yearly_percent";

export const isYearly = (show?: Show) => show === "yearly" || show === "yearly_percent";

export const isChange = (show?: Show) => show === "change" || show === "change_percent" || isYearly(show);

/** The column in which the grouped query has a local time within each row's period. */
export const START = "`_start`";

export function possibleShows(scope: Scope, measure: Measure): Show[] {
  const { fn, column } = measure;
  const isNumber = (fn !== "min" && fn !== "max") || isNumeric(typeOf(scope, column));
  if (fn === "spread" || !isNumber) return [];
  return SHOWS.filter((show) => {
    if (show === "share") return addsUp(measure) || fn === "patients" || fn === "distinct";
    return show !== "running" || addsUp(measure);
  });
}

/** The finest grouping by consecutive periods. */
export const timeGroup = (groups: Group[]) =>
  STEPS.map((step) => groups.find(({ by }) => by === step)).find(Boolean) as Related["time"];

/** Returns how a figure is shown, unless it is shown as itself or the question lacks the grouping for it. */
export function relatedOf(scope: Scope, measure: Measure, groups: Group[]): Related | undefined {
  const { show } = measure;
  if (!isOneOf(possibleShows(scope, measure), show) || !groups.length) return undefined;
  if (show === "share") {
    const canDivide = addsUp(measure) && groups.length > 1;
    return { show, within: canDivide ? groups.find((group) => groupName(group) === measure.within) : undefined };
  }
  const time = timeGroup(groups);
  return time && { show, time };
}

type Numbering = [numberSQL: (time: string) => string, distance: number];

const byYear: Numbering = [(time) => `YEAR(${time})`, 1];
const quarterSQL = (time: string) => `4 * YEAR(${time}) + QUARTER(${time})`;
const monthSQL = (time: string) => `12 * YEAR(${time}) + MONTH(${time})`;
const dateSQL = (time: string) => `10000 * YEAR(${time}) + 100 * MONTH(${time}) + DAY(${time})`;

/** Numbers the periods so that the one before is always the same distance away. */
const consecutive: Record<Step, Numbering> = {
  hour: [(time) => `24 * TO_DAYS(${time}) + HOUR(${time})`, 1],
  day: [(time) => `TO_DAYS(${time})`, 1],
  week: [(time) => `TO_DAYS(${time}) - WEEKDAY(${time})`, 7],
  month: [monthSQL, 1],
  quarter: [quarterSQL, 1],
  year: byYear,
};

/** The same for a year before: 20250301 is 10000 after 20240301. February 29 and week 53 have no such period. */
const yearly: Record<Step, Numbering> = {
  hour: [(time) => `100 * (${dateSQL(time)}) + HOUR(${time})`, 1_000_000],
  day: [dateSQL, 10_000],
  week: [(time) => `YEARWEEK(${time}, 3)`, 100],
  month: [monthSQL, 12],
  quarter: [quarterSQL, 4],
  year: byYear,
};

/** The groupings that follow from a period. A week can lie in two months. */
const IMPLIED: Record<Step, (Step | Cycle)[]> = {
  hour: ["day", "week", "month", "quarter", "year", "month_of_year", "weekday", "hour_of_day"],
  day: ["week", "month", "quarter", "year", "month_of_year", "weekday"],
  week: [],
  month: ["quarter", "year", "month_of_year"],
  quarter: ["year"],
  year: [],
};

/** The rows of the grouped query, over which the windows go. */
export interface Grouped {
  /** Its groupings, with the unit if that is kept apart, and their columns. */
  keys: { group: Group; column: string }[];
  /** The condition for the rows that are shown, if some are only there to be compared with. */
  shown: string;
  /** Returns the query for the figure of all rows, for one that does not add up. */
  total(): string;
}

const partitionSQL = (keys: Grouped["keys"]) =>
  keys.length ? [`PARTITION BY ${keys.map(({ column }) => column).join(", ")}`] : [];

export function relatedSQL(
  scope: Scope,
  measure: Measure,
  { show, time, within }: Related,
  figure: string,
  { keys, shown, total }: Grouped,
): string {
  const sum = `SUM(${shown ? `IF(${shown}, ${figure}, NULL)` : figure})`;
  if (!time) {
    // Sums of different tests or units have no total.
    const { test, name, unit } = scope.table.measure ?? {};
    const isOfResults = measure.fn === "sum" && dependsOnUnit(scope, measure.column);
    const isApart = ({ column }: Group) => isOfResults && [test, name, unit].includes(codeOf(scope, column));
    const apart = keys.filter(({ group }) => group === within || isApart(group));
    const whole = addsUp(measure) ? `${sum} OVER (${partitionSQL(apart).join("")})` : `(\n${total()})`;
    return `100e0 * ${figure} / NULLIF(${whole}, 0)`;
  }

  // January follows December even if the answer is also grouped by year.
  const isImplied = ({ column, by }: Group) =>
    column === time.column && (by ? by === time.by || IMPLIED[time.by].includes(by) : false);
  const series = partitionSQL(keys.filter(({ group }) => !isImplied(group)));
  const [numberSQL, distance] = (isYearly(show) ? yearly : consecutive)[time.by];
  const over = (rest: string) => `OVER (${[...series, `ORDER BY ${numberSQL(START)} ${rest}`].join(" ")})`;
  const ifDated = (sql: string) => `IF(${START} IS NULL, NULL, ${sql})`;
  if (show === "running") return ifDated(`${sum} ${over("NULLS LAST")}`);

  const earlier = `MAX(${figure}) ${over(`RANGE BETWEEN ${distance} PRECEDING AND ${distance} PRECEDING`)}`;
  const change = `${figure} - ${earlier}`;
  return ifDated(isPercent(show) ? `100e0 * (${change}) / NULLIF(ABS(${earlier}), 0)` : change);
}
