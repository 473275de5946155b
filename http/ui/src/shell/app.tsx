import type { ComponentChildren } from "preact";
import { useEffect, useErrorBoundary, useLayoutEffect, useRef } from "preact/hooks";
import { refreshHospitals } from "../api/hospitals";
import { read, v1, working } from "../api/http";
import { can, me } from "../api/me";
import { readPlatform } from "../api/platform";
import { pendingWarnings } from "../api/warnings";
import { CONTENTS_PAGE, SCREEN_PAGES } from "../lib/manual";
import { readIdentity } from "../state/identity";
import { useLoad } from "../state/load";
import { linkTo, parseRoute, redirect, route } from "../state/route";
import { openStorage } from "../state/storage";
import { t } from "../text/en";
import { Overlays } from "../widgets/dialog";
import { Page, PageLead } from "../widgets/layout";
import { Await, Failure, Verbatim } from "../widgets/notice";
import { Awaiting, readAwaiting, renewAwaiting } from "./awaiting";
import { homeScreen, menuSections } from "./menu";
import { claimBrowser } from "./owner";
import { mayOpen, screens } from "./screens";
import { Sidebar } from "./sidebar";

export function App() {
  const start = useLoad(async () => {
    me.value = await readIdentity();
    claimBrowser(me.value.name);
    // The first screen's code arrives beside these answers. If that fails, the screen says so.
    screens
      .get(route.value.screen || homeScreen())
      ?.load()
      .catch(() => {});
    const guide = me.value.demo_users && import("./demo");
    const [demo] = await Promise.all([guide, learnNames(), readPlatform(), readAwaiting(), openStorage()]);
    route.value = parseRoute(location.hash); // its state may be in that storage
    return demo ? <demo.DemoGuide /> : null;
  }, []);
  if (start.data !== undefined) return <Shell guide={start.data} />;
  return (
    <main key="start" class="stack">
      <h1 class="unseen">Assay</h1>
      <Await value={start}>{() => null}</Await>
    </main>
  );
}

/** Without the list, hospitals go by their codes. */
const learnNames = () => can("select", "load", "manage", "approve") && refreshHospitals().catch(() => {});

/**
 * A member starts on their study. Without users nobody has a role to start from, so a dashboard comes first. The demo
 * starts there too.
 */
async function startPage(screen: string): Promise<string> {
  const { method, name, demo_users } = me.value;
  if (screen === "studies" && working.study) return linkTo("study", { name: working.study });
  if (method !== "open" && name !== demo_users?.[0]) return linkTo(screen);
  const found = await read<{ items: { name: string }[] }>(v1`/dashboards`).catch(() => undefined);
  return found?.items.length ? linkTo("dashboard", { name: found.items[0].name }) : linkTo(screen);
}

const OPENING_MS = 3000;

/**
 * Marks a screen as opening until the user acts. Meanwhile the styles hide what stands below a part that is still
 * loading, since it would be pushed away under the pointer. A slow part keeps nothing hidden for long.
 */
function markOpening(main: HTMLElement) {
  const control = new AbortController();
  const end = () => control.abort();
  const timer = setTimeout(end, OPENING_MS);
  control.signal.addEventListener("abort", () => (clearTimeout(timer), main.toggleAttribute("data-opening", false)));
  for (const type of ["pointerdown", "keydown", "input"]) main.addEventListener(type, end, { signal: control.signal });
  main.toggleAttribute("data-opening", true);
  return end;
}

function Shell({ guide }: { guide: ComponentChildren }) {
  const { screen: name, params } = route.value;
  const home = homeScreen();
  const parent = screens.get(name)?.parent;
  const menu = menuSections(parent ?? name);
  const current = menu.some(({ screens }) => screens.includes(name)) ? name : (parent ?? name);
  const section = menu.find(({ screens }) => screens.includes(current));
  const isHome = name === home || (home === "studies" && name === "study" && params.name === working.study);
  const main = useRef<HTMLElement>(null);

  useLayoutEffect(() => {
    if (!name) void startPage(home).then((link) => route.value.screen || redirect(link));
    void learnNames();
    void readPlatform();
    main.current!.focus();
    scrollTo(0, 0);
    return markOpening(main.current!);
  }, [name]);

  return (
    <>
      <Sidebar menu={menu} current={section} help={SCREEN_PAGES[name] ?? SCREEN_PAGES[current] ?? CONTENTS_PAGE}>
        {guide}
      </Sidebar>
      <div class="sheet">
        {section && section.screens.length > 1 && (
          <nav class="section no-print" aria-label={t.shell.section}>
            {section.screens.map((key) => (
              <a href={linkTo(key)} aria-current={key === current}>
                {screens.get(key)!.label}
              </a>
            ))}
          </nav>
        )}
        <main class="stack" ref={main} tabIndex={-1} data-screen={name}>
          {pendingWarnings.value.length > 0 && (
            <div class="stack pending no-print">
              <Verbatim warnings={pendingWarnings.value} />
              <button onClick={() => (pendingWarnings.value = [])}>{t.widgets.dismiss}</button>
            </div>
          )}
          {/* A question that is being asked has the page to itself. */}
          <PageLead.Provider value={isHome && !(name === "ask" && params.q) && <Awaiting />}>
            {name && <CurrentScreen key={name} name={name} isHome={isHome} />}
          </PageLead.Provider>
        </main>
      </div>
      <Overlays />
    </>
  );
}

function CurrentScreen({ name, isHome }: { name: string; isHome: boolean }) {
  const screen = screens.get(name);
  const code = useLoad(async () => (await Promise.all([screen?.load(), isHome && renewAwaiting()]))[0], []);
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
