import { count, list, number } from "./en";

export const optOutText = {
  title: "Opt-outs",
  about: "Analysts and studies see no rows of these patients.",
  search: "Search by patient number",
  number: "Patient number",
  everyHospital: "Every hospital",
  numberAt: (patient: string, hospital: string) => `${patient} at ${hospital.replace(/^Every /, "every ")}`,
  when: "Recorded",
  by: "By",
  how: "How",
  byHand: "Entered",
  fromFile: "In a file of the list",
  carriedOver: "Carried over from the patient's other number",
  none: "Nobody has opted out. Record a patient here, or send the whole list as a file.",
  noneFound: "No opt-out has such a number.",
  newest: (shown: number, all: number) =>
    `These are the newest ${number(shown)} of ${number(all)}. Search for the others.`,
  sendFile: "Send the list as a file",
  history: "History",

  withdraw: "Withdraw",
  withdrawTitle: "Withdraw the opt-out",
  withdrawThere: "Withdraw it under Opt-outs",
  withdrawEffect: (entries: number) =>
    `This removes ${count(entries, "entry", "entries")} from the list, so that analysts and studies see the ` +
    "patient's rows again. If you send the list as a file, take the patient out of that too. " +
    "The patient has these numbers:",
  withdrawn: "The opt-out is withdrawn",
  visibleAgain: (rows: number) => `The patient is visible again, with ${count(rows, "row")}.`,
  noRows:
    "No stored row has this number, so nobody has become visible. If the patient's number was changed long ago, " +
    "search for the new one, which has an opt-out of its own.",
  stillHidden: (rows: number, entries: string[]) =>
    `The patient is still hidden, with ${count(rows, "row")}. ` +
    (entries.length
      ? `The list also has ${list(entries)}. Withdraw that only if it means nobody else.`
      : "The list has another number or spelling that may be theirs. Search for it."),
  alikeStay: (entries: string[]) =>
    `The list still has ${list(entries)}, which differs only in its spelling. If that means the same patient, ` +
    "withdraw it too.",

  record: "Record an opt-out",
  note: "Analysts and studies stop seeing this patient's rows at once. The rows stay stored, and the hospital sees them.",
  patient: "Patient number, as the hospital writes it",
  everywhere: "This number means the same patient at every hospital",
  needsSource: "Either choose a hospital, or tick that the number holds at every hospital.",
  recorded: "The opt-out is recorded.",
  recordedBefore: "This patient has opted out already.",

  similar: "Numbers that are spelled like an opt-out",
  similarNote:
    "Each differs only in leading zeros, case or blanks from an opt-out that matches nobody. It is hidden until you decide.",
  storedNumber: "Stored number",
  hospital: "Hospital",
  same: "Same patient",
  sameEffect: "This number becomes an opt-out of its own. If you load the list from a file, correct it there too.",
  other: "Another patient",
  otherEffect: "Analysts and studies see this patient's rows again. The opt-out stays as it was written.",
};
