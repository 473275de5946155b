// The criteria that are being edited live in the URL, as c=[...]. Without them, the page shows the saved ones.

import { Plus } from "lucide";
import type { ComponentChildren } from "preact";
import { type Cohort, queriesOf, type SavedCohort } from "../api/cohorts";
import { call, read, v1 } from "../api/http";
import { createsIn, studyTitle } from "../api/me";
import { selectRows } from "../api/sql";
import { ALL_DOUBTS } from "../api/statement";
import { createTitled } from "../api/version";
import { unique } from "../lib/lists";
import { StudyNote, studyOf } from "../names/study";
import { ShownSQL } from "../results/shown";
import { useLoad, useTables } from "../state/load";
import { linkTo, navigate, route, setParams } from "../state/route";
import { parseJSON } from "../state/storage";
import { t } from "../text/en";
import { cohortText as text, describeText, patientText, studyText } from "../text/research";
import { DeletionNote } from "../widgets/deleted";
import { openDialog } from "../widgets/dialog";
import { Action, type Choice, Confirm, Input, Select } from "../widgets/form";
import { Grantees } from "../widgets/grantees";
import { Icon } from "../widgets/icon";
import { Card, InPageHead, Page } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await, Failure, Notice } from "../widgets/notice";
import { Menu } from "../widgets/popover";
import { type CohortCount, type Count, type Entry, usePatientTables } from "./api";
import { Attrition } from "./attrition";
import { CriterionFields, startWith } from "./criterion";
import { lacksStandard, withDeliveredTests } from "./delivered";
import { cohortInURL, cohortParams, entryOf, rearranged, stepsOf, toCriterion, toDraft } from "./draft";
import { openPatient } from "./patient";
import { ResearchWarnings } from "./warnings";

const MAX_LISTED = 200;

export function CohortScreen() {
  const { name, delivered } = route.value.params;
  const tables = usePatientTables(delivered ? withDeliveredTests : undefined);
  const saved = useLoad(async () => (name ? read<SavedCohort>(v1`/cohorts/${name}`) : null), [name]);
  return (
    <Page title={saved.data?.title || name || text.create}>
      <Await value={tables}>
        {(entries) =>
          entries.length ? (
            <Await value={saved}>{(data) => <Editor entries={entries} saved={data} reload={saved.reload} />}</Await>
          ) : (
            <p>{text.noTables}</p>
          )
        }
      </Await>
    </Page>
  );
}

/** If the first criterion of a step goes, its next alternative takes its place, also as that of the index event. */
function removing({ criteria, index }: Cohort, at: number): Cohort {
  const heir = !criteria[at].or && criteria[at + 1]?.or;
  const before = heir ? criteria.with(at + 1, { ...criteria[at + 1], or: undefined }) : criteria;
  const event = heir && index?.criterion === at + 1 ? { ...index, criterion: at + 2 } : index;
  return rearranged({ criteria: before, index: event }, before.toSpliced(at, 1));
}

interface Props {
  entries: Entry[];
  saved: SavedCohort | null;
  reload(): void;
}

