// What Ask shows and downloads, against a plain model: whose rows, which row of each patient, and related figures.

import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Question } from "../../src/ask/question";
import { groupBy, range, unique } from "../../src/lib/lists";
import { eventually, PASSWORD, scratch, startAlone } from "./cluster";
import { type Culture, CULTURES_TABLE, CULTURES_ZONE, drawCultures, filesOf, personOf, tiedRows } from "./cultures";
import { type Person, story } from "./person";
import { readSheet } from "./workbook";

const all = drawCultures(500);
const NAMES: Record<string, string> = { H0: "Alder Valley", H1: "=Birch", H2: "Cedar" };
let node: Awaited<ReturnType<typeof startAlone>>;

async function send(user: string, method: string, path: string, body: string | object) {
  const json = typeof body === "object";
  const response = await fetch(`${node.url}/v1${path}`, {
    method,
    headers: {
      ...(user && { Authorization: `Basic ${btoa(`${user}:${PASSWORD}`)}` }),
      "Content-Type": json ? "application/json" : "text/plain",
    },
    body: json ? JSON.stringify(body) : body,
  });
  const text = await response.text();
  ok(response.ok, text);
  // The months of random cultures differ in size, so some are held.
  if (response.status === 202 && path.startsWith("/tables/cultures/load"))
    await send(user, "POST", `/deliveries/${JSON.parse(text).delivery_id}/approve`, {});
}

/** dana is only a member, of two studies. mo is a member of the first, and an operator besides. */
async function setUp() {
  node = await startAlone("serve", "--data=answers", "--min-free-disk=64MiB", `--export-roots=${scratch}`);
  await send("", "PUT", "/platform", { time_zone: CULTURES_ZONE });
  await send("", "POST", "/sql", `${CULTURES_TABLE} PROTECTED`);
  for (const [slot, file] of filesOf(all)) await send("", "PUT", `/tables/cultures/load?${slot}`, file);
  for (const [source, name] of Object.entries(NAMES)) await send("", "PUT", `/sources/${source}`, { name });
  await send("", "PUT", "/tables/cultures/dictionary", { open: true });
  await send("", "POST", "/sql", "CREATE TABLE wards (ward TEXT, beds INT)");
  await send("", "PUT", "/tables/wards/load?source=H0&period=2025-01", "ward,beds\nEast,12\n");

  const roles = {
    root: "DEFAULT ROLE administrator",
    sam: "DEFAULT ROLE steward",
    dana: "",
    mo: "DEFAULT ROLE operator",
    clerk: "DEFAULT ROLE hospital ATTRIBUTE source = 'H2'",
  };
  for (const [user, role] of Object.entries(roles))
    await send(
      user === "root" ? "" : "root",
      "POST",
      "/sql",
      `CREATE USER ${user} IDENTIFIED BY '${PASSWORD}' ${role}`,
    );
  await send("root", "POST", "/sql", "GRANT SELECT (ward) ON wards TO mo");
  await send("root", "POST", "/sql", "GRANT SELECT, LOAD ON *.* FOR OWN SOURCE TO hospital");

  const tables = [{ table: "cultures", columns: ["taken", "organism", "antibiotic", "outcome"] }];
  for (const [name, title, hospital, members] of [
    ["sepsis", "Sepsis in adults", "H0", ["dana", "mo"]],
    ["burns", "Burns", "H2", ["dana"]],
  ]) {
    const study = { title, purpose: "Resistance", hospitals: [hospital], tables, members, end: "2040-01-01" };
    await send("dana", "PUT", `/studies/${name}`, study);
    await send("sam", "POST", `/studies/${name}/approve`, { version: 1 });
  }
}

async function become(p: Person, user: string) {
  await p.page.goto(`${node.url}/healthz`);
  await p.page.context().clearCookies();
  await p.page.goto(node.url);
  await p.signIn(user);
}

