import { Download } from "lucide";
import { useMemo } from "preact/hooks";
import { queryString, read, v1 } from "../api/http";
import { manages } from "../api/me";
import type { Table } from "../api/types";
import { takesDeliveries } from "../charts/attendance";
import { formatCount } from "../lib/format";
import { openEditor } from "../schedules/editor";
import { useLoad, useTables } from "../state/load";
import { linkTo, linkWith, navigate, redirect, route, setParams } from "../state/route";
import { adoptStyles } from "../state/style";
import { deliveryText } from "../text/deliveries";
import { t } from "../text/en";
import { hospitalText as words } from "../text/hospitals";
import { Action, Input, Select } from "../widgets/form";
import { Icon } from "../widgets/icon";
import { NoTables, Page, Tabs } from "../widgets/layout";
import { Await, Notice } from "../widgets/notice";
import { Menu } from "../widgets/popover";
import { exportParams, type Filter, type Grid, matches, type Order, passes, sorted } from "./cells";
import { Legend, MonthGrid } from "./grid";
import { HospitalList } from "./list";
import css from "../style/hospitals.css" with { type: "text" };

adoptStyles(css);

const REFRESH_MS = 30_000;

export function HospitalsScreen() {
  return (
    <Await value={useTables()}>
      {(all) => {
        const tables = all.filter(takesDeliveries);
        return (
          <Page title={all.length ? words.title : deliveryText.welcomeToAssay}>
            <Tabs
              label={words.title}
              tabs={[
                ["grid", words.gridTab, tables.length ? <FirstTable tables={tables} /> : <NoTables />],
                ["list", words.listTab, <HospitalList />],
              ]}
            />
          </Page>
        );
      }}
    </Await>
  );
}

/** Unless the URL names a table, starts on one that expects files. Coverage lists only those. */
function FirstTable({ tables }: { tables: Table[] }) {
  const named = route.value.params.table;
  const name = useLoad(async () => {
    if (named || tables.length === 1) return named ?? tables[0].name;
    const { items } = await read<{ items: { table: string }[] }>(v1`/coverage`, { limit: 1 });
    return items[0]?.table ?? tables.toSorted((a, b) => b.deliveries - a.deliveries)[0].name;
  }, [named]);
  return <Await value={name}>{(table) => <Overview tables={tables} table={table} />}</Await>;
}

function choiceIn<T extends object>(choices: T, value = ""): keyof T {
  return (Object.hasOwn(choices, value) ? value : Object.keys(choices)[0]) as keyof T;
}

function Overview({ tables, table }: { tables: Table[]; table: string }) {
  const { q: search = "", show, sort } = route.value.params;
  const filter = choiceIn(words.filters, show);
  const order = choiceIn(words.orders, sort);
  const grid = useLoad(() => read<Grid>(v1`/tables/${table}/grid`), [table], REFRESH_MS);
  const managed = manages(tables.find(({ name }) => name === table) ?? { name: table });
  const expectations = linkTo("tables", { table, tab: "expected" });

  return (
    <>
      <div class="row months-tools">
        <div class="row">
          {tables.length > 1 && (
            <Select
              label={deliveryText.table}
              value={table}
              choices={tables.map(({ name }) => name)}
              onChange={(table) => navigate(linkTo("hospitals", { table }))}
            />
          )}
          <Input label={words.search} value={search} onInput={(q) => redirect(linkWith({ q }))} />
          <Select
            label={words.sortBy}
            value={order}
            choices={Object.entries(words.orders)}
            onChange={(sort) => setParams({ sort })}
          />
        </div>
        <div class="row no-print">
          <a
            class="button"
            download
            href={v1`/tables/${table}/grid.csv` + queryString(exportParams(filter, search, order))}
          >
            <Icon of={Download} />
            {words.export}
          </a>
          <Menu label={t.widgets.moreActions}>
            {managed && (
              <a class="button" href={expectations}>
                {words.expectations}
              </a>
            )}
            {managed && grid.data?.expects && (
              <Action run={() => openEditor(() => {}, undefined, { remind: table })}>{words.reminders}</Action>
            )}
          </Menu>
        </div>
      </div>
      <Await value={grid}>
        {(data) => (
          <>
            {!data.expects && (
              <Notice tone="info">
                {words.expectsNothing} {managed && <a href={expectations}>{words.setExpectations}</a>}
              </Notice>
            )}
            <Rows grid={data} filter={filter} order={order} search={search} />
          </>
        )}
      </Await>
    </>
  );
}

function Rows({ grid, filter, order, search }: { grid: Grid; filter: Filter; order: Order; search: string }) {
  const inOrder = useMemo(() => sorted(grid.sources, order), [grid, order]);
  const found = inOrder.filter((row) => matches(row, search));
  const rows = found.filter((row) => passes(row, filter));
  if (!grid.sources.length || !grid.periods.length) return <p class="muted">{words.nothingYet}</p>;

  return (
    <section class="card stack">
      <nav class="months-filters" aria-label={words.show}>
        {(Object.keys(words.filters) as Filter[]).map((show) => (
          <a href={linkWith({ show })} aria-current={show === filter}>
            {words.filters[show]} <b>{formatCount(found.filter((row) => passes(row, show)).length)}</b>
          </a>
        ))}
      </nav>
      <Legend />
      {rows.length ? (
        <MonthGrid key={[filter, order, search].join()} table={grid.table} periods={grid.periods} rows={rows} />
      ) : (
        <p class="muted">{words.noMatch}</p>
      )}
      <small class="muted">
        <span role="status">{words.shown(rows.length, grid.sources.length)}</span>. {words.keys}
      </small>
    </section>
  );
}
