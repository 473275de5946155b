// A study from its first question to its end, on a node of its own.

import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { range } from "../../src/lib/lists";
import { eventually, PASSWORD, scratch, startAlone } from "./cluster";
import { type Person, story } from "./person";
import { MARKUP } from "./watch";

const exported = join(scratch, "exported");
let node: Awaited<ReturnType<typeof startAlone>>;
let credentials = {};

async function send(method: string, path: string, body: string | object) {
  const json = typeof body === "object";
  const response = await fetch(`${node.url}/v1${path}`, {
    method,
    headers: { ...credentials, "Content-Type": json ? "application/json" : "text/plain" },
    body: json ? JSON.stringify(body) : body,
  });
  const text = await response.text();
  ok(response.ok, text);
  return text;
}
const sql = (statement: string) => send("POST", "/sql?format=csv", statement);

/** Ten hospitals each have P0 to P19. The even ones have a high HbA1c, and every fourth a high creatinine too. */
async function setUp() {
  mkdirSync(exported);
  node = await startAlone("serve", "--data=studies", `--export-roots=${exported}`, "--min-free-disk=64MiB");
  await sql(`CREATE TABLE labs (patient TEXT, taken DATE, test TEXT, name TEXT, value DECIMAL(9,2), unit TEXT,
    low DECIMAL(9,2), high DECIMAL(9,2), ward TEXT) SUBJECT (patient) PER SOURCE PROTECTED`);
  const roles = { test: "test", name: "name", value: "value", unit: "unit", ref_low: "low", ref_high: "high" };
  await send("PUT", "/tables/labs/measure", { ...roles, time: "taken" });
  const sources = range(10).map((h) => `H${h}`);
  for (const [h, source] of sources.entries()) {
    const lines = range(20).flatMap((i) => [
      `P${i},2025-01-03,A1C,HbA1c,${i % 2 ? 5 : 7}.${h},%,4,5.6,W`,
      `P${i},2025-01-10,CREA,Creatinine,0.9${h},mg/dL,0.6,1.2,W`,
      `P${i},2025-01-20,CREA,Creatinine,${i % 4 ? 1 : 1.8},mg/dL,0.6,1.2,W`,
    ]);
    const file = ["patient,taken,test,name,value,unit,low,high,ward", ...lines, "P1,2025-01-05,HIV,HIV,1,,,,W"];
    await send("PUT", `/tables/labs/load?source=${source}&period=2025-01`, file.join("\n") + "\n");
  }
  await send("PUT", "/tables/labs/expectations", { sources, periods: { from: "2025-01", to: "2025-01" }, due_day: 9 });
  await send("PUT", "/dashboards/rows", { cards: [{ kind: "figure", sql: "SELECT COUNT(*) AS n FROM labs" }] });

  for (const [user, rest] of Object.entries({
    root: "DEFAULT ROLE administrator",
    sam: "DEFAULT ROLE steward",
    clerk: "DEFAULT ROLE hospital ATTRIBUTE source = 'H1'",
    dana: "",
    mo: "",
  })) {
    await sql(`CREATE USER ${user} IDENTIFIED BY '${PASSWORD}' ${rest}`);
    credentials = { Authorization: `Basic ${btoa(`root:${PASSWORD}`)}` };
  }
  await sql("GRANT SELECT, LOAD ON *.* FOR OWN SOURCE TO hospital");
}

async function become(p: Person, user: string) {
  await p.page.goto(`${node.url}/healthz`);
  await p.page.context().clearCookies();
  await p.page.goto(node.url);
  await p.signIn(user);
}

async function enter(p: Person, label: string, value: string) {
  await p.fill({ [label]: value });
  await p.page.keyboard.press("Tab");
}

const addCondition = (p: Person) => p.page.getByRole("button", { name: "Add condition" }).last().click();

