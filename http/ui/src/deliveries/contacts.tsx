import { call, orMissing, read, v1 } from "../api/http";
import { splitContacts } from "../lib/lists";
import { useLoad } from "../state/load";
import { notify } from "../state/toast";
import { contactText as text } from "../text/answers";
import { Edit, TextArea, type Values } from "../widgets/form";
import { Card } from "../widgets/layout";
import { Failure } from "../widgets/notice";

interface Listed {
  contacts: string[];
  changeable: boolean;
}

/** A hospital's own contacts. It is absent if the hospital is not on the list. */
export function Contacts({ source }: { source: string }) {
  const path = v1`/sources/${source}/contacts`;
  const { data, error, reload } = useLoad(() => read<Listed>(path).catch(orMissing), [path]);
  if (!data) return <Failure error={error} retry={reload} />;

  async function save({ contacts }: Values, { stored }: { stored: Listed }) {
    await call("POST", path, { body: { contacts: splitContacts(contacts), former: stored.contacts } });
    notify(text.changed);
    reload();
  }

  const change = data.changeable && (
    <Edit<Listed> verb={text.change} path={path} save={save}>
      {({ contacts }) => (
        <>
          <TextArea name="contacts" label={text.field} value={contacts.join("\n")} />
          <p class="muted">{text.effect}</p>
        </>
      )}
    </Edit>
  );
  return (
    <Card title={text.title} actions={change}>
      <p class="muted">
        {data.contacts.length ? text.purpose : text.none} {!data.changeable && text.askSteward}
      </p>
      {data.contacts.length > 0 && (
        <ul>
          {data.contacts.map((contact) => (
            <li>{contact}</li>
          ))}
        </ul>
      )}
    </Card>
  );
}
