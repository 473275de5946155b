import type { ComponentChildren } from "preact";
import { can } from "../api/me";
import type { Preview, Receipt } from "../api/types";
import { formatCount, formatPeriod } from "../lib/format";
import { useTestLabel } from "../names/lookup";
import { linkTo } from "../state/route";
import { deliveryText } from "../text/deliveries";
import { t } from "../text/en";
import { sendText } from "../text/send";
import { batch } from "../text/months";
import { resultText } from "../text/sources";
import { Facts } from "../widgets/layout";
import { List } from "../widgets/list";
import { Notes, Notice } from "../widgets/notice";
import { reasonInWords, remarksOf } from "./words";

interface Props {
  receipt: Receipt;
  /** The warnings that the page shows elsewhere. */
  except?: string[];
  /** What can be done about the warnings. */
  remedies?: ComponentChildren;
}

/** The counts and warnings of a load or a check. */
export function Findings(props: Props) {
  const { receipt } = props;
  return (
    <>
      <FileWarnings {...props} />
      <Facts
        large
        items={[
          [deliveryText.rowsInTheFile, formatCount(receipt.records_in)],
          [deliveryText.accepted, formatCount(receipt.accepted)],
          [deliveryText.rejected, formatCount(receipt.rejected)],
          receipt.amended > 0 && [deliveryText.correctedSince, formatCount(receipt.amended)],
          !!receipt.deleted && [deliveryText.deletedSince, formatCount(receipt.deleted)],
          !!receipt.excluded && [deliveryText.excluded, formatCount(receipt.excluded)],
          ...resultCounts(receipt),
        ]}
      />
      {receipt.rejected > 0 && <Reasons receipt={receipt} />}
      {receipt.lines_withheld && <Notice tone="info">{deliveryText.linesWithheld}</Notice>}
      {receipt.months && (
        <List
          label={resultText.merged}
          items={receipt.months}
          columns={[
            [
              sendText.month,
              ({ period }) =>
                receipt.rehearsal ? (
                  formatPeriod(period)
                ) : (
                  <a href={linkTo("month", { table: receipt.table, source: receipt.source, period })}>
                    {formatPeriod(period)}
                  </a>
                ),
            ],
            [deliveryText.accepted, ({ accepted }) => formatCount(accepted)],
            [deliveryText.rejected, ({ rejected }) => formatCount(rejected)],
          ]}
        />
      )}
      <FileNotes receipt={receipt} />
    </>
  );
}

/** What the rows mean to a table with a key. */
function resultCounts({ results }: Receipt): [string, string][] {
  if (!results) return [];
  const labels = Object.entries({ ...resultText.counts, ...resultText.rare }) as [
    keyof typeof resultText.counts,
    string,
  ][];
  return labels
    .filter(([name]) => name in resultText.counts || results[name])
    .map(([name, label]) => [label, formatCount(results[name] ?? 0)]);
}

function FileWarnings({ receipt, except = [], remedies }: Props) {
  const { table, proposed_key: key } = receipt;
  const texts = remarksOf(receipt).warnings.filter((text) => !except.includes(text));
  const code = /(?<=^Test ").*?(?=" )/;
  const labelOf = useTestLabel(can("select") && texts.some((text) => code.test(text)) ? table : "");
  return texts.length ? (
    <Notice tone="warn">
      {texts.map((text) => (
        <p>{text.replace(code, labelOf)}</p>
      ))}
      <div class="row remedies no-print">
        {remedies}
        {key && can("manage") && (
          <a class="button" href={linkTo("tables", { table, tab: "patients", key: key.join() })}>
            {resultText.setKey}
          </a>
        )}
      </div>
    </Notice>
  ) : null;
}

function FileNotes({ receipt }: Props) {
  return <Notes notes={remarksOf(receipt).notes} />;
}

/** Findings in short, for a page that lists several files. */
export function Remarks(props: Props) {
  const { receipt } = props;
  const counts = resultCounts(receipt)
    .filter(([, n]) => n !== "0")
    .map(([label, n]) => `${n} ${label.toLowerCase()}`);
  return (
    <>
      {counts.length > 0 && <span>{counts.join(", ")}</span>}
      <FileWarnings {...props} />
      {receipt.rejected > receipt.amended && (
        <details>
          <summary>{batch.rejected(receipt.rejected)}</summary>
          <Reasons receipt={receipt} />
        </details>
      )}
      <FileNotes receipt={receipt} />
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

function Reasons({ receipt: { problems = [], first_rejects, rejected } }: { receipt: Receipt }) {
  const unlisted = problems.reduce((rest, p) => rest - p.count, rejected);
  return (
    <>
      <List
        label={deliveryText.rejectedRowsByReason}
        items={problems}
        step={Infinity}
        columns={[
          [deliveryText.whyRejected, (p) => reasonInWords(p.reason)],
          [deliveryText.column, (p) => p.column ?? deliveryText.wholeRow],
          [deliveryText.rows, (p) => formatCount(p.count)],
          [deliveryText.atLine, (p) => p.lines.join(", ") + (p.count > p.lines.length ? ", …" : "")],
          [
            deliveryText.example,
            (p) => <RejectedLine line={p.lines[0]} {...first_rejects?.find((r) => r.line === p.lines[0])} />,
          ],
        ]}
      />
      {unlisted > 0 && <p>{deliveryText.otherReasons(unlisted)}</p>}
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
        !!dialect.format && [deliveryText.format, dialect.format],
        !!sheet && [deliveryText.sheet, sheet],
        text && [deliveryText.encoding, dialect.charset.toUpperCase()],
        text && [deliveryText.separator, t.separators[dialect.delimiter] ?? dialect.delimiter],
        [deliveryText.titleLinesSkipped, preamble],
        [deliveryText.footerLinesSkipped, trailer],
        aside.length > 0 && [
          deliveryText.skippedText,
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
