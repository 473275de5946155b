import { equal } from "node:assert/strict";
import { range } from "../../src/lib/lists";
import { api, PASSWORD, scalar } from "./cluster";
import { story } from "./person";
import { MARKUP } from "./watch";

const month = (stray: string) => range(40).reduce((all, i) => `${all}P${i};7.${351 + i}\n`, "patient;ph\n") + stray;

story("a table takes blood gases", null, async () => {
  await api("POST", "/sql", "CREATE TABLE gases (patient TEXT, ph DECIMAL(9,3))", 1);
  await api(
    "POST",
    "/users",
    { name: "gasclerk", roles: ["hospital"], attributes: { source: ["Talklinik"] }, password: PASSWORD },
    1,
  );
});

story("a clerk says once what a point means, and changes the hospital's record", "gasclerk", async (p) => {
  await p.open("send?table=gases&source=Talklinik&period=2025-01");
  await p.drop("gases.csv", month("P90;7,41\n"));
  await p.see("Which is right?");
  await p.inspect("sources-question");
  await p.click('"7.351" is 7.351, a fraction');
  await p.click("Load 40 rows");
  await p.see("For your records");

  await p.open("month?table=gases&source=Talklinik&period=2025-01");
  await p.click("Show or change");
  await p.see("ph (declared)");
  for (const field of await p.page.locator("form input").all()) {
    await field.fill(MARKUP);
    await field.fill("");
  }
  await p.page.locator("input[name=null]").fill("-9");
  await p.inspect("sources-record");
  await p.page.locator("input[name=null]").press("Enter");
  await p.notified("Saved");
  await api("PUT", "/tables/gases/load?source=Talklinik&period=2025-02", month("P91;7,42\nP92;-9\n"));
  equal(await scalar("SELECT COUNT(ph) FROM gases WHERE ph < 8"), 80);
  await api("DELETE", "/tables/gases");
});

story("a steward answers the question of a wide file", "steward1", async (p) => {
  await api("POST", "/sql", "CREATE TABLE panel (patient TEXT, test TEXT, value DOUBLE, unit TEXT, flag TEXT)");
  await p.open("send?table=panel&source=Talklinik&period=2025-01");
  await p.drop("panel.csv", "Pat No,Urea (mmol/L),Flag,Hb,Unit,Flag\n1,9.5,H,13.1,g/dL,\n2,,,8.2,g/dL,L\n");
  await p.see("Patient 1 has Urea of 9.5 mmol/L");
  const tryMarkup = async () => {
    const fields = p.page.getByLabel(/(Code|Unit) of the test/);
    await fields.first().waitFor();
    for (const field of await fields.all()) {
      const proposed = await field.inputValue();
      await field.fill(MARKUP);
      await field.fill(proposed);
    }
  };
  await tryMarkup();
  await p.inspect("sources-wide");
  await p.click("Leave the question to a steward");
  await p.see("counts once its question is answered");
  await p.inspect("sources-kept");
  await tryMarkup();
  await p.click("Use these columns");
  await p.see("Rows in the file");
  const flagged =
    "SELECT GROUP_CONCAT(CONCAT_WS(' ', patient, test, unit, flag) ORDER BY patient) FROM panel WHERE flag > ''";
  equal(await scalar(flagged), "1 Urea mmol/L H,2 Hb g/dL L");
  await api("DELETE", "/tables/panel");
});
