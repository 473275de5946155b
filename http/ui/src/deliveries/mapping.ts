// The load option columns=.
import { parseJSON } from "../state/storage";

/** The results under one heading of a file that has a column for each test. */
export interface Test {
  code?: string;
  unit?: string;
  /** Its further headings, and their columns. */
  columns?: Record<string, string>;
}

/** The column for each heading, or its test. null leaves the heading out. */
export type Mapping = Record<string, string | Test | null>;

/** The choice that leaves a heading out. No column has a slash in its name. */
export const LEFT_OUT = "/";

export const isTest = (target: Mapping[string] | undefined): target is Test => !!target && typeof target === "object";

export function parseMapping(text = ""): Mapping {
  if (text.startsWith("{")) return parseJSON<Mapping>(text, {});
  const pairs = [...text.matchAll(/([^|]*):([^|:]*)/g)];
  return Object.fromEntries(pairs.map(([, heading, column]) => [heading, column || null]));
}

export function formatMapping(mapping: Mapping): string {
  const pairs = Object.entries(mapping).map(([heading, column]) => [heading, column ?? ""]);
  const isPlain = !Object.values(mapping).some(isTest) && !/[:|{]/.test(pairs.join());
  return isPlain ? pairs.map((pair) => pair.join(":")).join("|") : JSON.stringify(mapping);
}

/** Fields are merged only if the mapping names them all, so this adds those that have the name of a chosen column. */
export function withNamesakes(mapping: Mapping, headings: string[]): Mapping {
  const columns = Object.values(mapping).filter((target) => typeof target === "string");
  const namesakes = headings.flatMap((heading) => {
    const column = columns.find((name) => name.toLowerCase() === heading.toLowerCase());
    return column ? [[heading, column]] : [];
  });
  return { ...Object.fromEntries(namesakes), ...mapping };
}
