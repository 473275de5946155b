// Each statement writes a new version of the files that it changes. The console shows a file once, as it is now.
import type { Delivery, Receipt } from "../api/types";

const versionsOf = (file: Delivery, all: Delivery[]) =>
  all.filter((d) => d.sha256 === file.sha256 && d.loaded_at === file.loaded_at && d.period === file.period);

/** Returns the version whose state is that of the file. The list has the newest first. */
export function lastVersion(file: Delivery, all: Delivery[]): Delivery {
  const versions = versionsOf(file, all);
  const wasReplaced = (d: Delivery) => all.some((next) => !next.change && next.replaced.includes(d.delivery_id));
  return (
    versions.find(({ state }) => !["superseded", "reverted"].includes(state)) ??
    versions.find((d) => d.state === "superseded" && wasReplaced(d)) ??
    versions[0] ??
    file
  );
}

/**
 * Returns the delivery whose revert withdraws a file. That of a statement's version would undo the statement instead,
 * and only under a key can a file leave together with its statements.
 */
export function undoTarget(file: Delivery, all: Delivery[], receipt?: Receipt): string | undefined {
  const onlyUpkeep = receipt?.changes?.every(({ kind }) => !["update", "delete"].includes(kind));
  if (!file.change || onlyUpkeep) return file.delivery_id;
  return receipt?.results && versionsOf(file, all).find(({ change }) => !change)?.delivery_id;
}
