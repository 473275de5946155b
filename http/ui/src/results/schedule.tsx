import { useState } from "preact/hooks";
import type { Rows } from "../api/arrow";
import { slugOf } from "../api/dashboard";
import { v1 } from "../api/http";
import { quoteName } from "../api/names";
import { asSubquery } from "../api/statement";
import type { Column, Query, Statement } from "../api/types";
import { createNew } from "../api/version";
import { tablesOf, takesDeliveries } from "../charts/attendance";
import { SIGN_SUFFIX } from "../lib/signs";
import { isNumeric } from "../lib/values";
import { useTables } from "../state/load";
import { linkTo, navigate } from "../state/route";
import { t } from "../text/en";
import { alertText as text } from "../text/schedules";
import { type Choice, Confirm, Input, Select, type Values } from "../widgets/form";
import { TimingFields } from "../widgets/timing";

interface Props {
  statement: Statement;
  query: Query;
  head: Rows;
  labels?: Record<string, string>;
}

/** A limit counts where it is certainly beyond the threshold: >60 is above 60, and <90 is not. */
function thresholdSQL(columns: Column[], { column, comparison, threshold }: Values): string {
  const compare = (symbol: string) => `${quoteName(column)} ${symbol} ${Number(threshold)}`;
  const signs = columns.find(({ name }) => name === column + SIGN_SUFFIX || name === `${column}__comparator`);
  if (!signs) return compare(comparison);
  const [sign, direction] = [`COALESCE(${quoteName(signs.name)}, '=')`, comparison[0]];
  return `${compare(comparison)} AND ${sign} IN ('=', '${direction}=')\n  OR ${compare(`${direction}=`)} AND ${sign} = '${direction}'`;
}

/** Turns a question into a schedule. Its SQL converts times by itself, so the schedule has to run in UTC. */
export function ScheduleButton(props: Props) {
  const { statement, head } = props;
  async function create({ title, notify, column, comparison, threshold, ...rest }: Values) {
    const addresses = notify.split(/[\s,]+/).filter(Boolean);
    if (!addresses.length && !rest.file) throw new Error(text.needsEffect);

    let { sql } = statement;
    if (column) {
      sql = `SELECT * FROM ${asSubquery(sql)} AS answer\nWHERE ${thresholdSQL(head.columns, { column, comparison, threshold })}`;
    }
    if (statement.completeOnly) sql = `SET STATEMENT assay_complete_only = 1 FOR\n${sql}`;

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

function Fields({ query, head, labels = {} }: Props) {
  const [trigger, setTrigger] = useState("cron");
  const [column, setColumn] = useState("");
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
        {column && <Input name="threshold" type="number" label={text.threshold} required />}
      </div>
      <Input name="notify" label={text.notify} />
      <Input name="file" label={text.file} />
      <small class="muted">{text.note}</small>
    </>
  );
}
