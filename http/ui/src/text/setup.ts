// The texts of setting up a table, its patients and its key, and of the checklist.

export const setupText = {
  roles: "What the columns mean",
  patient: "Patient number",
  sharedNumbers: "A patient has the same number at all hospitals",
  protect: "Protect patients: readers need permission, get pseudonyms, and never see those who opted out",
  hold: "Hold doubtful files until a steward approves them",
  key: (n: number) => (n ? `Key, part ${n + 1}` : "Key of a result"),
  keyNote:
    "With a key, a result that comes again replaces its earlier version. It must tell all of a hospital's results apart.",
  leftOut: (headings: string[]) => `Left out: ${headings.join(", ")}. Give a column a name to keep it.`,
  remarks: "Remarks",
  stillScreening: "Assay is still looking for columns that identify patients. Try again in a moment.",
  whyLeftOut: (reason: string) => `Left out: ${reason}`,
  partOf: (heading: string) => `Joined with ${heading}`,
  guessed: (heading: string, examples: string[]) =>
    `What "${heading}" means is a guess. Its first values: ${examples.join(" · ") || "none"}`,

  patients: "Patients",
  readers: "Who may read it",
  readersNote: "Hospitals read their own rows, and stewards all. An administrator must let anybody else in.",
  unprotected: "This table is not protected. Whoever may read its database reads it, unless a rule says otherwise.",
  closedTables: "Tables that analysts cannot read yet",
  letIn: "Let analysts read it",
  letInNote:
    "They get pseudonyms for the patients, and these columns as they are. Tick nothing that can identify a person, such as a case number or a comment.",
  noColumns: "Tick at least one column.",
  granted: "Analysts can now read the table.",

  keyTitle: "Key",
  status: "Column that can withdraw a result",
  statuses: "Its values that do, separated by commas",
  approveReused: "Some keys name two patients. Keep only the latest result of each all the same",
  versions: "Versions of a result",
  keyValue: (column: string) => `Key: ${column}`,
  showVersions: "Show versions",
  noVersions: "This hospital has sent no result with this key.",

  checklist: "What remains to be set up",
  progress: (done: number, all: number) => `${done} of ${all} steps are done.`,
  step: "Step",
  state: "Details",
  done: "Done",
  open: "To\u00a0do",
  steps: {
    users: ["Users", "Set up users"],
    "sign-in": ["Strict sign-in", "Make sign-in strict"],
    hospitals: ["Hospitals", "List the hospitals"],
    table: ["A protected table", "Open the tables"],
    expectations: ["Expected files", "Say who must deliver"],
    tls: ["TLS", "Read about TLS"],
    mail: ["Mail", "Read about mail"],
    mirror: ["A mirror on another machine", "Read about the mirror"],
    restore: ["A rehearsed restore", "Read about restores"],
  } as Record<string, [title: string, remedy: string] | undefined>,
};
