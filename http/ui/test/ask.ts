import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import { test } from "node:test";
import { groupedPart, readStored, storedSQL, withGrouped } from "../src/api/statement";
import { parseCuts } from "../src/ask/formula";
import { outputsOf, toSQL } from "../src/ask/query";
import {
  COMPARISONS,
  countRows,
  type Filter,
  filterFor,
  type Measure,
  type Question,
  readQuestion,
  type Relation,
  roundWidth,
  type Scope,
} from "../src/ask/question";
import { requestOf } from "../src/ask/request";
import { suggestChart } from "../src/ask/suggest";
import { outputLabel, titleOf } from "../src/ask/words";
import { range } from "../src/lib/lists";
import { alertRequest, convertsTwice, needsUnit, scheduledSQL } from "../src/ask/alert";
import { readNumber } from "../src/lib/numbers";
import { columnsOf as fileColumns } from "../src/results/layout";
import { tokenize } from "../src/sql/script";
import { AWKWARD, randomFrom } from "./random";

const columnsOf = (types: Record<string, string>) => Object.entries(types).map(([name, type]) => ({ name, type }));
const plain: Relation = {
  name: "labs",
  columns: columnsOf({ test: "VARCHAR", taken: "TIMESTAMP", value: "DOUBLE", unit: "VARCHAR", high: "DOUBLE" }),
};
const measured = { ...plain, measure: { test: "test", value: "value", unit: "unit", ref_high: "high" } };
const scopeOf = (table: Relation): Scope => ({ table, others: [], names: [] });
const question = (parts: Partial<Question>): Question => ({ filters: [], measures: [countRows], groups: [], ...parts });
const flat = (sql: string) => sql.replace(/\s+/g, " ");

test("a link of the last release asks what it did", () => {
  const link = `{"filters":[{"column":"taken","op":"max","value":"2025-01-31"},{"column":"test","op":"not","value":"K"},
    {"column":"taken","by":"year","op":"is","value":"2025"},{"column":"value","op":"above"}],
    "measures":[{"fn":"count","column":""},{"fn":"median","column":"value"}],
    "groups":[{"column":"_source"},{"column":"taken","by":"month"},{"column":"value"}],
    "sort":"median_value","descending":true,"limit":5}`;
  equal(
    flat(toSQL(readQuestion(link)!, scopeOf(plain))),
    "SELECT `_source`, DATE_FORMAT(`taken`, '%Y-%m') AS `taken_month`, `value`, COUNT(*) AS `row_count`, " +
      "MEDIAN(`value`) AS `median_value` FROM `labs` WHERE DATE(`taken`) <= '2025-01-31' " +
      "AND `test` IS DISTINCT FROM 'K' AND DATE_FORMAT(`taken`, '%Y') = '2025' " +
      "GROUP BY 1, 2, 3 ORDER BY `median_value` DESC LIMIT 5",
  );
});

test("a damaged link is refused, not asked in part", () => {
  for (const json of [
    '{"filters":[{"column":"a"',
    '{"filters":[{"column":"a","op":"constructor"}]}',
    '{"filters":[{"column":"a","op":"oneOf","values":[1]}]}',
    '{"filters":[{"column":"a","op":"last","last":{"count":"1 OR 1","step":"day"}}]}',
    '{"filters":[{"column":"a","op":"last","last":{"count":1,"step":"day) OR (1"}}]}',
    '{"groups":[{"column":"a","width":"1) FROM t --"}]}',
    '{"groups":[{"column":"a","width":"0"}]}',
    '{"measures":[{"fn":"percentile","column":"a","percent":"50"}]}',
    '{"measures":[{"fn":"share","column":"","where":[null]}]}',
  ])
    equal(readQuestion(json), null, json);
});

