import { useEffect, useErrorBoundary, useLayoutEffect, useRef } from "preact/hooks";
import { stopAttended } from "../api/attended";
import { refreshHospitals } from "../api/hospitals";
import { call, read, v1 } from "../api/http";
import { can, me, setUpUsers } from "../api/me";
import { readPlatform } from "../api/platform";
import { pendingWarnings } from "../api/warnings";
import { CONTENTS_PAGE, SCREEN_PAGES } from "../lib/manual";
import { useLoad } from "../state/load";
import { linkTo, parseRoute, redirect, route } from "../state/route";
import { forgetSealed } from "../state/sealed";
import { openStorage } from "../state/storage";
import { t } from "../text/en";
import { Overlays } from "../widgets/dialog";
import { Action } from "../widgets/form";
import { Page } from "../widgets/layout";
import { Await, Failure, Verbatim } from "../widgets/notice";
import { Awaiting } from "./awaiting";
import { DemoRoles } from "./demo";
import { announceSignOut, claimBrowser } from "./owner";
import { mayOpen, menuSections, screens, sectionName } from "./screens";
import { readIdentity, StudyChoice } from "./study";

export function App() {
  const identity = useLoad(async () => {
    me.value = await readIdentity();
    claimBrowser(me.value.name);
    await Promise.all([learnNames(), readPlatform(), openStorage()]);
    route.value = parseRoute(location.hash); // its state may be in that storage
    return me.value;
  }, []);
  if (identity.data) return <Shell />;
  return (
    <main class="stack">
      <h1>Assay</h1>
      <Await value={identity}>{() => null}</Await>
    </main>
  );
}

/** Without the list, hospitals go by their codes. */
const learnNames = () => can("select", "load", "manage", "approve") && refreshHospitals().catch(() => {});

async function signOut() {
  await stopAttended();
  await call("POST", v1`/auth/logout`);
  await forgetSealed();
  announceSignOut();
  location.assign("/signin");
}

/** Without users nobody has a role to start from, so a dashboard comes first. The demo starts there too. */
async function startPage(screen: string): Promise<string> {
  const { method, name, demo_users } = me.value;
  if (method !== "open" && name !== demo_users?.[0]) return linkTo(screen);
  const found = await read<{ items: { name: string }[] }>(v1`/dashboards`).catch(() => undefined);
  return found?.items.length ? linkTo("dashboard", { name: found.items[0].name }) : linkTo(screen);
}

function Shell() {
  const menu = menuSections();
  const home = can("operate") && !can("manage") ? "activity" : (menu[0]?.[0] ?? "account");
  const name = route.value.screen;
  const current = screens.get(name)?.parent ?? name;
  const section = menu.find((names) => names.includes(current)) ?? [];
  const link = (key: string, isCurrent: boolean, label?: string) => (
    <a href={linkTo(key)} aria-current={isCurrent}>
      {label ?? screens.get(key)!.label}
    </a>
  );
  const main = useRef<HTMLElement>(null);

  useLayoutEffect(() => {
    if (!name) void startPage(home).then((link) => route.value.screen || redirect(link));
    void learnNames();
    void readPlatform();
    main.current?.focus();
    scrollTo(0, 0);
  }, [name]);

  return (
    <>
      <DemoRoles />
      <header class="no-print">
        <a class="brand" href="#/">
          Assay
        </a>
        <nav aria-label={t.shell.mainMenu}>
          {menu.map((names) => link(names[0], names === section, sectionName(names)))}
        </nav>
        <div class="row">
          <StudyChoice />
          <a href={SCREEN_PAGES[name] ?? SCREEN_PAGES[current] ?? CONTENTS_PAGE} target="_blank" rel="noreferrer">
            {t.shell.manual}
          </a>
          <a href={linkTo("account")}>{me.value.name || t.shell.settings}</a>
          {me.value.method === "open" ? (
            <Action run={setUpUsers}>{t.shell.setUpUsers}</Action>
          ) : (
            me.value.method !== "demo" && <Action run={signOut}>{t.shell.signOut}</Action>
          )}
        </div>
      </header>
      {section.length > 1 && (
        <nav class="tabs section no-print" aria-label={t.shell.section}>
          {section.map((key) => link(key, key === current))}
        </nav>
      )}
      <main class="stack" ref={main} tabIndex={-1} data-screen={name}>
        {pendingWarnings.value.length > 0 && (
          <div class="stack pending no-print">
            <Verbatim warnings={pendingWarnings.value} />
            <button onClick={() => (pendingWarnings.value = [])}>{t.widgets.dismiss}</button>
          </div>
        )}
        {name === home && <Awaiting />}
        {name && <CurrentScreen key={name} name={name} />}
      </main>
      <Overlays />
    </>
  );
}

function CurrentScreen({ name }: { name: string }) {
  const screen = screens.get(name);
  const code = useLoad(async () => screen?.load(), []);
  const [crash, recover] = useErrorBoundary();
  useEffect(recover, [route.value]);

  const isOfOtherTab = !!route.value.params.kept;
  if (!screen || !mayOpen(screen) || isOfOtherTab) {
    return (
      <Page title={t.shell.notAvailable}>
        <p>{isOfOtherTab ? t.shell.keptElsewhere : t.shell.noSuchPage}</p>
      </Page>
    );
  }
  if (crash || code.error) {
    return (
      <Page title={t.shell.broken}>
        <Failure error={crash ?? code.error} retry={() => location.reload()} />
      </Page>
    );
  }
  return <Await value={code}>{(Content) => Content && <Content />}</Await>;
}
