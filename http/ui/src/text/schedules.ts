import { byName, count, list, number } from "./en";

const weekdays = ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];
const clock = (hour: number) => `${String(hour).padStart(2, "0")}:00`;

export const timingText = {
  howOften: "How often",
  every: { day: "Every day", week: "Every week", month: "Every month", cron: "By a cron expression" },
  day: "On",
  weekdays,
  dayOfMonth: (day: number) => `day ${day}`,
  hour: (zone?: string) => (zone ? `At (${zone})` : "At"),
  clock,
  inWords: (every: "day" | "week" | "month", day: number, hour: number) =>
    `${{ day: "Every day", week: `Every ${weekdays[day - 1]}`, month: `On day ${day} of every month` }[every]} at ${clock(hour)}`,
};

const comparisons: Record<string, string> = { ">": "above", ">=": "at least", "<": "below", "<=": "at most" };

interface Watched {
  results?: boolean;
  column?: string;
  label?: string;
  comparison?: string;
  threshold?: string;
  unit?: { value: string | null };
  once?: boolean;
}

const wholeAnswer = "The whole answer, at every run";

function inWords({ results, column, label = column, comparison = ">", threshold, unit, once }: Watched): string {
  const inUnit = !unit ? "" : unit.value === null ? ", of results without a unit" : `, of results in ${unit.value}`;
  if (results) return (once ? "New results, once for each" : "The results, at every run") + inUnit;
  if (!column) return wholeAnswer;
  return `${label} is ${comparisons[comparison]} ${threshold}${inUnit}${once ? ", once for each group" : ""}`;
}

export const alertText = {
  open: "Schedule",
  title: "Schedule or alert",
  note: "The question runs with your rights. A notice has only the title and a link, so the title must not name a patient.",
  rows: "Look for",
  wholeAnswer,
  newResults: "New results",
  newResultsNote: "You are told once of each result that meets the question's conditions and arrives from now on.",
  once: "Tell only when it first passes, and not at every run",
  comparison: "That is",
  comparisons,
  inWords,
  question: "Question",
  looksFor: "Looks for",
  onlyComplete: "Only the hospitals that delivered throughout",
  change: "Change",
  settings: "Settings",
  saveToAlert: "Save to the alert",
  leavesStudy: (title: string) =>
    `This alert reads the study “${title}”, and will no longer do so. To keep it there, work in that study before you save.`,
  figureIsGone: (before: string) =>
    `The alert has looked for "${before}", which is no longer in the answer. Choose anew.`,
  losesQuestion: "A schedule whose SQL you change can no longer be changed in Ask.",
  editSQL: "Change the SQL",
  titleField: "Title, which notices show",
  threshold: "Threshold",
  notify: "If there is any, notify these mail addresses or webhooks",
  file: "Write all such rows to a file, such as s3://exports/labs-{date}.xlsx",
  unit: "In the unit",
  noUnit: "(no unit)",
  needsUnit: "Choose the unit in which the threshold is meant.",
  otherUnits: (units: string[]) =>
    `Results in ${list(units)} are not looked at. Make an alert for them too, or ask with standard codes and units.`,
  lacksUnit:
    "The threshold has no unit, so it also applies to results in other units. Choose Change, and save it with one.",
  found: (time: string) => `What this alert found on ${time}, as far as you may read it and it still holds today.`,
  foundNow: (time: string) => `This alert found rows on ${time}. These are the ones that you may read today.`,
  foundNothing:
    "None of those rows is there for you to read. They may have been corrected since, or be hidden from you.",
  foundMore: (n: number) => `These are only the first ${count(n, "row")} of them.`,
  openAlert: "Open the alert",
  openQuestion: "Open the question",
  showFound: "Show what it found",
  newRows: (n: number) => (n ? `${number(n)} new` : "none new"),
  needsUTC: "This question converts times by itself. Leave the time zone at UTC, or its days and hours would be wrong.",
  needsEffect: "Name somebody to notify, or a file to write.",
};

export const scheduleText = {
  overview: "Overview",
  none: "A schedule runs a statement, writes a file or sends a notice, at set times or when data arrives.",
  add: "New schedule",
  save: "Save",
  edit: "Edit",
  runNow: "Run now",
  pause: "Pause",
  resume: "Resume",
  deleteNote: "The schedule and its history are deleted. The rows and files that it wrote stay.",
  name: "Name",
  description: "Description",
  definition: "Definition",
  when: "When",
  triggers: {
    cron: "At set times",
    on_delivery: "When a delivery changes",
    on_period_complete: "When a period is complete",
    remind: "Around the due date: remind hospitals",
  },
  cron: "Cron expression: minute, hour, day, month, weekday",
  table: "Table",
  zone: "Time zone",
  parameters: { cron: ":due_at", on_delivery: ":source and :period", on_period_complete: ":period" },
  sqlNote: (parameters: string) => `The statement runs with its owner's rights, and can use ${parameters}.`,
  file: "File",
  fileField: "Write the result to a file, such as s3://exports/labs-{date}.csv",
  notify: "Notices to",
  notifyField: "If there are rows, notify these mail addresses and webhooks",
  database: "Database",
  retries: "Retries",
  source: "Source",
  period: "Period",
  state: "State",
  owner: "Owner",
  next: "Next run",
  last: "Last run",
  runs: "Runs",
  noRuns: 'Each run appears here with its outcome. Choose "Run now" to try it.',
  noMail: "This server sends no mail, so only webhooks can be notified. Its operator can set mail up.",
  due: "Due",
  cause: "Cause",
  causes: byName({
    cron: "Time",
    delivery: "Delivery",
    period_complete: "Complete period",
    reminder: "Reminder",
    manual: "By hand",
  }),
  attempts: "Attempts",
  outcome: "Outcome",
  openSQL: "Open SQL",
  givenName: "Name for scripts (optional)",
  retryAt: (time: string) => `next attempt ${time}`,
  notified: (n: number) => `${count(n, "notice")} sent`,
};
