import { deepEqual, equal, ok } from "node:assert/strict";
import { test } from "node:test";
import type { Rows } from "../src/api/arrow";
import { asSubquery } from "../src/api/statement";
import { continuousAxis, stretches } from "../src/charts/axis";
import { binsFor, edgeOf, intervalOf, type Spread } from "../src/charts/bins";
import { dataOf } from "../src/charts/data";
import { exactLabel } from "../src/charts/labels";
import { marksPerSlot, type Scene, sceneOf } from "../src/charts/scene";
import { type ChartSpec, chartSpec, layoutOf, withKind } from "../src/charts/spec";
import { fileName } from "../src/lib/format";
import { range } from "../src/lib/lists";
import { type Cell, compareCells } from "../src/lib/values";

/** Columns whose name ends in # hold numbers. */
const result = (names: string, ...rows: (Cell | number)[][]): Rows => ({
  columns: names
    .split(" ")
    .map((name) => ({ name: name.replace("#", ""), type: name.endsWith("#") ? "DOUBLE" : "VARCHAR" })),
  rows: rows.map((row) => row.map((cell) => (cell === null ? null : String(cell)))),
});
const sceneFor = (rows: Rows, spec: ChartSpec = {}) => sceneOf(dataOf(rows, layoutOf(rows, spec))) as Scene;
const timeAxis = (name: string, cells: string[]) => continuousAxis(cells, { name, type: "VARCHAR" })!;

test("a chart suits its result", () => {
  const hospitals = range(40).map((i) => [`H${i}`, `2025-0${1 + (i % 2)}`, i]);
  for (const [rows, expected] of [
    [result("n# share#", [1, 2]), "number 0,1"],
    [result("value#", [1], [2]), "histogram 0"],
    [result("a# b#", [1, 2], [3, 4]), "scatter 1"],
    [result("test n# avg#", ["a", 1, 2], ["b", 3, 4]), "bar 1,2"],
    [result("year# n#", [2024, 1], [2025, 2]), "line 1"],
    [result("hospital month n#", ...hospitals.slice(0, 4)), "line 2"],
    [result("hospital month n#", ...hospitals), "heat 2"],
    [result("hospital n# q3# median# q1#", ["a", 9, 3, 2, 1]), "box 4,3,2"],
    [result("month p5_v# p25_v# median_v# p75_v# p95_v#", ["2025-01", 1, 2, 3, 4, 5]), "band 1,2,3,4,5"],
    [result("patient_id# test taken value#", [7, "a", "2025-01-02", 1]), "histogram 3"],
  ] as const) {
    const { chart, y } = chartSpec(rows, {});
    equal(`${chart} ${y}`, expected);
  }
});

test("marks stand side by side only if two of them share a slot", () => {
  const spec = { chart: "box", x: "hospital", y: "q1,median,q3", z: "unit" };
  const boxes = (...rows: string[][]) =>
    sceneFor(result("hospital unit q1# median# q3#", ...rows.map((row) => [...row, 1, 2, 3])), spec);
  const apart = boxes(["a", "mg/dL"], ["b", "mmol/L"], ["c", "mmol/L"]);
  deepEqual([apart.series.length, marksPerSlot(apart)], [2, 1]);
  equal(marksPerSlot(boxes(["a", "mg/dL"], ["a", "mmol/L"], ["c", "mmol/L"])), 2);
});

test("a spec names columns by position, as saved charts do, or by name", () => {
  const rows = result("hospital month n# share#", ["a", "2025-01", 1, 0.5]);
  const { kind, x, ys, z } = layoutOf(rows, { chart: "heat", x: "1", y: "3", z: "0" });
  deepEqual([kind, x, ys, z], ["heat", 1, [3], 0]);
  deepEqual(layoutOf(rows, { y: "share, n" }).ys, [3, 2]);
  deepEqual(layoutOf(rows, { chart: "pie", x: "9", y: "gone" }).ys, layoutOf(rows, {}).ys);

  const two = layoutOf(rows, { chart: "line", y: "3,2", format: "percent," });
  deepEqual(withKind(rows, two, "heat"), { chart: "heat", y: "3", format: "percent", unit: undefined });
});

