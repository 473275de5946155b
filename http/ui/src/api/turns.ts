import { sleep } from "./http";
import { me } from "./me";
import { selectRows } from "./sql";
import { ALL_DOUBTS } from "./statement";
import type { Statement } from "./types";

const AT_ONCE = 3;

const running = new Set<Promise<unknown>>();

/** Runs a few tasks at a time, and only one for a user who has a limit on concurrent queries. */
export async function inTurn<T>(abort: AbortSignal, task: () => Promise<T>): Promise<T> {
  while (running.size >= (me.value.limits?.concurrent_queries ? 1 : AT_ONCE)) await Promise.race(running);
  abort.throwIfAborted();

  const result = task();
  const done: Promise<unknown> = result.catch(() => {}).then(() => running.delete(done));
  running.add(done);
  return result;
}

/** Resolves once no task runs or waits for its turn. */
export async function othersDone() {
  do await Promise.all(running).then(() => sleep(0));
  while (running.size);
}

/** Starts a long task at once and takes no turn from others, unless the user's limit counts every query. */
export const outOfTurn = <T>(abort: AbortSignal, task: () => Promise<T>) =>
  me.value.limits?.concurrent_queries ? inTurn(abort, task) : task();

/** Runs a small query with which the console learns about the data. */
export const probe = async (statement: Statement, abort = new AbortController().signal) =>
  (await inTurn(abort, () => selectRows({ accept: ALL_DOUBTS, ...statement }, abort))).rows;

const KEPT_MS = 60_000;
const recent = new Map<string, Promise<unknown>>();

/** Shares an answer among the cards of a page, and with the next questions. A failure is not kept. */
export function shared<T>(inputs: unknown[], load: () => Promise<T>): Promise<T> {
  const key = JSON.stringify(inputs);
  if (!recent.has(key)) {
    const answer = load();
    recent.set(key, answer);
    answer
      .then(() => sleep(KEPT_MS))
      .catch(() => {})
      .then(() => recent.delete(key));
  }
  return recent.get(key) as Promise<T>;
}
