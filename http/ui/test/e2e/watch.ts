import type { BrowserContext } from "playwright-core";

/** The console has no images, so one appears only if this became markup. */
export const MARKUP = "<img src=x>";

/** The text fields that any story has shown, and those that were given MARKUP, as "screen: label". */
export const fields = { shown: new Set<string>(), marked: new Set<string>() };

export type Sighting = "image" | "toast" | "pointer" | keyof typeof fields;

/** Runs in every page. It sees what comes and goes between two steps of a test. */
function observe(markup: string) {
  if (location.pathname.startsWith("/docs")) return; // the manual has pictures, and a Go test of its search field
  const { sighted } = window as unknown as { sighted(kind: Sighting, text: string): void };
  const known = new WeakSet<Element>();
  // A field for numbers hands on nothing else.
  const isText = (input: HTMLInputElement) =>
    ["text", "search"].includes(input.type) && !input.readOnly && !input.matches(".numeric");
  // The URL changes before the screen does, and the old screen can still draw a field in between.
  const screen = () => document.querySelector("main")?.dataset.screen ?? "signin";
  // The search of a list, a picker or the console is the same code on every screen, and its text goes nowhere else.
  const widgetOf = (input: Element) =>
    [".list-search input", "input.choice", ".search input"].find((widget) => input.matches(widget));
  const nameOf = (input: HTMLInputElement) =>
    widgetOf(input) ?? `${screen()}: ${input.labels![0].textContent.split(":")[0].trim()}`;

  let toast = "";
  function look() {
    if (document.images.length) sighted("image", location.hash);
    for (const input of document.querySelectorAll("input")) {
      if (!known.has(input) && isText(input) && input.checkVisibility()) {
        known.add(input);
        sighted("shown", nameOf(input));
      }
    }
    const now = document.querySelector(".toast")?.textContent ?? "";
    if (now !== toast && (toast = now)) sighted("toast", now);
  }
  new MutationObserver(look).observe(document, { subtree: true, childList: true, characterData: true });
  // The fields of a panel come into sight without any change to the document.
  addEventListener("toggle", ({ target }) => (target as HTMLElement).popover && look(), true);

  addEventListener("pointerdown", () => sighted("pointer", location.hash));
  addEventListener(
    "input",
    ({ target }) => {
      if (target instanceof HTMLInputElement && target.value.includes(markup)) sighted("marked", nameOf(target));
    },
    true,
  );
}

export async function watch(context: BrowserContext, sighted: (kind: Sighting, text: string) => void) {
  await context.exposeFunction("sighted", sighted);
  await context.addInitScript(observe, MARKUP);
}
