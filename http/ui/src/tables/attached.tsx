import { useState } from "preact/hooks";
import { call, v1 } from "../api/http";
import { manages } from "../api/me";
import type { Table } from "../api/types";
import { plainWords } from "../deliveries/words";
import { formatCount, formatTime, sentence } from "../lib/format";
import { linkTo } from "../state/route";
import { attachedText as text } from "../text/attached";
import { Action } from "../widgets/form";
import { Card, Facts } from "../widgets/layout";
import { List } from "../widgets/list";
import { Notice } from "../widgets/notice";

interface Outcome {
  unchanged: boolean;
  left_out?: { path: string; reason: string; bookkeeping?: boolean }[];
  warnings?: { code: string; message: string }[];
}

const listed = (label: string, names: string[] = []): [string, string] | false =>
  names.length > 0 && [label, names.join(", ")];

/** Says which state of its external files a table holds, and refreshes it. */
export function Attached({ table, reload }: { table: Table; reload(): void }) {
  const [outcome, setOutcome] = useState<Outcome>();
  const { attached, holds } = table;
  if (!attached) return null;
  const options = holds?.options ?? {};
  const hasTimes = table.columns.some(({ type }) => type === "TIMESTAMP");

  async function refresh() {
    setOutcome(await call<Outcome>("POST", v1`/tables/${table.name}/attach`, { body: {} }));
    reload();
  }

  return (
    <>
      <Card
        title={text.title}
        actions={
          manages(table) && (
            <>
              <a class="button" href={linkTo("schedules", { refresh: table.name, database: table.database })}>
                {text.schedule}
              </a>
              <Action primary run={refresh}>
                {text.refresh}
              </Action>
            </>
          )
        }
      >
        <p class="muted">{text.explanation}</p>
        <Facts items={[[text.location, <code>{attached.location}</code>]]} />
        <Facts
          items={[
            [text.format, text.formats[attached.format] ?? attached.format],
            [text.version, holds?.version ?? text.unknownVersion],
            !!holds && [text.since, formatTime(holds.since)],
            [text.rows, formatCount(table.rows)],
            hasTimes && [text.zone, options.time_zone ?? text.noZone],
            !!options.subseconds && [text.nanoseconds, text.cut],
            listed(text.excluded, options.exclude),
            listed(text.only, options.columns),
            listed(text.hex, options.hex),
            listed(
              text.partitionTypes,
              Object.entries(options.partition_types ?? {}).map((pair) => pair.join(" ")),
            ),
          ]}
        />
        {outcome && <Refreshed outcome={outcome} />}
      </Card>
      <Card title={text.columns}>
        <List
          label={text.columns}
          items={table.columns}
          columns={[
            [text.column, ({ name }) => name],
            [text.type, ({ type }) => type],
          ]}
        />
      </Card>
    </>
  );
}

function Refreshed({ outcome: { unchanged, left_out = [], warnings = [] } }: { outcome: Outcome }) {
  const missed = left_out.filter(({ bookkeeping }) => !bookkeeping);
  return (
    <>
      <Notice tone="good">{unchanged ? text.unchanged : text.refreshed}</Notice>
      {warnings.map(
        ({ code, message }) => code !== "files-left-out" && <Notice tone="warn">{plainWords(message)}</Notice>,
      )}
      {missed.length > 0 && (
        <>
          <h3>{text.leftOut}</h3>
          <List
            label={text.leftOut}
            items={missed}
            columns={[
              [text.file, ({ path }) => <code>{path}</code>],
              [text.reason, ({ reason }) => sentence(reason)],
            ]}
          />
        </>
      )}
    </>
  );
}
