import { deepEqual, equal } from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { range } from "../../src/lib/lists";
import { api, eventually, PASSWORD, scalar, scratch } from "./cluster";
import { type Person, story } from "./person";
import { MARKUP } from "./watch";

const HEADER = "Fall;Entnahme;Test;Wert\n";

const lines = (year: number, month: number, rows = 20) =>
  range(rows)
    .map((i) => `P${i};${10 + (i % 18)}.${String(month).padStart(2, "0")}.${year};CRP;${3 + (i % 5)},${month % 10}5\n`)
    .join("");

const expectRows = (year: number, rows: number) =>
  eventually(
    `${rows} rows in ${year}`,
    async () => (await scalar(`SELECT COUNT(*) FROM assays WHERE _period LIKE '${year}-%'`)) === rows,
  );

function dropAll(p: Person, files: [name: string, content: string | Buffer][]) {
  for (const [name, content] of files) writeFileSync(join(scratch, name), content);
  return p.page.locator("input[type=file]").setInputFiles(files.map(([name]) => join(scratch, name)));
}

function crc32(bytes: Buffer) {
  let crc = ~0;
  for (const byte of bytes) crc = range(8).reduce((c) => (c >>> 1) ^ (c & 1 ? 0xedb88320 : 0), crc ^ byte);
  return ~crc >>> 0;
}

/** Packs files into a ZIP archive, without compression. Their names must be ASCII. */
function zip(files: [name: string, content: string][]): Buffer {
  const shorts = (...values: number[]) => Buffer.from(new Uint16Array(values).buffer);
  const longs = (...values: number[]) => Buffer.from(new Uint32Array(values).buffer);
  let [members, directory] = [Buffer.of(), Buffer.of()];
  for (const [name, content] of files) {
    const [path, data] = [Buffer.from(name), Buffer.from(content)];
    const entry = [shorts(20, 0, 0, 0, 33), longs(crc32(data), data.length, data.length), shorts(path.length, 0)];
    const place = [shorts(0, 0, 0), longs(0, members.length)];
    directory = Buffer.concat([directory, longs(0x02014b50), shorts(20), ...entry, ...place, path]);
    members = Buffer.concat([members, longs(0x04034b50), ...entry, path, data]);
  }
  const end = [longs(0x06054b50), shorts(0, 0, files.length, files.length), longs(directory.length, members.length)];
  return Buffer.concat([members, directory, ...end, shorts(0)]);
}

const faultyCells = (p: Person) => p.page.locator("input[aria-invalid=true]");

story("a table expects a new hospital", null, async () => {
  await api("POST", "/sql", "CREATE TABLE assays (patient TEXT, taken DATE, test TEXT, value DECIMAL(9,2))", 1);
  const expected = { sources: ["Seeklinik"], periods: { from: "2025-01", to: "2025-12" }, due_day: 10 };
  await api("PUT", "/tables/assays/expectations", expected, 1);
  const clerk = { name: "archivist", roles: ["hospital"], attributes: { source: ["Seeklinik"] }, password: PASSWORD };
  await api("POST", "/users", clerk, 1);
});

story("a clerk sends a year in one file and fixes three cells without leaving the page", "archivist", async (p) => {
  await p.see("What assays expects");
  await p.see("The file for January 2025 was due on Feb 10, 2025");
  await p.open("deliveries?year=2025");
  await p.see("Due Mar 10, 2025");
  await p.inspect("year-calendar");
  await p.click("Send a file");
  await p.see("What assays expects");
  await p.inspect("year-start");

  const faults: Record<number, string> = {
    3: "P90;14.03.2025;CRP;4,2o\nP91;32.03.2025;CRP;4,20\n",
    9: "P92;14.09.2025;CRP;5,1 mg\n",
  };
  await p.drop(
    "labor.csv",
    HEADER + range(12).reduce((all, i) => all + lines(2025, i + 1) + (faults[i + 1] ?? ""), ""),
  );
  await p.see("file's headings differ");
  await p.inspect("year-headings");
  await p.choose('Your column "Fall" is', "patient");
  await p.click("Use these columns");
  await p.see("Load 12 months, 240 rows");
  await p.page.getByText("2 rows rejected").click();
  equal(await p.page.locator("mark").first().innerText(), "4,2o");
  await p.inspect("year-proposed");
  await p.click("Load 12 months, 240 rows");
  await p.see("Stored safely: 12 months, 240 rows");

  await p.page.reload();
  await p.see("This day or time does not exist");
  const values = () => faultyCells(p).evaluateAll((inputs) => inputs.map((input) => (input as HTMLInputElement).value));
  deepEqual(await values(), ["4,2o", "32.03.2025", "5,1 mg"]);
  await p.fill({ "Cell: Wert, line 62": "4,20", "Cell: Entnahme, line 63": "31.03.2025" });
  await p.inspect("year-cells");
  await p.fill({ "Cell: Wert, line 184": MARKUP });
  await p.click("Save 3 corrected rows");
  await p.see("Still wrong, and not loaded: 1 row");
  await eventually("one cell left", async () => (await values()).join() === MARKUP);
  await p.fill({ "Cell: Wert, line 184": "5,10" });
  await p.page.keyboard.press("Enter");
  await p.see("No rejected rows are left");
  await expectRows(2025, 243);
  equal(await scalar("SELECT _period FROM assays WHERE patient = 'P91'"), "2025-03");
  equal(new URL(p.page.url()).hash.split("?")[0], "#/send");
});

