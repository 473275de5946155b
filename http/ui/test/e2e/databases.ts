import { api, eventually, PASSWORD, scalar } from "./cluster";
import { story } from "./person";
import { MARKUP } from "./watch";

story("an administrator adds a database and limits a hospital", "root", async (p) => {
  const limit = "Quota in GB (empty for none)";
  await p.go("Tables");
  await p.click("Databases");
  await p.click("Add database");
  await p.fill({ Name: MARKUP });
  await p.click("Add database");
  await p.see("cannot be the name of a database");
  await p.confirm({ Name: "study-a", [limit]: "2.5" });
  await p.see(/^2.5\sGB$/);
  await p.click("Limit a hospital");
  await p.confirm({ Hospital: MARKUP, [limit]: "1" });
  await p.see(MARKUP);
  await p.inspect("databases");

  await api("POST", "/users", { name: "researcher", password: PASSWORD }, 1);
  await api("POST", "/sql", "GRANT ALL ON `study-a`.* TO researcher", 1);
});

story("a member brings a code list and asks about it", "researcher", async (p) => {
  await p.click("Create a table from a file");
  await p.drop("codes.csv", "code,weight\nGLU,1\nCRP,2\nHIV,3\n");
  await p.click("Create table");
  await p.see("No column is chosen as the patient's");
  await p.page.getByLabel("This table is not about patients").check();
  await p.click("Create table");
  await p.click(/^Load /);
  await eventually("the rows", async () => (await scalar("SELECT COUNT(*) FROM `study-a`.codes")) === 3);
  await p.see(/^Loaded\./);

  await p.click("Ask");
  await p.seeFigure(3);
  await p.go("SQL");
  await p.field("SQL editor").press("ControlOrMeta+Enter");
  await p.see("HIV");
  await api("DELETE", "/databases/study-a");
});