const ask = (p: Person, question: Partial<Question>, tab = "table") =>
  p.openAfresh(`ask?${new URLSearchParams({ table: "cultures", q: JSON.stringify(question), tab })}`);

async function save(p: Person, button: string) {
  const [download] = await Promise.all([p.page.waitForEvent("download"), p.click(button)]);
  return { name: download.suggestedFilename(), bytes: readFileSync(await download.path()) };
}

async function saveAs(p: Person, format: string): Promise<string[]> {
  await p.click("Other formats");
  const text = String(await p.download(format));
  await p.closed();
  return text.replace("\ufeff", "").trimEnd().split("\n");
}

/** Waits until the table shows these rows. Its figures are rounded. */
async function seeRows(p: Person, rows: (string | number | null)[][]) {
  await p.click("Table");
  const isShown = (cell: string, wanted: string | number | null) =>
    typeof wanted === "number"
      ? Math.abs(Number(cell.replace(/[≈\s,]/g, "")) - wanted) < 0.006
      : cell === (wanted ?? "–");
  let shown: string[][] = [];
  await eventually("the rows", async () => {
    shown = (await p.page.locator(".grid tbody tr").allInnerTexts()).map((row) => row.split("\t").slice(1));
    return shown.length === rows.length && rows.every((row, i) => row.every((cell, j) => isShown(shown[i][j], cell)));
  }).catch(() => deepEqual(shown, rows));
}

const sortedGroups = (rows: Culture[], key: (c: Culture) => string) =>
  [...groupBy(rows, key)].sort(([a], [b]) => a.localeCompare(b));
const patientsOf = (rows: Culture[]) => unique(rows.map(personOf)).length;
const ofHospital = (code: string) => all.filter(({ source }) => source === code);

story("a member's answers, counts, charts and downloads name the study that is read", null, async (p) => {
  await setUp();
  await become(p, "dana");
  const picker = p.page.getByLabel("Work in");
  deepEqual(await picker.locator("option").allInnerTexts(), ["Burns", "Sepsis in adults"]);
  equal(await picker.inputValue(), "sepsis");

  const note = "Only the rows of the study “Sepsis in adults”.";
  const byOrganism: Partial<Question> = { groups: [{ column: "organism" }] };
  const countsOf = (code: string) => sortedGroups(ofHospital(code), (c) => c.organism).map(([k, v]) => [k, v.length]);
  await ask(p, byOrganism);
  await seeRows(p, countsOf("H0"));
  await p.see(note);
  const { name, bytes } = await save(p, "Download Excel");
  match(name, /^sepsis-in-adults-number-of-rows/);
  deepEqual(readSheet(bytes), [["organism", "Number of rows"], ...countsOf("H0")]);
  deepEqual(readSheet(bytes, 2)[1], ["study", note]);
  await p.click("Chart");
  ok(String((await save(p, "Export SVG")).bytes).includes(note));
  await p.click("Add to dashboard");
  await p.fill({ "Title of the dashboard": "Organisms" });
  await p.click("Add to dashboard");
  await p.click("Open the dashboard");
  await p.page.locator("main[data-screen=dashboard]").getByText(note).waitFor();

  await p.open("cohort");
  const first = p.page.locator(".attrition li").first();
  await first.getByText(String(patientsOf(ofHospital("H0"))), { exact: true }).waitFor();
  await first.getByText("All patients of Sepsis in adults").waitFor();
  await p.see("a steward can return their count for the whole platform");
  await p.inspect("cohort-in-study");
  await p.click("Describe them");
  await p.see(note);
  await p.choose("Add a column", "cultures.antibiotic");
  await p.see(`antibiotic: ${patientsOf(ofHospital("H0"))} patients had different values at the same time`);
  await p.click("Download this table");
  match((await save(p, "CSV")).name, /^sepsis-in-adults-/);
  await p.open("cohort");
  await p.click("Apply for another study");
  await p.fill({ Title: "next", Purpose: "Planning", "Access ends on": "2040-01-01" });
  await p.page.getByRole("checkbox", { name: "mic" }).check();
  await p.click("Send the application");
  await p.see("A steward who has no part");
  await send("sam", "POST", "/studies/next/count", {});
  await p.page.reload();
  const about = Number((await p.page.getByText(/^About \d+ patients/).innerText()).replace(/\D/g, ""));
  ok(Math.abs(about - patientsOf(all)) <= 5, `${about} is not the whole platform's ${patientsOf(all)}`);

  await ask(p, byOrganism);
  await p.workIn("burns");
  await p.see("Only the rows of the study “Burns”.");
  await seeRows(p, countsOf("H2"));
  deepEqual(await picker.locator("option").allInnerTexts(), ["Burns", "Sepsis in adults"]);

  await p.click("Sign out");
  await p.signIn("mo");
  equal(await picker.locator("option:checked").innerText(), "My own rights, or else Sepsis in adults");
  await ask(p, byOrganism);
  await seeRows(p, countsOf("H0"));
  await p.see(note);

  // mo reads this table with an own right, which does not cover the hospital and the month.
  await p.open("ask?table=wards");
  await p.click("Show the rows themselves");
  await seeRows(p, [["East"]]);
  doesNotMatch(await p.page.innerText("main"), /Only the rows of/);

  await become(p, "clerk");
  await p.open("cohort");
  await first.getByText(String(patientsOf(ofHospital("H2"))), { exact: true }).waitFor();
  await first.getByText("All patients of Cedar (H2)").waitFor();
});

