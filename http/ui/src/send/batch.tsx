import { useEffect, useRef, useState } from "preact/hooks";
import type { Params } from "../api/http";
import type { Problem, Table } from "../api/types";
import { Corrections } from "../deliveries/corrections";
import { Remarks } from "../deliveries/findings";
import { plainWords, warningsInWords } from "../deliveries/words";
import { formatCount, formatPeriod, monthsOf } from "../lib/format";
import { range, unique } from "../lib/lists";
import { useLoad } from "../state/load";
import { linkTo, linkWith, redirect, route } from "../state/route";
import { parseJSON, remember } from "../state/storage";
import { t } from "../text/en";
import { batch as text } from "../text/months";
import { Action, Checkbox, type Choice, Select } from "../widgets/form";
import { Card } from "../widgets/layout";
import { List } from "../widgets/list";
import { Failure, Notice, Progress } from "../widgets/notice";
import { checkSplit, commitSplit, type Row, rowsOf, type Split } from "./parts";
import { FilePreview, readingOptions } from "./preview";
import { isAboutHeadings, isQuestion, Refusal } from "./refusal";
import { HeaderMatching } from "./review";
import type { StoredUpload } from "./transfer";

/** The months that the sender has chosen, by upload and part. An empty one leaves the part out. */
type Chosen = Record<string, Record<string, string>>;

const chosenMonths = () => parseJSON<Chosen>(route.value.params.periods, {});
const replacedMonths = () => route.value.params.replace?.split(",") ?? [];
const change = (params: Params) => redirect(linkWith(params));
const sum = (rows: Row[], of: (row: Row) => number | undefined) => rows.reduce((n, row) => n + (of(row) ?? 0), 0);
const accepted = (rows: Row[]) => sum(rows, (row) => row.receipt?.accepted);
const nameOf = ({ part, filename }: Row) => formatPeriod(part.period) || filename;

const inShort = ({ code, detail }: Problem) =>
  code === "too-many-rejects" ? t.send.tooMany : plainWords(detail.split("\n")[0]);

