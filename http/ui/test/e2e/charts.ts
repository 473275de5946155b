// Charts and results, against what SQL says. The table has 200 hospitals and 36 months, with gaps, NULLs and outliers.

import { buildSync } from "esbuild";
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { range } from "../../src/lib/lists";
import { api, eventually, PASSWORD, scalar } from "./cluster";
import { type Person, story } from "./person";
import { MARKUP } from "./watch";

const MONTH = "DATE_FORMAT(taken, '%Y-%m')";

function resultsFile(): string {
  const lines = range(200 * 36 * 3).flatMap((i) => {
    const [hospital, month] = [i % 200, Math.floor(i / 200) % 36];
    if ((hospital === 0 && month === 0) || (hospital === 1 && month >= 5 && month <= 7)) return [];
    const taken = new Date(Date.UTC(2023, month, 1 + (i % 28))).toISOString().slice(0, 10);
    const value = i % 997 === 500 ? "" : i % 1499 === 700 ? "950.0" : (4 + ((i * i) % 53) / 10).toFixed(1);
    return `H${String(hospital).padStart(3, "0")},${taken},HbA1c,${value},${i % 11 ? "%" : "mmol/mol"}\n`;
  });
  return "hospital,taken,test,value,unit\n" + lines.join("");
}

const rowsOf = async (sql: string): Promise<unknown[][]> => (await (await api("POST", "/sql", sql)).json()).rows;
const numbersOf = async (sql: string) => (await rowsOf(sql)).map((row) => row.map(Number));
const numberIn = (text: string) => Number(text.replace(/[^\d.-]/g, ""));

async function show(p: Person, sql: string, params: Record<string, string> = {}) {
  await p.open(`sql?${new URLSearchParams({ q: sql, tab: "chart", ...params })}`);
  await p.page.locator("section[aria-label=Result]").waitFor({ state: "detached" });
  await p.click("Run");
  await p.page.locator(".picture svg, .pivot, .single, .grid").first().waitFor();
  await p.settled();
}

/** Presses keys on the chart, and returns what its tooltip says after each: a heading and the numbers. */
function read(p: Person, keys: string[]) {
  return p.page.locator(".surface").evaluate(async (surface, keys) => {
    const tips = [];
    for (const key of keys) {
      surface.dispatchEvent(new KeyboardEvent("keydown", { key }));
      await new Promise((resolve) => setTimeout(resolve));
      const texts = [...surface.querySelectorAll(".tip span:last-child")].map((span) => span.textContent);
      const numbers = texts.map((text) => Number(text.replace(/[^\d.-]/g, "")));
      tips.push({ heading: surface.querySelector(".tip b")?.textContent, numbers });
    }
    return tips;
  }, keys);
}

const readAll = (p: Person, marks: number) => read(p, ["Home", ...range(marks - 1).map(() => "ArrowRight")]);

/** Measures the bars against the labelled ticks of their axis, as a reader would. */
async function measureBars(p: Person, axis: "x" | "y") {
  const boxes = (selector: string) =>
    p.page
      .locator(`.picture ${selector}`)
      .evaluateAll((all) => all.map((e) => ({ ...e.getBoundingClientRect().toJSON(), text: e.textContent })));
  const ticks = await boxes(`[data-mark="${axis}-axis tick label"] text`);
  const middle = (i: number) => (axis === "x" ? ticks.at(i).x + ticks.at(i).width / 2 : ticks.at(i).y);
  equal(numberIn(ticks[0].text), 0);
  const perPixel = numberIn(ticks.at(-1).text) / Math.abs(middle(-1) - middle(0));
  return (await boxes('[data-mark="rect"] rect')).map(
    ({ width, height }) => perPixel * (axis === "x" ? width : height),
  );
}

function near(actual: number[], expected: number[]) {
  equal(actual.length, expected.length);
  actual.forEach((n, i) => ok(Math.abs(n - expected[i]) < Math.max(...expected) / 100, `${n} is not ${expected[i]}`));
}

async function save(p: Person, button: string) {
  const [download] = await Promise.all([p.page.waitForEvent("download"), p.click(button)]);
  return { name: download.suggestedFilename(), bytes: readFileSync(await download.path()) };
}