test("no name or value changes the shape of the SQL", () => {
  const { pick, several, below } = randomFrom(56);
  const awkward = () => several(5, () => pick(AWKWARD)).join("");

  function sqlWith(names: string[], values: string[], choice: number) {
    const [table, source, text, number, time, key, label] = names;
    const filters: Filter[] = [
      { column: text, op: COMPARISONS[choice], value: values[0] },
      { column: number, op: "above", value: values[1] },
      { column: number, op: COMPARISONS[choice], other: key },
      { column: text, op: "contains", value: values[2] },
      { column: `${text}_name`, op: choice % 2 ? "oneOf" : "noneOf", values },
      { column: time, op: "last", last: { count: 3, step: "week" } },
    ];
    const measures: Question["measures"] = [
      { fn: "share", column: "", where: filters },
      { fn: "spread", column: number },
    ];
    const groups: Question["groups"] = [
      { column: time, by: "quarter" },
      { column: number, width: "0.5" },
    ];
    return toSQL(question({ filters, measures, groups, sort: `${time}_quarter` }), {
      table: { name: table, columns: columnsOf({ [text]: "VARCHAR", [number]: "DOUBLE", [time]: "DATE" }) },
      others: [],
      names: [{ column: text, table: source, key, name: label }],
    });
  }
  const shapeOf = (sql: string) => tokenize(sql).map(({ kind, text }) => (/name|string/.test(kind) ? kind : text));
  const unquote = (text: string) => text.slice(1, -1).replace(text[0] === "`" ? /`(`)/g : /['\\](.)/gs, "$1");

  for (const round of range(300)) {
    const names = range(7).map((i) => awkward() + i);
    const values = range(3).map(awkward);
    const choice = below(COMPARISONS.length);
    const sql = sqlWith(names, values, choice);
    deepEqual(shapeOf(sql), shapeOf(sqlWith([..."abcdefg"], [..."xyz"], choice)), `round ${round}: ${sql}`);

    const quoted = tokenize(sql).flatMap(({ kind, text }) => (/name|string/.test(kind) ? [unquote(text)] : []));
    for (const text of [...names, ...values]) ok(quoted.includes(text), `round ${round} lost ${text}`);
  }
});

test("a question narrows to any value, and to NULL", () => {
  const where = (value: string | null) =>
    toSQL(question({ filters: [filterFor({ column: "test" }, value)] }), scopeOf(plain)).split("\n")[2];
  equal(where("O'Neil\\"), "WHERE `test` = 'O''Neil\\\\'");
  match(where("007"), /= '007'$/);
  match(where(""), /= ''$/);
  match(where(null), /IS NULL$/);
});

test("units are kept apart wherever results are calculated with", () => {
  const hasUnit = (parts: Partial<Question>, table: Relation = measured) =>
    outputsOf(question(parts), scopeOf(table)).some(({ role }) => role === "unit");
  const share = (filter: Filter): Partial<Question> => ({ measures: [{ fn: "share", column: "", where: [filter] }] });
  const average: Partial<Question> = { measures: [{ fn: "avg", column: "value" }] };

  ok(hasUnit(average) && hasUnit({ groups: [{ column: "value", width: "1" }] }));
  ok(hasUnit(share({ column: "value", op: "above", value: "7" })));
  ok(
    !hasUnit(share({ column: "value", op: "above", other: "high" })) &&
      !hasUnit(share({ column: "value", op: "high" })),
  );
  ok(!hasUnit({}) && !hasUnit(average, plain) && !hasUnit({ ...average, mixUnits: true }));
  ok(!hasUnit({ ...average, groups: [{ column: "unit" }] }));
});

test("the columns of a result have different names, which no stored column can capture", () => {
  const table = { ...measured, columns: [...plain.columns, { name: "ROWS_KNOWN", type: "INT" }] };
  const share = { fn: "share" as const, column: "", where: [{ column: "value", op: "outside" as const }] };
  const outputs = outputsOf(question({ measures: [countRows, countRows, share, share] }), scopeOf(table));
  const names = outputs.map(({ name }) => name);
  equal(new Set(names).size, 8);
  ok(!names.includes("rows_known"));
});

test("a question has a title, and its columns have headings", () => {
  const scope = scopeOf(measured);
  const asked = question({
    filters: [
      { column: "test", op: "oneOf", values: ["4548-4"], labels: ["HbA1c"] },
      { column: "taken", op: "last", last: { count: 24, step: "month" } },
      { column: "unit", op: "is" },
    ],
    measures: [{ fn: "share", column: "", where: [{ column: "value", op: "outside" }] }],
    groups: [{ column: "_source" }, { column: "taken", by: "quarter" }],
  });
  equal(titleOf(asked, scope), "HbA1c: share outside the reference range by hospital and quarter, last 24 months");
  const outputs = outputsOf(asked, scope);
  deepEqual(
    outputs.map((output) => outputLabel(scope, output, outputs)),
    [
      "Sending hospital",
      "taken (quarter)",
      "Share outside the reference range (%)",
      "Rows where known",
      "Rows where unknown",
    ],
  );
  doesNotMatch(toSQL(asked, scope), /20\d\d-/, "a relative date stays relative");
  equal(titleOf(question({ measures: [] }), scope), "Rows of labs");
});

test("each question suggests the chart that fits it", () => {
  const scope = scopeOf(measured);
  function suggestion(parts: Partial<Question>, ...rows: string[]) {
    const outputs = outputsOf(question(parts), scope);
    const columns = outputs.map((each) => ({
      name: each.name,
      type: "group" in each && !each.group.width ? "VARCHAR" : "DOUBLE",
    }));
    const {
      chart,
      x,
      y,
      z,
      facet,
      unit = "",
    } = suggestChart(outputs, scope, {}, { columns, rows: rows.map((row) => row.split(" ")) });
    return `${chart} x=${x} y=${y} z=${z} facet=${facet} ${unit}`.trim();
  }
  const [hospital, month] = [{ column: "_source" }, { column: "taken", by: "month" as const }];
  const share: Measure[] = [{ fn: "share", column: "", where: [{ column: "value", op: "outside" }] }];
  const spread: Measure[] = [{ fn: "spread", column: "value" }];
  const average: Measure[] = [{ fn: "avg", column: "value" }, countRows];

  equal(suggestion({ measures: share }, "5 9 1"), "number x=-1 y=0 z=-1 facet=-1 %");
  const overTime = { measures: share, groups: [hospital, month] };
  equal(suggestion(overTime, "A 2025-01 5 9 1", "A 2025-02 5 9 1"), "line x=1 y=2 z=0 facet=-1 %");
  equal(
    suggestion(overTime, ...range(40).map((i) => `H${i} 2025-0${1 + (i % 2)} 5 9 1`)),
    "heat x=0 y=2 z=1 facet=-1 %",
  );
  equal(
    suggestion({ measures: spread, groups: [month] }, "2025-01 1 2 3 4 5 g/L"),
    "band x=0 y=1,2,3,4,5 z=-1 facet=-1 g/L",
  );
  equal(
    suggestion({ measures: spread, groups: [hospital] }, "A 1 2 3 4 5 g/L"),
    "box x=0 y=1,2,3,4,5 z=-1 facet=-1 g/L",
  );
  equal(
    suggestion({ measures: average, groups: [hospital] }, "A 1 9 g/L", "B 2 9 g/L"),
    "bar x=0 y=1,2 z=-1 facet=-1 g/L,",
  );
  equal(suggestion({ measures: average, groups: [hospital] }, "A 1 9 g/L", "B 2 9 %"), "dot x=0 y=1 z=-1 facet=3");

  // Bars would close up the empty bins before a far outlier.
  const bins = { groups: [{ column: "value", width: "1" }] };
  match(suggestion(bins, "1 9 %", "2 9 %", "4 9 %"), /^bar x=0/);
  match(suggestion(bins, "1 9 %", "2 9 %", "900 1 %"), /^line x=0/);
});

test("automatic bins have round widths", () => {
  deepEqual(
    [0.013, 0.07, 0.2, 0.7, 3, 51, 0, NaN].map((least) => roundWidth(least, false)),
    ["0.02", "0.1", "0.2", "1", "5", "100", "1", "1"],
  );
  equal(roundWidth(0.2, true), "1");
});

test("bands can be typed with decimal commas", () => {
  for (const text of ["5,7; 6,5", "6,5 5,7", "5,7, 6,5", "5.7,6.5"]) deepEqual(parseCuts(text), ["5.7", "6.5"]);
  for (const text of ["18 65", "65, 18, 18", "18,65,65"]) deepEqual(parseCuts(text), ["18", "65"]);
  for (const text of ["6,5", "18,65, ", "18, 6o", "1,500 2,500"]) equal(parseCuts(text), undefined);
});

test("a calculated figure does not claim the unit of its operand", () => {
  const computed: Question["computed"] = [{ name: "x", kind: "arithmetic", column: "value", symbol: "/", value: "18" }];
  const scope = { ...scopeOf(measured), computed };
  for (const [column, label] of Object.entries({ x: "Unit before the calculation", value: "unit" })) {
    const outputs = outputsOf(question({ computed, measures: [{ fn: "median", column }] }), scope);
    equal(outputLabel(scope, outputs[1], outputs), label);
  }
});

test("a threshold on results has a unit, and holds for limits too", () => {
  const table = { ...measured, columns: [...measured.columns, { name: "value__comparator", type: "VARCHAR" }] };
  const ask = (parts: Partial<Question>) => ({ question: question(parts), scope: scopeOf(table), completeOnly: false });
  const needs = (parts: Partial<Question>, column: string) =>
    needsUnit(ask(parts), requestOf(ask(parts)).outputs, { column });
  const median: Partial<Question> = { measures: [{ fn: "median", column: "value" }] };
  const high: Partial<Question> = { filters: [{ column: "value", op: "above", value: "7" }] };
  deepEqual([needs(median, "median_value"), needs(high, "row_count"), needs({}, "row_count")], [true, true, false]);

  const watch = { column: "median_value", comparison: ">", threshold: "7", unit: { column: "unit", value: "mmol/L" } };
  const { sql } = alertRequest(ask(median), watch).statement;
  match(flat(sql), /WHERE `unit` = 'mmol\/L' .* WHERE `median_value` > 7 .* OR `median_value` >= 7 AND .* = '>'$/);
});

test("a number is read as it was typed, or refused", () => {
  const read = { "0,0555": "0.0555", " 6,5 ": "6.5", ",5": "0.5", "−1.25": "-1.25", "18.016": "18.016", "１２": "12" };
  for (const [typed, number] of Object.entries(read)) deepEqual(readNumber(typed), { number });
  for (const typed of ["1,500", "1.000,5", "1 000", "5 mg", "0x10", "-", "1e999"]) ok(readNumber(typed).refusal, typed);
  for (const typed of ["2.5", "2,5", "1.000", "-1"]) ok(readNumber(typed, { min: 0, whole: true }).refusal, typed);
});

test("a scheduled question converts its times only once", () => {
  const local = { ...measured, measure: { ...measured.measure, time_zone: "Asia/Tokyo" } };
  const byDay = question({ groups: [{ column: "taken", by: "day" }] });
  const sqlOf = (table: Relation) => scheduledSQL({ sql: toSQL(byDay, scopeOf(table)) });
  deepEqual(
    ["", "UTC", "Asia/Tokyo"].map((zone) => convertsTwice(sqlOf(local), zone)),
    [false, false, true],
  );
  ok(!convertsTwice(sqlOf(measured), "Asia/Tokyo"));
});

test("the screen's limit that version 0.6 stored is no part of a question or a statement", () => {
  const limits = [{ limit: 1000 }, { limit: 1000, ownLimit: true }, { limit: 5 }];
  deepEqual(
    limits.map((parts) => readQuestion(JSON.stringify(parts))!.limit),
    [undefined, 1000, 5],
  );
  const all = { sql: "SELECT *\nFROM t", completeOnly: false, screenLimit: true };
  deepEqual(readStored(`${all.sql}\nLIMIT 1000 /* on the screen only */`), all);
  deepEqual(readStored(storedSQL({ ...all, completeOnly: true })), { ...all, completeOnly: true, screenLimit: false });
});

test("the grouped query is found whatever its texts have", () => {
  const grouped = "SELECT COUNT(*) FROM `t)` WHERE (a = '))\n)')";
  equal(groupedPart(`/* note */\n${withGrouped(grouped, "SELECT (1)")}`), `/* note */\n\n${grouped}\n`);
  equal(groupedPart(grouped), grouped);
});

test("a value keeps its comparator among the rows, and an earlier link keeps its columns", () => {
  const scope = scopeOf({ name: "t", columns: columnsOf({ a: "VARCHAR", v: "DOUBLE", v__comparator: "VARCHAR" }) });
  const selected = (omitted?: string[]) => toSQL(question({ measures: [], omitted }), scope).split("\n")[0];
  equal(selected(), "SELECT *");
  equal(selected(["a", "v__comparator"]), "SELECT `_source`, `_period`, `v`, `v__comparator`");
  equal(selected(["_period", "v"]), "SELECT `_source`, `a`");
});

test("a file says which figures are bounds, unless none is", () => {
  const columns = columnsOf({ m: "DOUBLE", m__sign: "VARCHAR" });
  const headings = (sign: string, isWhole: boolean) =>
    fileColumns({ head: { columns, rows: [["5", sign]] }, isWhole, headingOf: () => "Median" }).map((c) => c.heading);
  deepEqual(headings("=", true), ["Median"]);
  for (const both of [headings("<=", true), headings("=", false)])
    deepEqual(both, ["Median", "Median (exact or a bound)"]);
});
