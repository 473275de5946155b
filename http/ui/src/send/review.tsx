import { useEffect, useRef, useState } from "preact/hooks";
import { follow, type Params, v1 } from "../api/http";
import type { Job, Problem, Receipt, Table } from "../api/types";
import { Corrections } from "../deliveries/corrections";
import { formatMapping, parseMapping } from "../deliveries/mapping";
import { HeaderQuestion } from "../deliveries/question";
import { plainWords } from "../deliveries/words";
import { formatPeriod } from "../lib/format";
import { unique } from "../lib/lists";
import { useLoad } from "../state/load";
import { linkTo, redirect, route, setParams } from "../state/route";
import { remember } from "../state/storage";
import { sendText } from "../text/send";
import { batch as text } from "../text/months";
import { Action } from "../widgets/form";
import { Card } from "../widgets/layout";
import { Failure, Notice, Progress } from "../widgets/notice";
import { chosenMonths, decide, modeOf } from "./decisions";
import { HeaderMatching } from "./headings";
import { Choices, Months } from "./months";
import { checkSplit, checkWhole, commitSplit, rehearse, type Row, rowsOf, type Split } from "./parts";
import { FilePreview, readingOptions } from "./preview";
import { isQuestion, Refusal } from "./refusal";
import { commit, type StoredUpload } from "./transfer";
import { Verdict } from "./verdict";

interface Props {
  uploads: StoredUpload[];
  table: Table;
  source?: string;
  /** Where a single upload goes as a whole. Without it, the uploads are divided into months. */
  slot?: Params;
}

const sum = (rows: Row[], of: (row: Row) => number | undefined) => rows.reduce((n, row) => n + (of(row) ?? 0), 0);
const accepted = (rows: Row[]) => sum(rows, (row) => row.receipt?.accepted);
const nameOf = ({ part, filename }: Pick<Row, "part" | "filename">) => formatPeriod(part.period) || filename;
const inShort = ({ code, detail }: Problem) =>
  code === "too-many-rejects" ? sendText.tooMany : plainWords(detail.split("\n")[0]);
const having = (rows: Row[], ...states: Row["state"][]) => rows.filter(({ state }) => states.includes(state));

/** The parameters of an upload's check and of its load. `omitted` names parts to leave out. */
function paramsOf({ table, source, slot }: Props, id: string, omitted: string[] = []): Params {
  const { force, max_rejects, columns, missing_key, split_column, append } = route.value.params;
  const common = { ...readingOptions(), table: table.name, force, max_rejects, columns, missing_key };
  if (slot?.amends) return { ...common, ...slot };
  if (slot) {
    const mode = modeOf(String(slot.period ?? "")) ?? (table.reference ? "replace" : undefined);
    return { ...common, ...slot, mode };
  }
  const periods = { ...chosenMonths()[id], ...Object.fromEntries(omitted.map((name) => [name, ""])) };
  return { ...common, source, split_column, append, periods: JSON.stringify(periods) };
}

const MONTHS_COMPARED = 12;

/** Checks every upload against those of earlier months. A change to one file does not check these again. */
function useChecks(props: Props) {
  const { uploads, table, slot } = props;
  const [progress, setProgress] = useState<{ label: string; done?: number; total?: number }>({
    label: sendText.checkingEveryRow,
  });
  const [round, setRound] = useState(0);
  const known = useRef(new Map<string, Split>());
  const { data, error } = useLoad(
    async (abort) => {
      async function check(queue: StoredUpload[]) {
        const all: [StoredUpload, Split][] = [];
        for (const upload of queue) {
          const label = uploads.length > 1 ? text.checking(all.length, uploads.length) : sendText.checkingEveryRow;
          const report = (job?: Job) => setProgress({ label, done: job?.bytes, total: job?.bytes_total });
          const earlier = all.slice(-MONTHS_COMPARED).map(([{ id }]) => id);
          const params = { ...paramsOf(props, upload.id), after_uploads: earlier.join() || undefined };
          const key = JSON.stringify([upload.id, params, earlier.map((id) => chosenMonths()[id]), round]);
          report();
          const split =
            known.current.get(key) ??
            (await (slot ? checkWhole(upload, table, params, abort, report) : checkSplit(upload.id, params, abort)));
          abort.throwIfAborted();
          known.current.set(key, split);
          all.push([upload, split]);
        }
        return all;
      }
      // Only a check tells the months. If the files were in their order already, nothing is checked twice.
      const first = await check(uploads);
      return check(unique([...rowsOf(first).map(({ upload }) => upload), ...uploads]));
    },
    [uploads.map(({ id }) => [id, paramsOf(props, id)]), round],
  );

  // The outcome stays while it is checked again, so that the focus does.
  const shown = useRef(data);
  shown.current = data ?? shown.current;
  return {
    checked: shown.current ?? [],
    current: !!data,
    error,
    progress,
    setProgress,
    again: () => setRound((n) => n + 1),
  };
}

