import { isNumeric } from "../lib/values";
import { words } from "../text/ask";
import { Input, Select } from "../widgets/form";
import { Clause, columnChoices } from "./clause";
import { FilterFields, filterOn } from "./filter";
import { DEFAULT_PERCENTILE } from "./query";
import {
  addsUpLimits,
  ARITHMETIC,
  type Field,
  fieldsOf,
  type Filter,
  hasCondition,
  hasRange,
  isOneOf,
  isQuantity,
  type Measure,
  type Scope,
  typeOf,
} from "./question";
import { possibleShows } from "./related";
import { calculationsInWords } from "./words";

interface Props {
  scope: Scope;
  measure: Measure;
  onChange(measure: Measure): void;
}

const fits = (fn: string) => (field: Field) => isNumeric(field.type) || !isOneOf(ARITHMETIC, fn);

const quantityOf = ({ table }: Scope) =>
  table.measure?.value ?? table.columns.find(({ type }) => isQuantity(type))?.name;

function firstCondition(scope: Scope): Filter {
  const column = quantityOf(scope);
  if (column === undefined) return filterOn(scope, fieldsOf(scope)[0].name);
  return { column, op: hasRange(scope.table) ? "outside" : "above" };
}

function withCalculation(scope: Scope, measure: Measure, fn: Measure["fn"]): Measure {
  if (fn === "count" || fn === "patients") return { fn, column: "" };
  if (fn === "share" || fn === "matching") {
    return { fn, column: "", where: measure.where ?? [firstCondition(scope)], any: measure.any };
  }
  const fitting = fieldsOf(scope)
    .filter(fits(fn))
    .map(({ name }) => name);
  const column = [measure.column, fn !== "distinct" && quantityOf(scope)].find((name) => isOneOf(fitting, name));
  return { fn, column: column ?? fitting[0], limits: measure.limits };
}

/** Another calculation is shown in the same way, if it can be. */
const keepingShow = (scope: Scope, { show, within }: Measure, next: Measure): Measure =>
  isOneOf(possibleShows(scope, next), show) ? { ...next, show, within } : next;

export function MeasureFields(props: Props) {
  const { scope, measure, onChange } = props;
  const { fn, column } = measure;
  const calculations = Object.entries(calculationsInWords(typeOf(scope, column)));

  return (
    <>
      <Select
        hideLabel
        label={words.calculation}
        value={fn}
        choices={calculations.filter(([fn]) =>
          fn === "patients" ? scope.table.subject : fieldsOf(scope).some(fits(fn)),
        )}
        onChange={(fn) => onChange(keepingShow(scope, measure, withCalculation(scope, measure, fn as Measure["fn"])))}
      />
      {hasCondition(measure) && <ConditionFields {...props} />}
      {!hasCondition(measure) && fn !== "count" && fn !== "patients" && (
        <Select
          hideLabel
          label={words.calculatedColumn}
          value={column}
          choices={columnChoices(scope, fits(fn))}
          onChange={(column) => onChange({ ...measure, column })}
        />
      )}
      {addsUpLimits(scope, measure) && (
        <Select
          label={words.limitsCount}
          value={measure.limits ?? ""}
          choices={[["", words.limitsRefuse], ...Object.entries(words.limitCounts)]}
          onChange={(how) => onChange({ ...measure, limits: (how || undefined) as Measure["limits"] })}
        />
      )}
      {fn === "percentile" && (
        <Input
          label={words.percentile}
          type="number"
          min={0}
          max={100}
          fractions
          live
          value={String(measure.percent ?? DEFAULT_PERCENTILE)}
          onChange={(text) => text && onChange({ ...measure, percent: Number(text) })}
        />
      )}
    </>
  );
}

function ConditionFields({ scope, measure, onChange }: Props) {
  const { where = [] } = measure;
  return (
    <div class="whole conditions">
      <Clause<Filter>
        hideTitle
        keepOne
        title={words.conditions}
        add={words.addCondition}
        items={where}
        fresh={() => (where.length ? filterOn(scope, fieldsOf(scope)[0].name) : firstCondition(scope))}
        onChange={(where) => onChange({ ...measure, where })}
      >
        {(filter, set) => <FilterFields scope={scope} filter={filter} onChange={set} />}
      </Clause>
      {where.length > 1 && (
        <Select
          label={words.rowsMustMeet}
          value={measure.any ? "any" : "all"}
          choices={[
            ["all", words.allConditions],
            ["any", words.anyCondition],
          ]}
          onChange={(choice) => onChange({ ...measure, any: choice === "any" || undefined })}
        />
      )}
      {measure.fn === "share" && (
        <Select
          label={words.whereUnknown}
          value={measure.unknownAsNo ? "no" : "out"}
          choices={[
            ["out", words.areLeftOut],
            ["no", words.countAsNo],
          ]}
          onChange={(choice) => onChange({ ...measure, unknownAsNo: choice === "no" || undefined })}
        />
      )}
    </div>
  );
}
