// A clerk's account under strict sign-in. The mail server, the QR reader and the maker of codes are Debian's.

import { doesNotMatch, equal, match, ok } from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { eventually, PASSWORD, scratch, startAlone } from "./cluster";
import { startMailServer } from "./mail";
import { type Person, story } from "./person";
import { MARKUP } from "./watch";

const MAILDIR = join(scratch, "maildir");
const ADDRESS = "cleo@stmary.example";
let url = "";

/** Takes the only mail out of the box, and follows its first link. Those about a changed account stay. */
async function followMail(p: Person, subject: RegExp) {
  const isNews = (name: string) => !/your account was changed/.test(readFileSync(join(MAILDIR, "new", name), "utf8"));
  const unread = () => readdirSync(join(MAILDIR, "new")).filter(isNews);
  await eventually(`a mail about ${subject}`, async () => unread().length);
  equal(unread().length, 1);
  const file = join(MAILDIR, "new", unread()[0]);
  const mail = readFileSync(file, "utf8")
    .replace(/=\r?\n/g, "")
    .replaceAll("=3D", "=");
  rmSync(file);

  match(mail, subject);
  match(mail, new RegExp(`X-RcptTo: ${ADDRESS}`));
  doesNotMatch(mail, /P-4711/);
  const [link] = /http:\S+/.exec(mail)!;
  await p.page.goto(`${url}/healthz`);
  await p.page.goto(link);
  return link;
}

async function send(authorization: string, method: string, path: string, body?: string | object) {
  const json = typeof body === "object";
  const response = await fetch(`${url}/v1${path}`, {
    method,
    headers: { Authorization: authorization, "Content-Type": json ? "application/json" : "text/plain" },
    body: json ? JSON.stringify(body) : body,
  });
  const text = await response.text();
  ok(response.ok, text);
  return JSON.parse(text);
}

const output = (program: string, ...args: string[]) => execFileSync(program, args, { encoding: "utf8" }).trim();

async function choosePassword(p: Person, password: string) {
  await p.fill({ Password: password, "Password again": password });
  await p.click("Set password and sign in");
}

