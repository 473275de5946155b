// From an empty node to a shared dashboard, by forms alone and with their defaults.

import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { range, unique } from "../../src/lib/lists";
import { eventually, PASSWORD, startAlone } from "./cluster";
import { Person, story } from "./person";
import { MARKUP } from "./watch";

const HOSPITALS = { A: "Alder General", B: "Birch Clinic", C: "Cedar Hospital" };
const HEADER =
  "result_id,patient_id,last_name,birth_date,collected_at,test_code,test_name,value,unit,ref_low,ref_high\n";

/** All hospitals count their patients and results from the same number. C reports glucose in mmol/L. */
const results = Object.keys(HOSPITALS).flatMap((source, h) =>
  range(12 * 40).map((i) => {
    const month = `2025-${String(1 + Math.floor(i / 40)).padStart(2, "0")}`;
    const patient = `77${1000 + ((i * 7) % (90 + 11 * h))}`;
    const mg = 40 + ((i * 37 + h) % (101 + 8 * h));
    const sign = i % 120 === 0 ? "<" : "";
    const [value, limit, rest] = source === "C" ? [(mg / 18).toFixed(1), 3, "mmol/L,3.9,5.5"] : [mg, 54, "mg/dL,70,99"];
    const cells =
      i % 2
        ? `4548-4,HbA1c,${(4.5 + (i % 23) / 10).toFixed(1)},%,4.0,5.6`
        : `2345-7,Glucose,${sign}${sign ? limit : value},${rest}`;
    // In UTC, the last evening of January in New York is February.
    const time = i === 39 ? "31 22:30" : `${10 + (i % 18)} 08:30`;
    const low = i % 2 === 0 && (!!sign || Number(value) < limit);
    return { source, month, patient, low, line: `${i},${patient},Doe,1950-06-17,${month}-${time}:00,${cells}\n` };
  }),
);

/** C never sends May. */
const sent = results.filter(({ source, month }) => source !== "C" || month !== "2025-05");
const fileOf = (source: string, month = "") =>
  HEADER +
  sent
    .filter((r) => r.source === source && r.month.startsWith(month))
    .map(({ line }) => line)
    .join("");
const LOW = sent.filter(({ low }) => low).length;

let node: Awaited<ReturnType<typeof startAlone>>;

function platformStory(title: string, user: string, steps: (p: Person) => Promise<void>) {
  story(title, null, async (p) => {
    await p.page.goto(node.url);
    await p.signIn(user);
    await steps(p);
  });
}

const tile = (p: Person, title: string) =>
  p.page.locator(".tile").filter({ has: p.page.getByRole("heading", { name: title, exact: true }) });

story("an empty node gets its people, its hospitals and a safe table", null, async (p) => {
  node = await startAlone("serve", "--min-free-disk=64MiB");
  await p.page.goto(node.url);
  await p.click("See what else remains to be set up");
  await p.see("0 of 9 steps");
  await p.inspect("checklist");
  await p.click("Set up users");
  await p.fill({ "User name": "root", Password: PASSWORD, "Password again": PASSWORD });
  await p.click("Create administrator");

  await p.click("List and contacts");
  for (const [Code, Name] of Object.entries(HOSPITALS)) {
    await p.click("Add hospital");
    await p.confirm({ Code, Name });
  }
  await p.go("Users");
  for (const [user, role, hospital] of [
    ["reader", "analyst", ""],
    ["sender", "hospital", HOSPITALS.B],
  ]) {
    await p.click("Add user");
    await p.page.getByLabel(new RegExp(`^${role}:`)).check();
    await p.fill({ Hospitals: hospital });
    await p.page.getByLabel(/^Password/).fill(PASSWORD);
    await p.confirm({ "User name": user });
  }

  await p.go("Tables");
  await p.click("New table");
  await p.drop("export.csv", fileOf("A"));
  await p.fill({ "Table name": "labs" });
  await p.page.reload();
  await p.see("Left out: last_name");
  equal(await p.field("Key of a result").inputValue(), "result_id");
  await p.inspect("new-table");
  await p.click("Create table");

  for (const [source, name] of Object.entries(HOSPITALS)) {
    await p.fill({ Hospital: name });
    await p.page.keyboard.press("Tab");
    if (source !== "A") await p.drop(`${source}.csv`, fileOf(source));
    await p.click(/^Load 1[12] months/);
    await p.see(/^Stored safely/);
    deepEqual(await p.warnings(), []);
    await p.click("Send more files");
  }

  await p.go("Hospitals");
  await p.click("Say who must deliver");
  await p.click("Save");
  await p.notified("Saved.");
  await p.click("See who has delivered");
  await p.control("Cedar Hospital (C), May 2025: Missing").waitFor();

  await p.open("tables?table=labs&tab=patients");
  await p.click("Let analysts read it");
  equal(await p.field("result_id").isChecked(), false, "it leads to the patient in the hospital's own system");
  await p.confirm();
  await p.see("identifier: pseudonym");
  await p.inspect("patients");
  await p.click("Dismiss");
  await p.go("Set-up");
  await p.see("4 of 9 steps");
  equal(await p.field("Time zone").inputValue(), "America/New_York");
  await p.click("Save");
  await p.notified("The time zone is saved");
});