story("a study goes from a question to its end", null, async (p) => {
  await setUp();
  await become(p, "sam");
  await p.go("Dictionary");
  await p.click("Describe");
  await p.page.getByLabel(/^Show this entry/).check();
  await p.confirm({ Description: MARKUP, "Column: ward": MARKUP });
  await p.see("HIV");

  await become(p, "dana");
  await p.go("Dictionary");
  await p.see("Creatinine (CREA)");
  doesNotMatch(await p.page.innerText("main"), /HIV/);
  await p.inspect("dictionary");
  await p.fill({ "Find a table, column or test": `no ${MARKUP}` });
  await p.see("Nothing was found");
  await p.fill({ "Find a table, column or test": "hba" });
  await p.click("Find patients", "HbA1c");
  await addCondition(p);
  await enter(p, "Value", "6.5");
  await p.click("Add a criterion");
  await p.choose("Tests", "Creatinine (CREA)", "creat");
  await addCondition(p);
  await enter(p, "Value", "1.3");
  await p.choose("Index event", "the first row that meets criterion 1");
  await p.see("2. Creatinine (CREA) result of 1.3 mg/dL or more");
  await p.click("Save");
  await p.confirm({ Name: `Kidneys ${MARKUP}` });
  await p.offer("Save as").waitFor({ state: "attached" });
  await p.click("Apply for a study");
  const texts = ["Hospitals", "First month, such as 2025-01", "Last month", "Members", "Tests", "Title"];
  for (const label of [...texts, "Ethics approval (committee and reference)"])
    for (const value of [MARKUP, ""]) await p.fill({ [label]: value });
  await p.fill({ Title: "Kidney", Purpose: `Diabetes ${MARKUP}`, "Access ends on": "2040-01-01" });
  await p.fill({ Members: "mo" });
  await p.choose("Tests", "HbA1c (A1C)");
  await p.choose("Tests", "Creatinine (CREA)");
  await p.page.reload(); // the draft survives
  await p.see("HbA1c (A1C) result of 6.5 % or more");
  await p.inspect("application");
  await p.click("Send the application");
  await p.see("A steward who has no part");

  await become(p, "clerk");
  await p.go("Studies");
  await p.see("H1: No answer");
  await p.inspect("studies");
  await p.click("Kidney");
  await p.click("Decline");
  await p.confirm({ Reason: MARKUP });
  await p.see(/^Declines$/);

  await become(p, "sam");
  await p.open("study?name=kidney");
  await p.click("Tell the applicant the count");
  await p.see("About 45 patients");
  await p.see("labs: patient (hash), taken, test, name, value, unit, low, high, with");
  await p.see("Rows of Creatinine (CREA)");
  await p.inspect("study-review");
  await p.click("Approve");
  await p.confirm();
  await p.see("Approved by sam");
  await p.see("get them only after accepting the warning");
  doesNotMatch(await (await fetch(`${node.url}/v1/tables`, { headers: credentials })).text(), /cohort_/);

  await become(p, "dana");
  const inStudy = p.page.waitForResponse((r) => r.ok() && r.request().headers()["assay-study"] === "kidney");
  await p.workIn("kidney");
  await inStudy;
  await p.open("study?name=kidney");
  await p.click("Keep an extract");
  await p.confirm({ Name: MARKUP });
  await p.see("As it was kept");
  doesNotMatch((await p.download("Download")).toString("latin1"), /CHANGED\.txt/);

  await sql("INSERT INTO opt_outs VALUES ('H2', 'P4')");
  await send("POST", "/erasures", { subjects: [{ source: "H3", identifier: "P4" }] });
  const stored = () => sql("SELECT COUNT(*) FROM study_kidney.extract_img_src_x_labs");
  await eventually("the erasure", async () => (await stored()).includes("132"));
  await p.page.reload();
  await p.see("labs.csv has 129 of its 135 rows");
  await p.inspect("study-extracts");
  match((await p.download("Download")).toString("latin1"), /CHANGED\.txt/);

  await p.click("Change");
  await p.click("Remove Creatinine (CREA)");
  await p.click("Save");
  await p.see("These tables are closed");
  await p.inspect("study-narrowed");
  await p.click("Hand over");
  await p.confirm();
  await p.offer("End now").waitFor({ state: "detached" });

  await become(p, "mo");
  const moInStudy = p.page.waitForResponse((r) => r.ok() && r.request().headers()["assay-study"] === "kidney");
  await p.workIn("kidney");
  await moInStudy;
  await p.open("study?name=kidney");
  await p.click("End now");
  await p.confirm();
  await p.see(/^Ended$/);
  equal((await p.page.request.get(`${node.url}/v1/tables/labs`)).status(), 404);
});

