import { hospitalLabel } from "../api/hospitals";
import { withName } from "../lib/format";
import { platformZone } from "../lib/zone";
import { UserInput } from "../names/user";
import { LiveResult } from "../results/result";
import { useLoad, useTables } from "../state/load";
import { route, setParams } from "../state/route";
import { auditText as text } from "../text/audit";
import { deliveryText } from "../text/deliveries";
import { t } from "../text/en";
import { accessText } from "../text/access";
import { Checkbox, Input, Select } from "../widgets/form";
import { Page } from "../widgets/layout";
import { Await, Failure, Notice } from "../widgets/notice";
import { entriesFor, listsEntries, rulesOn } from "./entries";
import { Readers } from "./readers";
import { findHospital, findStudy, type Known, readKnown } from "./subjects";

const DAY_MS = 86_400_000;

/** The filters and the entries are in this one zone. */
const zone = () => platformZone.value || "UTC";

/** Swedish is written like ISO 8601. */
const daysAgo = (days: number) => new Date(Date.now() - days * DAY_MS).toLocaleDateString("sv", { timeZone: zone() });

function timestampOf(moment: string, usualTime: string): string {
  const [day, time = usualTime] = moment.split("T");
  return day && `${day} ${time.slice(0, 5)}:00`;
}

/** A day, and a time that may stay empty. The browser's field for both has no value until each part is filled in. */
function Moment(props: { label: string; time: string; value: string; onChange(moment: string): void }) {
  const [day, time] = props.value.split("T");
  const change = (day: string, time?: string) => props.onChange(day && (time ? `${day}T${time}` : day));
  return (
    <>
      {/* While a year is typed, it passes through 0002, and the whole log would be searched. */}
      <Input type="date" label={props.label} value={day} onChange={(day) => day[0] === "0" || change(day, time)} />
      {day && <Input type="time" hideLabel label={props.time} value={time} onChange={(time) => change(day, time)} />}
    </>
  );
}

function Subjects({ known }: { known: Known }) {
  const { study, source } = route.value.params;
  return (
    <>
      <Input
        label={deliveryText.hospital}
        value={source}
        suggestions={known.hospitals.map(({ source, name }) => [source, withName(source, name)])}
        onChange={(source) => setParams({ source })}
      />
      <Input
        label={text.study}
        value={study}
        suggestions={known.studies.map(({ name, title }) => [name, withName(name, title)])}
        onChange={(study) => setParams({ study })}
      />
    </>
  );
}

function Filters() {
  const { user, table } = route.value.params;
  const tables = useTables().data ?? [];
  return (
    <>
      <UserInput value={user} onChange={(user) => setParams({ user })} />
      <Input
        label={deliveryText.table}
        value={table}
        suggestions={tables.map(({ name }) => name)}
        onChange={(table) => setParams({ table })}
      />
    </>
  );
}

function choices() {
  const { params } = route.value;
  const { question = "people", since = daysAgo(question === "people" ? 30 : 1), until = "", day = daysAgo(0) } = params;
  return { question, since, until, day };
}

export function AuditScreen() {
  const { params } = route.value;
  const { question, since, until, day } = choices();
  const known = useLoad(readKnown, []);
  const isList = listsEntries(question);

  return (
    <Page title={t.shell.auditLog}>
      <div class="row">
        <Select
          label={text.question}
          value={question}
          choices={Object.entries(text.questions)}
          onChange={(question) => setParams({ question })}
        />
        {isList ? (
          <>
            <Moment
              label={text.since(zone())}
              time={text.sinceTime}
              value={since}
              onChange={(since) => setParams({ since })}
            />
            <Moment
              label={text.until(zone())}
              time={text.untilTime}
              value={until}
              onChange={(until) => setParams({ until })}
            />
          </>
        ) : (
          <Input
            type="date"
            label={(question === "could" ? text.onDay : text.atEndOf)(zone())}
            value={day}
            onChange={(day) => day[0] === "0" || setParams({ day })}
          />
        )}
        {question === "all" && (
          <Select
            label={accessText.outcome}
            value={params.outcome}
            choices={[["", accessText.any], "started", "ok", "refused", "failed"]}
            onChange={(outcome) => setParams({ outcome })}
          />
        )}
      </div>
      {isList || question === "could" ? (
        <Await value={known}>
          {(all) => (
            <>
              <div class="row">
                <Subjects known={all} />
                {isList && <Filters />}
              </div>
              <Answer known={all} />
            </>
          )}
        </Await>
      ) : (
        <LiveResult plain statement={{ ...rulesOn(day), zone: zone() }} labels={text.columns} />
      )}
    </Page>
  );
}

function Answer({ known }: { known: Known }) {
  const { source = "", study = "" } = route.value.params;
  const { question, day } = choices();
  const found = useLoad(
    (abort) => Promise.all([findHospital(known, source.trim(), abort), findStudy(known, study.trim(), abort)]),
    [source, study],
  );
  if (found.error) return <Failure error={found.error} />;
  return (
    <Await value={found}>
      {([source, study]) =>
        question === "could" ? (
          <Readers asked={{ day, time_zone: zone(), source, study }} known={known} />
        ) : (
          <Entries {...{ source, study, known }} />
        )
      }
    </Await>
  );
}

function Entries({ source, study, known }: { source: string; study: string; known: Known }) {
  const { params } = route.value;
  const { question, since, until } = choices();
  const filters = {
    since: timestampOf(since, "00:00"),
    until: timestampOf(until, "23:59"),
    who: params.user?.trim(),
    name: params.table?.trim(),
    study,
    source,
    outcome: question === "all" ? params.outcome : "",
  };
  if (until && filters.until < filters.since) return <Notice tone="warn">{text.backwards}</Notice>;

  const subject = [hospitalLabel(source), known.studies.find(({ name }) => name === study)?.title ?? study].filter(
    Boolean,
  );
  return (
    <>
      <LiveResult
        plain
        statement={{ ...entriesFor(question, filters, !!params.all_sources), zone: zone() }}
        title={[t.shell.auditLog, ...subject, since].join(" ")}
        remark={subject.length ? text.about(subject) : undefined}
        labels={text.columns}
      />
      {question === "people" ? (
        <small class="muted">{text.peopleNote}</small>
      ) : (
        <Checkbox
          label={text.allSources}
          on={!!params.all_sources}
          onChange={(on) => setParams({ all_sources: on ? 1 : "" })}
        />
      )}
    </>
  );
}
