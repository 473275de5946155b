import type { Rows } from "../api/arrow";
import { request, v1 } from "../api/http";
import type { Query, Statement } from "../api/types";
import { fileName } from "../lib/format";
import { unique } from "../lib/lists";
import { t } from "../text/en";
import { closeDialog, openDialog } from "../widgets/dialog";
import { Action } from "../widgets/form";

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

/** Names a result that has no title after the comment that opens its statement, or else its table and columns. */
export function nameOf({ sql }: Statement, { columns }: Rows): string {
  const comment = /^\s*(?:--\s|#)(.+)|^\s*\/\*(.+?)\*\//.exec(sql);
  if (comment) return comment[1] ?? comment[2];
  const table = /\bFROM\s+((?:`[^`]+`|[\p{L}\p{N}_.])+)(?![^()]*\))/iu.exec(sql)?.[1] ?? "";
  return [table, ...(columns.length > 4 ? [] : columns.map(({ name }) => name))].join(" ");
}

async function save(query: Query, name: string, format: string, zone?: string) {
  const href =
    v1`/queries/${query.id}/results?format=${format}&download=${fileName(name)}` +
    (zone ? `&tz=${encodeURIComponent(zone)}` : "");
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
  const menu = (
    <div class="row">
      {others.map(([format, label]) => (
        <Action run={async () => save(await stored(), name, format, zone)}>{label}</Action>
      ))}
    </div>
  );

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