story("a cohort is counted, asked about and opened", null, async (p) => {
  await become(p, "root");
  await p.go("Cohorts");
  await p.click(/^Kidneys/);
  await p.see("99 patients remain");
  await p.see("49 patients remain");
  await p.click("Ask about them");
  await p.seeFigure(147);
  await p.open("dashboard?name=rows");
  await p.choose("Cohort", `Kidneys ${MARKUP}`);
  await p.seeFigure(147);

  await p.open("cohort?name=kidneys_img_src_x");
  await p.click("Share");
  await p.see("Only you and administrators");
  await p.fill({ "User or role": MARKUP });
  await p.fill({ "User or role": "analyst" });
  await p.page.keyboard.press("Enter");
  await p.control("Stop sharing", "analyst").waitFor();
  await p.inspect("cohort-shared");
  await p.page.keyboard.press("Escape");
  await p.closed();
  await p.page.getByText("How often, when").last().click();
  await p.choose("After", "Criterion 1");
  await enter(p, "At most so many days after", "16");
  await p.see(/^0 patients remain/);
  await p.fill({ "At most so many days after": "17" }); // the count follows without leaving the field
  await p.see("49 patients remain");
  await p.inspect("cohort");
  await p.click("List patients");
  await p.click("Open", "H0/P0");
  await p.see("1.8 (high)");
  doesNotMatch(p.page.url(), /P0/);
  await p.inspect("patient");
  await enter(p, "Patient", MARKUP);
  await p.see("You see no result");

  await p.open("cohort");
  await p.fill({ Tests: MARKUP });
  await p.choose("Tests", "HbA1c (A1C)", "hba");
  await p.page.getByText("How often, when").click();
  await enter(p, "The result is a word, such as positive", MARKUP);
  await addCondition(p);
  await p.choose("Filter column", "ward");
  await p.choose("Condition", "starts with");
  await enter(p, "Value", MARKUP);
  await p.see(/^0 patients remain/);
});

story("a cohort with ages and alternatives is described beside another", null, async (p) => {
  // P0 turns 65 on the day of the HbA1c, and each further patient a year earlier.
  await sql(
    "CREATE TABLE people (patient TEXT, sex TEXT, born DATE, stage INT) SUBJECT (patient) PER SOURCE PROTECTED",
  );
  const people = range(20).map((i) => `P${i},${"FM"[i % 2]},${1960 - i}-01-03,${i < 4 ? 4 : 1}\n`);
  await send("PUT", "/tables/people/load?source=H0&period=2025-01", `patient,sex,born,stage\n${people.join("")}`);

  await become(p, "root");
  await p.open("cohort");
  await p.choose("Tests", "HbA1c (A1C)", "hba");
  await p.choose("Index event", "the first row that meets criterion 1");
  await p.click("Add a criterion");
  await p.choose("In table", "people");
  await addCondition(p);
  await p.choose("Condition", "is between");
  await p.fill({ Value: "65", "Value: upper end": "68" });
  await p.see(/^4 patients remain/);
  await p.click("Or");
  await p.choose("Filter column", "sex");
  await p.fill({ "Search values": MARKUP });
  await p.pick("f", "F");
  await p.see("where either age at the index event is between 65 and 68 or sex is one of F");
  await p.see(/^12 patients remain/);
  await p.clickOn(p.page.getByText("Add an alternative").last());
  await p.choose("Tests", "HIV", "hiv");
  await p.see(/^21 patients remain/);
  await p.inspect("cohort-alternatives");

  await p.click("Describe them");
  await p.choose("Beside", `Kidneys ${MARKUP}`);
  await p.see("73 [69, 77]");
  await p.see("44 (89.8%)"); // only H0 has sent its people
  await p.choose("Take", "Each patient's highest result");
  await p.see("1.8 [1.8, 1.8]");
  await p.choose("Add a column", "people.stage");
  await p.see("2 (1.48)"); // 4 of the 12 with a stage have 4, and the others 1
  await p.choose("Show people.stage as", "patients for each value");
  await p.see("4 (19.0%)");
  for (const Tests of [MARKUP, ""]) await p.fill({ Tests });
  await p.inspect("describe");
  for (const [button, content] of Object.entries({
    "Download this table": /Patients,21,49/,
    "Download the rows": /H0\/P2,2025-01-03,67,F,4,7.00,/,
    "Download their dictionary": /CREA,.*Creatinine.*highest result.*mg\/dL/,
  })) {
    await p.click(button);
    match(String(await p.download("CSV")), content);
    await p.closed();
  }
});

