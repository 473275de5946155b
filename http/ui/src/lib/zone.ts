/** Returns the instant at which a day begins in a time zone, in milliseconds. `later` adds days. */
export function startOfDay(day: string, timeZone: string, later = 0): number {
  const wall = Date.parse(day) + later * 86_400_000;
  // Swedish is written like ISO 8601.
  const offsetAt = (at: number) =>
    Date.parse(new Date(at).toLocaleString("sv", { timeZone }).replace(" ", "T") + "Z") - at;
  return wall - offsetAt(wall - offsetAt(wall));
}

export const timeZones = () => ["UTC", ...Intl.supportedValuesOf("timeZone").filter((zone) => zone !== "UTC")];
