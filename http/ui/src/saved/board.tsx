// A filter bar over a grid of cards: the body of a dashboard, and of the saved charts.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { dashboardOrigin } from "../api/activity";
import { type DashboardBody, type DashboardCard, type DashboardFilter, fixes } from "../api/dashboard";
import { same } from "../api/names";
import type { Table, Warning } from "../api/types";
import { withDerived } from "../charts/warnings";
import { formatTime } from "../lib/format";
import { unique } from "../lib/lists";
import { StudyNote } from "../names/study";
import { questionOf } from "../results/asked";
import { changeInAsk } from "../results/changing";
import { readTables, useLoad } from "../state/load";
import { route } from "../state/route";
import { learnPatientFilters } from "../state/concealed";
import { adoptStyles } from "../state/style";
import { notify } from "../state/toast";
import { words } from "../text/dashboards";
import { t } from "../text/en";
import { keptText } from "../text/kept";
import { Action } from "../widgets/form";
import { Await, Failure } from "../widgets/notice";
import { Menu } from "../widgets/popover";
import { COLUMNS, MoveHandle, openCardForm, SizeHandle } from "./arrange";
import { QueryCard, TextCard } from "./card";
import { columnsOf, type Filterable, inZone, useSettled } from "./choices";
import { FilterBar } from "./filters";
import { isSystemTable, type Outcome } from "./run";
import { chosenIn, ignores } from "./selection";
import { BoardWarnings } from "./warnings";
import css from "../style/dashboard.css" with { type: "text" };

adoptStyles(css);

const WATCH_MS = 5000;

type Content = Pick<DashboardBody, "filters" | "cards">;

interface Props extends Content {
  /** Saved charts belong to none. */
  dashboard?: { name: string; editable?: boolean };
  /** Given while the page is being edited. */
  onEdit?(change: (content: Content) => Partial<Content>): void;
  moreActions?(index: number): ComponentChildren;
}

export function Board(props: Props) {
  const tables = useLoad(readTables, [], WATCH_MS);
  return <Await value={tables}>{(all) => <Cards {...props} tables={all} />}</Await>;
}

/** A card keeps its key, and so its picture, when it is moved, sized or saved. */
function keysOf(cards: DashboardCard[]): string[] {
  const texts = cards.map(({ sql, params, title, text }) => JSON.stringify(sql ? [sql, params] : [title, text]));
  return texts.map((text, i) => text + texts.slice(0, i).filter((other) => other === text).length);
}

/** Views are in no list of tables, so they offer the columns that the cards show of them. */
function viewColumns({ query, head }: Outcome, tables: Table[]): Filterable[] {
  return (query.origins ?? []).flatMap(({ table = "", column = "" }, i) => {
    const isView = query.tables?.some((name) => same(name, table)) && !tables.some(({ name }) => same(name, table));
    return isView ? [{ table, name: column, type: head.columns[i].type }] : [];
  });
}

