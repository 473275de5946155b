import { doesNotMatch, match, rejects } from "node:assert/strict";
import { range } from "../../src/lib/lists";
import { api, scalar } from "./cluster";
import { ENDLESS } from "./data";
import { story } from "./person";
import { MARKUP } from "./watch";

story("an operator finds the expensive statement, sees why, and cancels it", "operator1", async (p) => {
  await p.see("Running and waiting");
  for (const i of range(20)) {
    await scalar(`SELECT COUNT(*)${" + 1".repeat(i % 7)} AS planted${i} FROM labs WHERE patient = 'planted${i}'`);
  }
  const canceled = rejects(scalar(`${ENDLESS} WHERE a.patient <> 'planted' /* planted */`));
  await p.fill({ User: MARKUP });
  await p.page.keyboard.press("Enter");
  await p.see("No such query has run in this time");
  await p.fill({ User: "root" });
  await p.page.keyboard.press("Enter");
  await p.fill({ "Table or word in the statement": `${MARKUP} unheard` }); // other stories name a table with the markup
  await p.page.getByRole("group", { name: "Recent queries" }).waitFor({ state: "detached" });
  await p.fill({ "Table or word in the statement": "LABS count" });
  await p.page.getByRole("group", { name: "Recent queries" }).waitFor();
  const running = p.page.getByRole("group", { name: "Running and waiting" });
  await running.getByText("Large join").waitFor();
  await p.inspect("activity");

  await running.getByRole("link", { name: /^SELECT MAX/ }).click();
  await p.see("A join pairs each row with very many others");
  await p.see("Rows and bytes are shown only");
  await p.click("Cancel query");
  await p.confirm();
  await canceled;
  await p.see("query-canceled");
  await p.see("Hash join");
  await p.inspect("activity-query");

  const id = new URLSearchParams(p.page.url().split("?")[1]).get("query");
  for (const path of ["/activity/queries?limit=1000", `/activity/queries/${id}`]) {
    const kept = await (await api("GET", path)).text();
    match(kept, /SELECT MAX/);
    doesNotMatch(kept, /planted/);
  }
});
