// An upload with split=month has parts: files of an archive, sheets of a workbook, or the rows of one month.
// Any other upload is a single part.

import { follow, orMissing, type Params, problemOf, read, readAll, v1 } from "../api/http";
import type { Delivery, Job, Problem, Receipt, Table } from "../api/types";
import { rowsThatCount } from "../deliveries/words";
import { modeOf } from "./decisions";
import { commit, type StoredUpload } from "./transfer";

export interface Outcome {
  filename: string;
  part: {
    names: string[];
    period: string;
    records: number;
    member?: string;
    sheet?: string;
    period_from?: string;
    date_column?: string;
    date_columns?: string[];
    existing_rows?: number;
    held_files?: number;
    left_out?: boolean;
  };
  receipt?: Receipt;
  problem?: Problem;
  /** A delivery of its month that has rows to correct. */
  correctable?: string;
}

export interface Split {
  files: Outcome[];
  not_read?: string[];
  /** The upload is loaded, and its bytes are gone. */
  spent?: boolean;
}

/** A job that fails for some parts still tells what became of each. One that fails as a whole becomes a single part. */
async function outcomeOf(job: string, { filename = "" }: StoredUpload, abort: AbortSignal): Promise<Split> {
  let result = null as Split | null;
  try {
    await follow<Job<Split>>(v1`/jobs/${job}`, abort, (state) => (result = state.result));
  } catch (error) {
    const problem = problemOf(error);
    if (abort.aborted || problem.code === "offline") throw error;
    result ??= { files: [{ filename, part: { names: [filename || "file"], period: "", records: 0 }, problem }] };
  }
  return result ?? { files: [] };
}

export async function commitSplit(upload: StoredUpload, params: Params, abort: AbortSignal): Promise<Split> {
  const job = await commit(upload.id, { ...params, split: "month" }, abort);
  return outcomeOf(job.id, upload, abort);
}

/** Tells what became of an upload that is loaded, and otherwise what loading it would do. */
export async function checkSplit(id: string, params: Params, abort: AbortSignal): Promise<Split> {
  const current = () => read<StoredUpload>(v1`/uploads/${id}`);
  let upload = await current();

  // An upload has one job at a time: an earlier check, or a load that went on while the page was closed.
  const earlier = upload.job ? await outcomeOf(upload.job, upload, abort) : undefined;
  if (earlier) upload = await current();
  if (!upload.delivery_id) return commitSplit(upload, { ...params, mode: "replace", dry_run: 1 }, abort);
  if (earlier?.files?.some(({ receipt }) => receipt)) return { ...earlier, spent: true };

  const receipt = await read<Receipt>(v1`/deliveries/${upload.delivery_id}`).catch(orMissing);
  if (!receipt) return { files: [], spent: true };
  const part = { names: [], period: receipt.period, records: receipt.records_in };
  return { files: [{ filename: upload.filename ?? "", part, receipt }], spent: true };
}

/** Reads a whole upload as a load would, and stores nothing. */
export async function rehearse(id: string, params: Params, abort: AbortSignal, report?: (job: Job) => void) {
  const job = await commit(id, { ...params, dry_run: 1 }, abort);
  return (await follow<Job<Receipt>>(v1`/jobs/${job.id}`, abort, report)).result;
}

/** Tells what loading an upload as one delivery would do. */
export async function checkWhole(
  { id, filename = "" }: StoredUpload,
  table: Table,
  params: Params,
  abort: AbortSignal,
  report: (job: Job) => void,
): Promise<Split> {
  const { source, period = "", amends } = params;
  const outcome: Outcome = { filename, part: { names: [filename], period: String(period), records: 0 } };
  try {
    const mode = params.mode ?? (period && !amends ? "replace" : undefined);
    outcome.receipt = await rehearse(id, { ...params, mode }, abort, report);
    // Such a table cannot tell a correction from other rows.
    if (table.reference || !(table.key || table.subject?.column)) outcome.receipt.needs_mode = true;
  } catch (error) {
    outcome.problem = problemOf(error);
  }

  if (table.reference && !amends) outcome.part.existing_rows = table.rows || undefined;
  if (period && !outcome.receipt?.months) {
    const all = await readAll<Delivery>(v1`/tables/${table.name}/deliveries`, { source, period });
    // A month that was declared empty has nothing to add to, and nothing to lose.
    const files = all.filter(({ accepted, rejected }) => accepted + rejected > 0);
    const live = files.filter(({ state }) => state === "live");
    // A file that replaces the month also displaces those that await approval.
    const held = files.filter(({ state, sha256 }) => state === "held" && sha256 !== outcome.receipt?.sha256);
    const existing = live.length ? live : held;
    if (existing.length) outcome.part.existing_rows = existing.reduce((rows, file) => rows + rowsThatCount(file), 0);
    outcome.part.held_files = held.length;
    outcome.correctable = live.find(({ open }) => open > 0)?.delivery_id;
  }
  return { files: [outcome] };
}

/** One line of the list of months. */
export interface Row extends Outcome {
  upload: StoredUpload;
  spent: boolean;
  /** Its rows were there before this upload, which changes nothing. */
  repeat: boolean;
  state: "ready" | "in" | "kept" | "left out" | "rival" | "failed" | "unclear";
}

/**
 * Lists the parts of all uploads by month. A month that would lose results is kept, until the sender decides.
 * `loaded` has the deliveries that this page has made, which a further check also finds to be duplicates.
 */
export function rowsOf(checked: [StoredUpload, Split][], loaded: string[] = []): Row[] {
  const repeats = ({ receipt }: Outcome) => !!receipt?.duplicate && !loaded.includes(receipt.delivery_id);
  const stateOf = ({ part, receipt, problem }: Outcome): Row["state"] => {
    if (problem) return problem.code === "same-slot" ? "rival" : "failed";
    if (!receipt) return "left out";
    if (receipt.question) return "unclear";
    if (receipt.duplicate || !receipt.rehearsal) return "in";
    return part.existing_rows !== undefined && receipt.needs_mode && !modeOf(part.period) ? "kept" : "ready";
  };
  const rows = checked.flatMap(([upload, { files, spent = false }]) =>
    files.map((file): Row => ({ ...file, upload, spent, repeat: repeats(file), state: stateOf(file) })),
  );

  // The server sees one upload at a time, so it cannot know of a rival in another.
  const wanted = rows.filter(({ state }) => state !== "in" && state !== "left out" && state !== "unclear");
  for (const row of wanted) {
    const shared = wanted.some((other) => other !== row && other.part.period === row.part.period);
    if (row.part.period && shared && modeOf(row.part.period) !== "append") row.state = "rival";
  }
  const order = ({ part }: Row) => `${part.period || "9999"} ${part.names[0]}`;
  return rows.sort((a, b) => (order(a) < order(b) ? -1 : 1));
}
