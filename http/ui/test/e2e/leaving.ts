import { equal } from "node:assert/strict";
import { api, eventually, items } from "./cluster";
import { story } from "./person";

const SLOW = "SELECT SLEEP(250) AS n";
const running = () => items("/queries?running=1");
const stopped = () => eventually("the query to stop", async () => !(await running()).length);

story("a slow card shows its progress, and stops when its reader leaves", "root", async (p) => {
  await api("PUT", "/dashboards/slow", { cards: [{ kind: "figure", title: "Slow", sql: SLOW }] }, 1);
  await p.open("dashboard?name=slow");
  await p.see(/^Running… \d+ second/);
  await p.click("Stop");
  await stopped();
  await p.click("Try again");
  await p.see(/^Running…/);
  await p.openAfresh("account");
  await stopped();
  await api("DELETE", "/dashboards/slow");
});

story("a long query stops when its reader leaves, unless it is in the background", "analyst1", async (p) => {
  for (const leave of [() => p.open("account"), () => p.openAfresh("account")]) {
    await p.open("sql");
    await p.run(SLOW);
    await p.control("Stop").waitFor();
    await leave();
    await stopped();
  }

  await p.open("sql");
  await p.run(SLOW);
  await p.click("Continue in the background");
  await p.run("SELECT 6 * 7");
  await p.see(/^42$/);
  await p.openAfresh("sql");
  await p.click(/in the background$/);
  await p.see("It goes on if you leave");
  equal((await running()).length, 1);
  await p.click("Stop");
  await stopped();
});