story("twelve files need no mapping, and a wrong name is put right", "archivist", async (p) => {
  const names = [
    "2024-01",
    "202402",
    "Mar 2024",
    "04_2024",
    "Labor Mai 2024",
    "2024_6",
    "2024-07",
    "export",
    "2024-07 (2)",
  ];
  await p.click("Send a file");
  await dropAll(
    p,
    range(12).map((i) => [`${names[i] ?? `labs_${i + 1}.2024`}.csv`, HEADER + lines(2024, i + 1)]),
  );
  await p.see("Another file is for this month too");
  await p.see("read with the columns that were confirmed");
  await p.inspect("year-files");
  await p.choose("Month of 2024-07 (2).csv", "September 2024");
  await p.click("Load 12 months, 240 rows");
  await p.see("Stored safely: 12 months");
  await expectRows(2024, 240);
  equal(await scalar("SELECT COUNT(*) FROM assays WHERE DATE_FORMAT(taken, '%Y-%m') <> _period"), 0);
});

story("an archive replaces a month only knowingly, and goes on after a failure", "archivist", async (p) => {
  const archive = zip([
    ["README.txt", "Exported by the laboratory."],
    ["2023/November.csv", HEADER + lines(2023, 11)],
    ["2023/December.csv", HEADER + lines(2023, 12) + lines(2023, 12, 4).replaceAll("CRP;", "CRP;x")],
    ["2024/January.csv", HEADER + lines(2024, 1, 25)],
    ["2024/February.csv", HEADER + lines(2024, 2, 25)],
    ["2024/March.csv", HEADER + lines(2024, 3)],
  ]);
  await p.open("send?table=assays&period=2024-01");
  await dropAll(p, [["winter.zip", archive]]);
  await p.click("Load it as one delivery per month");
  await p.see("Load 1 month, 20 rows");
  await p.see("README.txt");
  await p.page
    .locator("tr", { hasText: "2024/January.csv" })
    .getByLabel(/^Replace them/)
    .check();
  await p.inspect("year-archive");
  await p.click("Load 2 months, 45 rows");
  await p.see("Received so far: November 2023, January 2024, March 2024");
  await p.see("December 2023: Too many rows have problems");
  await p.inspect("year-partly");
  await expectRows(2024, 245);

  await p.click("Continue with the good rows");
  await p.click("Load 1 month, 20 rows");
  await p.see("Not loaded: 2024/February.csv");
  await expectRows(2023, 40);
  await expectRows(2024, 245);
});

story("a month's page tells its story, and mends it", "archivist", async (p) => {
  await p.open("deliveries?table=assays&year=2023");
  await p.click(/^December/);
  await p.see(/20 rows, 4 rejected · sent by archivist/);
  await p.fill({ "Cell: Fall, line 22": MARKUP, "Cell: Wert, line 22": "3,25" });
  await p.click("Save 1 corrected row");
  await p.see(/^Correction$/);
  await p.inspect("month");
  await p.click("Undo delivery");
  await p.confirm();
  await p.see("Undone");
  await eventually("four open cells", async () => (await faultyCells(p).count()) === 4);

  await p.page.locator("li", { hasText: "winter.zip" }).getByRole("link", { name: "Receipt" }).click();
  await p.see("For your records");
  await p.fill({ "Cell: Fall, line 23": MARKUP });

  await api("PUT", "/tables/assays/checks", { rows_change: 0.5 }, 1);
  await p.open("month?table=assays&source=Seeklinik&period=2025-12");
  await p.see("Jan 10, 2026");
  await p.drop("few.csv", HEADER + lines(2025, 12, 3));
  await p.page.getByLabel(/^Replace them/).check();
  await p.click("Replace the whole month with 3 rows");
  await p.see("held until a data steward");
});

story("a steward decides on the month's page, and has the columns forgotten", "steward1", async (p) => {
  await p.open("month?table=assays&source=Seeklinik&period=2025-12");
  await p.see("few.csv");
  await p.see("This file has 3 rows, but November 2025 had 20");
  await p.inspect("month-held");
  await p.click("Approve");
  await p.see("Replaced");
  await expectRows(2025, 226);

  await p.open("tables?table=assays&tab=mappings");
  await p.see("Wert → value");
  await p.inspect("remembered");
  await p.click("Forget");
  await p.confirm();
  await p.see("None yet");
  await api("DELETE", "/tables/assays");
});
