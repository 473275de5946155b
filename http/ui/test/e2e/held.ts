// Also runs alone: node test/run.js e2e/held
import "./setup";
import { equal } from "node:assert/strict";
import { range } from "../../src/lib/lists";
import { api, eventually, PASSWORD, scalar } from "./cluster";
import { story } from "./person";

// Through the browser's node, which then has the change.
const sql = (statement: string) => api("POST", "/sql", statement, 1);
const TABLES = ["swabs", "keyed_swabs"];
const SLOT = "source=Lakeside&period=2025-03";

/** The tables have no rule that withdraws a cancelled result, so a file that has some is held. */
const file = (from: number, rows: number, status = "cancelled") =>
  "id,taken,result,status\n" +
  range(rows)
    .map((i) => `S${from + i},2025-03-${10 + i},none,${status}\n`)
    .join("");

const expectRows = (table: string, rows: number) =>
  eventually(`${rows} rows in ${table}`, async () => (await scalar(`SELECT COUNT(*) FROM ${table}`)) === rows);

story("a clerk is asked before a file displaces a held one", null, async (p) => {
  for (const table of TABLES) {
    const key = table === "swabs" ? "" : ", PRIMARY KEY (id)";
    await sql(`CREATE TABLE ${table} (id TEXT, taken DATE, result TEXT, status TEXT${key})`);
    await api("PUT", `/tables/${table}/load?${SLOT}&filename=first.csv`, file(0, 10), 1);
  }
  const clerk = { name: "swabber", roles: ["hospital"], attributes: { source: ["Lakeside"] }, password: PASSWORD };
  await api("POST", "/users", clerk, 1);
  await api("PUT", `/tables/keyed_swabs/load?${SLOT}&filename=late.csv&mode=append`, file(8, 5), 1);

  await p.visit();
  await p.signIn("swabber");
  for (const slot of ["source=Lakeside", SLOT]) {
    await p.openAfresh(`send?table=swabs&${slot}`);
    await p.drop("late.csv", file(10, 3));
    await p.see("This month already has 10 rows");
    await p.see("This discards 1 file awaiting approval");
  }
  await p.page.getByLabel(/^Add to them/).check();
  await p.click("Add 3 rows");
  await p.see("it adds to the month's other files");
});

story("a steward approves the files of a month in any order", "steward1", async (p) => {
  for (const [table, order] of [
    ["swabs", ["first.csv", "late.csv"]],
    ["keyed_swabs", ["late.csv", "first.csv"]],
  ] as const) {
    await p.openAfresh(`month?table=${table}&${SLOT}`);
    const entry = (name: string) => p.page.locator(".timeline > li", { hasText: name });
    await entry("first.csv").getByText("it replaces any files").waitFor();
    await entry("late.csv").getByText("it adds to the month's other files").waitFor();
    for (const name of order) {
      await entry(name).getByRole("button", { name: "Approve" }).click();
      await entry(name).getByText("Once approved").waitFor({ state: "detached" });
    }
    await expectRows(table, 13);
  }
});

story("a clerk learns that a file was sent before", "swabber", async (p) => {
  const april = file(20, 10, "final").replaceAll("-03-", "-04-");
  await p.openAfresh("send?table=keyed_swabs");
  await p.drop("swabs.csv", april);
  await p.click("Load 1 month, 10 rows");
  await p.see("Stored safely: 1 month, 10 rows");
  await p.see("10 new");

  await p.click("Send more files");
  await p.drop("swabs.csv");
  await p.see("These rows were sent before, and count only once: April 2025");
  await p.see("Already loaded");
  equal(await p.page.getByText(/Stored safely|10 new/).count(), 0);

  for (const table of TABLES) await sql(`DROP TABLE ${table}`);
  await api("DELETE", "/users/swabber", undefined, 1);
});
