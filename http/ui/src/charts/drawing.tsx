import type { Rows } from "../api/arrow";
import type { Cell } from "../lib/values";
import { t } from "../text/en";
import { Notice } from "../widgets/notice";
import type { ChartSpec } from "./spec";

export interface ChartOptions {
  spec: ChartSpec;
  /** The number of leading columns that are groups. */
  keys?: number;
  onPick?(row: Cell[]): void;
  /** Sorts the result by a column, highest first. */
  onRank?(column: string): void;
}

export type Drawing = Rows & ChartOptions;

export function Omitted({ rows }: { rows: number }) {
  return rows ? <Notice tone="warn">{t.charts.omitted(rows)}</Notice> : null;
}
