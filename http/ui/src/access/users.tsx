import { call, v1 } from "../api/http";
import { me, setUpUsers } from "../api/me";
import { splitList } from "../lib/lists";
import { useList } from "../state/load";
import { t } from "../text/en";
import { Action, Checkbox, Confirm, Input, type Values } from "../widgets/form";
import { Empty, Page, Tabs } from "../widgets/layout";
import { ListCard } from "../widgets/list";
import { Await } from "../widgets/notice";
import { Sessions, Tokens } from "./credentials";
import { type Role, Roles } from "./roles";

interface User {
  name: string;
  roles: string[];
  attributes?: Record<string, string[]>;
  disabled: boolean;
}

export function UsersScreen() {
  return (
    <Page title={t.shell.users}>
      {me.value.method === "open" ? (
        <Empty
          title={t.access.noUsers}
          actions={
            <Action primary run={setUpUsers}>
              {t.access.createTheFirstAdministrator}
            </Action>
          }
        >
          {t.access.afterSetup}
        </Empty>
      ) : (
        <Tabs
          label={t.shell.users}
          tabs={[
            ["people", t.access.people, <People />],
            ["roles", t.access.roles, <Roles />],
            ["tokens", t.access.tokens, <Tokens />],
            ["sessions", t.access.sessions, <Sessions />],
          ]}
        />
      )}
    </Page>
  );
}

function UserFields({ user, roles }: { user?: User; roles: Role[] }) {
  return (
    <>
      {!user && <Input name="name" label={t.access.userName} required />}
      <Input name="password" type="password" label={user ? t.access.keepPassword : t.access.firstPassword} />
      <fieldset>
        <legend>{t.access.roles}</legend>
        {roles.map(({ name, builtin }) => (
          <Checkbox
            name={`role:${name}`}
            label={builtin ? `${name}: ${t.roles[name]}` : name}
            on={user?.roles.includes(name)}
          />
        ))}
      </fieldset>
      <Input name="sources" label={t.access.sources} value={user?.attributes?.source?.join(", ")} />
      {user && <Checkbox name="disabled" label={t.access.lockedOut} on={user.disabled} />}
    </>
  );
}

function People() {
  const users = useList<User>(v1`/users`);
  const known = useList<Role>(v1`/roles`);

  async function save(method: string, path: string, values: Values) {
    const roles = known.data!.map(({ name }) => name).filter((name) => values[`role:${name}`]);
    const source = splitList(values.sources);
    if (roles.includes("hospital") && !source.length) throw new Error(t.access.needsSource);

    await call(method, path, {
      body: {
        name: values.name,
        password: values.password || undefined,
        roles,
        attributes: { source },
        disabled: !!values.disabled,
      },
    });
    users.reload();
  }

  return (
    <Await value={known}>
      {(roles) => (
        <ListCard
          label={t.access.people}
          value={users}
          tools={
            <Confirm primary verb={t.access.addUser} run={(values) => save("POST", v1`/users`, values)}>
              <UserFields roles={roles} />
            </Confirm>
          }
          columns={[
            [t.tables.name, (u) => <b>{u.name}</b>],
            [t.access.roles, (u) => u.roles.join(", ")],
            [t.deliveries.hospital, (u) => u.attributes?.source?.join(", ")],
            [t.deliveries.status, (u) => (u.disabled ? t.access.lockedOut : t.access.active)],
          ]}
          actions={(user) => (
            <>
              <Confirm
                verb={t.access.change}
                title={user.name}
                run={(values) => save("PATCH", v1`/users/${user.name}`, values)}
              >
                <UserFields user={user} roles={roles} />
              </Confirm>
              <Confirm
                verb={t.tables.delete}
                title={user.name}
                run={() => call("DELETE", v1`/users/${user.name}`).then(users.reload)}
              >
                <p>{t.access.deleteUser}</p>
              </Confirm>
            </>
          )}
        />
      )}
    </Await>
  );
}
