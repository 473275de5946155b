import { deepEqual, equal, ok } from "node:assert/strict";
import type { Response } from "playwright-core";
import { api, eventually } from "./cluster";
import { story } from "./person";
import { MARKUP } from "./watch";

const stored = async (path: string) => (await api("GET", path)).json();

/** Through the browser's node, which then knows of it at once. */
const elsewhere = (method: string, path: string, body?: string | object) => api(method, path, body, 1);

story("a stale form undoes nobody's change", "root", async (p) => {
  await elsewhere("POST", "/users", { name: "leaver", roles: ["analyst", "auditor", "steward"] });
  await p.open("users");
  await p.see("leaver");

  // A form starts from what is stored when it opens, however old the list is.
  await elsewhere("POST", "/sql", "REVOKE auditor FROM leaver");
  await p.click("Change", "leaver");
  equal(await p.page.getByLabel(/^auditor:/).isChecked(), false);

  await api("POST", "/sql", "REVOKE steward FROM leaver");
  await p.page.getByLabel(/^operator:/).check();
  await p.click("Change");
  await p.see("nothing was saved");
  await p.inspect("stale-form");
  deepEqual((await stored("/users/leaver")).roles, ["analyst"]);

  await p.click("Show the current version");
  await p.page.getByLabel(/^operator:/).check();
  await p.confirm();
  await eventually("the role", async () => String((await stored("/users/leaver")).roles) === "analyst,operator");

  // A form on a page follows its own changes, and no others.
  await elsewhere("POST", "/sql", "CREATE TABLE contested (n INT)");
  await p.open("tables?table=contested");
  await p.click("Checks");
  const rows = "Allowed change in the number of rows (%; 0 allows any; if empty, only a half or doubled month waits)";
  for (const percent of [30, 40]) {
    await p.fill({ [rows]: String(percent) });
    await p.click("Save");
    await eventually(rows, async () => (await stored("/tables/contested/checks")).rows_change === percent / 100);
  }
  await api("PUT", "/tables/contested/checks", { rows_change: 0.3 });
  await p.click("Save");
  await p.click("Show the current version");
  equal(await p.field(rows).inputValue(), "30");
  await api("DELETE", "/tables/contested");
});

story("a leaver's endpoint is named, and gets another owner", "root", async (p) => {
  await elsewhere("PUT", "/endpoints/left_behind?owner=leaver", { sql: "SELECT 1 AS n", run_as: "owner" });
  await p.open("users");
  await p.click("Delete", "leaver");
  await p.see("Endpoint left_behind");
  await p.inspect("delete-user");
  await p.click("Delete");
  await p.see("has stopped");
  await p.click("Close");

  await p.click("Owners");
  await p.see("Stopped until it has an owner");
  await p.inspect("owners");
  await p.click("Change owner", "left_behind");
  await p.choose("New owner", "analyst1");
  await p.click("Change owner");
  await p.see("now runs with the rights of analyst1");
  deepEqual((await (await elsewhere("GET", "/q/left_behind.json")).json()).rows, [[1]]);
  await api("DELETE", "/endpoints/left_behind");
});

story("each form names the version that it changes", "root", async (p) => {
  const table = "/tables/versioned";
  await elsewhere("POST", "/sql", "CREATE TABLE versioned (test VARCHAR(9), value DOUBLE)");
  await elsewhere("POST", "/sql", "CREATE ROLE versioned WITH MAX_ROWS_PER_HOUR 5");
  await elsewhere("PUT", `${table}/publication`, { published: true });
  await elsewhere("PUT", `${table}/measure`, { test: "test", value: "value" });
  await elsewhere("PUT", `${table}/mappings/*`, { columns: { Code: "test" } });
  await elsewhere("PUT", `${table}/expectations`, { sources: ["V1"], periods: { from: "2025-01" }, due_day: 9 });
  await elsewhere("PUT", "/sources/V1", {});
  await elsewhere("PUT", "/schedules/versioned", { cron: "@yearly", sql: "SELECT 1" });

  async function saves(submit: () => Promise<void>) {
    const isChange = (r: Response) => /^(PUT|PATCH)$/.test(r.request().method()) && !r.url().includes("dry_run");
    const [response] = await Promise.all([p.page.waitForResponse(isChange), submit()]);
    ok(response.ok() && response.request().headers()["if-match"], `${response.url()}: ${response.status()}`);
  }

  for (const [screen, button, row] of [
    ["tables?table=versioned", "Set unit"],
    ["tables?table=versioned"],
    ["tables?table=versioned&tab=mappings", "Set format"],
    ["tables?table=versioned&tab=expected"],
    ["tables?table=versioned&tab=storage", "Set limits"],
    ["tables?table=versioned&tab=storage", "Unpublish"],
    ["tests?table=versioned&tab=columns"],
    ["hospitals?tab=list", "Change", "V1"],
    ["users?tab=roles", "Change", "versioned"],
    ["usage?tab=limits", "Change", "versioned"],
    ["databases", "Set quota"],
    ["schedules?name=versioned", "Edit"],
  ]) {
    await p.openAfresh(screen);
    if (button) await p.click(button, row);
    await saves(() => (button ? p.confirm() : p.click("Save")));
  }
  await p.openAfresh("tables?table=versioned&tab=expected");
  await p.fill({ Hospitals: MARKUP });
  for (const path of [table, "/roles/versioned", "/sources/V1", "/schedules/versioned"]) await api("DELETE", path);
});
