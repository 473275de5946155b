import type { Preview, Receipt } from "../api/types";
import { formatCount } from "../lib/format";
import { t } from "../text/en";
import { Facts } from "../widgets/layout";
import { List } from "../widgets/list";
import { Notice } from "../widgets/notice";
import { reasonInWords, warningsInWords } from "./words";

/** The counts and warnings of a load or a check. */
export function Findings({ receipt, notes = [] }: { receipt: Receipt; notes?: string[] }) {
  return (
    <>
      <Warnings receipt={receipt} />
      <Facts
        large
        items={[
          [t.deliveries.rowsInTheFile, formatCount(receipt.records_in)],
          [t.deliveries.accepted, formatCount(receipt.accepted)],
          [t.deliveries.rejected, formatCount(receipt.rejected)],
          receipt.amended > 0 && [t.deliveries.correctedSince, formatCount(receipt.amended)],
          !!receipt.deleted && [t.deliveries.deletedSince, formatCount(receipt.deleted)],
          !!receipt.excluded && [t.deliveries.excluded, formatCount(receipt.excluded)],
        ]}
      />
      {receipt.rejected > 0 && <Reasons receipt={receipt} />}
      {receipt.lines_withheld && <Notice tone="info">{t.deliveries.linesWithheld}</Notice>}
      <TechnicalNotes notes={[...receipt.warnings, ...(receipt.notes ?? []), ...notes]} />
    </>
  );
}

const Warnings = ({ receipt }: { receipt: Receipt }) =>
  warningsInWords(receipt).map(({ tone, text }) => <Notice tone={tone}>{text}</Notice>);

/** The warnings of a load and the reasons for its open rejects, for a page that shows the counts itself. */
export function Remarks({ receipt }: { receipt: Receipt }) {
  // Cells that were typed over met no spreadsheet.
  const expected = (warning: string) => !receipt.filename && warning.includes("was not at fault");
  const warnings = receipt.warnings.filter((warning) => !receipt.amends || !expected(warning));
  return (
    <>
      <Warnings receipt={{ ...receipt, warnings }} />
      {receipt.rejected > receipt.amended && <Reasons receipt={receipt} />}
    </>
  );
}

function RejectedLine({ raw = "", cell_span }: NonNullable<Receipt["first_rejects"]>[number]) {
  if (!cell_span) return <code>{raw}</code>;
  const part = (from: number, to?: number) => [...raw].slice(from, to).join("");
  return (
    <code>
      {part(0, cell_span[0])}
      <mark>{part(...cell_span)}</mark>
      {part(cell_span[1])}
    </code>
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
          [t.deliveries.whyRejected, (p) => reasonInWords(p.reason)],
          [t.deliveries.column, (p) => p.column ?? t.deliveries.wholeRow],
          [t.deliveries.rows, (p) => formatCount(p.count)],
          [t.deliveries.atLine, (p) => p.lines.join(", ") + (p.count > p.lines.length ? ", …" : "")],
          [
            t.deliveries.example,
            (p) => <RejectedLine line={p.lines[0]} {...first_rejects?.find((r) => r.line === p.lines[0])} />,
          ],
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
