// A question means the same wherever it goes. An analyst sends random questions to every destination, and each must
// give the answer of the model in laboratories.ts. ASSAY_E2E_SEED draws others, and ASSAY_E2E_ROUNDS more.

import { deepEqual, equal, match, ok } from "node:assert/strict";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { after, test } from "node:test";
import { storedSQL } from "../../src/api/statement";
import { toSQL } from "../../src/ask/query";
import { addMonths } from "../../src/lib/format";
import { groupBy, range } from "../../src/lib/lists";
import { platformZone } from "../../src/lib/zone";
import { become, cellsOf, clientOf, downloadCSV } from "./client";
import { eventually, freeAddress, PASSWORD, scratch, startAlone } from "./cluster";
import {
  answerOf,
  COHORT,
  DELIVERED,
  draw,
  type Drawn,
  drawTime,
  HEADER,
  HOSPITALS,
  isInUnit,
  lineOf,
  MISSING,
  MONTHS,
  monthsAsTime,
  OPT_OUT,
  pick,
  questionOf,
  type Row,
  WITHOUT_POTASSIUM,
  withTestKey,
  ZONE,
} from "./laboratories";
import { type Person, story } from "./person";
import { MARKUP } from "./watch";

const ROUNDS = Number(process.env.ASSAY_E2E_ROUNDS ?? 0);

let node: Awaited<ReturnType<typeof startAlone>>;
let send: ReturnType<typeof clientOf>;
let webhook: string;

/** What the webhook has received, oldest first. */
const notices: { schedule: string; title: string; link: string }[] = [];
const receiver = createServer(async (request, response) => {
  notices.push(((await json(request)) as { data: (typeof notices)[0] }).data);
  response.end();
});
after(() => void receiver.close());

async function setUp() {
  const address = await freeAddress();
  await once(receiver.listen(Number(address.split(":")[1]), "127.0.0.1"), "listening");
  webhook = `http://${address}/hook`;
  const flags = [`--export-roots=${scratch}`, `--webhook-urls=http://${address}/`, "--public-url=http://$HTTP"];
  writeFileSync(`${scratch}/secret`, `whsec_${btoa("twenty-four bytes of key")}`);
  flags.push("--webhook-secret-file=secret");
  node = await startAlone("serve", "--data=destinations", "--min-free-disk=64MiB", ...flags);
  send = clientOf(node.url);

  await send("", "PUT", "/platform", { time_zone: ZONE });
  const columns = "patient TEXT, taken TIMESTAMP, test TEXT, value DECIMAL(12,4), unit TEXT";
  await send("", "POST", "/sql", `CREATE TABLE labs (${columns}) SUBJECT (patient) PER SOURCE PROTECTED`);
  const roles = { test: "test", value: "value", unit: "unit", time: "taken" };
  await send("", "PUT", "/tables/labs/measure", { ...roles, time_zone: ZONE });
  for (const [source, name] of Object.entries(HOSPITALS)) await send("", "PUT", `/sources/${source}`, { name });
  for (const [slot, results] of groupBy(DELIVERED, (r) => `source=${r.source}&period=${r.month}`)) {
    await send("", "PUT", `/tables/labs/load?${slot}`, [HEADER, ...results.map(lineOf), ""].join("\n"));
  }
  const expected = { sources: Object.keys(HOSPITALS), periods: { from: MONTHS[0], to: MONTHS.at(-1) }, due_day: 1 };
  await send("", "PUT", "/tables/labs/expectations", expected);
  await send("", "POST", "/sql", `INSERT INTO opt_outs VALUES ('${OPT_OUT.source}', '${OPT_OUT.patient}')`);

  const users = { root: "administrator", ada: "analyst", bob: "analyst", clerk: "hospital ATTRIBUTE source = 'C'" };
  for (const [user, role] of Object.entries(users)) {
    const sql = `CREATE USER ${user} IDENTIFIED BY '${PASSWORD}' DEFAULT ROLE ${role}`;
    await send(user === "root" ? "" : "root", "POST", "/sql", sql);
  }
  await send("root", "POST", "/sql", "GRANT SELECT ON labs TO analyst");
  await send("root", "POST", "/sql", "GRANT SELECT ON labs FOR OWN SOURCE TO hospital");
  await send("ada", "PUT", "/cohorts/high", COHORT);
}

