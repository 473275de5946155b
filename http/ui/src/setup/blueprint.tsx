import { useLayoutEffect, useState } from "preact/hooks";
import type { Measure } from "../api/types";
import { splitList } from "../lib/lists";
import { isNumeric, isTemporal } from "../lib/values";
import { useLoad } from "../state/load";
import { recall, remember } from "../state/storage";
import { KeyFields } from "../tables/key";
import { ROLES, zoneChoices } from "../tables/roles";
import { typeChoices } from "../tables/template";
import { t } from "../text/en";
import { measure } from "../text/measure";
import { setupText } from "../text/setup";
import { Checkbox, type Choice, Form, Input, Select } from "../widgets/form";
import { List } from "../widgets/list";
import { Notice } from "../widgets/notice";

interface Planned {
  heading: string;
  name: string;
  type: string;
  unit?: string;
  odd_cells?: boolean;
  /** The heading whose time of day or sign it holds. */
  part_of?: string;
  guess?: boolean;
  examples?: string[];
  /** Why it is left out. */
  identifies?: string;
}

/** All that is decided about a new table. It refers to columns by their headings. */
export interface Blueprint {
  columns: Planned[];
  patient?: string;
  key?: string[];
  measure?: Partial<Measure>;
  partition_by_month?: string;
  reference?: boolean;
  shared_patient_numbers?: boolean;
  unprotected?: boolean;
  load_doubtful?: boolean;
  reject_odd_cells?: boolean;
  withdrawn?: { column: string; values: string[] };
}

interface Props {
  /** Names the file and how it is read. What was typed for it survives a reload; it holds no cell. */
  draftOf: string;
  name: string;
  proposed: Blueprint;
  /** Proposes again, for another column of patients. */
  proposeFor(patient: string): Promise<Blueprint>;
  create(name: string, plan: Blueprint): Promise<void>;
}

interface Editing {
  plan: Blueprint;
  change(changes: Partial<Blueprint>): void;
}

export function BlueprintForm({ draftOf, name, proposed, proposeFor, create }: Props) {
  const withoutCells = proposed.columns.map((column): Planned => ({ ...column, examples: undefined }));
  const fresh = { draftOf, name, plan: { ...proposed, columns: withoutCells } };
  const [draft, setDraft] = useState(() => {
    const kept = recall("blueprint", fresh);
    return kept.draftOf === draftOf ? kept : fresh;
  });
  useLayoutEffect(() => remember("blueprint", draft, sessionStorage), [draft]);

  const { plan } = draft;
  const change: Editing["change"] = (changes) => setDraft((old) => ({ ...old, plan: { ...old.plan, ...changes } }));
  const omitted = plan.columns.filter(({ name }) => !name).map(({ heading }) => heading);
  const guesses = proposed.columns.filter(({ guess }) => guess);

  // What identifies a patient depends on which column has the patients.
  const screening = useLoad(
    async (abort) => {
      if (!plan.patient || plan.patient === proposed.patient) return true;
      const { columns } = await proposeFor(plan.patient);
      abort.throwIfAborted();
      setDraft((old) => ({ ...old, plan: withoutIdentifying(old.plan, columns) }));
      return true;
    },
    [plan.patient],
  );

  async function submit() {
    if (!screening.data) throw screening.error ?? new Error(setupText.stillScreening);
    const columns = plan.columns.map((column) => ({
      ...column,
      name: column.name.trim(),
      odd_cells: column.odd_cells && !plan.reject_odd_cells,
    }));
    await create(draft.name.trim(), {
      ...plan,
      columns,
      ...(plan.reference && { measure: undefined, key: undefined }),
    });
    remember("blueprint", null, sessionStorage);
  }

  return (
    <Form verb={t.tables.createTable} action={submit}>
      <Input
        label={t.tables.tableName}
        value={draft.name}
        required
        onInput={(name) => setDraft((old) => ({ ...old, name }))}
      />
      <Checkbox label={t.tables.isReference} on={plan.reference} onChange={(reference) => change({ reference })} />
      {guesses.length > 0 && (
        <Notice tone="warn">
          {guesses.map((c) => (
            <p>{setupText.guessed(c.heading, c.examples ?? [])}</p>
          ))}
        </Notice>
      )}
      <Roles plan={plan} change={change} />
      <Safeguards plan={plan} change={change} />
      {omitted.length > 0 && <p>{setupText.leftOut(omitted)}</p>}
      <Types plan={plan} change={change} />
      <Select
        label={t.tables.partition}
        value={plan.partition_by_month ?? ""}
        onChange={(partition_by_month) => change({ partition_by_month })}
        choices={[
          ["", t.tables.noColumn],
          ...plan.columns.filter(({ type }) => isTemporal(type)).map(({ heading }) => heading),
        ]}
      />
    </Form>
  );
}

