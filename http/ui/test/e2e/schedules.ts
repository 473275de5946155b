import { equal } from "node:assert/strict";
import { api, scalar } from "./cluster";
import { story } from "./person";
import { MARKUP } from "./watch";

story("a steward schedules a statement, runs it, pauses it and sees it fail", "steward1", async (p) => {
  await api("POST", "/sql", "CREATE TABLE ticks (period TEXT)");
  await p.go("Schedules");
  await p.click("New schedule");
  await p.page.locator("dialog textarea").waitFor();
  await p.choose("How often", "By a cron expression");
  const fields = await p.page.locator("dialog input:not(.numeric, [type=hidden])").all();
  for (const field of fields) await field.fill(MARKUP);
  await p.choose("When", "When a delivery changes");
  await p.fill({ Table: MARKUP });
  await p.click("Save");
  await p.see(/cannot be used as a name/);

  for (const field of fields) await field.fill("");
  await p.fill({
    "Name for scripts (optional)": "tick",
    Description: MARKUP,
    Table: "labs",
    SQL: "INSERT INTO ticks VALUES (:period)",
  });
  await p.photograph("new-schedule");
  await p.confirm();
  await p.click("Pause");
  await p.see("Paused");
  await p.click("Run now");
  await p.confirm({ Period: MARKUP });
  await p.see("1 row");
  equal(await scalar("SELECT period FROM ticks"), MARKUP);

  await p.click("Resume");
  await p.see("Active");
  await p.click("Edit");
  await p.confirm({ Retries: "0" });
  await api("POST", "/sql", "DROP TABLE ticks");
  await p.click("Run now");
  await p.confirm({ Period: "2025-01" });
  await p.see("Failing");
  await p.inspect("schedule");

  await p.click("Delete");
  await p.confirm();
  await p.see(/^A schedule runs a statement/);
});
