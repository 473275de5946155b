import { useState } from "preact/hooks";
import type { Hospital } from "../api/hospitals";
import { call, v1 } from "../api/http";
import { can, createsIn, me } from "../api/me";
import { createNew } from "../api/version";
import { formatPeriod, sentence } from "../lib/format";
import { splitContacts } from "../lib/lists";
import { useLoad } from "../state/load";
import { notify } from "../state/toast";
import { accessText } from "../text/access";
import { hospitalText as words } from "../text/hospitals";
import { signInText } from "../text/signin";
import { closeDialog, openDialog } from "../widgets/dialog";
import { Action, Confirm, Edit, Input, TextArea, type Values } from "../widgets/form";
import { foldCode, openInvitation, useHospitals } from "../widgets/hospital";
import { Card } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await, Notice } from "../widgets/notice";

const entryOf = ({ contacts, ...rest }: Values) => ({ ...rest, contacts: splitContacts(contacts) });

export function HospitalList() {
  const hospitals = useHospitals();
  const all = hospitals.data ?? [];
  const edits = createsIn("assay");

  async function add({ source, ...values }: Values) {
    const code = source.trim();
    if (all.some((h) => h.source === code)) throw new Error(words.taken(code));
    await createNew(v1`/sources/${code}`, entryOf(values));
    hospitals.reload();
  }

  const adding = edits && (
    <Confirm primary verb={words.add} run={add}>
      <Fields all={all} />
    </Confirm>
  );
  const files = (
    <>
      {edits && (
        <Action run={() => openDialog(words.importTitle, <Import done={hospitals.reload} />)}>{words.import}</Action>
      )}
      {all.length > 0 && (
        <a class="button" download href={v1`/sources.csv`}>
          {words.download}
        </a>
      )}
    </>
  );

  return (
    <Card
      untitled
      title={words.listTab}
      actions={
        <>
          {files}
          {adding}
        </>
      }
    >
      <Await value={hospitals}>
        {() => (
          <List
            label={words.title}
            items={all}
            empty={words.none}
            columns={[
              [words.code, (h) => <b>{h.source}</b>],
              [words.name, (h) => h.name],
              [words.contacts, (h) => h.contacts?.map((contact) => <div>{contact}</div>)],
              [words.first, (h) => h.first_period && formatPeriod(h.first_period)],
              [words.last, (h) => h.last_period && formatPeriod(h.last_period)],
            ]}
            menu={edits ? (h) => <RowActions hospital={h} changed={hospitals.reload} /> : undefined}
          />
        )}
      </Await>
    </Card>
  );
}

function RowActions(props: { hospital: Hospital; changed(): void }) {
  const { source, name } = props.hospital;

  async function invite({ user, email }: Values) {
    await call("POST", v1`/users`, {
      body: { name: user, email: email || undefined, roles: ["hospital"], attributes: { source: [source] } },
    });
    await openInvitation(user);
  }

  return (
    <>
      <Edit<Hospital>
        verb={words.change}
        title={source}
        path={v1`/sources/${source}`}
        save={(values, { write }) => write(entryOf(values)).then(props.changed)}
      >
        {(stored) => <Fields old={stored} />}
      </Edit>
      {can("administer") && me.value.method !== "open" && (
        <Confirm verb={words.inviteClerk} run={invite}>
          <p>{words.clerkNote(name ?? source)}</p>
          <Input name="user" label={accessText.userName} required />
          <Input name="email" type="email" label={signInText.emailField} />
        </Confirm>
      )}
      <Confirm
        verb={words.remove}
        title={source}
        run={() => call("DELETE", v1`/sources/${source}`).then(props.changed)}
      >
        <p>{words.removeNote}</p>
      </Confirm>
    </>
  );
}

function Fields({ old, all = [] }: { old?: Hospital; all?: Hospital[] }) {
  const [code, setCode] = useState("");
  const twin = code && all.find((h) => h.source !== code.trim() && foldCode(h.source) === foldCode(code));

  return (
    <>
      {!old && <Input name="source" label={words.code} required onInput={setCode} />}
      {twin && <Notice tone="warn">{words.twin(twin.source)}</Notice>}
      <Input name="name" label={words.name} value={old?.name} />
      <TextArea name="contacts" label={words.contactsField} value={old?.contacts?.join("\n")} />
      <Input name="first_period" label={words.firstField} value={old?.first_period} />
      <Input name="last_period" label={words.lastField} value={old?.last_period} />
    </>
  );
}

interface Outcome {
  added: number;
  changed: number;
  unchanged: number;
  warnings: string[];
}

const send = (file: File, dry_run: number) =>
  call<Outcome>("POST", v1`/sources`, { body: file, params: { dry_run }, showsWarnings: true });

/** Shows what a file would change before it does. */
function Import({ done }: { done(): void }) {
  const [chosen, setChosen] = useState<{ file: File; at: number }>();
  const rehearsal = useLoad(async () => (chosen ? send(chosen.file, 1) : null), [chosen?.at]);

  async function store() {
    await send(chosen!.file, 0);
    closeDialog();
    notify(words.imported);
    done();
  }

  return (
    <>
      <p>{words.importNote}</p>
      <input
        type="file"
        aria-label={words.importFile}
        onChange={({ currentTarget: { files } }) => setChosen(files?.[0] && { file: files[0], at: Date.now() })}
      />
      <Await value={rehearsal}>
        {(outcome) =>
          outcome && (
            <>
              <p>{words.wouldImport(outcome.added, outcome.changed, outcome.unchanged)}</p>
              {outcome.warnings.map((text) => (
                <Notice tone="warn">{sentence(text)}</Notice>
              ))}
              <Action primary run={store}>
                {words.import}
              </Action>
            </>
          )
        }
      </Await>
    </>
  );
}
