// The load option columns=, and the lines of a refusal that propose a value for it.
import { parseJSON } from "../state/storage";

/** The column for each heading. null leaves the heading out. */
export type Mapping = Record<string, string | null>;

export function parseMapping(text = ""): Mapping {
  if (text.startsWith("{")) return parseJSON<Mapping>(text, {});
  const pairs = [...text.matchAll(/([^|]*):([^|:]*)/g)];
  return Object.fromEntries(pairs.map(([, heading, column]) => [heading, column || null]));
}

export function formatMapping(mapping: Mapping): string {
  const pairs = Object.entries(mapping).map(([heading, column]) => [heading, column ?? ""]);
  return /[:|{]/.test(pairs.join()) ? JSON.stringify(mapping) : pairs.map((pair) => pair.join(":")).join("|");
}

export interface ProposedLine {
  heading: string;
  /** undefined if the sender must choose. */
  column?: string | null;
  guessed: boolean;
}

export function proposedLines(detail: string): ProposedLine[] {
  const unquote = (text: string) => parseJSON(text, text.slice(1, -1));
  const lines = detail.matchAll(/^ {2}("(?:[^"\\]|\\.)*") (?:-> (\?|"[^"]*")( \(a guess)?|is left out)/gm);
  return [...lines].map(([, heading, column, guess]) => ({
    heading: unquote(heading),
    column: column === "?" ? undefined : column ? unquote(column) : null,
    guessed: !!guess,
  }));
}

/** Fields are merged only if the mapping names them all, so this adds those that have the name of a chosen column. */
export function withNamesakes(mapping: Mapping, headings: string[]): Mapping {
  const namesakes = headings.flatMap((heading) => {
    const column = Object.values(mapping).find((name) => name?.toLowerCase() === heading.toLowerCase());
    return column ? [[heading, column]] : [];
  });
  return { ...Object.fromEntries(namesakes), ...mapping };
}
