// What the sender has decided lives in the URL, so it survives a reload and a new sign-in.

import type { Params } from "../api/http";
import { splitList } from "../lib/lists";
import { linkWith, redirect, route } from "../state/route";
import { parseJSON } from "../state/storage";

export type Mode = "replace" | "append";

/** Stands for the period of a list, which has none. */
const WHOLE = "all";

const decided = (mode: Mode) => splitList(route.value.params[mode]);

export const decide = (params: Params) => redirect(linkWith(params));

/** What a file does to the rows that its period has. Only a corrected month needs no decision. */
export const modeOf = (period = "") =>
  (["append", "replace"] as const).find((mode) => decided(mode).includes(period || WHOLE));

/** Returns the changes to the URL that give some periods a mode, or none. */
export function withMode(periods: string[], mode?: Mode): Params {
  const named = periods.map((period) => period || WHOLE);
  const list = (of: Mode) =>
    [...decided(of).filter((period) => !named.includes(period)), ...(of === mode ? named : [])].join();
  return { replace: list("replace"), append: list("append") };
}

/** The months that the sender has chosen, by upload and part. An empty one leaves the part out. */
export const chosenMonths = () => parseJSON<Record<string, Record<string, string>>>(route.value.params.periods, {});

export function chooseMonth(upload: string, part: { names: string[]; period: string }, month: string) {
  const chosen = chosenMonths();
  for (const name of part.names) (chosen[upload] ??= {})[name] = month;
  // Agreeing to replace a month was about the rows that were meant for it then.
  decide({ periods: JSON.stringify(chosen), ...withMode([month, part.period]) });
}
