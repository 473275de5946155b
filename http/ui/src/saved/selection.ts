// What is chosen in the filter bar lives in the URL:
//
//   hospital=H1   hospital=["H1","H2"]   period=2025-01..2025-06   by.ward=3   by.age=65..
//
// A name with "by." filters by a column for which the dashboard has no filter.

import type { DashboardCard, DashboardFilter } from "../api/dashboard";
import type { Params } from "../api/http";
import type { QueryFilter } from "../api/types";
import { sentence } from "../lib/format";
import type { Cell } from "../lib/values";
import { startOfDay } from "../lib/zone";
import { valueLabel } from "../names/values";
import { words } from "../text/dashboards";

export const EXTRA = "by.";
const DOTS = "..";

/** A filter with its choice: values, or the two bounds of a range, of which "" is none. */
export type Chosen = DashboardFilter & {
  choice: Cell[];
  /** The time zone in which the days of a range of times begin. */
  zone?: string;
  /** It needs one value and took the commonest, but there are others. */
  narrows?: boolean;
};

export const isExtra = ({ name }: DashboardFilter) => name.startsWith(EXTRA);

export const columnTitle = (column: string) => words.columns.get(column) ?? sentence(column.replaceAll("_", " "));

export const labelOf = (filter: DashboardFilter) =>
  filter.label || columnTitle(isExtra(filter) ? filter.column : filter.name);

export const restricts = ({ kind, choice }: Chosen) => (kind === "range" ? choice.some(Boolean) : choice.length > 0);

export function encodeChoice(kind: DashboardFilter["kind"], choice: Cell[]): string {
  if (kind === "range") return `${choice[0] ?? ""}${DOTS}${choice[1] ?? ""}`;
  const [only] = choice;
  return choice.length === 1 && only && !only.startsWith("[") && !only.includes(DOTS) ? only : JSON.stringify(choice);
}

function decodeChoice(kind: DashboardFilter["kind"], text: string): Cell[] {
  if (kind === "range") {
    const at = text.indexOf(DOTS);
    return at < 0 ? [text, text] : [text.slice(0, at), text.slice(at + DOTS.length)];
  }

  let values: Cell[] = text ? [text] : [];
  try {
    if (text.startsWith("[")) values = JSON.parse(text).map((value: unknown) => (value === null ? null : `${value}`));
  } catch {
    // It is one value that begins with a bracket.
  }
  return kind === "one" ? values.slice(0, 1) : values;
}

/** Returns the dashboard's filters, and then those that the reader has added. */
export function chosenIn(filters: DashboardFilter[], params: Params): Chosen[] {
  const extras = Object.entries(params)
    .filter(([name]) => name.startsWith(EXTRA))
    .map(([name, text]): DashboardFilter => {
      const isRange = `${text}`.includes(DOTS) && !`${text}`.startsWith("[");
      return { name, column: name.slice(EXTRA.length), kind: isRange ? "range" : "values" };
    });

  return [...filters, ...extras].map((filter) => {
    const text = Object.hasOwn(params, filter.name) ? params[filter.name] : undefined;
    return { ...filter, choice: text === undefined ? (filter.default ?? []) : decodeChoice(filter.kind, `${text}`) };
  });
}

/** Returns the changes to the URL for a new choice. Another test has other units, so those choices start afresh. */
export function choose(all: Chosen[], filter: DashboardFilter, choice: Cell[]): Params {
  const plain = !restricts({ ...filter, choice }) && !isExtra(filter) && !filter.default?.length;
  const later = filter.kind === "one" ? all.slice(all.findIndex(({ name }) => name === filter.name) + 1) : [];
  return {
    ...Object.fromEntries(later.filter(({ kind }) => kind === "one").map(({ name }) => [name, undefined])),
    [filter.name]: plain ? undefined : encodeChoice(filter.kind, choice),
  };
}

function boundsOf({ choice: [from, to], zone }: Chosen) {
  const isDay = (bound: Cell) =>
    zone && /^[12]\d{3}-\d\d-\d\d$/.test(bound ?? "") && Number.isFinite(Date.parse(bound!));
  const spell = (ms: number) => new Date(ms).toISOString().slice(0, 19).replace("T", " ");
  return {
    from: isDay(from) ? spell(startOfDay(from!, zone!)) : from,
    to: isDay(to) ? `${spell(startOfDay(to!, zone!, 1) - 1)}.999999` : to,
  };
}

export function toQueryFilter(filter: Chosen): QueryFilter {
  const { name, column, kind, choice } = filter;
  const condition = kind === "range" ? boundsOf(filter) : { values: choice };
  return { name, column, table: filter.only_table ? filter.table : undefined, ...condition };
}

export const ignores = (card: DashboardCard, { name }: DashboardFilter) => !!card.ignores?.includes(name);

/** A filter in which nothing is chosen matters only to a card that may name it as a parameter. */
export const filtersFor = (card: DashboardCard, all: Chosen[]): QueryFilter[] =>
  all
    .filter((filter) => !ignores(card, filter) && (restricts(filter) || card.sql?.includes(`:${filter.name}`)))
    .map((filter) => toQueryFilter(card.sql?.includes(`:${filter.name}`) ? { ...filter, zone: undefined } : filter));

export function choiceInWords(filter: Chosen, label: (value: Cell) => string = valueLabel): string {
  const [first, second] = filter.choice;
  if (!restricts(filter)) return filter.kind === "one" ? "…" : words.all;
  if (filter.kind === "range") return words.between(first ?? "", second ?? "");
  return filter.choice.length > 3
    ? words.several(label(first), filter.choice.length - 1)
    : filter.choice.map((value) => label(value)).join(", ");
}
