// The lists of an application. They stay text, since an applicant may name what no picker may show them.

import { useState } from "preact/hooks";
import { me } from "../api/me";
import { withName } from "../lib/format";
import { splitList, unique } from "../lib/lists";
import { readUserNames } from "../names/user";
import { readTables, useLoad } from "../state/load";
import { studyText as text } from "../text/research";
import { Adder } from "../widgets/adder";
import { Input, TextArea } from "../widgets/form";
import type { Entry } from "./api";
import { readDeliveredTests } from "./delivered";

interface Props {
  name: string;
  label: string;
  value?: string;
  onChange(value: string): void;
}

export const testsIn = (lines = "") => lines.split("\n").filter((code) => code.trim());

/** A study names tests as they are delivered, so a dictionary's standard codes would match nothing. */
export function TestsInput({ entry, ...field }: Props & { entry: Entry }) {
  const [used, setUsed] = useState(false);
  const delivered = useLoad(async () => {
    const table = used && entry.standard && (await readTables()).find(({ name }) => name === entry.table);
    return table ? readDeliveredTests(entry, table) : [];
  }, [used]);
  const tests = entry.standard ? (delivered.data ?? []) : entry.tests;

  return (
    <>
      <TextArea {...field} />
      {entry.standard && <small class="muted">{text.deliveredCodes}</small>}
      {(!entry.standard || entry.readable) && (
        <div class="field" onFocusIn={() => setUsed(true)}>
          <Adder
            label={text.addTest}
            choices={tests.map(({ test, names }) => [test, withName(test, names[0])])}
            onAdd={(code) => field.onChange(unique([...testsIn(field.value), code]).join("\n"))}
          />
        </div>
      )}
    </>
  );
}

export function MembersInput(field: Props) {
  const { data: users = [] } = useLoad(readUserNames, []);
  return (
    <>
      <Input {...field} />
      {users.some((name) => name !== me.value.name) && (
        <Adder
          label={text.addMember}
          choices={users.map((name) => [name, name])}
          onAdd={(name) => field.onChange(unique([...splitList(field.value ?? ""), name]).join(", "))}
        />
      )}
    </>
  );
}
