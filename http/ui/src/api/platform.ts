import { platformZone } from "../lib/zone";
import { read, v1 } from "./http";

export interface Platform {
  /** Empty, for UTC, until it is chosen. */
  time_zone: string;
}

/** A node of an earlier release has no such settings. */
export const readPlatform = () =>
  read<Platform>(v1`/platform`).then(
    ({ time_zone }) => void (platformZone.value = time_zone),
    () => {},
  );
