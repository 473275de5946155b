import { computed, signal } from "@preact/signals";
import { withName } from "../lib/format";
import { readAll, v1 } from "./http";
import type { Names } from "./types";

export interface Hospital {
  source: string;
  name?: string;
  contacts?: string[];
  first_period?: string;
  last_period?: string;
}

/** The list as it was last read, as far as the user may see it. */
export const knownHospitals = signal<Hospital[]>([]);

export const readHospitals = async () => (knownHospitals.value = await readAll<Hospital>(v1`/sources`));

export const hospitalNames = computed(
  (): Names => new Map(knownHospitals.value.flatMap(({ source, name }) => (name ? [[source, name]] : []))),
);

export const hospitalLabel = (code = "") => withName(code, hospitalNames.value.get(code));

export const hospitalChoice = (code: string): [string, string] => [code, hospitalLabel(code)];
