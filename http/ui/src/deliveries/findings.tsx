import type { Preview, Receipt } from "../api/types";
import { formatCount, formatPeriod, sentence } from "../lib/format";
import { t } from "../text/en";
import { Facts } from "../widgets/layout";
import { List } from "../widgets/list";
import { Notice } from "../widgets/notice";

/** Drops the advice for the command line from a message: "a is odd; declare skip=0" becomes "A is odd". */
export const plainWords = (message: string) => sentence(message.replace(/; [^;\n]*(\w=|assay )[^;\n]*/g, ""));

/** Warnings that only repeat what the page shows. Any other one stands out. */
const routine = /which its cells prove|rejected and not loaded|the table begins here/;

function inWords(warning: string, { comparison, period }: Receipt): string {
  const rows = comparison?.differences?.find((d) => d.check === "rows" && warning.startsWith(d.text));
  if (comparison && rows) {
    return t.deliveries.rowsDiffer(Number(rows.now), Number(rows.before), formatPeriod(comparison.period));
  }

  const dates = /^no row has a date in period .* ranges from (\S+) to ([\d-]+); [^(]*$/.exec(warning);
  return dates ? t.deliveries.wrongMonth(formatPeriod(period), dates[1], dates[2]) : plainWords(warning);
}

/** The counts and warnings of a load or a check. */
export function Findings({ receipt }: { receipt: Receipt }) {
  return (
    <>
      {receipt.warnings
        .filter((w) => !routine.test(w))
        .map((w) => (
          <Notice tone="warn">{inWords(w, receipt)}</Notice>
        ))}
      <Facts
        large
        items={[
          [t.deliveries.rowsInTheFile, formatCount(receipt.records_in)],
          [t.deliveries.accepted, formatCount(receipt.accepted)],
          [t.deliveries.rejected, formatCount(receipt.rejected)],
          receipt.amended > 0 && [t.deliveries.correctedSince, formatCount(receipt.amended)],
          !!receipt.deleted && [t.deliveries.deletedSince, formatCount(receipt.deleted)],
        ]}
      />
      {receipt.rejected > 0 && <Reasons receipt={receipt} />}
      <TechnicalNotes notes={receipt.warnings} />
    </>
  );
}

export function TechnicalNotes({ notes }: { notes: string[] }) {
  return notes.length ? (
    <details class="no-print">
      <summary>{t.deliveries.technicalDetails}</summary>
      <pre>{notes.join("\n")}</pre>
    </details>
  ) : null;
}

function Reasons({ receipt: { problems = [], first_rejects, rejected } }: { receipt: Receipt }) {
  const unlisted = problems.reduce((rest, p) => rest - p.count, rejected);
  return (
    <>
      <List
        label={t.deliveries.rejectedRowsByReason}
        items={problems}
        step={Infinity}
        columns={[
          [t.deliveries.whyRejected, (p) => sentence(p.reason.replace(/ \([A-Z]+[\d(,)]*\)$/, ""))],
          [t.deliveries.column, (p) => p.column ?? t.deliveries.wholeRow],
          [t.deliveries.rows, (p) => formatCount(p.count)],
          [t.deliveries.atLine, (p) => p.lines.join(", ") + (p.count > p.lines.length ? ", …" : "")],
          [t.deliveries.example, (p) => <code>{first_rejects?.find((r) => r.line === p.lines[0])?.raw}</code>],
        ]}
      />
      {unlisted > 0 && <p>{t.deliveries.otherReasons(unlisted)}</p>}
    </>
  );
}

export function Understood({
  file: { dialect, sheet, preamble, trailer, aside = [] },
}: {
  file: Omit<Preview, "sample">;
}) {
  const text = !dialect.format && !sheet;
  return (
    <Facts
      items={[
        !!dialect.format && [t.deliveries.format, dialect.format],
        !!sheet && [t.deliveries.sheet, sheet],
        text && [t.deliveries.encoding, dialect.charset.toUpperCase()],
        text && [t.deliveries.separator, t.separators[dialect.delimiter] ?? dialect.delimiter],
        [t.deliveries.titleLinesSkipped, preamble],
        [t.deliveries.footerLinesSkipped, trailer],
        aside.length > 0 && [
          t.deliveries.skippedText,
          <code>
            {aside
              .map((line) => line.text)
              .join("\n")
              .trim()}
          </code>,
        ],
      ]}
    />
  );
}
