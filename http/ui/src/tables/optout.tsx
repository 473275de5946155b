// The opt-out list by patients. What is searched for stays out of the URL, since it is a patient's number.

import { useState } from "preact/hooks";
import { hospitalLabel } from "../api/hospitals";
import { call, v1 } from "../api/http";
import type { Table, Warning } from "../api/types";
import { announce } from "../api/warnings";
import { formatTime } from "../lib/format";
import { useLoad } from "../state/load";
import { linkTo } from "../state/route";
import { notify } from "../state/toast";
import { optOutText as text } from "../text/optout";
import { openDialog } from "../widgets/dialog";
import { Action, Checkbox, Confirm, Input, openForm, type Values } from "../widgets/form";
import { HospitalInput } from "../widgets/hospital";
import { Card, Page } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await, Notice } from "../widgets/notice";
import { SimilarNumbers } from "./similar";

interface PatientNumber {
  /** It is empty for every hospital. */
  source: string;
  patient: string;
}

interface Entry extends PatientNumber {
  recorded_at?: string;
  recorded_by?: string;
  from_file?: boolean;
  carried_over?: boolean;
}

interface Withdrawal {
  numbers: PatientNumber[];
  entries: number;
  visible_rows: number;
  hidden_rows: number;
  remaining?: PatientNumber[];
  alike?: PatientNumber[];
}

const whereOf = ({ source }: PatientNumber) => (source ? hospitalLabel(source) : text.everyHospital);
const inWords = (number: PatientNumber) => text.numberAt(number.patient, whereOf(number));

async function record(values: Values) {
  const body = { source: values.source.trim(), patient: values.patient.trim() };
  // An entry without a source hides that number at every hospital, so a forgotten field must not make one.
  if (!!body.source === !!values.everywhere) throw new Error(text.needsSource);

  const { added, warnings } = await call<{ added: boolean; warnings?: Warning[] }>("POST", v1`/opt-outs`, { body });
  announce(warnings?.filter(({ message }) => !message.includes("hidden too"))); // the page lists those numbers
  notify(added ? text.recorded : text.recordedBefore);
}

function Outcome({ visible_rows, hidden_rows, remaining = [] }: Withdrawal) {
  if (hidden_rows) {
    return <Notice tone="warn">{text.stillHidden(hidden_rows, remaining.map(inWords))}</Notice>;
  }
  return visible_rows ? (
    <Notice tone="good">{text.visibleAgain(visible_rows)}</Notice>
  ) : (
    <Notice tone="info">{text.noRows}</Notice>
  );
}

async function askToWithdraw({ source, patient }: Entry, changed: () => void) {
  const send = (dry_run?: number) =>
    call<Withdrawal>("POST", v1`/opt-outs/withdraw`, { body: { source, patient }, params: { dry_run } });
  const { numbers, entries } = await send(1);
  const effect = (
    <>
      <p>{text.withdrawEffect(entries)}</p>
      <ul>
        {numbers.map((number) => (
          <li>{inWords(number)}</li>
        ))}
      </ul>
    </>
  );
  openForm(text.withdrawTitle, text.withdraw, effect, async () => {
    const outcome = await send().finally(changed);
    openDialog(
      text.withdrawn,
      <>
        <Outcome {...outcome} />
        {outcome.alike && <Notice tone="warn">{text.alikeStay(outcome.alike.map(inWords))}</Notice>}
      </>,
    );
  });
}

export function OptOutPage({ list, changed }: { list: Table; changed(): void }) {
  const [body, setBody] = useState<PatientNumber>({ source: "", patient: "" });
  const found = useLoad(
    (abort) => call<{ entries: Entry[]; total: number }>("POST", v1`/opt-outs/search`, { body, abort }),
    [body],
  );
  const reload = () => [found.reload(), changed()];

  const recording = (
    <Confirm primary verb={text.record} run={(values) => record(values).then(reload)}>
      <p>{text.note}</p>
      <Input name="patient" label={text.patient} required />
      <HospitalInput name="source" label={text.hospital} />
      <Checkbox name="everywhere" label={text.everywhere} />
    </Confirm>
  );
  const menu = (
    <>
      <a class="button" href={linkTo("send", { table: list.name })}>
        {text.sendFile}
      </a>
      <a class="button" href={linkTo("tables", { table: list.name, tab: "history" })}>
        {text.history}
      </a>
    </>
  );

  return (
    <Page title={text.title} about={text.about} actions={recording} menu={menu}>
      <SimilarNumbers list={list} done={reload} />
      <Card untitled title={text.title}>
        <div class="row">
          <Input live label={text.search} onChange={(patient) => setBody((old) => ({ ...old, patient }))} />
          <HospitalInput label={text.hospital} onChange={(source) => setBody((old) => ({ ...old, source }))} />
        </div>
        <Await value={found}>
          {({ entries, total }) => (
            <>
              <List
                searched
                label={text.title}
                items={entries}
                empty={body.patient || body.source ? text.noneFound : text.none}
                columns={[
                  [text.number, ({ patient }) => <b>{patient}</b>],
                  [text.hospital, whereOf],
                  [text.when, ({ recorded_at }) => recorded_at && formatTime(recorded_at)],
                  [text.by, ({ recorded_by }) => recorded_by],
                  [text.how, (e) => (e.carried_over ? text.carriedOver : e.from_file ? text.fromFile : text.byHand)],
                ]}
                actions={(entry) => <Action run={() => askToWithdraw(entry, reload)}>{text.withdraw}</Action>}
              />
              {total > entries.length && <small class="muted">{text.newest(entries.length, total)}</small>}
            </>
          )}
        </Await>
      </Card>
    </Page>
  );
}
