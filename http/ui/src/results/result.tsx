import { useSignal } from "@preact/signals";
import { Settings2 } from "lucide";
import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import type { Rows } from "../api/arrow";
import { attended } from "../api/attended";
import { follow, type Params, problemOf, readAll, v1 } from "../api/http";
import { can } from "../api/me";
import { readRows, runQuery, stopIfRunning } from "../api/sql";
import { forScreen, isCompleteOnly, isCutOff, namesHospitals, reachesLimit, withChoices } from "../api/statement";
import type { Query, Statement, Table, Warning } from "../api/types";
import { tablesOf } from "../charts/attendance";
import { Chart, type ChartOptions, type Exporter } from "../charts/chart";
import { ChartControls } from "../charts/controls";
import { chartSpec, type ChartSpec, pickSpec } from "../charts/spec";
import { offeredFor, type Remedies, type Remedy, Warnings, withDerived } from "../charts/warnings";
import { formatBytes, sentence } from "../lib/format";
import { unique } from "../lib/lists";
import { isSign } from "../lib/signs";
import type { Cell } from "../lib/values";
import { withNames } from "../names/lookup";
import { StudyNote } from "../names/study";
import { useLoad } from "../state/load";
import { route, setParams } from "../state/route";
import { charts } from "../text/charts";
import { refusalText } from "../text/names";
import { answerText } from "../text/results";
import { completeText } from "../text/hospitals";
import { Action, Checkbox } from "../widgets/form";
import { Icon } from "../widgets/icon";
import { Tabs } from "../widgets/layout";
import { List, type ListColumn } from "../widgets/list";
import { Failure, Verbatim } from "../widgets/notice";
import { Popover } from "../widgets/popover";
import { Acceptable } from "../widgets/refusal";
import { type Origins, reviewed } from "./asked";
import { Download, nameOf } from "./download";
import { headingIn, PAGE_ROWS, SortedGrid } from "./grid";
import { PlanTree } from "./plan";
import { QueryProgress } from "./progress";
import { mapRemedy, usualRemedies } from "./remedies";
import { Sharing } from "./sharing";
import { useSorting } from "./sorting";
import { Summary } from "./summary";

interface Props extends ChartOptions {
  statement: Statement;
  /** The chart to show until the user chooses another. */
  suggested?(head: Rows): ChartSpec;
  initial?: string;
  /** The columns that were calculated. */
  figures?: string[];
  /** Stands in the quiet line. It may arrive after the result. */
  remark?: string;
  /** Lifts the screen's limit. */
  onUnlimit?(): void;
  /** The button that makes an alert of the statement. */
  alert?(query: Query): ComponentChildren;
  /** It is a report of the console's own, which nobody saves, shares or draws. */
  plain?: boolean;
  remedies?: Remedies;
  /** What the statement asks of. A refused one does not say which tables it has read. */
  table?: Parameters<typeof mapRemedy>[0];
  /** Runs the statement that the server proposes in place of a refused one. */
  onCorrect?(sql: string): void;
  onKeep?(hospitals: string[]): void;
  /** Finds warnings that the server cannot know of. The result waits for them, so that every export has them. */
  check?(query: Query, statement: Statement, abort: AbortSignal): Promise<Warning[]>;
  origins?: Origins;
  /** The question as it is stored, in place of the same parameters of the screen. */
  kept?: Params;
  /** Returns what is stored in place of the above while the table is sorted by a column. */
  sortedBy?(column: string, descending: boolean): Pick<Props, "statement" | "kept">;
  belowTable?(query: Query, statement: Statement): ComponentChildren;
}

/** Runs a statement and shows its result. Leaving stops it. */
export function LiveResult(props: Props) {
  const [attempt, setAttempt] = useState(0);
  return (
    <Pending
      {...props}
      key={JSON.stringify([attempt, props.statement])}
      retry={() => setAttempt(attempt + 1)}
      wait={(abort, report) => runQuery(forScreen(props.statement), abort, report)}
    />
  );
}

/**
 * Shows a query that was started earlier, and whose result outlasts the page. Leaving stops it, unless it has been sent
 * to the background. For complete hospitals, or to accept a doubt, it runs once more.
 */
