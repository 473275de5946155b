import { hospitalLabel } from "../api/hospitals";
import { call, v1 } from "../api/http";
import { can } from "../api/me";
import type { Version } from "../api/version";
import { formatBytes } from "../lib/format";
import { useList } from "../state/load";
import { t } from "../text/en";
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
  [t.databases.database, (q) => q.database],
  [t.databases.used, (q) => formatBytes(q.used_bytes)],
  [t.databases.retained, (q) => formatBytes(q.retained_bytes)],
  [t.databases.quota, (q) => (q.max_storage_bytes ? formatBytes(q.max_storage_bytes) : t.databases.none)],
];

function LimitField({ bytes }: { bytes?: number }) {
  return <Input name="limit" type="number" label={t.databases.limit} value={bytes ? String(bytes / GB) : ""} />;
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
        verb={t.databases.setQuota}
        title={source ?? database}
        path={v1`/quotas`}
        save={({ limit }, version) => setQuota(source ? { source, limit } : { database, limit }, version)}
      >
        {(all) => (
          <LimitField bytes={all.find((q) => q.database === database && q.source === source)?.max_storage_bytes} />
        )}
      </Edit>
      {!source && database !== "assay" && (
        <Confirm verb={t.tables.delete} title={database} run={() => send("DELETE", v1`/databases/${database}`)}>
          <p>{t.databases.dropping}</p>
        </Confirm>
      )}
    </>
  );
  const addDatabase = (
    <Confirm
      primary
      verb={t.databases.add}
      run={({ name, limit }) => send("POST", v1`/databases`, { name, ...limitOf(limit) })}
    >
      <Input name="name" label={t.tables.name} required />
      <LimitField />
    </Confirm>
  );
  const addSource = (
    <Edit<Quota[]> list verb={t.databases.limitHospital} path={v1`/quotas`} save={setQuota}>
      {() => (
        <>
          <HospitalInput name="source" label={t.deliveries.hospital} required />
          <LimitField />
        </>
      )}
    </Edit>
  );

  return (
    <Page title={t.databases.title}>
      <p class="muted">{t.databases.intro}</p>
      <Await value={quotas}>
        {(all) => (
          <>
            <Card title={t.databases.byDatabase} actions={administers && addDatabase}>
              <List
                label={t.databases.byDatabase}
                items={all.filter((q) => !q.source)}
                columns={storageColumns}
                actions={administers ? actions : undefined}
              />
            </Card>
            <Card title={t.databases.byHospital} actions={administers && addSource}>
              <List
                label={t.databases.byHospital}
                items={all.filter((q) => q.source)}
                columns={[[t.deliveries.hospital, (q) => hospitalLabel(q.source)], ...storageColumns]}
                actions={administers ? actions : undefined}
              />
            </Card>
          </>
        )}
      </Await>
    </Page>
  );
}
