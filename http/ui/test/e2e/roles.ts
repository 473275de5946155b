// A researcher, a steward, an auditor and an administrator each finish one piece of work, on the data of
// laboratories.ts.

import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { warningsOf } from "../../src/api/warnings";
import { groupBy, unique } from "../../src/lib/lists";
import { become, cellsOf, clientOf, downloadCSV } from "./client";
import { eventually, PASSWORD, startAlone } from "./cluster";
import { DELIVERED, HEADER, lineOf, MONTHS, type Result } from "./laboratories";
import { type Person, story } from "./person";
import { MARKUP } from "./watch";

const NAMES = { A: "Alder", B: "Birch", SÜD: "Südklinik" };
const months = MONTHS.slice(-6);
const results = DELIVERED.filter(({ month }) => months.includes(month)).map((r) => ({
  ...r,
  source: r.source.replace("C", "SÜD"),
}));
const personOf = (r: Result) => `${r.source}/${r.patient}`;

let node: Awaited<ReturnType<typeof startAlone>>;
let send: ReturnType<typeof clientOf>;

async function setUp() {
  node = await startAlone("serve", "--data=roles", "--min-free-disk=64MiB");
  send = clientOf(node.url);
  await send("", "PUT", "/platform", { time_zone: "Asia/Tokyo" });
  const columns = "patient TEXT, taken TIMESTAMP, test TEXT, value DECIMAL(12,4), unit TEXT";
  await send("", "POST", "/sql", `CREATE TABLE labs (${columns}) SUBJECT (patient) PER SOURCE PROTECTED`);
  await send("", "PUT", "/tables/labs/measure", { test: "test", value: "value", unit: "unit", time: "taken" });
  for (const [source, name] of Object.entries(NAMES)) await send("", "PUT", `/sources/${source}`, { name });
  for (const [slot, own] of groupBy(results, (r) => `source=${r.source}&period=${r.month}`)) {
    await send("", "PUT", `/tables/labs/load?${slot}`, [HEADER, ...own.map(lineOf), ""].join("\n"));
  }
  const expected = { sources: Object.keys(NAMES), periods: { from: months[0], to: months[5] }, due_day: 1 };
  await send("", "PUT", "/tables/labs/expectations", expected);
  await send("", "PUT", "/tables/labs/dictionary", { open: true });
  await send("", "PUT", "/tables/labs/standard", {});
  const mapping = "(test, unit, code, standard_unit, factor) VALUES ('GLU', 'mg/dL', 'GLU', 'mmol/L', 0.0555)";
  await send("", "POST", "/sql", `INSERT INTO labs_mapping ${mapping}`);

  const users = { root: "administrator", sam: "steward", ada: "analyst", bob: "analyst", ida: "auditor", dana: "" };
  for (const [user, role] of Object.entries(users)) {
    const sql = `CREATE USER ${user} IDENTIFIED BY '${PASSWORD}' ${role && `DEFAULT ROLE ${role}`}`;
    await send(user === "root" ? "" : "root", "POST", "/sql", sql);
  }
  await send("root", "POST", "/sql", "GRANT SELECT ON labs TO analyst");
}

const CRITERIA = [{ table: "labs", tests: ["GLU"], at_least: 200, unit: "mg/dL" }];
const chosen = new Set(results.filter((r) => r.unit === "mg/dL" && r.value >= 200).map(personOf));
const cohortParams = new URLSearchParams({ c: JSON.stringify(CRITERIA) });
const lineIn = (p: Person, label: string) => p.page.locator(".characteristics tbody tr", { hasText: label }).first();

