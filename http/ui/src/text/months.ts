// The texts of sending several months, of correcting cells, and of a month's page.

import { t } from "./en";

const count = (n: number, noun: string) => `${n.toLocaleString(t.locale)} ${noun}${n === 1 ? "" : "s"}`;

export const batch = {
  title: "Months",
  drop: "Drop a file here, or a whole year: twelve files, a ZIP, or one file with all months",
  leaveOpen: "Unless you choose a month, Assay proposes it from the name of each file or from the dates in it.",
  chooseHospital: "Choose the hospital above, and the file will be checked.",
  oneFileOnly: "This takes one file at a time. Discard these files, and send them one by one.",
  files: (n: number) => count(n, "file"),
  discard: "Discard files",
  startOver: "Send more files",
  expired: (n: number) => `No longer on the server: ${count(n, "file")}. Send the missing months again afterwards.`,
  tooMany: "These are too many files at once. Discard them, and send them as one ZIP.",
  checking: (done: number, all: number) => `Checking every row of file ${done + 1} of ${all}…`,
  loading: (done: number, all: number) => `Loading file ${done + 1} of ${all}. Keep this page open.`,
  monthOf: (name: string) => `Month of ${name}`,
  leaveOut: "Do not load",
  from: { name: "from the name", dates: "from the dates", sender: "your choice" } as Record<string, string>,
  rowsOf: (months: string) => `rows of ${months}`,
  undated: "rows without a date",
  dateColumn: "Months by the dates in",
  reset: "Go back to the proposed months",
  ready: "Ready",
  loaded: "Loaded",
  alreadyLoaded: "Already loaded",
  held: "Held for approval",
  leftOut: "Left out",

  blocked: "Cannot be loaded",
  chooseMonth: "Neither the name nor a date tells the month. Choose it here.",
  rival: "Another file is for this month too. Choose another month for one of them, or leave one out.",
  superseded: "You sent exactly these rows before, and a later file has replaced them.",
  check: "Check this",
  needsAnswer: "Needs your answer",
  comparedLater: "The sizes of these months are compared with one another as they load.",
  undecided: "Add or replace?",
  has: (n: number, list: boolean) =>
    `${list ? "The list" : "This month"} already has ${count(n, "row")}. What should this file do?`,
  add: "Add to them",
  addEffect: (before: number, n: number) =>
    `There will be ${count(before + n, "row")}. Choose this for new rows only: one that is already there counts twice.`,
  addByKey: "They stay. New results join them, and one that is already there counts once, in its latest version.",
  replace: "Replace them",
  replaceEffect: (before: number, n: number) =>
    `This removes ${count(before, "row")}, and leaves ${n.toLocaleString(t.locale)}. Choose it for a complete new version. You can undo it.`,
  addRows: (n: number) => `Add ${count(n, "row")}`,
  addInstead: "Add the rows instead",
  findMonth: "Let the dates decide the month",
  chooseAnother: "Choose another file",
  concerns: (months: string[]) => `This concerns ${months.join(", ")}.`,
  addAll: (n: number) => `Add to all ${n} months that have rows already`,
  replaceAll: (n: number) => `Replace all ${n} months that have rows already`,
  rejected: (n: number) => `${count(n, "row")} rejected`,
  excluded: (n: number) => `${count(n, "row")} of erased people left out`,

  notRead: (names: string[]) => `Documents and sheets with other headings are not read: ${names.join(", ")}.`,
  load: (months: number, rows: number) => `Load ${count(months, "month")}, ${count(rows, "row")}`,
  stayOut: (n: number) => `${count(n, "part")} will not be loaded.`,
  allIn: (months: number, rows: number) => `Stored safely: ${count(months, "month")}, ${count(rows, "row")}.`,
  awaitApproval: (months: string) => `These do not count until a data steward approves them: ${months}.`,
  someIn: (months: string) => `Received so far: ${months}.`,
  notIn: (what: string) => `Not loaded: ${what}.`,
  goOn: "What has been received counts once, so you can mend the rest and load again.",
  splitIt: "Load it as one delivery per month",
  severalInside: "This archive holds several files.",
  remembered: "The file was read with the columns that were confirmed for these headings. You can change them below.",
  willRemember: "Once you load the file, these columns are remembered for your next one with the same headings.",
};

export const cells = {
  how: "Correct the marked cells, written as in your file, and save. The accepted rows stay as they are.",
  line: "Line",
  cell: (name: string, line: number) => `Cell: ${name}, line ${line}`,
  wholeLine: (line: number) => `Line ${line} as a whole`,
  truncated: "This line is too long to correct here. Download it instead.",
  more: (n: number) => `These are the first ${count(n, "row")}. The next ones appear when you have saved these.`,
  save: (n: number) => (n ? `Save ${count(n, "corrected row")}` : "Save corrections"),
  unkept: "This browser cannot keep what you type safely. Save before you leave the page.",
  nothingChanged: "Change a cell first.",
  saved: (n: number) => `Corrected and loaded: ${count(n, "row")}.`,
  refused: (n: number) => `Still wrong, and not loaded: ${count(n, "row")}. See the marked cells.`,
  noneOpen: "No rejected rows are left.",
  asFile: "Correct them in a file instead",
  notation: "Write it like the other cells of this column",
};

export const month = {
  open: "Open the month",
  due: "Due",
  nothingYet: "Nothing has been received for this month.",
  files: "Files and corrections",
  file: "File",
  correction: "Correction",
  statement: "SQL statement",
  changedSince: "changed since",
  deletions: (n: number, file = "an earlier file") => `${count(n, "row")} deleted from ${file}`,
  by: (name: string) => `sent by ${name}`,
  partOfFile: (rows: number, column: string) => `this month's part of ${count(rows, "row")}, by "${column}"`,
  counts: (accepted: number, rejected: number) =>
    count(accepted, "row") + (rejected ? `, ${rejected.toLocaleString(t.locale)} rejected` : ""),
  drop: "Drop a file here to send this month",
  dropAgain: "Drop a file here to add to this month, or to replace it",
  calendar: "Calendar",
  incomplete: "This link names no table or no month.",
};

export const remembered = {
  title: "Columns that hospitals have confirmed",
  none: "None yet. When a hospital confirms what its headings mean, its next file with the same headings is read alike.",
  headings: "Headings of the file",
  confirmed: "Confirmed",
  forget: "Forget",
  effect: "The hospital is asked again with its next file. Loaded rows stay as they are.",
};
