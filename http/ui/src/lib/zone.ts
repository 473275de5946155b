import { signal } from "@preact/signals";

/** The time_zone of a table that also reads its files in the platform's. */
export const PLATFORM_ZONE = "platform";

export const platformZone = signal("");

/** The zone in which a table's times are shown and its days are counted, unless that is UTC. */
export function zoneOfTable(table?: { measure?: { time_zone?: string } }): string | undefined {
  const own = table?.measure?.time_zone;
  const zone = own && own !== PLATFORM_ZONE ? own : platformZone.value;
  return zone && zone !== "UTC" ? zone : undefined;
}

/** Returns the instant at which a day begins in a time zone, in milliseconds. `later` adds days. */
export function startOfDay(day: string, timeZone: string, later = 0): number {
  const wall = Date.parse(day) + later * 86_400_000;
  // Swedish is written like ISO 8601.
  const offsetAt = (at: number) =>
    Date.parse(new Date(at).toLocaleString("sv", { timeZone }).replace(" ", "T") + "Z") - at;
  return wall - offsetAt(wall - offsetAt(wall));
}

export const timeZones = () => ["UTC", ...Intl.supportedValuesOf("timeZone").filter((zone) => zone !== "UTC")];

const clocks = new Map<string, Intl.DateTimeFormat>();

/** Spells a timestamp in UTC as the clocks of a zone show it. Without a zone, any cell stays as it is. */
export function localTime<T extends string | null>(cell: T, timeZone?: string): T | string {
  if (!timeZone || !cell || !/^[12]\d{3}-.{5} /.test(cell)) return cell; // the years 1 and 9999 stand for no time
  if (!clocks.has(timeZone))
    clocks.set(timeZone, new Intl.DateTimeFormat("sv", { timeZone, dateStyle: "short", timeStyle: "medium" }));
  const [seconds, fraction] = [cell.slice(0, 19), cell.slice(19)];
  return clocks.get(timeZone)!.format(Date.parse(`${seconds.replace(" ", "T")}Z`)) + fraction;
}
