// What a user owns, and how it goes to somebody else in one step.

import { call, v1 } from "../api/http";
import type { Warning } from "../api/types";
import { sentence } from "../lib/format";
import { useLoad } from "../state/load";
import { ownerText as words } from "../text/owners";
import { openDialog } from "../widgets/dialog";
import { Confirm } from "../widgets/form";
import { Await, Notice, Verbatim } from "../widgets/notice";
import { NewOwner } from "./owners";

interface Thing {
  kind: string;
  name: string;
  runs_as_owner?: boolean;
  refusal?: string;
}

const send = (user: string, owner: string) =>
  call<{ items: Thing[]; warnings?: Warning[] }>("POST", v1`/users/${user}/handover`, {
    body: { owner },
    params: { dry_run: owner ? "" : 1 },
  });

const useThings = (user: string) => useLoad(async () => (await send(user, "")).items, [user]);

function Things({ items }: { items: Thing[] }) {
  return (
    <ul>
      {items.map(({ kind, name, refusal }) => (
        <li>
          {words.kind(kind)} <b>{name}</b>
          {refusal && `: ${sentence(refusal)}`}
        </li>
      ))}
    </ul>
  );
}

function Choice({ user }: { user: string }) {
  return (
    <Await value={useThings(user)}>
      {(items) => (
        <>
          {items.length ? <Things items={items} /> : <p>{words.ownsNothing}</p>}
          {items.some((each) => each.runs_as_owner) && <p>{words.someLendRights}</p>}
          <NewOwner except={user} />
        </>
      )}
    </Await>
  );
}

export function HandOver({ user }: { user: string }) {
  async function handOver(owner: string) {
    if (!owner) throw new Error(words.chooseOne);
    const { items, warnings } = await send(user, owner);
    const refused = items.filter(({ refusal }) => refusal);
    openDialog(
      words.handOver,
      <>
        <Notice tone={refused.length ? "warn" : "good"}>
          <p>{words.handedOver(items.length - refused.length, owner, refused.length)}</p>
          {refused.length > 0 && <Things items={refused} />}
        </Notice>
        <Verbatim warnings={warnings} />
      </>,
    );
  }
  return (
    <Confirm verb={words.handOver} title={user} run={({ owner }) => handOver(owner)}>
      <Choice user={user} />
    </Confirm>
  );
}

/** Names what stops if a user is locked out or deleted. */
export function WillStop({ user }: { user: string }) {
  return (
    <Await value={useThings(user)}>
      {(items) => {
        const stopping = items.filter((each) => each.runs_as_owner);
        const others = items.length - stopping.length;
        return (
          items.length > 0 && (
            <Notice tone="warn">
              {stopping.length > 0 && <p>{words.willStop}</p>}
              {stopping.length > 0 && <Things items={stopping} />}
              {others > 0 && <p>{words.alsoOwns(others)}</p>}
            </Notice>
          )
        );
      }}
    </Await>
  );
}
