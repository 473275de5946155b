import { call, read, v1 } from "../api/http";
import { createsIn, type Identity, me } from "../api/me";
import { readPlatform } from "../api/platform";
import { PLATFORM_ZONE, platformZone } from "../lib/zone";
import { FileStep } from "../send/file";
import { FilePreview, readingOptions } from "../send/preview";
import { useList, useLoad } from "../state/load";
import { linkTo, linkWith, redirect, route } from "../state/route";
import { notify } from "../state/toast";
import { databaseText, tableText } from "../text/tables";
import { Select } from "../widgets/form";
import { Card, Page } from "../widgets/layout";
import { Await } from "../widgets/notice";
import { type Blueprint, BlueprintForm } from "./blueprint";
import type { Reading } from "./understood";

export function NewTableScreen() {
  return (
    <Page title={tableText.newTable} about={tableText.intro}>
      <Await value={useList<{ name: string }>(v1`/databases`)}>
        {(all) => <Steps databases={all.map(({ name }) => name).filter(createsIn)} />}
      </Await>
    </Page>
  );
}

function Steps({ databases }: { databases: string[] }) {
  const first = databases.includes("assay") ? "assay" : (databases[0] ?? "assay");
  const { database = first } = route.value.params;
  const prefix = database === "assay" ? "" : `${database}.`;
  return (
    <>
      {databases.some((name) => name !== "assay") && (
        <div class="row">
          <Select
            label={databaseText.database}
            value={database}
            choices={databases}
            onChange={(database) => redirect(linkWith({ database }))}
          />
        </div>
      )}
      <FileStep>
        {([{ id, filename = "" }]) => <Proposal id={id} prefix={prefix} name={tableNameOf(filename)} />}
      </FileStep>
    </>
  );
}

/** "Lab results 2025-01.csv.gz" becomes "lab_results". */
const tableNameOf = (file: string) =>
  file
    .split(".")[0]
    .toLowerCase()
    .match(/\p{L}+/gu)
    ?.join("_") ?? "";

function Proposal({ id, prefix, name }: { id: string; prefix: string; name: string }) {
  const options = readingOptions();
  const propose = (patient_column?: string, layout?: string, tests_column?: string) =>
    read<Blueprint>(v1`/uploads/${id}/blueprint`, { ...options, patient_column, layout, tests_column });
  const proposal = useLoad(async () => {
    const [plan] = await Promise.all([propose(), readPlatform()]);
    // The first table of results decides the platform's zone.
    const here = Intl.DateTimeFormat().resolvedOptions().timeZone;
    const time_zone = platformZone.value || here === "UTC" ? PLATFORM_ZONE : here;
    return { ...plan, measure: { time_zone, ...plan.measure } };
  }, [id, options]);

  async function create(typed: string, plan: Blueprint) {
    const table = typed.startsWith(prefix) ? typed : prefix + typed;
    await call("POST", v1`/tables/${table}/blueprint`, { body: plan });
    me.value = await read<Identity>(v1`/me`); // patients bring their screens into the menu
    notify(tableText.created);
    redirect(linkTo("send", { ...route.value.params, table }));
  }

  return (
    <>
      <Card title={tableText.proposedTemplate}>
        <Await value={proposal}>
          {(plan) => (
            <BlueprintForm
              draftOf={JSON.stringify([id, options])}
              name={name}
              proposed={plan}
              proposeFor={propose}
              read={(body) => call<Reading>("POST", v1`/uploads/${id}/reading`, { params: options, body })}
              create={create}
            />
          )}
        </Await>
      </Card>
      <FilePreview id={id} refused={!!proposal.error} />
    </>
  );
}
