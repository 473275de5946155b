import { call, v1 } from "../api/http";
import { formatTime } from "../lib/format";
import { UserInput } from "../names/user";
import { useList } from "../state/load";
import { clusterText } from "../text/cluster";
import { accessText } from "../text/access";
import { Confirm, Input, openCopyDialog, type Values } from "../widgets/form";
import { ListCard, type ListColumn } from "../widgets/list";

interface Credential {
  id: string;
  name: string;
  user: string;
  address?: string;
  created_at: string;
  expires_at: string;
  current?: boolean;
  token: string;
}

const common: ListColumn<Credential>[] = [
  [accessText.user, (c) => c.user],
  [accessText.created, (c) => formatTime(c.created_at)],
  [accessText.expires, (c) => formatTime(c.expires_at)],
];

function Revoke({ path, title, reload }: { path: string; title: string; reload(): void }) {
  return (
    <Confirm verb={accessText.revoke} title={title} run={() => call("DELETE", path).then(reload)}>
      <p>{accessText.revokeEffect}</p>
    </Confirm>
  );
}

/** The tokens of one user, or of all. */
export function Tokens({ user }: { user?: string }) {
  const tokens = useList<Credential>(v1`/tokens`, { user });

  async function create({ days, ...values }: Values) {
    const { token } = await call<Credential>("POST", v1`/tokens`, { body: { ...values, expires_in: `${days}d` } });
    openCopyDialog(accessText.newToken, accessText.shownOnce, token);
    tokens.reload();
  }

  return (
    <ListCard
      label={accessText.tokensForPrograms}
      empty={accessText.noTokens}
      value={tokens}
      columns={[[accessText.purpose, (c) => c.name], ...common]}
      tools={
        <Confirm verb={accessText.createToken} run={create}>
          <Input name="name" label={accessText.purpose} required />
          {!user && <UserInput name="user" required />}
          <Input name="days" type="number" min={1} label={accessText.daysValid} value="30" required />
        </Confirm>
      }
      actions={(c) => <Revoke path={v1`/tokens/${c.id}`} title={c.name || c.user} reload={tokens.reload} />}
    />
  );
}

export function Sessions({ user }: { user?: string }) {
  const sessions = useList<Credential>(v1`/sessions`, { user });
  return (
    <ListCard
      label={accessText.sessions}
      empty={accessText.noSessions}
      value={sessions}
      columns={[...common, [clusterText.address, (c) => c.address]]}
      actions={(c) =>
        c.current ? (
          accessText.thisBrowser
        ) : (
          <Revoke path={v1`/sessions/${c.id}`} title={c.user} reload={sessions.reload} />
        )
      }
    />
  );
}
