import { deepEqual } from "node:assert/strict";
import { api, items } from "./cluster";
import { story } from "./person";
import { MARKUP } from "./watch";

story("an administrator sets up a study and asks what a member sees", "root", async (p) => {
  const [study, other] = [`${MARKUP}a`, `${MARKUP}b`];
  await api("POST", "/sql", "CREATE TABLE trial (patient TEXT, test TEXT, value INT) SUBJECT NONE");
  for (const name of [study, other]) await api("POST", "/roles", { name });
  await api("POST", "/users", { name: "member", roles: ["hospital"], attributes: { source: "Northside" } });

  await p.open("users?tab=roles");
  await p.click("Grant", study);
  await p.choose("Table", "trial");
  await p.confirm();
  await p.click("Revoke", "analyst1");
  await p.choose("Table", "trial");
  await p.confirm();
  await p.see("Revoked: read · trial");
  await p.click("Change", other);
  await p.field("Members must use single sign-on").check();
  await p.confirm();
  await p.see("Members must use single sign-on");
  await p.photograph("narrowed-roles");

  await p.click("People");
  await p.click("Grant", "member");
  await p.choose("What", `the role ${study}`);
  await p.confirm({ "Ends at the start of this day in UTC (empty for never)": "2999-07-02" });
  await p.see("(until ");
  await p.photograph("memberships");

  const audience = { "For these users and roles (empty for everybody)": study, "Except for these": other };
  await p.click("Policies and masks");
  await p.click("Add policy");
  await p.choose("Table", "trial");
  await p.confirm({ Name: "cohort", "Condition in SQL": `value > 5 OR test = '${MARKUP}'`, ...audience });
  await p.click("Add mask");
  await p.choose("Table", "trial");
  await p.fill({
    "Study (its pseudonyms cannot be linked with others)": MARKUP,
    "Name (only for a second mask on the column)": MARKUP,
    ...audience,
  });
  await p.click("Add mask");
  await p.see("does not hold SELECT on trial");
  await p.click("Close");
  await p.inspect("rules");

  await p.click("What does this user see?");
  await p.choose("User or role", "member");
  await p.choose("Table", "trial");
  await p.see(`patient: HASH('${MARKUP}')`);
  await p.see("`_source` IN ('Northside')");
  await p.inspect("sight");
  await p.choose("User or role", "analyst1");
  await p.see("No rows at all.");

  await p.click("Policies and masks");
  await p.click("Delete", "Pseudonym");
  await p.confirm();
  await p.click("Delete", "cohort");
  await p.see("opens the rows of trial");
  await p.click("Delete");
  await p.see("all rows are open now");
  deepEqual([await items("/policies"), await items("/masks")], [[], []]);

  for (const name of [study, other]) await api("DELETE", `/roles/${encodeURIComponent(name)}`);
  await api("DELETE", "/tables/trial");
});
