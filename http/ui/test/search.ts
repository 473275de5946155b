import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { findOptions, type Option } from "../src/lib/search";
import { extremesOf } from "../src/measure/extremes";

test("a search ignores case, accents and the order of words, and puts an exact code first", () => {
  const options: Option[] = [
    ["CK", "Creatine kinase"],
    ["KET", "Ketones"],
    ["K", "Potassium"],
    ["H7", "Spital Zürich"],
  ];
  const find = (typed: string) => findOptions(options, typed).map(([value]) => value);
  deepEqual(find("k"), ["K", "KET", "CK"]);
  deepEqual(find(" zurich SPITAL "), ["H7"]);
  deepEqual(find(".*"), []);
});

test("the extremes of one unit do not hide those of another", () => {
  const lines = [90, 5, 100, 4, 300, 9].map((n) => ({ median: String(n), unit: n < 10 ? "mmol/L" : "mg/dL" }));
  deepEqual(extremesOf([...lines, { median: null, unit: "mg/dL" }], 4), [3, 5, 0, 4]);
});
