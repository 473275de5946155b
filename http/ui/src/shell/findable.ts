// What the search can find. Each list comes from the API with the user's rights, and is searched in the browser, so
// that a patient's number typed by mistake goes nowhere.

import { hospitalLabel, knownHospitals } from "../api/hospitals";
import { readAll, v1 } from "../api/http";
import { can, createsIn, loadableSources, me } from "../api/me";
import { isStudyCount } from "../api/names";
import type { SavedQuery, Table } from "../api/types";
import { withName } from "../lib/format";
import { type Entry, searchDictionary } from "../research/api";
import { readTables } from "../state/load";
import { linkTo } from "../state/route";
import { searchText } from "../text/search";
import { isOffered } from "./menu";
import { screens } from "./screens";

export type Kind = keyof typeof searchText.kinds;

export interface Findable {
  label: string;
  link: string;
}

/** People also look for a task, without knowing which page has it. */
function pages(): Findable[] {
  const named = [...screens].map(([name, { label }]) => [name, label] as const);
  const offered = [...named, ...searchText.tasks].flatMap(([name, label]) =>
    label && isOffered(name) ? { label, link: linkTo(name) } : [],
  );
  const optOuts = { label: searchText.optOuts, link: linkTo("tables", { table: "opt_outs" }) };
  return createsIn("assay") && me.value.exposure ? [...offered, optOuts] : offered;
}

async function titled(path: string, list: string, screen: string): Promise<Findable[]> {
  const all = isOffered(list) ? await readAll<{ name: string; title?: string }>(path) : [];
  return all.map(({ name, title }) => ({ label: title || name, link: linkTo(screen, { name }) }));
}

async function charts(): Promise<Findable[]> {
  const all = isOffered("charts") ? await readAll<SavedQuery>(v1`/saved`) : [];
  return all.map(({ id, title = "" }) => ({ label: title, link: linkTo("s", { id }) }));
}

const ask = (table: string, question: object) => linkTo("ask", { table, q: JSON.stringify(question) });

function tableOf({ name }: Table): Findable {
  const screen = ["tables", "ask", "deliveries"].find(isOffered) ?? "dictionary";
  return { label: name, link: linkTo(screen, { table: name }) };
}

/** Whoever may read a test gets its distribution. Others get its entry in the dictionary. */
function testsOf({ table, tests, measure, readable, standard }: Entry, namesTable: boolean): Findable[] {
  return tests.map(({ test, names: [name] }) => {
    const filters = [{ column: measure?.test, op: "oneOf", values: [test], labels: [name ?? test] }];
    const question = { filters, groups: [{ column: measure?.value, width: "auto" }], standard };
    return {
      label: withName(test, name) + (namesTable ? ` · ${table}` : ""),
      link: readable && can("select") ? ask(table, question) : linkTo("dictionary", { test }),
    };
  });
}

/** A hospital leads to its deliveries, or for a reader to its results by month, in the table that has most. */
function hospitalsIn(tables: Table[]): Findable[] {
  const delivered = tables
    .filter(({ reference, materialized, attached }) => !reference && !materialized && !attached)
    .toSorted((a, b) => b.deliveries - a.deliveries);
  const table = delivered.find(({ measure }) => measure) ?? delivered[0];
  const own = table && loadableSources(table);
  return knownHospitals.value.flatMap(({ source, name = source }) => {
    const label = hospitalLabel(source);
    if (isOffered("deliveries") && (own?.includes(source) ?? true))
      return { label, link: linkTo("deliveries", { source }) };
    if (isOffered("hospitals")) return { label, link: linkTo("hospitals", { q: source }) };
    const filters = [{ column: "_source", op: "oneOf", values: [source], labels: [name] }];
    return table && can("select") ? { label, link: ask(table.name, { filters, groups: [{ column: "_period" }] }) } : [];
  });
}

/** Starts to read all lists. They arrive one by one, and one that fails leaves the others. */
export function readFindable(): Record<Kind, Promise<Findable[]>> {
  const tables = can("select", "load", "manage", "approve") ? readTables() : Promise.resolve([]);
  const entries = isOffered("dictionary") || can("select") ? searchDictionary() : Promise.resolve([]);
  return {
    page: Promise.resolve(pages()),
    chart: charts(),
    alert: titled(v1`/schedules`, "schedules", "schedules"),
    endpoint: titled(v1`/endpoints`, "endpoints", "endpoints"),
    dashboard: titled(v1`/dashboards`, "dashboards", "dashboard"),
    cohort: titled(v1`/cohorts`, "cohorts", "cohort"),
    study: titled(v1`/studies`, "studies", "study"),
    table: tables.then((all) => all.filter((table) => !isStudyCount(table)).map(tableOf)),
    hospital: tables.then(hospitalsIn),
    test: entries.then((all) => {
      const measured = all.filter(({ tests }) => tests.length);
      return measured.flatMap((entry) => testsOf(entry, measured.length > 1));
    }),
  };
}
