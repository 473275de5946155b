// Work that was made by forms is changed by forms, and can be brought back.

import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { api, eventually, PASSWORD, scratch, startAlone } from "./cluster";
import { type Person, story } from "./person";
import { MARKUP } from "./watch";

// The browser's node takes the writes too, so that it has applied them.
const call = (method: string, path: string, body?: string | object) => api(method, path, body, 1);
const get = async (path: string) => (await call("GET", path)).json();

const READINGS = [
  ["P1", "icu", 90],
  ["P2", "icu", 110],
  ["P3", "icu", 130],
  ["P4", "day", 70],
  ["P5", "day", 80],
] as const;
const FILE = ["patient,ward,level", ...READINGS.map(String), ""].join("\n");
const levelsOf = (ward: string) => READINGS.filter((row) => row[1] === ward).map((row) => row[2]);

function highestIn(ward: string) {
  const q = {
    filters: [{ column: "ward", op: "is", value: ward }],
    measures: [{ fn: "max", column: "level" }],
    groups: [],
  };
  return `ask?table=readings&q=${encodeURIComponent(JSON.stringify(q))}`;
}

const tiles = (p: Person) => p.page.locator(".tile h2").allInnerTexts();
const seeTiles = (p: Person, titles: string[]) =>
  eventually(String(titles), async () => String(await tiles(p)) === String(titles));
const seeOnCard = (p: Person, n: number) => p.page.locator(".tile").getByText(String(n), { exact: true }).waitFor();

/** Changes the question in the builder, and waits for its answer. */
async function chooseLowest(p: Person, ward: string) {
  await p.choose("Calculation", "Lowest");
  await p.seeSQL("MIN(");
  await p.seeFigure(Math.min(...levelsOf(ward)));
}

story("a card says its question in words, and is changed in Ask", null, async (p) => {
  for (const name of ["keeper", "onlooker"])
    await call("POST", "/users", { name, roles: ["analyst"], password: PASSWORD });
  await call("POST", "/sql", "CREATE TABLE readings (patient TEXT, ward TEXT, level INT) SUBJECT (patient)");
  await call("POST", "/sql", "GRANT SELECT (patient, ward, level, _source, _period) ON readings TO analyst");
  await call("PUT", "/tables/readings/load?source=H1&period=2025-01", FILE);
  await p.visit();
  await p.signIn("keeper");

  await p.open(highestIn("icu"));
  await p.click("Add to dashboard");
  await p.fill({ Title: "Peak", "Title of the dashboard": "Wards" });
  await p.click("Add to dashboard");
  await p.click("Open the dashboard");
  await seeOnCard(p, Math.max(...levelsOf("icu")));
  await p.see(/^Highest.* level, where ward is icu$/);

  await p.click("Actions: Peak");
  await p.click("Change");
  await p.see('You are changing the question of the card "Peak"');
  await chooseLowest(p, "icu");
  // The screen's code arrives before the key to what the tab has kept.
  await p.page.route("**/v1/me/draft-key", (route) => setTimeout(500).then(() => route.continue()), { times: 1 });
  await p.page.reload();
  await p.click("Save to the card");
  await p.field("Title").waitFor();
  await p.inspect("save-to-card");
  await p.fill({ Title: MARKUP });
  await p.confirm({ Title: "Trough" });
  await seeOnCard(p, Math.min(...levelsOf("icu")));
  await p.see(/^Lowest.* level, where ward is icu$/);
  equal((await get("/dashboards/wards")).cards.length, 1);

  // While the dashboard is being edited, the card goes into the draft with the other changes.
  await p.click("Edit");
  await p.click("Add SQL");
  await p.confirm({ Title: "All", SQL: "SELECT COUNT(*) AS n FROM readings" });
  await p.click("Change Trough");
  await p.click("Save to the card");
  await p.confirm({ Title: "Low" });
  await seeTiles(p, ["Low", "All"]);
  equal((await get("/dashboards/wards")).cards[0].title, "Trough");
  await p.click("Change All");
  await p.confirm({ SQL: "SELECT COUNT(*) AS n FROM readings WHERE ward = 'day'" });
  await p.inspect("card-question");
  await p.click("Save");
  await p.notified("The dashboard is saved");

  // A script changes only the SQL. The old question must not stand above it.
  const board = await get("/dashboards/wards");
  board.cards[0].sql = "SELECT SUM(level) AS n FROM readings";
  await call("PUT", "/dashboards/wards", { ...board, cards: [{ ...board.cards[0], chart: {} }, board.cards[1]] });
  await p.page.reload();
  await seeOnCard(
    p,
    READINGS.reduce((sum, row) => sum + row[2], 0),
  );
  equal(await p.page.locator(".asked").count(), 0);
});

story("a removed card, an earlier version and a deleted dashboard come back", "keeper", async (p) => {
  await call("PUT", "/dashboards/wards/shares/onlooker");
  await p.open("dashboard?name=wards");
  await p.click("Edit");
  await p.click("Remove Low");
  await seeTiles(p, ["All"]);
  await p.click("Undo");
  await seeTiles(p, ["Low", "All"]);
  await p.click("Remove Low");
  await p.click("Save");
  await p.notified("The dashboard is saved");

  await p.click("Versions");
  await p.control("Restore", "Version 4").waitFor();
  await p.inspect("versions");
  await p.click("Look at it", "Version 1");
  await seeTiles(p, ["Peak"]);
  await p.click("Discard changes");
  await p.click("Versions");
  await p.click("Restore", "Version 3");
  await seeTiles(p, ["Low", "All"]);
  await seeOnCard(p, Math.min(...levelsOf("icu")));

  await p.click("Versions");
  await p.click("Purge", "Version 1");
  await p.click("Purge");
  await p.control("Restore", "Version 2").waitFor();
  const versions = async () =>
    (await get("/dashboards/wards/versions")).items.map((v: { version: number }) => v.version);
  deepEqual(await versions(), [5, 4, 3, 2]);
  await p.click("Close");

  await p.click("Edit");
  await p.click("Delete");
  await p.see("For 30 days, its owner can restore it");
  await p.confirm();
  await p.control("Restore", "Wards").waitFor();
  await p.inspect("deleted");
  await p.click("Restore", "Wards");
  await p.notified("It is no longer shared with onlooker");
  await p.click("Wards");
  await seeTiles(p, ["Low", "All"]);
  deepEqual([(await get("/dashboards/wards")).shared_with, await versions()], [undefined, [5, 4, 3, 2]]);
  await call("PUT", "/dashboards/wards/shares/onlooker");
});

