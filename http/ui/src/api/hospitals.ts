import { computed, signal } from "@preact/signals";
import { isMonth, withName } from "../lib/format";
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

/** The further ones, of which the user knows only the names. */
const namedHospitals = signal<Hospital[]>([]);

const LONG_LIST = 500;
const LONG_LIST_KEPT_MS = 300_000;
let readAt = 0;

export async function readHospitals() {
  knownHospitals.value = await readAll<Hospital>(v1`/sources`);
  readAt = Date.now();
  return knownHospitals.value;
}

/** Every page needs the names, but a long list would cost more than most pages do, so it is kept for a while. */
export async function refreshHospitals() {
  const kept = knownHospitals.value.length > LONG_LIST && Date.now() - readAt < LONG_LIST_KEPT_MS;
  return kept ? knownHospitals.value : readHospitals();
}

/** The months for which any hospital that the user sees has sent a file, oldest first. */
export const readLoadedMonths = async (table: string) =>
  (await readAll<{ period: string }>(v1`/tables/${table}/periods`)).map(({ period }) => period).filter(isMonth);

export const hospitalNames = computed(
  (): Names =>
    new Map(
      [...knownHospitals.value, ...namedHospitals.value].flatMap(({ source, name }) => (name ? [[source, name]] : [])),
    ),
);

export const hospitalLabel = (code = "") => withName(code, hospitalNames.value.get(code));

export const hospitalChoice = (code: string): [string, string] => [code, hospitalLabel(code)];

/** Adds the names that an applicant or an auditor may pick among, without any right on the hospitals' rows. */
export async function readAllHospitalNames(): Promise<Hospital[]> {
  const [own, others] = await Promise.all([refreshHospitals(), readAll<Hospital>(v1`/hospital-names`)]);
  const known = new Set(own.map(({ source }) => source));
  namedHospitals.value = others.filter(({ source }) => !known.has(source));
  return [...own, ...namedHospitals.value];
}
