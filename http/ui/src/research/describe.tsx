// What to describe lives in the URL. Whatever it leaves out follows from the cohort, so one click gives a table.

import { type Cohort, queriesOf, type SavedCohort } from "../api/cohorts";
import { studyTitle } from "../api/me";
import type { Column, Table } from "../api/types";
import { PerPatientFields } from "../ask/patients";
import { isAge, isBirth, isPerPatient, type PerPatient, type Scope } from "../ask/question";
import { hasIndex, possibleTakes } from "../ask/take";
import { unique } from "../lib/lists";
import { isNumeric, isTemporal } from "../lib/values";
import { cohortChoice, useCohorts } from "../names/cohort";
import { studyOf } from "../names/study";
import { useLoad, useTables } from "../state/load";
import { linkTo, route, setParams } from "../state/route";
import { parseJSON } from "../state/storage";
import { cohortText, describeText as text, dictionaryText } from "../text/research";
import { type Choice, Select } from "../widgets/form";
import { Page } from "../widgets/layout";
import { Await, Notice } from "../widgets/notice";
import { type Entry, testLabel, usePatientTables } from "./api";
import { Characteristics, type Described as DescribedCohort } from "./characteristics";
import { TestPicker } from "./criterion";
import { readDeliveredTests, withDeliveredTests } from "./delivered";
import type { Description, Source } from "./description";
import { cohortInURL } from "./draft";
import { type FurtherChoice, FurtherFields, resolveFurther } from "./further";
import { absentTests, everybodyIn, untestable } from "./within";

const NONE = "-";

const isSex = ({ name }: Column) => /^(pat(ient)?_?)?(sex|gender|geschlecht|sexe|sexo)$/i.test(name);

export function DescribeScreen() {
  const [dictionary, tables, saved] = [usePatientTables(withDeliveredTests), useTables(), useCohorts()];
  function content(entries: Entry[], all: Table[], saved: SavedCohort[]) {
    const tables = entries.flatMap(({ table, readable }) => all.filter(({ name }) => readable && name === table));
    return tables.length ? <Workspace {...{ entries, tables, saved }} /> : <p>{cohortText.uncounted}</p>;
  }
  return (
    <Page title={text.title}>
      <Await value={dictionary}>
        {(entries) => (
          <Await value={tables}>{(all) => <Await value={saved}>{(list) => content(entries, all, list)}</Await>}</Await>
        )}
      </Await>
    </Page>
  );
}

/** Lists the columns that may hold a trait: all but the patient, the parts of a result, and companions. */
function candidatesOf(tables: Table[], fits: (c: Column) => boolean) {
  return tables.flatMap((table) => {
    const taken = [table.subject?.column, ...Object.values(table.measure ?? {})];
    return table.columns
      .filter((c) => fits(c) && !taken.includes(c.name) && !c.name.includes("__"))
      .map((c) => ({ key: `${table.name}.${c.name}`, table, column: c.name, type: c.type, definition: c }));
  });
}

/** Lists the columns that may hold age or sex, and finds the one that the URL names or else the first likely one. */
function chooseSource(
  tables: Table[],
  chosen: string | undefined,
  fits: (c: Column) => boolean,
  likely: (c: Column) => boolean,
) {
  const all = candidatesOf(tables, fits);
  const found = all.find(({ key, table, definition }) =>
    chosen ? key === chosen : likely(definition) && table.database === tables[0].database,
  );
  const choices: Choice[] = [[NONE, text.leftOut], ...all.map(({ key }) => key)];
  return { source: found as Source | undefined, value: found?.key ?? NONE, choices };
}

/** Keeps of a choice what the table and the cohorts allow. */
function chooseResult(scope: Scope, chosen: PerPatient): PerPatient {
  const { take, from, to }: PerPatient = isPerPatient(chosen) ? chosen : {};
  const possible = possibleTakes(scope);
  const best = ([take, "nearest", "last", "highest"] as const).find((each) => each && possible.includes(each));
  return hasIndex(scope) ? { take: best, from, to } : { take: best };
}

interface DescribedProps {
  description: Description;
  cohorts: (DescribedCohort & { lacking: string[] })[];
  /** That of the table of results, with the tests as they are described. */
  entry: Entry;
  entries: Entry[];
  absent: string[];
}

