export const range = (length: number) => Array.from({ length }, (_, i) => i);

export const unique = <T>(items: T[]) => [...new Set(items)];

/** Splits what a person typed, at commas and line ends. */
export const splitList = (text = "") =>
  text
    .split(/[,\n]/)
    .map((item) => item.trim())
    .filter(Boolean);

/** Splits mail addresses and URLs at blanks and commas, and at the semicolons that mail programs put between them. */
export const splitAddresses = (text = "") =>
  text
    .split(/[\s,]+/)
    .flatMap((item) => (item.includes("://") ? item.replace(/;$/, "") : item.split(";")))
    .filter(Boolean);

/** A contact may have a name before its address, with blanks and commas. */
export const splitContacts = (text: string) => text.split(/[;\n]/);

export function extent(values: number[]): [number, number] {
  return [values.reduce((a, b) => Math.min(a, b), Infinity), values.reduce((a, b) => Math.max(a, b), -Infinity)];
}

/** Collects items by key, in the order in which the keys first appear. */
export function groupBy<T, K>(items: T[], keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)!.push(item);
  }
  return groups;
}

/** Divides sorted items into runs whose places follow one another in steps of 1. */
export function runsOf<T>(items: T[], place: (item: T) => number): T[][] {
  const runs: T[][] = [];
  items.forEach((item, i) => {
    if (!i || Math.round(place(item) - place(items[i - 1])) !== 1) runs.push([]);
    runs.at(-1)!.push(item);
  });
  return runs;
}
