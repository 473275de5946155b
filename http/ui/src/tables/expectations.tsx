import { useState } from "preact/hooks";
import { call, orMissing, read, v1 } from "../api/http";
import type { Slot } from "../deliveries/calendar";
import { formatPeriod } from "../lib/format";
import { splitList } from "../lib/lists";
import { MonthPicker } from "../send/screen";
import { useList, useLoad } from "../state/load";
import { t } from "../text/en";
import { Form, Input, type Values } from "../widgets/form";
import { Card } from "../widgets/layout";
import { ListCard } from "../widgets/list";
import { Await } from "../widgets/notice";
import { putSettings } from "./checks";

interface Expectation {
  sources: string[];
  periods: { from: string; to?: string };
  due_day: number;
}

export function Expectations({ table }: { table: string }) {
  const path = v1`/tables/${table}/expectations`;
  const stored = useLoad(() => read<Expectation>(path).catch(orMissing), [path]);
  const missing = useList<Slot>(v1`/coverage`, { table, state: "missing" });
  const [picked, setPicked] = useState("");
  const from = picked || stored.data?.periods.from || new Date().toISOString().slice(0, 7);

  async function save(values: Values) {
    const sources = splitList(values.sources);
    if (sources.length)
      await putSettings(path, { sources, periods: { ...stored.data?.periods, from }, due_day: Number(values.due) });
    else await call("DELETE", path).catch(orMissing);
    missing.reload();
  }

  return (
    <>
      <Card title={t.tables.expectedTitle}>
        <Await value={stored}>
          {(now) => (
            <Form verb={t.tables.save} action={save}>
              <Input name="sources" label={t.tables.hospitals} value={now?.sources.join(", ")} />
              <div class="row">
                <MonthPicker label={t.tables.firstMonth} value={from} onChange={setPicked} />
                <Input name="due" type="number" required label={t.tables.due} value={String(now?.due_day ?? 10)} />
              </div>
            </Form>
          )}
        </Await>
      </Card>
      <ListCard
        label={t.tables.overdue}
        value={missing}
        empty={t.tables.nothingIsOverdue}
        columns={[
          [t.deliveries.hospital, (s) => s.source],
          [t.send.month, (s) => formatPeriod(s.period)],
        ]}
      />
    </>
  );
}
