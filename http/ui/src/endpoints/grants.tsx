import type { Endpoint } from "../api/endpoint";
import { call, v1 } from "../api/http";
import { can, me } from "../api/me";
import { t } from "../text/en";
import { Confirm, Input, openCopyDialog, type Values } from "../widgets/form";
import { Card } from "../widgets/layout";
import { List } from "../widgets/list";

export function Grants({ endpoint, reload }: { endpoint: Endpoint; reload(): void }) {
  const administers = can("administer");
  const change = (path: string, grantee: string) =>
    call("POST", path, { body: { right: "execute", endpoint: endpoint.name, grantee } }).then(reload);

  const grant = (
    <Confirm verb={t.endpoints.grant} run={({ grantee }) => change(v1`/grants`, grantee)}>
      <pre>{endpoint.sql}</pre>
      <p>{t.endpoints.grantEffect[endpoint.run_as]}</p>
      <Input name="grantee" label={t.endpoints.grantee} required />
    </Confirm>
  );
  const revoke = (grantee: string) => (
    <Confirm verb={t.access.revoke} title={grantee} run={() => change(v1`/grants/revoke`, grantee)}>
      <p>{t.endpoints.revokeEffect}</p>
    </Confirm>
  );

  return (
    <Card title={t.endpoints.grantedTo} actions={administers && grant}>
      <List
        label={t.endpoints.grantedTo}
        items={endpoint.granted_to ?? []}
        empty={t.endpoints.notGranted}
        columns={[[t.endpoints.grantee, (grantee) => grantee]]}
        actions={administers ? revoke : undefined}
      />
    </Card>
  );
}

export function NewToken({ name }: { name: string }) {
  async function create({ user, days }: Values) {
    const body = { name, user, endpoints: [name], expires_in: `${days}d` };
    const { token } = await call<{ token: string }>("POST", v1`/tokens`, { body });
    openCopyDialog(t.access.newToken, t.access.shownOnce, token);
  }

  return (
    <Confirm verb={t.access.createToken} run={create}>
      <p>{t.endpoints.tokenNote}</p>
      {can("administer") && <Input name="user" label={t.access.user} value={me.value.name} required />}
      <Input name="days" type="number" label={t.access.daysValid} value="30" required />
    </Confirm>
  );
}
