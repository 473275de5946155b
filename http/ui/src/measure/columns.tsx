import { orMissing, read, v1 } from "../api/http";
import type { Measure, Table } from "../api/types";
import type { Version } from "../api/version";
import { useLoad } from "../state/load";
import { notify } from "../state/toast";
import { ROLES, zoneChoices } from "../tables/roles";
import { measure } from "../text/measure";
import { type Choice, Editing, Form, Select, type Values } from "../widgets/form";
import { Card } from "../widgets/layout";
import { Await, Notice } from "../widgets/notice";

export function Columns({ table, reload }: { table: Table; reload: () => void }) {
  const path = v1`/tables/${table.name}/measure`;
  return (
    <Card title={measure.columnsTitle}>
      <p class="muted">{measure.columnsNote}</p>
      <Editing<Measure | null> optional path={path}>
        {(version, renew) => <RolesForm table={table} path={path} version={version} renew={renew} saved={reload} />}
      </Editing>
    </Card>
  );
}

function RolesForm(props: {
  table: Table;
  path: string;
  version: Version<Measure | null>;
  renew(): void;
  saved(): void;
}) {
  const { table, path } = props;
  const { stored, write } = props.version;
  const value = useLoad(async () => stored ?? (await read<Measure>(`${path}/proposal`).catch(orMissing)), [path]);

  async function save(chosen: Values) {
    await write({ ...stored, ...chosen });
    notify(measure.saved);
    props.saved();
  }

  return (
    <Await value={value}>
      {(columns) => (
        <Form verb={measure.save} action={save} reload={props.renew}>
          {!stored && !table.measure && <Notice tone="info">{columns ? measure.proposed : measure.noProposal}</Notice>}
          <div class="row">
            {ROLES.map(({ role, suits, required }) => {
              const names: Choice[] = table.columns.filter(({ type }) => suits(type)).map(({ name }) => name);
              return (
                <Select
                  name={role}
                  label={measure.roles[role]}
                  value={columns?.[role] ?? ""}
                  choices={required ? names : [["", measure.none], ...names]}
                />
              );
            })}
            <Select
              name="time_zone"
              label={measure.zone}
              value={columns?.time_zone ?? ""}
              choices={columns?.time_zone ? zoneChoices() : [["", measure.noZone], ...zoneChoices()]}
            />
          </div>
          <small class="muted">
            {measure.zoneNote} {table.rows > 0 && measure.zoneLater}
          </small>
        </Form>
      )}
    </Await>
  );
}