story("a deleted chart and a deleted cohort come back, or are purged", "keeper", async (p) => {
  await p.open(highestIn("day"));
  await p.click("Save chart");
  await p.confirm({ Title: "Day peak" });
  await p.open("charts");
  for (const verb of ["Restore", "Purge"]) {
    await seeOnCard(p, Math.max(...levelsOf("day")));
    await p.click("Actions: Day peak");
    await p.click("Delete");
    await p.confirm();
    await p.click(verb, "Day peak");
  }
  await p.confirm();
  await p.page.getByRole("heading", { name: "Recently deleted" }).waitFor({ state: "detached" });

  await call("PUT", "/cohorts/measured?owner=keeper", { title: "Measured", criteria: [{ table: "readings" }] });
  await p.openAfresh("cohort?name=measured");
  await p.click("Delete");
  await p.confirm();
  await p.click("Restore", "Measured");
  await p.click("Measured");
  await p.see(new RegExp(`^${READINGS.length} patients remain`));
  await call("DELETE", "/cohorts/measured");
});

story("a reader sees the question, but neither versions nor a way to change it", "onlooker", async (p) => {
  await p.open("dashboard?name=wards");
  await p.see(/^Lowest.* level, where ward is icu$/);
  await p.click("Actions: Low");
  await p.control("Open without filters").waitFor();
  deepEqual([await p.offer("Change").count(), await p.offer("Versions").count()], [0, 0]);
  await p.settled();

  await p.open("activity?search=readings");
  await p.control("Dashboard Wards, card 1: Low").waitFor();
});

story("an operator sees which page or card has sent a query, but not its title", "operator1", async (p) => {
  const recent = p.page.getByRole("group", { name: "Statements that cost most" });
  await p.open("activity?user=keeper&search=information_schema.columns");
  await recent.getByText("Ask", { exact: true }).first().waitFor();
  await p.open("activity?user=onlooker&search=readings");
  await recent.getByText("Dashboard of keeper, card 1").first().waitFor();
  doesNotMatch(await p.page.innerText("main"), /Wards|icu/);

  for (const title of ["Queries per minute", "Longest query", "CPU of the busiest node"])
    await p.page.getByRole("region", { name: title }).locator(".picture svg").first().waitFor();
  const { items: minutes } = await get("/activity/minutes");
  const counted = minutes.reduce((sum: number, minute: { queries: number }) => sum + minute.queries, 0);
  equal(counted >= (await get("/activity/queries?state=ended&user=keeper&limit=1000")).items.length, true);
  await p.inspect("activity-origins");

  await call("DELETE", "/dashboards/wards");
  await call("DELETE", "/tables/readings");
});

story("an alert shows its title and question, and is changed in Ask", null, async (p) => {
  const folder = join(scratch, "alerts-out");
  mkdirSync(folder);
  const node = await startAlone("serve", "--data=alerts", `--export-roots=${folder}`, "--min-free-disk=64MiB");
  await fetch(`${node.url}/v1/tables/readings/load?source=H1&period=2025-01`, { method: "PUT", body: FILE });
  await p.page.goto(`${node.url}/#/${highestIn("icu")}`);

  await p.click("Schedule");
  await p.choose("When", "At set times");
  await p.choose("How often", "Every week");
  await p.page.locator("[name=look]").selectOption({ index: 1 });
  await p.page.locator("[name=file]").fill(`file://${folder}/alert.csv`);
  await p.confirm({ Title: "Level drift", Threshold: "96.5" });
  await p.page.getByRole("heading", { name: "Level drift", level: 1 }).waitFor();
  await p.see(/Highest.* level, where ward is icu$/);
  await p.see(/Highest.* level is above 96.5$/);
  equal(await p.page.locator("pre").filter({ visible: true }).count(), 0);
  await p.inspect("alert-question");

  // Its other settings leave the question alone.
  await p.clickOn(p.page.locator("main").getByRole("button", { name: "Settings", includeHidden: true }));
  await p.confirm({ Retries: "2" });
  await p.click("Change");
  await chooseLowest(p, "icu");
  await p.click("Save to the alert");
  await p.see("which is no longer in the answer");
  await p.page.locator("[name=look]").selectOption({ index: 1 });
  await p.choose("That is", "below");
  await p.confirm({ Threshold: "95" });
  await p.see(/Lowest.* level is below 95$/);
  await p.see("Every Monday at 06:00 (UTC)");
  equal((await (await fetch(`${node.url}/v1/schedules/level-drift`)).json()).retries, 2);

  await p.click("Run now");
  await p.confirm();
  await p.see(/^1 row/);
  match(readFileSync(join(folder, "alert.csv"), "utf8"), new RegExp(`\\n${Math.min(...levelsOf("icu"))}\\s*$`));
  await p.open("activity");
  await p.see("Schedule Level drift");
  await p.page.goto(`${node.url}/healthz`);
  node.child.kill("SIGKILL");
});
