import { api, eventually, nodes, PASSWORD } from "./cluster";
import { story } from "./person";
import { MARKUP } from "./watch";

story("an auditor asks who read, who could see, and who was turned away", "auditor1", async (p) => {
  await api("PUT", "/tables/visits/load?source=Lakeside&period=2025-01", "ward,days\nnorth,3\n");
  await api("POST", "/sql", "CREATE MASK ON visits (ward) USING HASH");
  for (const user of ["analyst1", "operator1"]) {
    const headers = { Authorization: `Basic ${btoa(`${user}:${PASSWORD}`)}` };
    await (await fetch(`${nodes[0].url}/v1/sql?q=SELECT+*+FROM+visits`, { headers })).text();
  }
  // A refusal is logged a moment after its answer, and the page asks only once. The browser uses the second node.
  const refusal = "SELECT 1 FROM assay.audit WHERE user_name = 'operator1' AND error_code = 'unknown-table'";
  await eventually("the refusal", async () => (await (await api("POST", "/sql", refusal, 1)).json()).rows.length);

  await p.go("Audit log");
  await p.choose("Question", "Who was turned away?");
  await p.see(/^unknown-table$/);
  await p.choose("Question", "Which rules changed?");
  await p.see(/^mask created$/);
  await p.choose("Question", "Which rules held on a day?");
  await p.see(/^role administrator$/);
  await p.inspect("audit-rules");

  await p.choose("Question", "Which requests read which data?");
  for (const Hospital of [MARKUP, "Lakeside"]) {
    await p.fill({ Hospital });
    await p.page.keyboard.press("Enter");
  }
  await p.see("visits.days,visits.ward");
  await p.inspect("audit-reads");

  await p.fill({ "Until (UTC)": "2020-01-02" });
  await p.see("The end lies before the start");
  await p.fill({ "Since (UTC)": "2020-01-01" });
  await p.see(/^0 rows/);
  await p.fill({ "Until (UTC)": new Date().toISOString().slice(0, 10) });
  await p.field("User").fill("analy");
  await p.page.getByRole("option", { name: "analyst1", exact: true }).click();
  await p.see("visits.days,visits.ward");
  await p.fill({ Study: MARKUP });
  await p.page.keyboard.press("Enter");
  await p.see(`There is no study “${MARKUP}”`);
  await api("POST", "/sql", "DROP MASK ON visits (ward)");
  await api("POST", "/sql", "DROP TABLE visits");
});
