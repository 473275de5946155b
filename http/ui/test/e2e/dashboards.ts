import { deepEqual, equal, match, ok } from "node:assert/strict";
import type { Locator } from "playwright-core";
import { range } from "../../src/lib/lists";
import { api, eventually, PASSWORD } from "./cluster";
import { press, tabTo } from "./keys";
import { type Person, story } from "./person";
import { MARKUP } from "./watch";

// The browser's node takes the writes too, so that it has applied them.
const call = (method: string, path: string, body?: string | object) => api(method, path, body, 1);
const rowsOf = async (sql: string): Promise<string[][]> => (await (await call("POST", "/sql", sql)).json()).rows;
const countOf = async (where: string) => Number((await rowsOf(`SELECT COUNT(*) FROM chemistry WHERE ${where}`))[0][0]);
const stored = async (name: string) => (await call("GET", `/dashboards/${name}`)).json();

const HOSPITALS = ["Alder", "Birch", "Cedar"];
const A1C = "test = '4548-4'";

/** The month that lies some months before this one, in UTC. */
function month(back: number): string {
  const now = new Date();
  return new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - back)).toISOString().slice(0, 7);
}

/** HbA1c is the commonest test. Cedar reports glucose in another unit. */
function deliver(hospital: number, back: number) {
  const lines = range(90 + 30 * hospital).map((i) => {
    const n = (i * 7 + back * 3 + hospital * 5) % (23 + 5 * hospital + (back % 4));
    const glucose = hospital < 2 ? `${65 + 2 * n},mg/dL,70,99` : `${(3.5 + n / 10).toFixed(1)},mmol/L,3.9,5.5`;
    const result = i % 3 ? `4548-4,HbA1c,${(4.1 + n / 10).toFixed(1)},%,4.0,5.6` : `2345-7,Glucose,${glucose}`;
    return `${month(back)}-${String(1 + (i % 28)).padStart(2, "0")},${result},${i % 9 ? "ICU" : MARKUP}\n`;
  });
  const path = `/tables/chemistry/load?source=${HOSPITALS[hospital]}&period=${month(back)}`;
  return call("PUT", path, `taken,test,test_name,value,unit,low,high,${MARKUP}\n${lines.join("")}`);
}

const card = (p: Person, title: string) =>
  p.page.locator(".tile").filter({ has: p.page.getByRole("heading", { name: title, exact: true }) });
const titles = (p: Person) => p.page.locator(".tile h2").allInnerTexts();
const seeFigure = (tile: Locator, n: number) => tile.getByText(n.toLocaleString("en"), { exact: true }).waitFor();

/** Visits every mark of a chart with the arrow keys, and returns what its tip says. */
async function marksOf(p: Person, tile: Locator, most: number): Promise<string[]> {
  await p.settled();
  await tile.locator(".surface").focus();
  const tips = new Set<string>();
  for (const key of ["Home", ...range(most).map(() => "ArrowRight")]) {
    await p.page.keyboard.press(key);
    tips.add(await tile.locator(".tip").innerText());
  }
  return [...tips];
}

async function expectShares(p: Person, where: string) {
  const expected = await rowsOf(`SELECT _source, YEAR(taken), QUARTER(taken),
      100.0 * SUM(value < low OR value > high) / COUNT(*)
    FROM chemistry WHERE ${A1C} AND _period >= '${month(23)}' AND ${where} GROUP BY 1, 2, 3`);
  const marks = await marksOf(p, card(p, "Abnormal HbA1c"), expected.length);
  equal(marks.length, expected.length, marks.join("\n"));
  for (const [hospital, year, quarter, share] of expected) {
    const tip = marks.find((text) => [hospital, year, `Q${quarter}`].every((part) => text.includes(part)));
    const drawn = Number(/([\d.]+)%/.exec(tip ?? "")?.[1]);
    ok(Math.abs(drawn - Number(share)) < 0.001, `${hospital} ${year} Q${quarter} is ${share}, not ${tip} of ${marks}`);
  }
}

let link = "";

