import { useState } from "preact/hooks";
import { read, v1 } from "../api/http";
import { studyTitle } from "../api/me";
import { selectRows } from "../api/sql";
import { asSubquery } from "../api/statement";
import type { Query } from "../api/types";
import { createTitled, type Version } from "../api/version";
import { splitAddresses, unique } from "../lib/lists";
import { isNumeric } from "../lib/values";
import { zoneOfTable } from "../lib/zone";
import { withNames } from "../names/lookup";
import { StudyNote } from "../names/study";
import { type AskParams, questionOf, reviewed, viewFor } from "../results/asked";
import { changing, goBack } from "../results/changing";
import { headingIn } from "../results/grid";
import { PatientNotice } from "../results/identifiers";
import { columnsOf, type Layout } from "../results/layout";
import { readTables, useLoad } from "../state/load";
import { linkTo, navigate, stateOf } from "../state/route";
import { answerText } from "../text/results";
import { alertText as text, scheduleText } from "../text/schedules";
import { Checkbox, type Choice, Confirm, Edit, Input, Select, type Values } from "../widgets/form";
import { Await, Notice } from "../widgets/notice";
import { NoMail, TimingFields } from "../widgets/timing";
import {
  alertRequest,
  comparesWithNumber,
  convertsTwice,
  KEY,
  needsUnit,
  readWatch,
  scheduledSQL,
  type Watch,
} from "./alert";
import { isCount, type Output } from "./output";
import { unitsAsked } from "./probes";
import { completed, isOneOf, type Scope, showsRows, typeOf } from "./question";
import { type Asked, type Request, requestOf } from "./request";

interface Props {
  asked: Asked;
  /** The question as it is stored. */
  kept: AskParams;
}

/** What Ask reads and writes of a stored schedule. */
interface Alert {
  title?: string;
  cron?: string;
  on_delivery?: string;
  on_period_complete?: string;
  time_zone?: string;
  sql?: string;
  view?: string;
  notify?: string[];
  once_per?: string;
  skip_existing?: boolean;
  file?: string;
  layout?: Layout & { time_zone?: string };
  study?: string;
}

/** The choices besides the figures, whose names never begin like these. */
const [RESULTS, WHOLE] = ["*results", "*answer"];

/** A schedule has room for the names of some hundred hospitals or tests. */
const MAX_NAMES_LENGTH = 20_000;

/** Arranges a schedule's spreadsheet as a download of the same rows would be. */
async function layoutOf({ statement, labels, origins }: Request, { table }: Scope): Promise<Alert["layout"]> {
  const empty = await selectRows({ ...statement, sql: `SELECT * FROM ${asSubquery(statement.sql)} AS answer LIMIT 0` });
  const query = reviewed({ tables: [table.name] } as Query, empty, origins);
  const head = await withNames(empty, query, await readTables());
  const all = columnsOf({ head, isWhole: false, headingOf: (column) => headingIn(labels, column) });
  const columns = all.filter(
    ({ column, names = {} }) => head.columns[column].name !== KEY && JSON.stringify(names).length < MAX_NAMES_LENGTH,
  );
  return { columns, trim_zeros: true, time_zone: zoneOfTable(table) };
}

function watchOf(asked: Asked, { look, comparison, threshold, unit, once, notify }: Values): Watch {
  const { outputs, labels } = requestOf(asked);
  const isFigure = look !== RESULTS && look !== WHOLE;
  const watch: Watch = {
    ...(isFigure ? { column: look, label: labels[look], comparison, threshold } : { results: look === RESULTS }),
    once: splitAddresses(notify).length > 0 && (look === RESULTS || !!once),
  };
  if (look === WHOLE || !needsUnit(asked, outputs, watch)) return watch;
  if (!unit) throw new Error(text.needsUnit);
  return { ...watch, unit: { column: asked.scope.table.measure!.unit!, value: unit === text.noUnit ? null : unit } };
}

/** Returns the members of a schedule that the form decides. */
async function alertOf({ asked, kept }: Props, values: Values): Promise<Alert> {
  const { title, cron, trigger, file } = values;
  const notify = splitAddresses(values.notify);
  if (!notify.length && !file) throw new Error(text.needsEffect);

  const watch = watchOf(asked, values);
  const request = alertRequest(asked, watch);
  const sql = scheduledSQL(request.statement);
  const table = asked.scope.table.name;
  return {
    ...{ title, cron, sql, notify, file },
    on_delivery: trigger === "on_delivery" ? table : undefined,
    on_period_complete: trigger === "on_period_complete" ? table : undefined,
    time_zone: "UTC",
    view: viewFor({ view: stateOf("ask", { ...kept, study: asked.study }), sql }, { alert: JSON.stringify(watch) }),
    once_per: watch.once ? KEY : undefined,
    skip_existing: (watch.once && watch.results) || undefined,
    layout: /\.(xlsx|csv|tsv)$/i.test(file) ? await layoutOf(request, asked.scope) : undefined,
  };
}

