import { useState } from "preact/hooks";
import { call, read, v1 } from "../api/http";
import type { Table } from "../api/types";
import { useLoad } from "../state/load";
import { notify } from "../state/toast";
import { deliveryText } from "../text/deliveries";
import { sendText } from "../text/send";
import { tableText } from "../text/tables";
import { sources as text } from "../text/sources";
import { type Choice, Form, Input, Select, type Values } from "../widgets/form";
import { Card } from "../widgets/layout";
import { Await } from "../widgets/notice";

export interface SourceRecord {
  options?: Record<string, string>;
  notation?: Record<string, { decimal?: string; date_format?: string; basis?: string }>;
  version: string;
}

interface Props {
  table: Table;
  source: string;
}

const optionLabels = {
  tz: sendText.timeZone,
  encoding: deliveryText.encoding,
  null: sendText.nullWord,
  sheet: sendText.excelSheet,
};
const decimals: Choice[] = [
  ["", text.unknown],
  [".", "1.5"],
  [",", "1,5"],
];
export const isRolling = ({ options }: SourceRecord) => ["rolling", "cumulative"].includes(options?.exports ?? "");

const isDate = (type: string) => /^(DATE|TIMESTAMP)/.test(type);

/** What a hospital has declared or its cells have proved, for its clerks and the stewards to see and change. */
export function HowItWrites(props: Props) {
  const [open, setOpen] = useState(false);
  return (
    <Card title={text.record} actions={!open && <button onClick={() => setOpen(true)}>{text.show}</button>}>
      {open && <RecordForm {...props} />}
    </Card>
  );
}

function RecordForm({ table, source }: Props) {
  const path = v1`/tables/${table.name}/sources/${source}`;
  const record = useLoad(() => read<SourceRecord>(path), [path]);
  const columns = table.columns.filter(({ type }) => isDate(type) || /INT|DECIMAL|DOUBLE/.test(type));

  async function save(before: SourceRecord, values: Values) {
    const options = { ...before.options };
    for (const name of [...Object.keys(optionLabels), ...(table.key ? ["exports"] : [])]) {
      if (values[name]) options[name] = values[name];
      else delete options[name];
    }
    const notation: SourceRecord["notation"] = {};
    for (const { name, type } of columns) {
      const [member, value] = [isDate(type) ? "date_format" : "decimal", values[`column:${name}`]] as const;
      const old = before.notation?.[name];
      if (value) notation[name] = old?.[member] === value ? old : { [member]: value };
    }
    await call("PUT", path, { body: { options, notation, version: before.version } });
    notify(tableText.saved);
    record.reload();
  }

  return (
    <Await value={record}>
      {(data) => (
        <Form verb={tableText.save} action={(values) => save(data, values)} reload={record.reload}>
          <p class="muted">{text.recordHelp}</p>
          {table.key && (
            <Select
              name="exports"
              label={text.exports}
              value={isRolling(data) ? "rolling" : ""}
              choices={[
                ["", text.periodic],
                ["rolling", text.rolling],
              ]}
            />
          )}
          <div class="row">
            {Object.entries(optionLabels).map(([name, label]) => (
              <Input name={name} label={label} value={data.options?.[name]} />
            ))}
          </div>
          <div class="row">
            {columns.map(({ name, type }) => {
              const { decimal = "", date_format, basis } = data.notation?.[name] ?? {};
              const field = { name: `column:${name}`, label: text.notationOf(name, basis) };
              return isDate(type) ? (
                <Input {...field} value={date_format} suggestions={["DD.MM.YYYY", "DD/MM/YYYY", "MM/DD/YYYY"]} />
              ) : (
                <Select {...field} value={decimal} choices={decimals} />
              );
            })}
          </div>
        </Form>
      )}
    </Await>
  );
}
