import { hospitalLabel } from "../api/hospitals";
import { call, orMissing, read, v1 } from "../api/http";
import type { Mapping, Table } from "../api/types";
import { readVersion, type Version } from "../api/version";
import { ReadingFields } from "../send/preview";
import { useList } from "../state/load";
import { deliveryText } from "../text/deliveries";
import { sendText } from "../text/send";
import { wide } from "../text/sources";
import { tableText } from "../text/tables";
import { Confirm, Edit, Input, Select, type Values } from "../widgets/form";
import { HospitalInput } from "../widgets/hospital";
import { ListCard } from "../widgets/list";
import { putSettings } from "./checks";
import { RememberedColumns, Renames } from "./remembered";

export const sourceLabel = (source: string) => (source === "*" ? tableText.anyHospital : hospitalLabel(source));

export const Mappings = ({ table }: { table: Table }) => (
  <>
    <SetMappings table={table} />
    <RememberedColumns table={table} />
  </>
);

function SetMappings({ table }: { table: Table }) {
  const mappings = useList<Mapping>(v1`/tables/${table.name}/mappings`);
  const pathOf = (source: string) => v1`/tables/${table.name}/mappings/${source}`;

  /** A hospital's first mapping starts from the fallback, which it replaces. */
  async function addName({ source, header, column }: Values) {
    const version = await readVersion<Mapping | null>({ path: pathOf(source || "*"), optional: true });
    const { columns, options, tests } = version.stored ?? (await read<Mapping>(pathOf("*")).catch(orMissing)) ?? {};
    await putSettings(version, { columns: { ...columns, [header]: column || null }, options, tests });
    mappings.reload();
  }

  async function setTests(values: Values, version: Version<Mapping>) {
    const { columns, options, tests = {} } = version.stored;
    const changed = Object.entries(tests).map(([heading, test], i) => [
      heading,
      { ...test, code: values[`code${i}`], unit: values[`unit${i}`] },
    ]);
    await putSettings(version, { columns, options, tests: Object.fromEntries(changed) });
    mappings.reload();
  }

  async function setOptions(values: Values, version: Version<Mapping>) {
    const { columns, options, tests } = version.stored;
    const given = Object.entries({ ...options, ...values }).filter(([, value]) => value);
    await putSettings(version, { columns, tests, options: Object.fromEntries(given) });
    mappings.reload();
  }

  return (
    <ListCard
      label={tableText.mappingsTitle}
      value={mappings}
      empty={tableText.noMappings}
      tools={
        <Confirm verb={tableText.addAName} run={addName}>
          <HospitalInput name="source" label={tableText.mappingSource} />
          <Input name="header" label={tableText.headingInTheirFile} required />
          <Select
            name="column"
            label={tableText.columnOfTheTable}
            choices={[...table.columns.map((c) => c.name), ["", sendText.notNeeded]]}
          />
        </Confirm>
      }
      columns={[
        [deliveryText.hospital, (m) => sourceLabel(m.source)],
        [tableText.columns, (m) => <Renames columns={m.columns} tests={m.tests} />],
        [tableText.fileFormat, (m) => Object.entries(m.options ?? {}).map((option) => <p>{option.join(": ")}</p>)],
      ]}
      menu={({ source, tests }) => (
        <>
          {tests && (
            <Edit<Mapping> verb={wide.edit} path={pathOf(source)} save={setTests}>
              {({ tests = {} }) =>
                Object.entries(tests).map(([heading, { code = heading, unit }], i) => (
                  <fieldset class="row">
                    <legend>{heading}</legend>
                    <Input name={`code${i}`} label={wide.code} value={code} />
                    <Input name={`unit${i}`} label={wide.unit} value={unit} />
                  </fieldset>
                ))
              }
            </Edit>
          )}
          <Edit<Mapping> verb={tableText.setFormat} path={pathOf(source)} save={setOptions}>
            {({ options = {} }) => <ReadingFields values={options} />}
          </Edit>
          <Confirm
            verb={tableText.delete}
            title={sourceLabel(source)}
            run={() => call("DELETE", pathOf(source)).then(mappings.reload)}
          >
            <p>{tableText.deleteMapping}</p>
          </Confirm>
        </>
      )}
    />
  );
}
