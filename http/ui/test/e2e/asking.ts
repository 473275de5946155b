// Each kind of question is built by its labels, and must give what SQL written by hand gives.

import { deepEqual, doesNotMatch, equal, ok } from "node:assert/strict";
import { range } from "../../src/lib/lists";
import { api, eventually, PASSWORD } from "./cluster";
import { isFocused } from "./keys";
import { type Person, story } from "./person";
import { MARKUP } from "./watch";

const sql = (text: string) => api("POST", "/sql", text, 1);

/** Numbers are compared to three decimals, whatever their type. */
async function rowsOf(text: string) {
  const { rows } = (await (await sql(text)).json()) as { rows: unknown[][] };
  return rows.map((row) => row.map((cell) => (/^-?[\d.]+$/.test(String(cell)) ? Number(cell).toFixed(3) : cell)));
}

/** Waits until the SQL on the screen gives the same rows as the other, and its result is shown. */
async function expectAnswer(p: Person, byHand: string) {
  const expected = await rowsOf(byHand);
  ok(
    expected.flat().some((cell) => Number(cell) > 0),
    `a test needs rows: ${byHand}`,
  );
  const shown = async () => rowsOf(await p.askedSQL());
  await eventually(byHand, async () => JSON.stringify(await shown()) === JSON.stringify(expected)).catch(async () =>
    deepEqual(await shown(), expected),
  );
  await p.see(new RegExp(`\\b${expected.length} rows?, ${expected[0].length} column`));
}

async function enter(p: Person, label: string, value: string) {
  await p.fill({ [label]: value });
  await p.field(label).blur();
}

/** The month that lies some months before this one, in UTC. */
function month(back: number): string {
  const now = new Date();
  return new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - back)).toISOString().slice(0, 7);
}

/** Some rows lack a result or a range, cholesterol has only an upper limit, and glucose comes in two units. */
function panelFile(hospital: number, back: number): string {
  const tests = [
    (n: number) => `4548-4,${(3.6 + n / 10).toFixed(1)},%,4.0,5.6`,
    (n: number) => (hospital ? `2345-7,${60 + 2 * n},mg/dL,70,99` : `2345-7,${(3 + n / 10).toFixed(1)},mmol/L,3.9,5.5`),
    (n: number) => `2093-3,${150 + 3 * n},mg/dL,,200`,
    (n: number) => (n % 2 ? "4548-4,,%,4.0,5.6" : `4548-4,${5 + (n % 4)},%,,`),
    (n: number) => `O'Neil\\,${n},U/L,1,20`,
  ];
  const lines = range(60).map((i) => {
    const result = tests[i % 5]((i * 7 + back * 3 + hospital * 5) % (29 + 4 * hospital));
    return `P${hospital}${i},${month(back)}-${String(1 + (i % 28)).padStart(2, "0")} 0${i % 10}:30:00,${result}\n`;
  });
  return "patient,taken,test,value,unit,low,high\n" + lines.join("");
}

const A1C = "test = '4548-4'";
const ABNORMAL = "CASE WHEN value < low OR value > high THEN 1 WHEN value + COALESCE(low, high) IS NOT NULL THEN 0 END";
const monthsAgo = (time: string) => `PERIOD_DIFF(DATE_FORMAT(NOW(), '%Y%m'), DATE_FORMAT(${time}, '%Y%m'))`;

