// What a click on a mark offers: to filter the page by its values, or to see the rows behind it.

import type { DashboardFilter } from "../api/dashboard";
import { useState } from "preact/hooks";
import { momentOf } from "../api/derived";
import { readAll, v1 } from "../api/http";
import { same } from "../api/names";
import { readRows, runQuery } from "../api/sql";
import { groupedPart } from "../api/statement";
import type { Query, Statement, Table } from "../api/types";
import type { Picked } from "../charts/spec";
import { Warnings } from "../charts/warnings";
import { withNames } from "../names/lookup";
import { StudyNote } from "../names/study";
import { valueLabel } from "../names/values";
import { Download } from "../results/download";
import { Grid, headingIn, PAGE_ROWS } from "../results/grid";
import { QueryProgress } from "../results/progress";
import { unlessOfPatient } from "../state/concealed";
import { useLoad } from "../state/load";
import { setParams } from "../state/route";
import { words as askWords } from "../text/ask";
import { words } from "../text/dashboards";
import { t } from "../text/en";
import { answerText } from "../text/results";
import { closeDialog, openDialog } from "../widgets/dialog";
import { Action } from "../widgets/form";
import { Await, Notice } from "../widgets/notice";
import { isSystemTable, type Outcome } from "./run";
import { choose, type Chosen, EXTRA, labelOf } from "./selection";

/** The server returns no more, unless it is asked for all. */
const MAX_ROWS_BEHIND = 10_000;

const HEADINGS = { _source: t.ask.sendingHospital, _period: t.ask.deliveryMonth, _subject: askWords.patient };

interface Page {
  chosen: Chosen[];
  tables: Table[];
}

/** Finds the filter for a column of a result: by the column that it shows, or else by its name. */
function filterFor({ index, name }: Picked, { query }: Outcome, { chosen, tables }: Page): DashboardFilter | undefined {
  const { table = "", column = "" } = query.origins?.[index] ?? {};
  const stored = tables.find((each) => same(each.name, table));
  const isListed = !stored && query.tables?.some(isSystemTable) && ["source", "period"].includes(column);
  const existing =
    chosen.find((filter) => same(filter.column, isListed ? `_${column}` : column)) ??
    chosen.find((filter) => same(filter.name, name) || same(filter.column, name));

  // Under an outer join, a filter on a list of codes would blank the other names instead of leaving their rows out.
  const reachable = query.tables?.some((each) => same(each, table)) && !stored?.reference;
  return existing ?? (reachable ? { name: EXTRA + column, column, kind: "values" } : undefined);
}

export function openMark(title: string, picked: Picked[], outcome: Outcome, page: Page) {
  const spell = ({ index, value }: Picked) => valueLabel(value, outcome.head.columns[index]?.names?.get(value));
  const offers = picked.flatMap((each) => {
    const filter = filterFor(each, outcome, page);
    return filter && (filter.kind !== "range" || each.value) ? [{ filter, value: each.value, label: spell(each) }] : [];
  });

  function narrow({ filter, value }: (typeof offers)[number]) {
    closeDialog();
    setParams(choose(page.chosen, filter, filter.kind === "range" ? [value, value] : [value]));
  }

  const heading = picked.map(spell).join(" · ");
  openDialog(
    heading,
    <>
      {offers.map((offer) => (
        <Action run={() => narrow(offer)}>{words.filterTo(labelOf(offer.filter), offer.label)}</Action>
      ))}
      <Action primary run={() => openRows(`${title}, ${heading}`, picked, outcome.statement)}>
        {words.showRows}
      </Action>
    </>,
  );
}

export function openRows(title: string, picked: Picked[], statement: Statement) {
  const rows_behind = Object.fromEntries(picked.map(({ name, value }) => [name, value]));
  openDialog(
    words.rowsOf(title),
    <RowsBehind
      title={title}
      statement={{ ...statement, sql: groupedPart(statement.sql), rows_behind, slot_behind: true }}
    />,
  );
}

function RowsBehind({ title, statement }: { title: string; statement: Statement }) {
  const [running, setRunning] = useState<Query>();
  const value = useLoad(async (abort) => {
    const query = await runQuery(statement, abort, setRunning);
    return {
      query,
      head: await withNames(await readRows(query.id, 0, PAGE_ROWS), query, await readAll<Table>(v1`/tables`)),
    };
  }, []);

  // The result on the screen goes with this dialog, which the choice of a format replaces. This one expires by itself.
  const allRows = (shown: Query) =>
    runQuery({ ...statement, all_behind: true }, new AbortController().signal, undefined, { at: momentOf(shown) });

  if (!value.data && !value.error)
    return (
      <div class="wide" aria-busy="true">
        <QueryProgress query={running} />
      </div>
    );
  return (
    <div class="stack wide">
      <Await value={value}>
        {({ query, head }) => (
          <>
            <div class="row spread">
              <p>{answerText.size(query.rows, head.columns.length)}</p>
              <Download
                head={head}
                query={query}
                stored={() => allRows(query)}
                name={unlessOfPatient(title, { q: statement.sql })}
                headingOf={(column) => headingIn(HEADINGS, column)}
              />
            </div>
            {query.rows === MAX_ROWS_BEHIND && <Notice tone="warn">{answerText.screenOnly(query.rows)}</Notice>}
            <StudyNote studies={[query.study]} />
            <Warnings warnings={query.warnings ?? []} />
            <Grid query={query} head={head} labels={HEADINGS} />
          </>
        )}
      </Await>
    </div>
  );
}