story("a clerk is invited, enrolls, forgets the password, hears of a study and declines it", null, async (p) => {
  const mail = await startMailServer(MAILDIR);
  const node = await startAlone(
    "serve",
    "--data=signin",
    "--min-free-disk=64MiB",
    "--public-url=http://$HTTP",
    `--smtp=${mail.url}`,
    "--mail-from=assay@example.org",
    "--mail-to=@stmary.example",
  );
  url = node.url;
  await send("", "POST", "/sql", "CREATE TABLE labs (patient TEXT, value INT) SUBJECT (patient) PER SOURCE PROTECTED");
  await send("", "PUT", "/tables/labs/load?source=H1&period=2025-01", "patient,value\nP-4711,5\n");
  await send("", "PUT", "/sources/H1", { name: "St Mary" });
  await send("", "POST", "/users", { name: "root", password: PASSWORD, roles: ["administrator"] });
  const root = `Bearer ${(await send(`Basic ${btoa(`root:${PASSWORD}`)}`, "POST", "/tokens", {})).token}`;

  await p.page.goto(url);
  await p.signIn("root");
  await p.open("setup");
  await p.click("Make sign-in strict");
  await p.see("127.0.0.1");
  await p.field("Sign-in is strict").check();
  await p.inspect("strict");
  await p.click("Save");
  await p.see("would stop programs that use a password: root");
  await p.page.getByLabel(/^The programs above/).check();
  await p.click("Save");
  await p.notified("Strict sign-in is on");

  await p.open("tables");
  await p.click("Opt-outs");
  await p.fill({ "Search by patient number": MARKUP });
  await p.click("Record an opt-out");
  await p.fill({ Hospital: MARKUP });
  await p.confirm({ Hospital: "H1", "Patient number, as the hospital writes it": MARKUP });
  await p.see("matches nobody");
  await p.click("Record an opt-out");
  await p.photograph("opt-out");
  await p.confirm({ Hospital: "H1", "Patient number, as the hospital writes it": "p-4711" });
  await p.click("Same patient");
  await p.confirm();
  await p.control("Same patient").waitFor({ state: "detached" });
  const listed = await send(root, "POST", "/sql", "SELECT source FROM opt_outs WHERE patient = 'P-4711'");
  equal(listed.rows.join(), "H1");

  await p.openAfresh("hospitals?tab=list");
  await p.click(/^Invite/, "St Mary");
  await p.fill({ "User name": MARKUP });
  await p.fill({ "User name": "cleo", "Mail address, for invitations and notices": ADDRESS });
  await p.page.keyboard.press("Enter");
  await p.see(`mailed to ${ADDRESS}`);
  await p.openAfresh("users");
  await p.page.getByLabel(/^Only those without/).check();
  await p.see(ADDRESS);
  await p.page.locator("td", { hasText: "root" }).waitFor({ state: "detached" });
  await p.photograph("dormant");
  await p.click("Sign out");
  await p.see("Forgot your password?");

  await followMail(p, /your invitation/);
  await choosePassword(p, "Password123!");
  await p.see("too common");
  await choosePassword(p, PASSWORD);
  await p.page.locator("#qr").screenshot({ path: join(scratch, "qr.png"), caret: "initial" });
  const key = new URL(output("zbarimg", "--quiet", "--raw", "--nodbus", join(scratch, "qr.png")));
  const codeAt = (time: string) => output("oathtool", "--totp", "-b", "-N", time, key.searchParams.get("secret")!);
  await p.inspect("enroll");
  await p.fill({ "Code from the app": MARKUP });
  await p.click("Confirm");
  await p.see("does not belong to the new key");
  const firstCode = codeAt("now");
  await p.fill({ "Code from the app": firstCode });
  await p.click("Confirm");
  await p.see("Keep your recovery codes");
  const [recovery, secondRecovery] = (await p.page.innerText("#codes")).split("\n");
  await p.photograph("recovery");
  await p.click("I have saved them");
  await p.click("Sign out");

  await p.click("Forgot your password?");
  for (const text of [MARKUP, ADDRESS]) await p.fill({ "User name or mail address": text });
  await p.click("Send the link");
  await p.see("a link is on its way");
  const link = await followMail(p, /choose a new password/);
  await choosePassword(p, "staple battery");
  for (const text of [MARKUP, firstCode]) await p.fill({ Code: text });
  await p.click("Continue");
  await p.see("has already been used");
  await p.fill({ Code: codeAt("now + 30 seconds") });
  await p.click("Continue");
  await p.control("Sign out").waitFor();
  await p.page.goto(link);
  await p.see("this link has expired or has already been used");

  await send(root, "PUT", "/studies/sugar", {
    purpose: "Patients like P-4711",
    ethics_approval: "EK 12/345",
    end: "2999-01-01",
    tables: [{ table: "labs", columns: ["value"] }],
  });
  await followMail(p, /The study sugar would use the rows of St Mary/);
  await p.see("EK 12/345");
  await p.click("Assay");
  await p.see("Waiting for you");
  await p.inspect("awaiting");
  await p.click(/^The study sugar would use/);
  await p.click("Decline");
  await p.confirm();
  equal((await send(root, "GET", "/studies/sugar")).answers[0].answer, "declines");
  equal(await p.page.evaluate(async () => (await (await fetch("/v1/me/awaiting")).json()).items.length), 0);

  await p.click("cleo");
  await p.click("Change mail address");
  await p.fill({
    "Mail address": "lab@stmary.example",
    "Current password": "staple battery",
    "Code from your app": MARKUP,
  });
  await p.confirm({ "Code from your app": recovery });
  await p.see("lab@stmary.example");
  await p.photograph("account-sign-in");

  await p.click("Replace the second factor");
  await p.see("Confirm that it is you");
  equal(await p.field("User name").inputValue(), "cleo");
  await p.fill({ Password: "staple battery" });
  await p.click("Continue");
  await p.field("Code from the app").waitFor();
  await p.fill({ "Code from the app": output("oathtool", "--totp", "-b", await p.page.innerText("#key")) });
  await p.click("Confirm");
  await p.fill({ Code: secondRecovery });
  await p.click("Continue");
  await p.see("Keep your recovery codes");
  for (const { child } of [node, mail]) child.kill("SIGKILL");
});
