import { useId } from "preact/hooks";
import type { Receipt, Table } from "../api/types";
import { Findings, Remarks } from "../deliveries/findings";
import { remarksOf } from "../deliveries/words";
import { linkTo, linkWith } from "../state/route";
import { deliveryText } from "../text/deliveries";
import { sendText } from "../text/send";
import { batch as text } from "../text/months";
import { Notice } from "../widgets/notice";
import { chooseMonth, decide, type Mode, modeOf, withMode } from "./decisions";
import { discardUploads } from "./file";
import type { Row } from "./parts";
import { isQuestion, Refusal } from "./refusal";

/** The share of rows from which the server warns, and from which it divides a file that has no month. */
const TOLERATED_SHARE = 0.05;

/** A file is checked as a replacement until the sender decides. What follows only from that stands with that choice. */
function lossesOf({ state, receipt }: Row): string[] {
  if (state !== "kept" || !receipt) return [];
  const effects = [
    ...(receipt.losses ?? []),
    ...(receipt.comparison?.differences?.filter(({ check }) => check === "rows") ?? []),
  ];
  const warnings = receipt.warnings.filter((warning) => effects.some((effect) => warning.startsWith(effect.text)));
  const lacking = receipt.notes?.filter((note) => note.startsWith("this file lacks")) ?? [];
  return remarksOf({ ...receipt, held_for: "", warnings: [...lacking, ...warnings] }).warnings;
}

export const warningsAbout = (row: Row) =>
  row.receipt ? remarksOf(row.receipt).warnings.filter((warning) => !lossesOf(row).includes(warning)) : [];

function badgeOf(row: Row): [tone: string, label: string] {
  const { state, receipt, repeat } = row;
  if (state === "in" && receipt?.state === "held") return ["info", text.held];
  if (state === "in") return ["good", repeat ? text.alreadyLoaded : text.loaded];
  if (state === "kept") return ["warn", text.undecided];
  if (row.problem && isQuestion(row.problem)) return ["warn", text.needsAnswer];
  if (state !== "ready") return state === "left out" ? ["", text.leftOut] : ["bad", text.blocked];
  return warningsAbout(row).length || receipt?.rejected || receipt?.held_for
    ? ["warn", text.check]
    : ["good", text.ready];
}

interface Props {
  row: Row;
  table: Table;
  /** Given if it is one of a list, which shows these warnings itself. */
  common?: string[];
  retry?(): void;
  checkLeniently?(abort: AbortSignal): Promise<Receipt>;
}

/** What loading one file or month would do, and what the sender has to decide. */
export function Verdict({ row, table, common, ...ways }: Props) {
  const { state, part, receipt, problem, correctable } = row;
  const [tone, label] = badgeOf(row);
  const open = state === "ready" || state === "kept";
  const Details = common ? Remarks : Findings;
  if (!common && receipt?.duplicate) {
    return (
      <Notice tone={receipt.deleted ? "warn" : "info"}>
        {sendText.duplicate} {!!receipt.deleted && sendText.deletedSince(receipt.deleted)}{" "}
        <a href={linkTo("receipt", { id: receipt.delivery_id })}>{deliveryText.viewReceipt}</a>
      </Notice>
    );
  }

  return (
    <div class="stack verdict">
      <span class={`badge ${tone}`}>{label}</span>
      {open && part.existing_rows !== undefined && <AddOrReplace row={row} table={table} />}
      {correctable && <a href={linkWith({ amends: correctable })}>{sendText.correctInstead}</a>}
      {receipt && (
        <Details
          receipt={row.repeat ? { ...receipt, results: undefined } : receipt} // none of them is new now
          except={[...(common ?? []), ...lossesOf(row)]}
          remedies={open && <WaysOut row={row} listed={!!common} />}
        />
      )}
      {common && !!receipt?.excluded && <span>{text.excluded(receipt.excluded)}</span>}
      {state === "ready" && receipt?.held_for && <p>{sendText.willBeHeld}</p>}
      {state === "rival" ? (
        <span>{text.rival}</span>
      ) : problem?.code === "no-period" ? (
        <span>{text.chooseMonth}</span>
      ) : (
        problem && !(common && isQuestion(problem)) && <Refusal problem={problem} {...ways} />
      )}
    </div>
  );
}

function AddOrReplace({ row, table }: Pick<Props, "row" | "table">) {
  const id = useId();
  const { period, existing_rows: before = 0, held_files: held = 0 } = row.part;
  const { accepted, needs_mode, mapping } = row.receipt!;
  const chosen = modeOf(period) ?? (needs_mode ? undefined : "replace");
  const byKey = mapping?.missing_key === "generate" ? text.addWithoutNumbers : text.addByKey;
  const option = (mode: Mode, label: string, effects: string[]) => (
    <label class="check">
      <input type="radio" name={id} checked={chosen === mode} onChange={() => decide(withMode([period], mode))} />
      <span>
        <b>{label}</b>{" "}
        {effects.map((effect) => (
          <small>{effect}</small>
        ))}
      </span>
    </label>
  );
  return (
    <fieldset class="stack">
      <legend>{text.has(before, !!table.reference)}</legend>
      {option("append", text.add, [table.key ? byKey : text.addEffect(before, accepted)])}
      {option("replace", text.replace, [
        held ? text.replaceHeld(held, accepted) : text.replaceEffect(before, accepted),
        ...lossesOf(row).filter((loss) => !/^This file has \d+ rows?, and replaces \d+$/.test(loss)),
      ])}
    </fieldset>
  );
}

function WaysOut({ row: { upload, part, receipt, state }, listed }: { row: Row; listed: boolean }) {
  const { share = 0, column } = receipt!.outside_period ?? {};
  const misdated = share > TOLERATED_SHARE && !receipt!.amends;
  return (
    <>
      {state === "ready" && receipt!.losses && (
        <button onClick={() => decide(withMode([part.period], "append"))}>{text.addInstead}</button>
      )}
      {misdated && (
        <button onClick={() => decide({ period: "", periods: "", replace: "", append: "", split_column: column })}>
          {text.findMonth}
        </button>
      )}
      {listed ? (
        <button onClick={() => chooseMonth(upload.id, part, "")}>{text.leaveOut}</button>
      ) : (
        <button onClick={discardUploads}>{text.chooseAnother}</button>
      )}
    </>
  );
}