/** Turns a question into a schedule. Its SQL converts times by itself, so the schedule has to run in UTC. */
export function ScheduleButton(props: Props) {
  async function create(values: Values) {
    const name = await createTitled("schedule", values.title, await alertOf(props, values));
    navigate(linkTo("schedules", { name }));
  }

  async function replace(values: Values, { stored, write }: Version<Alert>) {
    const next = await alertOf(props, values);
    if (convertsTwice(next.sql, stored.time_zone)) throw new Error(text.needsUTC);
    await write({ ...stored, ...next });
    goBack();
  }

  const target = changing.value;
  if (target && "schedule" in target) {
    return (
      <Edit<Alert> primary verb={text.saveToAlert} path={v1`/schedules/${target.schedule}`} save={replace}>
        {(stored) => <Choices {...props} old={stored} />}
      </Edit>
    );
  }
  return (
    <Confirm verb={text.open} title={text.title} run={create}>
      <Choices {...props} />
    </Confirm>
  );
}

/** The server says which changes of the table the user may learn of. */
async function readTriggers({ table }: Scope): Promise<string[]> {
  return table.view ? ["cron"] : (await read<{ triggers: string[] }>(v1`/tables/${table.name}/triggers`)).triggers;
}

function Choices(props: Props & { old?: Alert }) {
  const { question, scope } = props.asked;
  const loaded = useLoad((abort) => Promise.all([readTriggers(scope), unitsAsked(question, scope, abort)]), []);
  return (
    <Await value={loaded}>
      {([triggers, units]) => (
        <Fields {...props} triggers={triggers} units={units.map((unit) => unit ?? text.noUnit)} />
      )}
    </Await>
  );
}

/** The lowest of some texts or times is no number. */
function isFigure(scope: Scope, output: Output): boolean {
  if ("group" in output || output.role === "sign") return false;
  return !isOneOf(["min", "max"], output.measure.fn) || isNumeric(typeOf(scope, output.measure.column));
}

/**
 * Whoever counts or lists results wants to hear of new ones. Figures by groups are held against a threshold, unless
 * they count the results beyond one.
 */
function usualChoice({ question, scope }: Asked, outputs: Output[]): string {
  const onlyCounts = outputs.every((output) => "group" in output || isCount(output));
  const isCounted = onlyCounts && (!question.groups.length || comparesWithNumber(question, scope));
  const figure = outputs.find((output) => output.role === "measure" && isFigure(scope, output));
  return isCounted || showsRows(completed(question, scope.table)) ? RESULTS : (figure?.name ?? WHOLE);
}

function Fields({ asked, old, triggers, units }: Props & { old?: Alert; triggers: string[]; units: string[] }) {
  const { outputs, labels } = requestOf(asked);
  const figures = outputs.filter((output) => isFigure(asked.scope, output)).map(({ name }) => name);
  const before = old && readWatch(questionOf(old)?.alert);
  const isGone = !!before?.column && !figures.includes(before.column);
  const kept = isGone ? undefined : before;

  const usualTrigger = old
    ? triggers.find((key) => old[key as keyof Alert])
    : triggers.find((key) => key === "on_delivery");
  const [trigger, setTrigger] = useState(usualTrigger ?? "cron");
  const [look, setLook] = useState(
    kept ? (kept.column ?? (kept.results ? RESULTS : WHOLE)) : usualChoice(asked, outputs),
  );
  const column = figures.find((name) => name === look);
  const unit = kept?.unit ? (kept.unit.value ?? text.noUnit) : units.length === 1 ? units[0] : "";
  const whenChoices = Object.entries(scheduleText.triggers).filter(([key]) => triggers.includes(key));

  return (
    <>
      {/* The question's own title may name a patient, and the schedule's goes into mails and URLs. */}
      <Input name="title" label={answerText.title} value={old?.title} required />
      <Select name="trigger" label={scheduleText.when} value={trigger} choices={whenChoices} onChange={setTrigger} />
      {trigger === "cron" && <TimingFields cron={old?.cron} zone={old?.time_zone ?? "UTC"} />}
      {old?.study && old.study !== asked.study && (
        <Notice tone="warn">{text.leavesStudy(studyTitle(old.study))}</Notice>
      )}
      <StudyNote studies={[asked.study]} />
      {isGone && <Notice tone="warn">{text.figureIsGone(text.inWords(before!))}</Notice>}
      <div class="row">
        <Select
          name="look"
          label={text.rows}
          value={look}
          choices={[
            [RESULTS, text.newResults],
            ...figures.map((name): Choice => [name, labels[name]]),
            [WHOLE, text.wholeAnswer],
          ]}
          onChange={setLook}
        />
        {column && (
          <>
            <Select
              name="comparison"
              label={text.comparison}
              value={kept?.comparison}
              choices={Object.entries(text.comparisons)}
            />
            <Input
              name="threshold"
              type="number"
              label={text.threshold}
              value={column === kept?.column ? kept.threshold : ""}
              required
            />
          </>
        )}
        {look !== WHOLE &&
          needsUnit(asked, outputs, { column }) &&
          (units.length ? (
            <Select name="unit" label={text.unit} value={unit} choices={unique([...units, ...(unit ? [unit] : [])])} />
          ) : (
            <Input name="unit" label={text.unit} value={unit} required />
          ))}
      </div>
      {look === RESULTS && <small class="muted">{text.newResultsNote}</small>}
      {column && <Checkbox name="once" label={text.once} on={kept?.column ? kept.once : true} />}
      <NoMail />
      <Input name="notify" label={text.notify} value={old?.notify?.join(", ")} />
      <Input name="file" label={text.file} value={old?.file} />
      <small class="muted">{text.note}</small>
      <PatientNotice />
    </>
  );
}
