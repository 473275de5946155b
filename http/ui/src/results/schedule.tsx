import { useState } from "preact/hooks";
import type { Rows } from "../api/arrow";
import { slugOf } from "../api/dashboard";
import { v1 } from "../api/http";
import type { Query, Statement } from "../api/types";
import { createNew } from "../api/version";
import { tablesOf, takesDeliveries } from "../charts/attendance";
import { unique } from "../lib/lists";
import { isNumeric } from "../lib/values";
import { useTables } from "../state/load";
import { linkTo, navigate } from "../state/route";
import { t } from "../text/en";
import { alertText as text } from "../text/schedules";
import { type Choice, Confirm, Input, Select, type Values } from "../widgets/form";
import { TimingFields } from "../widgets/timing";
import { leadingCount, scheduledSQL } from "./alert";
import { PatientNotice } from "./identifiers";

interface Props {
  statement: Statement;
  query: Query;
  head: Rows;
  labels?: Record<string, string>;
}

const ANY_UNIT = "*";

/** Turns a question into a schedule. Its SQL converts times by itself, so the schedule has to run in UTC. */
export function ScheduleButton(props: Props) {
  const { statement, head } = props;
  async function create({ title, notify, column, comparison, threshold, unit, unitColumn, ...rest }: Values) {
    const addresses = notify.split(/[\s,]+/).filter(Boolean);
    if (!addresses.length && !rest.file) throw new Error(text.needsEffect);
    if (unitColumn && !unit) throw new Error(text.needsUnit);

    const inUnit = unitColumn && unit !== ANY_UNIT ? { column: unitColumn, value: unit } : undefined;
    const wanted = column ? { column, comparison, threshold, unit: inUnit } : undefined;
    const sql = scheduledSQL(statement, head.columns, wanted);

    const name = slugOf(title, "-") || "question";
    await createNew(v1`/schedules/${name}`, { ...rest, description: title, sql, notify: addresses });
    navigate(linkTo("schedules", { name }));
  }
  return (
    <Confirm verb={text.open} title={text.title} run={create}>
      <Fields {...props} />
    </Confirm>
  );
}

/** Asks for the unit of the threshold if the answer has several, since 7 is high in mmol/L and low in mg/dL. */
function UnitField({ head }: { head: Rows }) {
  const tables = useTables().data ?? [];
  const at = head.columns.findIndex(({ name }) => tables.some(({ measure }) => measure?.unit === name));
  const units = unique(head.rows.flatMap((row) => row[at] || []));
  if (units.length < 2) return null;
  return (
    <>
      <Select name="unit" label={text.unit} value="" choices={[...units, [ANY_UNIT, text.anyUnit]]} />
      <input type="hidden" name="unitColumn" value={head.columns[at].name} />
    </>
  );
}

function Fields({ query, head, labels = {} }: Props) {
  const [trigger, setTrigger] = useState("cron");
  const count = leadingCount(head.columns);
  const [column, setColumn] = useState(count ?? "");
  const delivered = tablesOf(query, useTables().data ?? [])
    .filter(takesDeliveries)
    .map(({ name }) => name);
  const triggers = Object.entries(t.schedules.triggers).filter(
    ([key]) => key === "cron" || (delivered.length && key !== "remind"),
  );
  const numbers = head.columns
    .filter(({ type }) => isNumeric(type))
    .map(({ name }): Choice => [name, labels[name] ?? name]);

  return (
    <>
      {/* The question's own title may name a patient, and the schedule's goes into mails and URLs. */}
      <Input name="title" label={t.results.title} required />
      <Select label={t.schedules.when} value={trigger} choices={triggers} onChange={setTrigger} />
      {trigger === "cron" ? (
        <TimingFields zone="UTC" />
      ) : (
        <Select name={trigger} label={t.schedules.table} choices={delivered} />
      )}
      <div class="row">
        <Select
          name="column"
          label={text.rows}
          value={column}
          choices={[["", text.anyRow], ...numbers]}
          onChange={setColumn}
        />
        {column && <Select name="comparison" label={text.comparison} choices={Object.entries(text.comparisons)} />}
        {column && (
          <Input name="threshold" type="number" label={text.threshold} value={column === count ? "0" : ""} required />
        )}
        {column && <UnitField head={head} />}
      </div>
      <Input name="notify" label={text.notify} />
      <Input name="file" label={text.file} />
      <small class="muted">{text.note}</small>
      <PatientNotice />
    </>
  );
}
