// The SQL that the console writes about patients, against a plain model. The histories have ties, limits, words, two
// units, and the same patient numbers in three hospitals. A second table has no test column. Days are those of Tokyo.

import { deepEqual, ok } from "node:assert/strict";
import { test } from "node:test";
import { accepting, ALL_DOUBTS } from "../../src/api/statement";
import type { CohortQueries, Criterion } from "../../src/api/cohorts";
import { tiesOf, toSQL } from "../../src/ask/query";
import {
  anyOf,
  COMPARISONS,
  type Computed,
  type Filter,
  type Group,
  type Measure,
  type PerPatient,
  type Question,
  RANGE_TESTS,
  type Relation,
  SHOWS,
  type Step,
  STEPS,
  SYMBOLS,
  TAKES,
} from "../../src/ask/question";
import { groupBy, range, unique } from "../../src/lib/lists";
import { platformZone } from "../../src/lib/zone";
import type { Cell } from "../../src/lib/values";
import { type Description, figuresSQL, patientsSQL, readFigures, tiesSQL } from "../../src/research/description";
import { randomFrom } from "../random";
import { startAlone } from "./cluster";
import { type Culture, CULTURES_TABLE, CULTURES_ZONE, drawCultures, filesOf, personOf, tiedRows } from "./cultures";

const ROUNDS = Number(process.env.ASSAY_E2E_ROUNDS ?? 25);
const SIGNS = ["<", "<=", "", ">=", ">"];
const { below, pick } = randomFrom(95);

interface Result {
  person: string;
  /** Since 2025 began. */
  hours: number;
  test: string;
  /** It is null for the word "clotted". */
  value: number | null;
  sign: string;
  unit: string;
  sex: string;
  /** The day of January on which the patient turns 65, from 0. */
  birthday: number;
}

const delivered = range(600).map((): Result => {
  const [patient, unit] = [below(15), pick(["u", "u", "u", "du", "x"])];
  const value = below(8) ? (1 + below(5)) * (unit === "du" ? 10 : 1) : null;
  const sign = value && !below(3) ? pick(SIGNS) : "";
  const sex = patient % 7 ? pick(["", "FM"[patient % 2]]) : "";
  return {
    person: `H${below(3)}/P${patient}`,
    hours: 8 * below(24),
    test: pick(["A", "B"]),
    value,
    sign,
    unit,
    sex,
    birthday: patient,
  };
});
const converted = delivered.map((r) =>
  r.unit === "x"
    ? { ...r, unit: "x (not mapped)" }
    : { ...r, unit: "u", value: r.value && r.value / (r.unit === "du" ? 10 : 1) },
);

const dayOf = (hours: number) => Math.floor(hours / 24);
const ageOf = ({ birthday }: Result, hours: number) => (dayOf(hours) < birthday ? 64 : 65);
const clock = (hours: number) => new Date(Date.UTC(2025, 0, 1, hours)).toISOString().slice(0, 19);
const hoursOf = (instant: string) => (Date.parse(instant) - Date.parse("2025-01-01T00:00+09:00")) / 3_600_000;
const rounded = (x: unknown) => (x === null ? null : Number(Number(x).toFixed(6)) + 0);
const asLines = (rows: unknown[][]) => rows.map((row) => row.join()).sort();

/** The least and the greatest number that a result stands for. */
const spanOf = ({ value, sign }: Pick<Result, "value" | "sign">) => [
  sign[0] === "<" ? -1e9 : value! + Number(sign === ">") / 1e3,
  sign[0] === ">" ? 1e9 : value! - Number(sign === "<") / 1e3,
];

/** Returns a percentile, and how the true one compares with it. */
function percentileOf(results: Pick<Result, "value" | "sign">[], q: number) {
  const numbers = results.filter(({ value }) => value !== null);
  function moving(direction?: string, to = 0) {
    const sorted = numbers
      .map(({ value, sign }) => (sign && sign[0] === direction ? to : value!))
      .sort((a, b) => a - b);
    const at = q * (sorted.length - 1);
    return sorted[Math.floor(at)] + (at % 1) * (sorted[Math.ceil(at)] - sorted[Math.floor(at)]);
  }
  const [falls, rises] = [moving("<", -1e9) < moving(), moving(">", 1e9) > moving()];
  return [numbers.length ? rounded(moving()) : null, falls ? (rises ? "?" : "<=") : rises ? ">=" : "="];
}