function Described({ cohorts, entry, entries, ...props }: DescribedProps) {
  const labelsOf = (tests: string[]) => tests.map((test) => testLabel(test, entry));
  const unknown = cohorts.find(({ lacking }) => lacking.length);
  if (!cohorts.length) return <p>{text.chooseCohort}</p>;
  if (unknown) {
    return (
      <Notice tone="warn">
        <p>{text.lacksCriterion(unknown.title, labelsOf(unknown.lacking))}</p>
        <a class="button" href={linkTo("describe")}>
          {text.describeAll}
        </a>
      </Notice>
    );
  }

  const whole = cohorts.find(({ whole_study }) => whole_study);
  const remarks = [
    whole && text.wholeStudy,
    whole?.index && cohorts.length === 1 && !whole.index_sql && text.noIndexInStudy,
    props.absent.length > 0 && text.studyLacks(labelsOf(props.absent)),
  ].filter(Boolean);
  return (
    <>
      {remarks.length > 0 && <Notice tone="info">{remarks.join(" ")}</Notice>}
      <Characteristics
        {...props}
        cohorts={cohorts}
        entries={entries.map((each) => (each.table === entry.table ? entry : each))}
      />
    </>
  );
}

function Workspace({ entries, tables, saved }: { entries: Entry[]; tables: Table[]; saved: SavedCohort[] }) {
  const { params } = route.value;
  const unsaved = cohortInURL();
  const named = (name?: string) =>
    saved.filter((each) => each.name === name).map((each) => ({ ...each, title: each.title || each.name }));
  const study = studyOf(tables.map(({ name }) => name));
  const everybody = study ? [{ criteria: [], title: cohortText.allPatientsOf(studyTitle(study)) }] : [];
  const own = unsaved ? [{ ...unsaved, title: (params.whole && everybody[0]?.title) || text.unsaved }] : everybody;
  const chosen: (Cohort & { title: string })[] = [...(params.name ? named(params.name) : own), ...named(params.beside)];
  const criteria = chosen.flatMap((cohort) => cohort.criteria);

  const measured = tables.filter(({ measure }) => measure);
  const wanted = [params.table, ...criteria.map(({ table }) => table)];
  const table = wanted.flatMap((name) => measured.filter((each) => each.name === name))[0] ?? measured[0] ?? tables[0];
  const listed = entries.find((each) => each.table === table.name)!;

  // A cohort that is about the delivered codes and units is described in those.
  const ofTests = criteria.filter((each) => each.table === table.name && each.tests?.length);
  const asDelivered = !!listed.standard && ofTests.length > 0 && !ofTests.some(({ standard }) => standard);
  const delivered = useLoad(
    async () => (asDelivered ? readDeliveredTests(listed, table) : null),
    [asDelivered, table.name],
  );
  const entry = delivered.data ? { ...listed, standard: undefined, tests: delivered.data } : listed;
  const ownFirst = unique([table, ...tables]);
  const age = chooseSource(
    ownFirst,
    params.age,
    (c) => isNumeric(c.type) || isBirth(c),
    (c) => isAge(c) || isBirth(c),
  );
  const sex = chooseSource(ownFirst, params.sex, (c) => /VARCHAR|INT/.test(c.type), isSex);
  const candidates = candidatesOf(ownFirst, (c) => !isTemporal(c.type));
  const further = resolveFurther(parseJSON<FurtherChoice[]>(params.further, []), candidates);

  const unitsOf = (code: string) => entry.tests.find(({ test }) => test === code)?.units ?? [];
  const alike = ofTests.filter(({ standard }) => !standard === !entry.standard);
  const withUnit = (test: string) => ({
    test,
    unit: alike.find(({ tests, unit }) => unit !== undefined && tests!.includes(test))?.unit ?? unitsOf(test)[0] ?? "",
  });
  const usual = unique(criteria.flatMap(({ tests = [] }) => tests)).filter(
    (test) => unitsOf(test).length || (study && alike.some(({ tests }) => tests!.includes(test))),
  );
  const tests = table.measure ? parseJSON(params.tests, usual.map(withUnit)) : [];
  const setTests = (next: Description["tests"]) => setParams({ tests: JSON.stringify(next) });

  // The server checks for each table that the reader finds the cohort's patients in it under the same key.
  const used = unique([{ table }, age.source, sex.source, ...further].flatMap((each) => each?.table.name ?? []));
  async function readCohorts() {
    const all = await Promise.all(
      chosen.map(async (cohort) => {
        const ofStudy = tables.filter(({ name }) => studyOf([name]) === study);
        if (!cohort.criteria.length) return { ...cohort, ...everybodyIn(ofStudy), lacking: [] };
        const [queries] = await Promise.all(used.map((name) => queriesOf(cohort, name)));
        return { ...cohort, ...queries, lacking: await untestable({ ...cohort, ...queries }, tables) };
      }),
    );
    const haveIndex = all.every(({ index_sql }) => index_sql);
    return all.map((cohort) => (haveIndex ? cohort : { ...cohort, index_sql: undefined, index_type: undefined }));
  }
  const cohorts = useLoad(readCohorts, [chosen, used]);
  const allHaveIndex = cohorts.data?.every(({ index_sql }) => index_sql) ?? chosen.every(({ index }) => index);
  const codes = tests.map(({ test }) => test);
  const absent = useLoad(() => absentTests(table, entry.standard, codes), [table.name, entry.standard, codes]);
  const scope: Scope = { table, others: [], names: [], cohort: cohorts.data?.[0] };
  const each = chooseResult(scope, parseJSON(params.each, {}));
  const description = { table, standard: entry.standard, tests, each, age: age.source, sex: sex.source, further };

  return (
    <div class="split asking">
      <div class="stack">
        {!chosen.every(({ index }) => index) && chosen.some(({ index }) => index) && (
          <Notice tone="info">{text.noCommonIndex}</Notice>
        )}
        <Await value={delivered}>
          {() => (
            <Await value={cohorts}>
              {(all) => (
                <Await value={absent}>
                  {(lacking) => <Described {...{ description, entry, entries }} cohorts={all} absent={lacking} />}
                </Await>
              )}
            </Await>
          )}
        </Await>
      </div>
      <div class="card stack no-print">
        <Select
          label={cohortText.cohort}
          value={params.name ?? ""}
          choices={[...own.map(({ title }): Choice => ["", title]), ...saved.map(cohortChoice)]}
          onChange={(name) => setParams({ name })}
        />
        <Select
          label={text.beside}
          value={params.beside ?? ""}
          choices={[["", text.nothing], ...saved.map(cohortChoice)]}
          onChange={(beside) => setParams({ beside })}
        />
        {measured.length > 1 && (
          <Select
            label={text.resultsIn}
            value={table.name}
            choices={measured.map(({ name }) => name)}
            onChange={(table) => setParams({ table, tests: "" })}
          />
        )}
        {table.measure && (
          <TestPicker
            entry={entry}
            none={text.noTests}
            tests={tests.map(({ test }) => test)}
            onChange={(codes) =>
              setTests(codes.map((code) => tests.find(({ test }) => test === code) ?? withUnit(code)))
            }
          />
        )}
        {tests.map(
          ({ test, unit }, i) =>
            unitsOf(test).length > 1 && (
              <Select
                label={text.unitOf(testLabel(test, entry))}
                value={unit}
                choices={unitsOf(test).map((each) => [each, each || dictionaryText.noUnit])}
                onChange={(unit) => setTests(tests.with(i, { test, unit }))}
              />
            ),
        )}
        {!cohorts.data && !cohorts.error && <span class="loading unseen" />}
        {tests.length > 0 && (
          <PerPatientFields
            one
            scope={scope}
            each={each}
            onChange={(next) => setParams({ each: JSON.stringify(next) })}
          />
        )}
        <Select label={text.ageFrom} value={age.value} choices={age.choices} onChange={(age) => setParams({ age })} />
        <Select label={text.sexFrom} value={sex.value} choices={sex.choices} onChange={(sex) => setParams({ sex })} />
        <FurtherFields
          further={further}
          candidates={candidates}
          hasIndex={allHaveIndex}
          onChange={(next) => setParams({ further: JSON.stringify(next) })}
        />
      </div>
    </div>
  );
}
