// Also runs alone: node test/run.js e2e/publications
import "./setup";
import { deepEqual } from "node:assert/strict";
import { api, eventually } from "./cluster";
import { story } from "./person";

const publication = async () => (await api("GET", "/tables/exported/publication")).json();
const isPublished = async () => (await publication()).published;

story("a steward sees what a table's Iceberg copy takes, and removes it", "steward1", async (p) => {
  await api("PUT", "/tables/exported/load?source=Northside&period=2024-01", "ward,n\nA,1\n");
  await api("PUT", "/tables/exported/publication", { published: true });
  await eventually("the copy", async () => (await publication()).cost?.linked_bytes);
  await p.open("tables?table=exported&tab=storage");
  await p.see("shares disk space with the mirror");
  await p.inspect("table-publication");

  await p.click("Unpublish");
  await p.see("Other engines lose the table at once");
  await p.confirm();
  await p.page.getByRole("button", { name: "Publish", exact: true }).waitFor();
  deepEqual(await isPublished(), false);
});

story("an operator publishes a table again", "operator1", async (p) => {
  await p.go("Cluster");
  await p.click("Other engines");
  await p.see("Size of all copies");
  await p.inspect("publications");

  await p.click("Publish", "exported");
  await p.confirm();
  await eventually("the setting", isPublished);
  await api("DELETE", "/tables/exported");
});