/** Proposes a month for every part of some uploads, and loads them all at once. */
export function Batch({ uploads, table, source }: { uploads: StoredUpload[]; table: Table; source: string }) {
  const { force, max_rejects, columns, split_column, check } = route.value.params;
  const shared = { ...readingOptions(), table: table.name, source, force, max_rejects, columns, split_column };
  const paramsOf = (id: string, more = {}) => ({
    ...shared,
    periods: JSON.stringify({ ...chosenMonths()[id], ...more }),
  });

  const [progress, setProgress] = useState("");
  const [loading, setLoading] = useState(false);
  const [failures, setFailures] = useState<string[]>([]);
  const [round, setRound] = useState(0);
  const known = useRef(new Map<string, Split>()); // a change to one file does not check the others again
  const checked = useLoad(
    async (abort) => {
      const all: [StoredUpload, Split][] = [];
      for (const upload of uploads) {
        setProgress(text.checking(all.length, uploads.length));
        const key = JSON.stringify([upload.id, paramsOf(upload.id), round]);
        known.current.set(key, known.current.get(key) ?? (await checkSplit(upload.id, paramsOf(upload.id), abort)));
        abort.throwIfAborted();
        all.push([upload, known.current.get(key)!]);
      }
      return all;
    },
    [uploads.map(({ id }) => paramsOf(id)), round],
  );

  // The list stays while it is checked again, so that the focus does.
  const shown = useRef(checked.data);
  shown.current = checked.data ?? shown.current;
  const rows = rowsOf(shown.current ?? [], replacedMonths());
  const having = (...states: Row["state"][]) => rows.filter(({ state }) => states.includes(state));
  const [ready, received] = [having("ready"), having("in")];
  const busy = loading || !checked.data;
  const finished = !busy && !having("ready", "kept", "rival", "failed").length;
  const done = finished && received.length > 0;
  useEffect(() => {
    if (done !== !!route.value.params.loaded) change({ loaded: done ? 1 : "" });
    if (done) remember("sending", "");
  }, [done, route.value]);

  const alive = useRef(new AbortController());
  useEffect(() => () => alive.current.abort(), []);

  /** Loads the uploads oldest first, since each month is compared with the one before. */
  async function load() {
    const failed: string[] = [];
    const queue = unique(ready.map(({ upload }) => upload));
    setLoading(true);
    try {
      for (const [i, upload] of queue.entries()) {
        setProgress(text.loading(i, queue.length));
        const kept = having("kept").flatMap((row) => (row.upload === upload ? row.part.names : []));
        const params = paramsOf(upload.id, Object.fromEntries(kept.map((name) => [name, ""])));
        const replace = replacedMonths().join(",");
        const { files } = await commitSplit(upload, { ...params, replace, remember: 1 }, alive.current.signal);
        for (const { part, filename, problem } of files)
          if (problem) failed.push(`${formatPeriod(part.period) || filename}: ${inShort(problem)}`);
      }
    } finally {
      setFailures(failed);
      setRound(round + 1);
      setLoading(false);
      scrollTo(0, 0); // the outcome is told above the list
    }
  }

  const unspent = rows.filter((row) => !row.spent && row.state !== "left out");
  const mismatch = unspent.find(({ problem }) => problem && (isAboutHeadings(problem) || isQuestion(problem)));
  const sample = mismatch ?? unspent.find(({ state }) => state === "failed") ?? unspent[0];
  const notRead = shown.current?.flatMap(([, split]) => split.not_read ?? []) ?? [];
  const held = received.filter(({ receipt }) => receipt?.state === "held");
  const absent = having("kept", "left out", "rival", "failed");
  const remembered = unspent.find(({ receipt }) => receipt?.columns_remembered)?.receipt;

  return (
    <>
      {!busy && received.length > 0 && (
        <Notice tone={finished && !absent.length && !held.length ? "good" : "info"}>
          <b>
            {finished ? text.allIn(received.length, accepted(received)) : text.someIn(received.map(nameOf).join(", "))}
          </b>
          {held.length > 0 && <p>{text.awaitApproval(held.map(nameOf).join(", "))}</p>}
          {finished && absent.length > 0 && <p>{text.notIn(absent.map(nameOf).join(", "))}</p>}
        </Notice>
      )}
      {!busy && !finished && failures.length > 0 && <Notice tone="bad">{[...failures, text.goOn].join("\n")}</Notice>}
      <Corrections
        deliveries={received.flatMap(({ receipt }) =>
          receipt && receipt.rejected > receipt.amended && !receipt.state ? [receipt] : [],
        )}
      />
      <Card title={text.title}>
        <Failure error={checked.error} retry={checked.reload} />
        {mismatch?.problem && <Refusal problem={mismatch.problem} retry={() => setRound(round + 1)} />}
        {remembered && <Notice tone="info">{text.remembered}</Notice>}
        {notRead.length > 0 && <Notice tone="warn">{text.notRead(notRead)}</Notice>}
        <Choices rows={unspent} />
        {rows.some(({ problem }) => !problem || !isAboutHeadings(problem)) && <Months rows={rows} locked={loading} />}
        {busy ? (
          !checked.error && (
            <div aria-busy="true">
              <Progress label={progress} />
            </div>
          )
        ) : check ? (
          <Notice tone="info">{t.send.onlyChecked}</Notice>
        ) : (
          ready.length > 0 &&
          !having("rival").length && (
            <div class="row middle">
              <Action primary run={load}>
                {text.load(ready.length, accepted(ready))}
              </Action>
              <span class="muted">
                {!received.length && t.send.notYet} {absent.length > 0 && text.stayOut(absent.length)}{" "}
                {sum(ready, (row) => row.receipt?.rejected) > 0 && t.send.correctLater} {columns && text.willRemember}
              </span>
            </div>
          )
        )}
      </Card>
      {sample && !loading && (
        <FilePreview id={sample.upload.id} inside={sample.part} refused={!!sample.problem}>
          {(preview) =>
            (mismatch || columns || remembered) && (
              <HeaderMatching preview={preview} table={table} remembered={remembered} />
            )
          }
        </FilePreview>
      )}
    </>
  );
}

/** What applies to all files. */
function Choices({ rows }: { rows: Row[] }) {
  const { periods, split_column } = route.value.params;
  const dated = rows.filter(({ part }) => part.period_from === "dates" || split_column);
  const candidates = unique(dated.flatMap(({ part }) => part.date_columns ?? []));
  const existing = rows.flatMap(({ part, state }) =>
    part.existing_rows === undefined || state === "in" ? [] : part.period,
  );
  return (
    <div class="row">
      {candidates.length > 1 && (
        <Select
          label={text.dateColumn}
          value={split_column ?? dated[0].part.date_column}
          choices={candidates}
          onChange={(split_column) => change({ split_column, periods: "", replace: "" })}
        />
      )}
      {existing.length > 1 && (
        <Checkbox
          label={text.replaceAll(existing.length)}
          on={existing.every((period) => replacedMonths().includes(period))}
          onChange={(on) => change({ replace: on ? existing.join(",") : "" })}
        />
      )}
      {periods && rows.length > 0 && <button onClick={() => change({ periods: "", replace: "" })}>{text.reset}</button>}
    </div>
  );
}

