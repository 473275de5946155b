import { api, eventually, items, PASSWORD } from "./cluster";
import { type Person, story } from "./person";
import { MARKUP } from "./watch";

// Every story fails if an image appears. coverage.ts checks that no field is missing here.

const TABLE = `${MARKUP}t`;
const table = encodeURIComponent(TABLE);

/** The fields that say how to read a file. The server refuses markup in them, and may quote it. */
const READING = ["Word for no value", "Title lines", "Footer lines", "Excel sheet", "File in the ZIP"];

async function misread(p: Person) {
  await p.page.getByText("Something looks wrong?").click();
  for (const label of READING) await p.field(label).fill(MARKUP);
  await p.page.keyboard.press("Enter");
  await p.page.getByRole("alert").getByText(MARKUP).first().waitFor();
  for (const label of READING) await p.field(label).fill("");
  await p.page.keyboard.press("Enter");
}

async function expectText(p: Person, screen: string) {
  await p.see(MARKUP);
  await p.inspect(screen);
}

story("markup in files and table settings stays text", "root", async (p) => {
  await p.open("new-table");
  await p.drop("notes.csv", `${MARKUP},n\n${MARKUP},1\nb,2\n`);
  await p.field("Table name").waitFor();
  await misread(p);
  await p.page.getByLabel("This table is not about patients").check();
  await p.page.getByLabel(/pending/).uncheck();
  await p.fill({ "Table name": TABLE, "Name: n": MARKUP, "Unit: n": MARKUP });
  await p.click("Create table");
  await p.page.getByRole("alert").getByText(MARKUP).waitFor(); // two columns of that name
  await p.fill({ "Name: n": "n" });
  await p.choose("Type: n", "whole number · BIGINT");
  await p.click("Create table");

  await p.fill({ Hospital: MARKUP });
  await p.page.keyboard.press("Tab");
  await p.choose("Month", "January");
  await p.see("Load 2 rows");
  await misread(p);
  await p.click("Load 2 rows");
  await p.see("stored safely");

  await p.open(`send?table=${table}&source=${encodeURIComponent(MARKUP)}&period=2025-01`);
  await p.drop(`${MARKUP}.csv`, `${MARKUP},n\n${MARKUP},3\nc,${MARKUP}\nd,4\ne,5\n`);
  await p.see("Load 3 rows");
  await expectText(p, "markup-review");
  await p.click("Load 3 rows");
  await p.see("stored safely");
  await expectText(p, "markup-receipt");

  await p.open(`tables?table=${table}&tab=mappings`);
  await p.click("Add a name");
  await p.confirm({ "Hospital (empty for any)": MARKUP, "Heading in their file": MARKUP + "2" });
  await expectText(p, "mappings");
  await p.click("Set format");
  await p.fill(Object.fromEntries(READING.map((label) => [label, MARKUP])));
  await p.click("Set format");
  await p.page.getByRole("alert").getByText(MARKUP).waitFor();
  await p.click("Close");

  await p.click("Expected files");
  await p.fill({ Hospitals: MARKUP + "4" });
  await p.choose("Year", "2025");
  await p.click("Save");
  await eventually("the expectation", async () => (await items(`/coverage?table=${table}&state=missing`)).length);
  await p.click("See who has delivered");
  await p.see(MARKUP + "4");
  await p.page.goBack();

  await p.click("Template");
  await p.click("Set unit");
  await p.confirm({ Unit: MARKUP });
  await p.click("Add column");
  await p.confirm({ Name: MARKUP + "3" });
  await p.click('Accept "<0.5"');
  await p.confirm();
  await p.see('also limits such as "<0.5"');
  await p.click("Change type", "BIGINT");
  await p.choose("Type", "number · DECIMAL(18,2)");
  await p.click("Change type");
  await p.see("cannot be undone");
  await p.confirm();
  await p.see("DECIMAL(18,2)");
  await expectText(p, "template");
  await p.click("History");
  await expectText(p, "history");

  await p.go("Tables");
  await p.click("Review");
  await p.click("Decline");
  await p.confirm({ "Reason, for the hospital": MARKUP });
  await expectText(p, "declined");
});

story("markup in questions, statements and charts stays text", "root", async (p) => {
  await p.open(`ask?table=${table}`);
  await p.click("Add filter");
  await p.choose("Condition", "contains");
  await p.fill({ Value: MARKUP });
  await p.click("Add grouping");
  await p.choose("Group by", MARKUP);
  await p.page.locator(".picture").getByText(MARKUP).first().waitFor();
  await p.click("Save chart");
  await p.confirm({ Title: MARKUP });

  await p.go("SQL");
  await p.run(`DELETE FROM \`${TABLE}\` WHERE n = 2 -- ${MARKUP}`);
  await p.click("Run");
  await p.see("The statement ran");
  await p.click("Close");
  await p.run(`SELECT \`${MARKUP}\``);
  await p.page.getByRole("alert").getByText(MARKUP).waitFor();

  await p.write(`SELECT '2025-01' AS \`${MARKUP}\`, :code AS s, 1 AS n UNION ALL SELECT '2025-02', '${MARKUP}', 2`);
  await p.fill({ code: MARKUP, "Search history": MARKUP });
  await p.click("Run");
  await p.page.locator(".grid td").getByText(MARKUP).first().waitFor();
  await p.click("Save chart");
  await p.confirm({ Title: MARKUP });
  await p.go("Saved charts");
  await p.page.locator(".picture svg").first().waitFor();
  await expectText(p, "saved");
});

story("markup in users, roles and tokens stays text", "root", async (p) => {
  const [user, role] = [`${MARKUP}u`, `${MARKUP}r`];
  await p.open("users?tab=roles");
  await p.click("Add role");
  await p.confirm({ Name: role });
  await p.click("Grant", role);
  await p.choose("Table", TABLE);
  await p.confirm({ "Only these columns (empty for all)": MARKUP });
  await p.see(`read · ${TABLE}`);
  await p.inspect("roles");

  await p.click("People");
  await p.click("Add user");
  await p.field(role).check();
  await p.page.getByLabel(/^auditor:/).check();
  await p.page.getByLabel(/^Password/).fill(PASSWORD);
  await p.confirm({ "User name": user, Hospitals: MARKUP });
  await p.see(user);

  await p.click("Sign-in");
  await p.click("Create token");
  await p.fill({ Purpose: MARKUP, User: user });
  await p.click("Create token");
  await p.see("shown only once");
  await p.click("Close");
  await expectText(p, "tokens");

  await p.click("Sign out");
  await p.signIn(user);
  await p.go("Audit log");
  await p.fill({ User: user });
  await p.page.keyboard.press("Enter");
  await p.page.locator(".grid td").getByText(user).first().waitFor();
  await p.fill({ Table: MARKUP });
  await p.page.keyboard.press("Enter");
  await p.see(/^0 rows/);

  await p.click(user);
  await p.click("Create token");
  await p.fill({ Purpose: MARKUP });
  await p.click("Create token");
  await p.see("shown only once");
  await p.click("Close");
  await expectText(p, "account");

  await p.click("Sign out");
  await p.signIn("root");
  await p.open("users?tab=sessions");
  await p.see("This browser");
  await p.inspect("sessions");
  await p.click("Roles");
  await p.click("Revoke", role);
  await p.confirm();
  await api("DELETE", `/tables/${table}`);
});
