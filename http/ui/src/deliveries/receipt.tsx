import { hospitalLabel } from "../api/hospitals";
import { ApiError, call, type Params, problemOf, read, readAll, v1 } from "../api/http";
import { can } from "../api/me";
import type { Delivery, Job, Receipt } from "../api/types";
import { formatPeriod, formatTime, sentence } from "../lib/format";
import { useLoad } from "../state/load";
import { linkTo, route } from "../state/route";
import { correctedFile, emptyMonth } from "../text/answers";
import { deliveryText } from "../text/deliveries";
import { optOutText } from "../text/optout";
import { sendText } from "../text/send";
import { outcomeText } from "../text/reasons";
import { month } from "../text/months";
import { resultText } from "../text/sources";
import { Action, Confirm, Input, openForm } from "../widgets/form";
import { Card, Facts, InPageHead, Page } from "../widgets/layout";
import { Await, Notice, toneOf } from "../widgets/notice";
import { Corrections } from "./corrections";
import { Findings, Understood } from "./findings";
import { KeptQuestion } from "./kept";
import { lastVersion, undoTarget } from "./versions";
import { effectOfApproval, endInWords, shownState } from "./words";

type Shown = Receipt & { undo?: string; effect?: string };

/** A receipt does not say whether it was replaced or undone since; the list of deliveries does. */
async function readReceipt(id: string): Promise<Shown> {
  const receipt = await read<Receipt>(v1`/deliveries/${id}`);
  const { table, source, period } = receipt;
  const siblings = await readAll<Delivery>(v1`/tables/${table}/deliveries`, { source, period });
  const listed = siblings.find((d) => [id, receipt.delivery_id].includes(d.delivery_id));
  if (!listed) return { ...receipt, undo: receipt.changes ? undefined : receipt.delivery_id };

  const last = lastVersion(listed, siblings);
  const now =
    last !== listed && last.state === "live" ? await read<Receipt>(v1`/deliveries/${last.delivery_id}`) : receipt;
  return { ...now, state: last.state, effect: effectOfApproval(last, now), undo: undoTarget(last, siblings, now) };
}

/** Each month of a rolling export has its receipt. Only the job has the file's totals, for as long as it is kept. */
async function readExport(id: string, job: string): Promise<Shown> {
  const [own, finished] = await Promise.all([readReceipt(id), read<Job<Receipt>>(v1`/jobs/${job}`).catch(() => null)]);
  const whole = finished?.result;
  if (!whole?.months) return own;
  const flawed = await Promise.all(
    whole.months.filter((part) => part.rejected).map((part) => read<Receipt>(v1`/deliveries/${part.delivery_id}`)),
  );
  const amended = flawed.reduce((n, part) => n + part.amended, 0);
  return { ...whole, period: "", state: own.state, held_for: own.held_for, undo: own.undo, amended };
}

export function ReceiptScreen() {
  const { id = "", job } = route.value.params;
  const value = useLoad(() => (job ? readExport(id, job) : readReceipt(id)), [id, job]);
  return (
    <Page
      title={deliveryText.receipt}
      actions={
        <button class="quiet" onClick={() => print()}>
          {deliveryText.print}
        </button>
      }
    >
      <Await value={value}>{(receipt) => <Details receipt={receipt} reload={value.reload} />}</Await>
    </Page>
  );
}

interface Props {
  receipt: Shown;
  reload(): void;
}

export function outcomeOf({ state = "", question, keeps_deletions, nothing_to_send, held_for }: Receipt) {
  if (question && state === "held") return sendText.kept;
  if (keeps_deletions && state !== "deletions") return resultText.deletionsEnded;
  return (nothing_to_send && emptyMonth.outcomes[state]) || outcomeText[shownState(state, { held_for })];
}

function Details({ receipt, reload }: Props) {
  const { table, source, period, state = "", amends } = receipt;
  const open = state === "live" ? receipt.rejected - receipt.amended : 0;
  const isFile = !receipt.keeps_deletions && !receipt.nothing_to_send && !receipt.question;
  const editable = state === "live" && can("load") && !receipt.lines_withheld;
  return (
    <>
      <Card
        title={[formatPeriod(period), hospitalLabel(source), table].filter(Boolean).join(" · ")}
        actions={period && <a href={linkTo("month", { table, source, period })}>{month.open}</a>}
      >
        {state && (
          <Notice tone={open > 0 ? "warn" : (toneOf(shownState(state, receipt)) ?? "info")}>
            <b>{outcomeOf(receipt)}</b>
            {open > 0 && <p>{deliveryText.stillOpen(open)}</p>}
            {state === "held" && isFile && receipt.effect && <p>{receipt.effect}</p>}
            {state === "rejected" && <p>{endInWords(receipt.held_for)}</p>}
          </Notice>
        )}
        {amends && <a href={linkTo("receipt", { id: amends })}>{deliveryText.corrects}</a>}
        {receipt.keeps_deletions ? (
          <p>{month.deletions(receipt.deleted ?? 0, receipt.filename)}</p>
        ) : receipt.question ? (
          state === "held" && <KeptQuestion receipt={receipt} question={receipt.question} />
        ) : receipt.nothing_to_send ? (
          <p>{emptyMonth.because(receipt.nothing_to_send)}</p>
        ) : (
          <Findings receipt={receipt} />
        )}
        {state === "held" && (
          <InPageHead>
            <Decision delivery={receipt} reload={reload} />
          </InPageHead>
        )}
        {state === "deletions" && <EndDeletions delivery={receipt} reload={reload} />}
      </Card>
      {editable && (
        <Corrections
          deliveries={open > 0 ? (receipt.months?.map((part) => ({ ...part, table, source })) ?? [receipt]) : []}
          onSaved={reload}
        />
      )}
      <Card title={deliveryText.forYourRecords}>
        <Facts
          items={[
            !!receipt.filename && [sendText.file, receipt.filename],
            !!receipt.cut && [deliveryText.rows, month.partOfFile(receipt.cut.file_records, receipt.cut.column)],
            !!receipt.sent_by && [deliveryText.sentBy, receipt.sent_by],
            [deliveryText.received, formatTime(receipt.loaded_at)],
            [deliveryText.deliveryNumber, <code>{receipt.delivery_id}</code>],
            isFile && [deliveryText.checksum, <code>{receipt.sha256}</code>],
          ]}
        />
        {isFile && <Understood file={receipt} />}
      </Card>
      {can("load") && (
        <div class="row no-print">
          <a class="button" href={linkTo("deliveries", { table, source })}>
            {source || period ? deliveryText.backToTheCalendar : deliveryText.filesReceived}
          </a>
          {period && (
            <a class="button" href={linkTo("send", { table, source, period })}>
              {deliveryText.replace}
            </a>
          )}
          {/* Undoing one entry would leave the patient's others. */}
          {table === "opt_outs" && !isFile ? (
            <a class="button" href={linkTo("tables", { table })}>
              {optOutText.withdrawThere}
            </a>
          ) : (
            editable && receipt.undo && <Undo delivery={{ ...receipt, delivery_id: receipt.undo }} reload={reload} />
          )}
        </div>
      )}
    </>
  );
}

