import { deepEqual, equal } from "node:assert/strict";
import type { Slot } from "../../src/deliveries/calendar";
import { eventually, logOf, startAlone } from "./cluster";
import { type Person, story } from "./person";

/** The README shows answers after their warning's remedy. */
async function photographForReadme(p: Person) {
  async function photograph(name: string, height: number) {
    await p.page.setViewportSize({ width: 1280, height });
    await p.page.mouse.move(0, 0);
    await p.page.waitForTimeout(1000); // charts follow the new size
    await p.settled();
    await eventually("a calm page", async () => !(await p.page.locator(".notice").count()));
    await p.page.screenshot({ path: `../../.tools/e2e/readme/${name}-light.png`, caret: "initial" });
  }
  await p.click("Keep only the hospitals that delivered throughout");
  await photograph("dashboard", 1276);

  const q = JSON.stringify({
    filters: [{ column: "test", op: "oneOf", values: ["GLU"], labels: ["Glucose"] }],
    measures: [{ fn: "spread", column: "value" }],
    groups: [{ column: "collected_at", by: "month" }],
    standard: true,
  });
  await p.open(`ask?${new URLSearchParams({ table: "labs", q, complete_only: "true" })}`);
  await photograph("ask", 930);
  await p.open(`deliveries?table=labs&source=H07&year=${new Date().getFullYear() - 1}`);
  await photograph("deliveries", 800);
  await p.open("hospitals?table=labs");
  await photograph("hospitals", 800);
}

story("the demo marks exactly its planted faults, and its dashboard prints whole", null, async (p) => {
  const node = await startAlone("demo", `--rows=${process.env.ASSAY_E2E_SHOTS ? 500_000 : 101_000}`);
  await eventually("the demo", async () => logOf("demo").includes("Open the console"));

  const { items } = await (await fetch(`${node.url}/v1/coverage?limit=10000`)).json();
  const marks = (items as Slot[]).flatMap(({ source, state, marks }) =>
    [state, ...marks].filter((mark) => !["loaded", "expected"].includes(mark)).map((mark) => `${source} ${mark}`),
  );
  equal(
    marks.sort().join(", "),
    "H01 unusual, H02 late, H02 missing, H02 missing, H03 held, H03 late, H04 with_rejects, H05 unusual",
  );

  await p.page.goto(node.url);
  await p.click(/^Test:/);
  await p.pick("glucose", /^Glucose/);
  await p.page.keyboard.press("Escape");
  await p.control(/^Test: Glucose/).waitFor();
  await p.page.locator(".picture").getByText("Alder Valley General").first().waitFor();
  await p.inspect("demo");
  deepEqual(
    (await p.warnings()).map((text) => text.slice(0, 18)),
    ["34 of 36 hospitals"],
  );

  if (process.env.ASSAY_E2E_SHOTS)
    await p.page.pdf({ path: "../../.tools/e2e/dashboard.pdf", preferCSSPageSize: true });
  await p.page.emulateMedia({ media: "print" });
  const cut = await p.page
    .locator(".tile, .chart-body, .tile-table")
    .evaluateAll((all) => all.filter((box) => box.scrollHeight > box.clientHeight + 2).map((box) => box.textContent));
  await p.page.emulateMedia({ media: null });
  deepEqual(cut, []);
  if (process.env.ASSAY_E2E_SHOTS) await photographForReadme(p);

  for (const [role, screen, text] of [
    ["Clerk", "deliveries", "The study kidneys would use the rows of H02"],
    ["Steward", "hospitals", "A held file of H03 for labs awaits your decision"],
    ["Researcher", "", "The study anemia has been approved"],
    ["Analyst", "ask", "demo-analyst"],
  ]) {
    await p.click(role);
    await p.see(text);
    if (screen) await p.page.locator(`main[data-screen=${screen}]`).waitFor();
    await p.settled();
    await p.photograph(`demo-${role}`);
  }
  node.child.kill("SIGKILL");
});
