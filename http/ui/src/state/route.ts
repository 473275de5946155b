// A URL is #/SCREEN?STATE, such as #/deliveries?table=labs&year=2025.

import { signal } from "@preact/signals";
import { type Params, queryString } from "../api/http";
import { conceal, reveal } from "./concealed";

export function parseRoute(hash: string) {
  const [, screen, search] = /^#?\/?([^?]*)(.*)/s.exec(hash)!;
  return {
    screen,
    params: reveal(Object.fromEntries(new URLSearchParams(search))) as Record<string, string | undefined>,
  };
}

export const route = signal(parseRoute(location.hash));
const isBehind = () => JSON.stringify(parseRoute(location.hash)) !== JSON.stringify(route.value);

// Following a link fires popstate too. hashchange would come later, even after keys that were pressed since.
addEventListener("popstate", () => (route.value = parseRoute(location.hash)));
addEventListener("hashchange", () => isBehind() && (route.value = parseRoute(location.hash)));

/** Spells a screen's whole state, for the server to store. It is not for the address bar. */
export const stateOf = (screen: string, params?: Params) => `#/${screen}${queryString(params)}`;

export const linkTo = (screen: string, params?: Params) => stateOf(screen, conceal(params));

/** Links to the current screen with some parameters changed. */
export const linkWith = (changes: Params) => linkTo(route.value.screen, { ...route.value.params, ...changes });

export function navigate(hash: string) {
  if (hash !== location.hash) history.pushState(null, "", hash);
  route.value = parseRoute(hash);
}

/** Navigates without adding a step for Back. */
export function redirect(hash: string) {
  // If the user has just followed a link, the old screen must not pull them back.
  if (isBehind()) return;

  history.replaceState(null, "", hash);
  route.value = parseRoute(hash);
}

export const setParams = (changes: Params) => navigate(linkWith(changes));

/** Reports whether the page may name a patient, and so may its title. */
export const isConcealed = () => !!conceal(route.value.params).kept;

/** Takes a patient out of a URL that came from elsewhere, such as an old bookmark. */
export function concealRoute() {
  if (isConcealed() && linkWith({}) !== location.hash) redirect(linkWith({}));
}
