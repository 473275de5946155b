import { signal } from "@preact/signals";
import { useEffect, useMemo } from "preact/hooks";
import type { Rows } from "../api/arrow";
import { request, v1 } from "../api/http";
import { quoteName, quoteText } from "../api/names";
import { runQuery } from "../api/sql";
import type { Query, Statement } from "../api/types";
import { fileName } from "../lib/format";
import { unique } from "../lib/lists";
import { isConcealed } from "../state/route";
import { t } from "../text/en";
import { closeDialog, openDialog } from "../widgets/dialog";
import { Action, Checkbox } from "../widgets/form";

const EXCEL_ROWS = 1_048_575;

const formats = {
  xlsx: "Excel",
  csv: "CSV",
  tsv: "TSV",
  parquet: "Parquet",
  feather: "Feather",
  arrow: "Arrow",
  json: "JSON",
  ndjson: "JSON Lines",
};

const TYPED_FORMATS = ["parquet", "feather", "arrow"];

/** Names a result that has no title after the comment that opens its statement, or else its table and columns. */
export function nameOf({ sql }: Statement, { columns }: Rows): string {
  const comment = /^\s*(?:--\s|#)(.+)|^\s*\/\*(.+?)\*\//.exec(sql);
  if (comment) return comment[1] ?? comment[2];
  const table = /\bFROM\s+((?:`[^`]+`|[\p{L}\p{N}_.])+)(?![^()]*\))/iu.exec(sql)?.[1] ?? "";
  return [table, ...(columns.length > 4 ? [] : columns.map(({ name }) => name))].join(" ");
}

const doubles = signal(false);

const DoublesChoice = () => (
  <Checkbox label={t.results.doubles} on={doubles.value} onChange={(on) => (doubles.value = on)} />
);

async function save(query: Query, name: string, format: string, zone?: string) {
  const href =
    v1`/queries/${query.id}/results?format=${format}&download=${fileName(isConcealed() ? "" : name)}` +
    (zone ? `&tz=${encodeURIComponent(zone)}` : "") +
    (doubles.value && TYPED_FORMATS.includes(format) ? "&doubles=true" : "");
  // The browser would hide why a download fails, so ask for one byte first.
  await request("GET", href, { headers: { Range: query.rows ? "bytes=0-0" : "" } });
  Object.assign(document.createElement("a"), { href, download: "" }).click();
  closeDialog();
}

/** Downloads all rows of the result on the screen, in the order shown. */
export function Download({
  rows,
  head,
  stored,
  name,
}: {
  rows: number;
  head: Rows;
  stored(): Promise<Query>;
  name: string;
}) {
  const [[best, label], ...others] = Object.entries(formats).slice(rows > EXCEL_ROWS ? 1 : 0);
  const zones = unique(head.columns.filter(({ type }) => type === "TIMESTAMP").map(({ zone }) => zone));
  const zone = zones.length === 1 ? zones[0] : undefined;
  const menu = <Formats offered={others} save={async (format) => save(await stored(), name, format, zone)} />;

  return (
    <div class="joined">
      <Action primary run={async () => save(await stored(), name, best, zone)}>
        {t.results.download(label)}
      </Action>
      <button
        class="primary"
        aria-label={t.results.otherFormats}
        onClick={() => openDialog(t.results.otherFormats, menu)}
      >
        ▾
      </button>
    </div>
  );
}

function Formats(props: { offered: [string, string][]; save(format: string): unknown }) {
  return (
    <>
      <div class="row">
        {props.offered.map(([format, label]) => (
          <Action run={() => props.save(format)}>{label}</Action>
        ))}
      </div>
      <DoublesChoice />
    </>
  );
}

/** Downloads the result of a statement that runs only then. The result lasts as long as the button. */
export function DownloadQuery({ label, sql, name, zone }: { label: string; sql: string; name: string; zone?: string }) {
  const control = useMemo(() => new AbortController(), []);
  useEffect(() => () => control.abort(), []);
  const run = async (format: string) => save(await runQuery({ sql }, control.signal), name, format, zone);
  return (
    <button onClick={() => openDialog(label, <Formats offered={Object.entries(formats)} save={run} />)}>{label}</button>
  );
}

/** Returns a statement for rows that the page has put together, so that the server writes them like any other file. */
export function constantSQL(headings: string[], rows: (string | number | null | undefined)[][]): string {
  const literal = (cell: (typeof rows)[0][0]) => (typeof cell === "string" ? quoteText(cell) : String(cell ?? "NULL"));
  const values = rows.map((row, i) => `(${[i, ...row].map(literal).join(", ")})`).join(",\n");
  const columns = headings.map(quoteName).join(", ");
  return `SELECT ${columns} FROM (VALUES ${values}) AS constant (_line, ${columns}) ORDER BY _line`;
}
