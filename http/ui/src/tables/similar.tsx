import { hospitalLabel } from "../api/hospitals";
import { call, v1 } from "../api/http";
import { postStatement, selectRows } from "../api/sql";
import type { Table } from "../api/types";
import { useLoad } from "../state/load";
import { optOutText as text } from "../text/optout";
import { Confirm } from "../widgets/form";
import { Card } from "../widgets/layout";
import { List } from "../widgets/list";

const SIMILAR = "FROM opt_outs WHERE _period = 'similar'";

async function readSimilar() {
  const { rows } = await selectRows({ sql: `SELECT DISTINCT COALESCE(source, ''), patient ${SIMILAR} ORDER BY 1, 2` });
  return rows.map(([source, patient]) => ({ source: String(source), patient: String(patient) }));
}

/** The entry of its own comes first, so that the same patient is never shown in between. */
async function decide(params: { source: string; patient: string }, isSame: boolean) {
  if (isSame) await call("POST", v1`/opt-outs`, { body: params });
  const sql = `DELETE ${SIMILAR} AND COALESCE(source, '') = :source AND patient = :patient`;
  await postStatement(v1`/sql`, { sql, params });
}

/** Lists the numbers that are hidden only for their spelling. It shows nothing if there are none. */
export function SimilarNumbers({ list, done }: { list: Table; done(): void }) {
  const similar = useLoad(readSimilar, [list.rows]);
  if (!similar.data?.length) return null;
  const reload = () => [similar.reload(), done()];
  return (
    <Card title={text.similar}>
      <p>{text.similarNote}</p>
      <List
        label={text.similar}
        items={similar.data}
        columns={[
          [text.storedNumber, ({ patient }) => patient],
          [text.hospital, ({ source }) => hospitalLabel(source)],
        ]}
        actions={(entry) => (
          <>
            <Confirm verb={text.same} run={() => decide(entry, true).then(reload)}>
              <p>{text.sameEffect}</p>
            </Confirm>
            <Confirm verb={text.other} run={() => decide(entry, false).then(reload)}>
              <p>{text.otherEffect}</p>
            </Confirm>
          </>
        )}
      />
    </Card>
  );
}
