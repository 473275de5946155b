import { selectRows } from "../api/sql";
import { announce } from "../api/warnings";
import { formatCount, formatTime } from "../lib/format";
import { useLoad } from "../state/load";
import { linkTo } from "../state/route";
import { notify } from "../state/toast";
import { deliveryText } from "../text/deliveries";
import { tableText } from "../text/tables";
import { storageText } from "../text/storage";
import { Confirm } from "../widgets/form";
import { Card } from "../widgets/layout";
import { List } from "../widgets/list";

const STEPS = "SELECT table_name, kind, UNIX_TIMESTAMP(kept_until), row_count, undo_statement FROM assay.undoable";

async function readSteps() {
  const { rows } = await selectRows({ sql: STEPS });
  return rows.map(([table, kind, until, count, sql]) => ({
    table: String(table),
    kind: String(kind),
    until: new Date(Number(until) * 1000).toISOString(),
    rows: Number(count),
    sql: String(sql ?? ""),
  }));
}

/** Lists the destructive steps that the user may take back, if there are any. */
export function Undoable({ reload }: { reload(): void }) {
  const steps = useLoad(readSteps, []);
  if (!steps.data?.length) return null;

  async function undo(sql: string) {
    announce((await selectRows({ sql })).warnings);
    notify(tableText.undone);
    steps.reload();
    reload();
  }

  return (
    <Card title={tableText.undoable}>
      <List
        label={tableText.undoable}
        items={steps.data}
        columns={[
          [deliveryText.table, (step) => step.table],
          [deliveryText.status, (step) => tableText.steps[step.kind]],
          [deliveryText.rows, (step) => formatCount(step.rows)],
          [tableText.keptUntil, (step) => formatTime(step.until)],
        ]}
        actions={({ table, sql }) =>
          sql ? (
            <Confirm verb={tableText.undo} run={() => undo(sql)}>
              <p>{tableText.undoEffect(table)}</p>
            </Confirm>
          ) : (
            <a class="button" href={linkTo("tables", { table, tab: "storage" })}>
              {storageText.setLimits}
            </a>
          )
        }
      />
    </Card>
  );
}
