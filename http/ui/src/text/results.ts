import { byName, count, number } from "./en";

export const answerText = {
  size: (rows: number, columns: number) => `${count(rows, "row")}, ${count(columns, "column")}`,
  queued: "Waiting for other queries…",
  running: "Running…",
  waitsFor: (what: string) => `Waiting for ${what}…`,
  shareRead: (percent: number) => `${percent}% read`,
  toBackground: "Continue in the background",
  stopsOnLeaving: "It stops if you leave or reload this page.",
  inBackground: "It goes on if you leave. The history leads back to its result.",
  stop: "Stop",
  fromCache: "From the cache; the data has not changed",
  effort: (bytes: string, ms: number) => `${bytes} read in ${number(Math.ceil(ms))} ms`,
  limited: (n: number) => `The result stops at your limit of ${count(n, "row")}. There may be more.`,
  screenOnly: (n: number) => `The screen has only the first ${count(n, "row")}. A download has all of them.`,
  tooLongForExcel: (n: number) => `Excel cannot hold ${count(n, "row")}. Choose CSV among the other formats.`,
  nameOf: (heading: string) => `${heading} (name)`,
  signOf: (heading: string) => `${heading} (exact or a bound)`,
  signs: { "=": "exact", "<": "below", "<=": "at most", ">=": "at least", ">": "above", "?": "uncertain" },
  allRows: "Show all rows",
  result: "Result",
  views: "Views of the result",
  table: "Table",
  chart: "Chart",
  columnSummary: "Column summary",
  done: "Done.",
  resultRows: "Result rows",
  row: "Row",
  position: (from: number, to: number, all: number) =>
    `Rows ${number(from)} to ${number(to)} of ${number(all)}. Scroll for more.`,
  download: (format: string) => `Download ${format}`,
  doubles: "Write decimals as doubles in Parquet, Feather and Arrow, as pandas needs them",
  askedAnew: "Permissions have changed, so the answer was brought up to date. Download it again.",
  otherFormats: "Other formats",
  moreDownloads: "More downloads",
  saveOrShare: "Save or share",
  linkForColleagues: "Link for colleagues",
  withoutSession: "Values from SET, such as the time zone, are not saved. The result may differ.",
  keepsPatient:
    "If this question names a patient, their number is stored with it. Others may see it there, " +
    "and no erasure removes it.",
  linkNote:
    "The link holds the question, not the result. Colleagues see what their own access allows. " +
    "Your last 100 links are kept.",
  shareLink: "Share link",
  saveChart: "Save chart",
  saved: "Added to your saved charts.",
  replaced: "Saved in place of the earlier chart.",
  title: "Title",
  queryPlan: "Query plan",
};

export const statisticNames = byName({
  count: "Rows",
  null_percentage: "Without a value (%)",
  approx_unique: "Different values (about)",
  min: "Lowest",
  q25: "Lower quartile",
  q50: "Median",
  q75: "Upper quartile",
  max: "Highest",
  avg: "Average",
  std: "Standard deviation",
});

export const savedText = {
  sharedLink: "Shared link",
  noSavedChartsYet: "No saved charts yet",
  howTo:
    'Choose "Save chart" under "Save or share" of any answer. It appears here and refreshes when a delivery arrives.',
};

export const editorText = {
  searchHistory: "Search history",
  estimate: (bytes: string, read: number, all: number) =>
    `Reads up to ${bytes} in ${number(read)} of ${count(all, "segment")}`,
  confirmSet: "This statement changes a setting",
  confirmWrite: "This statement may change data",
  run: "Run",
  theStatementRan: "The statement ran",
  explain: "Explain",
  resetSession: "Reset values from SET",
  stale: "The result below is of an earlier statement or selection. Run again to update it.",
};
