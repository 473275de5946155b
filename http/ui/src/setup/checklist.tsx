import { v1 } from "../api/http";
import { can, createsIn, me, setUpUsers } from "../api/me";
import type { Grant } from "../api/types";
import { type SetupStep, useChecklist } from "../cluster/checklist";
import { sentence } from "../lib/format";
import { SETUP_PAGES } from "../lib/manual";
import { useList, useTables } from "../state/load";
import { linkTo } from "../state/route";
import { LetAnalystsIn } from "../tables/patients";
import { deliveryText } from "../text/deliveries";
import { setupText } from "../text/setup";
import { Action } from "../widgets/form";
import { Card, Page } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await } from "../widgets/notice";
import { PlatformZone } from "./zone";

/** The steps that the console can do. The others are settings of the nodes. */
const SCREENS: Record<string, string> = {
  hospitals: linkTo("hospitals", { tab: "list" }),
  table: linkTo("tables"),
  expectations: linkTo("hospitals"),
};

function NextStep({ step }: SetupStep) {
  const label = setupText.steps[step]?.[1];
  if (step === "users") return <Action run={setUpUsers}>{label}</Action>;
  if (step === "sign-in" && can("administer"))
    return (
      <a class="button" href={linkTo("users", { tab: step })}>
        {label}
      </a>
    );
  if (SETUP_PAGES[step])
    return (
      <a class="button" href={SETUP_PAGES[step]} target="_blank" rel="noreferrer">
        {label}
      </a>
    );
  return SCREENS[step] && can("manage") ? (
    <a class="button" href={SCREENS[step]}>
      {label}
    </a>
  ) : null;
}

/** It is no step of the list, because a platform may give rows to studies alone. */
function ClosedTables() {
  const roles = useList<{ name: string; grants?: Grant[] }>(v1`/roles`);
  const granted = roles.data?.find(({ name }) => name === "analyst")?.grants?.map(({ table }) => table);
  const closed = useTables().data?.filter((table) => table.protected && granted?.includes(table.name) === false);
  if (!closed?.length) return null;
  return (
    <Card title={setupText.closedTables}>
      <List
        label={setupText.closedTables}
        items={closed}
        columns={[[deliveryText.table, ({ name }) => name]]}
        actions={(table) => <LetAnalystsIn table={table} done={roles.reload} />}
      />
    </Card>
  );
}

export function ChecklistScreen() {
  return (
    <Page title={setupText.checklist}>
      <Await value={useChecklist()}>
        {(steps) => (
          <Card title={setupText.progress(steps.filter(({ done }) => done).length, steps.length)}>
            <List
              label={setupText.checklist}
              items={steps}
              actions={(step) => !step.done && <NextStep {...step} />}
              columns={[
                [setupText.step, ({ step }) => <b>{setupText.steps[step]?.[0] ?? step}</b>],
                [
                  deliveryText.status,
                  ({ done }) => (
                    <span class={`badge ${done ? "good" : "info"}`}>{done ? setupText.done : setupText.open}</span>
                  ),
                ],
                [
                  setupText.state,
                  (each) => (
                    <div>
                      {sentence(each.what)}.
                      {SETUP_PAGES[each.step] && each.do && <p class="muted">{sentence(each.do)}.</p>}
                    </div>
                  ),
                ],
              ]}
            />
          </Card>
        )}
      </Await>
      {can("administer") && me.value.method !== "open" && <ClosedTables />}
      {createsIn("assay") && <PlatformZone />}
    </Page>
  );
}
