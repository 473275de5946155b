import { hospitalChoice, knownHospitals } from "../api/hospitals";
import { call, problemOf, read, v1 } from "../api/http";
import { loadableSources, manages } from "../api/me";
import type { Table } from "../api/types";
import { withUnit } from "../charts/labels";
import { formatCount, formatPeriod, withName } from "../lib/format";
import { signAt } from "../lib/signs";
import { constantSQL, DownloadQuery } from "../results/download";
import { useLoad, useTables } from "../state/load";
import { route, setParams } from "../state/route";
import { deliveryText } from "../text/deliveries";
import { t } from "../text/en";
import { cohortText, dictionaryText, peersText as text, studyText } from "../text/research";
import { Action, Confirm, Select } from "../widgets/form";
import { Card, Page } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await, Failure } from "../widgets/notice";
import { testLabel, usePatientTables } from "./api";
import { Position, Trend } from "./marks";
import { type Compared, standingOf } from "./standing";

const TREND_PERIODS = 12;
const MAX_NAMED = 3;

interface Report {
  period?: string;
  periods?: string[];
  source?: string;
  cells: Compared[];
}

export function PeersScreen() {
  const tables = useTables();
  const compared = tables.data?.filter(({ measure, subject }) => measure && subject) ?? [];
  const table = compared.find(({ name }) => name === route.value.params.table) ?? compared.at(0);
  return (
    <Page title={t.shell.peers} about={text.intro}>
      {compared.length > 1 && (
        <Select
          label={deliveryText.table}
          value={table?.name}
          choices={compared.map(({ name }) => name)}
          onChange={(table) => setParams({ table, period: "" })}
        />
      )}
      <Await value={tables}>{() => (table ? <Comparison {...table} /> : <p class="muted">{text.none}</p>)}</Await>
    </Page>
  );
}

const orOff = (error: unknown) => (problemOf(error).code === "no-comparison" ? null : Promise.reject(error));

function Comparison(table: Table) {
  const sources = loadableSources(table) ?? knownHospitals.value.map(({ source }) => source);
  const { source = sources[0], period } = route.value.params;
  const path = v1`/tables/${table.name}/comparison`;
  const report = useLoad(() => read<Report>(path, { source, period }).catch(orOff), [path, source, period]);
  const toggle = report.data ? (
    <Action run={() => call("DELETE", path).then(report.reload)}>{text.switchOff}</Action>
  ) : (
    <Confirm primary verb={text.switchOn} run={() => call("PUT", path).then(report.reload)}>
      {text.onNote}
    </Confirm>
  );

  const offered = manages(table) && report.data !== undefined;

  const figures = (data: Report) => (
    <>
      {data.periods && (
        <div class="row">
          <Select
            label={studyText.hospital}
            value={source}
            choices={sources.map(hospitalChoice)}
            onChange={(source) => setParams({ source })}
          />
          <Select
            label={text.month}
            value={data.period ?? period}
            choices={data.periods.map((each) => [each, formatPeriod(each)])}
            onChange={(period) => setParams({ period })}
          />
        </div>
      )}
      {data.cells.length ? <Figures table={table} report={data} /> : <p class="muted">{text.none}</p>}
    </>
  );
  return (
    <Card title={table.name} actions={offered && !report.data && toggle} menu={offered && report.data && toggle}>
      <Await value={report}>{(data) => (data ? figures(data) : <p class="muted">{text.off}</p>)}</Await>
    </Card>
  );
}

const keyOf = ({ figure, test, unit }: Compared) => JSON.stringify([figure, test, unit]);
const unitOf = ({ figure, unit = "" }: Compared) => (figure === "median" ? unit : "%");
const signed = (value: number, sign?: string) => signAt([sign || null], 0) + value;

function Own({ cell }: { cell: Compared }) {
  if (cell.own === undefined) return <span class="muted">{text.tooFew}</span>;
  const standing = standingOf(cell);
  return (
    <div>
      <strong>{withUnit(signed(cell.own, cell.own_sign), { unit: unitOf(cell), percent: false })}</strong>{" "}
      {standing && <span class="badge info">{text.standing[standing]}</span>}
    </div>
  );
}

function quartilesInWords({ quartiles, signs }: Compared) {
  const [lower, median, upper] = quartiles.map((value, i) => signed(value, signs?.[i]));
  return `${median} (${lower} – ${upper})`;
}

function Figures({ table, report }: { table: Table; report: Report }) {
  const { source, period = "", periods = [], cells } = report;
  const entry = usePatientTables().data?.find((each) => each.table === table.name);
  const nameOf = ({ test = "", name }: Compared) => (name ? withName(test, name) : testLabel(test, entry));

  // Each report reads one delivery of this hospital, and the page does not wait for them.
  const history = useLoad(
    async (abort) => {
      const reports = [];
      for (const earlier of periods.filter((each) => each < period).slice(1 - TREND_PERIODS)) {
        reports.push(
          await call<Report>("GET", v1`/tables/${table.name}/comparison`, {
            params: { source, period: earlier },
            abort,
          }),
        );
      }
      return [...reports, report].map(({ cells }) => new Map(cells.map((cell) => [keyOf(cell), cell])));
    },
    [table.name, source, period],
  );

  const apart = cells.filter(standingOf);
  const inWords = (cell: Compared) =>
    [nameOf(cell), text.figures[cell.figure].toLowerCase()].filter(Boolean).join(", ");
  const headings = [
    dictionaryText.test,
    text.figure,
    cohortText.unit,
    studyText.patients,
    text.standsApart,
    ...[text.own, ...text.quartiles].flatMap((heading) => [text.sign(heading), heading]),
  ];
  const rows = cells.map((cell) => [
    nameOf(cell),
    text.figures[cell.figure],
    unitOf(cell),
    cell.patients,
    standingOf(cell),
    cell.own_sign,
    cell.own,
    ...cell.quartiles.flatMap((value, i) => [cell.signs?.[i] || null, value]),
  ]);

  return (
    <>
      <div class="row spread middle" aria-busy={(!history.data && !history.error) || undefined}>
        <strong>
          {source &&
            text.summary(
              apart.length,
              cells.filter(({ own }) => own !== undefined).length,
              apart.length > MAX_NAMED ? [] : apart.map(inWords),
            )}
        </strong>
        <DownloadQuery
          label={studyText.download}
          name={`${t.shell.peers} ${source ?? ""} ${period}`}
          sql={constantSQL(headings, rows)}
        />
      </div>
      <small class="muted">{text.legend}</small>
      <Failure error={history.error} retry={history.reload} />
      <List
        label={t.shell.peers}
        items={[...apart, ...cells.filter((cell) => !apart.includes(cell))]}
        columns={[
          [dictionaryText.test, nameOf],
          [text.figure, ({ figure }) => text.figures[figure]],
          [text.own, (cell) => source && <Own cell={cell} />],
          [studyText.patients, ({ patients }) => patients && formatCount(patients)],
          [text.position, (cell) => <Position cell={cell} />],
          [text.middleHalf, quartilesInWords],
          [
            text.trend,
            (cell) => (
              <div class="trend">
                {history.data && <Trend cells={history.data.map((each) => each.get(keyOf(cell)))} />}
              </div>
            ),
          ],
        ]}
      />
    </>
  );
}
