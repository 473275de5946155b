// Also runs alone: node test/run.js e2e/reused
import "./setup";
import { api } from "./cluster";
import { story } from "./person";

// Through the browser's node, which then has the change.
const sql = (statement: string) => api("POST", "/sql", statement, 1);

async function load(period: string, rows: string): Promise<string> {
  const file = `id,patient,value ${rows} `.replaceAll(" ", "\n");
  const answer = await api("PUT", `/tables/keyed/load?mode=replace&source=Northside&period=${period}`, file, 1);
  return `receipt?id=${(await answer.json()).delivery_id}`;
}

story("a steward allows keys that name another patient", "steward1", async (p) => {
  await sql("CREATE TABLE keyed (id TEXT, patient TEXT, value INT, PRIMARY KEY (id)) SUBJECT (patient)");
  await load("2025-02", "A,P2,2");
  const replacement = await load("2025-02", "B,P2,2");
  await load("2025-01", "A,P1,1 C,P1,1");
  await p.openAfresh(replacement);
  await p.click(/^Undo/);
  await p.click(/^Undo/);
  await p.see("names more than one patient");
  await p.inspect("reused-keys");
  await p.confirm();
  await p.see("Undone. These rows no longer count.");

  const held = await load("2025-04", "A,P4,4 D,P4,4");
  await load("2025-03", "D,P3,3");
  await p.openAfresh(held);
  await p.click("Approve");
  await p.click("Approve");
  await p.click("Accept the other patients");
  await p.control(/^Undo/).waitFor();
});

story("a receipt counts the results that statements have changed", "steward1", async (p) => {
  await load("2025-05", "E,P5,5 F,P5,5");
  await sql("DELETE FROM keyed WHERE id = 'E'");
  await sql("UPDATE keyed SET value = 6 WHERE id = 'F'");
  await sql("INSERT INTO keyed VALUES ('G', 'P5', 5)");
  await p.openAfresh(await load("2025-06", "E,P5,5 F,P5,5 G,P5,5"));
  for (const label of ["Still deleted", "Still as corrected", "Also added by hand"]) await p.see(label);
});

story("a steward ends the deletions of a replaced file", "steward1", async (p) => {
  await load("2025-05", "E,P5,5 H,P5,5");
  await p.openAfresh("month?table=keyed&source=Northside&period=2025-05");
  await p.see("It keeps results deleted");
  await p.inspect("kept-deletions");
  await p.click("End these deletions");
  await p.confirm();
  await p.see("These deletions no longer hold.");
});

story("undoing a file leaves its deletions", "steward1", async (p) => {
  const receipt = await load("2025-07", "J,P7,7 K,P7,7");
  await sql("DELETE FROM keyed WHERE id = 'J'");
  await p.openAfresh(receipt);
  await p.click("Undo delivery");
  await p.confirm();
  await p.see("Undone. These rows no longer count.");
  await p.openAfresh("month?table=keyed&source=Northside&period=2025-07");
  await p.see("1 row deleted from an earlier file");
  await sql("DROP TABLE keyed");
});
