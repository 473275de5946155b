import { v1 } from "../api/http";
import type { Version } from "../api/version";
import { notify } from "../state/toast";
import { tableText } from "../text/tables";
import { Checkbox, EditForm, Input, type Values } from "../widgets/form";
import { Card } from "../widgets/layout";

interface Limits {
  rows_change?: number;
  nulls_change?: number;
  new_codes?: boolean;
  ranges?: boolean;
}

export const putSettings = (version: Version<unknown>, body: unknown) =>
  version.write(body).then(() => notify(tableText.saved));

const percent = (share?: number) => (share === undefined ? "" : String(Number((100 * share).toPrecision(12))));

export function Checks({ table }: { table: string }) {
  const path = v1`/tables/${table}/checks`;
  const save = (v: Values, version: Version<Limits>) =>
    putSettings(version, {
      rows_change: v.rows ? Number(v.rows) / 100 : undefined,
      nulls_change: Number(v.nulls) / 100,
      new_codes: !!v.codes,
      ranges: !!v.ranges,
    });

  return (
    <Card title={tableText.checksTitle}>
      <p>{tableText.checksLead}</p>
      <EditForm<Limits> verb={tableText.save} path={path} save={save}>
        {(limits) => (
          <>
            <Input
              name="rows"
              type="number"
              min={0}
              fractions
              label={tableText.rowsChange}
              value={percent(limits.rows_change)}
            />
            <Input
              name="nulls"
              type="number"
              min={0}
              fractions
              label={tableText.nullsChange}
              value={percent(limits.nulls_change)}
            />
            <Checkbox name="codes" label={tableText.flagNewCodes} on={!!limits.new_codes} />
            <Checkbox name="ranges" label={tableText.ranges} on={!!limits.ranges} />
          </>
        )}
      </EditForm>
    </Card>
  );
}