/** Narrows some results down by one preference after another. */
function best(results: Result[], ...costs: ((r: Result) => number)[]): Result | undefined {
  for (const cost of costs) {
    const least = Math.min(...results.map(cost));
    results = results.filter((r) => cost(r) === least);
  }
  return results[0];
}

function taken(results: Result[], { take, from = -99, to = 99 }: PerPatient, index: number, unit?: string) {
  const level = (r: Result) => 10 * r.value! + SIGNS.indexOf(r.sign);
  const early = (r: Result) => r.hours;
  const tie = [(r: Result) => r.unit.charCodeAt(0), level];
  const costs = {
    first: [early, ...tie],
    last: [(r: Result) => -r.hours, ...tie],
    nearest: [(r: Result) => Math.abs(r.hours - index), early, ...tie],
    highest: [(r: Result) => -level(r), early],
    lowest: [level, early],
  }[take!];
  const within = results.filter(
    ({ hours }) => dayOf(hours) - dayOf(index) >= from && dayOf(hours) - dayOf(index) <= to,
  );
  return best(
    within,
    (r) => Number(r.value === null),
    (r) => Number(!!unit && r.unit !== unit),
    ...costs,
  );
}

let url: string;
let table: Relation;
let culturesTable: Relation;
const cultures = drawCultures(200);

async function send(method: string, path: string, body?: string | object) {
  const json = typeof body === "object";
  const headers = { "Content-Type": json ? "application/json" : "text/plain" };
  const response = await fetch(`${url}/v1${path}`, { method, headers, body: json ? JSON.stringify(body) : body });
  const text = await response.text();
  ok(response.ok, `${text}\n${body}`);
  const answer = JSON.parse(text);
  // Random files are often held.
  if (answer.state === "held") await send("POST", `/deliveries/${answer.delivery_id}/approve`, {});
  return answer;
}

async function select(sql: string): Promise<Record<string, any>[]> {
  // The questions are drawn without regard to units, and the model computes across them too.
  const { columns, rows } = await send("POST", "/sql", accepting(sql, "mixed-units"));
  return rows.map((row: unknown[]) => Object.fromEntries(row.map((cell, i) => [columns[i].name, cell])));
}

function sqlOf(parts: Partial<Question>, cohort?: CohortQueries) {
  const { standard, computed } = parts;
  return toSQL(
    { filters: [], measures: [], groups: [], ...parts },
    { table, others: [], names: [], standard, computed, cohort },
  );
}

async function load() {
  await select(`CREATE TABLE labs (patient TEXT, sex TEXT, born DATE, taken TIMESTAMP, test TEXT, value DECIMAL(9,1),
    value__comparator TEXT, value__text TEXT, unit TEXT, high DECIMAL(9,1)) SUBJECT (patient) PER SOURCE`);
  const roles = { test: "test", value: "value", unit: "unit", ref_high: "high", time: "taken" };
  await send("PUT", "/tables/labs/measure", { ...roles, time_zone: "Asia/Tokyo" });
  await send("PUT", "/tables/labs/standard", {});
  await select(`INSERT INTO labs_mapping (test, unit, code, standard_unit, factor)
    VALUES ('A', 'du', 'A', 'u', 0.1), ('B', 'du', 'B', 'u', 0.1)`);
  for (const [source, results] of groupBy(delivered, ({ person }) => person.slice(0, 2))) {
    const lines = results.map((r) => {
      const born = `1960${clock(24 * r.birthday).slice(4, 10)}`;
      return [r.person.slice(3), r.sex, born, clock(r.hours), r.test, r.sign + (r.value ?? "clotted"), r.unit, 4];
    });
    const file = ["patient,sex,born,taken,test,value,unit,high", ...lines, ""].join("\n");
    await send("PUT", `/tables/labs/load?source=${source}&period=2025-01`, file);
  }
  table = await send("GET", "/tables/labs");

  await select(CULTURES_TABLE);
  for (const [slot, file] of filesOf(cultures)) await send("PUT", `/tables/cultures/load?${slot}`, file);
  culturesTable = await send("GET", "/tables/cultures");
}