export function StoredResult({ id, ...props }: Props & { id: string; background?: boolean; onBackground(): void }) {
  const [background, setBackground] = useState(props.background);
  const goesOn = useRef(background);
  const { params } = route.value;
  if (params.complete_only || params.accept) {
    return <LiveResult {...props} statement={withChoices(props.statement, params)} />;
  }

  function detach() {
    goesOn.current = true;
    attended.delete(id);
    setBackground(true);
    props.onBackground();
  }

  async function wait(abort: AbortSignal, report: (query: Query) => void) {
    const leave = () => goesOn.current || stopIfRunning(id);
    abort.addEventListener("abort", leave);
    try {
      return await follow<Query>(v1`/queries/${id}`, abort, (query) => {
        if (!query.ended_at && !goesOn.current) attended.add(id);
        report(query);
      });
    } finally {
      attended.delete(id);
      abort.removeEventListener("abort", leave);
    }
  }

  return (
    <Pending {...props} wait={wait}>
      <div class="row spread">
        <small class="muted" role="status">
          {background ? answerText.inBackground : answerText.stopsOnLeaving}
        </small>
        {!background && <Action run={detach}>{answerText.toBackground}</Action>}
      </div>
    </Pending>
  );
}

interface PendingProps extends Props {
  wait(abort: AbortSignal, report: (q: Query) => void): Promise<Query>;
  retry?(): void;
  /** They stand below the progress. */
  children?: ComponentChildren;
}

function Pending({ wait, retry, children, ...props }: PendingProps) {
  const [running, setRunning] = useState<Query>();
  const { data, error } = useLoad(async (abort) => {
    const ran = await wait(abort, setRunning);
    const [head, tables, found = []] = await Promise.all([
      readRows(ran.id, 0, PAGE_ROWS),
      readAll<Table>(v1`/tables`),
      props.check?.(ran, props.statement, abort),
    ]);
    const query = reviewed(ran, head, props.origins, found);
    return { query, tables, found, head: await withNames(head, query, tables) };
  }, []);

  if (error || data) {
    return (
      <Acceptable.Provider value={true}>
        {error ? (
          <Failure error={error} retry={retry} remedies={waysOut(error, props)} />
        ) : (
          <Finished {...props} {...data!} retry={retry} />
        )}
      </Acceptable.Provider>
    );
  }

  return (
    <div class="card stack waiting loading" aria-busy="true">
      <QueryProgress query={running} />
      {children}
    </div>
  );
}

/** The remedies for a refused figure. */
function waysOut(error: unknown, { remedies = {}, onCorrect, table }: Props): Remedy[] {
  const { doubts = [], corrected_sql, assumes } = problemOf(error);
  if (onCorrect && corrected_sql) return [[refusalText.correct(assumes), () => onCorrect(corrected_sql)]];
  const codes = unique(doubts.map(({ code }) => code));
  const map = codes.some((code) => ["mixed-units", "unmapped-results"].includes(code)) && mapRemedy(table);
  return [...codes.flatMap((code) => offeredFor(code, remedies)), ...(map ? [map] : [])];
}

function effort(query: Query): string {
  if (!query.stats || query.stats.withheld) return "";
  if (query.stats.cache === "hit") return answerText.fromCache;
  return answerText.effort(formatBytes(query.stats.bytes_scanned), query.stats.elapsed_ms);
}

/** Says why a result may not be what it seems. A LIMIT that the user typed is no cause for alarm. */
function Caveats({
  query,
  head,
  statement,
  onUnlimit,
  tables,
  warnings,
  remedies,
  onKeep,
  remark,
}: Props & { query: Query; head: Rows; tables: Table[]; warnings: Warning[] }) {
  const isCut = isCutOff(statement, query.rows);
  const limited = isCut || reachesLimit(statement, query.rows);
  const limit = (isCut ? answerText.screenOnly : answerText.limited)(query.rows);
  const size = answerText.size(query.rows, head.columns.filter((_, i) => !isSign(head.columns, i)).length);
  return (
    <>
      <Warnings
        warnings={warnings}
        remedies={usualRemedies(warnings, tablesOf(query, tables), remedies, onKeep)}
        hospitalsChosen={namesHospitals(statement)}
        last={remark}
      >
        <span>{size}</span>
        <StudyNote studies={[query.study]} />
        {limited && (
          <span>
            {limit}
            {isCut && onUnlimit && (
              <button class="quiet no-print" onClick={onUnlimit}>
                {answerText.allRows}
              </button>
            )}
          </span>
        )}
      </Warnings>
      {isCompleteOnly(route.value.params) && (
        <Checkbox label={completeText.only} on onChange={() => setParams({ complete_only: "" })} />
      )}
    </>
  );
}

