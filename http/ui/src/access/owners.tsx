import { v1 } from "../api/http";
import { useList } from "../state/load";
import { tableText } from "../text/tables";
import { ownerText as words } from "../text/owners";
import { Confirm, Select } from "../widgets/form";
import { ListCard } from "../widgets/list";
import { changeAccess } from "./change";

interface Owned {
  kind: string;
  name: string;
  /** Absent if that user was deleted. */
  owner?: string;
  runs_as_owner?: boolean;
  etag: string;
}

export function NewOwner({ except }: { except?: string }) {
  const users = useList<{ name: string; disabled: boolean }>(v1`/users`).data ?? [];
  const choices = users.flatMap(({ name, disabled }) => (disabled || name === except ? [] : name));
  return <Select name="owner" label={words.newOwner} value="" choices={choices} />;
}

export function Owners() {
  const owned = useList<Owned>(v1`/owners`, { all: 1 });

  async function handOver({ kind, name, etag }: Owned, owner: string) {
    if (!owner) throw new Error(words.chooseOne);
    await changeAccess("PUT", v1`/owners/${kind}/${name}`, { owner }, {}, { "If-Match": etag }).finally(owned.reload);
  }

  return (
    <ListCard
      untitled
      label={words.title}
      value={owned}
      empty={words.none}
      tools={<small class="muted">{words.allAtOnce}</small>}
      columns={[
        [tableText.name, (o) => <b>{o.name}</b>],
        [words.kindHeading, (o) => words.kind(o.kind)],
        [words.owner, (o) => o.owner ?? <i>{words.dropped}</i>],
        [words.runsWith, (o) => o.runs_as_owner && (o.owner ? words.ownersRights : words.stopped)],
      ]}
      actions={(o) => (
        <Confirm verb={words.change} title={o.name} run={({ owner }) => handOver(o, owner)}>
          <p>{o.runs_as_owner ? words.lendsRights : words.mayChange}</p>
          <NewOwner />
        </Confirm>
      )}
    />
  );
}
