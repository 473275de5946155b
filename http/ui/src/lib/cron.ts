// The cron expressions that a form can offer in words.

import { timingText } from "../text/schedules";

export interface Timing {
  every: "day" | "week" | "month";
  /** Of the week, where Monday is 1, or of the month. */
  day: number;
  hour: number;
}

export const cronOf = ({ every, day, hour }: Timing) =>
  `0 ${hour} ${every === "month" ? day : "*"} * ${every === "week" ? day % 7 : "*"}`;

/** Returns undefined for an expression that cronOf does not write. */
export function timingOf(cron: string): Timing | undefined {
  const [, hours, ofMonth, ofWeek] = /^0 (\d\d?) (?:\* \* \*|(\d\d?) \* \*|\* \* ([0-6]))$/.exec(cron) ?? [];
  if (!hours) return undefined;
  const hour = Number(hours);
  if (ofWeek) return { every: "week", day: Number(ofWeek) || 7, hour };
  return { every: ofMonth ? "month" : "day", day: Number(ofMonth ?? 1), hour };
}

export function cronInWords(cron: string): string {
  const timing = timingOf(cron);
  return timing ? timingText.inWords(timing.every, timing.day, timing.hour) : cron;
}
