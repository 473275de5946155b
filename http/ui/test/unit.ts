import { deepEqual, equal, match, ok } from "node:assert/strict";
import { test } from "node:test";
import { narrowTo, type Question, toSQL } from "../src/ask/question";
import { binsOf } from "../src/charts/bins";
import { range } from "../src/lib/lists";
import { cellText } from "../src/lib/values";
import { holdsPassword, indexAtByte, isQuery, parameterNames, reachesLimit } from "../src/sql/text";

test("values keep every digit", () => {
  equal(cellText(-50n, "DECIMAL(9,3)"), "-0.050");
  equal(cellText(10n ** 38n - 1n, "DECIMAL(38,0)"), "9".repeat(38));
  equal(cellText(-1n, "TIMESTAMP"), "1969-12-31 23:59:59.999999");
  equal(cellText(253402300799999999n, "TIMESTAMP"), "9999-12-31 23:59:59.999999");
  equal(cellText(-360061000000n, "TIME"), "-100:01:01");
});

test("a histogram counts each value in the bin that its label names", () => {
  for (const values of [
    range(30).map((i) => i / 10),
    range(999).map((i) => (i - 500) / 100),
    [0],
    [5.4],
    [9e18],
    [-1e300, 1e300],
  ]) {
    const bins = binsOf(values);
    ok(bins.length <= 32);
    equal(
      bins.reduce((sum, bin) => sum + bin.count, 0),
      values.length,
    );
    for (const { from, to, count } of bins) equal(count, values.filter((v) => v >= from && v < to).length);
  }
});

test("a question quotes names and values, and narrows to NULL", () => {
  const table = { name: "t", columns: [{ name: "a`b", type: "VARCHAR" }] };
  const question: Question = { filters: [], measures: [], groups: [{ column: "a`b" }] };
  const where = (value: string | null) => toSQL(narrowTo(question, [value]), table).split("\n")[2];
  equal(where("O'Neil\\"), "WHERE `a``b` = 'O''Neil\\\\'");
  match(where("007"), /= '007'$/);
  match(where(""), /= ''$/);
  match(where(null), /IS NULL$/);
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
