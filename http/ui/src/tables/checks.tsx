import { call, read, v1 } from "../api/http";
import { useLoad } from "../state/load";
import { notify } from "../state/toast";
import { t } from "../text/en";
import { Checkbox, Form, Input, Select, type Values } from "../widgets/form";
import { Card } from "../widgets/layout";
import { Await } from "../widgets/notice";

interface Limits {
  rows_change: number;
  nulls_change: number;
  new_codes: boolean;
  ranges: boolean;
  on_breach: string;
}

export const putSettings = (path: string, body: unknown) =>
  call("PUT", path, { body }).then(() => notify(t.tables.saved));

const percent = (share: number) => String(Number((100 * share).toPrecision(12)));

export function Checks({ table }: { table: string }) {
  const path = v1`/tables/${table}/checks`;
  const save = (v: Values) =>
    putSettings(path, {
      rows_change: Number(v.rows) / 100,
      nulls_change: Number(v.nulls) / 100,
      new_codes: !!v.codes,
      ranges: !!v.ranges,
      on_breach: v.breach,
    });

  return (
    <Card title={t.tables.checksTitle}>
      <Await value={useLoad(() => read<Limits>(path), [path])}>
        {(limits) => (
          <Form verb={t.tables.save} action={save}>
            <Input name="rows" type="number" required label={t.tables.rowsChange} value={percent(limits.rows_change)} />
            <Input
              name="nulls"
              type="number"
              required
              label={t.tables.nullsChange}
              value={percent(limits.nulls_change)}
            />
            <Checkbox name="codes" label={t.tables.flagNewCodes} on={limits.new_codes} />
            <Checkbox name="ranges" label={t.tables.ranges} on={limits.ranges} />
            <Select
              name="breach"
              label={t.tables.ifACheckFails}
              value={limits.on_breach}
              choices={[
                ["warn", t.tables.loadWithAWarning],
                ["hold", t.tables.holdForApproval],
              ]}
            />
          </Form>
        )}
      </Await>
    </Card>
  );
}
