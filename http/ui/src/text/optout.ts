export const optOutText = {
  record: "Record an opt-out",
  note: "Analysts and studies stop seeing this patient's rows at once. The rows stay stored, and the hospital sees them.",
  patient: "Patient number, as the hospital writes it",
  source: "Hospital's code",
  everywhere: "This number means the same patient at every hospital",
  needsPatient: "Give the patient's number.",
  needsSource: "Either give a hospital's code, or tick that the number holds at every hospital.",
  recorded: "The opt-out is recorded.",
};
