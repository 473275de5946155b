import { type Signal, signal } from "@preact/signals";
import { ChevronDown, Download as DownloadIcon } from "lucide";
import { useEffect, useMemo } from "preact/hooks";
import type { Rows } from "../api/arrow";
import { call, problemOf, request, v1 } from "../api/http";
import { quoteName, quoteText } from "../api/names";
import { runQuery } from "../api/sql";
import type { Query, Statement, Warning } from "../api/types";
import type { Exporter } from "../charts/chart";
import { fileName } from "../lib/format";
import { unique } from "../lib/lists";
import { studyNote, withStudy } from "../names/study";
import { isConcealed } from "../state/route";
import { notify } from "../state/toast";
import { charts } from "../text/charts";
import { answerText } from "../text/results";
import { closeDialog, openDialog } from "../widgets/dialog";
import { Action, Checkbox } from "../widgets/form";
import { Icon } from "../widgets/icon";
import { Popover } from "../widgets/popover";
import { isExact } from "./grid";
import { clipped, columnsOf, type Layout } from "./layout";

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

/** People read these, so they follow the screen. The others are for programs, and stay as the API gives them. */
const SPREADSHEETS = ["xlsx", "csv", "tsv"];

/** Names a result that has no title after the comment that opens its statement, or else its table and columns. */
export function nameOf({ sql }: Statement, { columns }: Rows): string {
  const comment = /^\s*(?:--\s|#)(.+)|^\s*\/\*(.+?)\*\//.exec(sql);
  if (comment) return comment[1] ?? comment[2];
  const table = /\bFROM\s+((?:`[^`]+`|[\p{L}\p{N}_.])+)(?![^()]*\))/iu.exec(sql)?.[1] ?? "";
  return [table, ...(columns.length > 4 ? [] : columns.map(({ name }) => name))].join(" ");
}

const doubles = signal(false);

const DoublesChoice = () => (
  <Checkbox label={answerText.doubles} on={doubles.value} onChange={(on) => (doubles.value = on)} />
);

interface File {
  name: string;
  format: string;
  zone?: string;
  /** Without one, the file has the columns of the result with all their places. */
  layout?: Layout;
  /** The study, for rows that the page has put together. Otherwise the query tells. */
  study?: string;
}

async function save(query: Query, { name, format, zone, layout, study = query.study }: File) {
  if (format === "xlsx" && query.rows > EXCEL_ROWS) throw new Error(answerText.tooLongForExcel(query.rows));

  const notes = [...(study ? [{ code: "study", message: studyNote(study) }] : []), ...(layout?.notes ?? [])];
  const body = { ...layout, notes: notes.map(({ code, message }) => ({ code, message: clipped(message) })) };
  const isArranged = SPREADSHEETS.includes(format) && (layout || study);
  const stored = isArranged && (await call<{ layout: string }>("PUT", v1`/queries/${query.id}/layout`, { body }));

  const file = fileName(withStudy(isConcealed() ? "" : name, study));
  const href =
    v1`/queries/${query.id}/results?format=${format}&download=${file}` +
    (stored ? `&layout=${stored.layout}` : "") +
    (zone ? `&tz=${encodeURIComponent(zone)}` : "") +
    (doubles.value && TYPED_FORMATS.includes(format) ? "&doubles=true" : "");
  // The browser would hide why a download fails, so ask for one byte first.
  await request("GET", href, { headers: { Range: query.rows ? "bytes=0-0" : "" } });
  Object.assign(document.createElement("a"), { href, download: "" }).click();
  closeDialog();
}

interface Props {
  /** The result on the screen, and its first rows. */
  query: Query;
  head: Rows;
  /** Returns the result to write, which may have more rows or another order. */
  stored(): Promise<Query>;
  /** Runs the statement again. */
  retry?(): void;
  name: string;
  headingOf?(column: string): string;
  /** The page's own warnings. The server adds its own to a workbook. */
  notes?: Warning[];
  exporter?: Signal<Exporter | undefined>;
  /** It gives only entries, for the menu of a card. */
  inMenu?: boolean;
}

function layoutFor({ head, notes, headingOf = (column) => column }: Props, whole: Query): Layout | undefined {
  const columns = columnsOf({ head, isWhole: whole.rows <= head.rows.length, headingOf, keepsSigns: isExact() });
  if (isExact() && columns.length === head.columns.length) return undefined;
  return { columns, trim_zeros: !isExact(), notes };
}

/** Downloads all rows of the result on the screen, with its headings and names, in the order shown. */
export function Download(props: Props) {
  const { query, head, stored, name } = props;
  const [[best, label], ...others] = Object.entries(formats).slice(query.rows > EXCEL_ROWS ? 1 : 0);
  const zones = unique(head.columns.filter(({ type }) => type === "TIMESTAMP").map(({ zone }) => zone));
  const zone = zones.length === 1 ? zones[0] : undefined;
  async function download(format: string) {
    try {
      const whole = await stored();
      await save(whole, { name, format, zone, layout: layoutFor(props, whole) });
    } catch (error) {
      if (problemOf(error).code !== "rights-changed" || !props.retry) throw error;
      closeDialog();
      notify(answerText.askedAnew);
      props.retry();
    }
  }
  const picture = props.exporter?.value;
  const entries = (
    <>
      {picture &&
        (["png", "svg"] as const).map((format) => (
          <Action run={() => picture(format)}>{charts.export(format.toUpperCase())}</Action>
        ))}
      <Action run={() => openDialog(answerText.otherFormats, <Formats offered={others} save={download} />)}>
        {answerText.otherFormats}
      </Action>
    </>
  );
  const first = (
    <Action run={() => download(best)}>
      {!props.inMenu && <Icon of={DownloadIcon} />}
      {answerText.download(label)}
    </Action>
  );
  if (props.inMenu)
    return (
      <>
        {first}
        {entries}
      </>
    );

  return (
    <div class="joined">
      {first}
      <Popover isMenu class="square" label={answerText.moreDownloads} summary={<Icon of={ChevronDown} />}>
        {entries}
      </Popover>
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

interface QueryProps extends Pick<File, "name" | "zone" | "study">, Pick<Layout, "notes"> {
  primary?: boolean;
  label: string;
  sql: string;
}

/** Downloads the result of a statement that runs only then. The result lasts as long as the button. */
export function DownloadQuery({ label, sql, notes, primary, ...file }: QueryProps) {
  const control = useMemo(() => new AbortController(), []);
  useEffect(() => () => control.abort(), []);
  const run = async (format: string) =>
    save(await runQuery({ sql }, control.signal), { ...file, format, layout: { trim_zeros: true, notes } });
  return (
    <Action primary={primary} run={() => openDialog(label, <Formats offered={Object.entries(formats)} save={run} />)}>
      <Icon of={DownloadIcon} />
      {label}
    </Action>
  );
}

/** Returns a statement for rows that the page has put together, so that the server writes them like any other file. */
export function constantSQL(headings: string[], rows: (string | number | null | undefined)[][]): string {
  const literal = (cell: (typeof rows)[0][0]) => (typeof cell === "string" ? quoteText(cell) : String(cell ?? "NULL"));
  const values = rows.map((row, i) => `(${[i, ...row].map(literal).join(", ")})`).join(",\n");
  const columns = headings.map(quoteName).join(", ");
  return `SELECT ${columns} FROM (VALUES ${values}) AS constant (_line, ${columns}) ORDER BY _line`;
}
