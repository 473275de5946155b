import { call, problemOf, readAll, request, v1 } from "./http";
import { fixesColumn } from "./statement";
import type { Table } from "./types";
import { createTitled } from "./version";

export interface DashboardFilter {
  name: string;
  label?: string;
  kind: "values" | "one" | "range";
  column: string;
  table?: string;
  /** A column of the table that says what the values mean. */
  names?: string;
  only_table?: boolean;
  default?: string[];
}

export interface DashboardCard {
  kind: "chart" | "figure" | "table" | "text";
  title?: string;
  text?: string;
  sql?: string;
  params?: Record<string, string>;
  chart?: Record<string, string | undefined>;
  labels?: Record<string, string>;
  /** The screen on which it was made. */
  view?: string;
  ignores?: string[];
  width?: number;
  height?: number;
}

export interface DashboardBody {
  title: string;
  description?: string;
  filters: DashboardFilter[];
  cards: DashboardCard[];
}

export interface Dashboard extends DashboardBody {
  name: string;
  owner?: string;
  updated_at: string;
  editable?: boolean;
  shared_with?: string[];
}

export async function readDashboard(name: string): Promise<Dashboard & { etag: string }> {
  const response = await request("GET", v1`/dashboards/${name}`);
  return { ...(await response.json()), etag: response.headers.get("ETag") ?? "" };
}

/** Fails with definition-changed if the dashboard is no longer the one that has the ETag. */
export const saveDashboard = (name: string, { title, description, filters, cards }: DashboardBody, etag: string) =>
  request("PUT", v1`/dashboards/${name}`, {
    body: { title, description, filters, cards },
    headers: { "If-Match": etag },
  });

const MAX_ATTEMPTS = 20;

export const createDashboard = async ({ title, description, filters, cards }: DashboardBody): Promise<Dashboard> =>
  readDashboard(await createTitled("dashboard", title, { title, description, filters, cards }));

/** Changes the cards of the latest version, whatever others have changed meanwhile. It returns both ETags. */
export async function changeCards(name: string, change: (cards: DashboardCard[]) => DashboardCard[]) {
  for (let attempt = 1; ; attempt++) {
    const latest = await readDashboard(name);
    try {
      const response = await saveDashboard(name, { ...latest, cards: change(latest.cards) }, latest.etag);
      const dashboard: Dashboard = await response.json();
      return { dashboard, before: latest.etag, after: response.headers.get("ETag") ?? "" };
    } catch (error) {
      if (problemOf(error).code !== "definition-changed" || attempt === MAX_ATTEMPTS) throw error;
    }
  }
}

/** The name under which a tab keeps the draft of a dashboard. */
export const draftKey = (name: string) => `dashboard-draft.${name.toLowerCase()}`;

export const firstDashboard = (table: string) => call<Dashboard>("POST", v1`/tables/${table}/dashboard`);

/** The filters of a new dashboard: hospital, period and, if one of its tables knows the column, test. */
export async function usualFilters(used: string[] = []): Promise<DashboardFilter[]> {
  const results = (await readAll<Table>(v1`/tables`)).find(({ name, measure }) => measure && used.includes(name));
  const filters: DashboardFilter[] = [
    { name: "hospital", kind: "values", column: "_source" },
    { name: "period", kind: "range", column: "_period" },
  ];
  if (!results) return filters;
  const { view = results.name, measure = results.measure! } =
    (used.includes(results.standard?.view ?? "") && results.standard) || {};
  return [...filters, { name: "test", kind: "values", column: measure.test, table: view }];
}

/** Reports whether a card chooses for itself what a filter would, be it by a test's code or by its name. */
export function fixes({ sql = "" }: DashboardCard, filter: DashboardFilter, tables: Table[]): boolean {
  const kin = tables.flatMap(({ measure, standard }) => [
    [measure?.test, measure?.name, standard?.measure.test, "code_std"],
    [measure?.unit, standard?.measure.unit, "unit_std"],
  ]);
  const columns = [filter.column, filter.names, ...kin.filter((all) => all.includes(filter.column)).flat()];
  return !sql.includes(`:${filter.name}`) && columns.some((column) => column && fixesColumn(sql, column));
}

/** The filters that a new card starts without: those on what it fixes, and those that always have a value. */
export const exemptions = (card: DashboardCard, filters: DashboardFilter[], tables: Table[]) =>
  filters
    .filter((f) => fixes(card, f, tables) || (f.kind === "one" && !card.sql?.includes(`:${f.name}`)))
    .map(({ name }) => name);