story("a table of results is prepared for questions", null, async () => {
  await api("POST", "/users", { name: "asker", roles: ["analyst"], password: PASSWORD }, 1);
  await sql(`CREATE TABLE panels (patient TEXT, taken TIMESTAMP, test TEXT, value DECIMAL(6,1), unit TEXT,
    low DECIMAL(6,1), high DECIMAL(6,1)) SUBJECT NONE`);
  for (const [hospital, back] of [0, 1].flatMap((hospital) => [0, 1, 5, 23, 24].map((back) => [hospital, back]))) {
    await api("PUT", `/tables/panels/load?source=H${hospital}&period=${month(back)}`, panelFile(hospital, back), 1);
  }
  const roles = { test: "test", value: "value", unit: "unit", ref_low: "low", ref_high: "high" };
  await api("PUT", "/tables/panels/measure", roles, 1);

  // HbA1c is listed twice, and the last test not at all.
  const names = "name,code\nHbA1c,4548-4\nHemoglobin A1c,4548-4\nGlucose,2345-7\nCholesterol,2093-3\nUrea,3094-0\n";
  await api("PUT", "/tables/panel_names/load?reference=1", names, 1);
  await sql("CREATE DATABASE `trial-b`");
  await sql("CREATE VIEW `trial-b`.ratios AS SELECT patient, CAST(value / high AS DOUBLE) AS ratio FROM assay.panels");
  await sql("GRANT SELECT ON `trial-b`.* TO asker");
});

story("the share of abnormal HbA1c by hospital and quarter takes two clicks", "asker", async (p) => {
  await p.open("ask?table=panels");
  await p.click("Share outside the range");
  await p.tick(/^HbA1c \(4548-4\)/);

  const share = (counted: string) => `SELECT _source, CONCAT(YEAR(taken), '-Q', QUARTER(taken)),
      100.0 * SUM(${ABNORMAL}) / COUNT(${counted}), COUNT(${ABNORMAL}), SUM((${ABNORMAL}) IS NULL)
    FROM panels WHERE ${A1C} AND ${monthsAgo("taken")} < 24 GROUP BY 1, 2 ORDER BY 1, 2`;
  await expectAnswer(p, share(ABNORMAL));
  doesNotMatch(await p.askedSQL(), /20\d\d/, "the months must stay relative");
  await p.page.locator(".picture").getByText("Share outside the reference range (%)").first().waitFor();
  equal(await p.valueOf("Chart type"), "line");
  await p.see("HbA1c: share outside the reference range by hospital and quarter, last 24 months");
  await p.page.locator(".picture text", { hasText: /^0$/ }).waitFor();
  await p.inspect("ask-share");

  await p.choose("Rows where a missing value leaves it unknown", "count as no");
  await expectAnswer(p, share("*"));
  await p.page.reload();
  await p.click("Table");
  await p.page.getByRole("columnheader", { name: "Sending hospital" }).waitFor();
  const shown = await p.page
    .locator(".grid tbody tr")
    .evaluateAll((rows) => rows.map((row) => row.querySelectorAll("td")[2].textContent.replace(/≈\s/, "")));
  deepEqual(
    shown,
    (await rowsOf(share("*"))).map((row) => Number(row[2]).toFixed(2)),
  );
});

story("shares take any condition", "asker", async (p) => {
  await p.open("ask?table=panels");
  await p.choose("Calculation", "Number of rows where");
  for (const [condition, where] of Object.entries({
    "is outside the reference range": "value < low OR value > high",
    "is within the reference range": `${ABNORMAL} = 0`,
    "is below the reference range": "value < low",
  })) {
    await p.choose("Condition", condition);
    await expectAnswer(p, `SELECT COUNT(*) FROM panels WHERE ${where}`);
  }

  await p.choose("Calculation", "Share of rows where");
  await p.choose("Condition", "is above");
  await p.choose("Compare with", "high");
  await p.click("Add condition");
  await p.choose("Filter column", "unit");
  await p.pick("U/L");
  await p.choose("Rows must meet", "any condition");
  const known = "unit = 'U/L' OR value + high IS NOT NULL";
  await expectAnswer(
    p,
    `SELECT 100.0 * SUM(value > high OR unit = 'U/L') / SUM(${known}), SUM(${known}), SUM(NOT (${known})) FROM panels`,
  );
});

