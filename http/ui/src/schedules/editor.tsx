import { useState } from "preact/hooks";
import { v1 } from "../api/http";
import { createNew, createTitled, type Version } from "../api/version";
import { splitAddresses } from "../lib/lists";
import { platformZone } from "../lib/zone";
import { convertsTwice } from "../ask/alert";
import { questionOf } from "../results/asked";
import { useTables } from "../state/load";
import { linkTo, navigate } from "../state/route";
import { t } from "../text/en";
import { reminderText } from "../text/hospitals";
import { alertText, scheduleText } from "../text/schedules";
import { Input, openEditForm, openForm, Select, TextArea, type Values } from "../widgets/form";
import { NoMail, TimingFields } from "../widgets/timing";
import { type Schedule, type Spec, type Trigger, triggerOf, TRIGGERS } from "./schedule";

/** Opens the form for an existing schedule, or for a new one that starts as a draft. */
export function openEditor(saved: () => void, old?: Schedule, draft?: Spec) {
  async function save({ name = old?.name ?? "", notify, retries, days, ...rest }: Values, version?: Version<Schedule>) {
    const remind_days = days
      ?.replaceAll("−", "-")
      .split(/[\s,;]+/)
      .filter(Boolean)
      .map(Number);
    if (remind_days?.some((day) => !Number.isInteger(day))) throw new Error(reminderText.badDays);
    if (convertsTwice(rest.sql, rest.time_zone)) throw new Error(alertText.needsUTC);
    // The question would be another, and so would the columns.
    const { view, once_per, skip_existing, layout } = (rest.sql === version?.stored.sql && version?.stored) || {};
    const body = {
      ...{ view, once_per, skip_existing, layout },
      ...rest,
      remind_days,
      notify: splitAddresses(notify),
      retries: retries ? Number(retries) : undefined,
      paused: version?.stored.paused,
    };
    if (version) await version.write(body);
    else if (name) await createNew(v1`/schedules/${name}`, body);
    else name = await createTitled("schedule", rest.title, body);
    saved();
    navigate(linkTo("schedules", { name }));
  }

  const verb = scheduleText.save;
  if (!old) return openForm(scheduleText.add, verb, <Fields draft={draft} />, save);
  openEditForm<Schedule>(old.title ?? old.name, {
    verb,
    path: v1`/schedules/${old.name}`,
    save,
    children: (stored) => <Fields old={stored} />,
  });
}

function Fields({ old, draft }: { old?: Schedule; draft?: Spec }) {
  const [trigger, setTrigger] = useState(triggerOf(old ?? draft));
  const tables = useTables().data?.map((table) => table.name);
  const zone = old ? old.time_zone : platformZone.value || Intl.DateTimeFormat().resolvedOptions().timeZone;
  const sqlField = trigger !== "remind" && (
    <>
      <TextArea name="sql" label={t.shell.sql} value={(old ?? draft)?.sql} />
      <small class="muted">{scheduleText.sqlNote(scheduleText.parameters[trigger])}</small>
    </>
  );

  return (
    <>
      <Input name="title" label={alertText.titleField} value={old?.title} />
      {!old && <Input name="name" label={scheduleText.givenName} />}
      <Input name="description" label={scheduleText.description} value={old?.description} />
      <Select
        label={scheduleText.when}
        value={trigger}
        choices={TRIGGERS.map((key) => [key, scheduleText.triggers[key]])}
        onChange={(key) => setTrigger(key as Trigger)}
      />
      {trigger === "cron" ? (
        <TimingFields cron={old?.cron} />
      ) : (
        <Input
          key={trigger}
          name={trigger}
          label={scheduleText.table}
          value={(old ?? draft)?.[trigger]}
          suggestions={tables}
          required
        />
      )}
      <Input name="time_zone" label={scheduleText.zone} value={zone} />
      {trigger === "remind" ? (
        <>
          <Input name="days" label={reminderText.days} value={(old?.remind_days ?? [-3, 1]).join(", ")} required />
          <small class="muted">{reminderText.note}</small>
        </>
      ) : (
        <>
          {old && questionOf(old) ? (
            <details>
              <summary>{alertText.editSQL}</summary>
              <p class="muted">{alertText.losesQuestion}</p>
              {sqlField}
            </details>
          ) : (
            sqlField
          )}
          <Input name="file" label={scheduleText.fileField} value={old?.file} />
        </>
      )}
      <NoMail />
      <Input
        name="notify"
        label={trigger === "remind" ? reminderText.notify : scheduleText.notifyField}
        value={old?.notify?.join(", ")}
      />
      <div class="row">
        <Input name="database" label={scheduleText.database} value={old?.database} />
        <Input name="retries" type="number" min={0} label={scheduleText.retries} value={old?.retries?.toString()} />
      </div>
    </>
  );
}