story("one result of each patient keeps every group, and ties get a warning", null, async (p) => {
  await become(p, "root");
  await ask(p, { groups: [{ column: "organism" }, { column: "antibiotic" }] });
  await p.choose("Take", "Each patient's first result");
  await p.see("each patient's first result for each organism and antibiotic");
  await p.page.locator(".part > [aria-expanded=true]").hover(); // the longer title has not pushed it under its panel
  const groups = sortedGroups(all, (c) => `${c.organism},${c.antibiotic}`);
  const whole = groups.map(([key, rows]) => [...key.split(","), patientsOf(rows)]);
  await seeRows(p, whole);
  const per = p.page.getByLabel("One for each", { exact: true });
  deepEqual([await per.first().inputValue(), await per.last().inputValue()], ["organism", "antibiotic"]);
  doesNotMatch(String(await p.warnings()), /tie/);

  await p.click("Remove: One for each patient and 2");
  const warning = `For ${patientsOf(all)} patients, several rows tie for the one to take, and they differ in antibiotic.`;
  await p.see(warning);
  await seeRows(
    p,
    whole.filter(([, antibiotic]) => antibiotic === "amp"),
  );
  ok(String(readSheet(await p.download("Download Excel"), 2)).includes(warning));
  await p.inspect("ties");
  await p.click("Take one for each antibiotic");
  await seeRows(p, whole);

  // The rows themselves are those that were counted.
  await ask(p, { groups: [{ column: "organism" }, { column: "antibiotic" }], each: { take: "last" } });
  await p.click("Show the rows themselves");
  await p.see(`${tiedRows(all, ["organism", "antibiotic"]).length} rows`);
});

/** Counts the patients who have several outcomes at their first time. */
const patientsWithTies = (rows: Culture[]) =>
  tiedRows(rows, []).filter((tied) => unique(tied.map(({ outcome }) => outcome)).length > 1).length;
const tieWarning = (rows: Culture[]) =>
  `For ${patientsWithTies(rows)} patients, several rows tie for the one to take, and they differ in outcome.`;
const firstOutcomes: Partial<Question> = { groups: [{ column: "outcome" }], each: { take: "first", per: [] } };

async function addCard(p: Person, title: string) {
  await p.click("Add to dashboard");
  await p.choose("Dashboard", "New dashboard");
  await p.fill({ Title: title, "Title of the dashboard": title });
  await p.click("Add to dashboard");
  await p.click("Open the dashboard");
  await p.page.locator(".tile td").first().waitFor();
}