story("percentiles and bins keep tests and units apart", "asker", async (p) => {
  await p.open("ask?table=panels");
  await p.choose("Calculation", "Percentile of");
  await enter(p, "Percentile", "97.5");
  await p.click("Add calculation");
  await p.choose("Calculation", "Average of");
  await p.see("Each test has its own figures");
  await p.click("Add filter");
  await p.tick(/^Glucose/);
  const glucose = "FROM panels WHERE test = '2345-7'";
  const both = "PERCENTILE_CONT(0.975) WITHIN GROUP (ORDER BY value), SUM(value) / COUNT(value)";
  await expectAnswer(p, `SELECT ${both}, unit ${glucose} GROUP BY unit ORDER BY unit`);
  await p.tick("Keep units apart");
  await expectAnswer(p, `/* assay_accept=mixed-units */ SELECT ${both} ${glucose}`);

  await p.click("test is Glucose");
  await p.tick(/^HbA1c/);
  await p.tick(/^Glucose/);
  await p.click("Percentiles over time");
  const spread = [0.05, 0.25, 0.5, 0.75, 0.95].map((fraction) => `QUANTILE_CONT(value, ${fraction})`);
  const recent = `FROM panels WHERE ${A1C} AND ${monthsAgo("taken")} < 24 GROUP BY 1 ORDER BY 1`;
  await expectAnswer(p, `SELECT _period, ${spread}, '%' ${recent}`);
  await p.page.locator(".picture").getByText("value (%)").first().waitFor();
  equal(await p.valueOf("Chart type"), "band");

  await p.click("Distribution");
  await expectAnswer(p, `SELECT value - value % 0.1, COUNT(*), '%' ${recent}`);
  await p.choose("Bins", "bins of width");
  await enter(p, "Bin width", "0.5");
  await expectAnswer(p, `SELECT value - value % 0.5, COUNT(*), '%' ${recent}`);
});

story("relative dates work on times and on periods of any length", "asker", async (p) => {
  await p.open("ask?table=panels");
  await p.click("Add filter");
  const count = (where: string) => expectAnswer(p, `SELECT COUNT(*) FROM panels WHERE ${where}`);
  for (const column of ["taken", "Delivery month"]) {
    await p.choose("Filter column", column);
    await enter(p, "How many", "5");
    await count(`${monthsAgo("taken")} BETWEEN 0 AND 4`);
    await p.tick("Including this month");
    await count(`${monthsAgo("taken")} BETWEEN 1 AND 5`);
  }
  await p.choose("Filter column", "taken");
  await p.choose("Unit of time", "days");
  await enter(p, "How many", "45");
  await count("DATEDIFF(CURRENT_DATE, taken) BETWEEN 0 AND 44");

  for (const period of ["2020-Q3", "2020-W15", "2020", "2020-11-30", "batch7"]) {
    await api("PUT", `/tables/panel_periods/load?source=H${period}&period=${period}`, "n\n1\n", 1);
  }
  await p.page.reload();
  await p.choose("Table", "panel_periods");
  await p.click("Add grouping");
  await p.choose("Group by", "Delivery month");
  await p.choose("Time step", "quarter");
  const quarters = range(4).map((i) => `('2020-Q${i + 1}', 1)`);
  await expectAnswer(p, `SELECT * FROM (VALUES ${quarters}, (NULL, 1)) v (q, n) ORDER BY 1`);
});