function Cards({ dashboard, filters, cards, tables, onEdit, moreActions }: Props & { tables: Table[] }) {
  learnPatientFilters(filters);
  const asked = chosenIn(filters, route.value.params).map((filter) => inZone(filter, tables));
  const { data: chosen, error, reload } = useSettled(asked, tables);
  const keys = keysOf(cards);

  const [outcomes, setOutcomes] = useState<Record<string, Outcome | undefined>>({});
  const shown = keys.flatMap((key) => outcomes[key] ?? []);
  const named = [...filters.flatMap(({ table }) => table ?? []), ...shown.flatMap(({ query }) => query.tables ?? [])];
  const used = unique(named).filter((name) => !isSystemTable(name));
  const columns = [...columnsOf(tables, used), ...shown.flatMap((outcome) => viewColumns(outcome, tables))];
  const oldest = shown.map(({ query }) => query.created_at).sort()[0];
  const [derived, setDerived] = useState<Record<string, Warning[]>>({});
  const reported = cards.flatMap((card, i) => {
    const warnings = withDerived(outcomes[keys[i]]?.query.warnings, derived[keys[i]]);
    return card.sql
      ? [{ card, name: card.title || words.card(i + 1), warnings, statement: outcomes[keys[i]]?.statement }]
      : [];
  });

  const board = useRef<HTMLDivElement>(null);
  const [said, say] = useState<{ text: string; focus?: number }>();
  useLayoutEffect(() => {
    // An element that moves or goes loses the focus.
    if (said?.focus === undefined) return;
    const tiles = board.current!.children;
    tiles[Math.min(said.focus, tiles.length - 1)]?.querySelector<HTMLElement>(".move")?.focus();
  }, [said]);

  function move(from: number, to: number) {
    if (to < 0 || to >= cards.length) return;
    onEdit!(({ cards }) => ({ cards: cards.toSpliced(from, 1).toSpliced(to, 0, cards[from]) }));
    say({ text: words.movedTo(to + 1, cards.length), focus: to });
  }

  function resize(index: number, size: { width: number; height: number }) {
    onEdit!(({ cards }) => ({ cards: cards.with(index, { ...cards[index], ...size }) }));
    say({ text: words.sized(size.width, size.height) });
  }

  function remove(index: number) {
    onEdit!(({ cards }) => ({ cards: cards.toSpliced(index, 1) }));
    say({ text: "", focus: index });
    const removed = cards[index];
    function undo({ cards, filters }: Content) {
      const ignores = removed.ignores?.filter((name) => filters.some((filter) => filter.name === name));
      return { cards: cards.toSpliced(index, 0, { ...removed, ignores }) };
    }
    notify(words.removed, { label: keptText.undo, run: () => onEdit!(undo) });
  }

  /** Returns what opens a card in Ask, if it was made there and the reader may change it. */
  function askAgain(card: DashboardCard, index: number, name: string) {
    const question = questionOf(card);
    if (!question || !dashboard?.editable) return undefined;
    const shown = { ...question, ...card.chart, tab: card.kind === "table" ? "table" : "chart" };
    return () => changeInAsk(shown, name, { dashboard: dashboard.name, index, card, inDraft: !!onEdit });
  }

  function editFilters(next: DashboardFilter[]) {
    const added = next.filter(({ name }) => !filters.some((old) => old.name === name));
    const ignored = (card: DashboardCard) =>
      next.filter((f) => (added.includes(f) ? fixes(card, f, tables) : ignores(card, f))).map(({ name }) => name);
    onEdit!(({ cards }) => ({ filters: next, cards: cards.map((card) => ({ ...card, ignores: ignored(card) })) }));
  }

  const toolsFor = (card: DashboardCard, index: number, name: string, ask?: () => void) => (
    <div class="row tools no-print">
      <MoveHandle name={name} index={index} onMove={move} />
      <Menu label={t.widgets.actionsOn(name)}>
        {ask && (
          <button aria-label={words.changeCard(name)} onClick={ask}>
            {words.change}
          </button>
        )}
        <button
          aria-label={(ask ? words.settingsOf : words.changeCard)(name)}
          onClick={() =>
            openCardForm((ask ? words.settingsOf : words.changeCard)(name), {
              card,
              index,
              filters,
              places: cards.length,
              head: outcomes[keys[index]]?.head,
              onApply: (next, to) =>
                onEdit!(({ cards }) => ({ cards: cards.toSpliced(index, 1).toSpliced(to, 0, next) })),
            })
          }
        >
          {ask ? words.settings : words.change}
        </button>
        <button aria-label={words.removeNamed(name)} onClick={() => remove(index)}>
          {words.remove}
        </button>
      </Menu>
    </div>
  );

  return (
    <>
      <FilterBar chosen={chosen ?? asked} tables={tables} columns={columns} onEdit={onEdit && editFilters} />
      <Failure error={error} retry={reload} />
      {!error && (
        <BoardWarnings
          cards={reported}
          chosen={chosen ?? asked}
          used={tables.filter(({ name }) => used.includes(name))}
        >
          <span>{oldest ? words.asOf(formatTime(oldest)) : "\u00a0"}</span>
          <StudyNote studies={shown.map(({ query }) => query.study)} />
        </BoardWarnings>
      )}
      <div class={onEdit ? "board editing" : "board"} ref={board} hidden={!!error}>
        {cards.map((card, index) => {
          const [key, name] = [keys[index], card.title || words.card(index + 1)];
          const Content = card.kind === "text" ? TextCard : QueryCard;
          const ask = askAgain(card, index, name);
          const width = card.width ?? COLUMNS / 2;
          return (
            <section
              key={key}
              class={`card stack tile ${card.kind}-tile ${width <= COLUMNS / 4 ? "narrow" : ""}`}
              style={{ "--width": width }}
            >
              <Content
                card={card}
                name={name}
                chosen={chosen}
                tables={tables}
                used={used}
                onWarnings={(warnings) => setDerived((old) => ({ ...old, [key]: warnings }))}
                onOutcome={(outcome) => setOutcomes((old) => ({ ...old, [key]: outcome }))}
                tools={onEdit && toolsFor(card, index, name, ask)}
                moreActions={ask ? <Action run={ask}>{words.change}</Action> : moreActions?.(index)}
                from={dashboard && dashboardOrigin(dashboard.name, onEdit ? undefined : index + 1)}
              />
              {onEdit && <SizeHandle name={name} card={card} onSize={(size) => resize(index, size)} />}
            </section>
          );
        })}
      </div>
      <span class="unseen" role="status">
        {said?.text}
      </span>
    </>
  );
}
