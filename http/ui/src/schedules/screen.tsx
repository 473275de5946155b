import { useEffect } from "preact/hooks";
import { hospitalLabel } from "../api/hospitals";
import { call, read, v1 } from "../api/http";
import { cronInWords } from "../lib/cron";
import { formatTime, sentence } from "../lib/format";
import { StudyNote } from "../names/study";
import { editorParams, questionOf } from "../results/asked";
import { changeInAsk } from "../results/changing";
import { ShownSQL } from "../results/shown";
import { useList, useLoad, useTables } from "../state/load";
import { linkTo, navigate, route } from "../state/route";
import { t } from "../text/en";
import { tableText } from "../text/tables";
import { reminderText } from "../text/hospitals";
import { peersText } from "../text/research";
import { warningText } from "../text/names";
import { alertText, scheduleText } from "../text/schedules";
import { Action, Confirm, Input, type Values } from "../widgets/form";
import { Card, Facts, Page } from "../widgets/layout";
import { ListCard } from "../widgets/list";
import { Await, Badge, Notice } from "../widgets/notice";
import { Menu } from "../widgets/popover";
import { openEditor } from "./editor";
import { FindingScreen } from "./finding";
import { AlertQuestion, AlertWarnings } from "./question";
import { type Run, type Schedule, triggerOf, valuesOf } from "./schedule";

const REFRESH_MS = 2000;

function whenText(s: Schedule) {
  if (s.compare) return peersText.when(s.compare);
  if (s.remind) return reminderText.when(s.remind, s.remind_days ?? []);
  return s.cron
    ? `${cronInWords(s.cron)} (${s.time_zone ?? "UTC"})`
    : `${scheduleText.triggers[triggerOf(s)]}: ${s[triggerOf(s)]}`;
}

export function SchedulesScreen() {
  const { name, run } = route.value.params;
  if (name && run) return <FindingScreen name={name} run={run} />;
  return name ? <OneSchedule key={name} name={name} /> : <AllSchedules />;
}

/** The name of a table outside assay begins with its database. */
function refreshStatement(table: string, database?: string): string {
  const parts = database ? [database, table.slice(database.length + 1)] : [table];
  return `REFRESH TABLE ${parts.map((part) => "`" + part.replaceAll("`", "") + "`").join(".")}`;
}

function AllSchedules() {
  const all = useList<Schedule>(v1`/schedules`, {}, REFRESH_MS);
  const { refresh, database } = route.value.params;
  useEffect(() => {
    if (refresh) openEditor(all.reload, undefined, { sql: refreshStatement(refresh, database) });
  }, [refresh, database]);

  return (
    <Page
      title={t.shell.schedules}
      actions={
        <Action primary run={() => openEditor(all.reload)}>
          {scheduleText.add}
        </Action>
      }
    >
      <ListCard
        untitled
        label={scheduleText.overview}
        value={all}
        empty={scheduleText.none}
        columns={[
          [scheduleText.name, ({ name, title }) => <a href={linkTo("schedules", { name })}>{title ?? name}</a>],
          [scheduleText.state, (s) => <Badge state={s.state} />],
          [scheduleText.when, whenText],
          [scheduleText.next, (s) => s.next_run_at && formatTime(s.next_run_at)],
          [scheduleText.last, (s) => s.last_run && formatTime(s.last_run.due_at)],
          [scheduleText.owner, (s) => s.owner],
        ]}
      />
    </Page>
  );
}

function OneSchedule({ name }: { name: string }) {
  const schedule = useLoad(() => read<Schedule>(v1`/schedules/${name}`), [name], REFRESH_MS);
  const runs = useList<Run>(v1`/schedules/${name}/runs`, {}, REFRESH_MS);
  useTables(); // they say whether the links to the SQL may name a patient
  const reload = () => [schedule, runs].forEach((loading) => loading.reload());

  return (
    <Page
      title={schedule.data?.title ?? name}
      actions={schedule.data && <Actions schedule={schedule.data} changed={reload} />}
    >
      <Await value={schedule}>
        {(s) => (
          <>
            {s.error && <Notice tone="bad">{sentence(s.error.message)}</Notice>}
            <Definition schedule={s} />
            <ListCard
              label={scheduleText.runs}
              empty={scheduleText.noRuns}
              value={runs}
              columns={[
                [scheduleText.due, (run) => formatTime(run.due_at)],
                [
                  scheduleText.cause,
                  (run) => [scheduleText.causes[run.trigger], hospitalLabel(run.source), run.period].join(" "),
                ],
                [scheduleText.state, (run) => <Badge state={run.state} />],
                [scheduleText.attempts, (run) => run.attempts],
                [scheduleText.outcome, (run) => outcomeText(run, s.remind ? reminderText.owing : t.rows)],
              ]}
              actions={s.sql ? (run) => <RunLink schedule={s} run={run} /> : undefined}
            />
          </>
        )}
      </Await>
    </Page>
  );
}