/** Draws a cohort with an index event, and which result to take. The cohort may be empty. */
async function draw() {
  const [standard, last, least] = [!below(2), !below(2), 1 + below(6)];
  const all = standard ? converted : delivered;
  const criteria = [{ table: "labs", standard, tests: ["A"], at_least: least, unit: "u" }];
  const cohort: CohortQueries = await send("POST", "/cohort-queries?table=labs", {
    criteria,
    index: { criterion: 1, last },
  });

  const patients = [...groupBy(all, ({ person }) => person)].flatMap(([person, results]) => {
    const qualifying = results.filter((r) => r.test === "A" && r.unit === "u" && spanOf(r)[0] >= least);
    const event = best(qualifying, ({ hours }) => (last ? -hours : hours));
    return event ? [{ person, results, index: event.hours }] : [];
  });
  const each: PerPatient = { take: pick(TAKES), from: pick([undefined, -2, 0, 1]), to: pick([undefined, 1, 3]) };
  return { standard, cohort, patients, each };
}

async function checkQuestion() {
  const { standard, cohort, patients, each } = await draw();
  const isExtreme = each.take === "highest" || each.take === "lowest";
  const chosen = patients.flatMap(({ results, index }) =>
    [...groupBy(results, (r) => r.test + (isExtreme ? r.unit : "")).values()]
      .flatMap((series) => taken(series, each, index) ?? [])
      .map((r) => ({ ...r, index })),
  );

  const [symbol, number] = [pick(SYMBOLS), pick([2, -4])];
  const computed: Computed[] = [
    { name: "x", kind: "arithmetic", column: "value", symbol, value: String(number) },
    { name: "band", kind: "bands", column: "value", cuts: ["3"] },
    { name: "age", kind: "age", column: "born", other: "taken" },
    { name: "days", kind: "elapsed", column: "_index", other: "taken", span: "day" },
  ];
  function calculate({ value, sign }: Result) {
    const turns = number < 0 && "*/".includes(symbol);
    return {
      value: value && { "+": value + number, "-": value - number, "*": value * number, "/": value / number }[symbol],
      sign: turns ? SIGNS[4 - SIGNS.indexOf(sign)] : sign,
    };
  }
  const bandOf = (r: Result) => r.value && (spanOf(r)[1] < 3 ? "1" : spanOf(r)[0] >= 3 ? "2" : "u");

  const rows = sqlOf({ standard, each, computed }, cohort);
  deepEqual(
    asLines(
      (await select(rows)).map((r) => [
        [r._subject, r.test, hoursOf(r.taken), r.unit],
        [rounded(r.value), r.value__comparator, rounded(r.x), r.x__comparator],
        [r.band?.[0], r.age, r.days],
      ]),
    ),
    asLines(
      chosen.map((r) => [
        [r.person, r.test, r.hours, r.unit],
        [r.value, r.sign, calculate(r).value, calculate(r).sign],
        [bandOf(r), ageOf(r, r.hours), dayOf(r.hours) - dayOf(r.index)],
      ]),
    ),
    rows,
  );

  const measures = ["value", "x"].map((column) => ({ fn: "median" as const, column }));
  const afterwards: Filter[] = [{ column: "born", age_at: "taken", op: "max", value: "64" }];
  const medians = sqlOf(
    { standard, each, afterwards, computed: [computed[0]], measures, groups: [{ column: "test" }] },
    cohort,
  );
  const groups = groupBy(
    chosen.filter((r) => ageOf(r, r.hours) <= 64),
    ({ test, unit }) => `${test},${unit}`,
  );
  deepEqual(
    asLines(
      (await select(medians)).map((r) => [
        [r.test, r.unit],
        [rounded(r.median_value), r.median_value__sign],
        [rounded(r.median_x), r.median_x__sign],
      ]),
    ),
    asLines([...groups].map(([key, all]) => [key, percentileOf(all, 0.5), percentileOf(all.map(calculate), 0.5)])),
    medians,
  );
}

