// Runs the queries of cards, and again when one of their own tables has changed.

import { useEffect, useRef, useState } from "preact/hooks";
import type { Rows } from "../api/arrow";
import { problemOf, sleep } from "../api/http";
import { attend, readRows, releaseQuery, startQuery } from "../api/sql";
import { forScreen } from "../api/statement";
import { inTurn, othersDone, outOfTurn } from "../api/turns";
import type { Query, Statement, Table } from "../api/types";
import { withNames } from "../names/lookup";
import { reviewed } from "../results/asked";
import { PAGE_ROWS } from "../results/grid";
import { countsPatients, type Held, judgeCount, TRIAL_MS } from "./patients";
import type { CardRequest } from "./request";

/** Totals do not reveal every change, least of all to a reader who sees part of a table. */
const RERUN_MS = 120_000;
const LOOK_MS = 250;
/** The progress of a quicker query would only flicker. */
const QUICK_MS = 700;

export interface Outcome extends CardRequest {
  query: Query;
  head: Rows;
}

/** Background queries cannot write, whatever a card's author has put into it. */
async function run(statement: Statement, abort: AbortSignal, report: (query?: Query) => void): Promise<Outcome> {
  const slowFrom = Date.now() + QUICK_MS;
  const id = await startQuery(forScreen(statement));
  try {
    const query = await attend(id, abort, (query) => Date.now() > slowFrom && report(query));
    const head = await readRows(id, 0, PAGE_ROWS);
    abort.throwIfAborted();
    return { statement, query, head };
  } catch (error) {
    releaseQuery(id);
    throw error;
  } finally {
    report();
  }
}

/** Runs a count of patients after all other cards, or says why it waits for a click. */
async function runLast(
  statement: Statement,
  abort: AbortSignal,
  report: (query?: Query) => void,
): Promise<Outcome | Held> {
  await othersDone();
  const verdict = await outOfTurn(abort, () => judgeCount(statement, abort));
  if (typeof verdict === "object") return verdict;

  return outOfTurn(abort, async () => {
    const limited = verdict === "try" ? AbortSignal.any([abort, AbortSignal.timeout(TRIAL_MS)]) : abort;
    return run(statement, limited, report).catch((error) => {
      if (abort.aborted || !limited.aborted) throw error;
      return {};
    });
  });
}

/** Returns a text that changes when one of the named tables does. Names of views match nothing. */
export function stampOf(tables: Table[], names: string[]): string {
  const wanted = names.map((name) => name.toLowerCase());
  const own = tables.filter(({ name }) => wanted.includes(name.toLowerCase()));
  return JSON.stringify(own.map((table) => [table.name, table.rows, table.bytes, table.deliveries, table.columns]));
}

export const isSystemTable = (name: string) => name.startsWith("assay.");

interface State {
  key?: string;
  outcome?: Outcome;
  error?: unknown;
  refreshing?: boolean;
  held?: Held;
}

interface Watched {
  tables: Table[];
  /** The tables of the whole page. A card on a system table, such as assay.coverage, follows these. */
  used: string[];
  /** Statement.from. A card that moves does not run again. */
  from?: string;
  /** Returns the request that runs for the statement. The result waits for its check, so that every export has it. */
  prepare(abort: AbortSignal): Promise<CardRequest>;
}

/**
 * Keeps the result of a statement current. The old one stays until the new one is there, and a refresh never stops a
 * run. Without a statement, it waits. A long count of patients runs once for each click, and is not refreshed.
 */
export function useOutcome(statement: Statement | undefined, watched: Watched) {
  const key = JSON.stringify(statement);
  const [state, setState] = useState<State>({});
  const clicked = useRef(false);
  const [round, setRound] = useState(0);
  const [running, setRunning] = useState<Query>();
  const latest = useRef(watched);
  latest.current = watched;

  useEffect(() => {
    const control = new AbortController();
    const abort = control.signal;
    const isAsked = clicked.current;
    clicked.current = false;

    function start(statement: Statement) {
      if (isAsked) return outOfTurn(abort, () => run(statement, abort, setRunning));
      if (countsPatients(statement.sql, latest.current.tables)) return runLast(statement, abort, setRunning);
      return inTurn(abort, () => run(statement, abort, setRunning));
    }

    async function keepCurrent() {
      for (let own: string[] = []; !abort.aborted; setState((old) => ({ ...old, refreshing: true }))) {
        const before = latest.current.tables;
        try {
          const request = await latest.current.prepare(abort);
          const ran = await start({ ...request.statement, from: latest.current.from });
          if (!("query" in ran)) return abort.aborted || setState({ key, held: ran });
          const outcome = { ...request, ...ran };
          outcome.query = reviewed(ran.query, ran.head, request.origins, await request.check?.(ran.query, abort));
          outcome.head = await withNames(outcome.head, outcome.query, before);
          if (abort.aborted) return releaseQuery(outcome.query.id);
          own = outcome.query.tables ?? [];
          setState({ key, outcome });
        } catch (error) {
          // A picture for other filters would pass for the answer.
          if (!abort.aborted) setState((old) => ({ key, error, outcome: old.key === key ? old.outcome : undefined }));
          if (problemOf(error).code === "canceled") return; // whoever stopped it does not want it to start again
        }
        if (isAsked) return;

        const changed = () => {
          const names = own.some(isSystemTable) ? [...own, ...latest.current.used] : own;
          return stampOf(before, names) !== stampOf(latest.current.tables, names);
        };
        const due = Date.now() + RERUN_MS;
        do await sleep(LOOK_MS);
        while (!abort.aborted && (document.hidden || (Date.now() < due && !changed())));
        if (abort.aborted) return;
      }
    }

    if (statement) keepCurrent();
    return () => control.abort();
  }, [key, round]);

  const shown = state.outcome?.query.id;
  useEffect(() => () => void (shown && releaseQuery(shown)), [shown]);

  const outdated = state.key !== key || !statement;
  return {
    outcome: state.outcome,
    error: outdated ? undefined : state.error,
    /** The outcome is for other filters. */
    outdated,
    busy: outdated || !!state.refreshing,
    /** The query under way, once it has proved slow. */
    running,
    /** The statement waits for retry. */
    held: outdated ? undefined : state.held,
    retry() {
      clicked.current = !!statement && countsPatients(statement.sql, watched.tables);
      setState((old) => ({ ...old, error: undefined, held: undefined, refreshing: true }));
      setRound(round + 1);
    },
  };
}