async function askForLowGlucose(p: Person) {
  await p.click("Add filter");
  await p.pick("gluc", "Glucose (2345-7)");
  await p.click("Add filter");
  await p.choose("Filter column", "value");
  await p.choose("Condition", "is below");
  await p.fill({ Value: "54" });
  await p.field("Value").blur();
}

platformStory("a warning leads to standard units, and sharing says who is left out", "root", async (p) => {
  await p.go("SQL");
  await p.run("SELECT collected_at, value, value__comparator FROM labs WHERE test_code = '2345-7'");
  await p.click("Chart");
  await p.choose("Combine rows", "Average");
  await p.see("mixes results in different units");

  await p.go("Ask");
  await askForLowGlucose(p);
  await p.see("There is no answer, because it would mix results in different units");
  await p.inspect("ask-warned");
  await p.click("Map tests and units");
  await p.click("Create the mapping table and view");
  await p.click("Map", "mmol/L");
  await p.confirm({ "Standard unit": "mg/dL", Factor: "18" });

  await p.go("Dashboards");
  await p.click("Make a dashboard for labs");
  await p.control(/^Test: Glucose/).waitFor();
  await p.go("Ask");
  await askForLowGlucose(p);
  await p.seeFigure(LOW);
  await p.click("Add to dashboard");
  await p.fill({ Title: "Low glucose" });
  await p.choose("Dashboard", "labs: overview");
  await p.click("Add to dashboard");
  await p.click("Open the dashboard");

  await p.click("Share");
  for (const role of ["analyst", "hospital"]) {
    await p.fill({ "User or role": role });
    await p.click("Share");
    await p.control("Stop sharing", role).waitFor();
  }
  await p.see(/^hospital cannot run: Results/);
  await p.inspect("share-blocked");
  await p.click("Let hospital read all of labs_mapping");
  await p.page.locator("dialog .notice").waitFor({ state: "detached" });
});

