import { story } from "./person";

/** Two columns could be the time, and the column that is called the test has the panel. */
function doubtfulSample() {
  const lines = ["mrn,d1,d2,test_code,result_code,result,units,reference_range"];
  for (let i = 0; i < 60; i++) {
    const visit = Math.floor(i / 2);
    const day = `2025-01-${String(1 + visit).padStart(2, "0")}`;
    const result = i % 2 ? `UREA,${20 + (i % 17)},mg/dL,15-45` : `CREA,0.${60 + (i % 23)},mg/dL,0.5-1.2`;
    lines.push(`M${700 + (visit % 12)},${day} 06:30,${day} 09:10,RENAL,${result}`);
  }
  return lines.join("\n") + "\n";
}

story("a steward sees what a sample is understood to say, and answers a question", "steward1", async (p) => {
  await p.open("tables");
  await p.click("New table");
  await p.drop("renal.csv", doubtfulSample());
  await p.see("Patient M700 has CREA of 0.60 mg/dL on 2025-01-01 06:30, with the range 0.5-1.2.");
  await p.see("Fills both reference limits");
  await p.inspect("understood");

  await p.click("Create table");
  await p.see("Answer the questions above first.");
  await p.choose("Which column has the time of sampling? These fit about equally well.", "d2");
  await p.see("Patient M700 has CREA of 0.60 mg/dL on 2025-01-01 09:10");
  await p.choose("Test", "test_code");
  await p.see("Patient M700 has RENAL of 0.60 mg/dL");
});