story("a card warns of its ties, and has all its rows with their hospital and month", null, async (p) => {
  await become(p, "root");
  await ask(p, firstOutcomes);
  await addCard(p, "Outcomes");
  await p.see(`“Outcomes”: ${tieWarning(all)}`);
  await p.inspect("card-ties");
  await p.click("Actions: Outcomes");
  ok(String(readSheet(await p.download("Download Excel"), 2)).includes(tieWarning(all)));
  await p.openAfresh("dashboard?name=outcomes&hospital=H1");
  await p.see(tieWarning(ofHospital("H1")));

  await p.click("Actions: Outcomes");
  await p.click("Show rows");
  await p.see(`${patientsOf(ofHospital("H1"))} rows`);
  const [heading, ...lines] = await saveAs(p, "CSV");
  match(heading, /^Sending hospital,Sending hospital \(name\),Delivery month,Patient,/);
  deepEqual(
    lines
      .map((line) => line.split(","))
      .map(([code, , month]) => [code, month].join())
      .sort(),
    tiedRows(ofHospital("H1"), [])
      .map(([{ source, taken }]) => [source, taken.slice(0, 7)].join())
      .sort(),
  );

  // More rows than the dialog shows, and a download in the order of the card's table.
  const beds = range(10_001).map((i) => `W${i % 3},${i}`);
  await send("root", "PUT", "/tables/wards/load?source=H1&period=2025-02", ["ward,beds", ...beds].join("\n"));
  await p.openAfresh(
    `ask?${new URLSearchParams({ table: "wards", q: JSON.stringify({ groups: [{ column: "ward" }] }), tab: "table" })}`,
  );
  await addCard(p, "Beds");
  for (const _ of ["ascending", "descending"]) await p.page.locator(".tile th button").first().click();
  await p.click("Actions: Beds");
  deepEqual(await saveAs(p, "CSV"), ["ward,Number of rows", "W2,3333", "W1,3334", "W0,3334", "East,1"]);
  await p.openAfresh("dashboard?name=beds");
  await p.click("Actions: Beds");
  await p.click("Show rows");
  await p.see("The screen has only the first 10,000 rows. A download has all of them.");
  deepEqual(
    (await saveAs(p, "TSV"))
      .slice(1)
      .map((line) => line.split("\t").slice(2).join())
      .sort(),
    ["2025-01,East,12", ...beds.map((row) => `2025-02,${row}`)].sort(),
  );
});

story("a card says that it may name a patient, and lags behind its cohort", null, async (p) => {
  await become(p, "root");
  await ask(p, { filters: [{ column: "patient", op: "is", value: "P17" }], groups: [{ column: "organism" }] });
  await p.click("Add to dashboard");
  await p.see("If this question names a patient");
  await p.click("Close");
  await addCard(p, "Case P17");
  await p.click("Actions: Case P17");
  doesNotMatch((await save(p, "Download Excel")).name, /p17/i);
  await p.page.reload();
  await p.click("Actions: Case P17");
  await p.click("Show rows");
  doesNotMatch((await save(p, "Download Excel")).name, /p17/i);

  const having = (hospital: string) => ({
    criteria: [{ table: "cultures", where: [{ column: "_source", op: "is", value: hospital }] }],
  });
  const seeCount = (code: string) =>
    p.page
      .locator(".tile td")
      .getByText(String(ofHospital(code).filter((c) => c.organism === "coli").length), { exact: true })
      .first()
      .waitFor();
  await send("root", "PUT", "/cohorts/near", having("H0"));
  await ask(p, { cohort: "near", groups: [{ column: "organism" }] });
  await addCard(p, "Near");
  await send("root", "PUT", "/cohorts/near", having("H2"));
  await p.page.reload();
  await p.see("The cohort has been changed, and this still uses its earlier criteria");
  await seeCount("H0");
  await p.click("Actions: Near");
  await p.click("Change");
  await p.click("Save to the card");
  await p.field("Title").waitFor();
  await p.confirm();
  await seeCount("H2");
  doesNotMatch(await p.page.innerText("main"), /has been changed, and/);
});

