import { Plus } from "lucide";
import { useContext, useState } from "preact/hooks";
import { COHORT_COLUMN } from "../api/cohorts";
import { type DashboardFilter } from "../api/dashboard";
import { same } from "../api/names";
import { isCompleteOnly } from "../api/statement";
import type { Table } from "../api/types";
import { slugOf } from "../api/version";
import { formatPeriod } from "../lib/format";
import { type Cell, isNumeric, isTemporal } from "../lib/values";
import { CohortSelect } from "../names/cohort";
import { ValuePicker } from "../names/picker";
import { findValues, valueLabel, type ValueSource } from "../names/values";
import { useLoad } from "../state/load";
import { route, setParams } from "../state/route";
import { words } from "../text/dashboards";
import { completeText } from "../text/hospitals";
import { closeDialog } from "../widgets/dialog";
import { Checkbox, type Choice, Input, openForm, Select, type Values } from "../widgets/form";
import { Icon } from "../widgets/icon";
import { Failure } from "../widgets/notice";
import { PanelIsOpen, Popover } from "../widgets/popover";
import { columnOf, type Filterable, sourceOf } from "./choices";
import {
  choiceInWords,
  choose,
  type Chosen,
  columnTitle,
  encodeChoice,
  EXTRA,
  isExtra,
  labelOf,
  restricts,
} from "./selection";

const MAX_PERIODS = 5000;

interface BarProps {
  chosen: Chosen[];
  tables: Table[];
  columns: Filterable[];
  /** Given while the dashboard is being edited. */
  onEdit?(filters: DashboardFilter[]): void;
}

const storedFilters = (chosen: Chosen[]) =>
  chosen.filter((f) => !isExtra(f)).map(({ choice, zone, narrows, ...filter }) => filter);

export function FilterBar(props: BarProps) {
  const { chosen, columns, onEdit } = props;
  const [added, setAdded] = useState("");
  const cohort = chosen.find(({ column }) => column === COHORT_COLUMN);
  const inURL = [...chosen.map(({ name }) => name), "complete_only"].filter((name) =>
    Object.hasOwn(route.value.params, name),
  );
  const free = columns.filter(
    (c, i) => !chosen.some((f) => same(f.column, c.name)) && columns.findIndex(({ name }) => same(name, c.name)) === i,
  );

  function add({ column, kind, label, only }: Values) {
    const { table, type } = free.find(({ name }) => name === column)!;
    const usual = column === "_period" || isTemporal(type) || isNumeric(type) ? "range" : "values";
    if (!onEdit) {
      closeDialog(); // that moves the focus, which would close the new filter's panel if it came later
      setAdded(EXTRA + column);
      return setParams({ [EXTRA + column]: encodeChoice(usual, []) });
    }

    const stem = slugOf(label || columnTitle(column), "_").replace(/^(?![a-z])|^(?=name$|complete_only$)/, "f_");
    const name = chosen.some((f) => f.name === stem) ? `${stem}_${chosen.length + 1}` : stem;
    const filter = { name, label: label || columnTitle(column), column, table, only_table: !!only };
    onEdit([...storedFilters(chosen), { ...filter, kind: (kind || usual) as DashboardFilter["kind"] }]);
  }

  const fields = (
    <>
      <Select name="column" label={words.column} choices={free.map(({ name }) => [name, columnTitle(name)])} />
      {onEdit && (
        <>
          <Input name="label" label={words.label} />
          <Select
            name="kind"
            label={words.filterKind}
            choices={[["", words.suitsColumn], ...Object.entries(words.filterKinds)]}
          />
          <Checkbox name="only" label={words.onlyTable} />
        </>
      )}
    </>
  );

  return (
    <div class="row middle filter-bar" role="group" aria-label={words.filters}>
      {chosen
        .filter((filter) => filter !== cohort)
        .map((filter) => (
          <Control key={filter.name} {...props} filter={filter} fresh={filter.name === added} />
        ))}
      <CohortSelect
        hideLabel
        value={cohort?.choice.join(", ")}
        onChange={(name) =>
          setParams(
            cohort && !isExtra(cohort) ? choose(chosen, cohort, name ? [name] : []) : { [EXTRA + COHORT_COLUMN]: name },
          )
        }
      />
      {free.length > 0 && (
        <button class="quiet no-print" onClick={() => openForm(words.addFilterTitle, words.apply, fields, add)}>
          <Icon of={Plus} />
          {words.addFilter}
        </button>
      )}
      {isCompleteOnly(route.value.params) && (
        <Checkbox label={completeText.only} on onChange={() => setParams({ complete_only: "" })} />
      )}
      {inURL.length > 0 && (
        <button class="quiet no-print" onClick={() => setParams(Object.fromEntries(inURL.map((name) => [name, ""])))}>
          {words.reset}
        </button>
      )}
    </div>
  );
}

