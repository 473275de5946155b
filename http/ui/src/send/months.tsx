import type { Table } from "../api/types";
import { formatCount, formatPeriod, monthsOf } from "../lib/format";
import { groupBy, range, unique } from "../lib/lists";
import { linkTo, route } from "../state/route";
import { deliveryText } from "../text/deliveries";
import { sendText } from "../text/send";
import { batch as text } from "../text/months";
import { Checkbox, type Choice, Select } from "../widgets/form";
import { List } from "../widgets/list";
import { Notice } from "../widgets/notice";
import { chooseMonth, decide, modeOf, withMode } from "./decisions";
import { discardUploads } from "./file";
import type { Row } from "./parts";
import { Verdict, warningsAbout } from "./verdict";

/** What applies to all files. */
export function Choices({ rows }: { rows: Row[] }) {
  const { periods, split_column } = route.value.params;
  const dated = rows.filter(({ part }) => part.period_from === "dates" || split_column);
  const candidates = unique(dated.flatMap(({ part }) => part.date_columns ?? []));
  const existing = rows.flatMap(({ part, state }) =>
    part.existing_rows === undefined || state === "in" ? [] : part.period,
  );
  return (
    <div class="row">
      {candidates.length > 1 && (
        <Select
          label={text.dateColumn}
          value={split_column ?? dated[0].part.date_column}
          choices={candidates}
          onChange={(split_column) => decide({ split_column, periods: "", replace: "", append: "" })}
        />
      )}
      {existing.length > 1 &&
        (["append", "replace"] as const).map((mode) => (
          <Checkbox
            label={(mode === "append" ? text.addAll : text.replaceAll)(existing.length)}
            on={existing.every((period) => modeOf(period) === mode)}
            onChange={(on) => decide(withMode(existing, on ? mode : undefined))}
          />
        ))}
      {periods && rows.length > 0 && (
        <button onClick={() => decide({ periods: "", replace: "", append: "" })}>{text.reset}</button>
      )}
    </div>
  );
}

const YEARS_OFFERED = 12;
const LEAVE_OUT = "-";

export function Months({ rows, table, locked }: { rows: Row[]; table: Table; locked: boolean }) {
  const now = new Date().getFullYear();
  const months = [...range(YEARS_OFFERED).flatMap((i) => monthsOf(now - i)), ...rows.map(({ part }) => part.period)];
  const choices = unique(months.filter(Boolean))
    .sort()
    .map((month): Choice => [month, formatPeriod(month)]);

  // What is wrong with several months is said once.
  const said = groupBy(
    rows.flatMap((row) => warningsAbout(row).map((warning) => ({ warning, row }))),
    ({ warning }) => warning,
  );
  const common = [...said].filter(([, all]) => all.length > 1);

  const monthOf = (row: Row) =>
    row.state === "in" ? (
      <a href={linkTo("month", { table: row.receipt?.table, source: row.receipt?.source, period: row.part.period })}>
        {formatPeriod(row.part.period)}
      </a>
    ) : row.spent || locked ? (
      formatPeriod(row.part.period)
    ) : (
      <Select
        key={row.upload.id + row.filename}
        hideLabel
        label={text.monthOf(row.filename)}
        value={row.part.left_out ? LEAVE_OUT : row.part.period}
        choices={[[LEAVE_OUT, text.leaveOut], ...choices]}
        onChange={(month) => month && chooseMonth(row.upload.id, row.part, month === LEAVE_OUT ? "" : month)}
      />
    );
  return (
    <div class="parts stack">
      {common.length > 0 && (
        <Notice tone="warn">
          {common.map(([warning, all]) => (
            <p>
              {warning} <small>{text.concerns(all.map(({ row }) => formatPeriod(row.part.period)))}</small>
            </p>
          ))}
          {rows.every(({ state }) => state !== "in") && (
            <div class="row remedies">
              <button onClick={discardUploads}>{text.chooseAnother}</button>
            </div>
          )}
        </Notice>
      )}
      <List
        label={text.title}
        items={rows}
        step={Infinity}
        columns={[
          [sendText.month, monthOf],
          [sendText.file, (row) => <Origin row={row} />],
          [deliveryText.rows, ({ part }) => part.records > 0 && formatCount(part.records)],
          [
            deliveryText.status,
            (row) => <Verdict row={row} table={table} common={common.map(([warning]) => warning)} />,
          ],
        ]}
      />
    </div>
  );
}

function Origin({ row: { filename, part } }: { row: Row }) {
  const cuts = part.names.flatMap((name) => /#([\d-]{7}|undated)$/.exec(name)?.[1] ?? []);
  const which = cuts.map((cut) => (cut === "undated" ? text.undated : text.rowsOf(formatPeriod(cut))));
  return (
    <div>
      {cuts.length ? part.names[0].replace(/#[^#]*$/, "") : filename}
      <small>{cuts.length ? which.join(", ") : text.from[part.period_from ?? ""]}</small>
    </div>
  );
}
