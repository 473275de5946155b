import { firstDashboard } from "../api/dashboard";
import { read, readAll, v1 } from "../api/http";
import { can, manages, onlyInStudies } from "../api/me";
import { isStudyCount } from "../api/names";
import type { Delivery, Table } from "../api/types";
import { takesDeliveries } from "../charts/attendance";
import { isLoadable } from "../deliveries/destinations";
import { deliveryColumns, DeliveryHistory } from "../deliveries/history";
import { formatBytes, formatCount, formatTime } from "../lib/format";
import { useList, useLoad, useTables } from "../state/load";
import { linkTo, navigate, route, setParams } from "../state/route";
import { attachedText } from "../text/attached";
import { deliveryText } from "../text/deliveries";
import { t } from "../text/en";
import { optOutText } from "../text/optout";
import { databaseText, tableText } from "../text/tables";
import { storageText } from "../text/storage";
import { Action } from "../widgets/form";
import { HospitalInput } from "../widgets/hospital";
import { Card, NoTables, Page, Tabs } from "../widgets/layout";
import { List, ListCard } from "../widgets/list";
import { Await, Badge } from "../widgets/notice";
import { Attached } from "./attached";
import { Checks } from "./checks";
import { Expectations } from "./expectations";
import { Key } from "./key";
import { Mappings } from "./mappings";
import { OptOutPage } from "./optout";
import { SimilarNumbers } from "./similar";
import { Patients } from "./patients";
import { Storage } from "./storage";
import { Template } from "./template";
import { Undoable } from "./undo";

export function TablesScreen() {
  const { table } = route.value.params;
  return table ? <TableDetails key={table} name={table} /> : <AllTables />;
}

function AllTables() {
  const all = useTables();
  const optOuts = all.data?.find((table) => table.opt_out_list);
  return (
    <Page
      title={t.shell.tables}
      actions={
        can("manage") && (
          <>
            {optOuts && manages(optOuts) && (
              <a class="button" href={linkTo("tables", { table: optOuts.name })}>
                {optOutText.title}
              </a>
            )}
            <a class="button primary" href={linkTo("new-table")}>
              {tableText.newTable}
            </a>
          </>
        )
      }
      menu={
        can("manage") && (
          <a class="button" href={linkTo("databases")}>
            {databaseText.title}
          </a>
        )
      }
    >
      <Await value={all}>
        {(tables) =>
          !tables.length ? (
            <NoTables />
          ) : (
            <>
              <Held tables={tables.map(({ name }) => name)} />
              {optOuts && optOuts.rows > 0 && can("manage") && <SimilarNumbers list={optOuts} done={all.reload} />}
              <Card title={tableText.allTables}>
                <List
                  label={tableText.allTables}
                  items={tables.filter((table) => !isStudyCount(table))}
                  columns={[
                    [tableText.name, ({ name }) => <a href={linkTo("tables", { table: name })}>{name}</a>],
                    [tableText.columns, (table) => table.columns.length],
                    [deliveryText.rows, (table) => (table.partial ? tableText.partlyHidden : formatCount(table.rows))],
                    [tableText.size, (table) => !table.partial && formatBytes(table.bytes)],
                  ]}
                />
              </Card>
            </>
          )
        }
      </Await>
      {can("manage", "delete") && <Undoable reload={all.reload} />}
    </Page>
  );
}

function Held({ tables }: { tables: string[] }) {
  const heldIn = (table: string) => readAll<Delivery>(v1`/tables/${table}/deliveries`, { state: "held" });
  const held = useLoad(async () => (await Promise.all(tables.map(heldIn))).flat(), tables);
  if (held.data?.length === 0) return null;
  return (
    <ListCard
      label={tableText.waitingForApproval}
      value={held}
      columns={[[deliveryText.table, (d) => d.table], ...deliveryColumns]}
      actions={(d) => (
        <a class="button" href={linkTo("receipt", { id: d.delivery_id })}>
          {tableText.review}
        </a>
      )}
    />
  );
}

/** A study's member manages the study's own tables, and only reads the platform's. */
const keeps = (table: Table) => manages(table) || (can("approve") && !onlyInStudies("approve"));

function TableDetails({ name }: { name: string }) {
  const value = useLoad(() => read<Table>(v1`/tables/${name}`), [name]);
  if (value.data?.opt_out_list && manages(value.data) && !route.value.params.tab) {
    return <OptOutPage list={value.data} changed={value.reload} />;
  }
  return (
    <Page
      title={name}
      actions={
        value.data && (
          <>
            {value.data && !value.data.reference && keeps(value.data) && (
              <a class="button" href={linkTo("tests", { table: name })}>
                {tableText.testsAndUnits}
              </a>
            )}
            {value.data && isLoadable(value.data) && !value.data.attached && (
              <a class="button primary" href={linkTo("send", { table: name })}>
                {t.shell.sendAFile}
              </a>
            )}
          </>
        )
      }
      menu={
        value.data &&
        can("select") && (
          <>
            <a class="button" href={linkTo("ask", { table: name })}>
              {t.ask.askAQuestion}
            </a>
            {value.data?.measure && (
              <Action run={() => firstDashboard(name).then(({ name }) => navigate(linkTo("dashboard", { name })))}>
                {tableText.makeDashboard}
              </Action>
            )}
          </>
        )
      }
    >
      <Await value={value}>
        {(table) => (
          <Tabs
            label={deliveryText.table}
            tabs={[
              !!table.attached && ["files", attachedText.title, <Attached table={table} reload={value.reload} />],
              ["template", tableText.template, <Template table={table} reload={value.reload} />],
              manages(table) &&
                !table.opt_out_list && [
                  "patients",
                  tableText.patients,
                  <>
                    <Patients table={table} reload={value.reload} />
                    {takesDeliveries(table) && <Key table={table} reload={value.reload} />}
                  </>,
                ],
              keeps(table) && ["mappings", tableText.mappings, <Mappings table={table} />],
              !table.reference && keeps(table) && ["checks", tableText.checks, <Checks table={name} />],
              !table.reference && keeps(table) && ["expected", tableText.expectedFiles, <Expectations table={name} />],
              [
                "history",
                tableText.history,
                <>
                  {!table.reference && (
                    <div class="row">
                      <HospitalInput
                        label={deliveryText.hospital}
                        value={route.value.params.source}
                        onChange={(source) => setParams({ source })}
                      />
                    </div>
                  )}
                  <DeliveryHistory table={name} source={route.value.params.source} />
                  {!table.partial && <Changes table={name} />}
                </>,
              ],
              !table.partial && !table.attached && ["storage", storageText.title, <Storage table={table} />],
            ]}
          />
        )}
      </Await>
    </Page>
  );
}

function Changes({ table }: { table: string }) {
  const changes = useList<{ at: string; by: string; statement: string; rows: number; state: string }>(
    v1`/tables/${table}/changes`,
  );
  return (
    <ListCard
      label={tableText.changesToRows}
      empty={tableText.noChanges}
      value={changes}
      columns={[
        [tableText.when, (c) => formatTime(c.at)],
        [tableText.who, (c) => c.by],
        [tableText.statement, (c) => <code>{c.statement}</code>],
        [deliveryText.rows, (c) => formatCount(c.rows)],
        [deliveryText.status, (c) => (c.state === "live" ? tableText.inEffect : <Badge state={c.state} />)],
      ]}
    />
  );
}
