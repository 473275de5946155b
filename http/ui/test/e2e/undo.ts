// Also runs alone: node test/run.js e2e/undo
import "./setup";
import { api, eventually, scalar } from "./cluster";
import { story } from "./person";

// Through the browser's node, which then has the change.
const sql = (statement: string) => api("POST", "/sql", statement, 1);

story("a steward undoes a drop and a truncation", "steward1", async (p) => {
  const tables = ["visits_dropped", "visits_emptied"];
  for (const table of tables) await api("PUT", `/tables/${table}/load?source=Northside&period=2024-01`, "n\n1\n2\n", 1);
  await sql("DROP TABLE visits_dropped");
  await sql("TRUNCATE visits_emptied");
  await p.openAfresh("tables");
  await p.see("Can be undone");
  await p.inspect("undo");

  for (const table of tables) {
    await p.click("Undo", table);
    await p.see(`The rows of ${table} return`);
    await p.confirm();
    await p.control("Undo", table).waitFor({ state: "detached" });
    await p.control(table).waitFor();
    await eventually("the rows", async () => Number(await scalar(`SELECT SUM(n) FROM ${table}`)) === 3);
  }
  await p.notified("The rows are back");
  for (const table of tables) await sql(`DROP TABLE ${table}`);
});
