import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { decodeRows } from "../api/arrow";
import { problemOf, sleep, v1 } from "../api/http";
import { me } from "../api/me";
import { postStatement, startQuery, stopIfRunning } from "../api/sql";
import { convertsTimes, indexAtByte, isQuery, parameterNames } from "../api/statement";
import type { Statement } from "../api/types";
import { quoteTable, type Relation } from "../ask/question";
import { useRelations } from "../ask/relations";
import { formatBytes, sentence } from "../lib/format";
import { SmallResult, StoredResult } from "../results/result";
import { useLoad } from "../state/load";
import { linkWith, redirect, route, setParams } from "../state/route";
import { recall, remember } from "../state/storage";
import { adoptStyles } from "../state/style";
import { t } from "../text/en";
import { answerText, editorText } from "../text/results";
import { words } from "../text/sql";
import { openDialog } from "../widgets/dialog";
import { Action, Input, openForm, type Values } from "../widgets/form";
import { Page } from "../widgets/layout";
import { Await, Failure } from "../widgets/notice";
import { Catalog } from "./catalog";
import { useSqlDraft } from "./draft";
import { Editor } from "./editor";
import { addToHistory, isInBackground, markAsBackground, QueryHistory, readHistory } from "./history";
import { type Span, splitStatements, statementAt } from "./script";
import { readVocabulary } from "./vocabulary";
import css from "../style/editor.css" with { type: "text" };

adoptStyles(css);

const TYPING_PAUSE_MS = 400;

export function SqlScreen() {
  const catalog = useRelations();
  return (
    <Page title={t.shell.sql}>
      <Await value={catalog}>{(tables) => <Workbench tables={tables} onWrite={catalog.reload} />}</Await>
    </Page>
  );
}

const sampleQuery = (table?: Relation) => (table ? `SELECT * FROM ${quoteTable(table)} LIMIT 100` : "SELECT 1");

async function estimateOf(statement: Statement, abort: AbortSignal): Promise<string> {
  await sleep(TYPING_PAUSE_MS);
  if (!isQuery(statement.sql)) return "";

  const { estimate } = await (await postStatement(v1`/sql`, statement, { dry_run: 1 }, abort)).json();
  return estimate?.segments_total
    ? editorText.estimate(formatBytes(estimate.bytes), estimate.segments, estimate.segments_total)
    : "";
}

/** Names the user's dialect in the text, so that it stays with a statement that is saved or shared. */
function inDialect(sql: string): string {
  const athena = me.value.attributes?.dialect?.join().toLowerCase() === "athena";
  return athena && !sql.includes("/*!999990 dialect=") ? `/*!999990 dialect=athena */ ${sql}` : sql;
}

function isOutdated({ sql, params = {} }: Statement, text: string, values: Values): boolean {
  const current = [text, `EXPLAIN ${text}`].map(inDialect);
  return !current.includes(sql) || Object.keys(params).some((name) => params[name] !== values[name]);
}

function resetSession() {
  remember("session", "", sessionStorage);
  setParams({ run: "" });
}

function confirmWrite(statement: Statement, onWrite: () => void) {
  const title = /^\s*SET\b/i.test(statement.sql) ? editorText.confirmSet : editorText.confirmWrite;
  openForm(title, editorText.run, <pre>{statement.sql}</pre>, async () => {
    addToHistory(statement);
    const response = await postStatement(v1`/sql`, statement, { format: "arrow" });
    remember("session", response.headers.get("Assay-Session") ?? statement.session, sessionStorage);
    setParams({ run: "" });
    onWrite();
    openDialog(editorText.theStatementRan, <SmallResult label={answerText.result} data={await decodeRows(response)} />);
  });
}

/** Picks what runs: the selection, or else the statement at the cursor. */
function targetOf(text: string, selection: Span) {
  const statements = splitStatements(text);
  const selected = selection.from < selection.to && !!text.slice(selection.from, selection.to).trim();
  const span = selected ? selection : (statementAt(text, statements, selection.from) ?? { from: 0, to: text.length });
  const several = !selected && statements.length > 1;
  const verb = several ? words.runStatement(statements.indexOf(span) + 1, statements.length) : editorText.run;
  return { span, several, sql: text.slice(span.from, span.to), verb: selected ? words.runSelection : verb };
}

function statementOf(sql: string, values: Values) {
  const given = parameterNames(sql).filter((name) => Object.hasOwn(values, name));
  const params = Object.fromEntries(given.map((name) => [name, values[name]]));
  return { sql: inDialect(sql), params, session: recall("session", ""), zone: convertsTimes(sql) ? "UTC" : "" };
}