story("bars and lines draw the numbers of SQL, in the order of time and with its gaps", "root", async (p) => {
  await api("PUT", "/tables/panel/load?source=Hillside&period=2025-01", resultsFile());
  await api("POST", "/users", { name: "charter", roles: ["analyst"], password: PASSWORD });

  const shares =
    "SELECT hospital, YEAR(taken) AS year, AVG(value > 6.5) AS share FROM panel WHERE hospital < 'H003' " +
    "GROUP BY 1, 2 ORDER BY 1, 2";
  await show(p, shares, { chart: "bar", x: "0", z: "1", format: "percent" });
  const percents = (await numbersOf(shares)).map(([, , share]) => 100 * share);
  near(await measureBars(p, "x"), percents);
  await p.inspect("grouped-bars");

  const counts = `SELECT ${MONTH} AS month, hospital, COUNT(*) AS n FROM panel WHERE hospital < 'H002' GROUP BY 1, 2`;
  await show(p, `${counts} ORDER BY 1 DESC`);
  const tips = await readAll(p, 35 + 33);
  deepEqual(
    tips.map(({ numbers }) => numbers[0]),
    (await numbersOf(`${counts} ORDER BY 2, 1`)).map(([, , n]) => n),
  );
  deepEqual(
    [0, 34, 39, 40].map((i) => tips[i].heading),
    ["Feb 2023 · H000", "Dec 2025 · H000", "May 2023 · H001", "Sep 2023 · H001"],
  );
  const paths = await p.page
    .locator('[data-mark="line"] path')
    .evaluateAll((all) => all.map((path) => path.getAttribute("d")!));
  deepEqual(
    paths.map((path) => path.match(/M/g)!.length),
    [1, 2],
  );

  await p.choose("Chart type", "Stacked bars");
  await p.page.locator('[data-mark="rect"]').waitFor();
  near(
    await measureBars(p, "y"),
    range(68).map(() => 3),
  );
});

story("bins, quartiles and totals come from all rows", "charter", async (p) => {
  await show(p, "SELECT value FROM panel; -- all of them");
  await p.see(`Without a value: ${await scalar("SELECT COUNT(*) FROM panel WHERE value IS NULL")} rows`);
  const bins = await readAll(p, await p.page.locator('[data-mark="rect"] rect').count());
  const conditions = bins.map(({ heading }) => {
    const [from, to = "1e9"] = heading!.match(/[\d.]+/g)!;
    return `SUM(value >= ${from} AND value < ${to})`;
  });
  const [counted] = await numbersOf(`SELECT COUNT(value), ${conditions} FROM panel`);
  deepEqual(
    [bins.reduce((sum, { numbers }) => sum + numbers[0], 0), ...bins.map(({ numbers }) => numbers[0])],
    counted,
  );
  ok(bins.length > 10, "the outliers leave room for the other values");
  match(bins.at(-1)!.heading!, /or more$/);
  await p.inspect("histogram");

  const figures = `${[5, 25, 50, 75, 95].map((n) => `PERCENTILE_CONT(value, ${n / 100}) AS p${n}`)}`;
  const expected = await numbersOf(
    `SELECT ${figures}, MIN(value), MAX(value), COUNT(value) FROM panel GROUP BY ${MONTH} ORDER BY ${MONTH}`,
  );
  await show(p, "SELECT taken, value FROM panel", { chart: "band", ref: "4,5.6" });
  deepEqual(
    (await readAll(p, 36)).map(({ numbers }) => numbers),
    expected,
  );
  await p.inspect("bands");

  await show(p, `SELECT ${MONTH} AS month, ${figures} FROM panel GROUP BY 1`, { chart: "box" });
  deepEqual(
    (await readAll(p, 36)).map(({ numbers }) => numbers),
    expected.map((row) => row.slice(0, 5)),
  );

  await show(p, "SELECT unit, taken, value FROM panel", { chart: "pivot", combine: "avg", per: "year" });
  const cells = await p.page.locator(".pivot td").evaluateAll((all: HTMLElement[]) => all.map((cell) => cell.title));
  const cube = await numbersOf(
    "SELECT AVG(value) FROM (SELECT unit, YEAR(taken) AS y, value FROM panel) p GROUP BY CUBE (unit, y) " +
      "ORDER BY unit NULLS LAST, y NULLS LAST",
  );
  deepEqual(cells.map(numberIn), cube.flat());
  await p.inspect("pivot");
});

story("a heat map holds 200 hospitals by 36 months", "charter", async (p) => {
  await show(p, `SELECT hospital, ${MONTH} AS month, MAX(value) AS highest FROM panel GROUP BY 1, 2`);
  equal(await p.page.locator('[data-mark="rect"] rect').count(), 200 * 36 - 4);
  equal(await p.page.locator('[data-mark="dot"] circle').count(), 4);
  ok((await p.page.locator('[data-mark="legend"] rect').count()) >= 4, "the outliers leave colours for the rest");

  await p.page.locator(".surface").focus();
  for (const key of ["End", "ArrowUp", "ArrowLeft"]) await p.page.keyboard.press(key);
  const highest = await scalar(`SELECT MAX(value) FROM panel WHERE hospital = 'H198' AND ${MONTH} = '2025-11'`);
  await p.page.locator(".surface [aria-live]").getByText(`H198 · Nov 2025, Highest: ${highest}`).waitFor();
});