/** Another type of chart needs other columns than the suggested one, but the same titles and units. */
function chosenSpec({ suggested: suggest, keys }: Props, head: Rows): ChartSpec {
  const suggested = suggest?.(head) ?? {};
  const chosen = pickSpec(route.value.params);
  const retyped = chosen.chart && chosen.chart !== suggested.chart;
  const columns = retyped && { x: undefined, z: undefined, facet: undefined, scale: undefined };
  const measures = chosen.y && chosen.y !== suggested.y && { unit: undefined, ytitle: undefined };
  const grouping = chosen.x && chosen.x !== suggested.x && { xtitle: undefined };
  return chartSpec(head, { ...suggested, ...columns, ...measures, ...grouping, ...chosen }, keys);
}

function Finished(props: Props & { query: Query; head: Rows; tables: Table[]; found: Warning[]; retry?(): void }) {
  const { query, head, statement, initial, labels } = props;
  const [derived, setDerived] = useState<Warning[]>([]);
  const sorting = useSorting(props);
  const exporter = useSignal<Exporter | undefined>(undefined);
  if (/^\s*EXPLAIN\b/i.test(statement.sql) && head.columns.length === 1)
    return (
      <>
        <Warnings warnings={query.warnings ?? []} />
        <PlanTree query={query} />
      </>
    );
  const spec = chosenSpec(props, head);
  const showsChart = (route.value.params.tab ?? initial) === "chart";
  const order = showsChart ? undefined : sorting.order;
  const sorted = order && props.sortedBy?.(head.columns[order.column].name, order.descending);

  const settings = (
    <>
      <Icon of={Settings2} />
      <span>{charts.settings}</span>
    </>
  );
  const tools = (
    <>
      {showsChart && (
        <Popover atEnd class="quiet" summary={settings}>
          <ChartControls head={head} spec={spec} labels={labels} summarized={!!props.keys} onChange={setParams} />
        </Popover>
      )}
      {can("select") && !props.plain && <Sharing {...props} {...sorted} spec={spec} />}
      <Download
        head={head}
        query={query}
        headingOf={(column) => headingIn(labels, column)}
        stored={sorting.stored}
        retry={props.retry}
        notes={props.found}
        name={props.title ?? nameOf(statement, head)}
        exporter={exporter}
      />
    </>
  );
  const rows = (
    <>
      <SortedGrid sorting={sorting} labels={labels} figures={props.figures} />
      {props.belowTable?.(query, statement)}
    </>
  );

  const caveats = <Caveats {...props} warnings={withDerived(query.warnings, derived)} />;
  if (props.plain) {
    return (
      <section class="card stack result" aria-label={answerText.result}>
        <div class="row spread">
          <div class="stack">{caveats}</div>
          {tools}
        </div>
        {rows}
      </section>
    );
  }

  return (
    <section class="card stack result" aria-label={answerText.result}>
      <Tabs
        label={answerText.views}
        initial={initial}
        tools={tools}
        tabs={[
          ["table", answerText.table, rows],
          ["chart", answerText.chart, <Chart {...props} spec={spec} onWarnings={setDerived} exporter={exporter} />],
          [
            "summary",
            answerText.columnSummary,
            <Summary query={query} statement={statement} columns={head.columns} onWarnings={setDerived} />,
          ],
        ]}
      >
        {caveats}
      </Tabs>
      {effort(query) && <small class="muted no-print">{effort(query)}</small>}
    </section>
  );
}

export function SmallResult({ label, data }: { label: string; data: Rows }) {
  return (
    <>
      <Verbatim warnings={data.warnings} />
      <List
        label={label}
        items={data.rows}
        empty={answerText.done}
        columns={data.columns.map(({ name }, i): ListColumn<Cell[]> => [
          sentence(name.replaceAll("_", " ")),
          (row) => row[i],
        ])}
      />
    </>
  );
}
