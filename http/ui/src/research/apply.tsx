import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { readAllHospitalNames } from "../api/hospitals";
import { call, read, v1 } from "../api/http";
import { me } from "../api/me";
import { createTitled } from "../api/version";
import { splitList } from "../lib/lists";
import { cohortChoice, useCohorts } from "../names/cohort";
import { useLoad } from "../state/load";
import { linkTo, navigate, route } from "../state/route";
import { recall, remember } from "../state/storage";
import { usageText } from "../text/usage";
import { cohortText, dictionaryText, studyText as text } from "../text/research";
import { Checkbox, type Choice, Form, Input, Select, TextArea, type Values } from "../widgets/form";
import { HospitalsInput } from "../widgets/hospital";
import { Page } from "../widgets/layout";
import { Await } from "../widgets/notice";
import { type Entry, type Study, usePatientTables } from "./api";
import { cohortInURL } from "./draft";
import { MembersInput, linesIn, TestsInput } from "./scope";
import { cohortInWords } from "./words";

/** No saved cohort has this name. */
const GIVEN = "*";

export function ApplyScreen() {
  const { name } = route.value.params;
  const tables = usePatientTables();
  const study = useLoad(async () => (name ? read<Study>(v1`/studies/${name}`) : null), [name]);
  const entries = tables.data?.filter((entry) => entry.protected) ?? [];
  const form = (old: Study | null) => (
    <Application key={old?.version} old={old} entries={entries} reload={study.reload} />
  );
  return (
    <Page title={study.data?.title ?? name ?? text.apply} about={name ? undefined : text.intro}>
      <Await value={tables}>{() => (entries.length ? <Await value={study}>{form}</Await> : text.noTables)}</Await>
    </Page>
  );
}

const boxOf = (table: string, column: string) => JSON.stringify([table, column]);
const testsOf = (table: string) => JSON.stringify([table]);

/** A new application starts with the columns that make up a result, and no others. */
function initialValues(old: Study | null, [{ table, measure }]: Entry[]): Values {
  const tables = old?.tables ?? [{ table, columns: Object.values(measure ?? {}) }];
  return {
    ...Object.fromEntries(tables.flatMap((t) => t.columns.map((column) => [boxOf(t.table, column), "on"]))),
    ...Object.fromEntries(old?.tables.map((t) => [testsOf(t.table), t.tests?.join("\n") ?? ""]) ?? []),
    purpose: old?.purpose ?? "",
    ethics: old?.ethics_approval ?? "",
    hospitals: old?.hospitals?.join(", ") ?? "",
    from: old?.from ?? "",
    to: old?.to ?? "",
    members: old?.members?.join(", ") ?? me.value.name,
    end: old?.end.slice(0, 10) ?? "",
    name: old?.title ?? old?.name ?? "",
    strict: !old || old.strict_warnings ? "on" : "",
  };
}

const Step = ({ title, children }: { title: string; children: ComponentChildren }) => (
  <section class="step">
    <h2>{title}</h2>
    <div class="stack">{children}</div>
  </section>
);