story("results are prepared for dashboards", null, async () => {
  await call("POST", "/users", { name: "curator", roles: ["analyst"], password: PASSWORD });
  const attributes = { source: ["Birch"] };
  await call("POST", "/users", { name: "birch", roles: ["hospital"], attributes, password: PASSWORD });
  await rowsOf(`CREATE TABLE chemistry (taken DATE, test TEXT, test_name TEXT, value DECIMAL(6,1), unit TEXT,
    low DECIMAL(6,1), high DECIMAL(6,1), \`${MARKUP}\` TEXT)`);

  // Alder's latest file is missing, and the oldest lies outside the last 24 months.
  const slots = range(3).flatMap((hospital) => range(6).map((i) => [hospital, i + 3]));
  for (const [hospital, back] of [...slots.slice(1), [0, 24]]) await deliver(hospital, back);
  const roles = { test: "test", value: "value", unit: "unit", ref_low: "low", ref_high: "high" };
  await call("PUT", "/tables/chemistry/measure", roles);
  const expected = { sources: HOSPITALS, periods: { from: month(8), to: month(3) }, due_day: 5 };
  await call("PUT", "/tables/chemistry/expectations", expected);

  // Merging changes the table's size, which refreshes its cards. It must not happen while a story counts their queries.
  const { id } = await (await call("POST", "/tables/chemistry/compact")).json();
  await eventually("the merge", async () => (await (await call("GET", `/jobs/${id}`)).json()).state === "SUCCEEDED");
});

story("an analyst builds a chart without SQL, adds it to a dashboard and shares it", "curator", async (p) => {
  await p.open("ask?table=chemistry");
  await p.click("Share outside the range");
  await p.tick(/4548-4/);
  await p.seeSQL("4548-4");
  await p.page.locator(".picture svg").first().waitFor();
  await p.click("Add to dashboard");
  await p.fill({ Title: MARKUP, "Title of the dashboard": MARKUP });
  await p.fill({ Title: "Abnormal HbA1c", "Title of the dashboard": "Diabetes" });
  await p.click("Add to dashboard");
  await p.click("Open the dashboard");
  await card(p, "Abnormal HbA1c").locator(".picture svg").first().waitFor();
  await expectShares(p, "TRUE");

  await p.click("Share");
  await p.fill({ "User or role": MARKUP });
  await p.click("Share");
  await p.page.getByRole("alert").getByText(MARKUP).waitFor();
  await p.fill({ "User or role": "hospital" });
  await p.click("Share");
  await p.control("Stop sharing", "hospital").waitFor();
  await p.inspect("dashboard-share");
  link = await p.page.locator("input[readonly]").inputValue();
});

story("a hospital opens the link and sees only its own rows", null, async (p) => {
  await p.page.goto(link);
  await p.signIn("birch");
  await card(p, "Abnormal HbA1c").locator(".picture svg").first().waitFor();
  await expectShares(p, "_source = 'Birch'");
  equal(await p.offer("Edit").count(), 0);

  await p.click(/^Hospital:/);
  await p.page.getByRole("checkbox", { name: "Birch" }).waitFor();
  ok(!/Alder|Cedar/.test(await p.page.innerText("main")));
  await p.page.goto(`${link}&hospital=Cedar`);
  await p.see("No rows match");
});

