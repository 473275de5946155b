import { equal } from "node:assert/strict";
import { api, eventually, nodes, scalar } from "./cluster";
import { story } from "./person";

story("an auditor finds the clerk's work", "auditor1", async (p) => {
  await p.go("Audit log");
  await p.fill({ User: "clerk" });
  await p.page.keyboard.press("Enter");
  await p.see(/^clerk$/);
  await p.inspect("audit");
});

story("a page that refreshes itself does not count as activity", "operator1", async (p) => {
  const nextRequest = async () => (await p.page.waitForRequest("**/v1/**")).headers()["assay-automatic"];
  await p.go("Cluster");
  await p.see(/^Healthy/);
  equal(await nextRequest(), "1");

  await Promise.all([p.page.waitForRequest((r) => !r.headers()["assay-automatic"]), p.click("Jobs")]);
  await p.page.context().clearCookies(); // as if the session had ended
  await p.see("Password or token");
  await p.signIn("operator1");
  await p.see("Verify all data");
});

story("an operator backs up and drains", "operator1", async (p) => {
  await p.go("Cluster");
  await p.see(/^Healthy/);
  await p.inspect("cluster");

  await p.click("Mirror and backups");
  await p.click("Back up now");
  await p.inspect("backups");

  await p.click("Nodes");
  await p.click("Drain", "n3");
  await p.see("The other nodes can take over");
  await p.inspect("drain");
  await p.confirm();
  await p.see(/^Drained$/);
  await p.click("Jobs");
  await p.see("Finished");
  await p.click("Verify all data");
  await p.confirm();
  await p.click("Result", "Verify");
  await p.see("Damaged");
  await p.click("Close");
  await p.inspect("jobs");

  await p.click("Nodes");
  await p.click("Return to service");
  await p.page.locator("tr", { hasText: "n3" }).getByText("Ready").waitFor();
});

story("work goes on after a node is killed", "root", async (p) => {
  const rows = await scalar("SELECT COUNT(*) FROM labs");
  nodes[2].child.kill("SIGKILL");
  await p.click("Cluster");
  await p.see(/^Unreachable$/);
  await eventually("a leader", async () =>
    /^n[12]$/.test((await (await api("GET", "/cluster", undefined, 1)).json()).leader),
  );
  await p.inspect("degraded");

  await p.click("Ask");
  await p.seeFigure(rows);
  await p.click("Cluster");
  await p.click("Remove", "n3");
  await p.confirm();
  await p.page.locator("tr", { hasText: "n3" }).waitFor({ state: "detached" });
});