function Workbench({ tables, onWrite }: { tables: Relation[]; onWrite(): void }) {
  const { text, values, edit, setValues, replace } = useSqlDraft(sampleQuery(tables[0]));
  const [selection, setSelection] = useState<Span>({ from: 0, to: 0 });
  const [latest, setLatest] = useState<(Statement & { id: string }) | null>(null); // in case storage is full
  const [refused, setRefused] = useState<(Statement & { error: unknown }) | null>(null);
  const shown = useRef(route.value.params.run);
  const vocabulary = useLoad(readVocabulary, []); // without it, completion still has tables and keywords

  const { span, several, sql, verb } = useMemo(() => targetOf(text, selection), [text, selection]);
  const names = parameterNames(sql);
  const statement = statementOf(sql, values);
  const { params } = statement;

  const estimate = useLoad((abort) => estimateOf(statement, abort), [statement]);
  const problem = estimate.error ? problemOf(estimate.error) : undefined;
  const place = (offset: number) => span.from + indexAtByte(sql, offset - (statement.sql.length - sql.length));
  const mistake = problem?.sql && {
    from: place(problem.sql.offset),
    to: place(problem.sql.offset + problem.sql.length),
  };

  function afterWrite() {
    onWrite();
    vocabulary.reload();
  }

  async function start(written: string, show = setParams) {
    const sent = statementOf(written, values);
    setRefused(null);
    if (!isQuery(written)) return confirmWrite(sent, afterWrite);

    try {
      // The query on the screen ends first, in case the user may run only one at a time.
      const replaced = route.value.params.run;
      if (replaced && !isInBackground(replaced)) await stopIfRunning(replaced);
      const id = await startQuery({ ...sent, signs: true });
      addToHistory(sent, id);
      setLatest({ ...sent, id });
      shown.current = id;
      show({ run: id, complete_only: "", accept: "" });
    } catch (error) {
      setRefused({ ...sent, error });
    }
  }

  // A shared link or a card opens with its result. Only a query is started, and as such it cannot write.
  const { run, q = "" } = route.value.params;
  useEffect(() => {
    if (run !== "now") return;
    redirect(linkWith({ run: "" }));
    if (isQuery(q)) start(q, (params) => redirect(linkWith(params)));
  }, [run]);

  const entries = readHistory();
  const ran = [latest, ...entries].find((entry) => entry?.id && entry.id === route.value.params.run);

  // Back leads to an earlier result, which brings its statement along.
  useEffect(() => {
    const returned = ran && run === route.value.params.run && run !== shown.current;
    if (returned && !q) replace(text.includes(ran.sql) ? text : ran.sql, ran.params);
    if (returned) shown.current = run;
  }, [run]);

  // Once a statement has been run, its error stands below, with the hint.
  const failure = refused && !isOutdated(refused, sql, values) ? refused.error : undefined;
  const outdated = !failure && !!ran && isOutdated(ran, sql, values);
  const foreseen = failure || (ran && !outdated) ? undefined : problem;

  return (
    <div class="split reverse">
      <div class="stack">
        <div class="card stack">
          <Editor
            text={text}
            vocabulary={{ tables, functions: [], reserved: [], ...vocabulary.data }}
            current={several ? span : undefined}
            mistake={mistake}
            onRun={(all, selection) => start(targetOf(all, selection).sql)}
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
                onInput={(value) => setValues({ ...values, [name]: value })}
              />
            ))}
          </div>
          <div class="row middle">
            <Action primary run={() => start(sql)}>
              {verb}
            </Action>
            <Action run={() => start(`EXPLAIN ${sql}`)}>{editorText.explain}</Action>
            {statement.session && <Action run={resetSession}>{editorText.resetSession}</Action>}
            <small class="muted">{words.shortcut}</small>
            <span role="status" class={foreseen ? "estimate wrong" : "estimate muted"}>
              {foreseen ? sentence(foreseen.detail) : estimate.data}
              {foreseen?.suggestions && `. ${t.widgets.didYouMean(foreseen.suggestions)}`}
            </span>
          </div>
        </div>
        {outdated && <small class="muted">{editorText.stale}</small>}
        <Failure error={failure} />
        {!failure && ran?.id && (
          <StoredResult
            key={ran.id}
            id={ran.id}
            statement={{ ...ran, signs: true }}
            onCorrect={(corrected) => {
              replace(text.includes(ran.sql) ? text.replace(ran.sql, () => corrected) : corrected, ran.params);
              start(corrected);
            }}
            background={entries.some((entry) => entry.id === ran.id && entry.background)}
            onBackground={() => markAsBackground(ran.id!)}
          />
        )}
      </div>
      <div class="stack">
        <Catalog tables={tables} />
        <QueryHistory entries={entries} onOpen={replace} />
      </div>
    </div>
  );
}
