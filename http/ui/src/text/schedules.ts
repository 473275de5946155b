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

export const alertText = {
  open: "Schedule",
  title: "Schedule or alert",
  note: "The question runs with your rights. A notice has a link to its schedule, and no results.",
  rows: "Look for",
  anyRow: "Any row of the answer",
  comparison: "That is",
  comparisons: { ">": "above", ">=": "at least", "<": "below", "<=": "at most" },
  threshold: "Threshold",
  notify: "If there is any, notify these mail addresses or webhooks",
  file: "Write those rows to a file, such as s3://exports/labs-{date}.xlsx",
  unit: "In the unit",
  anyUnit: "Any unit",
  needsUnit: "The answer has several units. Choose that of the threshold, or ask with standard codes and units.",
  needsUTC: "This question converts times by itself. Leave the time zone at UTC, or its days and hours would be wrong.",
  needsEffect: "Name somebody to notify, or a file to write.",
};