platformStory("the analyst gets the counts of the files, and no patient number", "reader", async (p) => {
  await p.choose("Calculation", "Number of patients");
  await p.seeFigure(unique(sent.map(({ source, patient }) => source + patient)).length);
  await p.click("Show the rows themselves");
  await p.page.locator(".grid td").first().waitFor();
  doesNotMatch(await p.page.innerText("main"), /\b771\d{3}\b|Doe|1950-06/);
  await p.page.locator(".cells th").getByText("America/New_York").waitFor();
  await p.see(/ 08:30:00$/);
  await p.photograph("ask-rows");
  const [asked, workbook] = await Promise.all([p.page.waitForRequest(/format=xlsx/), p.download("Download Excel")]);
  const inZone = async (tz: string) => (await p.page.request.get(asked.url().replace(/tz=.*/, `tz=${tz}`))).body();
  deepEqual([workbook.equals(await inZone("UTC")), workbook.equals(await inZone("America/New_York"))], [false, true]);

  await p.go("Ask");
  await askForLowGlucose(p);
  await p.seeFigure(LOW);
  equal((await p.warnings()).length, 1, "only the missing files");
  await p.see(/^Unit of the values: mg\/dL$/);

  await p.go("Ask");
  await p.click("Add grouping");
  await p.choose("Group by", "collected_at");
  await p.see("Unfinished, with data for only a part: May 2025.");
  await p.click("Table");
  await p.page.locator(".grid tr", { hasText: "2025-01" }).getByText("120").waitFor();
  await p.click("Add filter");
  await p.choose("Filter column", "collected_at");
  await p.fill({ "How many": "1000" });
  await p.field("How many").blur();
  await p.see("12 rows, 2 columns");
  await p.choose("Condition", "is");
  await p.fill({ Value: "2025-01-31" });
  await p.see("1 row, 2 columns");
  await p.click("Remove: Only rows where 1");
  await p.choose("Group by", "Sending hospital");
  await p.choose("Calculation", "Share of rows where");
  await p.page.locator(".picture").getByText("(n = 440)").waitFor();
  await p.page.locator(".picture").getByText(HOSPITALS.C).waitFor();
  await p.inspect("ask-ranking");
  await p.click("Keep only the hospitals of every month with data");
  await p.seeSQL("IN ('A', 'B')");

  const question = {
    filters: [
      { column: "_source", op: "is", value: "C" },
      { column: "test_code", op: "is", value: "2345-7" },
    ],
    measures: [{ fn: "spread", column: "value" }],
    groups: [{ column: "collected_at", by: "month" }],
  };
  await p.open(`ask?${new URLSearchParams({ table: "labs", q: JSON.stringify(question) })}`);
  await p.see("No data at all: May 2025");
  await p.page.locator(".picture .unfinished rect").first().waitFor();
  await p.page.locator(".picture .bound").getByText("≤").first().waitFor();
  doesNotMatch(String(await p.warnings()), /limits/);
  await p.inspect("ask-bounds");
  await p.click("Table");
  await p.see(/^≤ 2\./);
  await p.photograph("ask-bounds-table");

  await p.go("Dashboards");
  await p.click("labs: overview");
  await p.settled();
  await tile(p, "Completeness")
    .getByText(/^\d+(\.\d)?%$/)
    .waitFor();
  await tile(p, "Percentiles over time").locator(".bound").waitFor();
  doesNotMatch(String(await p.warnings()), /limits/);
  await p.photograph("dashboard-bounds");
  await p.click(/^Test:/);
  await p.pick("hba", "HbA1c (4548-4)"); // it has no mapping
  await p.page.keyboard.press("Escape");
  await tile(p, "Percentiles over time").getByText("Value (%)").waitFor();
  await p.inspect("dashboard-analyst");
  await tile(p, "Low glucose").getByText(String(LOW), { exact: true }).waitFor();
  await tile(p, "Low glucose").getByText("Not filtered by Test").waitFor();
});

platformStory("a statement survives in the browser, where only its author can read it", "root", async (p) => {
  await p.page.evaluate(() => sessionStorage.clear());
  await p.page.evaluate(() => localStorage.setItem("assay.draft.root", '"SELECT 771001"')); // by an earlier release
  await p.page.reload();
  await p.go("SQL");
  await p.see("771001");
  await p.run("SELECT 771002");
  await p.see("1 row, 1 column");
  await p.run("SELECT 771003, 1");
  await p.see("1 row, 2 columns");
  await p.page.goBack();
  await p.field("SQL editor").getByText("771002").waitFor();
  await p.write("SELECT 771004, :code");
  await p.fill({ code: "771005" });

  await p.page.context().clearCookies();
  await p.page.reload();
  await p.see("Password or token");
  doesNotMatch(await p.page.evaluate(() => JSON.stringify([sessionStorage, localStorage])), /77100\d|SELECT/);
  await p.signIn("root");
  await p.field("SQL editor").getByText("771004").waitFor();
  equal(await p.field("code").inputValue(), "771005");
  await p.click(/^SELECT 771003/);
  await p.field("SQL editor").getByText("771003").waitFor();
  doesNotMatch(p.page.url(), /SELECT/);
});

