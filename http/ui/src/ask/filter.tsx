import { isNumeric, isTemporal } from "../lib/values";
import { words } from "../text/ask";
import { Checkbox, Input, Select } from "../widgets/form";
import { columnChoices } from "./clause";
import {
  codeOf,
  COMPARISONS,
  fieldsOf,
  type Filter,
  hasRange,
  isComplete,
  isOneOf,
  isTime,
  RANGE_TESTS,
  type Scope,
  type Step,
  STEPS,
  timeColumn,
  typeOf,
} from "./question";
import { type FilterProps, FilterValues } from "./values";
import { groupLabel, operatorLabel } from "./words";

type Operator = Filter["op"];

const LAST_YEAR = { count: 12, step: "month" } as const;
const MAX_STEPS = 1000;

function operators(scope: Scope, { column, by }: Filter): Operator[] {
  const type = typeOf(scope, column);
  const { table } = scope;
  const lists: Operator[] = ["is", "not", "oneOf", "noneOf"];

  if (by) return [...lists, "min", "max"];
  if (column === "_period") return ["last", ...lists, "min", "max", "contains"];
  if (isTemporal(type)) return ["last", ...COMPARISONS];
  if (!isNumeric(type)) return type === "BOOLEAN" ? ["is", "not"] : [...lists, "contains"];
  const ranges = column === table.measure?.value && hasRange(table) ? RANGE_TESTS : [];
  return [...ranges, ...lists, "min", "max", "above", "below"];
}

/** Starts a filter with the condition that is most often wanted for its column. */
export function filterOn(scope: Scope, column: string): Filter {
  const { table } = scope;
  if (isTime(scope, column)) return { column, op: "last", last: LAST_YEAR };
  if (column === table.measure?.value && hasRange(table)) return { column, op: "outside" };
  return { column, op: ["_source", table.measure?.test].includes(codeOf(scope, column)) ? "oneOf" : "is" };
}

/** A table of results is mostly filtered by test, then by time. */
export function nextFilter(scope: Scope, filters: Filter[]): Filter {
  const { measure } = scope.table;
  const usual = measure ? [measure.test, timeColumn(scope), "_source"] : [];
  const unused = usual.find((column) => column && !filters.some((f) => codeOf(scope, f.column) === column));
  return filterOn(scope, unused ?? fieldsOf(scope)[0].name);
}

/** Keeps what was entered if the new condition can use it, and drops the rest. */
function withOperator({ column, by, width, value, values, labels, other }: Filter, op: Operator): Filter {
  const filter = { column, by, width, op };
  const all = values ?? (value === undefined ? [] : [value]);
  if (op === "last") return { ...filter, last: LAST_YEAR };
  if (op === "oneOf" || op === "noneOf") return { ...filter, values: all, labels };
  if (op === "contains") return { ...filter, value: all[0] };
  return isOneOf(COMPARISONS, op) ? { ...filter, value: all[0], labels: labels?.slice(0, 1), other } : filter;
}

export function FilterFields(props: FilterProps) {
  const { scope, filter, onChange } = props;
  const { column, op } = filter;
  const choices = columnChoices(scope).map((choice) =>
    choice[0] === column ? ([column, groupLabel(scope, filter)] as [string, string]) : choice,
  );

  return (
    <>
      <Select
        hideLabel
        label={words.filterColumn}
        value={column}
        choices={choices}
        onChange={(name) => onChange(filterOn(scope, name))}
      />
      <Select
        hideLabel
        label={words.condition}
        value={op}
        choices={[...operators(scope, filter), "empty" as const, "filled" as const].map((op) => [
          op,
          operatorLabel(scope, { column, op }),
        ])}
        onChange={(op) => onChange(withOperator(filter, op as Operator))}
      />
      {op === "last" && <RecentFields {...props} />}
      {(op === "oneOf" || op === "noneOf") && <FilterValues key={column} {...props} />}
      {(isOneOf(COMPARISONS, op) || op === "contains") && <Comparand key={column} {...props} />}
      {/* A typed value is taken when the mouse goes down elsewhere. If the line went, that click would miss. */}
      <small class="muted whole" style={{ visibility: isComplete(filter, scope.table) ? "hidden" : undefined }}>
        {words.notAppliedYet}
      </small>
    </>
  );
}

const familyOf = (type: string) => (isNumeric(type) ? "number" : isTemporal(type) ? "date" : type);

function Comparand(props: FilterProps) {
  const { scope, filter, onChange } = props;
  const { column, other } = filter;
  const family = filter.by ? "VARCHAR" : familyOf(typeOf(scope, column));
  const comparable = !filter.by && !filter.width && filter.op !== "contains";
  const others = columnChoices(scope, (f) => comparable && f.name !== column && familyOf(f.type) === family);

  return (
    <>
      {others.length > 0 && (
        <Select
          hideLabel
          label={words.compareWith}
          value={other ?? ""}
          choices={[["", words.aValue], ...others]}
          onChange={(name) => onChange({ column, op: filter.op, other: name || undefined })}
        />
      )}
      {other === undefined &&
        (family === "number" || family === "date" || filter.op === "contains" ? (
          <Input
            hideLabel
            label={words.value}
            type={filter.op === "contains" ? "text" : family}
            value={filter.value ?? ""}
            onChange={(value) => onChange({ ...filter, value: value || undefined, labels: undefined })}
          />
        ) : (
          <FilterValues one {...props} />
        ))}
    </>
  );
}

/** The steps that a column is fine enough for. */
export function stepsOf(scope: Scope, column: string): Step[] {
  const finest = column === "_period" ? "month" : typeOf(scope, column) === "DATE" ? "day" : "hour";
  return STEPS.slice(STEPS.indexOf(finest));
}

function RecentFields({ scope, filter, onChange }: FilterProps) {
  const last: NonNullable<Filter["last"]> = filter.last ?? LAST_YEAR;
  const change = (changes: Partial<typeof last>) => onChange({ ...filter, last: { ...last, ...changes } });
  return (
    <>
      <Input
        hideLabel
        label={words.howMany}
        type="number"
        min={1}
        value={String(last.count)}
        onChange={(text) => change({ count: Math.min(MAX_STEPS, Math.max(1, Math.round(Number(text)))) })}
      />
      <Select
        hideLabel
        label={words.unitOfTime}
        value={last.step}
        choices={stepsOf(scope, filter.column).map((step) => [step, words.stepsOf(step)])}
        onChange={(step) => change({ step: step as Step })}
      />
      <Checkbox
        label={words.includeCurrent(last.step)}
        on={!last.complete}
        onChange={(on) => change({ complete: !on || undefined })}
      />
    </>
  );
}