story("an alert names its study, and warns of its ties", null, async (p) => {
  await become(p, "dana");
  await p.workIn("burns");
  await ask(p, firstOutcomes);
  await p.click("Schedule");
  await p.choose("Look for", "The whole answer, at every run");
  await p.page.locator("[name=file]").fill(`file://${scratch}/outcomes.csv`);
  await p.confirm({ Title: "Outcomes" });
  const page = p.page.locator("main[data-screen=schedules]");
  await page.getByText("Only the rows of the study “Burns”.").waitFor();
  await page.getByText(tieWarning(ofHospital("H2"))).waitFor();

  await p.workIn("sepsis");
  await p.see("Rows that tie for the one to take could not be counted");
  await p.click("Change");
  await p.click("Save to the alert");
  await p.see("This alert reads the study “Burns”, and will no longer do so");
});

story("a download has the screen's headings and names, and all rows", null, async (p) => {
  await become(p, "root");
  await ask(p, { measures: [{ fn: "percentile", column: "mic", percent: 100 }], groups: [{ column: "_source" }] });
  const highest = sortedGroups(all, (c) => c.source).map(
    ([code, rows]) => [code, NAMES[code], Math.max(...rows.map(({ mic }) => mic)) / 1000] as const,
  );
  await seeRows(
    p,
    highest.map(([code, name, mic]) => [`${code} ${name}`, mic]),
  );
  const headings = ["Sending hospital", "Sending hospital (name)", "100th percentile of mic"];
  deepEqual(readSheet(await p.download("Download Excel")), [headings, ...highest]);
  deepEqual(
    await saveAs(p, "CSV"),
    [headings, ...highest].map((row) => row.join().replace("=Birch", `"'=Birch"`)),
  );
  deepEqual(Object.keys(JSON.parse((await saveAs(p, "JSON Lines"))[0])), ["_source", "p100_mic"]);

  await p.click("Show the rows themselves");
  await p.see("The screen has only the first 1,000 rows. A download has all of them.");
  const lineOf = (c: Culture) => [
    ...[c.source, NAMES[c.source].replace("=", "'="), c.taken.slice(0, 7), c.patient, `${c.taken}+09:00`],
    ...[c.organism, c.antibiotic, c.outcome ?? "\\N", c.mic / 1000],
  ];
  const [heading, ...lines] = await saveAs(p, "TSV");
  equal(
    heading.replaceAll("\t", ","),
    "Sending hospital,Sending hospital (name),Delivery month,patient,taken,organism,antibiotic,outcome,mic",
  );
  deepEqual(lines.sort(), all.map((c) => lineOf(c).join("\t")).sort());
  equal((await saveAs(p, "JSON Lines")).length, all.length);

  await p.click("Choose columns");
  await p.see("Columns: all");
  for (const column of ["Delivery month", "patient", "taken", "organism", "antibiotic", "outcome"])
    await p.page.getByRole("checkbox", { name: column, exact: true }).uncheck();
  await p.choose("Sort by", "Sending hospital");
  await p.see("1,000 rows, 2 columns");
  await p.inspect("row-columns");
  const codes = readSheet(await p.download("Download Excel")).map(([code]) => code);
  deepEqual(codes.slice(1), all.map(({ source }) => source).sort());
  await p.clickOn(p.page.getByTitle("Sort by mic"));
  const values = readSheet(await p.download("Download Excel")).map(([, , mic]) => mic);
  deepEqual(
    values.slice(1),
    all.map(({ mic }) => mic / 1000).sort((a, b) => a - b),
  );

  // A limit that was typed holds for the file too.
  await p.fill({ "Row limit (empty for all)": "1000" });
  await p.see("stops at your limit of 1,000 rows");
  equal((await saveAs(p, "CSV")).length, 1001);
});