/** Spells a cell so that the model, JSON and a file agree, also on a mean that lies halfway between two spellings. */
function spell(cell: unknown): string {
  if (cell === null || cell === "") return "";
  return Number.isNaN(Number(cell)) ? String(cell) : String(Number((Number(cell) + 3e-6).toFixed(4)) + 0);
}

/** The columns after the model's are confidence intervals. */
function expectRows(where: string, drawn: Drawn, got: unknown[][], wanted = answerOf(drawn)) {
  const lines = (rows: unknown[][]) => rows.map((row) => row.slice(0, wanted[0]?.length).map(spell).join()).sort();
  const [found, expected] = [lines(got), lines(wanted)];
  const only = (some: string[], others: string[]) => some.filter((line) => !others.includes(line)).slice(0, 9);
  const difference = JSON.stringify({ extra: only(found, expected), lacking: only(expected, found), drawn });
  deepEqual(found, expected, `${difference} in ${where}`);
}

/** Returns the rows of a file without the columns of names. */
function rowsIn(csv: string): string[][] {
  const [headings, ...rows] = cellsOf(csv);
  return rows.map((row) => row.filter((_, i) => !headings[i].endsWith("(name)")));
}

test("the SQL of random questions has the model's zeros, gaps and changes", async () => {
  await setUp();
  ok(answerOf({ keys: [] }).length > 1000);
  const potassium = answerOf({ test: "K", keys: ["hospital", "month"], figure: "count" }).map(String);
  ok(potassium.includes(`A,${WITHOUT_POTASSIUM},0`) && !potassium.some((line) => line.startsWith(`C,${MISSING}`)));

  const [table, cohort] = await Promise.all(
    ["/tables/labs", "/cohorts/high?table=labs"].map((p) => send("ada", "GET", p)),
  );
  for (const _ of range(150 + ROUNDS)) {
    const drawn = withTestKey(draw());
    platformZone.value = ZONE;
    const sql = toSQL(questionOf(drawn), { table, others: [], names: [], cohort: drawn.inCohort ? cohort : undefined });
    platformZone.value = "";
    const { rows } = await send("ada", "POST", "/sql?tz=UTC", storedSQL({ sql, completeOnly: drawn.completeOnly }));
    expectRows(sql, drawn, rows);
  }
});

async function ask(p: Person, drawn: Drawn) {
  const params = { table: "labs", q: JSON.stringify(questionOf(drawn)), tab: "table" };
  await p.open(`ask?${new URLSearchParams({ ...params, ...(drawn.completeOnly && { complete_only: "true" }) })}`);
  await p.page.locator("main[data-screen=ask] .grid td").first().waitFor();
}

/** The screen rounds, and follows a hospital's code with its name. */
function isShown(text: string, cell: Row[0]): boolean {
  if (typeof cell !== "number") return cell === null ? /^(–|\(no value\))$/.test(text) : text.includes(cell);
  return Math.abs(Number(text.replace(/[≈\s,]/g, "")) - cell) < 0.006;
}

const shownRows = async (p: Person, selector: string) =>
  (await p.page.locator(`${selector} tbody tr`).allInnerTexts()).map((row) =>
    row.split("\t").map((cell) => cell.trim()),
  );

function expectAmong(where: string, shown: string[][], wanted: Row[]) {
  ok(shown.length >= Math.min(wanted.length, 15), `${where} has ${shown.length} rows`);
  for (const row of shown)
    ok(
      wanted.some((each) => each.every((cell, i) => isShown(row[i], cell))),
      `${where}: ${row}`,
    );
}

const figureAt = (drawn: Drawn) => (drawn.figure ? withTestKey(drawn).keys.length : 3);

const gridRows = async (p: Person) => (await shownRows(p, ".grid")).map((row) => row.slice(1));

async function checkScreen(p: Person, drawn: Drawn) {
  const wanted = answerOf(drawn);

  await p.see(new RegExp(`^${Math.min(1000, wanted.length).toLocaleString("en")} rows?,`));
  expectAmong("the screen", await gridRows(p), wanted);

  await sortDescending(p, drawn);
  expectSorted("the sorted download", drawn, rowsIn(await downloadCSV(p)));
}

