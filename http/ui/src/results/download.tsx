import { request, v1 } from "../api/http";
import type { Query } from "../api/types";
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

async function save(query: Query, format: string) {
  const href = v1`/queries/${query.id}/results?format=${format}&download=result`;
  // The browser would hide why a download fails, so ask for one byte first.
  await request("GET", href, { headers: { Range: query.rows ? "bytes=0-0" : "" } });
  Object.assign(document.createElement("a"), { href, download: "" }).click();
  closeDialog();
}

/** Downloads all rows of the result on the screen, without running the query again. */
export function Download({ query }: { query: Query }) {
  const [[best, label], ...others] = Object.entries(formats).slice(query.rows > EXCEL_ROWS ? 1 : 0);
  const menu = (
    <div class="row">
      {others.map(([format, name]) => (
        <Action run={() => save(query, format)}>{name}</Action>
      ))}
    </div>
  );

  return (
    <div class="joined">
      <Action primary run={() => save(query, best)}>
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