story("an application keeps its cohort, and Describe has all patients of the study", null, async (p) => {
  await setUp();
  await become(p, node.url, "sam");
  await p.open(`describe?${cohortParams}`);
  await lineIn(p, "Patients").getByText(String(chosen.size), { exact: true }).waitFor();
  await lineIn(p, "GLU, mg/dL").waitFor();
  match(await lineIn(p, "Missing").innerText(), /\s0$/);
  await p.click("Download this table");
  doesNotMatch(String(await p.download("CSV")), /\d{6}/);

  await become(p, node.url, "dana");
  await p.open("apply");
  await p.fill({ Title: "Сахар", Purpose: "Potassium after high glucose" });
  await p.open(`apply?${cohortParams}`);
  await p.page.reload();
  await p.see("result of 200 mg/dL or more");
  await p.choose("Hospitals", "Alder (A)");
  await p.fill({ Tests: "K", "First month, such as 2025-01": months[4], "Access ends on": "2020-01-01" });
  await p.click("Send the application");
  await p.see("The day on which access ends has passed");
  await p.fill({ "Access ends on": "2040-01-01", Hospitals: "Nowhere" });
  await p.click("Send the application");
  await p.see('There is no hospital "Nowhere"');
  await p.fill({ Hospitals: "" });
  await p.click("Send the application");
  await p.see("A steward who has no part");

  await send("sam", "POST", "/studies/study/approve", { version: 1 });
  await p.go("Studies");
  await p.click("Сахар");
  await p.page.getByLabel("Work in").waitFor();
  await p.click("Describe its patients");
  const inStudy = results.filter(
    (r) => r.source === "A" && r.test === "K" && r.month >= months[4] && chosen.has(personOf(r)),
  );
  await lineIn(p, "Patients")
    .getByText(String(unique(inStudy.map(personOf)).length), { exact: true })
    .waitFor();
  await lineIn(p, "GLU").getByText("Not in the study").waitFor();
  await p.inspect("describe-in-study");

  await p.open(`describe?${new URLSearchParams({ c: JSON.stringify([{ ...CRITERIA[0], at_least: 100 }]) })}`);
  await p.see("The study has no results of GLU, so it cannot tell who belongs");
  await p.open("tables?table=labs");
  await p.see("Columns");
  for (const action of ["Send a file", "Add column"]) equal(await p.offer(action).count(), 0, action);
});

const rowsOfAda = async () => (await send("ada", "POST", "/sql", "SELECT COUNT(*) FROM labs")).rows[0][0];

story("a steward records an opt-out once, finds it, and withdraws it under both numbers", null, async (p) => {
  const { patient } = results.find(({ source }) => source === "B")!;
  const own = results.filter((r) => r.source === "B" && r.patient === patient).length;
  await become(p, node.url, "sam");
  await p.go("Tables");
  await p.click("Opt-outs");
  for (const outcome of ["The opt-out is recorded.", "This patient has opted out already."]) {
    await p.click("Record an opt-out");
    await p.confirm({ "Patient number, as the hospital writes it": patient, Hospital: "Birch" });
    await p.notified(outcome);
  }
  await send("root", "POST", "/sql", `UPDATE labs SET patient = 'N1' WHERE patient = '${patient}' AND _source = 'B'`);
  await send("root", "POST", "/sql", `INSERT INTO opt_outs VALUES ('B', '${patient}'), ('A', '${MARKUP}')`);
  equal(await rowsOfAda(), results.length - own);

  await p.page.reload();
  await p.see("Carried over from the patient's other number");
  await p.inspect("opt-outs");
  await p.fill({ "Search by patient number": MARKUP });
  await eventually("the search", async () => (await p.page.locator("main tbody tr").count()) === 1);
  await p.fill({ "Search by patient number": patient.toLowerCase() });
  await p.page.locator("main tbody").getByText(MARKUP).waitFor({ state: "detached" });
  await eventually("the search", async () => (await p.page.locator("main tbody tr").count()) === 1);
  match(await p.page.locator("main tbody tr").innerText(), /Birch \(B\).*\d{4}.*sam/s);
  await p.click("Withdraw");
  await p.see("This removes 3 entries");
  await p.see("N1 at Birch (B)");
  await p.click("Withdraw");
  await p.see(`The patient is visible again, with ${own} row`);
  equal(await rowsOfAda(), results.length);
  doesNotMatch(p.page.url(), new RegExp(patient, "i"));
});

