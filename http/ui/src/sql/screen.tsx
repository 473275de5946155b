import { useState } from "preact/hooks";
import { decodeRows } from "../api/arrow";
import { problemOf, read, sleep, v1 } from "../api/http";
import { postStatement, releaseQuery, startQuery } from "../api/sql";
import { holdsPassword, indexAtByte, isQuery, parameterNames } from "../api/statement";
import type { Query, Statement, Table } from "../api/types";
import { quoteTable } from "../ask/question";
import { formatBytes, sentence } from "../lib/format";
import { SmallResult, StoredResult } from "../results/result";
import { useLoad, useTables } from "../state/load";
import { linkWith, redirect, route, setParams } from "../state/route";
import { parseJSON, recall, remember } from "../state/storage";
import { t } from "../text/en";
import { openDialog } from "../widgets/dialog";
import { Action, Input, openForm, type Values } from "../widgets/form";
import { Card, Page } from "../widgets/layout";
import { Await, Failure } from "../widgets/notice";
import { useSqlDraft } from "./draft";
import { Editor, type Span } from "./editor";
import { addToHistory, QueryHistory, readHistory } from "./history";

const TYPING_PAUSE_MS = 400;

export function SqlScreen() {
  const catalog = useTables();
  return (
    <Page title={t.shell.sql}>
      <Await value={catalog}>{(tables) => <Workbench tables={tables} onWrite={catalog.reload} />}</Await>
    </Page>
  );
}

const sampleQuery = (table?: Table) => (table ? `SELECT * FROM ${quoteTable(table)} LIMIT 100` : "SELECT 1");

async function estimateOf(statement: Statement, abort: AbortSignal): Promise<string> {
  await sleep(TYPING_PAUSE_MS);
  if (!isQuery(statement.sql)) return "";

  const { estimate } = await (await postStatement(v1`/sql`, statement, { dry_run: 1 }, abort)).json();
  return estimate?.segments_total
    ? t.sql.estimate(formatBytes(estimate.bytes), estimate.segments, estimate.segments_total)
    : "";
}

/** A query that is replaced on the screen would otherwise run on without a Stop button. */
async function stopIfRunning(id?: string) {
  const query = id && (await read<Query>(v1`/queries/${id}`).catch(() => null));
  if (query && !query.ended_at) releaseQuery(query.id);
}

function isOutdated({ sql, params = {} }: Statement, text: string, values: Values): boolean {
  return ![text, `EXPLAIN ${text}`].includes(sql) || Object.keys(params).some((name) => params[name] !== values[name]);
}

function resetSession() {
  remember("session", "", sessionStorage);
  setParams({ run: "" });
}

function confirmWrite(statement: Statement, onWrite: () => void) {
  openForm(t.sql.confirmWrite, t.sql.run, <pre>{statement.sql}</pre>, async () => {
    addToHistory(statement);
    const response = await postStatement(v1`/sql`, statement, { format: "arrow" });
    remember("session", response.headers.get("Assay-Session") ?? statement.session, sessionStorage);
    setParams({ run: "" });
    onWrite();
    openDialog(t.sql.theStatementRan, <SmallResult label={t.results.result} data={await decodeRows(response)} />);
  });
}

function Workbench({ tables, onWrite }: { tables: Table[]; onWrite(): void }) {
  const [text, edit] = useSqlDraft(sampleQuery(tables[0]));
  const [selection, setSelection] = useState<Span>({ from: 0, to: 0 });
  const [latest, setLatest] = useState<(Statement & { id: string }) | null>(null); // in case storage is full
  const [failure, setFailure] = useState<unknown>(null);

  const selected = text.slice(selection.from, selection.to);
  const sql = selected || text;
  const values = parseJSON<Values>(route.value.params.params, {});
  const names = parameterNames(sql);
  const params = Object.fromEntries(
    names.filter((name) => Object.hasOwn(values, name)).map((name) => [name, values[name]]),
  );
  const statement = { sql, params, session: recall("session", "", sessionStorage) };

  const estimate = useLoad((abort) => estimateOf(statement, abort), [statement]);
  const problem = estimate.error ? problemOf(estimate.error) : undefined;
  const place = (offset: number) => (selected ? selection.from : 0) + indexAtByte(sql, offset);
  const mistake = problem?.sql && {
    from: place(problem.sql.offset),
    to: place(problem.sql.offset + problem.sql.length),
  };

  async function start(prefix = "") {
    const sent = { ...statement, sql: prefix + sql };
    setFailure(null);
    if (!isQuery(sent.sql)) return confirmWrite(sent, onWrite);

    await stopIfRunning(route.value.params.run);
    const id = await startQuery(sent);
    addToHistory(sent, id);
    setLatest({ ...sent, id });
    setParams({ run: id, q: holdsPassword(text) ? "" : text });
  }

  const entries = readHistory();
  const ran = [latest, ...entries].find((entry) => entry?.id && entry.id === route.value.params.run);

  return (
    <div class="split reverse">
      <div class="stack">
        <div class="card stack">
          <Editor
            text={text}
            tables={tables}
            mistake={mistake}
            onRun={() => start().catch(setFailure)}
            onChange={(next, span) => {
              edit(next);
              setSelection(span);
            }}
          />
          <div class="row">
            {names.map((name) => (
              <Input
                key={name}
                label={name}
                value={params[name]}
                onInput={(value) => redirect(linkWith({ params: JSON.stringify({ ...values, [name]: value }) }))}
              />
            ))}
          </div>
          <div class="row middle">
            <Action primary run={start}>
              {selected ? t.sql.runSelection : t.sql.run}
            </Action>
            <Action run={() => start("EXPLAIN ")}>{t.sql.explain}</Action>
            {statement.session && <Action run={resetSession}>{t.sql.resetSession}</Action>}
            <small class="muted">{t.sql.shortcut}</small>
            <span role="status" class={problem ? "estimate wrong" : "estimate muted"}>
              {problem ? sentence(problem.detail) : estimate.data}
              {problem?.suggestions && `. ${t.widgets.didYouMean(problem.suggestions)}`}
            </span>
          </div>
        </div>
        <Failure error={failure} />
        {ran && isOutdated(ran, sql, values) && <small class="muted">{t.sql.stale}</small>}
        {ran?.id && <StoredResult key={ran.id} id={ran.id} statement={ran} />}
      </div>
      <div class="stack">
        <Catalog tables={tables} />
        <QueryHistory entries={entries} />
      </div>
    </div>
  );
}

function Catalog({ tables }: { tables: Table[] }) {
  return (
    <Card title={t.shell.tables}>
      <div>
        {tables.map((table) => (
          <details open={tables.length === 1}>
            <summary>{table.name}</summary>
            {table.columns.map(({ name, type }) => (
              <div class="row spread">
                <code>{name}</code>
                <small class="muted">{type}</small>
              </div>
            ))}
          </details>
        ))}
      </div>
    </Card>
  );
}
