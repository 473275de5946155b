import { v1 } from "../api/http";
import { type Platform, readPlatform } from "../api/platform";
import type { Version } from "../api/version";
import { timeZones } from "../lib/zone";
import { notify } from "../state/toast";
import { measure } from "../text/measure";
import { EditForm, Select, type Values } from "../widgets/form";
import { Card } from "../widgets/layout";

async function save(values: Values, { stored, write }: Version<Platform>) {
  await write({ ...stored, ...values });
  await readPlatform();
  notify(measure.zoneSaved);
}

export function PlatformZone() {
  return (
    <Card title={measure.zoneOfPlatform}>
      <EditForm<Platform> path={v1`/platform`} verb={measure.save} save={save}>
        {({ time_zone }) => (
          <>
            <div class="row">
              <Select name="time_zone" label={measure.zone} value={time_zone || "UTC"} choices={timeZones()} />
            </div>
            <small class="muted">
              {measure.platformNote} {measure.zoneLater}
            </small>
          </>
        )}
      </EditForm>
    </Card>
  );
}
