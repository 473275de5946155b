import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { type DashboardCard, fixes } from "../api/dashboard";
import { can } from "../api/me";
import { isCutOff, isSelect, reachesLimit, readStored } from "../api/statement";
import type { Column, QueryFilter, SavedQuery, Table, Warning } from "../api/types";
import { QuestionInWords } from "../ask/stored";
import { TIED } from "../ask/take";
import { Chart, type Exporter } from "../charts/chart";
import { columnLabel } from "../charts/labels";
import { type ChartSpec, hasNumbers, layoutOf, type Picked } from "../charts/spec";
import { filteredColumn, missedTable } from "../charts/warnings";
import { formatBytes, formatFigure } from "../lib/format";
import { unique } from "../lib/lists";
import { isSign, signColumn, signAt } from "../lib/signs";
import { type Cell, isNumeric } from "../lib/values";
import { localTime } from "../lib/zone";
import { otherStudy, OtherStudy } from "../names/study";
import { valueLabel } from "../names/values";
import { editorParams, questionOf } from "../results/asked";
import { Download } from "../results/download";
import { QueryProgress } from "../results/progress";
import { type Order, useSorting, wholeResult } from "../results/sorting";
import { unlessOfPatient } from "../state/concealed";
import { linkTo, parseRoute, route } from "../state/route";
import { words } from "../text/dashboards";
import { t } from "../text/en";
import { answerText } from "../text/results";
import { Action } from "../widgets/form";
import { Failure } from "../widgets/notice";
import { Menu } from "../widgets/popover";
import { Acceptable } from "../widgets/refusal";
import { openMark, openRows } from "./drill";
import { OUTDATED, requestOfCard, storedStatement } from "./request";
import { type Outcome, useOutcome } from "./run";
import { type Chosen, ignores, labelOf, restricts } from "./selection";

export const ROW_PIXELS = 60;
const MAX_TABLE_ROWS = 200;

/** What all cards of a page have in common. */
export interface Surroundings {
  /** Undefined while a filter lacks its value. */
  chosen?: Chosen[];
  tables: Table[];
  used: string[];
}

export interface CardProps extends Surroundings {
  card: DashboardCard;
  /** Names a card that has no title. */
  name: string;
  /** Statement.from. */
  from?: string;
  onOutcome(outcome?: Outcome): void;
  /** Gets those of its chart. All warnings stand above the cards. */
  onWarnings(warnings: Warning[]): void;
  /** Replace the menu while the page is being edited. */
  tools?: ComponentChildren;
  moreActions?: ComponentChildren;
}

/** Links to the screen on which a query was made. */
export function linkOf({ view = "", sql, params }: Partial<SavedQuery>): string {
  const question = questionOf({ view, sql });
  if (question) return linkTo("ask", question);
  const { screen, params: ofScreen } = parseRoute(view);
  const state = screen === "ask" ? {} : ofScreen;
  return linkTo("sql", { ...state, ...editorParams(sql ?? ""), params: JSON.stringify(params), run: "now" });
}

function Heading({ card, children }: { card: DashboardCard; children: ComponentChildren }) {
  return (
    <div class="tile-head">
      {card.title && <h2>{card.title}</h2>}
      {children}
    </div>
  );
}

export function TextCard({ card, tools }: CardProps) {
  return (
    <>
      <Heading card={card}>{tools}</Heading>
      <p class="prose">{card.text}</p>
    </>
  );
}

export function QueryCard(props: CardProps) {
  const study = otherStudy(parseRoute(props.card.view ?? "").params);
  if (!study) return <RunningCard {...props} />;
  return (
    <>
      <Heading card={props.card}>
        {props.tools ?? (props.moreActions && <Menu label={t.widgets.actionsOn(props.name)}>{props.moreActions}</Menu>)}
      </Heading>
      <OtherStudy study={study} />
    </>
  );
}

