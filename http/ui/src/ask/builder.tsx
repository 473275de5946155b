import type { ComponentChildren } from "preact";
import type { Table } from "../api/types";
import { extremesInWords } from "../lib/format";
import { isNumeric } from "../lib/values";
import { t } from "../text/en";
import { Checkbox, Input, Select } from "../widgets/form";
import { columnChoices, FilterFields } from "./filter";
import { type Filter, type Group, groupBy, type Measure, outputNames, type Question } from "./question";

const ROW_LIMIT = 1000;

interface ClauseProps<T> {
  title: string;
  add: string;
  items: T[];
  fresh: T;
  onChange(items: T[]): void;
  children(item: T, change: (item: T) => void): ComponentChildren;
}

function Clause<T>({ title, add, items, fresh, onChange, children }: ClauseProps<T>) {
  return (
    <fieldset class="stack">
      <legend>{title}</legend>
      {items.map((item, i) => (
        <div class="clause">
          <div class="row">{children(item, (changed) => onChange(items.with(i, changed)))}</div>
          <button
            class="quiet"
            aria-label={`${t.ask.remove}: ${title} ${i + 1}`}
            onClick={() => onChange(items.toSpliced(i, 1))}
          >
            ×
          </button>
        </div>
      ))}
      <button class="quiet" onClick={() => onChange([...items, fresh])}>
        + {add}
      </button>
    </fieldset>
  );
}

function MeasureFields({ table, measure, onChange }: { table: Table; measure: Measure; onChange(m: Measure): void }) {
  const fitting = (fn: string) =>
    table.columns.filter((c) => isNumeric(c.type) || !["avg", "median", "sum"].includes(fn)).map((c) => c.name);
  const functions = Object.entries({
    count: t.ask.numberOfRows,
    distinct: t.ask.numberOfDifferent,
    avg: t.ask.averageOf,
    median: t.ask.medianOf,
    sum: t.ask.sumOf,
    ...extremesInWords(table.columns.find(({ name }) => name === measure.column)?.type),
  });

  // Whole numbers tend to be IDs, and their average means nothing.
  const measured = table.columns.find(({ type }) => isNumeric(type) && !type.includes("INT"))?.name;
  const choose = (fn: string) =>
    onChange({
      fn: fn as Measure["fn"],
      column: fitting(fn).includes(measure.column) ? measure.column : (fn !== "distinct" && measured) || fitting(fn)[0],
    });

  return (
    <>
      <Select
        hideLabel
        label={t.ask.calculation}
        value={measure.fn}
        choices={functions.filter(([fn]) => fitting(fn).length)}
        onChange={choose}
      />
      {measure.fn !== "count" && (
        <Select
          hideLabel
          label={t.ask.calculatedColumn}
          value={measure.column}
          choices={fitting(measure.fn)}
          onChange={(column) => onChange({ ...measure, column })}
        />
      )}
    </>
  );
}

export function Builder({
  table,
  question,
  onChange,
}: {
  table: Table;
  question: Question;
  onChange(q: Question): void;
}) {
  const change = (changes: Partial<Question>) => onChange({ ...question, ...changes });
  const outputs = outputNames(question, table.columns);
  const sort = outputs.find((name) => name === question.sort) ?? "";
  const column = table.columns[0].name;

  return (
    <>
      <Clause<Filter>
        title={t.ask.onlyRowsWhere}
        add={t.ask.addFilter}
        items={question.filters}
        fresh={{ column, op: "is" }}
        onChange={(filters) => change({ filters })}
      >
        {(filter, set) => <FilterFields table={table} filter={filter} onChange={set} />}
      </Clause>
      <Clause<Measure>
        title={t.ask.summarize}
        add={t.ask.addCalculation}
        items={question.measures}
        fresh={{ fn: "count", column: "" }}
        onChange={(measures) =>
          change({ measures, limit: question.limit ?? (measures.length ? undefined : ROW_LIMIT) })
        }
      >
        {(measure, set) => <MeasureFields table={table} measure={measure} onChange={set} />}
      </Clause>
      <Clause<Group>
        title={t.ask.forEach}
        add={t.ask.addGrouping}
        items={question.groups}
        fresh={{ column: question.groups.length ? "_period" : "_source" }}
        onChange={(groups) => change({ groups })}
      >
        {(group, set) => (
          <>
            <Select
              hideLabel
              label={t.ask.groupBy}
              value={group.column}
              choices={columnChoices(table)}
              onChange={(name) => set(groupBy(table.columns, name))}
            />
            {group.by && (
              <Select
                hideLabel
                label={t.ask.timeStep}
                value={group.by}
                choices={[
                  ["day", t.ask.byDayUtc],
                  ["month", t.ask.byMonthUtc],
                  ["year", t.ask.byYearUtc],
                ]}
                onChange={(by) => set({ ...group, by: by as Group["by"] })}
              />
            )}
          </>
        )}
      </Clause>
      <Select
        label={t.ask.sortBy}
        value={sort}
        choices={[["", t.send.automatic], ...outputs]}
        onChange={(sort) => change({ sort })}
      />
      {sort && (
        <Checkbox
          label={t.ask.highestFirst}
          on={question.descending}
          onChange={(descending) => change({ descending })}
        />
      )}
      <Input
        label={t.ask.limit}
        type="number"
        value={String(question.limit ?? "")}
        onChange={(text) => change({ limit: Number(text) || undefined })}
      />
      <button class="quiet" onClick={() => change({ measures: [], groups: [], limit: ROW_LIMIT })}>
        {t.ask.showTheRowsThemselves}
      </button>
    </>
  );
}
