import type { ComponentChildren } from "preact";
import { withoutCompanions } from "../api/names";
import { type Params, read, v1 } from "../api/http";
import type { Column, Preview, Receipt } from "../api/types";
import { Understood } from "../deliveries/findings";
import { typeInWords } from "../lib/format";
import { useLoad } from "../state/load";
import { route, setParams } from "../state/route";
import { deliveryText } from "../text/deliveries";
import { t } from "../text/en";
import { sendText } from "../text/send";
import { type Choice, Input, Select } from "../widgets/form";
import { Card } from "../widgets/layout";
import { Await } from "../widgets/notice";

const SAMPLE_ROWS = 8;

const shortYears: Choice[] = [
  ["%d.%m.%y", "DD.MM.YY"],
  ["%d/%m/%y", "DD/MM/YY"],
  ["%m/%d/%y", "MM/DD/YY"],
];

const encodings = [
  ...["utf-8", "utf-16le", "utf-16be", "iso-8859-2", "cp850", "mac-roman"],
  ...[1250, 1251, 1252, 1253, 1254, 1255, 1256, 1257].map((page) => `windows-${page}`),
];

/** The load options that a person may have to set, with their labels and choices. */
export const readingFields: [name: string, label: string, choices?: Choice[]][] = [
  ["encoding", deliveryText.encoding, encodings],
  ["delimiter", deliveryText.separator, Object.entries(t.separators)],
  [
    "decimal",
    sendText.decimals,
    [
      [".", "1.5"],
      [",", "1,5"],
    ],
  ],
  [
    "thousands",
    sendText.thousands,
    [...[",", ".", "'", " "].map((mark): Choice => [mark, `1${mark}000`]), ["none", "1000"]],
  ],
  ["date_format", sendText.dates, ["DD.MM.YYYY", "DD/MM/YYYY", "MM/DD/YYYY", "YYYY-MM-DD", ...shortYears]],
  ["tz", sendText.timeZone, Intl.supportedValuesOf("timeZone")],
  ["null", sendText.nullWord],
  ["skip", sendText.titleLines],
  ["trailer", sendText.footerLines],
  ["sheet", sendText.excelSheet],
  ["member", sendText.fileInTheZip],
];

/** These have no field: only the answer to a question sets them. */
const answers = [["decimals"], ["date_formats"], ["fhir_system"], ["fhir_earlier"]];

export const readingOptions = (): Params =>
  Object.fromEntries([...readingFields, ...answers].map(([name]) => [name, route.value.params[name]]));

export function ReadingFields({ values, onChange }: { values: Params; onChange?(changes: Params): void }) {
  return (
    <div class="row">
      {readingFields.map(([name, label, choices]) => {
        const field = {
          name,
          label,
          value: String(values[name] ?? ""),
          onChange: (value: string) => onChange?.({ [name]: value }),
        };
        return choices ? <Select {...field} choices={[["", sendText.automatic], ...choices]} /> : <Input {...field} />;
      })}
    </div>
  );
}

export function usePreview(id: string, inside?: { member?: string; sheet?: string }, preset?: string) {
  const options = readingOptions();
  const params = {
    ...options,
    preset,
    member: inside?.member ?? options.member,
    sheet: inside?.sheet ?? options.sheet,
  };
  return useLoad(() => read<Preview>(v1`/uploads/${id}/preview`, params), [id, params]);
}

/** Shows the start of an upload. The receipt of a check knows better than the preview, so it wins. */
export function FilePreview({
  id,
  inside,
  receipt,
  refused,
  children,
}: {
  id: string;
  /** Which table of an archive or a workbook to show. */
  inside?: { member?: string; sheet?: string };
  receipt?: Receipt;
  /** The page already says what is wrong with the file. */
  refused?: boolean;
  children?: (preview: Preview) => ComponentChildren;
}) {
  const options = readingOptions();
  const value = usePreview(id, inside, receipt?.dialect.preset);

  return (
    <Card title={sendText.understood}>
      {!(refused && value.error) && (
        <Await value={value}>
          {(preview) => (
            <>
              {children?.(preview)}
              <Understood file={receipt ?? preview} />
              <Sample preview={preview} decided={receipt?.columns} />
            </>
          )}
        </Await>
      )}
      <details>
        <summary>{sendText.readDifferently}</summary>
        <ReadingFields values={options} onChange={setParams} />
      </details>
    </Card>
  );
}

function Sample({ preview, decided }: { preview: Preview; decided?: Column[] }) {
  const inFile = withoutCompanions(preview.columns);
  const columns = inFile.map((column) => decided?.find(({ name }) => name === column.name) ?? column);
  return (
    <div class="scroll" tabIndex={0} role="group" aria-label={sendText.sample}>
      <table class="cells">
        <caption>{sendText.sample}</caption>
        <thead>
          <tr>
            {columns.map(({ name, type }) => (
              <th>
                {name}
                <small>{typeInWords(type)}</small>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {preview.sample?.slice(0, SAMPLE_ROWS).map((row) => (
            <tr>
              {row.map((cell) => (
                <td>{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