function RunningCard(props: CardProps) {
  const { name, chosen, tables } = props;
  const { params } = route.value;
  const statement = chosen && storedStatement(props.card, chosen, params);
  const prepare = (abort: AbortSignal) => requestOfCard(props.card, chosen ?? [], params, tables, abort);
  const { outcome, error, outdated, busy, running, held, retry } = useOutcome(statement, { ...props, prepare });
  const card = { ...props.card, labels: props.card.labels ?? outcome?.labels }; // a saved chart stores none
  const question = questionOf(card);
  useEffect(() => props.onOutcome(outcome), [outcome]);

  const [flipped, setFlipped] = useState(false);
  const drawable = !!outcome && (card.kind === "figure" || hasNumbers(outcome.head) || !!card.chart?.combine);
  const asTable = !drawable || (card.kind === "table") !== flipped;
  const settings = filledIn(card.chart, outcome?.statement.filters);
  if (outcome?.window) settings.window = `${settings.window ?? ""};${outcome.window}`;
  const spec: ChartSpec = card.kind === "figure" ? { ...settings, chart: "number" } : settings;
  const height = (card.height ?? 5) * ROW_PIXELS;
  const onPick = (picked: Picked[]) => openMark(name, picked, outcome!, { chosen: chosen ?? [], tables });

  const exporter = useSignal<Exporter | undefined>(undefined);
  const shownOrder = useRef<Order>(undefined);

  const menu = (
    <Menu label={t.widgets.actionsOn(name)}>
      {drawable && <Action run={() => setFlipped(!flipped)}>{asTable ? words.asChart : words.asTable}</Action>}
      {outcome && <Action run={() => openRows(name, [], outcome.statement)}>{words.showRows}</Action>}
      <a class="button" href={linkOf({ ...card, params: paramsWithoutFilters(card, chosen) })}>
        {words.openQuestion}
      </a>
      {props.moreActions}
      {outcome && (
        <Download
          inMenu
          exporter={exporter}
          {...outcome}
          stored={() => wholeResult(outcome.query, outcome.statement, asTable ? shownOrder.current : undefined)}
          notes={outcome.query.warnings?.filter(({ code }) => code === TIED || code === OUTDATED)}
          name={unlessOfPatient(name, question ?? { q: card.sql })}
          headingOf={(column) => headingOf(card, column)}
        />
      )}
    </Menu>
  );

  return (
    <Acceptable.Provider value={true}>
      <Heading card={card}>{props.tools ?? menu}</Heading>
      {question && (
        <QuestionInWords asked={question} tables={tables}>
          {(words) => words !== card.title && <small class="muted asked">{words}</small>}
        </QuestionInWords>
      )}
      {card.text && <small class="muted prose">{card.text}</small>}
      <Failure error={error} retry={retry} />
      <div
        class={outdated && outcome ? "tile-body outdated" : "tile-body"}
        style={{ "--height": `${height}px` }}
        aria-busy={busy || undefined}
      >
        {running && <QueryProgress query={running} />}
        {held ? (
          <div class="stack">
            <Action run={retry}>{words.countPatients}</Action>
            <small class="muted">{words.countHeld(held.bytes ? formatBytes(held.bytes) : "", !!held.forBudget)}</small>
          </div>
        ) : !outcome ? (
          !error && !running && <p class="muted">{t.widgets.loading}</p>
        ) : lacksCoverage(outcome, tables) ? (
          <p class="muted">{words.noCoverage}</p>
        ) : asTable ? (
          <Cells
            outcome={outcome}
            card={card}
            name={name}
            onPick={onPick}
            onOrder={(order) => (shownOrder.current = order)}
          />
        ) : (
          <Chart
            {...outcome}
            spec={spec}
            title={name}
            labels={card.labels}
            height={height}
            onPick={onPick}
            compact
            tables={tables}
            onWarnings={props.onWarnings}
            exporter={exporter}
          />
        )}
      </div>
      {outcome && <Remarks outcome={outcome} card={card} chosen={chosen ?? []} tables={tables} />}
    </Acceptable.Provider>
  );
}

/** Fills in settings such as "{unit}" with what was chosen when the query ran. */
function filledIn(spec: ChartSpec = {}, filters: QueryFilter[] = []): ChartSpec {
  const fill = (text = "") =>
    text.replace(/\{(\w+)\}/g, (_, name) => filters.find((filter) => filter.name === name)?.values?.join(" / ") ?? "");
  return Object.fromEntries(Object.entries(spec).map(([key, text]) => [key, fill(text)]));
}

/** The editor has no filters, so those that the card names become its parameters. */
function paramsWithoutFilters(card: DashboardCard, chosen: Chosen[] = []) {
  const named = chosen.flatMap(({ name, kind, choice }) =>
    kind === "range"
      ? [
          [`${name}_from`, choice[0]],
          [`${name}_to`, choice[1]],
        ]
      : [[name, choice[0]]],
  );
  const given = named.filter(([name, value]) => value && card.sql!.includes(`:${name}`));
  return { ...card.params, ...Object.fromEntries(given) };
}

/** Whoever reads a table under a row policy is not told of its deliveries. */
const lacksCoverage = ({ query, head }: Outcome, tables: Table[]) =>
  query.tables?.includes("assay.coverage") &&
  head.rows.flat().every((cell) => cell === null) &&
  !can("load") &&
  tables.some(({ partial }) => partial);