/** Shows what loading one file or many would do, and loads them. */
export function Review(props: Props) {
  const { uploads, table, source, slot } = props;
  const { columns, check } = route.value.params;
  const { checked, current, error, progress, setProgress, again } = useChecks(props);
  const [loading, setLoading] = useState(false);
  const [failures, setFailures] = useState<string[]>([]);
  const loaded = useRef<string[]>([]);

  const rows = rowsOf(checked, loaded.current);
  const [ready, received] = [having(rows, "ready"), slot ? [] : having(rows, "in")];
  const absent = having(rows, "kept", "left out", "rival", "failed", "unclear");
  const busy = loading || !current;
  const finished = !busy && !having(rows, "ready", "kept", "rival", "failed", "unclear").length;
  const done = finished && received.length > 0;
  useEffect(() => {
    if (route.value.screen !== "send") return;
    if (done !== !!route.value.params.loaded) decide({ loaded: done ? 1 : "" });
    if (done) remember("sending", "");
  }, [done, route.value]);

  const alive = useRef(new AbortController());
  useEffect(() => () => alive.current.abort(), []);

  async function loadWhole() {
    const [{ id }] = uploads;
    decide({ job: (await commit(id, { ...paramsOf(props, id), remember: slot!.source && 1 })).id });
  }

  /** Loads the uploads oldest first, since each month is compared with the one before. */
  async function loadMonths() {
    const failed: string[] = [];
    const queue = unique(ready.map(({ upload }) => upload)).map((upload) => {
      const kept = having(rows, "kept").flatMap((row) => (row.upload === upload ? row.part.names : []));
      return {
        upload,
        params: { ...paramsOf(props, upload.id, kept), replace: route.value.params.replace, remember: 1 },
      };
    });
    setLoading(true);
    try {
      for (const [i, { upload, params }] of queue.entries()) {
        setProgress({ label: text.loading(i, queue.length) });
        for (const file of (await commitSplit(upload, params, alive.current.signal)).files) {
          if (file.problem) failed.push(`${nameOf(file)}: ${inShort(file.problem)}`);
          else if (file.receipt && !file.receipt.duplicate) loaded.current.push(file.receipt.delivery_id);
        }
      }
    } finally {
      setFailures(failed);
      again();
      setLoading(false);
      scrollTo(0, 0); // the outcome is told above the list
    }
  }

  /** Sends the files as they are, so that they are kept with their question. */
  async function leaveQuestion() {
    let kept: Receipt | undefined;
    for (const upload of unique(having(rows, "unclear").map((row) => row.upload))) {
      const [params, { signal }] = [paramsOf(props, upload.id), alive.current];
      kept = slot
        ? (await follow<Job<Receipt>>(v1`/jobs/${(await commit(upload.id, params)).id}`, signal)).result
        : (await commitSplit(upload, params, signal)).files.find(({ receipt }) => receipt?.question)?.receipt;
    }
    remember("sending", "");
    if (kept) redirect(linkTo("receipt", { id: kept.delivery_id }));
  }

  const unspent = rows.filter((row) => !row.spent && row.state !== "left out");
  const misread = unspent.find(({ problem }) => problem && isQuestion(problem));
  const sample = misread ?? unspent.find(({ state }) => state === "failed") ?? unspent[0];
  const notRead = checked.flatMap(([, split]) => split.not_read ?? []);
  const remembered = unspent.find(({ receipt }) => receipt?.columns_remembered)?.receipt;
  const unclear = having(rows, "unclear");
  const question = unclear[0]?.receipt?.question;
  const hasReading = unspent.find(({ receipt }) => receipt?.mapping?.columns)?.receipt;
  const leniently = (abort: AbortSignal) =>
    rehearse(uploads[0].id, { ...paramsOf(props, uploads[0].id), max_rejects: "100%" }, abort);

  return (
    <>
      {!busy && received.length > 0 && <Received received={received} absent={absent} finished={finished} />}
      {!busy && !finished && failures.length > 0 && <Notice tone="bad">{[...failures, text.goOn].join("\n")}</Notice>}
      <Corrections
        deliveries={received.flatMap(({ receipt }) =>
          receipt && receipt.rejected > receipt.amended && !receipt.state ? [receipt] : [],
        )}
      />
      <Card title={sendText.resultOfTheCheck}>
        <Failure error={error} retry={again} />
        {remembered && <small class="muted">{text.remembered}</small>}
        {notRead.length > 0 && <Notice tone="warn">{text.notRead(notRead)}</Notice>}
        {question ? (
          current && (
            <HeaderQuestion
              key={question.columns}
              {...{ question, table }}
              answer={(chosen) =>
                setParams({ columns: formatMapping({ ...parseMapping(columns), ...parseMapping(chosen) }) })
              }
            >
              {!check && <Action run={leaveQuestion}>{sendText.askSteward}</Action>}
            </HeaderQuestion>
          )
        ) : slot ? (
          rows.map(
            (row) =>
              (current || !row.problem) && <Verdict row={row} table={table} retry={again} checkLeniently={leniently} />,
          )
        ) : (
          <>
            {misread?.problem && <Refusal problem={misread.problem} retry={again} />}
            <Choices rows={unspent} />
            <Months rows={rows} table={table} locked={loading} />
          </>
        )}
        {busy ? (
          !error && (
            <div aria-busy="true">
              <Progress {...progress} />
            </div>
          )
        ) : check ? (
          <Notice tone="info">{sendText.onlyChecked}</Notice>
        ) : (
          ready.length > 0 &&
          !question &&
          !having(rows, "rival").length && (
            <div class="row middle">
              <Action primary run={slot ? loadWhole : loadMonths}>
                {slot ? verbFor(ready[0], table) : text.load(ready.length, accepted(ready))}
              </Action>
              <span class="muted">
                {!received.length && sendText.notYet} {absent.length > 0 && text.stayOut(absent.length)}{" "}
                {sum(ready, (row) => row.receipt?.rejected) > 0 && sendText.correctLater}{" "}
                {columns && source && text.willRemember} {ready.length > 1 && text.comparedLater}
              </span>
            </div>
          )
        )}
      </Card>
      {sample && !loading && (
        <FilePreview
          id={sample.upload.id}
          inside={sample.part}
          receipt={slot && !question ? sample.receipt : undefined}
          refused={!!sample.problem}
        >
          {(preview) =>
            !question &&
            (sample.problem || columns || hasReading) && <HeaderMatching {...{ preview, table }} read={hasReading} />
          }
        </FilePreview>
      )}
    </>
  );
}

