import { api } from "./cluster";
import { type Person, story } from "./person";

// The console has no images, so inspect() fails if one appears.
const MARKUP = "<img src=x>";

async function expectText(p: Person, screen: string) {
  await p.see(MARKUP);
  await p.inspect(screen);
}

story("markup in files and table settings stays text", "root", async (p) => {
  await api("PUT", "/tables/notes/load", `${MARKUP},n\n${MARKUP},1\nb,2\n`);
  await p.open(`send?table=notes&source=${encodeURIComponent(MARKUP)}&period=2025-01`);
  await p.drop(`${MARKUP}.csv`, `${MARKUP},n\n${MARKUP},3\nc,${MARKUP}\nd,4\ne,5\n`);
  await p.see("Load 3 rows");
  await expectText(p, "markup-review");
  await p.click("Load 3 rows");
  await p.see("stored safely");
  await expectText(p, "markup-receipt");

  await p.open("tables?table=notes&tab=mappings");
  await p.click("Add a name");
  await p.confirm({ "Hospital (empty for any)": MARKUP, "Heading in their file": MARKUP + "2" });
  await expectText(p, "mappings");
  await p.click("Template");
  await p.click("Set unit");
  await p.confirm({ Unit: MARKUP });
  await p.click("Add column");
  await p.confirm({ Name: MARKUP + "3" });
  await p.click("Change type", "BIGINT");
  await p.choose("Type", "number · DECIMAL(18,2)");
  await p.click("Change type");
  await p.see("cannot be undone");
  await p.confirm();
  await p.see("DECIMAL(18,2)");
  await expectText(p, "template");
  await p.click("History");
  await expectText(p, "history");

  await p.click("Tables");
  await p.click("Review");
  await p.click("Decline");
  await p.confirm({ "Reason, for the hospital": MARKUP });
  await expectText(p, "declined");
});

story("markup in statements, charts and accounts stays text", "root", async (p) => {
  await p.click("SQL");
  await p.run(`DELETE FROM notes WHERE n = 2 -- ${MARKUP}`);
  await p.click("Run");
  await p.see("The statement ran");
  await p.click("Close");
  await p.run(`SELECT \`${MARKUP}\``);
  await p.page.getByRole("alert").getByText(MARKUP).waitFor();

  await p.run(`SELECT '2025-01' AS \`${MARKUP}\`, '${MARKUP}' AS s, 1 AS n UNION ALL SELECT '2025-02', '${MARKUP}', 2`);
  await p.page.locator(".grid td").getByText(MARKUP).first().waitFor();
  await p.click("Save chart");
  await p.confirm({ Title: MARKUP });
  await p.click("Saved charts");
  await p.page.locator("canvas").waitFor();
  await expectText(p, "saved");

  await p.click("root");
  await p.click("Create token");
  await p.fill({ Purpose: MARKUP });
  await p.click("Create token");
  await p.see("shown only once");
  await p.click("Close");
  await expectText(p, "account");

  await p.click("Users");
  await p.click("Change", "auditor");
  await p.confirm({ "Hospital codes, separated by commas": MARKUP });
  await p.see(MARKUP);
  await p.click("Roles");
  await p.click("Add role");
  await p.confirm({ Name: "study" });
  await p.click("Grant");
  await p.choose("Table", "notes");
  await p.confirm({ "Only these columns (empty for all)": MARKUP });
  await expectText(p, "roles");
  await p.click("Revoke");
  await p.confirm();
});
