import { useState } from "preact/hooks";
import type { Rows } from "../api/arrow";
import { slugOf } from "../api/dashboard";
import { type Params, v1 } from "../api/http";
import { studyTitle } from "../api/me";
import type { Query, Statement } from "../api/types";
import { createNew, type Version } from "../api/version";
import { tablesOf, takesDeliveries } from "../charts/attendance";
import { unique } from "../lib/lists";
import { isNumeric } from "../lib/values";
import { StudyNote } from "../names/study";
import { useTables } from "../state/load";
import { linkTo, navigate, route, stateOf } from "../state/route";
import { answerText } from "../text/results";
import { alertText as text, scheduleText } from "../text/schedules";
import { type Choice, Confirm, Edit, Input, Select, type Values } from "../widgets/form";
import { Notice } from "../widgets/notice";
import { NoMail, TimingFields } from "../widgets/timing";
import { convertsTwice, leadingCount, readThreshold, scheduledSQL } from "./alert";
import { questionOf, viewFor } from "./asked";
import { changing, goBack } from "./changing";
import { PatientNotice } from "./identifiers";

interface Props {
  statement: Statement;
  query: Query;
  head: Rows;
  labels?: Record<string, string>;
  kept?: Params;
}

const ANY_UNIT = "*";

/** What Ask reads of a stored schedule. */
interface Alert {
  title?: string;
  description?: string;
  cron?: string;
  on_delivery?: string;
  on_period_complete?: string;
  time_zone?: string;
  sql?: string;
  view?: string;
  notify?: string[];
  file?: string;
  study?: string;
}

/** Returns the members of a schedule that the form decides. */
function alertOf({ statement, head, labels, kept }: Props, values: Values): Alert {
  const { notify, column, comparison, threshold, unit, unitColumn, ...rest } = values;
  const addresses = notify.split(/[\s,]+/).filter(Boolean);
  if (!addresses.length && !rest.file) throw new Error(text.needsEffect);
  if (unitColumn && !unit) throw new Error(text.needsUnit);

  const inUnit = unitColumn && unit !== ANY_UNIT ? { column: unitColumn, value: unit } : undefined;
  const wanted = column ? { column, label: labels?.[column], comparison, threshold, unit: inUnit } : undefined;
  const sql = scheduledSQL(statement, head.columns, wanted);
  const view = viewFor({ view: stateOf("ask", route.value.params), sql }, { ...kept, alert: JSON.stringify(wanted) });
  return { time_zone: "UTC", ...rest, sql, view, notify: addresses };
}

/** Turns a question into a schedule. Its SQL converts times by itself, so the schedule has to run in UTC. */
export function ScheduleButton(props: Props) {
  async function create(values: Values) {
    const name = slugOf(values.title, "-") || "question";
    await createNew(v1`/schedules/${name}`, alertOf(props, values));
    navigate(linkTo("schedules", { name }));
  }

  async function replace(values: Values, { stored, write }: Version<Alert>) {
    const next = alertOf(props, values);
    if (convertsTwice(next.sql, stored.time_zone)) throw new Error(text.needsUTC);
    await write({ ...stored, cron: undefined, on_delivery: undefined, on_period_complete: undefined, ...next });
    goBack();
  }

  const target = changing.value;
  if (target && "schedule" in target) {
    return (
      <Edit<Alert> primary verb={text.saveToAlert} path={v1`/schedules/${target.schedule}`} save={replace}>
        {(stored) => <Fields {...props} old={stored} />}
      </Edit>
    );
  }
  return (
    <Confirm verb={text.open} title={text.title} run={create}>
      <Fields {...props} />
    </Confirm>
  );
}

/** Asks for the unit of the threshold if the answer has several, since 7 is high in mmol/L and low in mg/dL. */
function UnitField({ head, chosen = "" }: { head: Rows; chosen?: string }) {
  const tables = useTables().data ?? [];
  const at = head.columns.findIndex(({ name }) => tables.some(({ measure }) => measure?.unit === name));
  const units = unique(head.rows.flatMap((row) => row[at] || []));
  if (units.length < 2) return null;
  return (
    <>
      <Select name="unit" label={text.unit} value={chosen} choices={[...units, [ANY_UNIT, text.anyUnit]]} />
      <input type="hidden" name="unitColumn" value={head.columns[at].name} />
    </>
  );
}

function Fields({ query, head, labels = {}, old }: Props & { old?: Alert }) {
  const table = old?.on_delivery ?? old?.on_period_complete;
  const [trigger, setTrigger] = useState(!table ? "cron" : old?.on_delivery ? "on_delivery" : "on_period_complete");
  const count = leadingCount(head.columns);
  const watched = old && readThreshold(questionOf(old)?.alert);
  const kept = head.columns.some(({ name }) => name === watched?.column) ? watched : undefined;
  const [column, setColumn] = useState(kept?.column ?? count ?? "");
  const delivered = tablesOf(query, useTables().data ?? [])
    .filter(takesDeliveries)
    .map(({ name }) => name);
  const triggers = Object.entries(scheduleText.triggers).filter(
    ([key]) => key === "cron" || (delivered.length && key !== "remind"),
  );
  const numbers = head.columns
    .filter(({ type }) => isNumeric(type))
    .map(({ name }): Choice => [name, labels[name] ?? name]);

  return (
    <>
      {/* The question's own title may name a patient, and the schedule's goes into mails and URLs. */}
      <Input name="title" label={answerText.title} value={old?.title} required />
      <Select label={scheduleText.when} value={trigger} choices={triggers} onChange={setTrigger} />
      {trigger === "cron" ? (
        <TimingFields cron={old?.cron} zone={old?.time_zone ?? "UTC"} />
      ) : (
        <Select name={trigger} label={scheduleText.table} value={table} choices={delivered} />
      )}
      {old?.study && old.study !== query.study && (
        <Notice tone="warn">{text.leavesStudy(studyTitle(old.study))}</Notice>
      )}
      <StudyNote studies={[query.study]} />
      {watched && !kept && <Notice tone="warn">{text.figureIsGone(text.inWords(watched))}</Notice>}
      <div class="row">
        <Select
          name="column"
          label={text.rows}
          value={column}
          choices={[["", text.anyRow], ...numbers]}
          onChange={setColumn}
        />
        {column && (
          <Select
            name="comparison"
            label={text.comparison}
            value={kept?.comparison}
            choices={Object.entries(text.comparisons)}
          />
        )}
        {column && (
          <Input
            name="threshold"
            type="number"
            label={text.threshold}
            value={column === kept?.column ? kept.threshold : column === count ? "0" : ""}
            required
          />
        )}
        {column && <UnitField head={head} chosen={kept?.unit?.value} />}
      </div>
      <NoMail />
      <Input name="notify" label={text.notify} value={old?.notify?.join(", ")} />
      <Input name="file" label={text.file} value={old?.file} />
      <small class="muted">{text.note}</small>
      <PatientNotice />
    </>
  );
}
