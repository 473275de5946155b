import { deepEqual, equal, ok } from "node:assert/strict";
import { range } from "../../src/lib/lists";
import { api, eventually, items, scalar } from "./cluster";
import { deliver, ENDLESS } from "./data";
import { story } from "./person";
import { readSheet } from "./workbook";

story("an analyst asks, charts and downloads", "analyst1", async (p) => {
  await p.click("Add grouping");
  await p.choose("Group by", "test");
  await p.see("4 rows");
  await p.inspect("bars");
  await p.click(/^Glucose/);
  await p.choose("Break it down by", "taken");
  await p.confirm();
  await p.seeSQL("WHERE `test` = 'Glucose'");

  await p.page.goBack();
  await p.see("4 rows");
  await p.choose("Calculation", "Average of");
  await p.click("Add grouping");
  await p.choose("Group by", "taken");
  await p.page.locator(".picture svg").first().waitFor();
  await p.inspect("ask");
  for (const kind of ["Heat map", "Histogram", "Scatter"]) {
    await p.choose("Chart type", kind);
    await p.inspect(kind.toLowerCase().replace(" ", ""));
  }
  await p.choose("Chart type", "Single number");
  await p.see("only the first 1 of");

  const sql = await p.askedSQL();
  const expected = async (format: string) =>
    Buffer.from(await (await api("POST", `/sql?format=${format}&download=result`, sql)).arrayBuffer());
  const [, ...lines] = String(await expected("csv"))
    .trimEnd()
    .split("\n");
  const rows = lines.map((line) => line.replace(/\.?0+$/, "").split(","));
  const table = [["test", "taken (month)", "Average of value"], ...rows].map(String);
  deepEqual(readSheet(await p.download("Download Excel")).map(String), table);
  await p.click("Other formats");
  equal(String(await p.download("CSV")), `\ufeff${table.join("\n")}\n`);
  await p.closed();
  await p.click("Other formats");
  ok((await p.download("Parquet")).equals(await expected("parquet")));

  await p.click("Column summary");
  await p.see("VARCHAR");
  await p.inspect("summary");
  await p.unfold("Show the SQL");
  await p.click("Open in the editor");
  await p.click("Explain");
  await p.see("Scan labs");
  await p.see(/^EXPLAIN WITH/); // in the history
  await p.inspect("plan");
});

story("each filter counts what SQL counts", "analyst1", async (p) => {
  await p.click("Add filter");
  for (const [column, condition, value, where] of [
    ["taken", "is on or before", "2025-01-20", "taken < '2025-01-21'"],
    ["value", "is above", "7.5", "value > 7.5"],
    ["test", "contains", "glu", "test = 'Glucose'"],
    ["patient", "is not", "007", "patient <> '007'"],
  ]) {
    await p.choose("Filter column", column);
    await p.choose("Condition", condition);
    if (column === "patient") await p.pick(value);
    else await p.fill({ Value: value }).then(() => p.field("Value").blur());
    await p.seeFigure(await scalar(`SELECT COUNT(*) FROM labs WHERE ${where}`));
  }
  await p.click("Show the rows themselves");
  await p.see("The screen has only the first 1,000 rows");
  await p.click("Show all rows");
  await p.see(
    `${(await scalar("SELECT COUNT(*) FROM labs WHERE patient <> '007'")).toLocaleString("en")} rows, 6 columns`,
  );
});

story("a column with many values is searched while typing", "analyst1", async (p) => {
  await p.click("Add grouping");
  await p.choose("Group by", "patient");
  await p.click("Show the highest first");
  await p.seeSQL("ORDER BY `row_count` DESC");

  await p.click("Add filter");
  await p.fill({ "Search values": "077" });
  const offered = () => p.page.locator(".choices span").allInnerTexts();
  await eventually("the matches", async () => String(await offered()) === "0077,0777,0778,0779");
});

story("a saved chart refreshes, and a link runs with the viewer's rights", "analyst1", async (p) => {
  const before = await scalar("SELECT COUNT(*) FROM labs");
  await p.click("Share link");
  const link = await p.page.locator("input[readonly]").inputValue();
  await p.click("Close");
  await p.click("Save chart");
  await p.confirm({ Title: "All results" });

  await p.go("Saved charts");
  await p.see("As of");
  await deliver("Lakeview", 1, 300);
  await p.seeFigure(before + 300);

  await p.click("Sign out");
  await p.see("Password or token");
  await p.inspect("signin");
  await p.page.goto(link);
  await p.signIn("clerk");
  await p.seeFigure(before);
});

story("the editor helps, shows exact values and loses nothing", "analyst1", async (p) => {
  await p.go("SQL");
  await p.see("Reads up to");
  await p.run("SELECT 'é', valeu FROM labs");
  equal(await p.page.innerText(".mistake"), "valeu");
  await p.page.keyboard.type(" WHERE pati");
  // On a busy machine the list can open with keywords only, so ask until it has the column.
  const offered = p.page.getByRole("option", { name: /^patient\s*VARCHAR$/ });
  await eventually("the completion", async () => {
    await p.page.keyboard.press("Escape");
    await p.page.keyboard.press("Control+Space");
    await p.page.getByRole("listbox").waitFor();
    return offered.count();
  });

  await p.run(
    "SELECT 9007199254740993 a, -12345678901234567890.10 b, 5.40 c, " +
      "TIMESTAMP '9999-01-01 00:00:00.000001' d, DATE '0001-01-01' e, NULL f, '' g, :code h",
  );
  await p.fill({ code: "007" });
  await p.click("Run");
  await p.see("1 row");
  await p.page.reload();
  await p.see("1 row");
  deepEqual(await p.page.locator(".grid td").allInnerTexts(), [
    "9007199254740993",
    "-12345678901234567890.10",
    "5.40",
    "9999-01-01 00:00:00.000001",
    "0001-01-01",
    "NULL",
    "",
    "007",
  ]);
  await p.inspect("sql");

  await p.write("half a thought\nSELECT 6 * 7");
  await p.page.keyboard.press("Shift+Home");
  await p.click("Run selection");
  await p.see(/^42$/);
  await p.click("Sign out");
  await p.signIn("analyst1");
  await p.go("SQL");
  await p.see("half a thought");

  await p.fill({ "Search history": "valeu" });
  await p.page.locator(".history a:only-child").click();
  await p.see("Did you mean value?");
});

story("slow queries leave room for others, and Stop reaches the server", "analyst1", async (p) => {
  const slow = async () => (await (await api("POST", "/queries", "SELECT SLEEP(250)", 1)).json()).id;
  const states = async () => (await items("/queries")).map((query: { state: string }) => query.state);
  const crowd = await Promise.all(range(8).map(slow));
  await eventually("four to run", async () => (await states()).filter((s: string) => s === "RUNNING").length === 4);

  await p.go("SQL");
  await p.run("SELECT 6 * 7");
  await p.see(/^42$/);
  ok((await states()).includes("QUEUED"));
  for (const id of crowd) await api("DELETE", `/queries/${id}`);
  await eventually("their end", async () => !/RUNNING|QUEUED/.test(await states()));

  await p.run(ENDLESS);
  await eventually("the query", async () => (await items("/queries?running=1")).length === 1);
  await p.click("Stop");
  await p.see("Canceled by analyst1.");
  await eventually("its end", async () => (await items("/queries?running=1")).length === 0);
});