async function checkDescription() {
  const { standard, patients, ...drawn } = await draw();
  const hasIndex = below(4) > 0;
  const [cohort, each] = hasIndex ? [drawn.cohort, drawn.each] : [{ sql: drawn.cohort.sql }, { take: "last" as const }];
  const tests = ["A", "B"].map((test) => ({ test, unit: "u" }));
  const description: Description = {
    table,
    standard,
    each,
    tests,
    age: { table, column: "born" },
    sex: { table, column: "sex" },
    further: [{ table, column: "sex", counted: true, last: true }],
  };
  const model = patients.map(({ person, results, index }) => ({
    person,
    age: ageOf(results[0], hasIndex ? index : Math.max(...results.map(({ hours }) => hours))),
    sex: results.find(({ sex }) => sex)?.sex ?? null,
    found: tests.map(({ test }) =>
      taken(
        results.filter((r) => r.test === test),
        each,
        index,
        "u",
      ),
    ),
  }));

  const sql = patientsSQL(description, cohort);
  deepEqual(
    asLines(
      (await select(sql)).map((r) => [
        r.patient,
        r.age,
        r.sex,
        tests.map(({ test }) => [rounded(r[test]), r[`${test}__comparator`]]),
      ]),
    ),
    asLines(
      model.map(({ person, age, sex, found }) => [
        person,
        age,
        sex,
        found.map((r) => (r?.unit === "u" ? [r.value, r.sign] : ",")),
      ]),
    ),
    sql,
  );

  // Ties are those whose value changes if the highest of them is taken in place of the lowest.
  const mirrored = (r: Result) => ({ ...r, value: r.value && -r.value, sign: SIGNS[4 - SIGNS.indexOf(r.sign)] });
  const isExtreme = each.take === "highest" || each.take === "lowest";
  const ties = tests.flatMap(({ test }, i) => {
    const tied = patients.filter(({ results, index }, at) => {
      const lowest = model[at].found[i];
      const highest = taken(results.filter((r) => r.test === test).map(mirrored), each, index, "u");
      if (isExtreme || lowest?.unit !== "u" || !lowest.value) return false;
      return mirrored(highest!).value !== lowest.value || mirrored(highest!).sign !== lowest.sign;
    });
    return tied.length ? [[test, tied.length]] : [];
  });
  deepEqual((await send("POST", "/sql", tiesSQL(description, cohort))).rows, ties, tiesSQL(description, cohort));

  const figures = readFigures(await send("POST", "/sql", figuresSQL(description, cohort)));
  const sexes = [...groupBy(model, ({ sex }) => sex)].flatMap(([sex, all]) => (sex ? [[sex, all.length]] : []));
  for (const column of ["sex", "sex_2"]) {
    deepEqual(
      [figures.patients, asLines([...figures.countsOf(column)]), figures.spreadOf(column).missing],
      [model.length, asLines(sexes), model.filter(({ sex }) => !sex).length],
      sql,
    );
  }
  const columns = {
    age: model.map(({ age }) => ({ value: age, sign: "", unit: "u" })),
    A: model.map(({ found }) => found[0]),
    B: model.map(({ found }) => found[1]),
  };
  for (const [column, all] of Object.entries(columns)) {
    const numbers = all.flatMap((r) => (r?.unit === "u" && r.value ? r : []));
    const { mean, deviation, ...got } = figures.spreadOf(column);
    const values = numbers.map(({ value }) => value!);
    const average = values.reduce((sum, x) => sum + x, 0) / values.length;
    const variance = values.reduce((sum, x) => sum + (x - average) ** 2, 0) / (values.length - 1);
    const sides = [...new Set(numbers.flatMap(({ sign }) => (sign ? `${sign[0]}=` : [])))];
    const isNear = (cell: Cell, want: number | null) =>
      want === null ? cell === null : cell !== null && Math.abs(Number(cell) - want) < 1e-6;
    deepEqual(
      [
        isNear(mean.value, values.length ? average : null),
        mean.sign,
        isNear(deviation, values.length > 1 && !sides.length ? Math.sqrt(variance) : null),
      ],
      [true, sides.length > 1 ? "?" : (sides[0] ?? "="), true],
      JSON.stringify({ mean, deviation, numbers }),
    );
    deepEqual(
      { ...got, quartiles: got.quartiles.map(({ value, sign }) => [rounded(value), sign ?? "="]) },
      {
        quartiles: [0.25, 0.5, 0.75].map((q) => percentileOf(numbers, q)),
        missing: all.length - numbers.length,
        limits: numbers.filter(({ sign }) => sign).length,
        words: all.filter((r) => r?.value === null).length,
        otherUnit: all.filter((r) => r?.value && r.unit !== "u").length,
      },
    );
  }
}

