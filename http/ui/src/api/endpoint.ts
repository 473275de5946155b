import { request, v1 } from "./http";
import { isListParameter, parameterNames, storedSQL } from "./statement";
import type { Statement } from "./types";
import { createNew } from "./version";

type Scalar = string | number | boolean;

export interface Parameter {
  name: string;
  type: string;
  description?: string;
  list?: boolean;
  default?: Scalar | Scalar[] | null;
  allowed?: Scalar[];
}

export interface Endpoint {
  name: string;
  sql?: string;
  description: string;
  parameters: Parameter[];
  run_as: string;
  database?: string;
  tz?: string;
  owner?: string;
  granted_to?: string[];
}

/** Declares a parameter as text, which adopts the type of its context as it does in the editor. */
export const declare = (sql: string, name: string): Parameter => ({
  name,
  type: "VARCHAR",
  list: isListParameter(sql, name),
});

/** The values with which the statement ran become the defaults. */
export function createEndpoint(name: string, statement: Statement) {
  const { sql, params = {}, zone = "UTC" } = statement;
  const parameters = parameterNames(sql).map((key) => ({ ...declare(sql, key), default: params[key] }));
  return createNew(v1`/endpoints/${name}`, { sql: storedSQL(statement), parameters, tz: zone || undefined });
}

/** Reads numbers among the values as text, so that saving again cannot round them. */
export async function readEndpoint(name: string): Promise<{ endpoint: Endpoint; etag: string }> {
  const response = await request("GET", v1`/endpoints/${name}`);
  const exact = (key: string, value: unknown, written?: { source?: string }) =>
    typeof value === "number" && key !== "version" ? (written?.source ?? value) : value;
  return { endpoint: JSON.parse(await response.text(), exact), etag: response.headers.get("ETag") ?? "" };
}

export const textsOf = (value: Parameter["default"]) => [value ?? []].flat().map(String);
