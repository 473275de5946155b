// A hospital sees what it owes, and answers. It has a node of its own, which sends mail.

import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually, PASSWORD, scratch, startAlone } from "./cluster";
import { startMailServer } from "./mail";
import { story } from "./person";
import { MARKUP } from "./watch";

const MAILDIR = join(scratch, "contacts-maildir");
const mails = () => readdirSync(join(MAILDIR, "new")).map((name) => readFileSync(join(MAILDIR, "new", name), "utf8"));

story("a clerk sees what is owed, declares a month empty, changes the contacts and undoes a file", null, async (p) => {
  const mail = await startMailServer(MAILDIR);
  const node = await startAlone(
    "serve",
    "--data=owed",
    "--min-free-disk=64MiB",
    `--smtp=${mail.url}`,
    "--mail-from=assay@example.org",
    "--mail-to=@stmary.example",
  );
  const headers: Record<string, string> = {};
  async function send(method: string, path: string, body: string | object) {
    const json = typeof body !== "string";
    const response = await fetch(`${node.url}/v1${path}`, {
      method,
      headers: { ...headers, "Content-Type": json ? "application/json" : "text/plain" },
      body: json ? JSON.stringify(body) : body,
    });
    const text = await response.text();
    ok(response.ok, text);
    return JSON.parse(text);
  }
  const rows = async () => (await send("POST", "/sql", "SELECT COUNT(*) FROM labs")).rows[0][0];
  const waiting = () => p.page.locator(".awaiting li").allInnerTexts();

  await send("POST", "/sql", "CREATE TABLE labs (patient TEXT, taken DATE)");
  await send("PUT", "/sources/H1", { name: "St Mary", contacts: ["ann@stmary.example"] });
  await send("PUT", "/sources/H2", { name: "Northside" });
  const periods = { from: "2025-01", to: "2025-03" };
  await send("PUT", "/tables/labs/expectations", { sources: ["H1", "H2"], periods, due_day: 10 });
  const file = "patient,taken\nP1,2025-01-10\nP2,2025-01-11\nP3,2025-01-12\nP4,never\n";
  await send("PUT", "/tables/labs/load?source=H1&period=2025-01&max_rejects=9", file);
  await send("POST", "/users", { name: "root", password: PASSWORD, roles: ["administrator"] });
  headers.Authorization = `Basic ${btoa(`root:${PASSWORD}`)}`;
  const clerk = { name: "mary", password: PASSWORD, roles: ["hospital"], attributes: { source: ["H1"] } };
  await send("POST", "/users", clerk);
  await send("POST", "/sql", "GRANT SELECT, LOAD ON labs FOR OWN SOURCE TO hospital");

  await p.page.goto(node.url);
  await p.fill({ "User name": "mary", "Password or token": "not the password" });
  await p.click("Sign in");
  await p.see(/^wrong user name, password or token$/);
  await p.signIn("mary");
  await p.see("Waiting for you");
  deepEqual(await waiting(), [
    "Overdue: March 2025 (St Mary, labs).",
    "Overdue: February 2025 (St Mary, labs).",
    "To correct: 1 rejected row of January 2025 (St Mary, labs).",
  ]);

  await p.see("ann@stmary.example");
  await p.inspect("owed");
  await p.click("Change contacts");
  for (const [contacts, refusal] of [
    [MARKUP, "without an address for reminders"],
    ["mary@private.example", "sends no mail to"],
  ]) {
    await p.fill({ "Contacts, one on each line": contacts });
    await p.click("Change contacts");
    await p.see(refusal);
  }
  await p.photograph("owed-contacts");
  await p.confirm({ "Contacts, one on each line": "Bob <bob@stmary.example>" });
  await p.see("Bob <bob@stmary.example>");
  await eventually("the mail to the former contact", async () => mails().length);
  match(mails()[0], /To: <?ann@stmary.example[^]*bob@stmary.example/);

  await p.click(/^Overdue: March 2025/);
  await p.control("Nothing to send").waitFor();
  await p.click("Calendar");
  await p.click(/^February Missing/);
  await p.see("Does the hospital have no results");
  await p.inspect("owed-send");
  await p.click("Nothing to send");
  await p.photograph("owed-declare");
  await p.confirm({ "Why is there nothing to send? Do not name a patient.": `Closed ${MARKUP}` });
  await p.see("A data steward has yet to approve that");
  await p.inspect("owed-declared");

  await p.open("month?table=labs&source=H1&period=2025-01");
  await p.page.getByText("Correct them in a file instead").click();
  const rejects = String(await p.download("Download rejected rows"));
  match(rejects, /column taken: Not a date"/);
  doesNotMatch(rejects, /YYYY/);
  await p.fill({ "Cell: taken, line 5": "2025-01-02" });
  await p.click("Save 1 corrected row");
  await p.see("No rejected rows are left");
  equal(await rows(), 4);
  await p.page.locator(".timeline > li", { hasText: "3 rows" }).getByText("Undo delivery").click();
  await p.page.locator("dialog form > button").click();
  await p.see("Undo the corrections too?");
  await p.photograph("owed-undo");
  await p.confirm();
  equal(await rows(), 0);

  await p.click("Sign out");
  await p.signIn("root");
  await p.click("St Mary has nothing to send to labs for February 2025. That awaits your decision.");
  await p.see("Reason: Closed");
  await p.inspect("owed-decision");
  await p.click("Approve");
  await p.see("a data steward has approved that");

  await p.go("Schedules");
  await p.click("New schedule");
  await p.page.locator("dialog [name=notify]").waitFor();
  doesNotMatch(await p.page.innerText("dialog"), /sends no mail/);
  await p.click("Close");

  await p.open("hospitals?table=labs&sort=missing");
  await p.see("2 hospitals");
  deepEqual(String(await p.download("Export with contacts")).match(/\bH\d\b/g), ["H2", "H1"]);

  // Results turn up after all: for February, which was approved, and for March, which still waits.
  await send("POST", "/tables/labs/empty-periods", { source: "H1", period: "2025-03", reason: "Closed" });
  for (const period of ["2025-02", "2025-03"]) {
    await p.open(`month?table=labs&source=H1&period=${period}`);
    await p.see("Reason: Closed");
    await p.drop(`${period}.csv`, `patient,taken\nP1,${period}-10\n`);
    await p.click("Load 1 row");
    await p.click("Open the month");
  }
  await p.see("A later file for this month has taken its place.");
  equal(await rows(), 2);
  for (const { child } of [node, mail]) child.kill("SIGKILL");
});
