import { useState } from "preact/hooks";
import { isNumeric, isTemporal } from "../lib/values";
import { words } from "../text/ask";
import { Input, Select } from "../widgets/form";
import { Clause, columnChoices } from "./clause";
import { parseCuts, scopeBefore } from "./formula";
import {
  type Computed,
  eventTime,
  fieldsOf,
  freeName,
  INDEX,
  isAge,
  isBirth,
  plainNumber,
  type Question,
  renameColumns,
  type Scope,
  SPANS,
  SYMBOLS,
} from "./question";

/** Returns a start for each kind of calculation that the columns allow. */
function startsFor(scope: Scope): Computed[] {
  const fields = fieldsOf(scope);
  const numbers = fields.filter(({ type }) => isNumeric(type)).map(({ name }) => name);
  const times = fields.filter(({ type }) => isTemporal(type)).map(({ name }) => name);
  const time = eventTime(scope.table) ?? times.at(-1);
  const earlier = times.find((name) => name === INDEX) ?? times.find((name) => name !== time);

  const starts: Computed[] = [];
  if (numbers.length) {
    const column = scope.table.measure?.value ?? numbers[0];
    const age = fields.find(isAge)?.name;
    starts.push({ name: "calculated", kind: "arithmetic", column, symbol: "*", value: "1" });
    starts.push({ name: "band", kind: "bands", column: age ?? column, cuts: age ? ["18", "40", "65"] : [] });
  }
  if (earlier) {
    starts.push({ name: "age", kind: "age", column: fields.find(isBirth)?.name ?? earlier, other: time });
    starts.push({ name: "elapsed", kind: "elapsed", column: earlier, other: time, span: "day" });
  }
  return starts;
}

/** The rest of the question follows a column that is renamed, and loses what rests on one that is removed. */
function withComputed(question: Question, edited: Computed[]): Question {
  const old = question.computed ?? [];
  const renamed = new Map(
    old.map((each, i) => {
      const now = edited.length < old.length ? edited.find((other) => other === each) : edited[i];
      return [each.name, now?.name];
    }),
  );
  const rename = (column: string) => (renamed.has(column) ? renamed.get(column) : column);

  const computed: Computed[] = [];
  for (const each of edited) {
    const [column, other] = [rename(each.column), each.other && rename(each.other)];
    if (column && (other || !each.other)) computed.push({ ...each, column, other });
    else renamed.set(each.name, undefined);
  }
  return { ...renameColumns(question, rename), computed: computed.length ? computed : undefined };
}

export const canCompute = (scope: Scope) => startsFor(scope).length > 0;

export function ComputedColumns(props: { scope: Scope; question: Question; onChange(question: Question): void }) {
  const { scope, question } = props;
  const [start] = startsFor(scope);

  function withFreeName(next: Computed, old?: Computed): Computed {
    const others = fieldsOf(scope).filter(({ computed }) => !old || computed !== old);
    return {
      ...next,
      name: freeName(
        next.name,
        others.map(({ name }) => name),
      ),
    };
  }
  return (
    <Clause<Computed>
      title={words.newColumns}
      add={words.addColumn}
      items={question.computed ?? []}
      fresh={() => withFreeName(start)}
      onChange={(all) => props.onChange(withComputed(question, all))}
    >
      {(computed, set) => (
        <Fields
          scope={scopeBefore(scope, computed)}
          computed={computed}
          onChange={(next) => set(withFreeName(next, computed))}
        />
      )}
    </Clause>
  );
}

function Fields({ scope, computed, onChange }: { scope: Scope; computed: Computed; onChange(next: Computed): void }) {
  const { name, kind, column, other } = computed;
  const change = (changes: Partial<Computed>) => onChange({ ...computed, ...changes });
  const starts = startsFor(scope);
  const fits = kind === "age" || kind === "elapsed" ? isTemporal : isNumeric;
  const columns = columnChoices(scope, ({ type }) => fits(type));
  const [first, second] = words.operands[kind];

  return (
    <>
      <Select
        label={words.kindOfColumn}
        value={kind}
        choices={starts.map(({ kind }) => [kind, words.kinds[kind]])}
        onChange={(kind) => onChange(starts.find((start) => start.kind === kind)!)}
      />
      <Input
        label={words.columnName}
        value={name}
        onChange={(text) => change({ name: text.match(/[\p{L}\p{N}]+/gu)?.join("_") ?? name })}
      />
      <Select label={first} value={column} choices={columns} onChange={(column) => change({ column })} />
      {kind === "arithmetic" && (
        <Select
          hideLabel
          label={words.operation}
          value={computed.symbol}
          choices={SYMBOLS.map((symbol) => [symbol, words.symbols[symbol]])}
          onChange={(symbol) => change({ symbol: symbol as Computed["symbol"] })}
        />
      )}
      {kind === "bands" ? (
        <Cuts label={second} cuts={computed.cuts} onChange={(cuts) => change({ cuts })} />
      ) : (
        <Select
          label={second}
          value={other ?? ""}
          choices={kind === "arithmetic" ? [["", words.aNumber], ...columns] : columns}
          onChange={(other) => change({ other: other || undefined })}
        />
      )}
      {kind === "arithmetic" && !other && (
        <Input
          hideLabel
          type="number"
          label={words.number}
          live
          value={computed.value}
          onChange={(text) => text && change({ value: plainNumber(text) })}
        />
      )}
      {kind === "elapsed" && (
        <Select
          label={words.inWhole}
          value={computed.span}
          choices={SPANS.map((span) => [span, words.spans(span)])}
          onChange={(span) => change({ span: span as Computed["span"] })}
        />
      )}
    </>
  );
}

function Cuts({ label, cuts, onChange }: { label: string; cuts?: string[]; onChange(cuts: string[]): void }) {
  const [isRefused, setRefused] = useState(false);
  function read(text: string) {
    const typed = parseCuts(text);
    setRefused(!typed);
    if (typed) onChange(typed);
  }
  return (
    <div class="field">
      <Input label={label} value={cuts?.join(", ")} onChange={read} />
      {isRefused && (
        <small class="refusal" role="alert">
          {words.badCuts}
        </small>
      )}
    </div>
  );
}
