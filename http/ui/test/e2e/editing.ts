import { deepEqual, equal } from "node:assert/strict";
import { api, eventually, PASSWORD } from "./cluster";
import { type Person, story } from "./person";

const sql = (text: string) => api("POST", "/sql", text, 1);
const written = async (p: Person) => (await p.page.locator(".cm-line").allTextContents()).join("\n");
const offer = (p: Person, name: RegExp) => p.page.locator(".cm-tooltip").getByRole("option", { name });

/** Asks again until the list has it, because the server's words may still be on their way. */
async function awaitOffer(p: Person, name: RegExp) {
  await eventually(`the offer of ${name}`, async () => {
    await p.page.keyboard.press("Escape");
    await p.page.keyboard.press("Control+Space");
    await offer(p, name).first().waitFor({ timeout: 1000 });
    return true;
  });
}

story("Enter never rewrites a statement, and Tab completes it", "root", async (p) => {
  await sql("CREATE TABLE wards (name TEXT, beds INT)");
  await sql("INSERT INTO wards VALUES ('A;B', 4), ('C', 8)");
  await sql("CREATE VIEW wide_wards AS SELECT name AS ward_name FROM wards WHERE beds > 5");
  await sql("CREATE FUNCTION twice_over(n INT) RETURN 2 * n");
  await p.open("sql");
  await p.page.locator("section", { hasText: "Views" }).getByText("wide_wards").waitFor();

  const { keyboard } = p.page;
  await p.write("select count(*) as");
  for (const ending of [" n", "from wards w"]) {
    await keyboard.type(ending);
    await offer(p, /./).first().waitFor();
    await keyboard.press("Enter");
  }
  await keyboard.type("where beds > 5");
  equal(await written(p), "select count(*) as n\nfrom wards w\nwhere beds > 5");

  for (const [typed, word] of [
    ["SELECT medi", "MEDIAN"],
    ["SELECT twice", "twice_over"],
    ["SELECT 1 FROM wide", "wide_wards"],
    ["SELECT 1 FROM wide_wards v WHERE v.wa", "ward_name"],
    ["SELECT 1 FROM wards GROUP BY _sou", "_source"],
  ]) {
    await p.write(typed);
    await awaitOffer(p, new RegExp(`^${word}`));
    equal(await offer(p, /^MEDIUM/).count(), 0);
    await keyboard.press("Tab");
    equal(await written(p), typed.replace(/\w+$/, word));
  }

  await p.write("SELECT 1 FROM wards w WHERE w.");
  await awaitOffer(p, /^beds/);
  await p.inspect("completion");
  await awaitOffer(p, /^beds/);
  await keyboard.press("ArrowDown");
  await keyboard.press("Enter");
  equal(await written(p), "SELECT 1 FROM wards w WHERE w.name");
});

story("the statement at the cursor runs, and its error shows once and in place", "root", async (p) => {
  const cells = (...expected: string[]) =>
    eventually(String(expected), async () => {
      deepEqual(await p.page.locator(".grid td").allInnerTexts(), expected);
      return true;
    });
  const { keyboard } = p.page;
  await p.open("sql");
  await p.write(
    "SELECT 'é;' a; -- it's the first;\n" +
      "SELECT beds /* ; */ FROM wards WHERE name = 'A;B' LIMIT 1;\nSELECT 'ü', bets FROM wards;",
  );
  await keyboard.press("ControlOrMeta+Enter");
  await p.page.getByRole("alert").getByText("Did you mean beds?").waitFor();
  equal(await p.page.innerText(".mistake"), "bets");
  equal(await p.page.getByText("Did you mean beds?").count(), 1);
  await p.inspect("statements");

  await keyboard.press("ArrowUp");
  await p.click("Run statement 2 of 3");
  await cells("4");
  equal(await p.page.locator(".notice.warn").count(), 0, "a typed LIMIT is no cause for a warning");

  await p.field("SQL editor").press("ControlOrMeta+Home");
  await keyboard.press("End");
  await keyboard.press("ControlOrMeta+Enter");
  await cells("é;");

  for (const object of ["VIEW wide_wards", "TABLE wards", "FUNCTION twice_over"]) await sql(`DROP ${object}`);
});

story("a user comes from Athena", null, async () => {
  const attributes = { dialect: ["athena"] };
  await api("POST", "/users", { name: "athenian", roles: ["analyst"], password: PASSWORD, attributes }, 1);
});

story("the editor reads the user's dialect", "athenian", async (p) => {
  await p.open("sql");
  await p.write(`SELECT 'band ' || CAST("age" / 10 * 10 AS VARCHAR) AS band FROM (VALUES (47)) t (age)`);
  await p.page.keyboard.press("ControlOrMeta+Enter");
  await p.see("band 40");
});
