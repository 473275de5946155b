import { useState } from "preact/hooks";
import { type Bound, BOUNDS, type Criterion } from "../api/cohorts";
import { splitList, unique } from "../lib/lists";
import { isTemporal } from "../lib/values";
import { ValuePicker } from "../names/picker";
import { cohortText as text, dictionaryText } from "../text/research";
import { type Choice, Input, Select } from "../widgets/form";
import { type Entry, testLabel } from "./api";

interface Props {
  criterion: Criterion;
  earlier: Criterion[];
  entries: Entry[];
  onChange(next: Criterion): void;
}

type PartProps = Props & { entry: Entry; set(changes: Partial<Criterion>): void };

const numberOf = (typed: string) => (typed === "" ? undefined : Number(typed));
const boundsOf = (c: Criterion) => BOUNDS.filter((bound) => c[bound] !== undefined);
const unitsOf = (c: Criterion, { tests }: Entry) =>
  unique(tests.filter(({ test }) => c.tests?.includes(test)).flatMap(({ units }) => units));

export const startWith = ({ table, standard }: Entry): Criterion => ({ table, standard });

export function CriterionFields(props: Props) {
  const { criterion, entries, onChange } = props;
  const entry = entries.find(({ table }) => table === criterion.table);
  const set = (changes: Partial<Criterion>) => onChange({ ...criterion, ...changes });
  return (
    <>
      <div class="row">
        <Select
          label={text.patientsWho}
          value={criterion.without ? text.haveNot : text.have}
          choices={[text.have, text.haveNot]}
          onChange={(choice) => set({ without: choice === text.haveNot || undefined })}
        />
        <Select
          label={text.table}
          value={criterion.table}
          choices={entries.map(({ table }) => table)}
          onChange={(name) =>
            onChange({ ...startWith(entries.find(({ table }) => table === name)!), without: criterion.without })
          }
        />
      </div>
      {entry?.measure && <Results {...props} entry={entry} set={set} />}
      {entry && (
        <details open={!entry.measure}>
          <summary>{text.more}</summary>
          <div class="stack">
            <Timing {...props} entry={entry} set={set} />
            <OtherColumn {...props} entry={entry} set={set} />
          </div>
        </details>
      )}
    </>
  );
}

function Results({ criterion: c, entry, set }: PartProps) {
  const { tests = [] } = c;
  const [startsOpen] = useState(!tests.length);
  const known = entry.tests.map(({ test, names }) => ({ value: test, name: names[0] }));

  /** A bound goes with a unit. Without one, results in all units count. */
  function setValues(changes: Partial<Criterion>) {
    const next = { ...c, ...changes };
    const units = unitsOf(next, entry);
    const unit = c.unit !== undefined && !changes.tests ? c.unit : (units.find((u) => u === c.unit) ?? units[0]);
    set({ ...changes, unit: boundsOf(next).length ? unit : undefined });
  }

  return (
    <>
      <details open={startsOpen}>
        <summary>
          {text.tests}: {tests.map((code) => testLabel(code, entry)).join(", ") || text.anyTest}
        </summary>
        <ValuePicker
          label={text.tests}
          known={known}
          chosen={tests.map((code) => known.find(({ value }) => value === code) ?? { value: code })}
          onChange={(chosen) => setValues({ tests: chosen.map(({ value }) => value!), standard: entry.standard })}
        />
      </details>
      {tests.length > 0 && (
        <div class="row">
          <Limit c={c} kinds={["at_least", "above"]} label={text.lower} set={setValues} />
          <Limit c={c} kinds={["below", "at_most"]} label={text.upper} set={setValues} />
          {boundsOf(c).length > 0 && !c.words?.length ? (
            <Select
              label={text.unit}
              value={c.unit}
              choices={unitsOf(c, entry).map((unit) => [unit, unit || dictionaryText.noUnit])}
              onChange={(unit) => set({ unit })}
            />
          ) : (
            <Input label={text.words} value={c.words?.join(", ")} onChange={(v) => set({ words: splitList(v) })} />
          )}
        </div>
      )}
    </>
  );
}

function Limit({ c, kinds, label, set }: { c: Criterion; kinds: Bound[]; label: string; set: PartProps["set"] }) {
  const [preferred, setPreferred] = useState(kinds[0]);
  const kind = kinds.find((each) => c[each] !== undefined) ?? preferred;
  return (
    <>
      <Select
        label={text.kindOf(label)}
        hideLabel
        value={kind}
        choices={kinds.map((each) => [each, text.bounds[each]])}
        onChange={(next) => {
          setPreferred(next as Bound);
          set({ [kind]: undefined, [next]: c[kind] });
        }}
      />
      <Input type="number" label={label} value={`${c[kind] ?? ""}`} onChange={(v) => set({ [kind]: numberOf(v) })} />
    </>
  );
}

function Timing({ criterion: c, earlier, entry, set }: PartProps) {
  const count = (label: string, value: number | undefined, change: (n?: number) => Partial<Criterion>) => (
    <Input type="number" min={0} label={label} value={`${value ?? ""}`} onChange={(v) => set(change(numberOf(v)))} />
  );
  const anchors = earlier.flatMap((each, i): Choice[] => (each.without ? [] : [[`${i + 1}`, text.criterion(i + 1)]]));
  const times = entry.columns.filter(({ type }) => isTemporal(type)).map(({ name }) => name);

  const tie = (side: "after" | "before") => (
    <>
      <Select
        label={text[side]}
        value={`${c[side]?.criterion ?? ""}`}
        choices={[["", text.anyTime], ...anchors]}
        onChange={(n) => set({ [side]: n ? { ...c[side], criterion: Number(n) } : undefined })}
      />
      {c[side] &&
        count(text.withinDays(side), c[side].within_days, (n) => ({ [side]: { ...c[side], within_days: n } }))}
    </>
  );
  return (
    <>
      <div class="row">
        {count(text.times, c.times, (times) => ({ times }))}
        {count(text.daysApart, c.days_apart, (days_apart) => ({ days_apart }))}
        <Input type="date" label={text.from} value={c.from} onChange={(from) => set({ from })} />
        <Input type="date" label={text.to} value={c.to} onChange={(to) => set({ to })} />
        {times.length > 1 && (
          <Select
            label={text.time}
            value={c.time ?? ""}
            choices={[["", text.usualTime], ...times]}
            onChange={(time) => set({ time })}
          />
        )}
      </div>
      {earlier.length > 0 && (
        <div class="row">
          {tie("after")}
          {tie("before")}
        </div>
      )}
    </>
  );
}

function OtherColumn({ criterion: { where = [] }, entry, set }: PartProps) {
  const names = entry.columns.map(({ name }) => name).filter((name) => name !== entry.subject);
  return [...where, { column: "", values: [] }].map(({ column, values }, i) => (
    <div class="row" key={`${i} ${column}`}>
      <Select
        label={text.column}
        value={column}
        choices={[["", text.none], ...names]}
        onChange={(next) => set({ where: where.toSpliced(i, 1, ...(next ? [{ column: next, values }] : [])) })}
      />
      {column && (
        <Input
          label={text.values}
          value={values.join(", ")}
          onChange={(typed) => set({ where: where.with(i, { column, values: splitList(typed) }) })}
        />
      )}
    </div>
  ));
}
