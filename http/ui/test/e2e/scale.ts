// Large results. These stories assert bytes and elements, and only report times.

import { deepEqual, equal, ok } from "node:assert/strict";
import { type Person, story } from "./person";

const MAX_ELEMENTS = 150;

/** Rows numbered from 1 to 1000 * thousands. */
const numbered = (thousands: number) =>
  `WITH RECURSIVE s(n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM s WHERE n < ${Math.max(thousands, 1000) - 1}) ` +
  "SELECT a.n * 1000 + b.n + 1 AS n, CONCAT('r', a.n * 1000 + b.n + 1) AS name " +
  `FROM s a, s b WHERE a.n < ${thousands} AND b.n < 1000 ORDER BY 1`;

/** The unpacked bytes of results that the page has fetched. */
const fetchedBytes = (p: Person) =>
  p.page.evaluate(() =>
    (performance.getEntriesByType("resource") as PerformanceResourceTiming[])
      .filter(({ name }) => name.includes("/results"))
      .reduce((sum, entry) => sum + entry.decodedBodySize, 0),
  );

async function openResult(p: Person, thousands: number) {
  await p.open("sql");
  await p.page.evaluate(() => performance.setResourceTimingBufferSize(100_000));
  await p.write(numbered(thousands));
  const started = Date.now();
  await p.click("Run");
  await p.see(/^r15$/);
  return Date.now() - started;
}

async function expectRowsInPlace(p: Person) {
  const rows = await p.page.locator(".grid tbody tr").allInnerTexts();
  equal(rows.length, 15);
  deepEqual(
    rows.filter((row) => !/^(\d+)\t(\1\tr\1|…\t…)$/.test(row)),
    [],
  );
  ok((await p.page.locator(".grid *").count()) <= MAX_ELEMENTS);
}

story("100,000 rows scroll in a table of constant size", "analyst1", async (p) => {
  await openResult(p, 100);

  // Ten rows a frame is a fast spin of the wheel. It crosses two page boundaries.
  const frames = await p.field("Result rows").evaluate(async (grid) => {
    const frames = [];
    for (let before = performance.now(); frames.length < 240;) {
      grid.scrollTop += 300;
      await new Promise(requestAnimationFrame);
      const ms = -before + (before = performance.now());
      frames.push({ ms, elements: grid.querySelectorAll("*").length, blank: grid.textContent.includes("…") });
    }
    return frames;
  });
  await p.see(/^r2415$/);
  ok(frames.every(({ elements }) => elements <= MAX_ELEMENTS));
  await expectRowsInPlace(p);

  const bytes = await fetchedBytes(p);
  ok(bytes > 0 && bytes < 100_000, `${bytes} bytes were fetched`);
  const ms = frames.map((frame) => frame.ms).sort((a, b) => a - b);
  p.report(
    `frames: median ${ms[120].toFixed(1)} ms, 99th percentile ${ms[237].toFixed(1)} ms, ` +
      `${frames.filter(({ blank }) => blank).length} of 240 waiting for rows; ${bytes} bytes fetched`,
  );

  await p.field("Result rows").press("End");
  await p.see(/^r100000$/);
});

story("a million rows open without being loaded", "analyst1", async (p) => {
  const openMs = await openResult(p, 1200);
  await p.see("1,200,000 rows");
  await p.see("Download CSV");
  const opening = await fetchedBytes(p);
  ok(opening > 0 && opening < 30_000, `${opening} bytes were fetched`);

  const started = Date.now();
  await p.field("Result rows").press("End");
  await p.see("r1200000");
  const endMs = Date.now() - started;

  await p.field("Result rows").evaluate((grid) => (grid.scrollTop /= 2));
  await p.see(/^r(599|600)\d{3}$/);
  await expectRowsInPlace(p);
  const bytes = await fetchedBytes(p);
  ok(bytes < 120_000, `${bytes} bytes were fetched`);
  p.report(`first rows after ${openMs} ms and ${opening} bytes; last rows ${endMs} ms later; ${bytes} bytes in all`);
  await p.inspect("million");
});
