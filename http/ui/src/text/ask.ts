// The texts of the question builder.

import { t } from "./en";

const number = (n: number) => n.toLocaleString(t.locale);
const list = (items: string[], type: Intl.ListFormatType = "conjunction") =>
  new Intl.ListFormat(t.locale, { type }).format(items);

const ordinal = (n: number) => {
  const endings: Record<string, string> = { one: "st", two: "nd", few: "rd" };
  const form = new Intl.PluralRules(t.locale, { type: "ordinal" }).select(n);
  return `${n}${(Number.isInteger(n) && endings[form]) || "th"}`;
};

const steps = { hour: "hour", day: "day", week: "week", month: "month", quarter: "quarter", year: "year" };

const ranges = {
  outside: "outside the reference range",
  inside: "within the reference range",
  high: "above the reference range",
  low: "below the reference range",
};

export const words = {
  list,
  view: (name: string) => `${name} (view)`,
  damagedLink: "The question in this link is damaged or incomplete.",
  startAgain: "Start a new question",
  showOnlyThis: "Show only this",
  breakItDownBy: "Break it down by",
  nothingJustFilter: "Nothing, just filter",
  openInTheEditor: "Open in the editor",
  remove: "Remove",
  notAppliedYet: "Not applied yet",

  startWith: "Start with",
  starters: {
    abnormal: "Share outside the range",
    spread: "Percentiles over time",
    distribution: "Distribution",
    volume: "Results by hospital",
    patients: "Patients by hospital",
    ranking: "Rank the hospitals",
  },
  mixesTests: "This calculates across all tests, whose results cannot be compared.",
  pickATest: "Pick a test",
  eachTest: "Show each test",
  whichTest: "Which test?",
  whichTestNote: "Tick a test in the question's list to see the answer.",
  useAllTests: "Use all tests",

  take: "Take",
  allRows: "All rows",
  takes: {
    first: "each patient's first result",
    last: "each patient's last result",
    highest: "each patient's highest result",
    lowest: "each patient's lowest result",
    nearest: "the result nearest the index",
  },
  indexEvent: "the index event",
  days: { from: "From day", to: "To day" },
  daysNote: "The index event is on day 0, and the day before it is -1.",
  daysAround: (from?: number, to?: number) =>
    `${from === undefined ? "up" : `from day ${from}`}${to === undefined ? "" : ` to day ${to}`} of the index event`,
  afterwards: "Keep that result only if",
  addAfterwards: "Add a condition on it",
  ifThen: (condition: string) => `kept if ${condition}`,
  needsIndex: "This question needs a cohort with an index event, and a table with times.",
  cannotTake: "You see no column by which to order each patient's rows.",
  takeAllRows: "Take all rows",

  newColumns: "Calculated columns",
  addColumn: "Add column",
  kindOfColumn: "Kind",
  columnName: "Name of the column",
  kinds: { arithmetic: "Arithmetic", bands: "Bands", age: "Age", elapsed: "Time between" },
  operands: {
    arithmetic: ["Column", "With"],
    bands: ["Of", "A new band begins at"],
    age: ["Date of birth", "At"],
    elapsed: ["From", "To"],
  },
  operation: "Operation",
  symbols: { "+": "+", "-": "−", "*": "×", "/": "÷" },
  aNumber: "a number",
  number: "Number",
  inWhole: "In whole",
  spans: (span: string) => `${span}s`,
  band: (n: string, from?: string, to?: string) => {
    if (!to) return from ? `${n}: ${from} or more` : "all";
    return from ? `${n}: ${from} to under ${to}` : `${n}: under ${to}`;
  },
  unitBefore: "Unit before the calculation",
  uncertainBand: "uncertain (a limit)",

  hospital: "hospital",
  delivery: "Delivery",
  nameOf: (column: string) => `${column} (name)`,

  onlyRowsWhere: "Only rows where",
  addFilter: "Add filter",
  filterColumn: "Filter column",
  condition: "Condition",
  ranges,
  operators: {
    is: "is",
    not: "is not",
    oneOf: "is one of",
    noneOf: "is none of",
    min: "is at least",
    max: "is at most",
    above: "is above",
    below: "is below",
    last: "is in the last",
    between: "is between",
    starts: "starts with",
    contains: "contains",
    empty: "has no value",
    filled: "has a value",
    outside: `is ${ranges.outside}`,
    inside: `is ${ranges.inside}`,
    high: `is ${ranges.high}`,
    low: `is ${ranges.low}`,
  },
  timeOperators: { min: "is on or after", max: "is on or before", above: "is after", below: "is before" },
  value: "Value",
  upperValue: "Value: upper end",
  and: "and",
  or: "or",
  either: (conditions: string[]) => `either ${conditions.join(" or ")}`,
  addAlternative: "Or",
  removeAlternative: (n: number) => `Remove alternative ${n}`,
  ageFrom: (born: string) => `Age (from ${born})`,
  ageAt: (time: string) => `age at ${time}`,
  ageWhen: "Age at",
  at: (time: string) => `at ${time}`,
  onADay: "on the day",
  day: "Day",
  compareWith: "Compare with",
  aValue: "a value",
  howMany: "How many",
  unitOfTime: "Unit of time",
  steps,
  stepsOf: (step: keyof typeof steps) => `${steps[step]}s`,
  includeCurrent: (step: keyof typeof steps) => (step === "day" ? "Including today" : `Including this ${steps[step]}`),
  recent: (n: number, step: keyof typeof steps, complete?: boolean) => {
    if (n > 1) return `last ${number(n)} ${complete ? "complete " : ""}${steps[step]}s`;
    if (step === "day") return complete ? "yesterday" : "today";
    return `${complete ? "last" : "this"} ${steps[step]}`;
  },

  chooseValues: "Choose values",

  values: "Values",
  emptyText: "(empty text)",
  andMore: (n: number) => `${number(n)} more`,

  summarize: "Summarize",
  addCalculation: "Add calculation",
  calculation: "Calculation",
  calculatedColumn: "Calculated column",
  calculations: {
    count: "Number of rows",
    patients: "Number of patients",
    share: "Share of rows where",
    matching: "Number of rows where",
    distinct: "Number of different",
    avg: "Average of",
    median: "Median of",
    percentile: "Percentile of",
    spread: "Percentiles 5 to 95 of",
    stddev: "Standard deviation of",
    sum: "Sum of",
  },
  percentile: "Percentile",
  conditions: "Conditions",
  addCondition: "Add condition",
  rowsMustMeet: "Rows must meet",
  allConditions: "all conditions",
  anyCondition: "any condition",
  whereUnknown: "Rows where a missing value leaves it unknown",
  areLeftOut: "are left out",
  countAsNo: "count as no",

  forEach: "For each",
  addGrouping: "Add grouping",
  groupBy: "Group by",
  timeStep: "Time step",
  inZone: (step: keyof typeof steps, zone = "UTC") => `${steps[step]} (${zone})`,
  asDelivered: "as delivered",
  bins: "Bins",
  eachValue: "each value",
  automaticBins: "automatic bins",
  binsOf: "bins of width",
  binWidth: "Bin width",
  standard: "Standard codes and units",
  noStandard:
    "This question needs standard values, which you cannot read. An administrator can grant you their mapping.",
  unitsAre: (units: string[]) => `Unit of the values: ${list(units) || "…"}`,
  showSQL: "Show the SQL",
  keepUnitsApart: "Keep units apart",

  names: "Names from another table",
  addNames: "Add names",
  codesIn: "Codes in",
  lookUpIn: "Look up in",
  matchingColumn: "Its codes",
  nameColumn: "Its names",

  sortBy: "Sort by",
  highestFirst: "Highest first",
  limit: "Row limit (empty for all)",
  showTheRowsThemselves: "Show the rows themselves",

  // The headings of a result, and its title.
  stepOf: (column: string, step: string) => `${column} (${step})`,
  binOf: (column: string, width: string) => `${column} (bins of ${width})`,
  binAxis: (column: string, unit: string, width: string) =>
    `${column}${unit && ` (${unit})`}: start of a bin of ${width}`,
  rank: (n: number) => (n === 50 ? "Median" : `${ordinal(n)} percentile`),
  percentileOf: (n: number, column: string) => `${ordinal(n)} percentile of ${column}`,
  percentilesOf: (column: string) => `Percentiles of ${column}`,
  shareIn: (range: string) => `Share ${range}`,
  rowsIn: (range: string) => `Rows ${range}`,
  inPercent: (share: string) => `${share} (%)`,
  known: "Rows where known",
  unknown: "Rows where unknown",
  from: "95% interval from",
  to: "95% interval to",
  sign: "Exact or a bound",
  basis: "Results counted",
  about: (heading: string, measure: string) => `${heading}: ${measure}`,
  rowsOf: (table: string) => `Rows of ${table}`,
  valuesOf: (columns: string) => `Values of ${columns}`,
  by: (what: string, groups: string) => `${what} by ${groups}`,
  where: (conditions: string) => `where ${conditions}`,
};
