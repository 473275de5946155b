// Each study has its own pseudonyms, so a member works in one at a time.

import { signal } from "@preact/signals";
import { call, read, readAll, v1, working } from "../api/http";
import { type Identity, me, myStudies } from "../api/me";

const studyKey = (user: string) => `assay.study.${user}`;

/** The user outside any study. */
export const outsideStudies = signal<Identity | undefined>(undefined);

async function readTitles({ studies = [] }: Identity) {
  // Without the list, studies go by their names.
  const known = studies.length ? await readAll<{ name: string; title?: string }>(v1`/studies`).catch(() => []) : [];
  myStudies.value = new Map(studies.map((name) => [name, known.find((each) => each.name === name)?.title || name]));
}

/**
 * Returns the user as they are in the study that this tab has chosen, while that runs. A member without rights of their
 * own is always in one.
 */
export async function readIdentity(): Promise<Identity> {
  const unchosen = await call<Identity>("GET", v1`/me`, { headers: { "Assay-Study": "" } });
  outsideStudies.value = unchosen;
  await readTitles(unchosen);
  const chosen = unchosen.studies?.find((name) => name === sessionStorage.getItem(studyKey(unchosen.name)));
  working.study = chosen ?? unchosen.default_study ?? "";
  return working.study ? read<Identity>(v1`/me`) : unchosen;
}

/** An approval or an end changes the studies that a user can work in, and what the menu offers. */
export const refreshIdentity = () => readIdentity().then((now) => (me.value = now));

/** Chooses the study in which this tab works, or none. Every page then starts anew, without the rows of the last. */
export function workIn(study: string) {
  sessionStorage.setItem(studyKey(me.value.name), study);
  location.reload();
}
