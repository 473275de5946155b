import axe from "axe-core";
import { deepEqual } from "node:assert/strict";
import { execSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { type Browser, chromium, type Page } from "playwright-core";
import { serveFromDisk } from "./assets";
import { nodes, PASSWORD, PATIENCE_MS, scratch } from "./cluster";

const SHOTS = "../../.tools/e2e";
const DESKTOP = { width: 1280, height: 800 };

export let browser: Browser;

export async function startBrowser() {
  const executablePath = execSync("command -v chromium || command -v chromium-browser", { encoding: "utf8" }).trim();
  const args = [
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
  ];
  browser = await chromium.launch({ executablePath, args });
}

/** Uses the console by its visible labels, and notes whatever no screen may do. */
export class Person {
  faults: string[] = [];

  constructor(readonly page: Page) {
    page.setDefaultTimeout(PATIENCE_MS);
    page.on("pageerror", (error) => this.faults.push(String(error.stack)));
    page.on("console", (line) => /Content.Security.Policy|Trusted/.test(line.text()) && this.faults.push(line.text()));
    page.on(
      "request",
      (r) =>
        r.url().startsWith("data:") || nodes.some(({ url }) => r.url().startsWith(url)) || this.faults.push(r.url()),
    );
  }

  /** The open dialog, or else the page. */
  private get front() {
    return this.page.locator("dialog[open], body:not(:has(dialog[open]))");
  }

  open = (screen: string) => this.page.goto(new URL(`/#/${screen}`, this.page.url()).href);
  see = (text: string | RegExp) => this.page.getByText(text).filter({ visible: true }).first().waitFor();
  field = (label: string) => this.front.getByLabel(label, { exact: true }).filter({ visible: true }).last();
  choose = (label: string, option: string) => this.field(label).selectOption({ label: option });

  click(name: string | RegExp, row?: string) {
    const scope = row ? this.front.locator("tr", { hasText: row }) : this.front;
    return scope
      .getByRole("button", { name, exact: true })
      .or(scope.getByRole("link", { name, exact: true }))
      .first()
      .click();
  }

  async fill(fields: Record<string, string>) {
    for (const [label, value] of Object.entries(fields)) await this.field(label).fill(value);
  }

  /** Submits the open dialog, and waits for it to close. */
  async confirm(fields = {}) {
    await this.fill(fields);
    await this.page.locator("dialog form > button").click();
    await this.page.locator("dialog").waitFor({ state: "detached" });
  }

  async signIn(user: string) {
    await this.fill({ "User name": user, "Password or token": PASSWORD });
    await this.page.keyboard.press("Enter");
    await this.page.locator("header").waitFor();
  }

  /** Chooses a file. Without content, it is the one written earlier. */
  drop(name: string, content?: string) {
    if (content) writeFileSync(join(scratch, name), content);
    return this.page.locator("input[type=file]").setInputFiles(join(scratch, name));
  }

  async download(name: string): Promise<Buffer> {
    const [download] = await Promise.all([this.page.waitForEvent("download"), this.click(name)]);
    return readFileSync(await download.path());
  }

  async write(sql: string) {
    await this.field("SQL editor").press("ControlOrMeta+a");
    await this.page.keyboard.insertText(sql);
  }

  async run(sql: string) {
    await this.write(sql);
    await this.page.keyboard.press("ControlOrMeta+Enter");
  }

  /** Checks and photographs the screen: light, dark and 320 pixels wide. */
  async inspect(name: string) {
    const { page } = this;
    await page.locator("[aria-busy]").first().waitFor({ state: "detached" });
    if (await page.locator("img").count()) this.faults.push(`${name}: text became markup`);
    if (process.env.ASSAY_E2E_QUICK) return void (await this.photograph(`${name}-light`));
    if (!(await page.evaluate("!!window.axe"))) await page.evaluate(axe.source);

    for (const colorScheme of ["dark", "light"] as const) {
      await page.emulateMedia({ colorScheme });
      const options = { preload: false, resultTypes: ["violations"], rules: { "target-size": { enabled: true } } };
      const found: axe.Result[] = await page.evaluate(`axe.run(${JSON.stringify(options)}).then((r) => r.violations)`);
      this.faults.push(...found.map(({ id, nodes }) => `${name}, ${colorScheme}: ${id}: ${nodes[0].html}`));
      await this.photograph(`${name}-${colorScheme}`);
    }

    await page.setViewportSize({ width: 320, height: 640 });
    await this.photograph(`${name}-phone`);
    if (await page.evaluate("document.documentElement.scrollWidth > 320"))
      this.faults.push(`${name}: too wide for a phone`);
    await page.setViewportSize(DESKTOP);
  }

  photograph = (name: string) =>
    this.page.screenshot({ path: `${SHOTS}/${name}.png`, fullPage: true, caret: "initial" });
}

/** A test in a fresh browser profile, signed in at the second node. Each story builds on the earlier ones. */
export function story(title: string, user: string | null, steps: (person: Person) => Promise<void>) {
  test(title, async (t) => {
    const context = await browser.newContext({ viewport: DESKTOP, timezoneId: "America/New_York" });
    if (process.env.ASSAY_E2E_FROM_DISK) await serveFromDisk(context);
    const person = new Person(await context.newPage());
    try {
      if (user) {
        await person.page.goto(nodes[1].url);
        await person.signIn(user);
      }
      await steps(person);
    } catch (error) {
      t.diagnostic([...person.faults, await person.page.innerText("body")].join("\n").replace(/\n+/g, " | "));
      throw error;
    } finally {
      await context.close();
    }
    deepEqual(person.faults, []);
  });
}
