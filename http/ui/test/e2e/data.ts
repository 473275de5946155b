import { range } from "../../src/lib/lists";
import { api, eventually, scalar } from "./cluster";

const tests = ["Glucose", "Potassium", "CRP", "Glucose", "Urea", "CRP", "Glucose"];

/** A German export, with a title, decimal commas and leading zeros. */
export function labFile(month: number, rows: number): string {
  const lines = range(rows).map(
    (i) =>
      `00${i};${13 + (i % 15)}.0${month}.2025 08:30;${tests[i % 7]};${3 + (i % 7) + (i % (month + 1))},${i % 10}0\n`,
  );
  return "Laboratory export\n\npatient;taken;test;value\n" + lines.join("");
}

export const deliver = (source: string, month: number, rows: number) =>
  api("PUT", `/tables/labs/load?source=${source}&period=2025-0${month}`, labFile(month, rows));

export const ENDLESS = "SELECT MAX(a.value * b.value - c.value * d.value) FROM labs a, labs b, labs c, labs d";

export const expectRows = (period: string, rows: number) =>
  eventually(
    `${rows} rows in ${period}`,
    async () => (await scalar(`SELECT COUNT(*) FROM labs WHERE _period = '${period}'`)) === rows,
  );
