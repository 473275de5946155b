import { useLayoutEffect, useState } from "preact/hooks";
import type { Measure } from "../api/types";
import { splitList } from "../lib/lists";
import { isNumeric, isTemporal } from "../lib/values";
import { useLoad } from "../state/load";
import { recall, remember } from "../state/storage";
import { KeyFields } from "../tables/key";
import { ROLES, zoneChoices } from "../tables/roles";
import { typeChoices } from "../tables/template";
import { tableText } from "../text/tables";
import { measure } from "../text/measure";
import { setupText } from "../text/setup";
import { Checkbox, type Choice, Form, Input, Select } from "../widgets/form";
import { List } from "../widgets/list";
import { Failure, Notice } from "../widgets/notice";
import { type Reading, Understood } from "./understood";

interface Planned {
  heading: string;
  name: string;
  type: string;
  unit?: string;
  odd_cells?: boolean;
  /** The heading whose time of day, sign or further results it holds. */
  part_of?: string;
  /** What becomes of its cells, if it has no name and fills other columns. */
  read_as?: "range" | "test" | "beside_test";
  test?: { code?: string; unit?: string };
  /** The file has no such heading. */
  added?: boolean;
  guess?: boolean;
  examples?: string[];
  /** Why it is left out. */
  identifies?: string;
  /** In a file with a column for each test, why it is none. */
  no_test?: string;
}

/** All that is decided about a new table. It refers to columns by their headings. */
export interface Blueprint {
  columns: Planned[];
  patient?: string;
  key?: string[];
  measure?: Partial<Measure>;
  /** It belongs to the identity of the tests. */
  specimen?: string;
  names_blood?: boolean;
  partition_by_month?: string;
  reference?: boolean;
  shared_patient_numbers?: boolean;
  unprotected?: boolean;
  reject_odd_cells?: boolean;
  keep_words?: boolean;
  withdrawn?: { column: string; values: string[] };
  /** What is still to be decided. */
  questions?: Question[];
}

interface Question {
  role: "patient" | "specimen" | "layout" | "tests" | RoleName;
  text: string;
  choices: string[];
}

type RoleName = (typeof ROLES)[number]["role"];

interface Props {
  /** Names the file and how it is read. What was typed for it survives a reload; it holds no cell. */
  draftOf: string;
  name: string;
  proposed: Blueprint;
  /** Proposes again, for another column of patients another layout or further tests, with | between them. */
  proposeFor(patient?: string, layout?: string, tests?: string): Promise<Blueprint>;
  /** Applies a plan to the first rows of the file. */
  read(plan: Blueprint): Promise<Reading>;
  create(name: string, plan: Blueprint): Promise<void>;
}

interface Editing {
  plan: Blueprint;
  change(changes: Partial<Blueprint>): void;
}