story("a question takes one result of each patient, and becomes a schedule", null, async (p) => {
  await become(p, "root");
  await p.open("ask?table=labs");
  await p.click("Distribution");
  await p.see("Which test?");

  const filters = [{ column: "test", op: "oneOf", values: ["CREA"] }];
  const q = JSON.stringify({ filters, measures: [{ fn: "median", column: "value" }], cohort: "kidneys_img_src_x" });
  await p.open(`ask?${new URLSearchParams({ table: "labs", q })}`);
  await p.choose("Take", "The result nearest the index");
  await p.see(/^0.95/);
  await p.fill({ "From day": "8" });
  await p.see(/^1.8/);
  await p.click("Add column");
  await p.choose("Kind", "Bands");
  await enter(p, "A new band begins at", MARKUP);
  await p.choose("Kind", "Arithmetic");
  await enter(p, "Number", "88.4");
  await p.choose("Calculated column", "calculated");
  await enter(p, "Name of the column", MARKUP);
  await p.click("Table");
  await p.see(/^159.12$/);
  await p.inspect("per-patient");

  await p.page.goto(`${p.page.url()}&complete_only=true`);
  await p.page.getByLabel(/^Keep only the hospitals/).waitFor();
  await p.click("Schedule");
  await p.choose("When", "At set times");
  await p.choose("How often", "Every week");
  await p.choose("Look for", "Median of img_src_x");
  for (const value of [MARKUP, ""])
    for (const name of ["notify", "file"]) await p.page.locator(`[name=${name}]`).fill(value);
  await p.page.locator("[name=file]").fill(`file://${exported}/high.csv`);
  await p.inspect("alert");
  await p.confirm({ Title: `High ${MARKUP}`, Threshold: "150" });
  await p.see("Every Monday at 06:00 (UTC)");
  await p.click("Run now");
  await p.confirm();
  await p.see(/^1 row/);
  match(readFileSync(join(exported, "high.csv"), "utf8"), /159.12/);

  const firsts = JSON.stringify({ filters, groups: [{ column: "test" }], each: { take: "first" } });
  await p.open(`ask?${new URLSearchParams({ table: "labs", q: firsts })}`);
  await p.click("Other formats");
  match(String(await p.download("CSV")), /test,test \(name\),Number of rows\nCREA,Creatinine,/);
});

story("a table gets a mapping, and an application is filled in from lists", null, async (p) => {
  const { mapping } = JSON.parse(await send("PUT", "/tables/labs/standard", {}));
  await send("PUT", "/sources/H1", { name: "Riverside" });
  await become(p, "root");
  await p.open("cohort");
  await p.choose("Tests", "HIV", "hiv");
  await p.see(/^10 patients remain/); // an empty mapping is no unreadable one

  await sql(`INSERT INTO ${mapping} (test, unit, code, standard_unit) VALUES ('A1C', '%', '4548-4', '%')`);
  await p.openAfresh("apply");
  const picks = { Tests: "HbA1c (A1C)", Hospitals: "Riverside (H1)", Members: "dana" };
  for (const [label, option] of Object.entries(picks)) {
    await p.fill({ [label]: MARKUP });
    await p.choose(label, option, option.slice(0, 2));
  }
  await p.page.reload();
  await p.fill({ Title: "picked", Purpose: "Lists", "Access ends on": "2040-01-01" });
  await p.inspect("application-pickers");
  const sent = p.page.waitForRequest((request) => request.method() === "PUT");
  await p.click("Send the application");
  const { tables, hospitals, members } = (await sent).postDataJSON();
  deepEqual([tables[0].tests, hospitals, members], [["A1C"], ["H1"], ["root", "dana"]]);
  await p.see("A steward who has no part");
  for (const path of ["/tables/labs/standard", "/sources/H1"]) await send("DELETE", path, "");
});