function verbFor({ part, receipt }: Row, { reference }: Table): string {
  const rows = receipt!.accepted;
  if (part.existing_rows === undefined) return sendText.load(rows);
  if (modeOf(part.period) === "append") return text.addRows(rows);
  return (reference ? sendText.replaceListWith : sendText.replaceWith)(rows);
}

function Received({ received, absent, finished }: { received: Row[]; absent: Row[]; finished: boolean }) {
  const held = received.filter(({ receipt }) => receipt?.state === "held");
  const names = (rows: Row[]) => rows.map(nameOf).join(", ");
  const fresh = received.filter(({ repeat }) => !repeat);
  const repeats = received.filter(({ repeat }) => repeat);
  const stored = fresh.length ? text.allIn(fresh.length, accepted(fresh)) : text.nothingChanged;
  return (
    <Notice tone={finished && fresh.length > 0 && !absent.length && !held.length ? "good" : "info"}>
      <b>{finished ? stored : text.someIn(names(received))}</b>
      {finished && repeats.length > 0 && <p>{text.sentBefore(names(repeats))}</p>}
      {held.length > 0 && <p>{text.awaitApproval(names(held))}</p>}
      {finished && absent.length > 0 && <p>{text.notIn(names(absent))}</p>}
    </Notice>
  );
}
