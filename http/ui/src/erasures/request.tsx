// Identifiers live only in the state of these components: never in the URL, in storage or in a named form field.

import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { hospitalLabel } from "../api/hospitals";
import { call, v1 } from "../api/http";
import { useLoad } from "../state/load";
import { linkTo, navigate } from "../state/route";
import { erasureText as text } from "../text/erasures";
import { DropZone } from "../widgets/drop";
import { Checkbox, Confirm, Form } from "../widgets/form";
import { HospitalInput } from "../widgets/hospital";
import { Card } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await, Failure, Notice } from "../widgets/notice";
import { decodeList, parseList, type Person } from "./list";
import { losesHistory, Places, type Report, Tables } from "./report";

type Choices = Partial<Record<"twins" | "other_numbers" | "as_written", true>>;

function erase(people: Person[], dryRun: boolean, also: Choices = {}) {
  const subjects = people.map(({ identifier, source }) => ({ identifier, source, ...also }));
  return call<Report>("POST", v1`/erasures`, { body: { subjects, dry_run: dryRun } });
}

export function Request() {
  const id = useId();
  const [list, setList] = useState("");
  const [source, setSource] = useState("");
  const [dropError, setDropError] = useState<unknown>();
  const [plan, setPlan] = useState<{ list: string; source: string; people: Person[]; report: Report }>();

  function changeList(changed: string) {
    setList(changed);
    setDropError(undefined);
    setPlan(undefined);
  }

  async function check(source: string) {
    setPlan(undefined);
    setSource(source);
    const people = parseList(list, source);
    setPlan({ list, source, people, report: await erase(people, true) });
  }

  return (
    <>
      <Card title={text.request}>
        <p>{text.explanation}</p>
        <Form verb={text.check} action={(values) => check(values.source.trim())}>
          <div class="field">
            <label for={id}>{text.identifiers}</label>
            {/* Without autocomplete="off", a browser writes the text to disk to restore the session. */}
            <textarea
              id={id}
              aria-describedby={`${id}-help`}
              rows={5}
              autocomplete="off"
              spellcheck={false}
              value={list}
              onInput={(event) => changeList(event.currentTarget.value)}
            />
            <p id={`${id}-help`} class="muted">
              {text.howToList}
            </p>
          </div>
          <DropZone
            label={text.drop}
            formats={text.formats}
            onFiles={([file]) => decodeList(file).then(changeList, setDropError)}
          />
          <Failure error={dropError} />
          <HospitalInput label={text.source} name="source" onChange={setSource} />
        </Form>
      </Card>
      {plan?.list === list && plan.source === source && <Plan {...plan} />}
    </>
  );
}

function Plan({ people, report }: { people: Person[]; report: Report }) {
  const start = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => start.current?.scrollIntoView(), []);

  // What would go depends on the choices, so each change of them is another dry run.
  const [choices, setChoices] = useState<Choices>({});
  const hasChoices = Object.values(choices).some(Boolean);
  const chosen = useLoad(async () => (hasChoices ? erase(people, true, choices) : report), [choices]);
  const choice = (name: keyof Choices, label: string) => (
    <Checkbox label={label} on={choices[name]} onChange={(on) => setChoices({ ...choices, [name]: on || undefined })} />
  );

  const unmatched = new Set(report.unmatched?.map((position) => people[position - 1]));
  const hasTwins = report.places.some(({ place }) => place === "twin sources");
  const others = chosen.data?.other_numbers ?? report.other_numbers ?? [];
  const similar = report.similar ?? [];
  const run = async () => navigate(linkTo("erasures", { id: (await erase(people, false, choices)).id }));

  return (
    <div ref={start}>
      <Card title={text.plan}>
        <Notice tone="info">{text.nothingChanged}</Notice>
        {unmatched.size > 0 && <Notice tone="warn">{text.unmatched(unmatched.size)}</Notice>}
        <List
          label={text.readAs}
          items={[...unmatched, ...people.filter((person) => !unmatched.has(person))]}
          step={10}
          columns={[
            [text.line, (person) => person.line],
            [text.identifier, (person) => person.identifier],
            [text.hospital, (person) => hospitalLabel(person.source)],
            [
              text.found,
              (person) => (unmatched.has(person) ? <span class="badge warn">{text.nowhere}</span> : text.yes),
            ],
          ]}
        />
        {similar.length > 0 && (
          <>
            <h2>{text.similarNumbers}</h2>
            <Notice tone="warn">{text.hasSimilarNumbers}</Notice>
            <List
              label={text.similarNumbers}
              items={similar}
              step={10}
              columns={[
                [text.identifier, (number) => people[number.position - 1].identifier],
                [text.storedNumber, (number) => number.identifier ?? text.concealed],
              ]}
            />
            {choice("as_written", text.asWritten)}
          </>
        )}
        {others.length > 0 && (
          <>
            <h2>{text.otherNumbers}</h2>
            <Notice tone="warn">{text.hasOtherNumbers}</Notice>
            <List
              label={text.otherNumbers}
              items={others}
              step={10}
              columns={[
                [text.identifier, (other) => people[other.position - 1].identifier],
                [text.otherNumber, (other) => other.identifier],
                [text.hospital, (other) => hospitalLabel(other.source ?? "")],
              ]}
            />
            {choice("other_numbers", text.alsoOtherNumbers)}
          </>
        )}
        {hasTwins && choice("twins", text.alsoTwins)}
        <Await value={chosen}>{(planned) => <Effect report={planned} run={run} />}</Await>
      </Card>
    </div>
  );
}

function Effect({ report, run }: { report: Report; run(): unknown }) {
  const shortened = report.tables.filter((table) => losesHistory(report, table)).map(({ table }) => table);
  const rows = report.tables.reduce((sum, table) => sum + table.rows, 0);
  const earlier = report.tables.reduce((sum, table) => sum + table.earlier_rows, 0);
  return (
    <>
      <h2>{text.tables}</h2>
      <Tables report={report} />
      <h2>{text.places}</h2>
      <Places report={report} />
      {report.similar ? (
        <Notice tone="warn">{text.correctOrConfirm}</Notice>
      ) : (
        <div class="row">
          <Confirm primary verb={text.erase(report.subjects)} run={run}>
            <p>{text.effect(rows, earlier)}</p>
            {!!report.other_numbers_remaining && <p>{text.othersStay(report.other_numbers_remaining)}</p>}
            {shortened.length > 0 && <p>{text.historyEffect(shortened)}</p>}
          </Confirm>
        </div>
      )}
    </>
  );
}
