import { quoteName, quoteText } from "../api/names";
import { selectRows } from "../api/sql";
import { columnsInWords, sentence } from "../lib/format";
import { DownloadQuery } from "../results/download";
import { useLoad } from "../state/load";
import { route, setParams } from "../state/route";
import { t } from "../text/en";
import { exposureText as text } from "../text/exposure";
import { Checkbox, Select } from "../widgets/form";
import { Page } from "../widgets/layout";
import { ListCard } from "../widgets/list";

const COLUMNS = [
  "grantee",
  "grantee_kind",
  "through",
  "table_name",
  "way",
  "object",
  "rights_of",
  "identifier",
  "opt_outs",
  "column_names",
  "row_filter",
  "note",
] as const;

type Way = Record<(typeof COLUMNS)[number], string>;

async function loadWays(abort: AbortSignal): Promise<Way[]> {
  const { rows } = await selectRows({ sql: `SELECT ${COLUMNS.join(", ")} FROM assay.exposure` }, abort);
  return rows.map((row) => Object.fromEntries(COLUMNS.map((name, i) => [name, String(row[i])])) as Way);
}

const isOpen = (way: Way) => way.identifier === "clear" || way.opt_outs === "no";

/** Those who keep a table are meant to see all of it, so their lines need no second look. */
const isExpected = (way: Way) =>
  [way.grantee, way.through].some(
    (name) =>
      name === "administrator" || name === "steward" || (name === "hospital" && way.row_filter.startsWith("source ")),
  );

/** A study keeps its patients in a table whose name nobody has chosen. */
function wayInWords({ way, object, table_name }: Way): string {
  const [, study] = /^study_(.+)\.cohort_[a-z\d]{6}$/.exec(object) ?? [];
  return study
    ? text.cohortOf(study)
    : object === table_name
      ? way === "grant"
        ? text.ownRight
        : way
      : `${way} ${object}`;
}

function Verdict({ way, value, open }: { way: Way; value: string; open: string }) {
  const tone = value !== open ? "good" : isExpected(way) ? "info" : "warn";
  return <span class={`badge ${tone}`}>{value === "clear" ? text.inClear : value}</span>;
}

function inShort(ways: Way[]): string {
  const clear = ways.filter((way) => way.identifier === "clear" && way.grantee_kind === "user");
  const users = (some: Way[]) => new Set(some.map(({ grantee }) => grantee)).size;
  return text.summary(users(clear), users(clear.filter((way) => !isExpected(way))));
}

/** Selects the lines that the page shows. */
function downloadSQL(who: string, table: string, onlyOpen: boolean): string {
  const conditions = [
    who && `grantee = ${quoteText(who)}`,
    table && `table_name = ${quoteText(table)}`,
    onlyOpen && "(identifier = 'clear' OR opt_outs = 'no')",
  ];
  const columns = COLUMNS.map((name) => `${name} AS ${quoteName(text.headings[name])}`);
  return `SELECT ${columns.join(", ")} FROM assay.exposure WHERE ${conditions.filter(Boolean).join(" AND ") || "TRUE"}`;
}

export function ExposureScreen() {
  const { who = "", table = "", open } = route.value.params;
  const ways = useLoad(loadWays, []);
  const names = (column: keyof Way) => [...new Set(ways.data?.map((way) => way[column]))].sort();
  const shown = ways.data?.filter(
    (way) => (!who || way.grantee === who) && (!table || way.table_name === table) && (!open || isOpen(way)),
  );

  return (
    <Page
      title={t.shell.exposure}
      about={text.intro}
      actions={<DownloadQuery label={text.download} name={t.shell.exposure} sql={downloadSQL(who, table, !!open)} />}
    >
      <strong>{ways.data ? inShort(ways.data) : "\u00a0"}</strong>
      <ListCard
        label={text.ways}
        value={{ ...ways, data: shown }}
        empty={text.none}
        tools={
          <>
            <Select
              label={text.who}
              value={who}
              choices={[["", text.everybody], ...names("grantee")]}
              onChange={(who) => setParams({ who })}
            />
            <Select
              label={text.table}
              value={table}
              choices={[["", text.allTables], ...names("table_name")]}
              onChange={(table) => setParams({ table })}
            />
            <Checkbox label={text.onlyOpen} on={!!open} onChange={(on) => setParams({ open: on ? "1" : "" })} />
          </>
        }
        columns={[
          [
            text.who,
            (way) => (
              <>
                {way.grantee} <span class="muted">{way.through ? text.as(way.through) : way.grantee_kind}</span>
              </>
            ),
          ],
          [text.table, (way) => way.table_name],
          [text.way, wayInWords],
          [text.rights, (way) => way.rights_of],
          [text.identifier, (way) => <Verdict way={way} value={way.identifier} open="clear" />],
          [text.optOuts, (way) => <Verdict way={way} value={way.opt_outs} open="no" />],
          [
            text.shows,
            (way) => (
              <>
                {columnsInWords(way.column_names)}
                <div class="muted">{text.rows(way.row_filter)}</div>
                {way.note && <div>{sentence(way.note)}</div>}
              </>
            ),
          ],
        ]}
      />
    </Page>
  );
}