story("a point of a line and a cell of a pivot table are chosen by keyboard", "charter", async (p) => {
  const question = JSON.stringify({ groups: [{ column: "unit" }, { column: "taken", by: "year" }] });
  async function choose(chart: string, start: string, keys: string[], heading: string) {
    await p.open(`ask?${new URLSearchParams({ table: "panel", q: question, chart })}`);
    await p.page.locator(start).first().focus();
    for (const key of [...keys, "Enter"]) await p.page.keyboard.press(key);
    await p.page.getByRole("dialog", { name: heading }).waitFor();
    await p.page.keyboard.press("Escape");
    await p.closed();
  }
  await choose("line", ".surface", ["Home", "ArrowRight", "ArrowDown"], "mmol/mol · 2024");
  await choose("pivot", ".pivot button", ["ArrowDown", "ArrowRight", "ArrowRight"], "mmol/mol · 2025");
});

story("a hospital's histogram counts only its own rows", null, async (p) => {
  await api(
    "PUT",
    "/tables/panel/load?source=Seaside&period=2025-01",
    "hospital,taken,test,value,unit\nH500,2025-01-05,HbA1c,5.0,%\nH500,2025-01-06,HbA1c,5.0,%\n",
  );
  await api("POST", "/users", {
    name: "seaside",
    roles: ["hospital"],
    attributes: { source: "Seaside" },
    password: PASSWORD,
  });
  await p.visit();
  await p.signIn("seaside");
  await show(p, "SELECT value FROM panel");
  deepEqual(
    await read(p, ["Home", "End"]),
    range(2).map(() => ({ heading: "5 to under 6", numbers: [2] })),
  );
});