/** The table has no measure, and so has the platform's time zone. */
function cultureSQL(parts: Partial<Question>) {
  const question = { filters: [], measures: [], groups: [], ...parts };
  const scope = { table: culturesTable, others: [], names: [] };
  platformZone.value = CULTURES_ZONE;
  const written = { sql: toSQL(question, scope), ties: tiesOf(question, scope) };
  platformZone.value = "";
  return written;
}

const someOf = <T>(items: readonly T[]) => items.filter(() => below(2));

async function checkTies() {
  const kinds = ["organism", "antibiotic"] as const;
  const [grouped, chosen, last] = [someOf(kinds), below(2) ? someOf(kinds) : undefined, !below(2)];
  const per = chosen ?? grouped;
  const { sql, ties } = cultureSQL({
    each: { take: last ? "last" : "first", per: chosen },
    groups: [...grouped.map((column) => ({ column })), { column: "taken", by: "year" }],
    measures: [
      { fn: "count", column: "" },
      { fn: "matching", column: "", where: [{ column: "outcome", op: "is", value: "S" }] },
    ],
  });

  // Of rows that tie, the first by the columns that the answer reads is taken, and one without a value is the last.
  const read = [...grouped.filter((column) => !per.includes(column)), "outcome" as const];
  const spelled = (c: Culture) => read.map((column) => c[column] ?? "~").join();
  const tied = tiedRows(cultures, [...per], last);
  const kept = tied.map((rows) => rows.reduce((a, b) => (spelled(b) < spelled(a) ? b : a)));
  const years = unique(cultures.map(({ taken }) => taken.slice(0, 4)));
  const model = [...groupBy(kept, (c) => grouped.map((column) => `${c[column]},`).join(""))].flatMap(([key, series]) =>
    years.map((year) => {
      const all = series.filter(({ taken }) => taken.startsWith(year));
      return [key + year, all.length, all.filter((c) => c.outcome === "S").length];
    }),
  );
  deepEqual(asLines((await select(sql)).map(Object.values)), asLines(model), sql);

  const differing = tied.filter((rows) => unique(rows.map(spelled)).length > 1);
  const byColumn = read.map((column) => tied.filter((rows) => unique(rows.map((c) => c[column])).length > 1).length);
  deepEqual(
    [ties!.columns, (await send("POST", "/sql", ties!.sql)).rows],
    [read, [[unique(differing.map(([c]) => personOf(c))).length, ...byColumn]]],
    ties!.sql,
  );
}

const DAY_MS = 86_400_000;

