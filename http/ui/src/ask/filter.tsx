import { useState } from "preact/hooks";
import { sleep } from "../api/http";
import { selectRows } from "../api/sql";
import type { Table } from "../api/types";
import { isNumeric, isTemporal } from "../lib/values";
import { useLoad } from "../state/load";
import { t } from "../text/en";
import { type Choice, Input, Select } from "../widgets/form";
import { choicesSQL, type Filter, isComplete, needsValue, typeOf } from "./question";

const MAX_CHOICES = 200;
const TYPING_PAUSE_MS = 300;

function operators(type: string): Choice[] {
  const ordered: Choice[] = isTemporal(type)
    ? [
        ["min", t.ask.isOnOrAfter],
        ["max", t.ask.isOnOrBefore],
      ]
    : isNumeric(type)
      ? [
          ["min", t.ask.isAtLeast],
          ["max", t.ask.isAtMost],
          ["above", t.ask.isAbove],
          ["below", t.ask.isBelow],
        ]
      : [["contains", t.ask.contains]];
  return [["is", t.ask.is], ["not", t.ask.isNot], ...ordered, ["empty", t.ask.hasNoValue], ["filled", t.ask.hasAValue]];
}

interface Props {
  table: Table;
  filter: Filter;
  onChange(filter: Filter): void;
}

export function FilterFields({ table, filter, onChange }: Props) {
  return (
    <>
      <Select
        hideLabel
        label={t.ask.filterColumn}
        value={filter.column}
        choices={columnChoices(table)}
        onChange={(column) => onChange({ column, op: "is" })}
      />
      <Select
        hideLabel
        label={t.ask.condition}
        value={filter.op}
        choices={operators(typeOf(table.columns, filter.column))}
        onChange={(op) => onChange({ ...filter, op: op as Filter["op"] })}
      />
      {needsValue(filter) && <ValueField table={table} filter={filter} onChange={onChange} />}
      {!isComplete(filter) && <small class="muted">{t.ask.notAppliedYet}</small>}
    </>
  );
}

function ValueField({ table, filter, onChange }: Props) {
  const type = typeOf(table.columns, filter.column);
  const kind = filter.by ? "text" : isNumeric(type) ? "number" : isTemporal(type) ? "date" : undefined;
  const [typed, setTyped] = useState("");
  const choices = (part: string, abort: AbortSignal) =>
    selectRows({ sql: choicesSQL(table, filter.column, part, MAX_CHOICES + 1) }, abort).then(({ rows }) =>
      rows.map(String).sort(),
    );
  const values = useLoad(
    async (abort) => (kind ? undefined : choices("", abort)),
    [table.name, filter.column, kind],
  ).data;

  // If a column has too many values for one list, the server looks for those that hold what was typed.
  const search = values && values.length > MAX_CHOICES ? typed : "";
  const found = useLoad(
    async (abort) => (search ? sleep(TYPING_PAUSE_MS).then(() => choices(search, abort)) : undefined),
    [table.name, filter.column, search],
  ).data;

  const field = {
    label: t.ask.value,
    hideLabel: true,
    value: filter.value ?? "",
    onChange: (value: string) => onChange({ ...filter, value: value || undefined }),
  };
  const complete = values && values.length <= MAX_CHOICES && filter.op !== "contains";
  return complete ? (
    <Select {...field} choices={values} />
  ) : (
    <Input {...field} type={kind} suggestions={found ?? values} onInput={setTyped} />
  );
}

export const columnChoices = (table: Table): Choice[] => [
  ...table.columns.map((c) => c.name),
  ["_source", t.ask.sendingHospital],
  ["_period", t.ask.deliveryMonth],
];
