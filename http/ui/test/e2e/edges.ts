import { deepEqual, equal } from "node:assert/strict";
import { api, eventually, scalar } from "./cluster";
import { story } from "./person";

story("a template renames, omits and accepts odd cells", "root", async (p) => {
  const values = ["1.5", "2.5", "3.5", "4.5", "5.5", "6.5", "<0.5"];
  await p.open("new-table");
  await p.drop("odd.tsv", "Wert\tTag\tNotiz\n" + values.map((value) => `${value}\t01/02/2025\tnone\n`).join(""));
  await p.page.getByText("Something looks wrong?").click();
  await p.choose("Separator", "Tab");
  await p.choose("Dates", "DD/MM/YYYY");
  await p.choose("Store by month of (speeds up large tables)", "Tag");
  await p.fill({ "Table name": "odd", "Name: Wert": "crp", "Name: Tag": "taken on", "Name: Notiz": "" });
  await p.page.getByLabel("This table is not about patients").check();
  await p.click("Create table");

  await p.fill({ Hospital: "Lakeview" });
  await p.page.keyboard.press("Tab");
  await p.choose("Month", "February");
  await p.click("Load 7 rows");
  await p.see("stored safely");
  equal(await scalar("SELECT `taken on` FROM odd WHERE crp__comparator = '<'"), "2025-02-01");

  await p.open("tables?table=odd");
  await p.choose("Unknown columns", "Ignore them");
  await p.click("Save");
  await p.notified("Saved.");
  equal((await (await api("GET", "/tables/odd")).json()).policy.columns, "ignore");
});

story("the editor handles variables, empty results and rare types", "root", async (p) => {
  await p.go("SQL");
  for (const sql of ["SET @n = 41", "CREATE TABLE unused (n INT)"]) {
    await p.run(sql);
    await p.click("Run");
    await p.see("The statement ran");
    await p.click("Close");
  }

  await p.run("SELECT * FROM unused");
  await p.see("0 rows, 1 column");
  await p.click("Other formats");
  equal(String(await p.download("CSV")), "\ufeffn\n");

  await p.run(
    "SELECT @n + 1 a, 1 < 2 b, CAST('18446744073709551615' AS UNSIGNED) c, 1e-7 d, " +
      "TIME '10:00:01' e, CAST(NULL AS DECIMAL(5,2)) f;",
  );
  await p.see("1 row, 6 columns");
  deepEqual(await p.page.locator(".grid td").allInnerTexts(), [
    "42",
    "true",
    "18446744073709551615",
    "1e-7",
    "10:00:01",
    "NULL",
  ]);
  await p.click("Column summary");
  await p.see("Different values (about)");

  await p.click("Share link");
  const link = await p.page.locator("input[readonly]").inputValue();
  await p.click("Close");
  await p.write("SELECT 'later'");
  await p.page.goto(link);
  await p.field("SQL editor").getByText("UNSIGNED").waitFor();
  await p.click("Reset values from SET");

  // Back does not show the statement to the next user.
  await p.click("Sign out");
  await p.signIn("analyst1");
  await p.page.goBack();
  await p.page.locator("main[data-screen=ask] h1", { hasText: "Number of rows" }).waitFor();
});

story("a scatter plot draws all points that share an x", "root", async (p) => {
  await p.go("SQL");
  await p.run("SELECT * FROM (VALUES (1, 1), (1, 2), (1, 3), (2, 4), (2, 5), (2, 6)) AS v (x, y)");
  await p.click("Chart");
  await eventually("six points", async () => (await p.page.locator(".picture circle").count()) === 6);
});
