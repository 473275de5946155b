// Steps for the stories that have a node of their own.

import { ok } from "node:assert/strict";
import { PASSWORD } from "./cluster";
import type { Person } from "./person";

/** Returns a function that calls a node's API as a user, or as nobody before there are users. */
export function clientOf(url: string) {
  const tokens = new Map<string, string>();

  async function send(user: string, method: string, path: string, body?: string | object): Promise<any> {
    // A password takes long to check, on purpose.
    if (user && !tokens.has(user)) {
      tokens.set(user, (await send("", "POST", "/auth/login", { user, password: PASSWORD, bearer: true })).token);
    }
    const json = typeof body === "object";
    const response = await fetch(`${url}/v1${path}`, {
      method,
      headers: {
        ...(user && { Authorization: `Bearer ${tokens.get(user)}` }),
        "Content-Type": json ? "application/json" : "text/plain",
      },
      body: json ? JSON.stringify(body) : body,
    });
    const text = await response.text();
    ok(response.ok, `${text}\n${json ? JSON.stringify(body) : body}`);
    const answer = JSON.parse(text || "null");
    // Random files are often held.
    if (answer?.state === "held") await send(user, "POST", `/deliveries/${answer.delivery_id}/approve`, {});
    return answer;
  }
  return send;
}

export async function become(p: Person, url: string, user: string) {
  await p.page.goto(`${url}/healthz`);
  await p.page.context().clearCookies();
  await p.page.goto(url);
  await p.signIn(user);
}

/** Reads a file whose cells have no line ends. */
export const cellsOf = (csv: string) =>
  csv
    .replace("\ufeff", "")
    .trimEnd()
    .split(/\r?\n/)
    .map((line) =>
      [...line.matchAll(/(?:^|,)(?:"((?:[^"]|"")*)"|([^,]*))/g)].map(
        ([, quoted, plain]) => quoted?.replaceAll('""', '"') ?? plain,
      ),
    );

/** Downloads the answer on the page, or that of the open menu. */
export async function downloadCSV(p: Person): Promise<string> {
  await p.click("Other formats");
  const text = String(await p.download("CSV"));
  await p.closed();
  return text;
}