function Editor(props: Props) {
  const { entries, saved } = props;
  const { criteria: given, index }: Cohort = cohortInURL() ?? saved ?? { criteria: [startWith(entries[0])] };
  const drafts = given.map((criterion) => toDraft(criterion, entries));
  const edited = { criteria: drafts, index };
  const change = (next: Cohort) => setParams(cohortParams(next));
  const insert = (at: number, or?: true) =>
    change(rearranged(edited, drafts.toSpliced(at, 0, { ...startWith(entries[0]), or })));

  const cohort = { criteria: drafts.map((draft) => toCriterion(draft, entries)), index };
  const tables = useTables().data ?? [];
  const needsMapping = entries.some(
    (entry) => lacksStandard(entry, tables) && drafts.some(({ table, standard }) => standard && table === entry.table),
  );
  const useDelivered = () =>
    setParams({
      delivered: "1",
      ...cohortParams({ index, criteria: drafts.map((draft) => ({ ...draft, standard: undefined })) }),
    });
  const readable = !needsMapping && drafts.every((draft) => entryOf(draft, entries)?.readable !== false);
  const count = useLoad(
    async (abort) => (readable ? call<CohortCount>("POST", v1`/cohort-counts`, { body: cohort, abort }) : null),
    [cohort, readable],
  );

  // Whatever the count brings stands beside the editor, so that nothing moves under the pointer.
  return (
    <div class="split cohort">
      <div class="stack">
        {stepsOf(drafts).map((step) => (
          <div class="card stack">
            {step.map((i) => (
              <section class="stack criterion" key={`${i} of ${drafts.length}`}>
                <div class="row spread">
                  <h2>{text.heading(i + 1, drafts[i].or)}</h2>
                  {drafts.length > 1 && (
                    <button class="quiet" onClick={() => change(removing(edited, i))}>
                      {text.remove}
                    </button>
                  )}
                </div>
                <CriterionFields
                  criterion={drafts[i]}
                  earlier={drafts.slice(0, i)}
                  entries={entries}
                  followsIndex={!!index && index.criterion <= step[0]}
                  onChange={(next) => change({ index, criteria: drafts.with(i, next) })}
                />
              </section>
            ))}
            <button class="quiet" onClick={() => insert(step.at(-1)! + 1, true)}>
              <Icon of={Plus} />
              {text.addAlternative}
            </button>
          </div>
        ))}
        <button onClick={() => insert(drafts.length)}>
          <Icon of={Plus} />
          {text.add}
        </button>
        <IndexChoice cohort={edited} onChange={change} />
        {count.data && <ShownSQL sql={count.data.index_sql ?? count.data.sql} />}
      </div>
      <div class="stack">
        <Card title={studyText.patients}>
          <Attrition criteria={cohort.criteria} entries={entries} count={count} />
          {count.data?.whole_study && <Notice tone="info">{describeText.wholeStudy}</Notice>}
          {!readable && (
            <Notice tone="info">
              {needsMapping ? text.needsMapping : text.uncounted}
              {needsMapping && <button onClick={useDelivered}>{text.useDelivered}</button>}
            </Notice>
          )}
          <Uses saved={cohortInURL() ? null : saved} cohort={cohort} readable={readable}>
            <Saving {...props} cohort={cohort} />
          </Uses>
        </Card>
        <Failure error={count.error} />
        <ResearchWarnings warnings={count.data?.warnings} tables={drafts.map(({ table }) => table)} />
      </div>
    </div>
  );
}

function IndexChoice({ cohort, onChange }: { cohort: Cohort; onChange(next: Cohort): void }) {
  const { criteria, index } = cohort;
  const keyOf = (criterion: number, last?: boolean) => JSON.stringify({ criterion, last: last || undefined });
  const numbers = stepsOf(criteria)
    .filter((step) => !step.some((i) => criteria[i].without))
    .map(([first]) => first + 1);
  const choices = unique([...numbers, ...(index ? [index.criterion] : [])]).flatMap((n) =>
    [false, true].map((last): Choice => [keyOf(n, last), text.indexChoice(n, last)]),
  );
  return (
    <div class="card stack">
      <Select
        label={text.index}
        value={index ? keyOf(index.criterion, index.last) : ""}
        choices={[["", text.none], ...choices]}
        onChange={(key) => onChange({ criteria, index: parseJSON(key, undefined) })}
      />
      <small class="muted">{text.indexNote}</small>
    </div>
  );
}

