export const sources = {
  question: "This file can be read in more than one way. Which is right?",
  askedOnce: "Your answer is kept for this hospital's next files.",
  record: "How this hospital writes",
  recordHelp:
    "This decides the cells that can be read in two ways. Empty a field to forget it. Loaded rows stay as they are.",
  notationOf: (column: string, basis?: string) => (basis ? `${column} (${basis})` : column),
  unknown: "Not known",
  show: "Show or change",
  markSeen: "Mark as seen",
  seen: (by: string, at: string) => `Marked as seen${by && ` by ${by}`}, ${at}.`,
  holdWarnings: "Hold a file for approval if it gets any warning",
};

export const wide = {
  question: "Does this file have a column for each test? Name them once, and each cell becomes a result.",
  askSteward: "If this file has a column for each test, ask a steward to check it here once and name those columns.",
  describe: "Name the tests",
  holds: (heading: string, beside: string[]) => `${heading}${beside.length ? ` (with ${beside.join(", ")})` : ""} is`,
  aTest: "A test",
  code: "Code of the test",
  unit: "Unit of the test",
  undecided: (heading: string) => `Choose what "${heading}" is.`,
};
