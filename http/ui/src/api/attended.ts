// The console runs its queries as background queries, which would go on after their tab has been closed.

import { call, v1 } from "./http";

/** The IDs of the unfinished queries that only this page waits for. */
export const attended = new Set<string>();

export const stopAttended = () =>
  Promise.allSettled([...attended].map((id) => call("DELETE", v1`/queries/${id}`, { keepalive: true })));

addEventListener("pagehide", stopAttended);
