export const range = (length: number) => Array.from({ length }, (_, i) => i);

export const unique = <T>(items: T[]) => [...new Set(items)];

/** Splits what a person typed, at commas and line ends. */
export const splitList = (text = "") =>
  text
    .split(/[,\n]/)
    .map((item) => item.trim())
    .filter(Boolean);

export function extent(values: number[]): [number, number] {
  return [values.reduce((a, b) => Math.min(a, b), Infinity), values.reduce((a, b) => Math.max(a, b), -Infinity)];
}
