import type { Group, Measure } from "./question";
import type { Related } from "./related";

interface Column {
  name: string;
  sql: string;
}

interface Figure extends Column {
  role: "measure" | "base" | "known" | "unknown" | "from" | "to" | "basis" | "sign";
  measure: Measure;
  /** With it, the SQL reads the other columns of the result, and not those of the table. */
  related?: Related;
}

/**
 * A column of the result. Those that are known and unknown say how many rows a share rests on. A measure that is shown
 * in relation to others has the figure itself beside it, as its base.
 */
export type Output = (Column & { role: "group" | "unit"; group: Group }) | Figure;

export const isRelated = (output: Output): output is Figure & { related: Related } =>
  "related" in output && !!output.related;

/**
 * Reports whether a column counts rows, patients or values. Without any rows it is 0, where other figures are empty.
 */
export function isCount(output: Output): boolean {
  if ("group" in output || isRelated(output)) return false;
  const isFigure = output.role === "measure" || output.role === "base";
  return isFigure
    ? ["count", "patients", "matching", "distinct"].includes(output.measure.fn)
    : ["known", "unknown", "basis"].includes(output.role);
}
