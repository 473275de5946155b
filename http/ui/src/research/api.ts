import type { Cohort, CohortQueries } from "../api/cohorts";
import { read, v1 } from "../api/http";
import { same } from "../api/names";
import type { Table, Warning } from "../api/types";
import { withName } from "../lib/format";
import { splitList } from "../lib/lists";
import type { Option } from "../lib/search";
import { useLoad } from "../state/load";

export interface Span {
  first_period?: string;
  last_period?: string;
}

export interface Test extends Span {
  test: string;
  names: string[];
  units: string[];
}

export interface Entry extends Span {
  table: string;
  comment?: string;
  readable: boolean;
  protected?: boolean;
  subject?: string;
  columns: { name: string; type: string; comment?: string }[];
  measure?: Table["measure"];
  standard?: boolean;
  tests: Test[];
  problem?: string;
}

export const searchDictionary = async (q = "") => (await read<{ tables: Entry[] }>(v1`/dictionary`, { q })).tables;

/** The entries of the tables that are about patients, those of results first. */
export const usePatientTables = (adapt?: (entries: Entry[]) => Promise<Entry[]>) =>
  useLoad(async () => {
    const entries = (await searchDictionary()).filter(({ subject }) => subject).sort(mostTestsFirst);
    return adapt?.(entries) ?? entries;
  }, [!!adapt]);

export const mostTestsFirst = (a: Entry, b: Entry) => b.tests.length - a.tests.length;

export const testLabel = (code: string, entry?: Entry) =>
  withName(code, entry?.tests.find(({ test }) => test === code)?.names[0]);

/** What a picker needs to offer some tests. A code may have a comma, and a name stands for its code. */
export function testChoices(tests: Test[]) {
  const codeOf = (typed: string) =>
    (tests.find(({ test }) => test === typed) ?? tests.find(({ names }) => names.some((name) => same(name, typed))))
      ?.test;
  return {
    options: tests.map(({ test, names }): Option => [test, withName(test, names[0])]),
    parse: (text: string) =>
      (codeOf(text.trim()) ? [text.trim()] : splitList(text)).map((typed) => codeOf(typed) ?? typed),
  };
}

export interface CohortCount extends CohortQueries {
  remaining: number[];
  warnings: Warning[];
}

export interface Count {
  release: string;
  patients: number | null;
}

export interface Spec {
  title?: string;
  strict_warnings?: boolean;
  purpose: string;
  ethics_approval?: string;
  cohort?: Cohort;
  hospitals?: string[];
  from?: string;
  to?: string;
  tables: { table: string; columns: string[]; tests?: string[] }[];
  members: string[] | null;
  end: string;
}

interface Decision {
  by: string;
  at: string;
  reason?: string;
}

export interface Study extends Spec {
  name: string;
  version: number;
  state: "applied" | "rejected" | "approved" | "ended";
  applicant?: string;
  database?: string;
  in_force?: Spec;
  decision?: Decision;
  count?: Count;
  lost?: string[];
  closed?: string[];
  needs_consent?: boolean;
  answers?: { source: string; answer: "consents" | "declines" | "none"; own?: boolean; decision?: Decision }[];
  may?: ("edit" | "decide" | "end" | "remove" | "work")[];
}

/** Turns what somebody has typed into a name that needs no quotes. */
export const plainName = (text: string) =>
  text
    .normalize("NFKD")
    .toLowerCase()
    .replace(/\p{M}/gu, "")
    .match(/[a-z0-9]+/g)
    ?.join("_")
    .slice(0, 40) ?? text;