export function BlueprintForm({ draftOf, name, proposed, proposeFor, read, create }: Props) {
  const withoutCells = proposed.columns.map((column): Planned => ({ ...column, examples: undefined }));
  const fresh = { draftOf, name, plan: { ...proposed, columns: withoutCells } };
  const [draft, setDraft] = useState(() => {
    const kept = recall("blueprint", fresh);
    return kept.draftOf === draftOf ? kept : fresh;
  });
  useLayoutEffect(() => remember("blueprint", draft, sessionStorage), [draft]);

  const { plan } = draft;
  const change: Editing["change"] = (changes) => setDraft((old) => ({ ...old, plan: { ...old.plan, ...changes } }));
  const omitted = plan.columns.filter((c) => !c.name && !c.read_as && !c.added).map(({ heading }) => heading);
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

  const questions = plan.reference
    ? []
    : (plan.questions ?? []).filter((q) => q.role !== "patient" || !plan.unprotected);
  // The first proposal keeps these two questions, so that their answers can be changed.
  const layoutQuestion = plan.reference ? undefined : proposed.questions?.find(({ role }) => role === "layout");
  const [layout, setLayout] = useState("");
  const [tests, setTests] = useState<string[]>();
  const others = plan.columns.filter((c) => c.no_test || tests?.includes(c.heading)).map(({ heading }) => heading);
  const testsQuestion = questions.find(({ role }) => role === "tests");
  const relaid = useLoad(
    async (abort) => {
      if (!layout && !tests) return;
      const next = await proposeFor(plan.patient, layout || undefined, tests?.join("|"));
      abort.throwIfAborted();
      const columns = next.columns.map((column): Planned => ({ ...column, examples: undefined }));
      const measure = { time_zone: plan.measure?.time_zone, ...next.measure };
      change({
        columns,
        measure,
        key: next.key,
        withdrawn: next.withdrawn,
        specimen: next.specimen,
        names_blood: next.names_blood,
        questions: next.questions?.filter(({ role }) => role !== "tests" || !tests),
        keep_words: next.keep_words,
      });
    },
    [layout, tests],
  );
  const joins = plan.columns.map(({ name, part_of, test }) => [!name, part_of, test?.unit]);
  const reading = useLoad(() => read(plan), [plan.patient, { ...plan.measure, time_zone: "" }, plan.specimen, joins]);

  async function submit() {
    if (questions.length > 0) throw new Error(setupText.answerFirst);
    if (!screening.data) throw screening.error ?? new Error(setupText.stillScreening);
    const columns = plan.columns.map((column) => ({
      ...column,
      name: column.name.trim(),
      odd_cells: column.odd_cells && !plan.reject_odd_cells,
    }));
    await create(draft.name.trim(), {
      ...plan,
      columns,
      questions: undefined,
      ...(plan.reference && { measure: undefined, key: undefined }),
    });
    remember("blueprint", null, sessionStorage);
  }

  return (
    <Form verb={tableText.createTable} action={submit}>
      <Input
        label={tableText.tableName}
        value={draft.name}
        required
        onInput={(name) => setDraft((old) => ({ ...old, name }))}
      />
      <Checkbox label={tableText.isReference} on={plan.reference} onChange={(reference) => change({ reference })} />
      {guesses.length > 0 && (
        <Notice tone="warn">
          {guesses.map((c) => (
            <p>{setupText.guessed(c.heading, c.examples ?? [])}</p>
          ))}
        </Notice>
      )}
      {layoutQuestion && (
        <Notice tone="warn">
          <Select
            label={layoutQuestion.text}
            value={layout}
            choices={Object.entries(setupText.layouts)}
            onChange={setLayout}
          />
        </Notice>
      )}
      {!plan.reference && others.length > 0 && (
        <Notice tone={testsQuestion ? "warn" : "info"}>
          <p>{testsQuestion ? setupText.askTests(testsQuestion.choices) : setupText.noTests}</p>
          {others.map((heading) => (
            <Checkbox
              key={heading}
              label={setupText.isTest(heading)}
              on={tests?.includes(heading)}
              onChange={(on) => setTests([...(tests ?? []).filter((h) => h !== heading), ...(on ? [heading] : [])])}
            />
          ))}
          {testsQuestion && <Checkbox label={setupText.noneOfThem} on={false} onChange={() => setTests([])} />}
        </Notice>
      )}
      {relaid.error ? <Failure error={relaid.error} /> : null}
      {questions
        .filter(({ role }) => role !== "layout" && role !== "tests")
        .map((q) => (
          <Notice key={q.role} tone="warn">
            <Select
              label={q.text}
              value=""
              choices={[...q.choices, [NONE_OF_THEM, setupText.noneOfThem]]}
              onChange={(heading) => change(withRole(plan, q.role, heading === NONE_OF_THEM ? "" : heading))}
            />
          </Notice>
        ))}
      <Roles plan={plan} change={change} />
      {!plan.reference && reading.data && <Understood reading={reading.data} />}
      <Safeguards plan={plan} change={change} />
      {omitted.length > 0 && <p>{setupText.leftOut(omitted)}</p>}
      <Types plan={plan} change={change} />
      <Select
        label={tableText.partition}
        value={plan.partition_by_month ?? ""}
        onChange={(partition_by_month) => change({ partition_by_month })}
        choices={[
          ["", tableText.noColumn],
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
    const identifies = proposed[i]?.identifies;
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

/** No heading is blank. */
const NONE_OF_THEM = " ";

/** Gives a role to a column, and that column a type with room for it. This answers any question about the role. */
function withRole(plan: Blueprint, role: Question["role"], heading: string): Partial<Blueprint> {
  const type = ROLES.find((r) => r.role === role)?.roomy ?? "VARCHAR";
  const columns = plan.columns.map((c) => {
    const name = (!c.part_of && c.name) || heading;
    const odd_cells = role === "value" || c.odd_cells;
    return c.heading === heading ? { ...c, type, name, odd_cells, part_of: undefined, read_as: undefined } : c;
  });
  const questions = plan.questions?.filter((q) => q.role !== role);
  if (role === "patient" || role === "specimen") return { columns, questions, [role]: heading };

  // A column has one role, so the name of a test that becomes the test is no longer its name.
  const others = Object.entries(plan.measure ?? {}).filter(([key, other]) => key === "time_zone" || other !== heading);
  return { columns, questions, measure: { ...Object.fromEntries(others), [role]: heading } };
}

function Roles({ plan, change }: Editing) {
  const headings = plan.columns.map(({ heading }) => heading);
  const choices: Choice[] = [["", measure.none], ...headings];
  const hasTimes = plan.columns.some(({ name, type }) => name && type === "TIMESTAMP");

  return (
    <fieldset class="stack">
      <legend class="unseen">{setupText.roles}</legend>
      <div class="row">
        <Select
          label={setupText.patient}
          value={plan.patient ?? ""}
          choices={choices}
          onChange={(patient) => change(withRole(plan, "patient", patient))}
        />
        {!plan.reference &&
          ROLES.map(({ role }) => (
            <Select
              label={measure.roles[role]}
              value={plan.measure?.[role] ?? ""}
              choices={choices}
              onChange={(heading) => change(withRole(plan, role, heading))}
            />
          ))}
        {!plan.reference && plan.measure?.test && (
          <Select
            label={setupText.specimen}
            value={plan.specimen ?? ""}
            choices={choices}
            onChange={(heading) => change(withRole(plan, "specimen", heading))}
          />
        )}
      </div>
      {!plan.reference && <KeyFields columns={headings} value={plan.key ?? []} onChange={(key) => change({ key })} />}
      {!plan.reference && !!plan.key?.length && <Withdrawal plan={plan} change={change} />}
      {!plan.reference && (plan.measure?.value || hasTimes) && (
        <>
          <div class="row">
            <Select
              label={measure.zone}
              value={plan.measure?.time_zone}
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
      {(plan.unprotected || (!plan.reference && !plan.patient)) && (
        <Checkbox label={setupText.impersonal} on={plan.unprotected} onChange={(on) => change({ unprotected: on })} />
      )}
      <Checkbox
        label={tableText.oddCells}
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

function remarkOn(c: Planned) {
  if (c.part_of) return setupText.partOf(c.part_of);
  if (c.name) return c.no_test && setupText.whyNoTest(c.no_test);
  if (c.read_as === "test") return setupText.resultsOf(c.test?.code ?? c.heading, c.test?.unit);
  if (c.read_as) return setupText.readAs[c.read_as];
  return c.identifies ? setupText.whyLeftOut(c.identifies) : c.no_test && setupText.whyNoTest(c.no_test);
}

function Types({ plan: { columns }, change }: Editing) {
  const set = (i: number, changes: Partial<Planned>) =>
    change({ columns: columns.with(i, { ...columns[i], ...changes }) });
  return (
    <List
      label={tableText.columns}
      items={columns}
      step={Infinity}
      columns={[
        [tableText.inTheFile, (c) => (c.added ? "" : c.heading)],
        [
          tableText.nameOrOmit,
          (c, i) => (
            <Input
              hideLabel
              label={`${tableText.name}: ${c.heading}`}
              value={c.name}
              onInput={(name) => set(i, { name, part_of: undefined })}
            />
          ),
        ],
        [
          tableText.type,
          (c, i) => (
            <Select
              hideLabel
              label={`${tableText.type}: ${c.heading}`}
              value={c.type}
              choices={typeChoices(c.type)}
              onChange={(type) => set(i, { type })}
            />
          ),
        ],
        [
          tableText.unit,
          (c, i) =>
            (c.test || isNumeric(c.type)) && (
              <Input
                hideLabel
                label={`${tableText.unit}: ${c.heading}`}
                value={(c.test ?? c).unit}
                onInput={(unit) => set(i, c.test ? { test: { ...c.test, unit } } : { unit })}
              />
            ),
        ],
        [setupText.remarks, remarkOn],
      ]}
    />
  );
}
