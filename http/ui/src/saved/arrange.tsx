// The handles with which cards are moved and sized, by pointer or by the arrow keys, and the form that changes one.

import { GripVertical, MoveDiagonal2 } from "lucide";
import { useState } from "preact/hooks";
import type { Rows } from "../api/arrow";
import { type DashboardCard, type DashboardFilter, exemptions } from "../api/dashboard";
import { convertsTimes } from "../api/statement";
import { ChartControls } from "../charts/controls";
import { type ChartSpec, hasNumbers, pickSpec } from "../charts/spec";
import { range } from "../lib/lists";
import { platformZone } from "../lib/zone";
import { questionOf, zoneOfCard } from "../results/asked";
import { FilterTicks, QUERY_KINDS, unticked } from "../results/dashboard";
import { useTables } from "../state/load";
import { stateOf } from "../state/route";
import { words } from "../text/dashboards";
import { closeDialog, openDialog } from "../widgets/dialog";
import { Form, Input, Select, TextArea, type Values } from "../widgets/form";
import { Icon } from "../widgets/icon";
import { ROW_PIXELS } from "./card";

export const COLUMNS = 12;
const MAX_HEIGHT = 12;
const EDGE_PIXELS = 50;

const clamp = (n: number, low: number, high: number) => Math.max(low, Math.min(high, n));

const ARROWS: Record<string, [x: number, y: number] | undefined> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};

function onArrow(act: (x: number, y: number) => void) {
  return (event: KeyboardEvent) => {
    const step = ARROWS[event.key];
    if (!step || event.altKey) return;
    event.preventDefault();
    act(...step);
  };
}

/** Follows the pointer until it is released. It listens on the window, since a moved element loses its capture. */
function drag(start: PointerEvent, onMove: (event: PointerEvent) => void) {
  if (start.button) return;
  start.preventDefault();
  const tile = (start.currentTarget as Element).closest(".tile")!;
  const control = new AbortController();
  const { signal } = control;

  function move(event: PointerEvent) {
    if (event.clientY < EDGE_PIXELS) scrollBy(0, -EDGE_PIXELS / 2);
    if (event.clientY > innerHeight - EDGE_PIXELS) scrollBy(0, EDGE_PIXELS / 2);
    onMove(event);
  }

  tile.toggleAttribute("data-dragged", true);
  signal.addEventListener("abort", () => tile.toggleAttribute("data-dragged", false));
  addEventListener("pointermove", move, { signal });
  for (const type of ["pointerup", "pointercancel"]) addEventListener(type, () => control.abort(), { signal });
}

export function MoveHandle({
  name,
  index,
  onMove,
}: {
  name: string;
  index: number;
  onMove(a: number, b: number): void;
}) {
  function onPointerDown(start: PointerEvent) {
    const board = (start.currentTarget as Element).closest(".board")!;
    let at = index;
    let passed: Element | null = null;
    drag(start, ({ clientX, clientY }) => {
      // A large card can still be under the pointer after it has made room. It must not move back at once.
      const over = document.elementFromPoint(clientX, clientY)?.closest(".tile") ?? null;
      const to = [...board.children].indexOf(over!);
      if (to >= 0 && to !== at && over !== passed) {
        onMove(at, to);
        at = to;
      }
      passed = over;
    });
  }

  return (
    <button
      class="quiet square move"
      aria-label={words.move(name)}
      onPointerDown={onPointerDown}
      onKeyDown={onArrow((x, y) => onMove(index, index + x + y))}
    >
      <Icon of={GripVertical} />
    </button>
  );
}

interface SizeProps {
  name: string;
  card: DashboardCard;
  onSize(size: { width: number; height: number }): void;
}

export function SizeHandle({ name, card: { width = COLUMNS, height = 1 }, onSize }: SizeProps) {
  const grow = (x: number, y: number) =>
    onSize({ width: clamp(width + x, 1, COLUMNS), height: clamp(height + y, 1, MAX_HEIGHT) });

  function onPointerDown(start: PointerEvent) {
    const column = (start.currentTarget as Element).closest(".board")!.clientWidth / COLUMNS;
    const { pageX, pageY } = start;
    drag(start, (now) => grow(Math.round((now.pageX - pageX) / column), Math.round((now.pageY - pageY) / ROW_PIXELS)));
  }

  return (
    <button
      class="quiet square size"
      aria-label={words.resize(name)}
      onPointerDown={onPointerDown}
      onKeyDown={onArrow(grow)}
    >
      <Icon of={MoveDiagonal2} />
    </button>
  );
}

interface FormProps {
  card: DashboardCard;
  /** Its place, and the number of places. */
  index: number;
  places: number;
  filters: DashboardFilter[];
  head?: Rows;
  onApply(card: DashboardCard, index: number): void;
}

export const openCardForm = (title: string, props: FormProps) => openDialog(title, <CardForm {...props} />);

function CardForm({ card, index, places, filters, head, onApply }: FormProps) {
  const [kind, setKind] = useState(card.kind);
  const [chart, setChart] = useState<ChartSpec>(card.chart ?? {});
  const isText = kind === "text";
  const [written, setWritten] = useState(card.sql);
  const tables = useTables().data ?? [];
  const ignored = card.sql ? card.ignores : exemptions({ ...card, sql: written }, filters, tables);
  const upTo = (n: number) => range(n).map((i) => String(i + 1));

  function apply(values: Values) {
    const { title, text, sql } = values;
    const [width, height, place] = [values.width, values.height, values.place].map(Number);
    const tz = card.sql || convertsTimes(sql ?? "") ? zoneOfCard(card) : platformZone.value || "UTC";
    const withoutQuestion = tz === "UTC" ? undefined : stateOf("sql", { tz });
    const query = !isText && {
      sql,
      chart: pickSpec(chart),
      ignores: unticked(filters, values),
      view: sql === card.sql ? card.view : withoutQuestion, // the question in Ask would be another
    };
    onApply({ ...card, kind, title, text, width, height, ...query }, place - 1);
    closeDialog();
  }

  const sqlField = <TextArea name="sql" label={words.sql} value={card.sql} onChange={setWritten} />;
  return (
    <div class="wide">
      <Form verb={words.apply} action={apply}>
        <Input name="title" label={words.cardTitle} value={card.title} />
        <TextArea name="text" label={isText ? words.text : words.note} value={card.text} />
        {questionOf(card) ? (
          <details>
            <summary>{words.editSQL}</summary>
            <p class="muted">{words.losesQuestion}</p>
            {sqlField}
          </details>
        ) : (
          !isText && sqlField
        )}
        <div class="row">
          {!isText && (
            <Select
              label={words.showAs}
              value={kind}
              choices={QUERY_KINDS}
              onChange={(next) => setKind(next as typeof kind)}
            />
          )}
          <Select name="place" label={words.place} value={String(index + 1)} choices={upTo(places)} />
          <Select name="width" label={words.width} value={String(card.width)} choices={upTo(COLUMNS)} />
          <Select name="height" label={words.height} value={String(card.height)} choices={upTo(MAX_HEIGHT)} />
        </div>
        {kind === "chart" && head && hasNumbers(head) && (
          <ChartControls
            head={head}
            spec={chart}
            labels={card.labels}
            onChange={(changes) => setChart((old) => ({ ...old, ...changes }))}
          />
        )}
        {!isText && <FilterTicks key={String(ignored)} filters={filters} ignored={ignored} />}
      </Form>
    </div>
  );
}