story("values are searched on the server, and names neither double nor lose rows", "asker", async (p) => {
  await p.open("ask?table=panels");
  await p.click("Add grouping");
  await p.choose("Group by", "test");
  await p.click("Add names");
  const named = `SELECT DECODE(test, '4548-4', 'HbA1c', '2345-7', 'Glucose', '2093-3', 'Cholesterol', test), COUNT(*)
    FROM panels`;
  await expectAnswer(p, `${named} GROUP BY 1 ORDER BY 1`);

  await p.click("Add filter");
  await p.choose("Condition", "is none of");
  await p.tick(/^O'Neil/);
  await p.fill({ "Search values": "chol" });
  await p.page.getByRole("checkbox", { name: /^Glucose/ }).waitFor({ state: "detached" });
  await p.tick(/^Cholesterol/);
  await expectAnswer(p, `${named} WHERE test IN ('4548-4', '2345-7') GROUP BY 1 ORDER BY 1`);
  await p.inspect("ask-names");

  // By keyboard: a patient who is not among the first of the list, and codes that are pasted.
  await p.choose("Filter column", "patient");
  await p.choose("Condition", "is one of");
  await p.see("These are the 50 most frequent");
  await p.fill({ "Search values": "p159" });
  await p.page.getByRole("checkbox", { name: /^P159/ }).press("Space");
  await p.fill({ "Search values": `P01, P02, ${MARKUP}` });
  await p.control("Add these 3 as typed").press("Enter");
  await expectAnswer(p, `${named} WHERE patient IN ('P159', 'P01', 'P02') GROUP BY 1 ORDER BY 1`);
  await p.see(`P159, P01, P02, ${MARKUP}`);
  ok(await isFocused(p.field("Search values")));

  await p.click("Remove: Names from another table 1");
  await expectAnswer(
    p,
    "SELECT test, COUNT(*) FROM panels WHERE patient IN ('P159', 'P01', 'P02') GROUP BY 1 ORDER BY 1",
  );
});

story("hospitals are picked and shown by name", "asker", async (p) => {
  await api("PUT", "/sources/H1", { name: "Hillside" }, 1);
  await p.openAfresh("ask?table=panels");
  await p.click("Add grouping");
  await p.click("Add names"); // those of the tests
  await p.field("Codes in").waitFor();
  await p.click("Add names");
  const named = "SELECT IF(_source = 'H1', 'Hillside', _source), COUNT(*) FROM panels";
  await expectAnswer(p, `${named} GROUP BY 1 ORDER BY 1`);

  await p.click("Add filter");
  await p.choose("Filter column", "Sending hospital");
  await p.tick(/^Hillside \(H1\)/);
  await expectAnswer(p, `${named} WHERE _source = 'H1' GROUP BY 1`);
  await api("DELETE", "/sources/H1", undefined, 1);
});

story("a reported limit is outside a range only if it certainly is", "asker", async (p) => {
  const file = "test,value,low,high\nA,>10,1,10\nA,10,1,10\nA,<1,1,10\nA,<20,1,10\nA,5,1,10\n";
  await api("PUT", "/tables/panel_limits/load", file, 1);
  await api(
    "PUT",
    "/tables/panel_limits/measure",
    { test: "test", value: "value", ref_low: "low", ref_high: "high" },
    1,
  );
  await p.openAfresh("ask?table=panel_limits"); // Ask is the start page, and has listed the tables already
  await p.choose("Calculation", "Share of rows where");
  await expectAnswer(p, "SELECT 40, 5, 0");
  await p.choose("Calculation", "Number of rows where");
  for (const [condition, rows] of Object.entries({ "is above": 1, "is at least": 2, is: 1, "is at most": 3 })) {
    await p.choose("Condition", condition);
    await enter(p, "Value", "10");
    await expectAnswer(p, `SELECT 'A', ${rows}`);
    deepEqual(await p.warnings().then((all) => all.filter((text) => text.includes("limits"))), []);
  }
});

story("a view of another database can be asked, and a damaged link says so", "asker", async (p) => {
  await p.open("ask?table=panels");
  await p.choose("Table", "trial-b.ratios (view)");
  await p.click("Add grouping");
  await p.choose("Group by", "ratio");
  await p.choose("Bins", "bins of width");
  await enter(p, "Bin width", "0.1");
  await p.page.reload();
  await expectAnswer(p, "SELECT (10 * value DIV high) / 10, COUNT(*) FROM panels GROUP BY 1 ORDER BY 1");

  await p.open(`ask?table=panels&q=${encodeURIComponent('{"filters":[{"column":"test"')}`);
  await p.click("Start a new question");
  await p.click("Show the answer");
  await expectAnswer(p, "SELECT COUNT(*) FROM panels");

  await sql("DROP VIEW `trial-b`.ratios");
  await sql("DROP DATABASE `trial-b`");
  for (const table of ["panels", "panel_names", "panel_periods", "panel_limits"]) await sql(`DROP TABLE ${table}`);
});
