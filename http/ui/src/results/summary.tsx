import { selectRows } from "../api/sql";
import type { Query, Statement } from "../api/types";
import { extremesInWords, formatFigure } from "../lib/format";
import type { Cell } from "../lib/values";
import { useLoad } from "../state/load";
import { t } from "../text/en";
import { Facts } from "../widgets/layout";
import { Await, Notice } from "../widgets/notice";

/** The server summarizes all rows, as of the moment of the query. */
export function Summary({ query, statement }: { query: Query; statement: Statement }) {
  const sql = `SUMMARIZE ${statement.sql}`;
  const value = useLoad(
    (abort) => selectRows({ ...statement, sql }, abort, query.catalog_index || query.created_at),
    [query.id],
  );
  return (
    <Await value={value}>
      {({ columns, rows, warning }) => (
        <>
          {warning && <Notice tone="warn">{warning}</Notice>}
          <div class="summaries">
            {rows.map((row) => (
              <ColumnSummary facts={Object.fromEntries(columns.map(({ name }, i) => [name, row[i]]))} />
            ))}
          </div>
        </>
      )}
    </Await>
  );
}

function ColumnSummary({ facts }: { facts: Record<string, Cell> }) {
  // The lowest and highest values are data, so they stay as they are.
  const shown = (key: string, cell: string) => (/^(min|max)$/.test(key) ? cell : formatFigure(cell));
  return (
    <section>
      <b>{facts.column_name}</b> <small class="muted">{facts.column_type}</small>
      <Facts
        items={Object.entries({ ...t.statistics, ...extremesInWords(facts.column_type) }).map(([key, label]) => {
          const cell = facts[key] ?? null;
          return cell !== null && [label, shown(key, cell)];
        })}
      />
    </section>
  );
}