function highestOf(drawn: Drawn): number[] {
  const at = figureAt(drawn);
  return answerOf(drawn)
    .flatMap((row) => (row[at] === null ? [] : Number(row[at])))
    .sort((a, b) => b - a);
}

async function sortDescending(p: Person, drawn: Drawn) {
  const [at, highest] = [figureAt(drawn), highestOf(drawn)];
  const heading = p.page.locator(".grid th:has(button)").nth(at);
  for (const order of ["ascending", "descending"]) {
    await p.clickOn(heading.locator("button").first());
    await eventually(`the order ${order}`, async () => (await heading.getAttribute("aria-sort")) === order);
  }
  await eventually("the highest figures", async () => {
    const shown = await gridRows(p);
    return highest.slice(0, shown.length).every((figure, i) => isShown(shown[i][at], figure));
  });
}

function expectSorted(what: string, drawn: Drawn, rows: ReturnType<typeof rowsIn>) {
  const highest = highestOf(drawn);
  expectRows(what, drawn, rows);
  deepEqual(
    rows.slice(0, highest.length).map((row) => spell(row[figureAt(drawn)])),
    highest.map(spell),
  );
}

/** A pivot table is the chart that spells its figures. Rows are summed up by the server, as for a box plot. */
async function checkChart(p: Person, drawn: Drawn) {
  const wanted = answerOf(drawn);
  const at = figureAt(drawn);
  const settings = { tab: "chart", chart: "pivot", x: "0", z: "-1", facet: "-1", y: String(at), combine: "max" };
  Object.assign(settings, { accept: "mixed-units" }); // the highest figure of a key may be in either unit
  await p.open(`${new URL(p.page.url()).hash.slice(2).replace("&tab=table", "")}&${new URLSearchParams(settings)}`);
  await p.page.locator(".chart tbody td").first().waitFor();
  const shown = await shownRows(p, ".chart");
  for (const [key, rows] of groupBy(wanted, ([first]) => String(first))) {
    const figures = rows.flatMap((row) => (row[at] === null ? [] : Number(row[at])));
    const index = [...new Set(wanted.map(([first]) => String(first)))].sort().indexOf(key);
    const cell = shown[index][1].replace(/[^\d.]/g, "");
    const isRight = figures.length
      ? Math.abs(Number(cell) / Math.max(...figures) - 1) < 0.01 || (cell === "0" && !Math.max(...figures))
      : !cell;
    ok(isRight, `the chart has ${shown[index]} for ${key}, of ${figures}`);
  }
  await p.page.goBack();
  await p.page.locator(".grid td").first().waitFor();
}

async function downloadCard(p: Person, title: string) {
  await p.page.locator(".tile", { hasText: title }).locator(".tile-body:not([aria-busy])").waitFor();
  await p.click(`Actions: ${title}`);
  return downloadCSV(p);
}

async function checkCard(p: Person, drawn: Drawn, title: string, headings: string[]) {
  await sortDescending(p, drawn);
  await p.click("Add to dashboard");
  await p.choose("Dashboard", "New dashboard");
  await p.fill({ Title: title, "Title of the dashboard": title });
  if (drawn.inCohort && !drawn.test) await p.tick("Test"); // the cohort names a test, so the card would ignore it
  await p.click("Add to dashboard");
  await p.click("Open the dashboard");
  const csv = await downloadCard(p, title);
  expectSorted("the card", drawn, rowsIn(csv));
  deepEqual(cellsOf(csv)[0], headings);
  expectAmong("the card's table", await shownRows(p, ".tile"), answerOf(drawn));

  // The dashboard's filters mean what they would in the question.
  const [from, to] = [MONTHS[19], MONTHS[25]];
  const filtered = { ...drawn, test: drawn.test ?? "K", time: drawn.time ?? monthsAsTime(from, to) };
  const filters = { ...(!drawn.test && { test: "K" }), ...(!drawn.time && { period: `${from}..${to}` }) };
  if (!Object.keys(filters).length) return;
  await p.openAfresh(`${new URL(p.page.url()).hash.slice(2)}&${new URLSearchParams(filters)}`);
  expectRows("the filtered card", { ...filtered, keys: withTestKey(drawn).keys }, rowsIn(await downloadCard(p, title)));
}

