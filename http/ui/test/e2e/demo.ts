import { deepEqual, equal } from "node:assert/strict";
import type { Slot } from "../../src/deliveries/calendar";
import { eventually, logOf, startAlone } from "./cluster";
import { story } from "./person";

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
  node.child.kill("SIGKILL");
});
