// Also runs alone: node test/run.js e2e/attached
import "./setup";
import { equal } from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { api, eventually, scalar, scratch } from "./cluster";
import { story } from "./person";

const lake = join(scratch, "lake");

async function addFile(name: string, sql: string) {
  const answer = await api("POST", "/sql?format=parquet", sql);
  writeFileSync(join(lake, name), Buffer.from(await answer.arrayBuffer()));
}

story("a steward sees what an attached table holds, and refreshes it", "steward1", async (p) => {
  mkdirSync(lake, { recursive: true });
  await addFile("first", "SELECT 1 AS n");
  const table = await (await api("POST", "/tables/archive/attach", { location: pathToFileURL(lake).href })).json();
  await p.open("tables?table=archive");
  await p.see(table.holds.version);

  await addFile("second", "SELECT 2 AS n, 'g/l' AS unit");
  writeFileSync(join(lake, "notes.txt"), "not a table");
  await p.click("Refresh now");
  await p.see("The table now holds the newest files");
  await p.see("notes.txt");
  await p.see("unit is new");
  await p.inspect("attached");
  equal(await scalar("SELECT SUM(n) FROM archive"), 3);

  await p.click("Refresh regularly");
  await p.page.locator("dialog textarea").waitFor();
  equal(await p.page.locator("dialog textarea").inputValue(), "REFRESH TABLE `archive`");
  await p.page.locator("dialog [name=name]").fill("archive");
  await p.choose("How often", "By a cron expression");
  await p.page.locator("dialog [name=cron]").fill("@every 1h");
  await p.confirm();

  await addFile("third", "SELECT 4 AS n");
  await api("POST", "/schedules/archive/run");
  await eventually("the scheduled refresh", async () => (await scalar("SELECT SUM(n) FROM archive")) === 7);
  await p.open("tables");
  await api("DELETE", "/schedules/archive");
  await api("DELETE", "/tables/archive");
});
