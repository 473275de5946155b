import { tableFromIPC } from "@uwdata/flechette";
import { type Cell, cellText } from "../lib/values";
import { t } from "../text/en";
import { ApiError } from "./http";
import type { Column, Warning } from "./types";
import { warningsOf } from "./warnings";

export interface Rows {
  columns: Column[];
  rows: Cell[][];
  warnings?: Warning[];
}

const END_OF_STREAM = "255,255,255,255,0,0,0,0";

/** Some proxies pass an aborted response on as if it were whole. */
async function wholeStream(response: Response): Promise<Uint8Array> {
  const bytes = new Uint8Array(await response.arrayBuffer().catch(() => new ArrayBuffer(0)));
  if (bytes.subarray(-8).join() !== END_OF_STREAM) throw new ApiError({ code: "cut-off", detail: t.api.cutOff });
  return bytes;
}

export async function decodeRows(response: Response): Promise<Rows> {
  const exact = { useBigInt: true, useDecimalInt: true, useBigIntTimestamp: true };
  const table = tableFromIPC(await wholeStream(response), exact);
  const columns = table.schema.fields.map((f) => ({ name: f.name, type: f.metadata?.get("assay.type") ?? "" }));

  const cells = columns.map(({ type }, i) => Array.from(table.getChildAt(i), (value) => cellText(value, type)));
  const rows = Array.from({ length: table.numRows }, (_, row) => cells.map((column) => column[row]));
  return { columns, rows, warnings: warningsOf(response) };
}