/** Reports whether a filter has its value from the reader or the author, and not just because it needs one. */
export const isDeliberate = (filter: Chosen) =>
  Object.hasOwn(route.value.params, filter.name) || !!filter.default?.length;

/** Says where a card departs from what the filter bar suggests. */
function Remarks({
  outcome: { query, statement },
  card,
  chosen,
  tables,
}: Pick<CardProps, "card" | "tables"> & { outcome: Outcome; chosen: Chosen[] }) {
  const having = (code: string) => (query.warnings ?? []).filter((each) => each.code === code);
  const idle = having("filter-not-applied").map(filteredColumn);
  const active = chosen.filter(restricts);
  const ignored = active.filter((f) =>
    ignores(card, f) ? isDeliberate(f) || fixes(card, f, tables) : idle.includes(f.column),
  );
  const doubled = active.filter((f) => !ignores(card, f) && !ignored.includes(f) && fixes(card, f, tables));
  const missed = having("filter-missed-table").map(missedTable);
  const isCut = isCutOff(statement, query.rows);
  const texts = [
    ignored.length > 0 && words.notFiltered(ignored.map(labelOf)),
    doubled.length > 0 && words.alsoFiltered(doubled.map(labelOf)),
    missed.length > 0 && words.partlyFiltered(unique(missed)),
    readStored(card.sql!).completeOnly && words.onlyComplete,
    isCut && answerText.screenOnly(query.rows),
    query.rows > 1 && reachesLimit(statement, query.rows) && words.limited(query.rows),
  ].filter(Boolean);
  return texts.length ? <small class="muted">{texts.join(" ")}</small> : null;
}

/** A question has the headings that it has in Ask. */
function headingOf({ labels = {}, ...card }: DashboardCard, name: string) {
  return Object.hasOwn(labels, name) ? labels[name] : questionOf(card) ? name : columnLabel(name);
}

const keyLabel = (cell: Cell, { zone, names, hidesCodes }: Column) =>
  (hidesCodes && names?.get(cell)) || valueLabel(localTime(cell, zone), names?.get(cell));

interface CellsProps {
  outcome: Outcome;
  card: DashboardCard;
  name: string;
  onPick(picked: Picked[]): void;
  onOrder(order?: Order): void;
}

/** Unlike Grid, this has all its rows on the page, so that they are printed. */
function Cells({ outcome: { query, head, statement }, card, name, onPick, onOrder }: CellsProps) {
  const { columns } = head;
  const { order, toggle, head: sorted, error, reload } = useSorting({ query, head, statement });
  useLayoutEffect(() => onOrder(isSelect(statement.sql) ? order : undefined), [order]);
  const layout = useMemo(() => layoutOf(head, card.chart ?? {}), [head, card.chart]);
  const keys = columns.flatMap((column, i) =>
    (!isNumeric(column.type) && !isSign(columns, i)) || layout.labels.includes(i) ? [i] : [],
  );
  const rows = sorted.rows.slice(0, MAX_TABLE_ROWS);
  if (!rows.length) return <p class="muted">{words.noRows}</p>;

  const align = (i: number) => (keys.includes(i) ? "" : "number");
  const titleOf = (name: string) => headingOf(card, name);
  return (
    <>
      <Failure error={error} retry={reload} />
      <div class="scroll tile-table" tabIndex={0} role="group" aria-label={name}>
        <table class="cells">
          <thead>
            <tr>
              {columns.map(
                ({ name }, i) =>
                  !isSign(columns, i) && (
                    <th
                      class={align(i)}
                      aria-sort={order?.column !== i ? undefined : order.descending ? "descending" : "ascending"}
                    >
                      {toggle ? <button onClick={() => toggle(i)}>{titleOf(name)}</button> : titleOf(name)}
                    </th>
                  ),
              )}
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <tr>
                {row.map(
                  (cell, i) =>
                    !isSign(columns, i) && (
                      <td class={align(i)} title={keys.includes(i) ? undefined : (cell ?? undefined)}>
                        {i === keys[0] ? (
                          <button
                            class="quiet"
                            onClick={() =>
                              onPick(keys.map((index) => ({ index, name: columns[index].name, value: row[index] })))
                            }
                          >
                            {keyLabel(cell, columns[i])}
                          </button>
                        ) : keys.includes(i) || cell === null ? (
                          keyLabel(cell, columns[i])
                        ) : (
                          signAt(row, signColumn(columns, i)) + formatFigure(cell)
                        )}
                      </td>
                    ),
                )}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {rows.length < query.rows && <small class="muted">{words.firstRows(MAX_TABLE_ROWS, query.rows)}</small>}
    </>
  );
}
