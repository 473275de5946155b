// The server writes for the command line. This rewords what a clerk has to understand, and passes the rest through.

import type { Delivery, Receipt } from "../api/types";
import { formatPeriod, sentence } from "../lib/format";
import { unique } from "../lib/lists";
import { plainMessage } from "../lib/messages";
import { deliveryText } from "../text/deliveries";
import { month } from "../text/months";
import { reasonText } from "../text/reasons";

/** A clerk writes no SQL either. */
export const plainWords = (message: string) =>
  sentence(
    plainMessage(message)
      .replace(/; [^;\n]*[A-Z]{5} [A-Z]{3}[^;\n]*/g, "")
      .replace(/(?<!")\bNULL\b/g, "empty"),
  );

const OVERTAKEN = "a later file of its slot came";

/** Says why a held delivery no longer waits. Any other reason is a steward's own. */
export const endInWords = (reason = "") =>
  reason.startsWith(OVERTAKEN) ? deliveryText.overtaken : reason.replace(/^withdrawn by/, deliveryText.withdrawnBy);

/** Explains why a row was rejected. */
export function reasonInWords(reason: string): string {
  const scale = /more fraction digits.*DECIMAL\(\d+,(\d+)\)/.exec(reason);
  if (scale) return deliveryText.tooManyDecimals(Number(scale[1]));

  const known = Object.keys(reasonText).find((phrase) => reason.includes(phrase));
  return known ? reasonText[known] : sentence(reason.replace(/ \([A-Z]+[\d(,)]*\)$/, ""));
}

/** Warnings that only repeat what the page shows. */
const routine = [
  "in another notation than the rest",
  "rejected and not loaded",
  "of erased people",
  "that another type would hold",
  "the table begins here",
  "too few or too many delimiters",
  "more cells than columns",
];

type Facts = Pick<Receipt, "warnings" | "comparison" | "period">;

function warningInWords(warning: string, { comparison, period, warnings, state }: Facts & Partial<Receipt>): string {
  const hasEnded = ["rejected", "reverted", "superseded", "retired"].includes(state ?? "");
  if (hasEnded && warning.includes("count twice until")) return "";

  const change = comparison?.differences?.find((d) => warning.startsWith(d.text));
  const earlier = formatPeriod(comparison?.period ?? "");
  if (change?.check === "rows") return deliveryText.rowsDiffer(Number(change.now), Number(change.before), earlier);

  const [, column, now, before] = /^column (".*") is NULL in (.*) of the rows, (.*?) before/.exec(warning) ?? [];
  if (column) {
    const absent = warnings.some((other) => other.startsWith(`the file has no column ${column}`));
    return absent ? "" : deliveryText.emptyDiffers(column, now, before, earlier);
  }

  const footer = /^the last (\d+ )?records? w\w+ set aside as a trailer/.exec(warning);
  if (footer) return deliveryText.footerSkipped(Number(footer[1] ?? 1));

  const missing = /^the file has no column (".*"): it is NULL/.exec(warning);
  if (missing) return deliveryText.columnMissing(missing[1]);

  const dates = /^no row has a date in period .* ranges from (\S+) to ([\d-]+); [^(]*$/.exec(warning);
  return dates
    ? deliveryText.wrongMonth(formatPeriod(period), dates[1], dates[2])
    : plainWords(warning).replace(/period (\d{4}-\d\d)(?!-)/g, (_, named) => formatPeriod(named));
}

/** Divides what a receipt says into warnings, which the sender must look at, and notes. */
export function remarksOf(receipt: Facts & Partial<Receipt>): { warnings: string[]; notes: string[] } {
  // Cells that were typed over met no spreadsheet.
  const typed = receipt.amends && !receipt.filename ? ["was not at fault"] : [];
  const isNote = (warning: string) => [...routine, ...typed].some((phrase) => warning.includes(phrase));
  const said = (all: string[]) => unique(all.map((each) => warningInWords(each, receipt))).filter(Boolean);
  const warnings = said(receipt.warnings.filter((each) => !isNote(each)));
  // Nothing is routine if it is why the file has to wait.
  const waits = receipt.held_for && (receipt.rehearsal || receipt.state === "held");
  return {
    warnings: waits && !warnings.length ? [plainWords(receipt.held_for!)] : warnings,
    notes: said([...receipt.warnings.filter(isNote), ...(receipt.notes ?? [])]),
  };
}

export const rowsThatCount = ({ accepted, superseded_rows = 0 }: Delivery) => accepted - superseded_rows;

/** Says what the approval of a held file does to its month. */
export const effectOfApproval = ({ period, append }: Delivery & { append?: boolean }, receipt?: Receipt) =>
  period && (receipt?.needs_mode ? month.heldUndecided : append ? month.heldAdds : month.heldReplaces);

/** A held file that its sender took back, or that a later one displaced, was declined by nobody. */
export function shownState(state: string, { held_for = "" }: Partial<Receipt> = {}) {
  if (state !== "rejected") return state;
  if (held_for.startsWith(OVERTAKEN)) return "superseded";
  return held_for.startsWith("withdrawn by") ? "reverted" : state;
}
