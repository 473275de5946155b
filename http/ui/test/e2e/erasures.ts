// Also runs alone: node test/run.js e2e/erasures
import "./setup";
import { doesNotMatch, equal } from "node:assert/strict";
import type { Request } from "playwright-core";
import { api, eventually, scalar } from "./cluster";
import { press } from "./keys";
import { story } from "./person";
import { MARKUP } from "./watch";

// Through the browser's node, which then has the change.
const sql = (statement: string) => api("POST", "/sql", statement, 1);
const deliver = (source: string, period: string, n: number) =>
  api("PUT", `/tables/visits_erased/load?source=${source}&period=${period}`, `patient,n\nZX81,${n}\nZX99,${n}\n`, 1);

story("somebody with the right, who sees no table, erases a patient", "auditor1", async (p) => {
  await deliver("Northside", "2024-01", 1);
  await deliver("Northside", "2024-01", 2);
  await deliver("Southside", "2024-01", 3);
  await sql("GRANT ERASE ON *.* TO auditor1");
  await p.page.reload();
  await p.control("Audit log").waitFor();
  equal(await p.offer("Erasures").count(), 0);

  await sql("ALTER TABLE visits_erased SET SUBJECT (patient) PER SOURCE");
  const urls: string[] = [];
  const record = (request: Request) => urls.push(request.url(), p.page.url());
  p.page.on("request", record);
  await p.page.reload();
  await press(p, "Audit log");
  await press(p, "Erasures");
  await p.drop("people.csv", `Patient;Hospital\r\nZX81;Northside\r\n${MARKUP};\r\n`);
  await eventually("the list", () => p.field("Identifiers, one per line").inputValue());
  await p.fill({ "Hospital code, for lines without one": MARKUP });
  await press(p, "Show what would be erased");
  await p.see("1 person was found nowhere");
  equal(await p.page.getByText("restoring 1 earlier delivery").count(), 0);
  await p.inspect("erasure-plan");

  await p.fill({ "Identifiers, one per line": "zx81\tNorthside" });
  await p.control("Erase 2 people").waitFor({ state: "detached" });
  await press(p, "Show what would be erased");
  await p.see("Correct the similar numbers in your list");
  await p.page.getByLabel(/^The stored numbers are other patients/).press("Space");
  await p.control("Erase 1 person").waitFor();

  await p.fill({ "Identifiers, one per line": "ZX81\tNorthside" });
  await p.control("Erase 1 person").waitFor({ state: "detached" });
  await press(p, "Show what would be erased");
  await press(p, "Erase 1 person");
  await p.see("This removes 1 row, and cannot be undone");
  await press(p, "Erase 1 person");
  await p.see("The tables within reach are cleared");
  await p.inspect("erasure-report");
  equal(await scalar("SELECT GROUP_CONCAT(_source) FROM visits_erased WHERE patient = 'ZX81'"), "Southside");

  await press(p, "All erasures");
  await p.page.getByRole("cell", { name: "auditor1" }).waitFor();
  p.page.off("request", record);
  doesNotMatch(urls + (await p.page.evaluate(() => JSON.stringify([localStorage, sessionStorage]))), /ZX81/);
  equal(p.pointed.length, 0);

  await sql("GRANT LOAD ON visits_erased TO auditor1");
  await p.open(`receipt?id=${(await (await deliver("Northside", "2024-02", 4)).json()).delivery_id}`);
  await p.see("Left out (erased people)");
  await sql("REVOKE ERASE ON *.* FROM auditor1");
  await sql("DROP TABLE visits_erased");
});
