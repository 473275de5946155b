import { useLoad } from "../state/load";
import { words } from "../text/ask";
import { t } from "../text/en";
import { Checkbox, type Choice, Input, Select } from "../widgets/form";
import { Clause } from "./clause";
import { ComputedColumns } from "./computed";
import { Conditions, filterOn, nextFilter } from "./filter";
import { GroupFields, nextGroup } from "./group";
import { MeasureFields } from "./measure";
import { Names } from "./names";
import { PerPatientFields } from "./patients";
import { unitsAsked } from "./probes";
import { outputsOf, rowFields, usesResults } from "./query";
import { countRows, type Group, isComplete, type Measure, type Question, type Scope } from "./question";
import { columnLabel, outputLabel, picksTests } from "./words";

/** The limit that the builder sets by itself when it shows rows. */
export const ROW_LIMIT = 1000;

export function Builder(props: { scope: Scope; question: Question; onChange(question: Question): void }) {
  const { scope, question } = props;
  const change = (changes: Partial<Question>) => props.onChange({ ...question, ...changes });
  const outputs = outputsOf(question, scope);
  const tests = question.filters.filter((filter) => picksTests(scope, filter) && isComplete(filter, scope.table));
  const units = useLoad((abort) => unitsAsked(tests, scope, abort), [tests, scope.standard]).data ?? [];
  const sortable = outputs.length
    ? outputs
        .filter(({ role }) => role !== "sign")
        .map((output): Choice => [output.name, outputLabel(scope, output, outputs)])
    : rowFields(scope).map(({ name }): Choice => [name, columnLabel(scope, name)]);
  const sort = sortable.find(([name]) => name === question.sort)?.[0] ?? "";

  return (
    <>
      <Conditions
        scope={scope}
        title={words.onlyRowsWhere}
        add={words.addFilter}
        filters={question.filters}
        fresh={() => nextFilter(scope, question.filters)}
        onChange={(filters) => change({ filters })}
      />
      {tests.length > 0 && scope.table.measure?.unit && <small class="muted">{words.unitsAre(units)}</small>}
      {scope.table.subject && (
        <PerPatientFields scope={scope} each={question.each} onChange={(each) => change({ each })} />
      )}
      {question.each?.take && (
        <Conditions
          scope={scope}
          title={words.afterwards}
          add={words.addAfterwards}
          filters={question.afterwards ?? []}
          fresh={() => filterOn(scope, scope.table.measure?.value ?? scope.table.columns[0].name)}
          onChange={(afterwards) => change({ afterwards })}
        />
      )}
      <Clause<Measure>
        title={words.summarize}
        add={words.addCalculation}
        items={question.measures}
        fresh={() => countRows}
        onChange={(measures) =>
          change({ measures, limit: question.limit ?? (measures.length ? undefined : ROW_LIMIT) })
        }
      >
        {(measure, set) => <MeasureFields scope={scope} measure={measure} onChange={set} />}
      </Clause>
      <Clause<Group>
        title={words.forEach}
        add={words.addGrouping}
        items={question.groups}
        fresh={() => nextGroup(scope, question.groups)}
        onChange={(groups) => change({ groups })}
      >
        {(group, set) => <GroupFields scope={scope} group={group} onChange={set} />}
      </Clause>
      {scope.table.measure?.unit && usesResults(question, scope) && (
        <Checkbox
          label={words.keepUnitsApart}
          on={!question.mixUnits}
          onChange={(on) => change({ mixUnits: !on || undefined })}
        />
      )}
      <ComputedColumns {...props} />
      <Names {...props} />
      <Select
        label={words.sortBy}
        value={sort}
        choices={[["", t.send.automatic], ...sortable]}
        onChange={(sort) => change({ sort })}
      />
      {sort && (
        <Checkbox
          label={words.highestFirst}
          on={question.descending}
          onChange={(descending) => change({ descending })}
        />
      )}
      <Input
        label={words.limit}
        type="number"
        value={String(question.limit ?? "")}
        onChange={(text) => change({ limit: Number(text) || undefined })}
      />
      <button class="quiet" onClick={() => change({ measures: [], groups: [], limit: ROW_LIMIT })}>
        {words.showTheRowsThemselves}
      </button>
    </>
  );
}
