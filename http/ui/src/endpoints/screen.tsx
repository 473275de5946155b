import { type Endpoint, readEndpoint } from "../api/endpoint";
import { call, v1 } from "../api/http";
import { can, me } from "../api/me";
import { useList, useLoad } from "../state/load";
import { linkTo, navigate, route } from "../state/route";
import { t } from "../text/en";
import { Confirm } from "../widgets/form";
import { Page, Tabs } from "../widgets/layout";
import { ListCard } from "../widgets/list";
import { Await } from "../widgets/notice";
import { Definition } from "./definition";
import { Grants, NewToken } from "./grants";
import { Trial } from "./trial";

export function EndpointsScreen() {
  const { name } = route.value.params;
  return name ? <OneEndpoint name={name} /> : <AllEndpoints />;
}

function AllEndpoints() {
  return (
    <Page title={t.endpoints.title}>
      <ListCard
        label={t.endpoints.yours}
        value={useList<Endpoint>(v1`/endpoints`)}
        empty={t.endpoints.none}
        columns={[
          [t.endpoints.name, ({ name }) => <a href={linkTo("endpoints", { name })}>{name}</a>],
          [t.endpoints.description, (e) => e.description],
          [t.endpoints.owner, (e) => e.owner],
          [t.endpoints.runsWith, (e) => t.endpoints.rights[e.run_as]],
        ]}
      />
    </Page>
  );
}

function OneEndpoint({ name }: { name: string }) {
  const loading = useLoad(() => readEndpoint(name), [name]);
  const { data, reload } = loading;
  const manages = can("administer") || data?.endpoint.owner === me.value.name;
  const hasUsers = me.value.method !== "open";
  const remove = () => call("DELETE", v1`/endpoints/${name}`).then(() => navigate(linkTo("endpoints")));

  const actions = (
    <>
      {hasUsers && <NewToken name={name} />}
      {manages && (
        <Confirm verb={t.endpoints.remove} title={name} run={remove}>
          <p>{t.endpoints.removeEffect}</p>
        </Confirm>
      )}
    </>
  );

  return (
    <Page title={name} actions={data && actions}>
      <Await value={loading}>
        {({ endpoint, etag }) => (
          <>
            {endpoint.description && <p>{endpoint.description}</p>}
            <Tabs
              key={etag}
              label={name}
              tabs={[
                ["try", t.endpoints.tryIt, <Trial endpoint={endpoint} />],
                manages && [
                  "edit",
                  t.endpoints.definition,
                  <Definition endpoint={endpoint} etag={etag} reload={reload} />,
                ],
                manages &&
                  hasUsers && ["grants", t.endpoints.grantedTo, <Grants endpoint={endpoint} reload={reload} />],
              ]}
            />
          </>
        )}
      </Await>
    </Page>
  );
}