story("one click makes a dashboard that filters, drills and refreshes", "curator", async (p) => {
  await p.open("dashboards");
  await p.inspect("dashboards");
  await p.click("Make a dashboard for chemistry");
  const results = card(p, "Results");
  await seeFigure(results, await countOf(A1C));
  await p.control(/^Test: HbA1c/).waitFor();
  await card(p, "Completeness")
    .getByText(/^(≈\s)?94\.4/)
    .waitFor();
  await p.settled();
  match(String(await p.warnings()), /^2 of 3 hospitals.*Alder/);
  equal((await p.warnings()).length, 1);
  await p.clickOn(p.page.locator("summary", { hasText: /^\d+ notes?$/ }));
  await p.see(/^Unfinished/);
  equal(await p.page.getByText(/^Unfinished, with/).count(), 1, "once for all cards");
  await p.inspect("dashboard");

  await p.click("Keep only the hospitals that delivered throughout");
  await seeFigure(results, await countOf(`${A1C} AND _source <> 'Alder'`));
  await p.click("Reset filters");

  // The unit follows the test and the hospital.
  await p.click(/^Test:/);
  await p.fill({ "Search values": MARKUP });
  await p.see("No value matches");
  await p.pick("gluc", /^Glucose/);
  await card(p, "Percentiles over time").getByText("Value (mg/dL)").waitFor();
  await p.inspect("dashboard-filter");
  const byHospital = card(p, "Outside the reference range, by hospital");
  await p.clickOn(byHospital.getByRole("button", { name: /^Cedar/ }));
  await p.click("Filter to Hospital: Cedar");
  await card(p, "Percentiles over time").getByText("Value (mmol/L)").waitFor();
  await card(p, "One hospital against the rest").getByText("Cedar").first().waitFor();

  await p.click(/^Period:/);
  await p.click("Last 3");
  await p.click("Add filter");
  await p.choose("Column", MARKUP);
  await p.confirm();
  await p.page.getByRole("checkbox", { name: MARKUP }).click();
  await p.page.reload();
  const chosen = `test = '2345-7' AND _source = 'Cedar' AND _period >= '${month(5)}' AND \`${MARKUP}\` = '${MARKUP}'`;
  await seeFigure(results, await countOf(chosen));
  await card(p, "Completeness").getByText(`Not filtered by Test and ${MARKUP}`).waitFor();

  await p.clickOn(byHospital.getByRole("button", { name: /^Cedar/ }));
  await p.click("Show rows");
  await p.see(`${await countOf(chosen)} rows, 10 columns`);
  await p.inspect("dashboard-rows");
  await p.click("Close");
  await p.click("Reset filters");
  await seeFigure(results, await countOf(A1C));
  await p.settled();

  // A delivery to another table starts no query. One to this table leaves the picture there until the next is ready.
  const started: string[] = [];
  const { promise: released, resolve: release } = gate();
  await p.page.route("**/v1/queries?*", async (route) => {
    started.push(route.request().postData() ?? "");
    await released;
    await route.continue();
  });
  await call("PUT", "/tables/unrelated/load?source=Alder&period=2025-01", "n\n1\n");
  await p.page.waitForResponse(async (r) => r.url().includes("/v1/tables?") && /unrelated/.test(await r.text()));
  await p.page.waitForResponse((response) => response.url().includes("/v1/tables?"));
  deepEqual(started, []);

  const [before, pictures] = [await countOf(A1C), await p.page.locator(".picture svg").count()];
  await deliver(0, 3);
  await eventually("the refresh", async () => started.length);
  await seeFigure(results, before);
  equal(await p.page.locator(".picture svg").count(), pictures);
  release();
  await seeFigure(results, await countOf(A1C));
  await card(p, "Completeness")
    .getByText(/^100(\.0+)?%/)
    .waitFor();
});

function gate() {
  let resolve = () => {};
  const promise = new Promise<void>((open) => (resolve = open));
  return { promise, resolve };
}

story("cards are arranged by keyboard", "curator", async (p) => {
  const { keyboard } = p.page;
  const type = async (label: string, text: string) => {
    await tabTo(p, p.field(label));
    await keyboard.press("ControlOrMeta+a");
    await keyboard.insertText(text);
  };

  await p.open("dashboard?name=diabetes");
  await press(p, "Edit");
  await type("Title of the dashboard", MARKUP);
  await type("Description", MARKUP);
  await press(p, "Add text");
  await type("Title", `${MARKUP} note`);
  await type("Text", MARKUP);
  await press(p, "Apply");
  await press(p, "Add SQL");
  await type("Title", "Wards");
  await type("SQL", `SELECT \`${MARKUP}\`, test_name FROM chemistry GROUP BY 1, 2`);
  await press(p, "Apply");
  await card(p, "Wards").locator("td").getByText(MARKUP).first().waitFor(); // text alone is shown as a table

  await tabTo(p, p.control(`Move ${MARKUP} note`));
  await keyboard.press("ArrowUp");
  await p.see("Card 1 of 3");
  await tabTo(p, p.control("Resize Wards"));
  for (const key of ["ArrowLeft", "ArrowLeft", "ArrowUp"]) await keyboard.press(key);
  await p.inspect("dashboard-edit");
  await press(p, "Save");
  await p.notified("The dashboard is saved");
  const { cards } = await stored("diabetes");
  deepEqual(
    cards.map((c: Record<string, unknown>) => [c.title, c.width, c.height]),
    [
      [`${MARKUP} note`, 12, 1],
      ["Abnormal HbA1c", 6, 5],
      ["Wards", 4, 4],
    ],
  );

  await tabTo(p, card(p, "Abnormal HbA1c").locator(".surface"));
  await keyboard.press("Home");
  await keyboard.press("Enter");
  await press(p, /^Filter to Hospital/);
  match(p.page.url(), /hospital=(Alder|Birch|Cedar)/);
  await press(p, /^Hospital:/);
  await press(p, "Clear");
  await keyboard.press("Escape");
  await p.inspect("dashboard-markup");
  deepEqual(p.pointed, []);
});

