import type { Endpoint } from "../api/endpoint";
import { call, v1 } from "../api/http";
import { can, me } from "../api/me";
import { accessText } from "../text/access";
import { endpointText } from "../text/endpoints";
import { Confirm, Input, openCopyDialog, type Values } from "../widgets/form";
import { Card } from "../widgets/layout";
import { List } from "../widgets/list";

export function Grants({ endpoint, reload }: { endpoint: Endpoint; reload(): void }) {
  const administers = can("administer");
  const change = (path: string, grantee: string) =>
    call("POST", path, { body: { right: "execute", endpoint: endpoint.name, grantee } }).then(reload);

  const grant = (
    <Confirm verb={endpointText.grant} run={({ grantee }) => change(v1`/grants`, grantee)}>
      <pre>{endpoint.sql}</pre>
      <p>{endpointText.grantEffect[endpoint.run_as]}</p>
      <Input name="grantee" label={endpointText.grantee} required />
    </Confirm>
  );
  const revoke = (grantee: string) => (
    <Confirm verb={accessText.revoke} title={grantee} run={() => change(v1`/grants/revoke`, grantee)}>
      <p>{endpointText.revokeEffect}</p>
    </Confirm>
  );

  return (
    <Card title={endpointText.grantedTo} actions={administers && grant}>
      <List
        label={endpointText.grantedTo}
        items={endpoint.granted_to ?? []}
        empty={endpointText.notGranted}
        columns={[[endpointText.grantee, (grantee) => grantee]]}
        actions={administers ? revoke : undefined}
      />
    </Card>
  );
}

export function NewToken({ name }: { name: string }) {
  async function create({ user, days }: Values) {
    const body = { name, user, endpoints: [name], expires_in: `${days}d` };
    const { token } = await call<{ token: string }>("POST", v1`/tokens`, { body });
    openCopyDialog(accessText.newToken, accessText.shownOnce, token);
  }

  return (
    <Confirm verb={accessText.createToken} run={create}>
      <p>{endpointText.tokenNote}</p>
      {can("administer") && <Input name="user" label={accessText.user} value={me.value.name} required />}
      <Input name="days" type="number" min={1} label={accessText.daysValid} value="30" required />
    </Confirm>
  );
}
