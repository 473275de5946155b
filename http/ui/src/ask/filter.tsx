import { Plus, X } from "lucide";
import { isNumeric, isTemporal } from "../lib/values";
import { words } from "../text/ask";
import { Checkbox, type Choice, Input, Select } from "../widgets/form";
import { Icon } from "../widgets/icon";
import { Clause, columnChoices } from "./clause";
import { testedType } from "./condition";
import {
  alternativesOf,
  anyOf,
  codeOf,
  COMPARISONS,
  completeFilters,
  type Cycle,
  CYCLES,
  eventTime,
  fieldOf,
  fieldsOf,
  type Filter,
  hasRange,
  INDEX,
  isBirth,
  isComplete,
  isDay,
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
import { filterInShort, groupLabel, operatorLabel } from "./words";

type Operator = Filter["op"];

const LAST_YEAR = { count: 12, step: "month" } as const;
const MAX_STEPS = 1000;

/** The values of these operators are typed, and never picked. */
const TYPED = ["between", "starts", "contains"];

function operators(scope: Scope, { column, by, age_at }: Filter): Operator[] {
  const type = typeOf(scope, column);
  const { table } = scope;
  const lists: Operator[] = ["is", "not", "oneOf", "noneOf"];

  if (age_at) return ["min", "max", "between", "above", "below", "is", "not"];
  if (by) return [...lists, "min", "max"];
  if (column === "_period") return ["last", ...lists, "min", "max", "between", "contains"];
  if (isTemporal(type)) return ["last", ...COMPARISONS, "between"];
  if (!isNumeric(type)) return type === "BOOLEAN" ? ["is", "not"] : [...lists, "starts", "contains"];
  const ranges = column === table.measure?.value && hasRange(table) ? RANGE_TESTS : [];
  return [...ranges, ...lists, "min", "max", "above", "below", "between"];
}

/** Starts a filter with the condition that is most often wanted for its column. */
export function filterOn(scope: Scope, column: string): Filter {
  const { table } = scope;
  const isOrdered = isTime(scope, column) || isNumeric(typeOf(scope, column));
  if (scope.ofCohort) return { column, op: isOrdered ? "min" : typeOf(scope, column) === "BOOLEAN" ? "is" : "oneOf" };
  if (isTime(scope, column)) return { column, op: "last", last: LAST_YEAR };
  if (column === table.measure?.value && hasRange(table)) return { column, op: "outside" };
  return { column, op: ["_source", table.measure?.test].includes(codeOf(scope, column)) ? "oneOf" : "is" };
}

const today = () => new Date().toLocaleDateString("sv"); // Swedish is written like ISO 8601

/** Starts a filter on the age that follows from a date of birth. */
export const ageFilter = (scope: Scope, column: string): Filter => ({
  column,
  op: "min",
  age_at: eventTime(scope.table) ?? fieldOf(scope, INDEX)?.name ?? today(),
});

/** A table of results is mostly filtered by test, then by time. */
export function nextFilter(scope: Scope, filters: Filter[]): Filter {
  const { measure } = scope.table;
  const usual = measure ? [measure.test, timeColumn(scope), "_source"] : [];
  const unused = usual.find((column) => column && !filters.some((f) => codeOf(scope, f.column) === column));
  return filterOn(scope, unused ?? fieldsOf(scope)[0].name);
}

/** Keeps what was entered if the new condition can use it, and drops the rest. */
function withOperator({ column, by, width, value, values, labels, other, age_at }: Filter, op: Operator): Filter {
  const filter = { column, by, width, op, age_at };
  const all = values ?? (value === undefined ? [] : [value]);
  if (op === "last") return { ...filter, last: LAST_YEAR };
  if (op === "oneOf" || op === "noneOf") return { ...filter, values: all, labels };
  if (op === "contains" || op === "starts" || op === "between") return { ...filter, value: all[0] };
  return isOneOf(COMPARISONS, op) ? { ...filter, value: all[0], labels: labels?.slice(0, 1), other } : filter;
}

interface ListProps {
  scope: Scope;
  title: string;
  add: string;
  filters: Filter[];
  inSentence?: boolean;
  fresh(): Filter;
  onChange(filters: Filter[]): void;
}

/** The editor of conditions, for questions and cohorts. A row must meet each of them, or one of its alternatives. */
export function Conditions({ scope, filters, inSentence, ...list }: ListProps) {
  const describe = (filter: Filter) => ({
    words: filterInShort(scope, filter),
    unfinished: !completeFilters([filter], scope.table).length,
  });
  return (
    <Clause<Filter>
      {...list}
      items={filters}
      sentence={inSentence ? { opening: words.sentence.where, describe } : undefined}
    >
      {(filter, set) => <Alternatives scope={scope} filter={filter} onChange={set} />}
    </Clause>
  );
}

function Alternatives({ scope, filter, onChange }: FilterProps) {
  const all = alternativesOf(filter);
  const change = (next: Filter[]) => onChange(anyOf(next));
  const another = filter.age_at ? ageFilter(scope, filter.column) : filterOn(scope, filter.column);
  return (
    <>
      {all.map((each, i) => (
        <>
          {i > 0 && (
            <div class="whole alternative">
              {words.or}
              <button
                class="quiet square"
                aria-label={words.removeAlternative(i)}
                onClick={() => change(all.toSpliced(i, 1))}
              >
                <Icon of={X} />
              </button>
            </div>
          )}
          <FilterFields scope={scope} filter={each} onChange={(next) => change(all.with(i, next))} />
        </>
      ))}
      <button class="quiet add-alternative" onClick={() => change([...all, another])}>
        <Icon of={Plus} />
        {words.addAlternative}
      </button>
    </>
  );
}

/** Stands before a date of birth in the list of columns, for the age. No name of a column has a backtick. */
const AGE = "`age ";

export function FilterFields(props: FilterProps) {
  const { scope, filter, onChange } = props;
  const { column, op } = filter;
  const choices = columnChoices(scope, ({ name }) => !scope.ofCohort || name !== INDEX).map((choice) =>
    choice[0] === column ? ([column, groupLabel(scope, filter)] as [string, string]) : choice,
  );
  const ages = fieldsOf(scope)
    .filter(isBirth)
    .map(({ name }): Choice => [AGE + name, words.ageFrom(name)]);
  const offered = operators(scope, filter).filter((op) => !scope.ofCohort || op !== "last");

  return (
    <>
      <Select
        hideLabel
        label={words.filterColumn}
        value={filter.age_at ? AGE + column : column}
        choices={[...choices, ...ages]}
        onChange={(name) =>
          onChange(name.startsWith(AGE) ? ageFilter(scope, name.slice(AGE.length)) : filterOn(scope, name))
        }
      />
      <Select
        hideLabel
        label={words.condition}
        value={op}
        choices={[...offered, "empty" as const, "filled" as const].map((op) => [
          op,
          operatorLabel(scope, { ...filter, op }),
        ])}
        onChange={(op) => onChange(withOperator(filter, op as Operator))}
      />
      {op === "last" && <RecentFields {...props} />}
      {(op === "oneOf" || op === "noneOf") && <FilterValues key={column} {...props} />}
      {isOneOf([...COMPARISONS, ...TYPED], op) && <Comparand key={column} {...props} />}
      {filter.age_at && <AgeFields {...props} />}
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
  const family = familyOf(testedType(scope, filter));
  const type = family === "number" || family === "date" ? family : "text";
  const isPlain = !filter.by && !filter.width && !filter.age_at;
  const comparable = isPlain && !scope.ofCohort && !TYPED.includes(filter.op);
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
        (type !== "text" || TYPED.includes(filter.op) ? (
          <Input
            hideLabel
            label={words.value}
            live
            type={type}
            value={filter.value ?? ""}
            onChange={(value) => onChange({ ...filter, value: value || undefined, labels: undefined })}
          />
        ) : (
          <FilterValues one {...props} />
        ))}
      {filter.op === "between" && <span class="check">{words.and}</span>}
      {filter.op === "between" && (
        <Input
          hideLabel
          live
          label={words.upperValue}
          type={type}
          value={filter.to ?? ""}
          onChange={(to) => onChange({ ...filter, to: to || undefined })}
        />
      )}
    </>
  );
}

