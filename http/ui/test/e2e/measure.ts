import { equal } from "node:assert/strict";
import { api, scalar } from "./cluster";
import { story } from "./person";
import { MARKUP } from "./watch";

function deliver(hospital: number, month: number, unit: string, factor: number) {
  const lines = Array.from({ length: 60 }, (_, i) => {
    const glucose = (70 + 3 * hospital + ((i * 37) % 60)) * factor;
    return `P${month}${i},GLU,${glucose.toFixed(1)},${unit}\n` + (i % 2 ? `P${month}${i},K,4.${i % 9},mmol/L\n` : "");
  });
  const path = `/tables/chemistry/load?source=Lab${hospital}&period=2025-0${month}`;
  return api("PUT", path, "patient,analyte,result,uom\n" + lines.join(""));
}

story("a steward finds a change of unit, and makes the results comparable", "steward1", async (p) => {
  for (let hospital = 1; hospital <= 6; hospital++) await deliver(hospital, 1, "mg/dL", 1);
  await p.open("tables?table=chemistry");
  await p.click("Tests and units");
  await p.see("proposed from the data");
  equal(await p.field("Unit").inputValue(), "uom");
  await p.inspect("tests-columns");
  await p.click("Save");
  await p.see("GLU by hospital");

  const receipt = await (await deliver(3, 2, "mmol/L", 1 / 18)).json();
  await p.open(`receipt?id=${receipt.delivery_id}`);
  await p.see('"GLU" has the unit "mmol/L"');
  await api("POST", `/deliveries/${receipt.delivery_id}/approve`);

  await p.open("tests?table=chemistry");
  await p.see("This test arrives in 2 units");
  await p.page.locator(".picture svg").first().waitFor();
  await p.inspect("tests-compare");
  await p.fill({ "From period": MARKUP, "To period": MARKUP });
  await p.page.keyboard.press("Tab");
  await p.see("There are no results yet");

  await p.open("tests?table=chemistry&tab=units");
  await p.click("Create the mapping table and view");
  await p.click("Map", "mg/dL");
  await p.fill({ "Standard code": "glucose", "Standard unit": "mmol/L" });
  await p.click("Map");
  await p.see("needs a factor");
  await p.inspect("tests-map");
  await p.confirm({ Factor: "0.05551" });
  await p.see("0.05551");
  await p.click("Map", "Lab3");
  equal(await p.field("Standard code").inputValue(), "glucose");
  await p.confirm();

  await p.page.getByRole("group", { name: "Not mapped yet" }).getByText("GLU").waitFor({ state: "detached" });
  await p.click("Map");
  const texts = ["Standard code", "Standard unit", "Only this hospital (empty for all)", "Only from period"];
  await p.confirm({
    ...Object.fromEntries([...texts, "Only up to period"].map((label) => [label, MARKUP])),
    Factor: "1",
  });
  await p.see(MARKUP);
  await p.inspect("tests-units");
  await p.click("Remove", MARKUP);
  await p.confirm();
  await p.page.getByText(MARKUP).first().waitFor({ state: "detached" });

  await p.click("Compare hospitals");
  await p.page.getByLabel("Standard values").check();
  await p.see("glucose by hospital");
  await p.page.locator(".picture svg").first().waitFor();
  await p.inspect("tests-standard");
  equal(Number(await scalar("SELECT COUNT(*) FROM chemistry_standard WHERE value_std BETWEEN 3 AND 9")), 420);

  await api("DELETE", "/tables/chemistry/standard");
  for (const table of ["chemistry", "chemistry_mapping"]) await api("DELETE", `/tables/${table}`);
});