interface PanelProps {
  filter: Chosen;
  /** Undefined if no table of the page has the column. */
  source?: ValueSource;
  onChange(choice: Cell[]): void;
}

function Control({ chosen, tables, columns, onEdit, filter, fresh }: BarProps & { filter: Chosen; fresh: boolean }) {
  const column = columnOf(filter, columns);
  const source = column && sourceOf(filter, column.table, tables, chosen.slice(0, chosen.indexOf(filter)));
  const onChange = (choice: Cell[]) => setParams(choose(chosen, filter, choice));

  const names = useLoad(
    async () => (restricts(filter) ? source?.names?.() : undefined),
    [restricts(filter), column?.table],
  );

  function store(next?: DashboardFilter) {
    onEdit!(storedFilters(chosen).flatMap((f) => (f.name === filter.name ? (next ?? []) : f)));
    setParams({ [filter.name]: "" });
  }
  const { choice, zone, narrows, ...stored } = filter;

  return (
    <Popover
      class={restricts(filter) ? "choice active" : "choice"}
      startsOpen={fresh}
      summary={
        <span>
          <span class="muted">{labelOf(filter)}:</span>{" "}
          {choiceInWords(filter, (value) => valueLabel(value, names.data?.get(value)))}
        </span>
      }
    >
      {filter.kind !== "range" ? (
        <ValuePicker
          label={labelOf(filter)}
          source={source}
          one={filter.kind === "one"}
          chosen={choice.map((value) => ({ value, name: names.data?.get(value) }))}
          onChange={(all) => onChange(all.map(({ value }) => value))}
        />
      ) : filter.column === "_period" && source ? (
        <Periods filter={filter} source={source} onChange={onChange} />
      ) : (
        <Bounds filter={filter} dates={isTemporal(column?.type ?? "")} onChange={onChange} />
      )}
      <div class="row">
        {filter.kind !== "one" && (
          <button class="quiet" onClick={() => onChange([])}>
            {words.clear}
          </button>
        )}
        {onEdit && !isExtra(filter) && !choice.includes(null) && (
          <button
            class="quiet"
            onClick={() => store({ ...stored, default: restricts(filter) ? (choice as string[]) : undefined })}
          >
            {words.makeDefault}
          </button>
        )}
        {(onEdit || isExtra(filter)) && (
          <button class="quiet" onClick={() => (isExtra(filter) ? setParams({ [filter.name]: "" }) : store())}>
            {words.removeFilter}
          </button>
        )}
      </div>
    </Popover>
  );
}

function Periods({ filter: { choice }, source, onChange }: PanelProps) {
  const [from, to] = [choice[0] ?? "", choice[1] ?? ""];
  const isSeen = useContext(PanelIsOpen);
  const { data, error, reload } = useLoad(
    async (abort) => (isSeen ? findValues({ ...source!, filters: [] }, "", MAX_PERIODS, abort) : []),
    [source!.from, isSeen],
  );
  const periods = (data ?? []).flatMap(({ value }) => value || []).sort();
  const choices: Choice[] = [["", words.all], ...periods.map((each): Choice => [each, formatPeriod(each)])];

  return (
    <>
      <Failure error={error} retry={reload} />
      <div class="row" aria-busy={(!data && !error) || undefined}>
        <Select label={words.from} value={from} choices={choices} onChange={(next) => onChange([next, to])} />
        <Select label={words.to} value={to} choices={choices} onChange={(next) => onChange([from, next])} />
      </div>
      <div class="row">
        {[3, 12, 24]
          .filter((n) => n < periods.length)
          .map((n) => (
            <button onClick={() => onChange([periods.at(-n)!, ""])}>{words.last(n)}</button>
          ))}
      </div>
    </>
  );
}

function Bounds({ filter: { choice }, dates, onChange }: PanelProps & { dates: boolean }) {
  const [from, to] = [choice[0] ?? "", choice[1] ?? ""];
  const type = dates && [from, to].every((bound) => /^(\d{4}-\d\d-\d\d)?$/.test(bound)) ? "date" : "text";
  return (
    <>
      <Input type={type} label={words.from} value={from} onChange={(next) => onChange([next.trim(), to])} />
      <Input type={type} label={words.to} value={to} onChange={(next) => onChange([from, next.trim()])} />
    </>
  );
}