story("a figure is shown as a share, a change and a running total", null, async (p) => {
  await become(p, "root");
  await ask(p, { groups: [{ column: "taken", by: "month" }] });
  const months = new Map(sortedGroups(all, (c) => c.taken.slice(0, 7)).map(([month, rows]) => [month, rows.length]));
  const rowsWith = (figure: (month: string, n: number) => number | null) =>
    [...months].map(([month, n]) => [month, n, figure(month, n)]);
  const changeBy = (distance: number) =>
    rowsWith((month, n) => {
      const day = new Date(month);
      day.setUTCMonth(day.getUTCMonth() - distance);
      const earlier = months.get(day.toISOString().slice(0, 7));
      return earlier === undefined ? null : n - earlier;
    });

  await p.see(`All groups together. Number of rows: ${all.length.toLocaleString("en")}`);
  await p.choose("Show as", "share of the total");
  await seeRows(
    p,
    rowsWith((_, n) => (100 * n) / all.length),
  );
  await p.choose("Show as", "running total");
  await seeRows(
    p,
    rowsWith((month) => all.filter(({ taken }) => taken.slice(0, 7) <= month).length),
  );
  await p.choose("Show as", "change from a year before");
  await seeRows(p, changeBy(12));
  await p.choose("Show as", "change from the period before");
  await seeRows(p, changeBy(1));
  deepEqual(await saveAs(p, "CSV"), [
    'taken (month),Number of rows,"Number of rows, change from the month before"',
    ...changeBy(1).map((row) => row.join()),
  ]);
  await p.click("Chart");
  await p.page.locator(".picture svg").first().waitFor();
  await p.inspect("change");

  await p.choose("Show as", "itself");
  const dateOf = ({ taken }: Culture) => new Date(`${taken}Z`);
  const named = (c: Culture, part: Intl.DateTimeFormatOptions) =>
    dateOf(c).toLocaleDateString("en", { ...part, timeZone: "UTC" });
  const cycles: Record<string, (c: Culture) => string> = {
    weekday: (c) => `${dateOf(c).getUTCDay() || 7} ${named(c, { weekday: "long" })}`,
    "hour of the day": ({ taken }) => taken.slice(11, 16),
    "month of the year": (c) => `${c.taken.slice(5, 7)} ${named(c, { month: "short" })}`,
  };
  for (const [step, key] of Object.entries(cycles)) {
    await p.choose("Time step", `${step} (${CULTURES_ZONE})`);
    await seeRows(
      p,
      sortedGroups(all, key).map(([label, rows]) => [label, rows.length]),
    );
  }

  await p.choose("Show as", "change from a year before");
  await p.see("by month of the year and year");
  await p.choose("Show as", "itself");
  await p.page.locator(".picture").getByText(/^2024/).first().waitFor();
  await p.page.locator(".picture").getByText("07 Jul").first().waitFor(); // a month without rows keeps its place
  await p.inspect("seasons");
});

story("a typed percentile counts at once, and the next click is not lost", null, async (p) => {
  await become(p, "root");
  await ask(p, { measures: [{ fn: "percentile", column: "mic" }], groups: [{ column: "patient" }] }, "chart");
  await p.click("Tell the patients apart");
  await p.fill({ Percentile: "2.5" });
  await p.see("2.5th percentile of mic by patient and hospital");
  await p.page.locator(".picture svg").first().waitFor();

  const remove = p.page
    .locator(".sentence")
    .getByRole("button", { name: /^Remove: / })
    .last();
  await remove.evaluate((button) => scrollBy(0, button.getBoundingClientRect().top - 150));
  await p.fill({ Percentile: "7.5" });
  const before = (await remove.boundingBox())!;
  await p.page.mouse.click(before.x + before.width / 2, before.y + before.height / 2, { delay: 100 });
  await p.page.getByRole("heading", { level: 1, name: "7.5th percentile of mic by patient", exact: true }).waitFor();
  node.child.kill();
});