interface Acting {
  delivery: Pick<Receipt, "delivery_id" | "accepted" | "results" | "nothing_to_send" | "needs_mode" | "question">;
  reload(): void;
}

/** Takes a step. If it would give results to another patient, or take them from an opt-out, a steward is asked. */
async function act(path: string, reload: () => void, params?: Params) {
  try {
    await call("POST", path, { params });
    reload();
  } catch (error) {
    const problem = problemOf(error);
    if (problem.code === "amended" && !params?.with_corrections) {
      openForm(correctedFile.title, correctedFile.verb, <p>{correctedFile.effect}</p>, () =>
        act(path, reload, { ...params, with_corrections: 1 }),
      );
      return;
    }
    if (problem.code === "opt-out-unclear" && can("approve")) {
      const question = (
        <>
          <Notice tone="warn">{sentence(problem.detail)}</Notice>
          <p>{resultText.mixUpEffect}</p>
        </>
      );
      openForm(resultText.mixUpTitle, resultText.acceptMixUp, question, () =>
        act(path, reload, { ...params, mix_up: 1 }),
      );
      return;
    }
    if (problem.code !== "reused-keys") throw error;
    if (!can("approve")) throw new ApiError({ ...problem, hint: resultText.reusedNeedsSteward });
    const question = (
      <>
        <Notice tone="warn">{sentence(problem.detail)}</Notice>
        <p>{resultText.reusedEffect}</p>
      </>
    );
    openForm(resultText.reusedTitle, resultText.acceptReused, question, () =>
      act(path, reload, { ...params, approve_reused: 1 }),
    );
  }
}

export function Undo({ delivery: { delivery_id: id, accepted, results, nothing_to_send }, reload }: Acting) {
  return (
    <Confirm verb={deliveryText.undoDelivery} run={() => act(v1`/deliveries/${id}/revert`, reload)}>
      <p>{nothing_to_send ? emptyMonth.undoEffect : deliveryText.undoEffect(accepted)}</p>
      {results && <p>{resultText.undoEffect}</p>}
    </Confirm>
  );
}

export function EndDeletions({ delivery: { delivery_id: id }, reload }: Acting) {
  if (!can("delete")) return null;
  return (
    <div class="row no-print">
      <Confirm verb={resultText.endDeletions} run={() => act(v1`/deliveries/${id}/revert`, reload)}>
        <p>{resultText.endDeletionsEffect}</p>
      </Confirm>
    </div>
  );
}

export function Decision({ delivery, reload }: Acting) {
  const decide = (verb: string, params?: Params) =>
    act(v1`/deliveries/${delivery.delivery_id}/${verb}`, reload, params);
  if (!can("approve", "load")) return null;
  if (!can("approve")) {
    return (
      <div class="row no-print">
        <Confirm verb={deliveryText.undoDelivery} run={() => decide("revert")}>
          <p>{deliveryText.withdrawEffect}</p>
        </Confirm>
      </div>
    );
  }
  return (
    <div class="row no-print">
      {delivery.question ? null : delivery.needs_mode ? (
        <>
          <Action primary run={() => decide("approve", { mode: "append" })}>
            {month.approveAdding}
          </Action>
          <Confirm verb={month.approveReplacing} run={() => decide("approve", { mode: "replace" })}>
            <p>{month.replacingEffect}</p>
          </Confirm>
        </>
      ) : delivery.results?.reused ? (
        <Confirm verb={deliveryText.approve} run={() => decide("approve")}>
          <p>{resultText.approveReused(delivery.results.reused)}</p>
        </Confirm>
      ) : (
        <Action primary run={() => decide("approve")}>
          {deliveryText.approve}
        </Action>
      )}
      <Confirm verb={deliveryText.decline} run={(values) => decide("reject", values)}>
        <Input name="reason" label={deliveryText.reason} required />
      </Confirm>
    </div>
  );
}
