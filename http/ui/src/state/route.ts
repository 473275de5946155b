// A URL is #/SCREEN?STATE, such as #/deliveries?table=labs&year=2025.

import { signal } from "@preact/signals";
import { type Params, queryString } from "../api/http";

export function parseRoute(hash: string) {
  const [, screen, search] = /^#?\/?([^?]*)(.*)/s.exec(hash)!;
  return { screen, params: Object.fromEntries(new URLSearchParams(search)) as Record<string, string | undefined> };
}

export const route = signal(parseRoute(location.hash));
const isBehind = () => JSON.stringify(parseRoute(location.hash)) !== JSON.stringify(route.value);

// Following a link fires popstate too. hashchange would come later, even after keys that were pressed since.
addEventListener("popstate", () => (route.value = parseRoute(location.hash)));
addEventListener("hashchange", () => isBehind() && (route.value = parseRoute(location.hash)));

export const linkTo = (screen: string, params?: Params) => `#/${screen}${queryString(params)}`;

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
