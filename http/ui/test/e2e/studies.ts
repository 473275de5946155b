// A study from its first question to its end, on a node of its own.

import { doesNotMatch, equal, match, ok } from "node:assert/strict";
import { range } from "../../src/lib/lists";
import { eventually, PASSWORD, startAlone } from "./cluster";
import { type Person, story } from "./person";
import { MARKUP } from "./watch";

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
  node = await startAlone("serve", "--data=studies", "--min-free-disk=64MiB");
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

story("a study goes from a question to its end", null, async (p) => {
  await setUp();
  await become(p, "sam");
  await p.go("Research");
  await p.click("Describe");
  await p.page.getByLabel(/^Show this entry/).check();
  await p.confirm({ Description: MARKUP, "Column: ward": MARKUP });
  await p.see("HIV");

  await become(p, "dana");
  await p.see("Creatinine (CREA)");
  doesNotMatch(await p.page.innerText("main"), /HIV/);
  await p.inspect("dictionary");
  await p.fill({ "Find a table, column or test": `no ${MARKUP}` });
  await p.see("Nothing was found");
  await p.fill({ "Find a table, column or test": "hba" });
  await p.click("Find patients", "HbA1c");
  await enter(p, "Lower bound", "6.5");
  await p.click("Add a criterion");
  await p.pick("creat", "Creatinine (CREA)");
  await enter(p, "Lower bound", "1.3");
  await p.see("2. Have Creatinine (CREA) at least 1.3 mg/dL");
  await p.click("Save");
  await p.confirm({ Name: `Kidneys ${MARKUP}` });
  await p.control("Save as").waitFor();
  await p.click("Apply for a study");
  const texts = [
    "Codes of hospitals (empty for all)",
    "First month, such as 2025-01",
    "Last month",
    "Members, by user name",
    "Codes of tests, one on each line (empty for all)",
  ];
  for (const value of [MARKUP, ""]) for (const label of [...texts, "Short name"]) await p.fill({ [label]: value });
  await p.fill({ "Short name": "Kidney", Purpose: `Diabetes ${MARKUP}`, "Access ends on": "2040-01-01" });
  await p.fill({ [texts[3]]: "mo", [texts[4]]: "A1C\nCREA\n" });
  await p.page.reload(); // the draft survives
  await p.see("Have HbA1c (A1C) at least 6.5 %");
  await p.inspect("application");
  await p.click("Send the application");
  await p.see("A steward who has no part");

  await become(p, "clerk");
  await p.go("Studies");
  await p.see("H1: No answer");
  await p.inspect("studies");
  await p.click("kidney");
  await p.click("Decline");
  await p.confirm({ Reason: MARKUP });
  await p.see(/^Declines$/);

  await become(p, "sam");
  await p.open("study?name=kidney");
  await p.click("Return a count");
  await p.see("About 45 patients");
  await p.see("labs: patient (hash), taken, test, name, value, unit, low, high, with");
  await p.see("Rows of CREA");
  await p.inspect("study-review");
  await p.click("Approve");
  await p.confirm();
  await p.see("Approved by sam");

  await become(p, "dana");
  const inStudy = p.page.waitForResponse((r) => r.ok() && r.request().headers()["assay-study"] === "kidney");
  await p.page.getByLabel("Work in").selectOption("kidney");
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
  await p.fill({ [texts[4]]: "A1C" });
  await p.click("Save");
  await p.see("These tables are closed");
  await p.inspect("study-narrowed");
  await p.click("Hand over");
  await p.confirm();
  await p.control("End now").waitFor({ state: "detached" });

  await become(p, "mo");
  const moInStudy = p.page.waitForResponse((r) => r.ok() && r.request().headers()["assay-study"] === "kidney");
  await p.page.getByLabel("Work in").selectOption("kidney");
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
  await p.page.getByText("How often, when").last().click();
  await p.choose("After", "Criterion 1");
  await enter(p, "At most so many days after", "16");
  await p.see(/^0 patients remain/);
  await enter(p, "At most so many days after", "17");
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
  await p.fill({ "Search values": MARKUP });
  await p.pick("hba", "HbA1c (A1C)");
  await enter(p, "Or a word, such as positive", MARKUP);
  await p.page.getByText("How often, when").click();
  await p.choose("Other column", "ward");
  await enter(p, "Its values, such as E11*", MARKUP);
  await p.see(/^0 patients remain/);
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
  await p.see("6.1 %");
  doesNotMatch(await p.page.innerText("main"), /HIV|H2/);
  await p.inspect("peers");
  node.child.kill();
});