/** A run that found something leads where its notice does. Any other leads to its statement, with the run's values. */
function RunLink({ schedule: s, run }: { schedule: Schedule; run: Run }) {
  const { id, due_at, source = "", period = "" } = run;
  if (s.notify && (s.once_per ? run.new_rows : run.rows)) {
    return <a href={linkTo("schedules", { name: s.name, run: id })}>{alertText.showFound}</a>;
  }
  if (questionOf(s)) return null;
  const used = Object.entries({ run_id: id, due_at, source, period }).filter(([name]) => s.sql!.includes(`:${name}`));
  const params = JSON.stringify(Object.fromEntries(used));
  return <a href={linkTo("sql", { ...editorParams(s.sql!), params })}>{scheduleText.openSQL}</a>;
}

/** A run can fail for one address after it has reached the others. */
function outcomeText(run: Run, rows: (n: number) => string) {
  const parts = [
    (run.state === "succeeded" || !!run.notified) && rows(run.rows),
    run.new_rows !== undefined && alertText.newRows(run.new_rows),
    !run.error && run.file,
    run.notified && scheduleText.notified(run.notified),
    run.error && sentence(run.error.message),
    run.error && run.retry_at && scheduleText.retryAt(formatTime(run.retry_at)),
  ];
  return [...parts, ...(run.warnings ?? []).map((code) => warningText.byCode[code] ?? code)]
    .filter(Boolean)
    .join(" · ");
}

function Statement({ schedule: s, otherwise }: { schedule: Schedule; otherwise: string }) {
  const asked = questionOf(s);
  if (asked) return <AlertQuestion kept={asked} />;
  return s.sql ? <pre>{s.sql}</pre> : <p class="muted">{s.compare ? peersText.onNote : otherwise}</p>;
}

function Definition({ schedule: s }: { schedule: Schedule }) {
  const asked = questionOf(s);
  return (
    <Card title={s.description ?? scheduleText.definition}>
      <Facts
        items={[
          [scheduleText.state, <Badge state={s.state} />],
          [scheduleText.when, whenText(s)],
          !!s.next_run_at && [scheduleText.next, formatTime(s.next_run_at)],
          !!s.owner && [scheduleText.owner, s.owner],
          !!s.database && [scheduleText.database, s.database],
          !!s.file && [scheduleText.file, s.file],
          !!s.notify && [scheduleText.notify, s.notify.join(", ")],
        ]}
      />
      <Statement schedule={s} otherwise={reminderText.note} />
      <StudyNote studies={[s.study]} />
      {asked && <AlertWarnings kept={asked} study={s.study} />}
      {asked && <ShownSQL sql={s.sql!} />}
    </Card>
  );
}

function Actions({ schedule: s, changed }: { schedule: Schedule; changed(): void }) {
  const post = (verb: string, params?: Values) =>
    call("POST", v1`/schedules/${s.name}/${verb}`, { params }).then(changed);
  const remove = () => call("DELETE", v1`/schedules/${s.name}`).then(() => navigate(linkTo("schedules")));
  const asked = questionOf(s);
  const change = () =>
    changeInAsk({ ...asked, alert: undefined, study: undefined }, s.title ?? s.name, { schedule: s.name });

  return (
    <>
      <Confirm primary verb={scheduleText.runNow} run={(values) => post("run", values)}>
        <Statement schedule={s} otherwise={reminderText.runNow} />
        {valuesOf(s).map((name) => (
          <Input name={name} label={scheduleText[name]} required />
        ))}
      </Confirm>
      <Menu label={t.widgets.moreActions}>
        <Action run={() => post(s.paused ? "resume" : "pause")}>
          {s.paused ? scheduleText.resume : scheduleText.pause}
        </Action>
        {asked && <Action run={change}>{alertText.change}</Action>}
        {!s.compare && (
          <Action run={() => openEditor(changed, s)}>{asked ? alertText.settings : scheduleText.edit}</Action>
        )}
        <Confirm verb={tableText.delete} run={remove}>
          <p>{scheduleText.deleteNote}</p>
        </Confirm>
      </Menu>
    </>
  );
}
