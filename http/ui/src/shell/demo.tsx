import { call, v1 } from "../api/http";
import { me } from "../api/me";
import { welcomeText as text } from "../text/welcome";

async function seeAs(user: string) {
  await call("POST", v1`/auth/logout`); // a session from "assay ui" would take precedence
  document.cookie = `assay_demo=${user}; path=/; samesite=strict`;
  location.assign("/");
}

export function DemoRoles() {
  const { name, demo_users } = me.value;
  if (!demo_users) return null;
  return (
    <section class="row demo-roles no-print" aria-label={text.seeAs}>
      {text.seeAs}
      {demo_users.map((user) => (
        <button class={user === name ? "primary" : ""} aria-current={user === name} onClick={() => seeAs(user)}>
          {text.roles[user] ?? user}
        </button>
      ))}
    </section>
  );
}