story(
  "a doubtful figure is refused with two ways out, and bare values show only beside their warning",
  null,
  async (p) => {
    await become(p, "root");
    await p.open("setup");
    await p.click("Let analysts read it", "labs");
    await p.confirm();
    await p.open("users");
    await p.click("Add user");
    await p.page.getByLabel(/^analyst:/).check();
    await p.page.getByLabel(/^Password/).fill(PASSWORD);
    await p.confirm({ "User name": "ana" });

    await become(p, "ana");
    const q = "SELECT AVG(value) FROM labs";
    await p.open(`sql?${new URLSearchParams({ q, run: "now" })}`);
    await p.see("There is no answer, because it would mix results in different units");
    await p.photograph("refusal");
    await p.click("Show it anyway");
    await p.see("This mixes results in different units");

    await p.open(`sql?${new URLSearchParams({ q, run: "now" })}`);
    await p.click("Run the corrected statement");
    await p.page.getByRole("columnheader", { name: /unit/i }).waitFor();

    const bare = "SELECT value FROM labs";
    await p.open(`sql?${new URLSearchParams({ q: bare, run: "now" })}`);
    await p.see("This mixes results in different units");
    const headers = { Authorization: `Basic ${btoa(`ana:${PASSWORD}`)}` };
    match(await (await fetch(`${node.url}/v1/sql`, { method: "POST", body: bare, headers })).text(), /doubtful-answer/);
  },
);

story("a patient's number stays out of every URL", null, async (p) => {
  await become(p, "root");
  const visited: string[] = [];
  const record = () => visited.push(p.page.url());
  p.page.on("framenavigated", record);
  await p.open("ask?table=labs");
  await p.click("Add filter");
  await p.choose("Filter column", "patient");
  await p.pick("P17");
  await p.seeFigure(30);
  await p.page.reload();
  await p.seeFigure(30);
  const address = p.page.url();
  const [download] = await Promise.all([p.page.waitForEvent("download"), p.click("Download Excel")]);
  visited.push(download.url());

  await p.click("Share link");
  const link = await p.page.locator("dialog input").inputValue();
  await p.page.evaluate(() => sessionStorage.clear()); // as in another tab
  await p.openAfresh(address.split("#/")[1]);
  await p.see("works only in the tab");
  await p.page.goto(link);
  await p.seeFigure(30);
  await p.unfold("Show the SQL");
  await p.click("Open in the editor");
  await p.page.locator(".cm-content").getByText("'P17'").waitFor();
  p.page.off("framenavigated", record);
  doesNotMatch(visited.join().replace(/(kept|id)=\w+/g, ""), /P17/i);
});

story("a steward is asked before a result leaves an opt-out", null, async (p) => {
  await sql("CREATE TABLE keyed (id TEXT, patient TEXT, PRIMARY KEY (id)) SUBJECT (patient) PER SOURCE PROTECTED");
  await send("PUT", "/tables/keyed/load?source=H2&period=2025-01", "id,patient\nR1,P4\nR2,P4\n");
  const held = JSON.parse(await send("PUT", "/tables/keyed/load?source=H2&period=2025-02", "id,patient\nR1,P5\n"));
  await become(p, "sam");
  await p.open(`receipt?id=${held.delivery_id}`);
  await p.click("Approve");
  await p.page.getByRole("dialog").getByRole("button", { name: "Approve" }).click();
  await p.see("would no longer be hidden");
  await p.inspect("mix-up");
  await p.confirm();
  match(await sql("SELECT patient FROM keyed WHERE id = 'R1'"), /P5/);
});

story("a hospital sees its figures beside those of all", null, async (p) => {
  await become(p, "sam");
  await p.go("Comparison");
  await p.click("Switch on");
  await p.confirm();
  await become(p, "clerk");
  const report = async () => (await p.page.request.get(`${node.url}/v1/tables/labs/comparison`)).text();
  await eventually("the comparison", async () => (await report()).includes("A1C"));
  await p.go("Comparison");
  await p.see("6.1%");
  doesNotMatch(await p.page.innerText("main"), /HIV|H2/);
  await p.inspect("peers");
  await p.see("This hospital stands apart in none of its");
  await p.click("Download");
  match(String(await p.download("CSV")), /HbA1c \(A1C\),Median,%,20,,,6.1/);
});

story("the audit log tells one study from another", null, async (p) => {
  await become(p, "root");
  await p.open("audit?question=reads&study=kidney&table=labs&user=dana");
  await p.page.locator(".grid td").getByText("dana").first().waitFor();
  await p.open("audit?study=kid");
  await p.see("There is no study “kid”");
  await p.open("audit?question=all&study=kidney&user=sam");
  await p.see("approve study");
  node.child.kill();
});
