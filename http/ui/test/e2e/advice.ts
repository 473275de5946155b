// What Assay proposes for a sample, and for a hospital with other headings.
import { equal } from "node:assert/strict";
import { range } from "../../src/lib/lists";
import { startAlone } from "./cluster";
import { story } from "./person";
import { MARKUP } from "./watch";

const TESTS: [code: string, unit: string, low: number, high: number][] = [
  ["K", "mmol/L", 3, 5],
  ["NA", "mmol/L", 135, 145],
  ["CRP", "mg/L", 10, 20],
];

function file(header: string, more: (i: number) => string) {
  const lines = range(84).map((i) => {
    const [code, unit, low, high] = TESTS[i % 3];
    const day = String(1 + Math.floor(i / 3)).padStart(2, "0");
    const value = i % 21 ? `${low},${i % 10}` : "7.385";
    return `R${i};P${i % 14};2025-01-${day};08:30;${code};${value};${unit};${high};${low};${more(i)}\n`;
  });
  return `${header}\n${lines.join("")}`;
}

story("proposals mark their guesses, and ask what they cannot tell", null, async (p) => {
  const node = await startAlone("serve", "--data=advice", "--min-free-disk=64MiB");
  await p.page.goto(node.url);
  await p.click("Create a table from a file");
  const header = "result_id;patient;taken;taken_time;test;value;dim;ref_high;ref_low;patient_last_name;status;ward";
  await p.drop(
    "labs.csv",
    file(header, (i) => `Doe${i % 14};final;W${i % 4}`),
  );
  await p.see('What "dim" means is a guess. Its first values: mmol/L · mg/L');
  await p.see("Joined with taken");
  await p.see("Left out: patient_last_name.");
  equal(await p.page.getByLabel("Column that can withdraw a result").inputValue(), "status");
  await p.inspect("advice-setup");
  await p.fill({ "Its values that do, separated by commas": `cancelled, ${MARKUP}` });
  await p.click("Create table");
  await p.notified("The table is ready");

  await p.page.goto(p.page.url().replace(/\?.*/, "?table=labs&source=B&period=2025-01"));
  const other = "Befund-Nr;Pat-Nr.;Datum;Uhrzeit;Analyt;Wert;Mertek;Upper limit;Lower limit;status;Osztaly";
  await p.drop(
    "other.csv",
    file(other, (i) => `final;W${i % 4}`),
  );
  await p.see("they are left out: Osztaly");
  await p.page.getByRole("row", { name: /^Mertek A guess mmol\/L · mg\/L/ }).waitFor();
  equal(await p.page.getByLabel('Your column "Lower limit" is').inputValue(), "ref_low");
  await p.inspect("advice-headings");
  await p.choose('Your column "Osztaly" is', "ward");
  await p.click("Use these columns");

  await p.see("nothing confirms the thousands mark");
  await p.inspect("advice-thousands");
  await p.click(/84 rows/);
  await p.see("For your records");
  node.child.kill("SIGKILL");
});
