// The criteria that are being edited live in the URL, as c=[...]. Without them, the page shows the saved ones.

import type { Criterion, SavedCohort, Tie } from "../api/cohorts";
import { call, read, v1 } from "../api/http";
import { createsIn } from "../api/me";
import { selectRows } from "../api/sql";
import { useLoad } from "../state/load";
import { linkTo, navigate, route, setParams } from "../state/route";
import { parseJSON } from "../state/storage";
import { cohortText as text, patientText, studyText } from "../text/research";
import { openDialog } from "../widgets/dialog";
import { Action, Confirm, Input } from "../widgets/form";
import { Card, Page } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await, Failure, Notice, Verbatim } from "../widgets/notice";
import { type CohortCount, type Count, type Entry, ONLY_NEW, plainName, usePatientTables } from "./api";
import { CriterionFields, startWith } from "./criterion";
import { openPatient } from "./patient";
import { criterionInWords } from "./words";

const MAX_LISTED = 200;

export const criteriaInURL = () => parseJSON<Criterion[] | undefined>(route.value.params.c, undefined);

export function CohortScreen() {
  const { name } = route.value.params;
  const tables = usePatientTables();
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

/** Later criteria keep their ties to the others, whose numbers move up. */
function removing(criteria: Criterion[], index: number): Criterion[] {
  const moved = (tie?: Tie) =>
    !tie || tie.criterion === index + 1
      ? undefined
      : { ...tie, criterion: tie.criterion - Number(tie.criterion > index) };
  return criteria.toSpliced(index, 1).map((c) => ({ ...c, after: moved(c.after), before: moved(c.before) }));
}

interface Props {
  entries: Entry[];
  saved: SavedCohort | null;
  reload(): void;
}

function Editor(props: Props) {
  const { entries, saved } = props;
  const criteria = criteriaInURL() ?? saved?.criteria ?? [startWith(entries[0])];
  const change = (next: Criterion[]) => setParams({ c: JSON.stringify(next) });
  const readable = criteria.every((c) => entries.find(({ table }) => table === c.table)?.readable !== false);
  const count = useLoad(
    async (abort) => (readable ? call<CohortCount>("POST", v1`/cohort-counts`, { body: { criteria }, abort }) : null),
    [criteria],
  );
  const remaining = (i: number) => (count.data ? text.remain(count.data.remaining[i]) : "");

  return (
    <>
      {!readable && <Notice tone="info">{text.uncounted}</Notice>}
      <Failure error={count.error} />
      <Verbatim warnings={count.data?.warnings} />
      {criteria.map((criterion, i) => (
        <Card
          key={`${i} of ${criteria.length}`}
          title={`${i + 1}. ${criterionInWords(criterion, entries)}`}
          actions={criteria.length > 1 && <button onClick={() => change(removing(criteria, i))}>{text.remove}</button>}
        >
          {readable && (
            <strong role="status" aria-busy={(!count.data && !count.error) || undefined}>
              {remaining(i) || "…"}
            </strong>
          )}
          <CriterionFields
            criterion={criterion}
            earlier={criteria.slice(0, i)}
            entries={entries}
            onChange={(next) => change(criteria.with(i, next))}
          />
        </Card>
      ))}
      <div class="row">
        <button onClick={() => change([...criteria, startWith(entries[0])])}>{text.add}</button>
        <Saving {...props} criteria={criteria} />
        {saved && readable && !criteriaInURL() && <Uses {...saved} />}
        {count.data && <Action run={() => listPatients(criteria[0].table, count.data!.sql)}>{text.list}</Action>}
        <a class="button" href={linkTo("apply", { c: JSON.stringify(criteria) })}>
          {studyText.apply}
        </a>
      </div>
      {count.data && (
        <details>
          <summary>{text.showSQL}</summary>
          <pre class="card generated">{count.data.sql}</pre>
        </details>
      )}
    </>
  );
}

function Saving({ saved, criteria, reload }: Props & { criteria: Criterion[] }) {
  async function save(name: string, title?: string, version?: number) {
    await call("PUT", v1`/cohorts/${name}`, { body: { title, criteria, version }, headers: version ? {} : ONLY_NEW });
    navigate(linkTo("cohort", { name }));
    reload();
  }
  const remove = () => call("DELETE", v1`/cohorts/${saved!.name}`).then(() => navigate(linkTo("cohorts")));
  return (
    <>
      {saved?.editable && criteriaInURL() && (
        <Action primary run={() => save(saved.name, saved.title, saved.version)}>
          {text.save}
        </Action>
      )}
      <Confirm verb={saved ? text.saveAs : text.save} run={({ title }) => save(plainName(title), title)}>
        <Input name="title" label={text.name} required />
      </Confirm>
      {saved?.editable && (
        <Confirm verb={text.delete} run={remove}>
          {text.deleteNote}
        </Confirm>
      )}
    </>
  );
}

function Uses({ name, criteria: [{ table, standard }] }: SavedCohort) {
  async function release(table: string) {
    const count = await call<Count>("POST", v1`/cohorts/${name}/release`, { params: { table } });
    openDialog(count.release, <p>{text.about(count.patients)}</p>);
  }
  return (
    <>
      <a class="button" href={linkTo("ask", { table, q: JSON.stringify({ cohort: name, standard }) })}>
        {text.ask}
      </a>
      {createsIn("assay") && (
        <Confirm verb={text.release} run={({ table }) => release(table)}>
          <p>{text.releaseNote}</p>
          <Input name="table" label={text.name} value={`${name}_count`} required />
        </Confirm>
      )}
    </>
  );
}

async function listPatients(table: string, sql: string) {
  const { rows } = await selectRows({ sql: `${sql} ORDER BY 1 LIMIT ${MAX_LISTED}` });
  openDialog(
    text.firstPatients,
    <List
      label={text.firstPatients}
      items={rows.map(([subject]) => subject!)}
      step={10}
      columns={[[patientText.patient, (subject) => subject]]}
      actions={(subject) => <button onClick={() => openPatient(table, subject)}>{patientText.open}</button>}
    />,
  );
}