function AgeFields({ scope, filter, onChange }: FilterProps) {
  const times = columnChoices(scope, (field) => isTemporal(field.type) && !isBirth(field));
  const change = (at: string) => onChange({ ...filter, age_at: at || today() });
  const onDay = isDay(filter.age_at);
  return (
    <>
      <Select
        hideLabel
        label={words.ageWhen}
        value={onDay ? "" : filter.age_at}
        choices={[...times.map(([name, label]): Choice => [name, words.at(label)]), ["", words.onADay]]}
        onChange={change}
      />
      {onDay && (
        <Input hideLabel type="date" label={words.day} value={filter.age_at} onChange={(day) => day && change(day)} />
      )}
    </>
  );
}

/** The steps that a column is fine enough for. */
export function stepsOf(scope: Scope, column: string): Step[] {
  const finest = column === "_period" ? "month" : typeOf(scope, column) === "DATE" ? "day" : "hour";
  return STEPS.slice(STEPS.indexOf(finest));
}

/** The parts of the calendar that a column is fine enough for. */
export function cyclesOf(scope: Scope, column: string): Cycle[] {
  return CYCLES.slice(0, column === "_period" ? 1 : typeOf(scope, column) === "DATE" ? 2 : 3);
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
        max={MAX_STEPS}
        live
        value={String(last.count)}
        onChange={(text) => text && change({ count: Number(text) })}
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