platformStory("a clerk adds late results, is stopped at a jump, and loses no typing", "sender", async (p) => {
  await p.open("dashboard?name=labs-overview");
  await tile(p, "Results").getByText("240").waitFor();

  await p.open("send");
  await p.drop(
    "jump.csv",
    fileOf("B", "2025-12")
      .replace(/^(?=\d)/gm, "9")
      .replaceAll("2025-12", "2026-01")
      .replace(/HbA1c,/g, "HbA1c,3"),
  );
  await p.see("Check this");
  await p.see("will have to approve");
  match(String(await p.warnings()), /median/);
  await p.see('Test "HbA1c (4548-4)"');
  await p.inspect("review-jump");
  await p.click("Discard file");

  // A new test has no stored month to differ from. The files come in the wrong order.
  const ferritin = (month: string, tens: string) => ({
    name: `export-${tens}.csv`,
    mimeType: "text/csv",
    buffer: Buffer.from(
      fileOf("B", "2025-12")
        .replace(/^(?=\d)/gm, `70${tens}`)
        .replaceAll("2025-12", month)
        .replaceAll("4548-4,HbA1c,", `FER,Ferritin,${tens}`),
    ),
  });
  await p.page.locator("input[type=file]").setInputFiles([ferritin("2023-02", "1"), ferritin("2023-01", "9")]);
  await p.page
    .locator("tr", { hasText: "export-1.csv" })
    .getByText(/median.*January 2023/)
    .waitFor();
  await p.click(/^Discard/);

  const late = (id: number, day: string) =>
    `${id},771000,Doe,1950-06-17,2025-03-${day} 08:30:00,4548-4,HbA1c,5.0140000000000002,%,4.0,5.6\n`;
  await p.drop("late.csv", HEADER + late(5000, "11") + late(5001, "12"));
  await p.see("This removes 40 rows, and leaves 2");
  equal(await p.control(/^Load /).count(), 0);
  await p.inspect("review-late");
  await p.page.getByLabel(/^Add to them/).check();
  await p.click("Load 1 month, 2 rows");
  await p.see(/^Stored safely/);
  await p.click("March 2025");
  await p.seeFigure(42);

  // One bad row in a hundred is no reason to hold a file.
  await p.open("send?period=2024-12");
  const more = fileOf("B")
    .replace(/^(?=\d)/gm, "8000")
    .replace(/2025-\d\d/g, "2024-12");
  await p.drop("earlier.csv", more.replace("2024-12-11", "2024-12-41"));
  await p.click("Load 479 rows");
  const cell = "Cell: patient_id, line 3";
  const stored = () => p.page.evaluate(() => JSON.stringify([sessionStorage, localStorage, location.href]));
  await p.field(cell).waitFor();
  await p.page.context().clearCookies();
  await p.fill({ [cell]: "771999" });
  await eventually("the draft", async () => (await stored()).includes("assay.sealed"));
  doesNotMatch(await stored(), /771999|patient_id/);
  await p.page.reload();
  await p.signIn("sender");
  await eventually("the typed cell", async () => (await p.field(cell).inputValue()) === "771999");
  await p.click("Sign out");
  await p.see("Password or token");
  doesNotMatch(await stored(), /assay.sealed/);
});

platformStory("a result counts once, however it comes again", "root", async (p) => {
  const fact = (name: string, n: number) =>
    p.page.locator(".facts div", { hasText: new RegExp(`^${name}${n}$`) }).waitFor();
  await p.open("tables?table=labs&tab=patients");
  await p.fill({ "Its values that do, separated by commas": MARKUP });
  await p.choose("Column that can withdraw a result", "test_name");
  await p.field("Its values that do, separated by commas").press("Enter");
  await p.notified("Saved.");

  await p.open("month?table=labs&source=A&period=2025-12");
  await p.click("Show or change");
  await p.choose("Its files hold", "Several months, rolling or cumulative");
  for (const field of await p.page.locator("form input").all()) {
    const stored = await field.inputValue();
    await field.fill(MARKUP);
    await field.fill(stored);
  }
  await Promise.all([p.page.waitForResponse((r) => r.request().method() === "PUT"), p.click("Save")]);

  await p.open("send?table=labs&source=A");
  const again = fileOf("A", "2025-1")
    .replace(/^(401,.*HbA1c),[\d.]+/m, "$1,6.66")
    .replace(/^(403,.*)HbA1c/m, `$1${MARKUP}`);
  await p.drop("rolling.csv", again + "9000,771000,Doe,1950-06-17,2025-12-20 08:30:00,4548-4,HbA1c,5.1,%,4.0,5.6\n");
  for (const [name, n] of Object.entries({ New: 1, Unchanged: 118, Amended: 1, Withdrawn: 1 })) await fact(name, n);
  await p.inspect("review-rolling");
  await p.click("Load 121 rows");
  await p.see("stored safely");
  await fact("Amended", 1);

  await p.open("send?table=labs&source=C&period=2026-01");
  await p.drop("reused.csv", fileOf("C", "2025-12").replaceAll("2025-12", "2026-01").replaceAll(",771", ",881"));
  await p.click("Load 40 rows");
  await p.click("Approve");
  await p.see("Keys that now name another patient: 40");
  await p.confirm();
  await p.see("stored safely");

  await p.open("tables?table=labs&tab=patients");
  await p.fill({ Hospital: MARKUP, "Key: result_id": MARKUP });
  await p.fill({ Hospital: "A", "Key: result_id": "401" });
  await p.click("Show versions");
  await p.page.locator("tr", { hasText: "Current" }).getByText("6.66").waitFor();
  await p.see(/^Replaced$/);
  await p.inspect("versions");
  node.child.kill("SIGKILL");
});
