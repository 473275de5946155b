export const optOutText = {
  record: "Record an opt-out",
  note: "Analysts and studies stop seeing this patient's rows at once. The rows stay stored, and the hospital sees them.",
  patient: "Patient number, as the hospital writes it",
  source: "Hospital's code",
  everywhere: "This number means the same patient at every hospital",
  needsPatient: "Give the patient's number.",
  needsSource: "Either give a hospital's code, or tick that the number holds at every hospital.",
  recorded: "The opt-out is recorded.",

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
