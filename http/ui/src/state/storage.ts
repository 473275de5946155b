// What the browser remembers for each user. It never holds rows or credentials.

import { me } from "../api/me";
import { t } from "../text/en";
import { notify } from "./toast";

const keyOf = (name: string) => `assay.${name}.${me.value.name}`;

export function parseJSON<T>(text: string | null | undefined, fallback: T): T {
  try {
    return JSON.parse(text ?? "") ?? fallback;
  } catch {
    return fallback;
  }
}

export const recall = <T>(name: string, fallback: T, store = localStorage) =>
  parseJSON(store.getItem(keyOf(name)), fallback);

export function remember(name: string, value: unknown, store = localStorage) {
  try {
    store.setItem(keyOf(name), JSON.stringify(value));
  } catch {
    notify(t.lib.storageFull);
  }
}