const scheduleOnPage = (p: Person) => new URLSearchParams(new URL(p.page.url()).hash.split("?")[1]).get("name")!;

/** Runs the schedule on the page, and returns the notices of that run. */
async function runNow(p: Person) {
  await p.page.locator("main[data-screen=schedules]").waitFor();
  const [name, before] = [scheduleOnPage(p), notices.length];
  const { id } = await send("ada", "POST", `/schedules/${name}/run`);
  let run: { state: string };
  await eventually("the run", async () =>
    /succeeded|failed|retrying/.test((run = await send("ada", "GET", `/schedules/${name}/runs/${id}`)).state),
  );
  equal(run!.state, "succeeded", JSON.stringify(run!));
  return notices.slice(before);
}

async function checkAlert(p: Person, drawn: Drawn, title: string) {
  const at = figureAt(drawn);
  const unit = isInUnit(drawn) ? (drawn.test === "K" ? "mmol/L" : "mg/dL") : undefined;
  const all = answerOf(drawn, unit).filter((row) => row[at] !== null);
  const figures = all.map((row) => Number(row[at])).sort((a, b) => a - b);
  const threshold = Math.floor(figures[figures.length >> 1]) + 1.01;

  await p.click("Schedule");
  await p.page.locator("[name=look]").selectOption({ index: 1 });
  await p.choose("That is", "below");
  if (unit) await p.choose("In the unit", unit);
  await p.page.locator("[name=notify]").fill(webhook);
  await p.confirm({ Title: title, Threshold: String(threshold).replace(".", ",") });

  const [notice, ...others] = await runNow(p);
  deepEqual([notice.title, others, await runNow(p)], [title, [], []]);
  await p.page.goto(notice.link);
  await p.page.locator(".grid td").first().waitFor();
  const passed = all.filter((row) => Number(row[at]) < threshold);
  expectRows("the alert", drawn, rowsIn(await downloadCSV(p)), passed);
  await send("ada", "DELETE", `/schedules/${notice.schedule}`);
}

async function sendEverywhere(p: Person, drawn: Drawn, round: number) {
  const title = `Сахар ${"<≥"[round % 2]} ${round >> 1}`;
  await ask(p, drawn);
  const download = await downloadCSV(p);
  const [headings] = cellsOf(download);
  expectRows("the download", drawn, rowsIn(download));
  await checkScreen(p, drawn);
  await checkChart(p, drawn);

  await p.click("Share link");
  const link = await p.page.locator("dialog input[readonly]").inputValue();
  await p.click("Close");
  await p.click("Save chart");
  await p.confirm({ Title: title });
  await p.click("Create endpoint");
  await p.page.locator("dialog [name=name]").fill(MARKUP);
  await p.page.keyboard.press("Enter");
  await p.page.getByRole("alert").getByText(MARKUP).waitFor();
  await p.page.locator("dialog [name=name]").fill(`round${round}`);
  await p.confirm();
  expectRows("the endpoint", drawn, (await send("ada", "GET", `/q/round${round}`)).rows);

  await p.open("charts");
  const saved = await downloadCard(p, title);
  expectRows("the saved chart", drawn, rowsIn(saved));
  deepEqual(cellsOf(saved)[0], headings);
  for (const { id } of (await send("ada", "GET", "/saved")).items) await send("ada", "DELETE", `/saved/${id}`);

  await p.page.goto(link);
  await p.page.locator(".grid td").first().waitFor();
  expectRows("the link", drawn, rowsIn(await downloadCSV(p)));

  const file = `${scratch}/round${round}.csv`;
  await p.click("Schedule");
  await p.choose("When", "At set times");
  await p.choose("Look for", "The whole answer, at every run");
  await p.page.locator("[name=file]").fill(`file://${file}`);
  await p.confirm({ Title: title });
  await runNow(p);
  ok(existsSync(file));
  deepEqual(readFileSync(file, "utf8").split("\n").sort(), download.split("\n").sort());

  await ask(p, drawn);
  await checkCard(p, drawn, title, headings);
  if (!drawn.figure) return;
  await ask(p, drawn);
  await checkAlert(p, drawn, title);
}

