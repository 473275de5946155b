// The texts about erasing people. They are loaded with their screen.

import { count, t } from "./en";

const people = (n: number) => count(n, "person", "people");

export const erasureText = {
  request: "Erase people",
  explanation:
    "An erasure removes people from every table that has a subject, and keeps them out of later files. You see what would go before anything changes.",
  identifiers: "Identifiers, one per line",
  howToList:
    "For several hospitals, paste two columns: identifier and hospital code. If a hospital sends pseudonyms, list those.",
  source: "Hospital code, for lines without one",
  drop: "Or drop a list here",
  formats: "Text or CSV",
  check: "Show what would be erased",
  notUnicode: "The file is not UTF-8. Save it as CSV UTF-8, or paste the numbers.",
  notText: "This file is not a list in text or CSV. From a workbook, copy the columns and paste them here.",
  nobody: "The list is empty.",
  unclearColumns: (line: number) =>
    `Line ${line} has several columns. Put a line above the list that names one "identifier" and one "source".`,
  badLine: (line: number) => `Line ${line} has no identifier, too many cells or a stray quote.`,

  plan: "What would be erased",
  alsoTwins: "The twin sources are the same hospitals, so also erase these patients' rows there",
  otherNumbers: "Other numbers",
  otherNumber: "Other number",
  hasOtherNumbers:
    "All rows of one number were once moved to the other. Check that this was no mix-up of two patients. Rows under the other numbers stay unless you include them here.",
  alsoOtherNumbers: "The other numbers are the same patients', so also erase all rows under those",
  othersRemain: (n: number) =>
    `${count(n, "other number", "other numbers")} of these patients ${n === 1 ? "was" : "were"} not erased. To include ${n === 1 ? "it" : "them"}, erase the same people again.`,
  othersStay: (n: number) => `The rows under ${count(n, "other number", "other numbers")} stay.`,
  similarNumbers: "Similar numbers",
  hasSimilarNumbers:
    "Nobody has these numbers, but a stored number differs only in leading zeros, case or blanks. Its rows would stay.",
  storedNumber: "Stored number",
  concealed: "Not shown to you",
  asWritten: "The stored numbers are other patients', so erase mine as they are written",
  correctOrConfirm: "Correct the similar numbers in your list, or confirm them above.",
  nothingChanged: "Nothing has been changed yet.",
  readAs: "The list, as it was read",
  unmatched: (n: number) =>
    `${people(n)} ${n === 1 ? "was" : "were"} found nowhere. Check the spelling, leading zeros and the hospital. An erasure still keeps them out of later files.`,
  line: "Line",
  identifier: "Identifier",
  hospital: "Hospital",
  found: "Found",
  yes: "Yes",
  nowhere: "Nowhere",
  erase: (n: number) => `Erase ${people(n)}`,
  effect: (rows: number, earlier: number) =>
    `This removes ${t.rows(rows)}${earlier ? ` and ${count(earlier, "earlier version", "earlier versions")} of results` : ""}, and cannot be undone, not even from a backup.`,
  historyEffect: (tables: string[]) => `Nobody can read ${tables.join(", ")} as of an earlier time afterwards.`,

  tables: "Tables",
  noTables: "Nothing was found in any table.",
  table: "Table",
  rows: "Rows",
  earlierRows: "Earlier versions",
  rejects: "Rejected lines",
  deliveries: "Deliveries",
  held: "Held files",
  history: "History given up",
  noHistory: "None",
  lostHistory: (versions: number) =>
    "Reading it as it was before" +
    (versions ? `; restoring ${count(versions, "earlier delivery", "earlier deliveries")}` : ""),
  places: "Places",
  place: "Place",
  detail: "Detail",
  until: (time: string) => `Until ${time}`,

  earlier: "Earlier erasures",
  none: "Nobody has been erased yet.",
  report: "Erasure report",
  all: "All erasures",
  print: "Print",
  id: "ID",
  requested: "Requested",
  by: "By",
  people: "People",
  state: "State",
  states: {
    planned: "Dry run",
    running: "Running",
    waiting: "Copies remain",
    done: "Done",
    pending: "Pending",
    until: "Pending",
    "beyond-reach": "Beyond\u00a0reach",
  },
  meanings: {
    planned: "Nothing was changed.",
    running: "The erasure is running, and some queries may still show these people. You can leave this page.",
    waiting: "The tables within reach are cleared. Some places still hold copies; see below.",
    done: "The tables within reach are cleared, and so are their copies.",
  },
  retrying: (error: string) => `The last attempt stopped and will be repeated: ${error}`,
};
