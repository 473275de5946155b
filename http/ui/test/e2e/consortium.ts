// Two hundred hospitals and 36 months. To keep the setup cheap, most have delivered only their latest month.
import { deepEqual, equal, ok } from "node:assert/strict";
import { api, eventually, items, nodes, PASSWORD } from "./cluster";
import { type Person, story } from "./person";
import { MARKUP } from "./watch";

const codes = Array.from({ length: 200 }, (_, i) => `H${String(i + 1).padStart(3, "0")}`);
const silent = ["H007", "H088", "H150"];

function month(ago: number) {
  const now = new Date();
  return new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - ago)).toISOString().slice(0, 7);
}

const deliver = (source: string, ago: number, rows = 1) =>
  api(
    "PUT",
    `/tables/panel/load?source=${source}&period=${month(ago)}`,
    "sample,n\n" + `${source}${ago},1\n`.repeat(rows),
  );

/** A node with two cores converts this many files at once. Further ones would only wait. */
const MAX_LOADS = 4;

async function forAll(work: (code: string) => Promise<unknown>) {
  const queue = [...codes];
  await Promise.all(
    Array.from({ length: MAX_LOADS }, async () => {
      for (let code; (code = queue.pop());) await work(code);
    }),
  );
}

const cell = (p: Person, source: string, state: string) =>
  p.page.getByRole("link", { name: new RegExp(`${source}\\), .*${state}`) }).first();

/** The files of one hospital are listed without its name, so their month has to tell whose they are. */
function seeOnlyFile(p: Person, ago: number) {
  const name = new Date(month(ago)).toLocaleDateString("en", { month: "long", year: "numeric", timeZone: "UTC" });
  return eventually(`only the file of ${name}`, async () => {
    const rows = await p.page.getByRole("group", { name: "Files received" }).locator("tbody tr").allInnerTexts();
    return rows.length === 1 && rows[0].includes(name);
  });
}

story("a steward imports the hospitals, and expects them all", "steward1", async (p) => {
  await api("POST", "/sql", "CREATE TABLE panel (sample TEXT, n INT)");
  await p.click("List and contacts");
  await p.click("Import");
  const lines = codes.map((code) => `${code};Clinic ${code.slice(1)};lab@${code.toLowerCase()}.test;410`);
  await p.drop("hospitals.csv", ["Code;Name;E-Mail;Beds", ...lines].join("\r\n"));
  await p.see("200 hospitals will be added");
  await p.see('Column "Beds" was not read');
  await p.click("Import");
  await p.see("lab@h001.test");

  await p.click("Add hospital");
  await p.fill({ Code: "h-7" });
  await p.see("This nearly equals H007");
  await p.inspect("add-hospital");
  await p.fill({ Code: MARKUP, Name: MARKUP, "First month, such as 2026-01": MARKUP });
  await p.fill({ "Last month (empty while it takes part)": MARKUP });
  await p.page.keyboard.press("Enter");
  await p.see("is not an unambiguous period");
  await p.confirm({ "First month, such as 2026-01": month(0), "Last month (empty while it takes part)": "" });
  await p.fill({ "Search: Hospitals": MARKUP });
  await p.click("Remove", MARKUP);
  await p.confirm();
  await p.see("Nothing matches");

  await p.open("tables?table=panel&tab=expected");
  await p.page.getByLabel(/^Every hospital on the list/).waitFor();
  await p.click("Save");
  await p.notified("Saved.");
  equal((await (await api("GET", "/tables/panel/expectations", undefined, 1)).json()).sources.length, 200);
});

story(
  "a steward finds the hospitals that have been silent for a year, and exports their contacts",
  "steward1",
  async (p) => {
    const periods = { from: month(37), to: month(2) };
    await api("PUT", "/tables/panel/expectations", { all_sources: true, periods, due_day: 10 });
    await forAll((code) => deliver(code, silent.includes(code) ? 14 : code === "H003" ? 13 : 2));
    await deliver("H001", 4);
    await api("PUT", "/tables/panel/checks", { rows_change: 0.5 });
    const unusual = await (await deliver("H001", 3, 300)).json();
    await api("POST", `/deliveries/${unusual.delivery_id}/approve`);
    await p.page.reload();

    await p.choose("Table", "panel");
    await p.see("200 hospitals");
    await p.click("Silent for a year 3");
    const file = String(await p.download("Export with contacts"));
    deepEqual(
      file.match(/lab@[\w.]+/g),
      silent.map((code) => `lab@${code.toLowerCase()}.test`),
    );
    await p.inspect("silent");

    await p.click("All 200");
    await p.fill({ "Search by code or name": MARKUP });
    await p.see("No hospital matches");
    await p.fill({ "Search by code or name": "clinic 00" });
    await p.see("9 of 200 hospitals");
    await p.choose("Sort by", "Longest silent");
    await p.page.getByRole("rowheader").first().getByText("silent for 12 months").waitFor();
    await p.fill({ "Search by code or name": "" });
    await p.choose("Sort by", "Code");
    await p.see(/^200 hospitals/);
    ok((await p.page.getByRole("rowheader").count()) < 50, "only the rows in view are drawn");

    await cell(p, "H001", "Unusual").focus();
    await p.page.keyboard.press("Control+End");
    await p.page.locator('a:focus[aria-label*="H200"]').waitFor();
    await p.page.keyboard.press("ArrowUp");
    await p.page.locator('a:focus[aria-label*="H199"]').waitFor();
    await p.page.keyboard.press("Enter");
    await eventually("the month", async () =>
      p.page.url().endsWith(`#/month?table=panel&source=H199&period=${month(2)}`),
    );

    await p.open("hospitals?table=panel");
    await p.click("Set up reminders");
    const days = "Days from the due date, such as -3, 1, 14";
    const notify = "If any hospital is reminded, also notify these mail addresses and webhooks";
    const name = "Name for scripts (optional)";
    const texts = [name, "Title, which notices show", "Description", "Table", "Time zone", "Database", days, notify];
    await p.fill(Object.fromEntries(texts.map((label) => [label, MARKUP])));
    await p.page.keyboard.press("Enter");
    await p.see("Write the days as whole numbers");
    await p.fill({ [name]: "due", Table: "panel", "Time zone": "UTC", Database: "", [days]: "-3, 1", [notify]: "" });
    await p.page.keyboard.press("Enter");
    await p.see("Reminders need mail");
  },
);