story("cards are dragged, and two editors do not overwrite each other", "curator", async (p) => {
  async function drag(handle: string, to: (from: { x: number; y: number }) => Promise<[number, number]>) {
    await p.control(handle).hover();
    const from = (await p.control(handle).boundingBox())!;
    await p.page.mouse.down();
    await p.page.mouse.move(...(await to(from)), { steps: 4 });
    await p.page.mouse.up();
  }

  await p.open("dashboard?name=diabetes");
  await p.click("Edit");
  await p.settled();
  const board = (await p.page.locator(".board").boundingBox())!;
  await drag("Resize Wards", async ({ x, y }) => [x + board.width / 6 + 12, y + 10]);
  await drag("Move Wards", async ({ y }) => [board.x + 180, y + 60]);
  deepEqual(await titles(p), [`${MARKUP} note`, "Wards", "Abnormal HbA1c"]);

  await p.click("Add filter");
  await p.choose("Column", "Value");
  await p.confirm({ Label: MARKUP });
  await p.click(`${MARKUP}: All`);
  await p.fill({ From: MARKUP, To: MARKUP });
  await p.page.getByRole("alert").getByText(MARKUP).first().waitFor();
  await p.click("Clear");

  await call("PUT", "/dashboards/diabetes", { ...(await stored("diabetes")), title: "Changed meanwhile" });
  await p.page.reload();
  await p.click("Save");
  await p.see("Somebody has changed this dashboard");
  await p.confirm();
  await p.see(`Copy of ${MARKUP}`);
  equal((await stored("diabetes")).title, "Changed meanwhile");
  const copy = await stored("copy-of-img-src-x");
  deepEqual([copy.cards[1].title, copy.cards[1].width, copy.filters.at(-1).column], ["Wards", 6, "value"]);

  await p.click("Edit");
  await p.click("Delete");
  await p.confirm();
  await p.click("New dashboard");
  await p.confirm({ "Title of the dashboard": MARKUP });
  await p.see("has no cards yet");
});

story("a saved chart is replaced, renamed and filtered, and a link to SQL shows its result", "curator", async (p) => {
  await p.open("sql");
  for (const where of ["TRUE", A1C]) {
    await p.run(`SELECT COUNT(*) FROM chemistry WHERE ${where}`);
    await p.see(String(await countOf(where)));
    await p.click("Save chart");
    await p.tick("Replace a saved chart");
    await p.confirm({ Title: "Count" });
  }
  await p.notified("Saved in place of the earlier chart");
  await p.click("Add to dashboard");
  await p.fill({ Title: MARKUP, "Title of the dashboard": MARKUP });
  await p.click("Close");
  await p.click("Share link");
  await p.page.goto(await p.page.locator("input[readonly]").inputValue());
  await p.page.reload();
  await p.page
    .locator(".grid td")
    .getByText(String(await countOf(A1C)))
    .waitFor();

  await p.open("charts?hospital=Birch");
  await seeFigure(card(p, "Count"), await countOf(`${A1C} AND _source = 'Birch'`));
  await p.click("Actions: Count");
  await p.click("Rename");
  await p.confirm({ Title: MARKUP });
  await eventually("the new title", async () => String(await titles(p)) === MARKUP);
  for (const table of ["chemistry", "unrelated"]) await call("DELETE", `/tables/${table}`);
});
