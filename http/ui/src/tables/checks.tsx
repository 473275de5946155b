import { v1 } from "../api/http";
import type { Version } from "../api/version";
import { notify } from "../state/toast";
import { t } from "../text/en";
import { sources } from "../text/sources";
import { Checkbox, EditForm, Input, Select, type Values } from "../widgets/form";
import { Card } from "../widgets/layout";

interface Limits {
  rows_change: number;
  nulls_change: number;
  new_codes: boolean;
  ranges: boolean;
  on_breach: string;
  hold_warnings?: boolean;
}

export const putSettings = (version: Version<unknown>, body: unknown) =>
  version.write(body).then(() => notify(t.tables.saved));

const percent = (share: number) => String(Number((100 * share).toPrecision(12)));

export function Checks({ table }: { table: string }) {
  const path = v1`/tables/${table}/checks`;
  const save = (v: Values, version: Version<Limits>) =>
    putSettings(version, {
      rows_change: Number(v.rows) / 100,
      nulls_change: Number(v.nulls) / 100,
      new_codes: !!v.codes,
      ranges: !!v.ranges,
      on_breach: v.breach,
      hold_warnings: !!v.warnings || undefined,
    });

  return (
    <Card title={t.tables.checksTitle}>
      <EditForm<Limits> verb={t.tables.save} path={path} save={save}>
        {(limits) => (
          <>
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
            <Checkbox name="warnings" label={sources.holdWarnings} on={!!limits.hold_warnings} />
          </>
        )}
      </EditForm>
    </Card>
  );
}