test("periods are named for what they are, in any spelling", () => {
  for (const [name, cells, first] of [
    ["m", ["2026-03", "2026-04"], "Mar 2026"],
    ["m", ["2026-03-01", "2026-04-01"], "Mar 2026"],
    ["q", ["2026-04-01 00:00:00", "2026-07-01 00:00:00"], "Q2 2026"],
    ["q", ["2025-Q4", "2026-Q1"], "Q4 2025"],
    ["q", ["Q4 2025", "Q1 2026"], "Q4 2025"],
    ["y", ["2025-01-01", "2026-01-01"], "2025"],
    ["week", ["2026-W53", "2027-W01"], "2026-W53"],
    ["d", ["2026-02-28", "2026-03-01"], "2026-02-28"],
  ] as const) {
    const axis = timeAxis(name, [...cells]);
    equal(axis.label(cells[0]), first);
    equal(Math.round(1e6 * (axis.place(cells[1]) - axis.place(cells[0]))), 1e6, first);
  }
  const narrow = timeAxis("m", ["2023-02", "2025-12"]).ticks(140);
  deepEqual(
    narrow.map(({ label }) => label),
    ["Jan 2024", "Jan 2025"],
  );
  equal(continuousAxis(["2345", "2346"], { name: "code", type: "VARCHAR" }), undefined);
});

test("a line breaks at a missing period, but not between irregular visits", () => {
  const lengths = (...cells: string[]) => {
    const axis = timeAxis("t", cells);
    const series = cells.map((cell) => ({ at: axis.place(cell) }));
    return stretches(series, axis, () => true).map((run) => run.length);
  };
  deepEqual(lengths("2025-09", "2025-01", "2025-02"), [2, 1]);
  deepEqual(lengths("2025-01-02", "2025-01-03", "2025-01-04", "2025-01-09"), [3, 1]);
  deepEqual(lengths("2025-01-02", "2025-01-05", "2025-03-04", "2025-08-09"), [4]);
});

test("a heat map orders its months even if the first hospital lacks one", () => {
  const { across, panels } = sceneFor(result("h month n#", ["A", "2026-02", 1], ["B", "2026-01", 2]), {
    chart: "heat",
  });
  deepEqual(
    panels[0].points.map(({ series }) => series - across!.low),
    [1, 0],
  );
});

test("counts start at zero, and a measure that would vanish gets its own axis", () => {
  const rows = result("month n# mean#", ["2025-01", 9000, 5.4], ["2025-02", 9100, 5.6]);
  deepEqual(
    sceneFor(rows).panels.map(({ range }) => range),
    [
      [0, 9100],
      [5.4, 5.6],
    ],
  );
  equal(sceneFor(rows, { panels: "same" }).panels.length, 1);
  deepEqual(sceneFor(rows, { y: "2", ref: "4-6" }).panels[0].range, [4, 6]);
});

test("no mark hides another, and what is left out is said", () => {
  const twice = result("month n#", ["2025-01", 1], ["2025-01", 2], [null, 3]);
  ok(String(sceneFor(twice, { chart: "line" })).includes("same spot"));
  equal(sceneFor(twice, { chart: "bar" }).axis.high, 2);
  deepEqual(sceneFor({ ...twice, rows: twice.rows.slice(1) }).caveats, [
    "Not drawn for lack of a number or date: 1 row of the table.",
  ]);
  ok(sceneFor(result("h n#", ...range(300).map((i) => [`H${i}`, i]))).caveats[0].includes("first 250 of 300"));
});

test("each value lies in the bin that its edges name, and outliers do not squeeze the rest", () => {
  for (const values of [
    range(30).map((i) => i / 10),
    range(999).map((i) => (i - 500) / 100),
    [0],
    [5.4],
    [9e18],
    [-1e300, 1e300],
  ]) {
    const [low, high] = [values[0], values.at(-1)!];
    const bins = binsFor([low, low, high, high], 30);
    ok(bins.last - bins.first < 32 && !bins.below && !bins.above);
    for (const value of values) {
      const bin = intervalOf(bins, value);
      ok(bin >= bins.first && bin <= bins.last && edgeOf(bins, bin) <= value && value < edgeOf(bins, bin + 1));
    }
  }
  const cut = binsFor([3.5, 4, 12, 99_999] as Spread, 50);
  deepEqual([edgeOf(cut, cut.first), edgeOf(cut, cut.last), cut.below, cut.above], [3.4, 12, false, true]);
});

test("exact values keep their digits, in tooltips and when sorted", () => {
  equal(exactLabel("-12345678901234567890.10", { percent: false, unit: "g" }), "-12,345,678,901,234,567,890.10 g");
  equal(exactLabel("0.0700", { percent: true, unit: "" }), "7%");
  ok(compareCells("9007199254740993", "9007199254740992", "BIGINT") > 0);
  ok(compareCells("-0.50", "-0.05", "DECIMAL(9,2)") < 0 && compareCells("1e-7", "0.1", "DOUBLE") < 0);
  ok(compareCells("99:00:00", "100:00:00", "TIME") < 0);
});

test("a statement becomes a subquery, and a title a file name", () => {
  equal(asSubquery("SELECT ';' -- a;\n; -- end"), "(\nSELECT ';' -- a;\n\n)");
  equal(fileName("Share of HbA1c > 6.5, by month."), "share-of-hba1c-6.5-by-month");
  equal(fileName("../Größe"), "größe");
  equal(fileName("?"), "result");
});
