import { ok } from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";

export const PATIENCE_MS = Number(process.env.ASSAY_E2E_PATIENCE_MS ?? 90_000);
export const PASSWORD = "correct horse";
export const scratch = mkdtempSync(join(tmpdir(), "assay-e2e-"));
export const nodes: { url: string; gossip: string; child: ChildProcess }[] = [];
export const admin = { token: "" };

/** The origin whose pages may call endpoints. */
export const otherSite = { url: "" };

const binary = resolve(process.env.ASSAY_BIN ?? "../../.tools/e2e/assay");

export async function eventually(what: string, holds: () => Promise<unknown>) {
  for (const deadline = Date.now() + PATIENCE_MS; !(await holds().catch(() => false)); await setTimeout(50)) {
    ok(Date.now() < deadline, `gave up waiting for ${what}`);
  }
}

let nextPort = Number(process.env.ASSAY_E2E_FIRST_PORT ?? randomInt(10_000, 20_000));

/** These ports lie below the ephemeral range, so no outgoing connection takes one before its node listens. */
export async function freeAddress(): Promise<string> {
  const port = nextPort++;
  const server = createServer().listen(port, "127.0.0.1");
  if (!(await once(server, "listening").catch(() => false))) return freeAddress();
  await once(server.close(), "close");
  return `127.0.0.1:${port}`;
}

export function assay(...args: string[]): string {
  const env = { HOME: scratch, ASSAY_URL: nodes[0]?.url, ASSAY_TOKEN: admin.token };
  return execFileSync(binary, args, { cwd: scratch, env, encoding: "utf8", stdio: "pipe" }).trim();
}

export const logOf = (node: string) => readFileSync(join(scratch, `${node}.log`), "utf8");

export async function startCluster() {
  otherSite.url = `http://${await freeAddress()}`;
  assay("cert", "new", "--out", "certs", "n1", "n2", "n3");
  for (const id of ["n1", "n2", "n3"]) {
    const [http, peer, gossip] = await Promise.all([freeAddress(), freeAddress(), freeAddress()]);
    const flags = {
      data: id,
      certs: `certs/${id}`,
      mirror: `file://${scratch}/mirror`,
      http,
      peer,
      gossip,
      "allowed-origins": otherSite.url,
      "min-free-disk": "64MiB",
      ...(nodes[0] && { join: nodes[0].gossip }),
    };
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    const log = openSync(join(scratch, `${id}.log`), "w");

    nodes.push({
      url: `http://${http}`,
      gossip,
      child: spawn(binary, ["serve", ...args], { cwd: scratch, env: {}, stdio: ["ignore", log, log] }),
    });
    await eventually(id, async () => (await fetch(`http://${http}/readyz`)).ok);
  }
}

/** Nodes that are no part of the cluster. */
export const loners: { url: string; child: ChildProcess }[] = [];

/** Runs "assay serve" or "assay demo" in an empty directory. $HTTP in a flag stands for its address. */
export async function startAlone(command: string, ...flags: string[]) {
  const [http, log] = [await freeAddress(), openSync(join(scratch, `${command}.log`), "w")];
  const args = [command, `--data=${command}`, `--http=${http}`, ...flags.map((flag) => flag.replace("$HTTP", http))];
  const node = {
    url: `http://${http}`,
    child: spawn(binary, args, { cwd: scratch, env: {}, stdio: ["ignore", log, log] }),
  };
  loners.push(node);
  await eventually(command, async () => (await fetch(`${node.url}/readyz`)).ok);
  return node;
}

export function stopCluster() {
  for (const { child } of [...nodes, ...loners]) child.kill("SIGKILL");
  rmSync(scratch, { recursive: true, force: true, maxRetries: 10 });
}

/** Calls the API as the administrator. */
export async function api(method: string, path: string, body?: string | object, node = 0): Promise<Response> {
  const json = typeof body === "object";
  const headers = {
    ...(admin.token && { Authorization: `Bearer ${admin.token}` }),
    ...(json && { "Content-Type": "application/json" }),
  };
  const response = await fetch(`${nodes[node].url}/v1${path}`, {
    method,
    headers,
    body: json ? JSON.stringify(body) : body,
  });
  if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);
  return response;
}

export const items = async (path: string) => (await (await api("GET", path)).json()).items;

export const scalar = async (sql: string) => (await (await api("POST", "/sql", sql)).json()).rows[0][0];
