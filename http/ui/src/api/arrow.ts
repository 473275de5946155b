import { tableFromIPC } from "@uwdata/flechette";
import { type Cell, cellText } from "../lib/values";
import type { Column } from "./types";

export interface Rows {
  columns: Column[];
  rows: Cell[][];
  warning?: string;
}

export async function decodeRows(response: Response): Promise<Rows> {
  const exact = { useBigInt: true, useDecimalInt: true, useBigIntTimestamp: true };
  const table = tableFromIPC(await response.arrayBuffer(), exact);
  const columns = table.schema.fields.map((f) => ({ name: f.name, type: f.metadata?.get("assay.type") ?? "" }));

  const cells = columns.map(({ type }, i) => Array.from(table.getChildAt(i), (value) => cellText(value, type)));
  const rows = Array.from({ length: table.numRows }, (_, row) => cells.map((column) => column[row]));
  return { columns, rows, warning: response.headers.get("Assay-Warning") ?? undefined };
}
