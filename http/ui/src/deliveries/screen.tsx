import { Upload } from "lucide";
import { hospitalChoice, hospitalLabel } from "../api/hospitals";
import { readAll, v1 } from "../api/http";
import { loadableSources } from "../api/me";
import type { Delivery, Job, Table } from "../api/types";
import { useList, useLoad } from "../state/load";
import { linkTo, navigate, route, setParams } from "../state/route";
import { recall } from "../state/storage";
import { deliveryText } from "../text/deliveries";
import { t } from "../text/en";
import { Select } from "../widgets/form";
import { Icon } from "../widgets/icon";
import { NoTables, Page } from "../widgets/layout";
import { Await, Failure, Notice } from "../widgets/notice";
import { Calendar, type Slot } from "./calendar";
import { Contacts } from "./contacts";
import { useDestinations } from "./destinations";
import { Expected } from "./expected";
import { DeliveryHistory } from "./history";

const REFRESH_MS = 5000;

/** Reports whether a load only checks a file. */
export const isCheck = ({ subject }: Job) => subject?.rehearse === "1";

export function DeliveriesScreen() {
  return (
    <Await value={useDestinations()}>
      {(all) => {
        const names = all.filter(({ reference }) => !reference).map(({ name }) => name);
        const table = route.value.params.table ?? names[0] ?? all[0]?.name;
        if (all.some(({ name, reference }) => reference && name === table)) return <Versions table={table} />;
        if (!names.length)
          return (
            <Page title={deliveryText.welcomeToAssay}>
              <NoTables />
            </Page>
          );
        const definition = all.find(({ name }) => name === table);
        const own = loadableSources(definition ?? { name: table });
        return <Overview tables={names} table={table} own={own} definition={definition} />;
      }}
    </Await>
  );
}

/** A reference table has no calendar. */
function Versions({ table }: { table: string }) {
  return (
    <Page
      title={table}
      actions={
        <a class="button primary" href={linkTo("send", { table })}>
          {t.shell.sendAFile}
        </a>
      }
    >
      <DeliveryHistory table={table} />
    </Page>
  );
}

interface OverviewProps {
  tables: string[];
  table: string;
  own: string[] | null;
  definition?: Table;
}

async function readSenders(table: string): Promise<string[]> {
  return (await readAll<{ source: string }>(v1`/tables/${table}/senders`)).map(({ source }) => source);
}

function Overview({ tables, table, own, definition }: OverviewProps) {
  const senders = useLoad(async () => own ?? readSenders(table), [table, own], 12 * REFRESH_MS);
  const sources = own ?? senders.data;
  const source = route.value.params.source ?? sources?.[0] ?? "";
  const known = !!(source || sources); // without a source, the request is for all hospitals
  const all = useLoad(
    async () => (known ? readAll<Slot>(v1`/coverage`, { table, source }) : undefined),
    [table, source, known],
    own ? REFRESH_MS : 6 * REFRESH_MS,
  );
  const jobs = useList<Job>(v1`/jobs`, { state: "RUNNING" }, REFRESH_MS);
  const loading =
    jobs.data?.filter((job) => job.subject?.table === table && job.subject.source === source && !isCheck(job)) ?? [];
  const held = useList<Delivery>(v1`/tables/${table}/deliveries`, { source, state: "held" }, 6 * REFRESH_MS);
  const unfinished = recall("sending", "");

  return (
    <Page
      title={own ? deliveryText.myDeliveries : deliveryText.deliveries}
      about={deliveryText.monthlyFiles(table, own?.length === 1 ? hospitalLabel(source) : undefined)}
      actions={
        <a class="button primary" href={linkTo("send", { table, source })}>
          <Icon of={Upload} />
          {t.shell.sendAFile}
        </a>
      }
    >
      {!own && all.data?.partial && <Notice tone="info">{deliveryText.partialCoverage}</Notice>}
      {unfinished && (
        <Notice tone="info">
          {deliveryText.unfinished} <a href={unfinished}>{deliveryText.continue}</a>
        </Notice>
      )}
      <div class="row">
        {tables.length > 1 && (
          <Select
            label={deliveryText.table}
            value={table}
            choices={tables}
            onChange={(table) => navigate(linkTo("deliveries", { table }))}
          />
        )}
        {source && own?.length !== 1 && (
          <Select
            label={deliveryText.hospital}
            value={source}
            choices={(sources ?? [source]).map(hospitalChoice)}
            onChange={(source) => setParams({ source })}
          />
        )}
      </div>
      <Failure error={senders.error} retry={senders.reload} />
      <Await value={all}>
        {(slots = []) => (
          <>
            <Calendar
              table={table}
              source={source}
              slots={slots.filter((slot) => slot.source === source)}
              held={held.data ?? []}
              loading={loading.map((job) => job.subject?.period)}
            />
            <DeliveryHistory table={table} source={source} refreshMs={REFRESH_MS} />
            {definition && <Expected table={definition} source={source} />}
            {own && source && <Contacts source={source} />}
          </>
        )}
      </Await>
    </Page>
  );
}
