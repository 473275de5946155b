// Also runs alone: node test/run.js e2e/exposure
import "./setup";
import { api } from "./cluster";
import { story } from "./person";

// Through the browser's node, which then has the change.
const sql = (statement: string) => api("POST", "/sql", statement, 1);

story("an auditor sees who reaches patients' rows", "auditor1", async (p) => {
  await sql("CREATE TABLE exposed (patient TEXT, n INT) SUBJECT (patient) PER SOURCE PROTECTED");
  await sql("CREATE TABLE unguarded (patient TEXT, n INT) SUBJECT (patient)");
  await sql("CREATE TABLE exposed_copy AS SELECT n FROM unguarded");
  await sql("GRANT SELECT ON exposed TO analyst");
  await sql("GRANT SELECT ON exposed_copy TO analyst");
  await p.page.reload();
  await p.go("Exposure");
  await p.see("patient (hash), n");
  await p.inspect("exposure");

  await p.open("exposure?who=analyst&open=1");
  await p.see("cannot obey opt-outs");
  await p.page.getByText("patient (hash), n").waitFor({ state: "detached" });
  for (const table of ["exposed_copy", "unguarded", "exposed", "opt_outs"]) await sql(`DROP TABLE ${table}`);
});