const YEARS_OFFERED = 12;
const LEAVE_OUT = "-";

function Months({ rows, locked }: { rows: Row[]; locked: boolean }) {
  const now = new Date().getFullYear();
  const months = [...range(YEARS_OFFERED).flatMap((i) => monthsOf(now - i)), ...rows.map(({ part }) => part.period)];
  const choices = unique(months.filter(Boolean))
    .sort()
    .map((month): Choice => [month, formatPeriod(month)]);

  function choose({ upload, part }: Row, month: string) {
    const chosen = chosenMonths();
    for (const name of part.names) (chosen[upload.id] ??= {})[name] = month === LEAVE_OUT ? "" : month;
    // Agreeing to replace a month was about the rows that were meant for it then.
    const replace = replacedMonths().filter((period) => period !== month && period !== part.period);
    change({ periods: JSON.stringify(chosen), replace: replace.join(",") });
  }

  const monthOf = (row: Row) =>
    row.state === "in" ? (
      <a href={linkTo("month", { table: row.receipt?.table, source: row.receipt?.source, period: row.part.period })}>
        {formatPeriod(row.part.period)}
      </a>
    ) : row.spent || locked ? (
      formatPeriod(row.part.period)
    ) : (
      <Select
        key={row.upload.id + row.filename}
        hideLabel
        label={text.monthOf(row.filename)}
        value={row.part.left_out ? LEAVE_OUT : row.part.period}
        choices={[[LEAVE_OUT, text.leaveOut], ...choices]}
        onChange={(month) => month && choose(row, month)}
      />
    );
  return (
    <div class="parts">
      <List
        label={text.title}
        items={rows}
        step={Infinity}
        columns={[
          [t.send.month, monthOf],
          [t.send.file, (row) => <Origin row={row} />],
          [t.deliveries.rows, ({ part }) => part.records > 0 && formatCount(part.records)],
          [t.deliveries.status, (row) => <Status row={row} />],
        ]}
      />
    </div>
  );
}

function Origin({ row: { filename, part } }: { row: Row }) {
  const cuts = part.names.flatMap((name) => /#([\d-]{7}|undated)$/.exec(name)?.[1] ?? []);
  const which = cuts.map((cut) => (cut === "undated" ? text.undated : text.rowsOf(formatPeriod(cut))));
  return (
    <div>
      {cuts.length ? part.names[0].replace(/#[^#]*$/, "") : filename}
      <small>{cuts.length ? which.join(", ") : text.from[part.period_from ?? ""]}</small>
    </div>
  );
}

function badgeOf({ state, receipt, spent }: Row): [tone: string, label: string] {
  if (state === "in" && receipt?.state === "held") return ["info", text.held];
  if (state === "in") return ["good", receipt?.duplicate && spent ? text.alreadyLoaded : text.loaded];
  if (state === "ready") return ["info", text.ready];
  if (state === "kept") return ["warn", text.kept];
  return state === "left out" ? ["", text.leftOut] : ["bad", text.blocked];
}

function Status({ row }: { row: Row }) {
  const { state, part, receipt, problem } = row;
  const [tone, label] = badgeOf(row);
  const warnings = receipt ? warningsInWords(receipt).length : 0;
  const remarks = [
    receipt?.rejected && text.rejected(receipt.rejected),
    receipt?.excluded && text.excluded(receipt.excluded),
    warnings && text.warnings(warnings),
  ];
  const setReplace = (on: boolean) =>
    change({ replace: [...replacedMonths().filter((p) => p !== part.period), ...(on ? [part.period] : [])].join(",") });

  return (
    <div class="stack">
      <span class={`badge ${tone}`}>{label}</span>
      {part.existing_rows !== undefined && (state === "ready" || state === "kept") && (
        <Checkbox label={text.replace(part.existing_rows)} on={state === "ready"} onChange={setReplace} />
      )}
      {state === "ready" && receipt?.held_for && <span>{t.send.willBeHeld}</span>}
      {receipt && remarks.some(Boolean) && (
        <details>
          <summary>{remarks.filter(Boolean).join(", ")}</summary>
          <div class="stack">
            <Remarks receipt={receipt} />
          </div>
        </details>
      )}
      {state === "rival" ? (
        <span>{text.rival}</span>
      ) : problem?.code === "no-period" ? (
        <span>{text.chooseMonth}</span>
      ) : problem && isAboutHeadings(problem) ? (
        <span>{t.send.otherHeadings}</span>
      ) : (
        problem && <Refusal problem={problem} />
      )}
    </div>
  );
}