function Saving({ saved, cohort, reload }: Props & { cohort: Cohort }) {
  function open(name: string) {
    navigate(linkTo("cohort", { name, delivered: route.value.params.delivered }));
    reload();
  }
  const save = ({ name, title, version }: SavedCohort) =>
    call("PUT", v1`/cohorts/${name}`, { body: { title, ...cohort, version } }).then(() => open(name));
  const saveAs = (title: string) => createTitled("cohort", title, { title, ...cohort }).then(open);
  return (
    <>
      {saved?.editable && cohortInURL() && <Action run={() => save(saved)}>{text.save}</Action>}
      <Confirm verb={saved ? text.saveAs : text.save} run={({ title }) => saveAs(title)}>
        <Input name="title" label={text.name} required />
      </Confirm>
    </>
  );
}

/** `saved` is null unless the page shows a saved cohort as it is. */
function Uses(props: { saved: SavedCohort | null; cohort: Cohort; readable: boolean; children: ComponentChildren }) {
  const { saved, cohort, readable } = props;
  const [{ table, standard }] = cohort.criteria;
  const name = saved?.name ?? "";
  const remove = () => call("DELETE", v1`/cohorts/${name}`).then(() => navigate(linkTo("cohorts")));
  async function release(table: string) {
    const count = await call<Count>("POST", v1`/cohorts/${name}/release`, { params: { table } });
    openDialog(count.release, <p>{text.about(count.patients)}</p>);
  }
  const share = () =>
    openDialog(
      text.share,
      <>
        <p>{text.shareNote}</p>
        <Grantees path={v1`/cohorts/${name}`} />
      </>,
    );
  const study = readable && studyOf(cohort.criteria.map(({ table }) => table));
  const apply = (
    <a class={readable ? "button" : "button primary"} href={linkTo("apply", cohortParams(cohort))}>
      {study ? text.applyForCount : studyText.apply}
    </a>
  );
  return (
    <>
      {study && (
        <>
          <p class="muted">{text.notForPlanning(studyTitle(study))}</p>
          {apply}
        </>
      )}
      <InPageHead>
        {props.children}
        {readable && (
          <a class="button primary" href={linkTo("describe", saved ? { name } : cohortParams(cohort))}>
            {text.describe}
          </a>
        )}
        {readable && saved && (
          <a class="button" href={linkTo("ask", { table, q: JSON.stringify({ cohort: name, standard }) })}>
            {text.ask}
          </a>
        )}
        {!readable && apply}
        <Menu label={t.widgets.moreActions}>
          {readable && !study && apply}
          {readable && <Action run={() => listPatients(table, cohort)}>{text.list}</Action>}
          {readable && saved && createsIn("assay") && (
            <Confirm verb={text.release} run={({ table }) => release(table)}>
              <p>{text.releaseNote}</p>
              <Input name="table" label={text.name} value={`${name}_count`} required />
            </Confirm>
          )}
          {saved?.editable && <Action run={share}>{text.share}</Action>}
          {saved?.editable && (
            <Confirm verb={text.delete} run={remove}>
              {text.deleteNote}
              <DeletionNote kind="cohort" />
            </Confirm>
          )}
        </Menu>
      </InPageHead>
    </>
  );
}

/** The start of a pseudonym is enough to tell the listed patients apart. */
const shortSubject = (subject: string) => subject.replace(/([0-9a-f]{8})[0-9a-f]{16,}$/, "$1…");

async function listPatients(table: string, cohort: Cohort) {
  const { sql } = await queriesOf(cohort, table);
  const { rows } = await selectRows({ sql: `${sql} ORDER BY 1 LIMIT ${MAX_LISTED}`, accept: ALL_DOUBTS });
  openDialog(
    text.firstPatients,
    <>
      <StudyNote studies={[studyOf([table])]} />
      <List
        label={text.firstPatients}
        items={rows.map(([subject]) => subject!)}
        step={10}
        columns={[[patientText.patient, (subject) => shortSubject(subject)]]}
        actions={(subject) => <button onClick={() => openPatient(table, subject)}>{patientText.open}</button>}
      />
    </>,
  );
}
