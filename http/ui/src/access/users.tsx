import { useState } from "preact/hooks";
import { hospitalLabel } from "../api/hospitals";
import { call, problemOf, v1 } from "../api/http";
import { me, setUpUsers, type SignInDetails } from "../api/me";
import type { Version } from "../api/version";
import { announce } from "../api/warnings";
import { formatTime, sentence } from "../lib/format";
import { splitList } from "../lib/lists";
import { useList } from "../state/load";
import { route, setParams } from "../state/route";
import { deliveryText } from "../text/deliveries";
import { t } from "../text/en";
import { tableText } from "../text/tables";
import { accessText } from "../text/access";
import { usageText } from "../text/usage";
import { invitationText } from "../text/hospitals";
import { ownerText } from "../text/owners";
import { rightsText } from "../text/rights";
import { signInText } from "../text/signin";
import { Action, Checkbox, Confirm, Edit, Input, type Values } from "../widgets/form";
import { HospitalsInput, openInvitation } from "../widgets/hospital";
import { Empty, Page, Tabs } from "../widgets/layout";
import { ListCard, Several } from "../widgets/list";
import { Await } from "../widgets/notice";
import { changeAccess } from "./change";
import { Sessions, Tokens } from "./credentials";
import { describeEnd, describeRoles, GrantActions, type Grantee, hasEnded, Holdings } from "./grants";
import { HandOver, WillStop } from "./handover";
import { Owners } from "./owners";
import { type Role, Roles } from "./roles";
import { Rules } from "./rules";
import { Sight } from "./sight";
import { StrictSignIn } from "./strict";

interface User extends Grantee, SignInDetails {
  mapped_roles?: string[];
  valid_until?: string;
  attributes?: Record<string, string[]>;
  disabled: boolean;
}

interface Study {
  name: string;
  title?: string;
  state: string;
  members?: string[];
  in_force?: { members?: string[] };
}

export function UsersScreen() {
  const signIn = (
    <>
      <StrictSignIn />
      <Tokens />
      <Sessions />
    </>
  );
  return (
    <Page title={t.shell.users}>
      {me.value.method === "open" ? (
        <Empty
          title={accessText.noUsers}
          actions={
            <Action primary run={setUpUsers}>
              {accessText.createTheFirstAdministrator}
            </Action>
          }
        >
          {accessText.afterSetup}
        </Empty>
      ) : (
        <Tabs
          label={t.shell.users}
          initial={["tokens", "sessions"].includes(route.value.params.tab ?? "") ? "sign-in" : undefined} // earlier tabs
          tabs={[
            ["people", accessText.people, <People />],
            ["roles", accessText.roles, <Roles />],
            ["rules", rightsText.rules, <Rules />],
            ["sight", rightsText.sight, <Sight />],
            ["owners", ownerText.title, <Owners />],
            ["sign-in", signInText.title, signIn],
          ]}
        />
      )}
    </Page>
  );
}

const endDayOf = (user?: User) => user?.valid_until?.slice(0, 10) ?? "";

function statusOf({ disabled, valid_until: end }: User): string {
  if (disabled) return accessText.lockedOut;
  if (!end) return accessText.active;
  return hasEnded(end) ? sentence(describeEnd(end)) : `${accessText.active} ${describeEnd(end)}`;
}

/** A hospital code confines only the role hospital, so beside another role it must not pass for a limit. */
function Hospitals({ user }: { user: User }) {
  const sources = user.attributes?.source;
  const confined = [...user.roles, ...(user.mapped_roles ?? [])].every((role) => role === "hospital") && !user.grants;
  return (
    <>
      <Several>{sources?.map(hospitalLabel)}</Several>
      {sources && !confined && <p class="muted">{rightsText.codeOnly}</p>}
    </>
  );
}

function LastSignIn({ user }: { user: User }) {
  return (
    <div>
      {user.last_sign_in ? formatTime(user.last_sign_in) : signInText.noneRecorded}
      {user.has_second_factor && <p class="muted">{signInText.withFactor}</p>}
    </div>
  );
}