story("an auditor learns who read a hospital's and a study's rows, and who could", null, async (p) => {
  await send("bob", "POST", "/sql", "SELECT COUNT(*) FROM labs WHERE _source = 'SÜD'");
  await send("root", "POST", "/sql", "REVOKE analyst FROM bob");
  await become(p, node.url, "ida");
  async function about(fields: Record<string, string>) {
    for (const [label, typed] of Object.entries(fields)) {
      await p.fill({ [label]: typed });
      await p.field(label).blur();
    }
  }
  const users = (csv: string) =>
    unique(
      cellsOf(csv)
        .map(([user]) => user)
        .slice(1),
    ).sort();

  await about({ Study: MARKUP });
  await p.see(`There is no study “${MARKUP}”`);
  await about({ Study: "", Hospital: MARKUP });
  await p.see(`There is no hospital “${MARKUP}”`);
  await about({ Hospital: "südklinik" });
  await p.see("About Südklinik (SÜD).");
  deepEqual(
    users(await downloadCSV(p)).filter((user) => !["root", "sam"].includes(user)),
    ["ada", "bob"],
  );
  await p.inspect("audit-people");
  await about({ Hospital: "", Study: "Сахар" });
  await p.see("About Сахар.");
  deepEqual(
    users(await downloadCSV(p)).filter((user) => user !== "sam"),
    ["dana"],
  );

  await p.choose("Question", "Who could read the rows on a day?");
  await p.see(/^1 user could read the rows of Сахар/);
  await about({ Study: "", Hospital: "b" });
  await p.see(/^4 users could read the rows of Birch \(B\)/);
  await p.inspect("audit-could");
  await p.click("Download");
  deepEqual(users(String(await p.download("CSV"))), ["ada", "bob", "root", "sam"]);

  await p.go("Exposure");
  await p.choose("Who", "ada");
  await p.click("Download");
  deepEqual(users(String(await p.download("CSV"))), ["ada"]);
});

story("a leaver's things are handed over in one step", null, async (p) => {
  const sql = "SELECT COUNT(*) FROM labs";
  await send("root", "POST", "/sql", "GRANT analyst TO bob");
  await send("ada", "PUT", "/schedules/nightly", { cron: "@daily", sql, title: "Nightly count" });
  await send("ada", "PUT", "/dashboards/volume", { title: "Volume", cards: [{ kind: "table", sql, title: "Rows" }] });
  await send("ada", "POST", "/saved", { title: "Rows", sql });
  const study = { purpose: "Planning", end: "2040-01-01", tables: [{ table: "labs", columns: ["value"] }] };
  await send("ada", "PUT", "/studies/ours", { ...study, members: ["ada", "bob"] });
  await send("ada", "PUT", "/studies/alone", study);

  // An auditor reads no table, and so gets nothing that shows rows.
  const { items } = await send("root", "POST", "/users/ada/handover", { owner: "ida" });
  const refusalOf = (wanted: string) => items.find(({ kind }: { kind: string }) => kind === wanted).refusal;
  for (const kind of ["dashboard", "chart", "schedule"]) match(refusalOf(kind), /^the new owner may/);

  await become(p, node.url, "root");
  await p.go("Users");
  await p.page.locator("tr", { hasText: "dana" }).getByText("Сахар").waitFor();
  await p.click("Change", "ada");
  await p.tick("Locked out");
  await p.see("stop until you hand them over");
  await p.click("Close");
  await p.click("Hand over", "ada");
  await p.choose("New owner", "bob");
  await p.inspect("handover");
  await p.click("Hand over");
  await p.see("bob has taken over 4 things. These have stayed:");
  await p.see(/"bob" is no member of study "alone"/);

  // The new owner finds them, and adds a card to a dashboard that is being edited.
  await become(p, node.url, "bob");
  equal((await send("bob", "GET", "/saved")).items.length, 1);
  await p.page.keyboard.press("/");
  await p.page.keyboard.type("nightly");
  await p.page.getByRole("option", { name: /Nightly count/ }).click();
  await p.see("Run now");
  await p.open("dashboard?name=volume");
  await p.click("Edit");
  await p.control("Discard changes").waitFor();
  await p.open(`ask?${new URLSearchParams({ table: "labs", q: JSON.stringify({ groups: [{ column: "_source" }] }) })}`);
  await p.click("Add to dashboard");
  await p.choose("Dashboard", "Volume");
  await p.fill({ Title: "By hospital" });
  await p.click("Add to dashboard");
  await p.click("Open the dashboard");
  await p.see("By hospital");
  await p.click("Save");
  await p.control("Discard changes").waitFor({ state: "detached" });
  equal((await send("bob", "GET", "/dashboards/volume")).cards.length, 2);

  const headers = { Authorization: `Basic ${btoa(`bob:${PASSWORD}`)}` };
  const response = await fetch(`${node.url}/v1/sql?format=csv`, { method: "POST", headers, body: sql });
  match(warningsOf(response)[0].message, /SÜD/);
  node.child.kill();
});
