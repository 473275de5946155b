import { equal } from "node:assert/strict";
import { after, before } from "node:test";
import { admin, api, assay, eventually, items, logOf, nodes, PASSWORD, startCluster, stopCluster } from "./cluster";
import { labFile } from "./data";
import { browser, startBrowser, story } from "./person";

before(() => Promise.all([startCluster(), startBrowser()]));
after(async () => {
  await browser?.close();
  stopCluster();
});
process.on("exit", stopCluster);

story("the first start leads to an administrator", null, async (p) => {
  await eventually("the link", async () => logOf("n1").includes("#setup="));
  await p.page.goto(/\S+#setup=\S+/.exec(logOf("n1"))![0]);
  await p.see("Create the first administrator");
  await p.inspect("setup");
  await p.click(/^Not now/);
  await p.see("There are no tables yet");
  await p.inspect("empty");

  await p.click("Set up users");
  await p.fill({ "User name": "root", Password: PASSWORD, "Password again": PASSWORD });
  await p.click("Create administrator");
  await p.see("Welcome to Assay");
  admin.token = (
    await (await api("POST", "/auth/login", { user: "root", password: PASSWORD, bearer: true })).json()
  ).token;
  for (const role of ["steward", "analyst", "operator", "auditor"])
    await api("POST", "/users", { name: role + "1", roles: [role], password: PASSWORD });

  // The stories of this cluster are not about grants, unless they make their own.
  await api("POST", "/sql", "GRANT SELECT ON *.* TO analyst");
  await api("POST", "/sql", "GRANT SELECT, LOAD ON *.* FOR OWN SOURCE TO hospital");
});

story("an administrator adds a clerk and revokes a token", null, async (p) => {
  await p.page.goto(assay("ui"));
  await p.go("Users");
  await p.click("Add user");
  await p.page.getByLabel(/^hospital:/).check();
  await p.page.getByLabel(/^Password/).fill(PASSWORD);
  await p.inspect("add-user");
  await p.confirm({ "User name": "clerk", Hospitals: "Northside" });
  await p.inspect("users");

  await p.click("Sign-in");
  await p.click("Create token");
  await p.fill({ Purpose: "nightly export", User: "clerk" });
  await p.click("Create token");
  const headers = { Authorization: `Bearer ${await p.page.locator("input[readonly]").inputValue()}` };
  const status = async () => (await fetch(`${nodes[0].url}/v1/me`, { headers })).status;
  equal(await status(), 200);

  await p.page.keyboard.press("Escape");
  await p.click("Revoke", "nightly export");
  await p.confirm();
  await eventually("the token to end", async () => (await status()) === 401);
});

story("a steward defines a table from a file", "steward1", async (p) => {
  await p.click("Create a table from a file");
  await p.drop("first.csv", labFile(1, 50));
  await p.fill({ "Table name": "labs", "Unit: value": "mmol/l" });
  // The stories of this cluster start from a plain table, and add what they are about.
  for (const role of ["Patient number", "Test", "Value"]) await p.choose(role, "None");
  await p.page.getByLabel("This table is not about patients").check();
  await p.page.getByLabel(/pending/).uncheck();
  await p.choose("Time zone", "The platform's (UTC)");
  await p.choose("Type: value", "number · DECIMAL(18,2)");
  await p.click("Create table");
  await p.notified("The table is ready");

  await p.open("tables?table=labs");
  await p.see("mmol/l");
  await p.click("Checks");
  const rows = "Allowed change in the number of rows (%; 0 allows any; if empty, only a half or doubled month waits)";
  await p.fill({ [rows]: "50" });
  await p.click("Save");
  await p.notified("Saved.");
  await p.inspect("checks");

  await p.click("Expected files");
  await p.fill({ Hospitals: "Northside" });
  await p.choose("Year", "2025");
  await p.choose("First month", "January");
  await p.click("Save");
  await eventually("the expectation", async () => (await items("/coverage")).length);
  await p.inspect("expectations");
  await p.click("See who has delivered");
  await p.control("Northside, January 2025: Missing").waitFor();
});