function UserFields({ user, roles }: { user?: User; roles: Role[] }) {
  const [isLocked, setLocked] = useState(user?.disabled);
  return (
    <>
      {!user && <Input name="name" label={accessText.userName} required />}
      <Input name="email" type="email" label={signInText.emailField} value={user?.email} />
      <Input name="password" type="password" label={user ? accessText.keepPassword : accessText.firstPassword} />
      {!user && <Checkbox name="invite" label={invitationText.withLink} />}
      <fieldset>
        <legend>{accessText.roles}</legend>
        {roles.map(({ name, builtin }) => (
          <Checkbox
            name={`role:${name}`}
            label={builtin ? `${name}: ${t.roles[name]}` : name}
            on={user?.roles.includes(name)}
          />
        ))}
      </fieldset>
      {!user && <Checkbox name="strict" label={usageText.strictForAnalyst} on />}
      <HospitalsInput name="sources" label={accessText.sources} values={user?.attributes?.source} />
      <Input name="valid_until" type="date" label={rightsText.endsOn} value={endDayOf(user)} />
      {user && <Checkbox name="disabled" label={accessText.lockedOut} on={isLocked} onChange={setLocked} />}
      {user && isLocked && !user.disabled && <WillStop user={user.name} />}
      {user?.has_second_factor && <Checkbox name="reset" label={signInText.reset} />}
    </>
  );
}

function People() {
  const { dormant } = route.value.params;
  const users = useList<User>(v1`/users`, { dormant });
  const known = useList<Role>(v1`/roles`);
  const studies = useList<Study>(v1`/studies`).data ?? [];
  const studiesOf = ({ name }: User) =>
    studies
      .filter(({ state, members, in_force }) =>
        (in_force ?? (state === "approved" ? { members } : {})).members?.includes(name),
      )
      .map((study) => study.title ?? study.name);

  async function save(values: Values, old?: Version<User>) {
    // The form has no box for a role that was created after the page was opened, and must not take it away.
    const offered = known.data!.map(({ name }) => name);
    const others = old?.stored.roles.filter((name) => !offered.includes(name)) ?? [];
    const roles = [...offered.filter((name) => values[`role:${name}`]), ...others];
    const source = splitList(values.sources);
    if (roles.includes("hospital") && !source.length) throw new Error(accessText.needsSource);

    const body = {
      name: values.name,
      password: values.password || undefined,
      roles,
      email: values.email === (old?.stored.email ?? "") ? undefined : values.email,
      reset_second_factor: !!values.reset || undefined,
      attributes: { source },
      disabled: !!values.disabled,
      valid_until: values.valid_until === endDayOf(old?.stored) ? undefined : values.valid_until, // keeps a time of day
    };
    await (old ? old.write(body, { method: "PATCH" }) : call("POST", v1`/users`, { body }));
    users.reload();
    if (values.strict && roles.includes("analyst")) {
      // The user exists by now, so a refusal must not keep the form open.
      const rule = { grantee: values.name, limits: { strict_warnings: true } };
      await call("PUT", v1`/limits`, { body: rule }).catch((error) =>
        announce([{ code: "", message: usageText.notStrict(problemOf(error).detail) }]),
      );
    }
    if (values.invite) await openInvitation(values.name);
  }

  return (
    <Await value={known}>
      {(roles) => (
        <ListCard
          untitled
          label={accessText.people}
          value={users}
          keywords={(u) => u.attributes?.source?.map(hospitalLabel).join(" ") ?? ""}
          empty={dormant && signInText.noneDormant}
          tools={
            <>
              <Checkbox
                label={signInText.dormant}
                on={!!dormant}
                onChange={(on) => setParams({ dormant: on ? "90d" : "" })}
              />
              <Confirm primary verb={accessText.addUser} run={save}>
                <UserFields roles={roles} />
              </Confirm>
            </>
          }
          columns={[
            [
              tableText.name,
              (u) => (
                <div>
                  <b>{u.name}</b>
                  {u.email && <p class="muted">{u.email}</p>}
                </div>
              ),
            ],
            [
              accessText.roles,
              (u) => [...describeRoles(u), ...(u.mapped_roles ?? []).map(rightsText.fromProvider)].join(", "),
            ],
            [rightsText.ownRights, (u) => <Holdings of={u} />],
            [ownerText.studies, (u) => studiesOf(u).join(", ")],
            [deliveryText.hospital, (u) => <Hospitals user={u} />],
            [deliveryText.status, statusOf],
            [signInText.last, (u) => <LastSignIn user={u} />],
          ]}
          menu={(user) => (
            <>
              <Edit<User> verb={accessText.change} title={user.name} path={v1`/users/${user.name}`} save={save}>
                {(stored) => <UserFields user={stored} roles={roles} />}
              </Edit>
              <Confirm verb={invitationText.invite} title={user.name} run={() => openInvitation(user.name)}>
                <p>{invitationText.replaces}</p>
              </Confirm>
              <GrantActions to={user} roles={roles.map(({ name }) => name)} done={users.reload} />
              <HandOver user={user.name} />
              <Confirm
                verb={tableText.delete}
                title={user.name}
                run={() => changeAccess("DELETE", v1`/users/${user.name}`).then(users.reload)}
              >
                <p>{accessText.deleteUser}</p>
                <WillStop user={user.name} />
              </Confirm>
            </>
          )}
        />
      )}
    </Await>
  );
}
