import { deepEqual, doesNotMatch, equal, ok } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import {
  fixesColumn,
  holdsPassword,
  indexAtByte,
  isQuery,
  parameterNames,
  reachesLimit,
  sourcesNamedIn,
} from "../src/api/statement";
import { shortLabel } from "../src/charts/labels";
import { absentFrom, monthsBetween, unfinishedIn } from "../src/charts/unfinished";
import { reasonInWords, remarksOf } from "../src/deliveries/words";
import { formatDuration, formatFigure } from "../src/lib/format";
import { splitAddresses } from "../src/lib/lists";
import { plainAdvice, plainMessage } from "../src/lib/messages";
import { cellText } from "../src/lib/values";
import { localTime, startOfDay } from "../src/lib/zone";
import "./ask";
import "./research";
import "./editor";
import "./charts";
import "./erasures";
import "./search";

test("values keep every digit", () => {
  equal(cellText(-50n, "DECIMAL(9,3)"), "-0.050");
  equal(cellText(10n ** 38n - 1n, "DECIMAL(38,0)"), "9".repeat(38));
  equal(cellText(-1n, "TIMESTAMP"), "1969-12-31 23:59:59.999999");
  equal(cellText(253402300799999999n, "TIMESTAMP"), "9999-12-31 23:59:59.999999");
  equal(cellText(-360061000000n, "TIME"), "-100:01:01");
});

test("every form of LIMIT is noticed", () => {
  for (const limit of ["7;", "7 OFFSET 2", "2, 7", ":n", "7 -- note"]) {
    const statement = { sql: `SELECT a FROM t LIMIT ${limit}`, params: { n: "7" } };
    ok(reachesLimit(statement, 7) && !reachesLimit(statement, 2), limit);
  }
});

test("the editor looks past strings and comments", () => {
  deepEqual(parameterNames("SELECT :a, ':b?', x::DATE, ?, :a /* :c */, ? -- :d"), ["a", "1", "2"]);
  ok(isQuery("-- note\n(select 1)") && !isQuery("/* SELECT */ DELETE FROM t"));
  ok(holdsPassword("create user a identified by 'x"));
  equal(indexAtByte("é😀x", 6), 3);
});

test("a figure says when it is rounded", () => {
  for (const [exact, shown] of [
    ["103814.199712", "≈\u00a0103,814.2"],
    ["9007199254740993", "9,007,199,254,740,993"],
    ["5.40", "5.40"],
    ["-1.94203018446", "≈\u00a0-1.942"],
    ["0.000012345678", "≈\u00a00.00001235"],
    ["2.50000000", "2.5"],
    ["1e-7", "1e-7"],
  ])
    equal(formatFigure(exact), shown);
});

test("a percentage has three digits at a glance, also the whole and a fall", () => {
  const shown = ["100.0000", "33.3333", "-12.5000"].map((cell) => shortLabel(cell, { percent: false, unit: "%" }));
  deepEqual(shown, ["100", "33.3", "-12.5"]);
});

test("an age is never zero, and changes its unit at two", () => {
  const shown = [0.2, 119.9, 120, 7200, 200_000].map(formatDuration);
  deepEqual(shown, ["1 second", "119 seconds", "2 minutes", "2 hours", "2 days"]);
});

test("every reason for a reject reads without jargon", () => {
  const source = readFileSync("../../ingest/convert/reason.go", "utf8").replace(/" \+\s+"/g, "");
  const reasons = [...source.matchAll(/^\t\w+: +"(.+)",$/gm)].map(([, reason]) => reason);
  ok(reasons.length > 20);
  for (const reason of reasons)
    doesNotMatch(reasonInWords(`the cell ${reason} (DECIMAL(18,2))`), /=|__|VARCHAR|DOUBLE|DECIMAL|NUL|YYYY|type/);
});

test("a missing column is reported once", () => {
  const warnings = [
    "the file is not UTF-8 and was read as Windows-1252; declare encoding= to be sure",
    'the file has no column "unit": it is NULL in every row',
    'column "unit" is NULL in 100.0 % of the rows, 0.0 % before (compared with period 2025-01)',
  ];
  equal(remarksOf({ warnings, period: "2025-02" }).warnings.length, 2);
});

