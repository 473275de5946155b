import { deepEqual, equal } from "node:assert/strict";
import { api, scalar } from "./cluster";
import { labFile } from "./data";
import { story } from "./person";

story("a steward brings a list of codes, and then its next version", "steward1", async (p) => {
  await p.open("new-table");
  await p.drop("codes.csv", "code,name\nGLU,Glucose\nK,Potassium\n");
  await p.page.getByLabel(/^Reference table/).check();
  await p.click("Create table");
  await p.click("Load 2 rows");
  await p.click("Files received");

  await p.click("Send a file");
  await p.drop("codes.csv", "code,name\nGLU,Glucose\nCL,Chloride\nCA,Calcium\n");
  await p.see("The list already has 2 rows");
  await p.page.getByLabel(/^Replace them/).check();
  await p.inspect("reference");
  await p.click("Replace the whole list with 3 rows");
  await p.see("stored safely");
  equal(Number(await scalar("SELECT COUNT(*) FROM codes")), 3);
});

story("a clerk starts on the table that expects files", "clerk", async (p) => {
  await api("POST", "/sql", "GRANT SELECT ON codes TO hospital");
  await api("POST", "/sql", "CREATE TABLE beds (ward TEXT)");
  await p.page.reload();
  equal(await p.field("Table").inputValue(), "labs");
  deepEqual(await p.field("Table").locator("option").allTextContents(), ["labs", "beds"]);

  await p.open("send?table=beds&period=2025-01");
  await p.drop("stray.csv", labFile(1, 5));
  await p.click(/^This file fits the table labs/);
  await p.see("Load 5 rows");
  await p.click("Discard file");
  await p.see("Drop a file here");
  for (const table of ["beds", "codes"]) await api("DELETE", `/tables/${table}`);
});