function Application({ old, entries, reload }: { old: Study | null; entries: Entry[]; reload(): void }) {
  const draft = `application.${old?.name}.${old?.version}`;
  const [start] = useState(() => recall<Values | null>(draft, null) ?? initialValues(old, entries));
  const [lists, setLists] = useState(start);
  const given = old?.cohort ?? cohortInURL();
  // A draft has its own choice of patients only if it was begun from the same cohort.
  const origin = JSON.stringify(given ?? null);
  const [chosen, setChosen] = useState(start.origin === origin ? start.cohort : given ? GIVEN : "");
  const hospitals = useLoad(readAllHospitalNames, []).data;
  const saved = useCohorts().data ?? [];
  const cohort = chosen === GIVEN ? given : saved.find(({ name }) => name === chosen);

  async function send(values: Values) {
    if (chosen && !cohort) throw new Error(text.chooseCohort);
    if (!old && values.end < new Date().toLocaleDateString("sv")) throw new Error(text.endHasPassed);
    const tables = entries.map(({ table, columns }) => ({
      table,
      columns: columns.map((column) => column.name).filter((column) => values[boxOf(table, column)]),
      tests: linesIn(values[testsOf(table)]),
    }));
    const { purpose, from, to, end } = values;
    const body = {
      purpose,
      from,
      to,
      end,
      cohort: cohort && { title: cohort.title, criteria: cohort.criteria, index: cohort.index },
      hospitals: splitList(values.hospitals),
      tables: tables.filter(({ columns }) => columns.length),
      ethics_approval: values.ethics || undefined,
      members: splitList(values.members),
      version: old?.version,
      title: values.name === old?.name ? undefined : values.name,
      strict_warnings: !!values.strict || undefined,
    };
    if (old) await call("PUT", v1`/studies/${old.name}`, { body });
    const name = old?.name ?? (await createTitled("study", values.name, body));
    remember(draft, null, sessionStorage);
    navigate(linkTo("study", { name }));
  }
  const keepDraft = ({ target }: Event) =>
    remember(draft, Object.fromEntries(new FormData((target as HTMLInputElement).form!)), sessionStorage);
  const field = (name: string, label: string) => ({ name, label, value: start[name] });
  const list = (name: string, label: string, table = "") => ({
    name,
    label,
    values: name === testsOf(table) ? linesIn(lists[name]) : splitList(lists[name]),
    onChange(values: string[]) {
      const value = values.join("\n");
      setLists((others) => ({ ...others, [name]: value }));
      // A pick fires no input event.
      remember(draft, { ...(recall<Values | null>(draft, null) ?? start), [name]: value }, sessionStorage);
    },
  });
  const own: Choice[] = given ? [[GIVEN, text.theseCriteria]] : [];

  return (
    <div class="card application" onInput={keepDraft}>
      <Form verb={old ? cohortText.save : text.send} action={send} reload={reload}>
        {old && <p>{text.changeNote}</p>}
        <input type="hidden" name="origin" value={origin} />
        <Step title={text.parts.what}>
          <Input {...field("name", text.name)} required />
          <TextArea {...field("purpose", text.purpose)} />
          <Input {...field("ethics", text.ethicsField)} />
        </Step>
        <Step title={text.parts.who}>
          <Select
            name="cohort"
            label={text.patients}
            value={chosen}
            choices={[...own, ["", cohortText.allPatients], ...saved.map(cohortChoice)]}
            onChange={setChosen}
          />
          {cohort && (
            <div>
              {cohortInWords(cohort, entries).map((line) => (
                <div>{line}</div>
              ))}
            </div>
          )}
          <HospitalsInput
            {...list("hospitals", text.hospitalsField)}
            list={hospitals}
            placeholder={text.allHospitals}
          />
        </Step>
        <Step title={text.parts.data}>
          {entries.map(({ table, columns, subject, measure }, i) => (
            <div class="stack" role="group" aria-label={dictionaryText.columnsOf(table)}>
              <fieldset class="ticks">
                <legend>{dictionaryText.columnsOf(table)}</legend>
                {columns
                  .filter(({ name }) => name !== subject)
                  .map(({ name }) => (
                    <Checkbox name={boxOf(table, name)} label={name} on={!!start[boxOf(table, name)]} />
                  ))}
              </fieldset>
              {measure && <TestsInput {...list(testsOf(table), text.testsField, table)} entry={entries[i]} />}
            </div>
          ))}
          <div class="row">
            <Input {...field("from", text.from)} />
            <Input {...field("to", text.to)} />
          </div>
          <small class="muted">{text.always}</small>
        </Step>
        <Step title={text.parts.access}>
          <MembersInput {...list("members", text.membersField)} />
          <div class="row">
            <Input {...field("end", text.end)} type="date" required />
          </div>
          <Checkbox name="strict" label={usageText.strict} on={!!start.strict} />
        </Step>
      </Form>
    </div>
  );
}