test("a period is unfinished if it lacks a month, a file or its end", () => {
  const quarters = ["2025-Q1", "2025-Q2", "2025-Q3", "2025-Q4"];
  const marked = (last: string, gaps: string[], window = "", now = "2026-02-15", cells = quarters) =>
    unfinishedIn(
      cells,
      "period",
      { months: monthsBetween("2025-01", last), sources: [{ source: "A", loaded: [], gaps }] },
      [window],
      Date.parse(now),
    );
  deepEqual(marked("2025-12", []), []);
  deepEqual(marked("2025-11", ["2025-05"]), ["2025-Q2", "2025-Q4"]);
  deepEqual(marked("2025-12", [], "-12..0"), ["2025-Q1"]);
  deepEqual(marked("2025-12", [], "2025-04..2025-09-30"), []);
  deepEqual(marked("2025-12", [], "..2025-08"), ["2025-Q3"]);
  deepEqual(marked("2025-12", [], "", "2025-12-20"), ["2025-Q4"]);
  deepEqual(marked("2025-11", [], "", "2026-02-15", ["1950", "1960", "2025"]), []);
});

test("a month without any row is marked, unless its files are there", () => {
  const absent = (loaded: string[], gaps: string[], window = "") =>
    absentFrom(
      ["2025-02", "2025-04"],
      "month",
      { months: loaded, sources: [{ source: "A", loaded, gaps }] },
      [window],
      0,
    );
  deepEqual(absent(monthsBetween("2025-01", "2025-06"), ["2025-05"]), []);
  deepEqual(absent([], []), ["2025-03-01"]);
  const owed = ["2025-01", "2025-03", "2025-05", "2025-08"];
  deepEqual(absent(["2025-02", "2025-04"], owed), ["2025-01-01", "2025-03-01", "2025-05-01"]);
  deepEqual(absent(["2025-02", "2025-04"], owed, "2025-02..2025-04"), ["2025-03-01"]);
});

test("a time is shown by the clocks of its zone", () => {
  equal(localTime("2025-02-28 15:00:00.000001", "Asia/Tokyo"), "2025-03-01 00:00:00.000001");
  equal(localTime("2025-03-30 01:00:00", "Europe/Vienna"), "2025-03-30 03:00:00");
});

test("the hospitals that a statement names are found, and no other text", () => {
  deepEqual(sourcesNamedIn("l.`_source` = 'H1' AND patient = 'P1' OR _source in ('H2', 'Guy''s')"), [
    "H1",
    "H2",
    "Guy's",
  ]);
  deepEqual(sourcesNamedIn("_source NOT IN ('H1') AND _source != 'H2' AND my_source = 'x' -- _source = 'H3'"), []);
});

test("a card's own choice of a column is noticed", () => {
  for (const where of ["`test` = 'K'", "l.test IN (7, 8)", "'K' = l.test", "LOWER(test) LIKE 'k%'"])
    ok(fixesColumn(where, "test"), where);
  for (const where of ["a.test = b.test", "latest = 1", "note = 'test = 1'", "test <> 'K'"])
    ok(!fixesColumn(where, "test"), where);
});

test("a day begins at its own midnight when the clocks change", () => {
  equal(new Date(startOfDay("2025-03-30", "Europe/Vienna")).toJSON(), "2025-03-29T23:00:00.000Z");
  equal(new Date(startOfDay("2025-03-30", "Europe/Vienna", 1)).toJSON(), "2025-03-30T22:00:00.000Z");
});

test("no error of the manual reaches a form with a flag, a command or a route", () => {
  const remedies = [...readFileSync("../../docs/errors.md", "utf8").matchAll(/^\| `[a-z-]+` \|.*\| ([^|]*) \|$/gm)];
  ok(remedies.length > 200);
  for (const advice of remedies.flatMap(([, cell]) => cell.split("<br>"))) {
    ok(!/\s--[a-z]|\bassay [a-z]|\/v1\/|\b[a-z_]+=/.test(plainAdvice(advice).replace(/"[^"]*"/g, "")), advice);
  }
  equal(
    plainAdvice("choose another unit, or run assay measure map; ask a steward"),
    "choose another unit; ask a steward",
  );
  equal(
    plainMessage('"a=1" is odd; a reason may have 500 bytes; use force=1'),
    '"a=1" is odd; a reason may have 500 characters',
  );
});

test("addresses may be separated as a mail program does", () => {
  deepEqual(splitAddresses("a@x.org; b@x.org;c@x.org, https://x.org/a;b"), [
    "a@x.org",
    "b@x.org",
    "c@x.org",
    "https://x.org/a;b",
  ]);
});
