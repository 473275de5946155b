import { number } from "./en";

export const sources = {
  question: "This file can be read in more than one way. Which is right?",
  askedOnce: "Your answer is kept for this hospital's next files.",
  record: "How this hospital writes",
  recordHelp:
    "This decides the cells that can be read in two ways. Empty a field to forget it. Loaded rows stay as they are.",
  notationOf: (column: string, basis?: string) => (basis ? `${column} (${basis})` : column),
  unknown: "Not known",
  exports: "Its files hold",
  periodic: "One month each",
  rolling: "Several months, rolling or cumulative",
  show: "Show or change",
};

export const wide = {
  aTest: "A test",
  edit: "Change the tests",
  test: (code: string, unit?: string) => `the test ${code}${unit ? ` in ${unit}` : ""}`,
  code: "Code of the test",
  unit: "Unit of the test",
};

export const resultText = {
  counts: { new: "New", unchanged: "Unchanged", amended: "Amended", withdrawn: "Withdrawn" },
  rare: {
    outdated: "Newer version known",
    repeated: "Repeated in the file",
    reused: "Now of another patient",
    still_deleted: "Still deleted",
    still_updated: "Still as corrected",
    undeleted: "Back after deletion",
    overwritten: "Correction overwritten",
    also_inserted: "Also added by hand",
  },
  merged: "Its rows by month",
  undoEffect:
    "Earlier versions of its results count again. Deleted results stay deleted, but changes made with UPDATE " +
    "leave with the file. A rolling export is undone in all its months.",
  deletionsEnded: "These deletions no longer hold.",
  endDeletions: "End these deletions",
  endDeletionsEffect:
    "These results count again wherever a live or later file has them, unless they were deleted in other files too.",
  setKey: "Give the table a key",
  mixUpTitle: "Were these another patient's results?",
  mixUpEffect:
    "If it is the same person, cancel and add the new number to the list first. Otherwise readers will see these results.",
  acceptMixUp: "They were another patient's",
  reusedTitle: "Keys name more than one patient",
  reusedEffect:
    "Accept only if the later rows correct the patient: the earlier patients' results under these keys then no " +
    "longer count. If the laboratory reuses its numbers, close this and add the date or the patient to the key.",
  acceptReused: "Accept the other patients",
  reusedNeedsSteward: "Ask a steward to take this step.",
  approveReused: (n: number) =>
    `Keys that now name another patient: ${number(n)}. If you approve, the earlier patients' results ` +
    "under these keys no longer count. If the laboratory reuses its numbers, decline and extend the key instead.",
};
