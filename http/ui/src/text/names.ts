// The texts of the value picker and of the warnings about answers.

import { count, number } from "./en";

export const picking = {
  search: "Search values",
  noValue: "(no value)",
  emptyText: "(empty)",
  mostFrequent: (n: number) => `These are the ${number(n)} most frequent. Search to find others.`,
  noMatch: "No value matches.",
  addAsTyped: (n: number) => (n === 1 ? "Add it as typed" : `Add these ${number(n)} as typed`),
};

export const refusalText = {
  byCode: {
    "mixed-units": "There is no answer, because it would mix results in different units.",
    "unmapped-results": "There is no answer, because some results of a test are in a unit without a standard.",
    "limits-as-values": 'There is no answer, because it depends on results that are only limits, such as "<0.5".',
    "words-as-null": 'There is no answer, because it would leave out results such as "2+" or "5 mg".',
    "bare-identifier": "There is no answer, because it would take patients of different hospitals for one.",
  } as Record<string, string | undefined>,
  accept: "Show it anyway",
  correct: (assumes?: string) => `Run the corrected statement${assumes ? `, which ${assumes}` : ""}`,
  help: "Read what to do",
};

export const warningText = {
  byCode: {
    "mixed-units": "This mixes results in different units, so its numbers cannot be trusted.",
    "unmapped-results": "Some results are left out, because their test or unit has no standard yet.",
    "limits-as-values": 'Some results are limits, such as "<0.5". Charts and sorting take them as that number.',
    "words-as-null": 'Some results are words, such as "pending". They are taken as having no value.',
    "bare-identifier": "Hospitals use the same patient numbers, so this takes different people for one.",
    "masked-column": "Some columns were masked, or read as pseudonyms.",
    incomplete: "Some files were missing or held, so the answer was incomplete.",
    "no-contact": "A hospital has no mail address among its contacts.",
    "destination-denied": "Mail to some addresses is not allowed.",
    "complete-only-ignored": "Hospitals with missing files could not be left out of this.",
  } as Record<string, string | undefined>,
  gaps: (lacking: number, all: number) => `Files are missing from ${number(lacking)} of ${count(all, "hospital")}`,
  unnamedGaps: "Some files are missing",
  missed: (filter: string, table: string) =>
    `The filter ${filter} does not reach ${table}, so filtered and unfiltered numbers are mixed.`,
  idle: (filter: string) => `The filter ${filter} has no effect where the tables lack that column.`,
  pseudonyms: (column: string) => `You get pseudonyms in ${column}, so a real value matches none of them.`,
  masked: (column: string) =>
    `The column ${column} is masked for you. Filters and calculations see only what the mask leaves.`,
  concerns: (cards: string[]) => `This concerns: ${cards.join("; ")}.`,
  inSQL: "How to mend it in SQL",
  help: "Read what to do",
  sendMissing: "Send the missing files",
  mapUnits: "Map tests and units",
  eachUnit: "Show each unit",
  oneUnit: "Choose one unit",
  useStandard: "Use standard values",
  localValues: "This dashboard shows each hospital's own codes and units, although there are standard ones now.",
  makeStandard: "Make one with standard values",
  showThem: "Show these results",
  otherUnits: (unit: string) =>
    `This test also has results in another unit than ${unit}. The charts of values leave them out.`,
  showApart: "Show them apart",
  countPatients: "Tell the patients apart",
  clearFilter: (label: string) => `Clear the filter ${label}`,

  noneComplete: "No hospital has delivered every month.",
};