/** Leaves out what a new proposal does, unless it has a role or the steward has been told of it before. */
function withoutIdentifying(plan: Blueprint, proposed: Planned[]): Blueprint {
  const roles = [plan.patient, ...(plan.key ?? []), ...Object.values(plan.measure ?? {})];
  const columns = plan.columns.map((column, i) => {
    const { identifies } = proposed[i];
    const isNew = identifies && !column.identifies && !roles.includes(column.heading);
    return isNew ? { ...column, name: "", identifies } : column;
  });
  return { ...plan, columns };
}

function Withdrawal({ plan, change }: Editing) {
  const { column = "", values = [] } = plan.withdrawn ?? {};
  return (
    <div class="row">
      <Select
        label={setupText.status}
        value={column}
        choices={[["", measure.none], ...plan.columns.map(({ heading }) => heading)]}
        onChange={(column) => change({ withdrawn: { column, values } })}
      />
      {column && (
        <Input
          label={setupText.statuses}
          value={values.join(", ")}
          onChange={(text) => change({ withdrawn: { column, values: splitList(text) } })}
        />
      )}
    </div>
  );
}

function Roles({ plan, change }: Editing) {
  const headings = plan.columns.map(({ heading }) => heading);
  const choices: Choice[] = [["", measure.none], ...headings];
  /** A column that gets a role also gets a type with room for it. */
  const typed = (heading: string, type: string, more = {}) =>
    plan.columns.map((c) =>
      c.heading === heading ? { ...c, type, name: (!c.part_of && c.name) || heading, part_of: undefined, ...more } : c,
    );

  return (
    <fieldset class="stack">
      <legend class="unseen">{setupText.roles}</legend>
      <div class="row">
        <Select
          label={setupText.patient}
          value={plan.patient ?? ""}
          choices={choices}
          onChange={(patient) => change({ patient, columns: typed(patient, "VARCHAR") })}
        />
        {!plan.reference &&
          ROLES.map(({ role, roomy }) => (
            <Select
              label={measure.roles[role]}
              value={plan.measure?.[role] ?? ""}
              choices={choices}
              onChange={(heading) =>
                change({
                  measure: { ...plan.measure, [role]: heading },
                  columns: typed(heading, roomy, role === "value" ? { odd_cells: true } : {}),
                })
              }
            />
          ))}
      </div>
      {!plan.reference && <KeyFields columns={headings} value={plan.key ?? []} onChange={(key) => change({ key })} />}
      {!plan.reference && !!plan.key?.length && <Withdrawal plan={plan} change={change} />}
      {!plan.reference && plan.measure?.value && (
        <>
          <div class="row">
            <Select
              label={measure.zone}
              value={plan.measure.time_zone}
              choices={zoneChoices()}
              onChange={(time_zone) => change({ measure: { ...plan.measure, time_zone } })}
            />
          </div>
          <small class="muted">{measure.zoneNote}</small>
        </>
      )}
    </fieldset>
  );
}

function Safeguards({ plan, change }: Editing) {
  return (
    <div>
      {(!plan.reference || plan.patient) && (
        <Checkbox label={setupText.protect} on={!plan.unprotected} onChange={(on) => change({ unprotected: !on })} />
      )}
      {!plan.reference && (
        <Checkbox label={setupText.hold} on={!plan.load_doubtful} onChange={(on) => change({ load_doubtful: !on })} />
      )}
      <Checkbox
        label={t.tables.oddCells}
        on={!plan.reject_odd_cells}
        onChange={(on) => change({ reject_odd_cells: !on })}
      />
      {!plan.reference && plan.patient && (
        <Checkbox
          label={setupText.sharedNumbers}
          on={plan.shared_patient_numbers}
          onChange={(on) => change({ shared_patient_numbers: on })}
        />
      )}
    </div>
  );
}

function Types({ plan: { columns }, change }: Editing) {
  const set = (i: number, changes: Partial<Planned>) =>
    change({ columns: columns.with(i, { ...columns[i], ...changes }) });
  return (
    <List
      label={t.tables.columns}
      items={columns}
      step={Infinity}
      columns={[
        [t.tables.inTheFile, (c) => c.heading],
        [
          t.tables.nameOrOmit,
          (c, i) => (
            <Input
              hideLabel
              label={`${t.tables.name}: ${c.heading}`}
              value={c.name}
              onInput={(name) => set(i, { name, part_of: undefined })}
            />
          ),
        ],
        [
          t.tables.type,
          (c, i) => (
            <Select
              hideLabel
              label={`${t.tables.type}: ${c.heading}`}
              value={c.type}
              choices={typeChoices(c.type)}
              onChange={(type) => set(i, { type })}
            />
          ),
        ],
        [
          t.tables.unit,
          (c, i) =>
            isNumeric(c.type) && (
              <Input
                hideLabel
                label={`${t.tables.unit}: ${c.heading}`}
                value={c.unit}
                onInput={(unit) => set(i, { unit })}
              />
            ),
        ],
        [
          setupText.remarks,
          (c) =>
            c.part_of ? setupText.partOf(c.part_of) : !c.name && c.identifies && setupText.whyLeftOut(c.identifies),
        ],
      ]}
    />
  );
}
