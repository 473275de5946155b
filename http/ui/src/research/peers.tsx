import { hospitalChoice, knownHospitals } from "../api/hospitals";
import { call, problemOf, read, v1 } from "../api/http";
import { loadableSources, manages } from "../api/me";
import type { Table } from "../api/types";
import { formatPeriod, withName } from "../lib/format";
import { useLoad, useTables } from "../state/load";
import { route, setParams } from "../state/route";
import { t } from "../text/en";
import { dictionaryText, peersText as text, studyText } from "../text/research";
import { Action, Confirm, Select } from "../widgets/form";
import { Card, Page } from "../widgets/layout";
import { List, type ListColumn } from "../widgets/list";
import { Await } from "../widgets/notice";

interface Cell {
  figure: keyof typeof text.figures;
  test?: string;
  name?: string;
  unit?: string;
  quartiles: number[];
  own?: number;
}

interface Report {
  period?: string;
  periods?: string[];
  source?: string;
  cells: Cell[];
}

export function PeersScreen() {
  const tables = useTables();
  const compared = tables.data?.filter(({ measure, subject }) => measure && subject) ?? [];
  const table = compared.find(({ name }) => name === route.value.params.table) ?? compared.at(0);
  return (
    <Page title={t.shell.peers}>
      <p>{text.intro}</p>
      {compared.length > 1 && (
        <Select
          label={t.deliveries.table}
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

const shown = ({ figure, unit = "" }: Cell, value: number) => `${value} ${figure === "median" ? unit : "%"}`;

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
      <List
        label={t.shell.peers}
        items={data.cells}
        empty={text.none}
        columns={[
          [dictionaryText.test, ({ test = "", name }) => withName(test, name)],
          [text.figure, ({ figure }) => text.figures[figure]],
          [
            text.own,
            (cell) => (cell.own === undefined ? data.source && text.tooFew : <strong>{shown(cell, cell.own)}</strong>),
          ],
          ...text.quartiles.map((label, i): ListColumn<Cell> => [label, (cell) => shown(cell, cell.quartiles[i])]),
        ]}
      />
    </>
  );
  return (
    <Card title={table.name} actions={manages(table) && report.data !== undefined && toggle}>
      <Await value={report}>{(data) => (data ? figures(data) : <p class="muted">{text.off}</p>)}</Await>
    </Card>
  );
}
