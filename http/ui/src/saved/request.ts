// The request of a card. The server applies a dashboard's filters to every table that a statement reads. That would cut
// the earlier period of a change, hide the hospitals that count zero, and choose other patients for a cohort. So a card
// with such a question takes the filters into the question, and writes its request anew.

import type { DashboardCard } from "../api/dashboard";
import { quoteName, same } from "../api/names";
import { readStored, withChoices } from "../api/statement";
import type { Query, Statement, Table, Warning } from "../api/types";
import { choosesPeriods, wholePeriodsOf } from "../ask/periods";
import { anyOf, completed, type Filter, isTime, type Scope, standardOf, storedName } from "../ask/question";
import { narrowed, reopen, type Reopened } from "../ask/reopen";
import { type Asked, mixesTests, type Request, requestOf } from "../ask/request";
import { checkTies, UNKNOWN_TIES } from "../ask/review";
import { hasZeros } from "../ask/zeros";
import { type AskParams, questionOf, zoneOfCard } from "../results/asked";
import { words as askWords } from "../text/ask";
import { words } from "../text/dashboards";
import { type Chosen, filtersFor, ignores, labelOf, restricts } from "./selection";

/** The code of the warnings about a stored question. */
export const OUTDATED = "outdated-question";

export interface CardRequest extends Partial<Omit<Request, "statement">> {
  statement: Statement;
  /** The periods that the SQL itself chooses for the dashboard, as ChartSpec.window. */
  window?: string;
  /** Finds the warnings that the server cannot know of. */
  check?(query: Query, abort: AbortSignal): Promise<Warning[]>;
}

/** Returns the card's stored statement under the page's filters and choices. */
export const storedStatement = (card: DashboardCard, chosen: Chosen[], page: AskParams): Statement => ({
  ...withChoices(readStored(card.sql!), page),
  params: card.params,
  zone: zoneOfCard(card),
  filters: filtersFor(card, chosen),
  signs: true,
});

/** Returns what a filter of the dashboard says in the terms of a question, if it is on a column of that. */
function asFilters(scope: Scope, { column: stored, table, only_table, kind, choice }: Chosen): Filter[] | undefined {
  const names = ["_period", ...scope.table.columns.map(({ name }) => name)];
  const column = names.find((name) => same(storedName(scope, name), stored));
  const isOfOther = only_table && !same(table ?? "", standardOf(scope)?.view ?? scope.table.name);
  if (!column || isOfOther) return undefined;

  if (kind === "range") {
    return (["min", "max"] as const).flatMap((op, i) => (choice[i] ? { column, op, value: choice[i] } : []));
  }
  if (isTime(scope, column) && column !== "_period") return undefined; // a question compares whole days
  const values = choice.filter((value) => value !== null);
  const listed: Filter[] = values.length ? [{ column, op: "oneOf", values }] : [];
  return [anyOf(choice.includes(null) ? [...listed, { column, op: "empty" }] : listed)];
}

function needsOwnFilters({ question, scope }: Asked): boolean {
  const asked = completed(question, scope.table);
  return !!asked.cohort || hasZeros(asked, scope) || !!wholePeriodsOf(asked, scope);
}

/** The chart of a card names columns by their positions, and its bins by the width that they had. */
function canRewrite(card: DashboardCard, asked: Reopened): boolean {
  if (!asked.isCurrent || asked.question.groups.some(({ width }) => width === "auto")) return false;
  return requestOf(asked).outputs.every(({ name }) => card.sql!.includes(quoteName(name)));
}

/** A question from version 0.6 may mix tests. It does not while the dashboard has chosen one. */
function mixedTests({ question, scope }: Asked, active: Chosen[]): Warning[] {
  const { test = "", name } = scope.table.measure ?? {};
  const isOneTest = ({ column, choice }: Chosen) =>
    [storedName(scope, test), name].includes(column) && choice.length === 1;
  const mixes = mixesTests(question, scope) && !active.some(isOneTest);
  return mixes ? [{ code: OUTDATED, message: askWords.mixesTests }] : [];
}

export async function requestOfCard(
  card: DashboardCard,
  chosen: Chosen[],
  page: AskParams,
  tables: Table[],
  abort: AbortSignal,
): Promise<CardRequest> {
  const stored = storedStatement(card, chosen, page);
  const kept = questionOf(card);
  const reopened = kept && (await reopen(kept, tables, abort).catch(() => undefined));
  if (!reopened) return { statement: stored };

  const active = chosen.filter((filter) => restricts(filter) && !ignores(card, filter));
  const filtersOf = (filter: Chosen) => asFilters(reopened.scope, filter) ?? [];
  const rewrites = needsOwnFilters(reopened) && canRewrite(card, reopened);
  const own = rewrites ? active.filter((filter) => filtersOf(filter).length) : [];
  const asked = await narrowed(reopened, own.flatMap(filtersOf), abort);
  const request = requestOf(asked);

  // Where the SQL has to stay, it is better to show all periods than a change from a part of one.
  const cutsChange = (filter: Chosen) =>
    filtersOf(filter).some((each) => choosesPeriods(asked.question, asked.scope, each));
  const dropped = rewrites ? [] : active.filter(cutsChange);
  const left = chosen.filter((filter) => !own.includes(filter) && !dropped.includes(filter));
  const statement = {
    ...stored,
    ...(rewrites && withChoices(request.statement, page)),
    screenLimit: request.statement.screenLimit,
    filters: filtersFor(card, left),
  };

  async function check(query: Query, abort: AbortSignal): Promise<Warning[]> {
    const unfiltered = dropped.length
      ? [{ code: OUTDATED, message: words.changeUnfiltered(dropped.map(labelOf)) }]
      : [];
    const isUnknown = !!asked.question.each?.take && !reopened!.isCurrent;
    const ties = isUnknown ? [UNKNOWN_TIES] : (await checkTies(asked, [query, statement], abort)).warnings;
    return [...ties, ...mixedTests(asked, active), ...unfiltered];
  }
  const period = own.find((filter) => filter.column === "_period" && filter.kind === "range" && !cutsChange(filter));
  return { ...request, statement, check, window: period?.choice.join("..") };
}