/** Each kind of fault has its question, whose other parts are drawn. */
function drawQuestions(): Drawn[] {
  const plain = { inCohort: false, completeOnly: false };
  const chosen = { inCohort: true, completeOnly: true };
  const questions = [
    draw({ ...plain, keys: [], figure: undefined, test: undefined, time: undefined }),
    draw({ ...plain, keys: ["hospital", "month"], figure: "count", test: "K", time: undefined, show: undefined }),
    draw({ ...plain, keys: ["quarter"], figure: "count", test: undefined, time: undefined, show: "yearly_percent" }),
    draw({ ...chosen, keys: ["hospital"], figure: pick(["avg", "max"]), test: undefined, time: drawTime() }),
  ];
  return [...questions, ...range(ROUNDS).map(() => draw())].filter((each) => answerOf(each).length > 1);
}

story("a question has the model's answer at every destination", null, async (p) => {
  await become(p, node.url, "ada");
  for (const [round, drawn] of drawQuestions().entries()) await sendEverywhere(p, drawn, round);
});

async function deliver(source: string, later: number, ...potassium: [patient: string, value: number, unit?: string][]) {
  const month = addMonths(MONTHS.at(-1)!, later);
  const lines = potassium.map(([patient, value, unit = "mmol/L"]) =>
    lineOf({ source, month, patient, day: `${month}-01`, test: "K", value, unit }),
  );
  await send(
    "root",
    "PUT",
    `/tables/labs/load?source=${source}&period=${month}&mode=append`,
    [HEADER, ...lines, ""].join("\n"),
  );
}

story("an analyst is told once of each new high potassium, and a recipient sees their own part", null, async (p) => {
  const filters = [
    { column: "test", op: "oneOf", values: ["K"] },
    { column: "value", op: "above", value: "6" },
  ];
  const title = `High potassium ${MARKUP}`;
  for (const user of ["bob", "ada"]) {
    await become(p, node.url, user);
    await p.open(`ask?${new URLSearchParams({ table: "labs", q: JSON.stringify({ filters }) })}`);
    await p.click("Schedule");
    deepEqual(await Promise.all(["When", "In the unit"].map((label) => p.valueOf(label))), ["on_delivery", "mmol/L"]);
    await p.page.locator("[name=notify]").fill(webhook);
    if (user === "ada") await p.inspect("alert-form");
    await p.confirm({ Title: title });
    await p.see("New results, once for each, of results in mmol/L");
    if (user === "bob") await send(user, "DELETE", `/schedules/${scheduleOnPage(p)}`);
  }
  const name = scheduleOnPage(p);
  deepEqual(await runNow(p), []);

  await send("ada", "POST", `/schedules/${name}/pause`);
  const before = notices.length;
  await deliver("A", 1, ["P1", 7.1], ["P2", 4], ["P7", 8.8], ["P3", 25, "mg/dL"]);
  await deliver("C", 1, ["P1", 6.6], ["P2", 4]);
  await send("ada", "POST", `/schedules/${name}/resume`);
  await eventually("the notice", async () => notices.length > before);
  deepEqual(await runNow(p), []);
  equal(notices.length, before + 1);
  await p.page.reload();
  await p.see("Results in mg/dL are not looked at");
  await p.see(/2 new · 1 notice sent/);
  await p.inspect("alert");

  for (const [user, values] of Object.entries({ bob: ["6.6", "7.1"], clerk: ["6.6"] })) {
    await become(p, node.url, user);
    await p.page.goto(notices.at(-1)!.link);
    await p.see(title);
    const [headings, ...rows] = cellsOf(await downloadCSV(p));
    deepEqual(rows.map((row) => row[headings.indexOf("value")]).sort(), values);
    match(rows[0][headings.indexOf("patient")], user === "bob" ? /^[\da-f]{16,}$/ : /^P1$/);
  }
  await p.inspect("alert-finding");
  node.child.kill();
});
