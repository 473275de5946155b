import { hospitalLabel } from "../api/hospitals";
import { call, v1 } from "../api/http";
import { can } from "../api/me";
import type { Version } from "../api/version";
import { formatBytes } from "../lib/format";
import { useList } from "../state/load";
import { deliveryText } from "../text/deliveries";
import { databaseText, tableText } from "../text/tables";
import { Confirm, Edit, Input, type Values } from "../widgets/form";
import { HospitalInput } from "../widgets/hospital";
import { Card, Page } from "../widgets/layout";
import { List, type ListColumn } from "../widgets/list";
import { Await } from "../widgets/notice";

interface Quota {
  database: string;
  source?: string;
  max_storage_bytes: number;
  used_bytes: number;
  retained_bytes: number;
}

const GB = 1e9;
const limitOf = (gigabytes: string) => ({ max_storage_bytes: Math.round(Number(gigabytes) * GB) });

const storageColumns: ListColumn<Quota>[] = [
  [databaseText.database, (q) => q.database],
  [databaseText.used, (q) => formatBytes(q.used_bytes)],
  [databaseText.retained, (q) => formatBytes(q.retained_bytes)],
  [databaseText.quota, (q) => (q.max_storage_bytes ? formatBytes(q.max_storage_bytes) : databaseText.none)],
];

function LimitField({ bytes }: { bytes?: number }) {
  return (
    <Input
      name="limit"
      type="number"
      min={0}
      fractions
      label={databaseText.limit}
      value={bytes ? String(bytes / GB) : ""}
    />
  );
}

export function DatabasesScreen() {
  const quotas = useList<Quota>(v1`/quotas`);
  const administers = can("administer");
  const send = (method: string, path: string, body?: object) => call(method, path, { body }).then(quotas.reload);
  const setQuota = ({ limit, ...of }: Values, { write }: Version<Quota[]>) =>
    write({ ...of, ...limitOf(limit) }).then(quotas.reload);

  const actions = ({ database, source }: Quota) => (
    <>
      <Edit<Quota[]>
        list
        verb={databaseText.setQuota}
        title={source ?? database}
        path={v1`/quotas`}
        save={({ limit }, version) => setQuota(source ? { source, limit } : { database, limit }, version)}
      >
        {(all) => (
          <LimitField bytes={all.find((q) => q.database === database && q.source === source)?.max_storage_bytes} />
        )}
      </Edit>
      {!source && database !== "assay" && (
        <Confirm verb={tableText.delete} title={database} run={() => send("DELETE", v1`/databases/${database}`)}>
          <p>{databaseText.dropping}</p>
        </Confirm>
      )}
    </>
  );
  const addDatabase = (
    <Confirm
      primary
      verb={databaseText.add}
      run={({ name, limit }) => send("POST", v1`/databases`, { name, ...limitOf(limit) })}
    >
      <Input name="name" label={tableText.name} required />
      <LimitField />
    </Confirm>
  );
  const addSource = (
    <Edit<Quota[]> list verb={databaseText.limitHospital} path={v1`/quotas`} save={setQuota}>
      {() => (
        <>
          <HospitalInput name="source" label={deliveryText.hospital} required />
          <LimitField />
        </>
      )}
    </Edit>
  );

  return (
    <Page title={databaseText.title} about={databaseText.intro}>
      <Await value={quotas}>
        {(all) => (
          <>
            <Card title={databaseText.byDatabase} actions={administers && addDatabase}>
              <List
                label={databaseText.byDatabase}
                items={all.filter((q) => !q.source)}
                columns={storageColumns}
                menu={administers ? actions : undefined}
              />
            </Card>
            <Card title={databaseText.byHospital} actions={administers && addSource}>
              <List
                label={databaseText.byHospital}
                items={all.filter((q) => q.source)}
                empty={databaseText.noHospitalLimited}
                columns={[[deliveryText.hospital, (q) => hospitalLabel(q.source)], ...storageColumns]}
                menu={administers ? actions : undefined}
              />
            </Card>
          </>
        )}
      </Await>
    </Page>
  );
}