function periodOf(ms: number, step: Step): string {
  const text = new Date(ms).toISOString();
  if (step === "hour") return `${text.slice(0, 10)} ${text.slice(11, 13)}:00`;
  if (step === "quarter") return `${text.slice(0, 4)}-Q${Math.ceil(Number(text.slice(5, 7)) / 3)}`;
  if (step !== "week") return text.slice(0, { day: 10, month: 7, year: 4 }[step]);
  // A week belongs to the year of its Thursday.
  const thursday = new Date(ms + (4 - (new Date(ms).getUTCDay() || 7)) * DAY_MS);
  const week = 1 + Math.floor((thursday.getTime() - Date.UTC(thursday.getUTCFullYear())) / (7 * DAY_MS));
  return `${thursday.getUTCFullYear()}-W${String(week).padStart(2, "0")}`;
}

/** Walks back through the calendar until the period has another name. */
function periodBefore(ms: number, step: Step): string {
  const own = periodOf(ms, step);
  while (periodOf(ms, step) === own) ms -= step === "hour" ? DAY_MS / 24 : DAY_MS;
  return periodOf(ms, step);
}

async function checkRelated() {
  const [show, step, byOrganism] = [pick(SHOWS), pick(STEPS), !below(2)];
  const adding = ["count", "sum"] as const;
  const fn = pick(show === "running" ? adding : ([...adding, "patients", show === "share" ? "sum" : "max"] as const));
  const within = show === "share" && byOrganism && fn !== "patients" && below(2) ? "organism" : undefined;
  const measure: Measure = { fn, column: fn === "sum" || fn === "max" ? "mic" : "", show, within };
  const groups: Group[] = [{ column: "taken", by: step }, ...(byOrganism ? [{ column: "organism" }] : [])];
  const byYearToo = step !== "week" && step !== "year" && !below(3);
  const { sql } = cultureSQL({
    measures: [measure],
    groups: byYearToo ? [...groups, { column: "taken", by: "year" }] : groups,
  });

  const msOf = ({ taken }: Culture) => Date.parse(`${taken}Z`);
  const period = (c: Culture) => periodOf(msOf(c), step);
  function figureOf(rows: Culture[]): number | null {
    const values = rows.map(({ mic }) => mic / 1000);
    if (fn === "count" || fn === "patients") return fn === "count" ? rows.length : unique(rows.map(personOf)).length;
    if (!rows.length) return null;
    return fn === "sum" ? values.reduce((a, b) => a + b, 0) : Math.max(...values);
  }

  // Each month with a culture was delivered, so an organism that it lacks counts as zero.
  const hasZeros = ["month", "quarter", "year"].includes(step);
  const hasRow = (key: string, series: Culture[]) => (hasZeros ? cultures : series).some((c) => period(c) === key);
  const figureIn = (key: string, series: Culture[]) => figureOf(series.filter((c) => period(c) === key));

  function relatedOf(sample: Culture, series: Culture[]): number | null {
    const own = period(sample);
    const figure = figureIn(own, series);
    if (show === "running") return figureOf(series.filter((c) => period(c) <= own));
    if (figure === null) return null;
    if (show === "share") return (100 * figure) / figureOf(within ? series : cultures)!;
    const yearBefore = Number(own.slice(0, 4)) - 1 + own.slice(4);
    const wanted = show.startsWith("yearly") ? yearBefore : periodBefore(msOf(sample), step);
    const earlier = hasRow(wanted, series) ? figureIn(wanted, series) : null;
    if (earlier === null) return null;
    return show.endsWith("percent") ? (earlier ? (100 * (figure - earlier)) / earlier : null) : figure - earlier;
  }

  const model = [...groupBy(cultures, (c) => (byOrganism ? `,${c.organism}` : ""))].flatMap(([organism, series]) =>
    [...groupBy(hasZeros ? cultures : series, period)].map(([key, [sample]]) => [
      key + organism,
      rounded(figureIn(key, series)),
      rounded(relatedOf(sample, series)),
    ]),
  );
  const { rows } = await send("POST", "/sql", sql);
  deepEqual(
    asLines(rows.map((row: unknown[]) => [row.slice(0, groups.length), row.slice(-2).map(rounded)])),
    asLines(model),
    sql,
  );
}

