// Also runs alone: node test/run.js e2e/tiers
import "./setup";
import { equal } from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { api, eventually, items, scalar, scratch } from "./cluster";
import { type Person, story } from "./person";

const LOCAL = "Periods on disk (empty for all)";
const KEEP = "Periods to keep (empty for all)";

const load = (month: number) =>
  api("PUT", `/tables/visits/load?source=Northside&period=2024-0${month}`, `ward,n\nA,${month}\nB,${10 * month}\n`);
const row = (p: Person, text: string) => p.page.locator("main tr", { hasText: text });

story("a steward lets old months go cold, and deletes the oldest after a dry run", "steward1", async (p) => {
  for (const month of [1, 2, 3, 4]) await load(month);
  await p.open("tables?table=visits&tab=storage");
  await p.see("All periods are kept");
  await p.inspect("storage-plain");

  await p.click("Set limits");
  await p.confirm({ [LOCAL]: "2" });
  await row(p, "February 2024")
    .locator(".badge", { hasText: /^Cold$/ })
    .waitFor();
  await row(p, "March 2024")
    .locator(".badge", { hasText: /^On disk$/ })
    .waitFor();
  await p.inspect("storage");

  await p.click("Set limits");
  await p.fill({ [KEEP]: "3" });
  await p.inspect("storage-limits");
  await p.click("Set limits");
  await p.see("This deletes 1 period with 2 rows");
  await p.page.keyboard.press("Enter"); // must not confirm
  await p.inspect("storage-retention");

  await load(5); // now February would go too, which the dialog has not shown
  await p.click("Delete 1 period");
  await p.see("This deletes 2 periods with 4 rows");
  equal(await scalar("SELECT COUNT(*) FROM visits"), 10);
  await p.confirm();
  await row(p, "February 2024").waitFor({ state: "detached" });
  await row(p, "March 2024")
    .locator(".badge", { hasText: /^Cold$/ })
    .waitFor();

  await p.go("SQL");
  await p.run("EXPLAIN SELECT ward, n FROM visits");
  await p.see(/cold=1\b/);
});

/** Copies a backup as a restore would have left it. A real restore would end this cluster. */
async function setAside(): Promise<string> {
  await eventually("the first scheduled backup", async () => (await items("/backups")).length);
  const [{ name: original }] = await items("/backups");
  const name = `${original.replace(/-scheduled$/, "")}-set-aside`;

  const [from, to] = [original, name].map((backup) => join(scratch, "mirror/backups", backup));
  const manifest = JSON.parse(readFileSync(join(from, "backup.json"), "utf8"));
  cpSync(from, to, { recursive: true, filter: (path) => !path.endsWith("backup.json") });
  writeFileSync(join(to, "backup.json"), JSON.stringify({ ...manifest, name, scheduled: false, set_aside: true }));
  return name;
}

story("an operator sees what is cold, and discards a state that was set aside", "operator1", async (p) => {
  const name = await setAside();
  await p.go("Cluster");
  await p.see("Cold, history included");
  await p.click("Mirror and backups");
  await p.see("Oldest unmirrored change");
  await p.see("Set aside by a restore");
  await p.inspect("set-aside");

  await p.click("Discard", name);
  await p.confirm();
  await row(p, name).waitFor({ state: "detached" });
  await api("DELETE", "/tables/visits");
});

story("a steward sorts a table of results by test", "steward1", async (p) => {
  await api("PUT", "/tables/unordered/load?source=Northside&period=2024-01", "test,value\nZINC,1.5\nALB,2.5\n");
  await api("PUT", "/tables/unordered/measure", { test: "test", value: "value" });
  await p.open("tables?table=unordered&tab=storage");
  await p.see("A question about one test reads all tests");
  await p.click("Sort the table");
  await p.confirm({});
  await p.see("Each delivery is sorted by test.");
  await eventually("the sort", async () => (await scalar("SELECT test FROM unordered LIMIT 1")) === "ALB");
  await api("DELETE", "/tables/unordered");
});
