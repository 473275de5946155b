import { useState } from "preact/hooks";
import { readLoadedMonths, refreshHospitals } from "../api/hospitals";
import { orMissing, v1 } from "../api/http";
import type { Version } from "../api/version";
import { formatDay } from "../lib/format";
import { splitList } from "../lib/lists";
import { MonthPicker } from "../send/screen";
import { useLoad } from "../state/load";
import { linkTo } from "../state/route";
import { tableText } from "../text/tables";
import { expectationText } from "../text/hospitals";
import { Checkbox, Editing, Form, Input, type Values } from "../widgets/form";
import { HospitalsInput } from "../widgets/hospital";
import { Card } from "../widgets/layout";
import { Await } from "../widgets/notice";
import { putSettings } from "./checks";

interface Expectation {
  sources: string[];
  all_sources?: boolean;
  periods: { from: string; to?: string };
  due_day: number;
  history_before?: string;
}

export function Expectations({ table }: { table: string }) {
  return (
    <Card
      title={tableText.expectedTitle}
      actions={<a href={linkTo("hospitals", { table })}>{expectationText.openGrid}</a>}
    >
      <Await value={useLoad(() => Promise.all([refreshHospitals(), readLoadedMonths(table)]), [table])}>
        {([hospitals, months]) => (
          <Editing<Expectation | null> optional path={v1`/tables/${table}/expectations`}>
            {(version, reload) => (
              <ExpectationForm version={version} reload={reload} listed={hospitals.length > 0} earliest={months[0]} />
            )}
          </Editing>
        )}
      </Await>
    </Card>
  );
}

function ExpectationForm(props: {
  version: Version<Expectation | null>;
  reload(): void;
  listed: boolean;
  earliest?: string;
}) {
  const { version, reload, listed, earliest } = props;
  const now = version.stored;
  const [picked, setPicked] = useState("");
  const [ticked, setTicked] = useState<boolean>();
  const [history, setHistory] = useState<boolean | undefined>(!now && earliest ? true : undefined);
  const imported = history ?? !!now?.history_before;
  const from = picked || now?.periods.from || earliest || new Date().toISOString().slice(0, 7);
  const everybody = ticked ?? (now ? !!now.all_sources : listed);

  async function save(values: Values) {
    const sources = splitList(values.sources);
    const periods = { ...now?.periods, from };
    const history_before = history ? new Date().toISOString() : imported ? now?.history_before : undefined;
    const expected = { sources, all_sources: everybody, periods, due_day: Number(values.due), history_before };
    if (everybody || sources.length) await putSettings(version, expected);
    else await version.write(undefined, { method: "DELETE" }).catch(orMissing);
  }

  return (
    <Form verb={tableText.save} action={save} reload={reload}>
      {(listed || everybody) && <Checkbox label={expectationText.everyHospital} on={everybody} onChange={setTicked} />}
      {!everybody && <HospitalsInput name="sources" label={tableText.hospitals} values={now?.sources} />}
      <div class="row">
        <MonthPicker label={tableText.firstMonth} value={from} onChange={setPicked} />
        <Input
          name="due"
          type="number"
          min={1}
          max={3660}
          required
          label={tableText.due}
          value={String(now?.due_day ?? 10)}
        />
      </div>
      <Checkbox
        label={expectationText.history(history || !now?.history_before ? undefined : formatDay(now.history_before))}
        on={imported}
        onChange={setHistory}
      />
      {listed && <small class="muted">{expectationText.bounds}</small>}
    </Form>
  );
}