function drawCondition(): Filter {
  const op = pick([...COMPARISONS, "between", "empty", "filled"] as const);
  return pick<Filter>([
    { column: "value", op, value: String(1 + below(4)), to: "4" },
    { column: "value", op: pick(RANGE_TESTS) },
    { column: "taken", op, value: "2025-01-03", to: "2025-01-04" },
    { column: "born", age_at: pick(["taken", "2025-01-06"]), op, value: "65", to: "70" },
    {
      column: "sex",
      op: pick(["is", "not", "oneOf", "noneOf", "starts", "contains"] as const),
      value: "F",
      values: ["M"],
    },
  ]);
}

/** The server translates the conditions of a cohort, and the console those of a question. */
async function checkConditions() {
  const where = range(1 + below(2)).map(() => anyOf(range(1 + below(2)).map(drawCondition)));
  const standard = !below(2);
  const criteria: Criterion[] = [{ table: "labs", standard, tests: ["A"], unit: "u", where }];
  const { sql } = await send("POST", "/cohort-queries?table=labs", { criteria });
  const filters: Filter[] = [
    { column: "test", op: "is", value: "A" },
    { column: "unit", op: "is", value: "u" },
    ...where,
  ];
  const asked = await select(sqlOf({ standard, filters, each: { take: "first" } }));
  deepEqual((await select(sql)).map((r) => r.person).sort(), unique(asked.map((r) => r._subject)).sort(), sql);
}

test("steps per patient and descriptions equal a model, and cohorts have the conditions of questions", async () => {
  const node = await startAlone("serve", "--data=model", "--min-free-disk=64MiB");
  url = node.url;
  await load();
  for (const _ of range(ROUNDS)) {
    for (const check of [checkQuestion, checkDescription, checkConditions, checkConditions]) await check();
    for (const check of [checkTies, checkRelated, checkRelated, checkRelated]) await check();
  }

  // Neither step may end the warning that a mean takes limits for measurements.
  const computed: Computed[] = [{ name: "x", kind: "arithmetic", column: "high", symbol: "/", other: "value" }];
  const mean = sqlOf({ computed, each: { take: "highest" }, measures: [{ fn: "avg", column: "x" }] });
  const { warnings } = await send("POST", "/sql", accepting(mean, ALL_DOUBTS));
  ok(JSON.stringify(warnings).includes("limits-as-values"), mean);

  // A change from a bound is unknown, and each unit has its own changes.
  const days = await select(
    sqlOf({
      standard: true,
      measures: [{ fn: "median", column: "value", show: "change" }],
      groups: [{ column: "taken", by: "day" }, { column: "test" }],
    }),
  );
  for (const day of days) {
    const before = periodOf(Date.parse(day.taken_day) - DAY_MS, "day");
    const earlier = days.find((r) => r.taken_day === before && r.test === day.test && r.unit === day.unit);
    const isKnown = [day, earlier].every((r) => r?.median_value__sign === "=" && r.median_value !== null);
    deepEqual(rounded(day.median_value_change), isKnown ? rounded(day.median_value - earlier!.median_value) : null);
  }
  ok(days.some((day) => day.median_value__sign !== "=") && days.some((day) => day.median_value_change !== null));

  const lowest = await select(sqlOf({ mixUnits: true, measures: [{ fn: "min", column: "value" }] }));
  ok(Object.values(lowest[0]).includes("<="), JSON.stringify(lowest));

  computed.push({ name: "y", kind: "arithmetic", column: "x", symbol: "*", other: "value" });
  computed.push({ name: "z", kind: "arithmetic", column: "high", symbol: "/", value: "0" });
  const groups = ["value__comparator", "x__comparator", "y__comparator", "z"].map((column) => ({ column }));
  deepEqual(asLines((await select(sqlOf({ computed, groups, mixUnits: true }))).map(Object.values)), [
    ",,,",
    "<,>,?,",
    "<=,>=,?,",
    ">,<,?,",
    ">=,<=,?,",
  ]);
  node.child.kill();
});