story("a steward picks one hospital of many, and only its coverage is fetched", "steward1", async (p) => {
  await p.openAfresh("deliveries?table=panel");
  const hospital = p.field("Hospital");
  await hospital.fill(MARKUP);
  await p.see("Nothing matches");
  await hospital.press("Escape");
  equal(await hospital.inputValue(), "Clinic 001 (H001)");

  await p.page.keyboard.type("19 clin");
  await p.inspect("picker");
  await hospital.press("ArrowDown");
  await hospital.press("Enter");
  equal(await hospital.inputValue(), "Clinic 119 (H119)");
  await seeOnlyFile(p, 2);

  await p.open("tables?table=panel&tab=expected");
  await p.page.getByLabel(/^Every hospital on the list/).waitFor();
  const q = "SELECT _period, COUNT(*) AS n FROM panel WHERE _source = 'H001' GROUP BY 1";
  await p.open(`sql?${new URLSearchParams({ q, run: "now", tab: "chart" })}`);
  await p.see("No data at all");
  await p.photograph("one-hospital");

  const fetched = await p.page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
  ok(fetched.some((url) => url.includes("/coverage?table=panel&source=H119")));
  ok(fetched.some((url) => url.endsWith("/grid?source=H001")));
  deepEqual(
    fetched.filter((url) => /\/(coverage|grid)/.test(url) && !/source=|limit=1$/.test(url)),
    [],
  );

  await p.open("tables?table=panel&tab=history");
  await p.fill({ "Search: Files received": "clinic 001" });
  await p.see("3 of 202");
  await p.fill({ Hospital: MARKUP });
  await p.choose("Hospital", "Clinic 088 (H088)");
  await seeOnlyFile(p, 14);
});

story("an analyst is told what an answer lacks, and keeps the complete hospitals", "analyst1", async (p) => {
  await p.open("sql");
  await p.run(
    `SELECT COUNT(DISTINCT _source) + 7000 AS n FROM panel WHERE _period BETWEEN '${month(4)}' AND '${month(2)}'`,
  );
  await p.see("1 of 200 hospitals has delivered");
  await p.see(/^7196$/);
  await p.click("Keep only the hospitals that delivered throughout");
  await p.page.getByText("1 note").click();
  await p.see("This answer keeps the 1 of 200 hospitals");
  await p.see(/^7001$/);
});

story("an administrator invites a clerk, who chooses a password", "root", async (p) => {
  await p.open("users");
  await p.click("Add user");
  await p.page.getByLabel(/^hospital:/).check();
  await p.page.getByLabel(/^Create a link/).check();
  await p.fill({ "User name": "invited", Hospitals: "h-7" });
  await p.click("Use H007");
  await p.fill({ Hospitals: MARKUP });
  await p.fill({ Hospitals: "H008" });
  await p.page.locator("dialog form > button").click();
  const link = await p.page.locator("input[readonly]").inputValue();
  deepEqual((await (await api("GET", "/users/invited", undefined, 1)).json()).attributes.source, ["H007", "H008"]);

  await p.page.context().clearCookies();
  await p.page.goto(nodes[1].url + link.slice(link.indexOf("/signin")));
  await p.see("Choose your password");
  await p.fill({ Password: PASSWORD, "Password again": PASSWORD });
  await p.click("Set password and sign in");
  await p.page.locator("header").getByText("invited").waitFor();

  // Other stories send files for hospitals that are not on this list.
  await api("POST", "/sql", "DROP TABLE panel");
  await forAll((code) => api("DELETE", `/sources/${code}`));
  deepEqual(await items("/sources"), []);
});
