import { count } from "./en";

export const storageText = {
  title: "Storage",
  noLimits: "All periods are kept, and all are on disk.",
  periods: "Periods",
  period: "Period",
  noPeriods: "Nothing has been loaded yet.",
  onDisk: "On disk",
  cold: "Cold",
  coldMeans: "Cold data is only in the mirror. You can still query and correct it, but reading it takes longer.",
  staysOnDisk: "Stays on disk",
  kept: "Kept",
  limit: (n: number | null, unit = "period") =>
    n === null ? "everything" : n === 0 ? "nothing" : `the newest ${n === 1 ? unit : count(n, unit)}`,
  setLimits: "Set limits",
  limitsCount: (unit?: string) =>
    `Both count back from the newest period with rows, in ${unit ? `${unit}s` : "the unit of most files, such as months"}.`,
  localPeriods: "Periods on disk (empty for all)",
  localEffect: "Older periods go cold: they are only in the mirror, and queries read them from there.",
  keepPeriods: "Periods to keep (empty for all)",
  keepEffect: "Older periods are deleted. You will see which ones before anything changes.",
  retentionOf: (table: string) => `Delete old periods of ${table}`,
  willDelete: (periods: number, rows: number) =>
    `This deletes ${count(periods, "period")} with ${count(rows, "row")}, and any rejected rows. Once their history has expired, raising the limit does not restore them.`,
  periodsToDelete: "Periods to delete",
  rejects: "Rejected rows",
  nothingGoesNow: "No period is old enough to be deleted now.",
  fromNowOn: (limit: string) =>
    `From now on, the table keeps ${limit}. As new periods arrive, older ones are deleted without asking.`,
  changedMeanwhile: "The table has changed meanwhile, so nothing was deleted. Check the list again.",
  deletePeriods: (n: number) => `Delete ${count(n, "period")}`,
};
