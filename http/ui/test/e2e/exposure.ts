// Also runs alone: node test/run.js e2e/exposure
import "./setup";
import { api } from "./cluster";
import { story } from "./person";

// Through the browser's node, which then has the change.
const sql = (statement: string) => api("POST", "/sql", statement, 1);

story("an auditor sees who reaches patients' rows", "auditor1", async (p) => {
  await sql("CREATE TABLE exposed (patient TEXT, value INT) SUBJECT (patient) PER SOURCE");
  await sql("CREATE RELEASE counted_out AS SELECT _period, COUNT(DISTINCT patient) AS n FROM exposed GROUP BY 1");
  await sql("GRANT SELECT ON exposed TO analyst");
  await sql("GRANT SELECT ON counted_out TO analyst");
  await p.page.reload();
  await p.go("Exposure");
  await p.see("patient (hash), value");
  await p.inspect("exposure");

  await p.open("exposure?who=analyst&open=1");
  await p.see("released counts never change");
  await p.page.getByText("patient (hash), value").waitFor({ state: "detached" });
  await sql("DROP RELEASE counted_out");
  await sql("DROP TABLE exposed");
});
