import { ApiError, call, type Params, problemOf, readAll, request } from "./http";

/** A definition as it was read. */
export interface Version<T> {
  stored: T;
  /** Fails with definition-changed if anybody else has changed the definition since. The method defaults to PUT. */
  write(body: unknown, options?: { method?: string; params?: Params }): Promise<void>;
}

export interface Source {
  path: string;
  /** Of the request that reads it. */
  params?: Params;
  /** A setting that was never made is read as null. */
  optional?: boolean;
  /** The path is a list, which has one version for all its items. */
  list?: boolean;
}

export function versionOf<T>(path: string, stored: T, etag?: string | null): Version<T> {
  return {
    stored,
    async write(body, { method = "PUT", params } = {}) {
      const response = await request(method, path, { body, params, headers: etag ? { "If-Match": etag } : {} });
      etag = response.headers.get("ETag") ?? etag;
    },
  };
}

export async function readVersion<T>({ path, params, optional, list }: Source): Promise<Version<T>> {
  try {
    const response = await request(list ? "HEAD" : "GET", path, { params });
    return versionOf(path, await (list ? readAll(path) : response.json()), response.headers.get("ETag"));
  } catch (error) {
    if (!(optional && error instanceof ApiError && error.problem.status === 404)) throw error;
    return versionOf(path, null as T, error.headers?.get("ETag"));
  }
}

/** Fails with definition-exists rather than replace anything. */
export const createNew = <T>(path: string, body: unknown) =>
  call<T>("PUT", path, { body, headers: { "If-None-Match": "*" } });

const MAX_ATTEMPTS = 20;
const TAKEN = ["definition-exists", "study-exists"];

/** The path of each kind, the separator in its names, and the letters that leave room for a number. */
const COLLECTIONS = {
  dashboard: ["dashboards", "-", 48],
  schedule: ["schedules", "-", 48],
  cohort: ["cohorts", "_", 40],
  study: ["studies", "_", 33],
} as const;

/** Turns a title into a name of lower-case letters and digits, with a separator between the words. */
export const slugOf = (title: string, separator: string) =>
  (
    title
      .toLowerCase()
      .normalize("NFKD")
      .replace(/\p{M}/gu, "")
      .match(/[a-z\d]+/g) ?? []
  )
    .join(separator)
    .slice(0, 48);

/**
 * Creates something whose user has given it a title, and returns its name. The name follows the title where that has
 * Latin letters. One that is taken gets a number, even if the user cannot see by what.
 */
export async function createTitled(kind: keyof typeof COLLECTIONS, title: string, body: unknown): Promise<string> {
  const [path, separator, longest] = COLLECTIONS[kind];
  const stem = slugOf(title, separator).slice(0, longest) || kind;
  for (let attempt = 1; ; attempt++) {
    const suffix = attempt < 5 ? attempt : Math.floor(Math.random() * 1e6);
    const name = attempt === 1 ? stem : stem + separator + suffix;
    try {
      await createNew(`/v1/${path}/${name}`, body);
      return name;
    } catch (error) {
      if (!TAKEN.includes(problemOf(error).code) || attempt === MAX_ATTEMPTS) throw error;
    }
  }
}
