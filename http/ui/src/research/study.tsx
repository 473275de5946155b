import { useEffect } from "preact/hooks";
import { hospitalLabel, readAllHospitalNames } from "../api/hospitals";
import { call, read, v1, working } from "../api/http";
import { me } from "../api/me";
import { formatDay, formatPeriod, formatTime } from "../lib/format";
import { refreshIdentity, workIn } from "../state/identity";
import { useLoad } from "../state/load";
import { linkTo, navigate, route } from "../state/route";
import { t } from "../text/en";
import { cohortText, dictionaryText, studyText as text } from "../text/research";
import { Action, Confirm, Input, Select } from "../widgets/form";
import { Card, Facts, InPageHead, Page } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await, Badge, Notice } from "../widgets/notice";
import { type Spec, type Study, testLabel, usePatientTables } from "./api";
import { cohortParams } from "./draft";
import { Extracts } from "./extracts";
import { Review } from "./review";
import { cohortInWords } from "./words";

interface Props {
  study: Study;
  changed(): void;
}

export function StudyScreen() {
  const { name = "" } = route.value.params;
  const study = useLoad(() => read<Study>(v1`/studies/${name}`), [name]);
  // An approval or an end changes what a member's menu offers.
  useEffect(() => void refreshIdentity().catch(() => {}), [study.data?.state]);
  const isMember = !!study.data && !!me.value.studies?.includes(name);
  const enter = (
    <Action primary run={() => workIn(name)}>
      {text.workInIt}
    </Action>
  );
  return (
    <Page
      title={study.data?.title ?? (study.data || study.error ? name : t.shell.studies)}
      about={study.data?.purpose}
      actions={isMember && (working.study === name ? <AskLink {...study.data!} {...study.data!.in_force} /> : enter)}
      menu={study.data && <Steps study={study.data} changed={study.reload} />}
    >
      <Await value={study}>{(data) => <Details study={data} changed={study.reload} />}</Await>
    </Page>
  );
}

const AskLink = ({ tables, cohort }: Study) => (
  <>
    <a class="button" href={linkTo("describe", cohort && { ...cohortParams(cohort), whole: "1" })}>
      {text.describeIt}
    </a>
    <a class="button primary" href={linkTo("ask", { table: tables[0]?.table })}>
      {text.askAboutIt}
    </a>
  </>
);

function Steps({ study: { name, may = [], applicant, members, in_force }, changed }: Props) {
  const path = v1`/studies/${name}`;
  const others = (in_force?.members ?? members ?? []).filter((member) => member !== applicant);
  return (
    <>
      {may.includes("edit") && (
        <a class="button" href={linkTo("apply", { name })}>
          {text.change}
        </a>
      )}
      {may.includes("edit") && others.length > 0 && (
        <Confirm verb={text.handOver} run={(body) => call("PUT", `${path}/applicant`, { body }).then(changed)}>
          <p>{text.handOverNote}</p>
          <Select name="applicant" label={text.applicant} choices={others} />
        </Confirm>
      )}
      {may.includes("end") && (
        <Confirm verb={text.endNow} run={() => call("POST", `${path}/end`).then(changed)}>
          {text.endNote}
        </Confirm>
      )}
      {may.includes("remove") && (
        <Confirm verb={cohortText.delete} run={() => call("DELETE", path).then(() => navigate(linkTo("studies")))}>
          {text.removeNote}
        </Confirm>
      )}
    </>
  );
}

function Details(props: Props) {
  const { study } = props;
  const { state, decision, may = [], count } = study;
  const decided = state === "rejected" ? text.rejected : text.approved;
  return (
    <>
      <div class="row middle">
        <Badge state={state} />
        <span class="muted">
          {decision ? text.decided(decided, decision.by, formatTime(decision.at)) : text.waiting}
        </span>
        {decision?.reason}
        {count && <strong>{cohortText.about(count.patients)}</strong>}
      </div>
      {study.lost && <Notice tone="warn">{text.lost(study.lost.join(", "))}</Notice>}
      {study.closed && <Notice tone="warn">{text.closed(study.closed.join(", "))}</Notice>}
      <Definition title={text.definition} spec={study} />
      {study.in_force && (
        <Definition title={text.inForce} spec={study.in_force} ownPurpose={study.in_force.purpose !== study.purpose} />
      )}
      {may.includes("decide") && state !== "ended" && <Review {...props} />}
      {may.includes("work") && <Extracts {...study} />}
      <Answers {...props} />
    </>
  );
}

function Definition({ title, spec, ownPurpose }: { title: string; spec: Spec; ownPurpose?: boolean }) {
  const { purpose, cohort, hospitals, from, to, tables, members, end } = spec;
  const entries = usePatientTables().data;
  useLoad(async () => hospitals?.length && readAllHospitalNames(), []); // an applicant may know them by no other right
  const month = (period?: string) => (period ? formatPeriod(period) : "…");
  const criteria = cohort && cohortInWords(cohort, entries).map((line) => <div>{line}</div>);
  const named = (table: string, tests: string[]) =>
    tests.map((code) =>
      testLabel(
        code,
        entries?.find((entry) => entry.table === table),
      ),
    );
  return (
    <Card title={title}>
      <Facts
        listed
        items={[
          !!ownPurpose && [text.purpose, purpose],
          [text.patients, criteria ?? cohortText.allPatients],
          ...tables.flatMap(({ table, columns, tests }): [string, string][] => [
            [dictionaryText.columnsOf(table), columns.join(", ")],
            ...(tests ? [[text.testsOf(table), named(table, tests).join(", ")] as [string, string]] : []),
          ]),
          [text.hospitals, hospitals?.map(hospitalLabel).join(", ") ?? text.allOfThem],
          [text.periods, from || to ? dictionaryText.span(month(from), month(to)) : text.allOfThem],
          [text.members, members?.join(", ")],
          [text.end, formatDay(end.slice(0, 10))],
          !!spec.strict_warnings && [text.doubtful, text.refused],
          [text.ethics, spec.ethics_approval ?? text.noEthics],
        ]}
      />
      <small class="muted">{text.always}</small>
    </Card>
  );
}

function Answers({ study: { name, version, answers = [], needs_consent, may = [] }, changed }: Props) {
  const reply = (source: string, answer: string, reason?: string) =>
    call("PUT", v1`/studies/${name}/answers/${source}`, { body: { answer, version, reason } }).then(changed);
  const choices = ({ source, answer }: (typeof answers)[number], primary = false) => (
    <>
      {answer !== "declines" && (
        <Confirm verb={text.decline} run={({ reason }) => reply(source, "declines", reason)}>
          <p>{text.declineNote}</p>
          <Input name="reason" label={text.reason} />
        </Confirm>
      )}
      {answer !== "consents" && (
        <Action primary={primary} run={() => reply(source, "consents")}>
          {text.consent}
        </Action>
      )}
    </>
  );

  // The clerk of one hospital comes to this page for that answer.
  const own = answers.filter(({ own }) => own);
  const isMain = own.length === 1 && !may.length;
  return (
    <Card title={text.answers}>
      {isMain && <InPageHead>{choices(own[0], true)}</InPageHead>}
      <p class="muted">{needs_consent ? text.optIn : text.optOut}</p>
      <List
        label={text.answers}
        items={answers}
        columns={[
          [text.hospital, ({ source }) => hospitalLabel(source)],
          [text.answer, ({ answer }) => text.answerWords[answer]],
          [text.reason, ({ decision }) => decision?.reason],
        ]}
        actions={isMain ? undefined : (each) => each.own && choices(each)}
      />
    </Card>
  );
}