story("exports carry title, legend and warnings, and markup stays text in them", "charter", async (p) => {
  await api("PUT", "/tables/panel/measure", { test: "test", value: "value", unit: "unit" });
  await show(
    p,
    `SELECT ${MONTH} AS month, CONCAT('${MARKUP}', CHAR(1 USING utf8mb4), hospital) AS \`${MARKUP}z\`, ` +
      "AVG(value) AS mean /* assay_accept=mixed-units */ FROM panel WHERE hospital < 'H003' GROUP BY 1, 2",
  );
  const warning = await p.page.locator(".notice.warn p").first().innerText();
  match(warning, /unit/);

  await p.unfold("Titles, unit and scale");
  for (const label of [
    "Unit of the values",
    "Title of the values",
    "Title of the groups",
    "Group to highlight",
    "Reference, such as 7 or 4, 5.6",
  ]) {
    await p.field(label).fill(label.startsWith("Title") ? `${MARKUP}</text>` : MARKUP);
    await p.page.keyboard.press("Enter");
  }
  await eventually("the settings", async () => p.page.url().includes("ref="));
  await p.inspect("chart-settings");

  const svg = await save(p, "Export SVG");
  match(svg.name, /^img-src-x-text-by-.*\.svg$/);
  const source = String(svg.bytes);
  ok(!/<img|<style|<script|href|light-dark|var\(|\x01/.test(source), "the file is plain and needs nothing else");

  // A blank page has no policy, so it can open the files as any viewer would.
  const png = await save(p, "Export PNG");
  await p.page.goto("about:blank");
  const seen = await p.page.evaluate(
    async ([source, png]) => {
      const parsed = new DOMParser().parseFromString(source, "image/svg+xml");
      const { width, height } = (parsed.documentElement as unknown as SVGSVGElement).viewBox.baseVal;
      async function pixels(src: string) {
        const image = Object.assign(new Image(), { src });
        await image.decode();
        const pen = new OffscreenCanvas(2 * width, 2 * height).getContext("2d")!;
        pen.drawImage(image, 0, 0, 2 * width, 2 * height);
        return pen.getImageData(0, 0, 2 * width, 2 * height).data;
      }
      const a = await pixels(`data:image/svg+xml,${encodeURIComponent(source)}`);
      const b = await pixels(`data:image/png;base64,${png}`);
      return {
        text: [...parsed.querySelectorAll("text")].map((text) => text.textContent).join(" "),
        inked: a.filter((n) => n < 128).length,
        differing: a.filter((n, i) => Math.abs(n - b[i]) > 160).length,
      };
    },
    [source, png.bytes.toString("base64")],
  );
  for (const text of [`${MARKUP}</text> by`, `${MARKUP}z:`, `${MARKUP} H002`, warning, "Data as of"])
    ok(seen.text.includes(text), text);
  ok(seen.inked > 10_000 && seen.differing < seen.inked / 4, `the PNG differs in ${seen.differing} of ${seen.inked}`);
  await api("DELETE", "/tables/panel/measure");
});

story("a limit shows with its sign, and a mean asks how it counts", "charter", async (p) => {
  await api("PUT", "/tables/lows/load?source=Hillside&period=2025-01", "ward,crp\nA,<4\nA,10\nB,7\n");
  await api("POST", "/sql", "GRANT SELECT ON lows TO charter");
  await p.page.reload();
  await show(p, "SELECT ward, crp FROM lows ORDER BY crp", { tab: "table" });
  deepEqual(await p.page.locator(".grid tbody td:nth-child(3)").allInnerTexts(), ["<4", "7", "10"]);
  await show(p, "SELECT ward, crp FROM lows", { chart: "box", x: "0", y: "1" });

  const q = JSON.stringify({ measures: [{ fn: "avg", column: "crp" }] });
  await p.open(`ask?${new URLSearchParams({ table: "lows", q, tab: "table" })}`);
  await p.see("crp has 1 reported limit");
  await p.photograph("limit-refused");
  await p.click("Count them at half the limit");
  await p.see(/6\.33/);
  await p.see(/limits at half/);
  await p.photograph("limit-chosen");
  await api("POST", "/sql", "DROP TABLE lows");
});

story("headings sort the whole result, and downloads follow", "charter", async (p) => {
  const column = (i: number) => p.page.locator(`.grid tbody td:nth-child(${i + 2})`).allInnerTexts();
  async function sortBy(name: string, direction: string) {
    await p.page.getByTitle(`Sort by ${name}`).press("Enter");
    await p.page.locator(`th[aria-sort=${direction}]`).waitFor();
  }

  await show(p, "SELECT hospital, value FROM panel;", { tab: "table" });
  await sortBy("value", "ascending");
  await sortBy("value", "descending");
  const highest = await numbersOf("SELECT value FROM panel ORDER BY 1 DESC NULLS LAST LIMIT 15");
  deepEqual((await column(1)).map(Number), highest.flat());
  await p.field("Result rows").press("End");
  await eventually("NULL to come last", async () => (await column(1)).at(-1) === "NULL");
  equal((await save(p, "Download Excel")).name, "panel-hospital-value.xlsx");

  const small = "-- Totals by hospital\nSELECT hospital, SUM(value) AS total FROM panel GROUP BY 1";
  await show(p, small, { tab: "table" });
  await sortBy("total", "ascending");
  const totals = (await numbersOf(`${small} ORDER BY 2`)).map(([, total]) => total);
  deepEqual((await column(1)).map(Number), totals.slice(0, 15));
  await p.click("Other formats");
  const csv = await save(p, "CSV");
  equal(csv.name, "totals-by-hospital.csv");
  deepEqual(
    String(csv.bytes)
      .trim()
      .split("\n")
      .slice(1)
      .map((line) => Number(line.split(",")[1])),
    totals,
  );
});

story("the column summary shows top values and distributions", "charter", async (p) => {
  await show(p, "SELECT unit, value, taken FROM panel", { tab: "summary" });
  const top = await p.page.locator(".top-values").first().locator("td:not(.muted)").allInnerTexts();
  deepEqual(top.map(numberIn), (await numbersOf("SELECT COUNT(*) FROM panel GROUP BY unit ORDER BY 1 DESC")).flat());

  await p.page.getByLabel(/^Distribution of taken/).press("End");
  const last = await scalar(`SELECT COUNT(*) FROM panel WHERE ${MONTH} = '2025-12'`);
  await p.see(`Dec 2025, Rows: ${last}`);
  await p.page.getByLabel(/^Distribution of value/).press("End");
  await p.see(`or more, Rows: ${await scalar("SELECT COUNT(*) FROM panel WHERE value > 100")}`);
  await p.inspect("profiles");
  await api("POST", "/sql", "DROP TABLE panel");
});

story("odd results are drawn or refused in words", null, async (p) => {
  const options = { entryPoints: ["test/e2e/oddcharts.ts"], bundle: true, write: false, globalName: "odd" };
  const [script] = buildSync(options).outputFiles!;
  await p.page.goto("about:blank");
  deepEqual(await p.page.evaluate(`${script.text}; odd.faultsOf(200)`), []);
});
