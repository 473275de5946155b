// The page to which a notice links. It runs the schedule's query with the reader's own rights.

import { orMissing, read, v1 } from "../api/http";
import { quoteName, quoteText } from "../api/names";
import { asSubquery, readStored, withChoices } from "../api/statement";
import type { Statement } from "../api/types";
import { readWatch, watchedQuestion } from "../ask/alert";
import { reopen } from "../ask/reopen";
import { requestOf } from "../ask/request";
import { formatTime } from "../lib/format";
import { OtherStudy, otherStudy } from "../names/study";
import { questionOf } from "../results/asked";
import { LiveResult } from "../results/result";
import { readTables, useLoad } from "../state/load";
import { linkTo, route } from "../state/route";
import { t } from "../text/en";
import { alertText as text } from "../text/schedules";
import { Card, Page } from "../widgets/layout";
import { Await, Notice } from "../widgets/notice";
import { AlertQuestion } from "./question";

interface Finding {
  title?: string;
  sql: string;
  view?: string;
  params?: Record<string, string>;
  database?: string;
  time_zone?: string;
  study?: string;
  due_at: string;
  once_per?: string;
  /** The values of that column in the rows that were new, as far as the reader has them. */
  keys?: string[];
  more?: boolean;
}

function statementOf({ sql, params, database, time_zone, once_per, keys = [] }: Finding, hidesKey: boolean): Statement {
  const stored = { ...readStored(sql), params, database, zone: time_zone };
  if (!once_per) return stored;
  const key = quoteName(once_per);
  const rows = `SELECT *${hidesKey ? ` EXCEPT (${key})` : ""} FROM ${asSubquery(stored.sql)} AS found`;
  return { ...stored, sql: `${rows}\nWHERE COALESCE(CAST(${key} AS CHAR), '') IN (${keys.map(quoteText).join(", ")})` };
}

async function readFinding(name: string, run: string, abort: AbortSignal) {
  const [finding, tables, own] = await Promise.all([
    read<Finding>(v1`/schedules/${name}/runs/${run}/finding`),
    readTables(),
    read(v1`/schedules/${name}`).catch(orMissing),
  ]);
  const kept = questionOf(finding);
  const asked = kept && (await reopen(kept, tables, abort));
  const request = asked && requestOf(watchedQuestion(asked, readWatch(kept.alert)));
  return { finding, kept, request, isOwn: !!own };
}

export function FindingScreen({ name, run }: { name: string; run: string }) {
  const loaded = useLoad((abort) => readFinding(name, run, abort), [name, run]);
  const { finding, kept, isOwn } = loaded.data ?? {};
  const actions = (
    <>
      {kept && (
        <a class="button" href={linkTo("ask", { ...kept, alert: undefined })}>
          {text.openQuestion}
        </a>
      )}
      {isOwn && (
        <a class="button" href={linkTo("schedules", { name })}>
          {text.openAlert}
        </a>
      )}
    </>
  );
  return (
    <Page
      title={finding ? (finding.title ?? name) : t.shell.schedules}
      about={finding && (finding.once_per ? text.found : text.foundNow)(formatTime(finding.due_at))}
      actions={actions}
    >
      <Await value={loaded}>{(data) => <Rows {...data} />}</Await>
    </Page>
  );
}

function Rows({ finding, kept, request }: Awaited<ReturnType<typeof readFinding>>) {
  const study = otherStudy({ study: finding.study, table: kept?.table });
  const count = finding.keys?.length ?? 0;
  return (
    <>
      {kept && (
        <Card title={text.question}>
          <AlertQuestion kept={kept} />
        </Card>
      )}
      {finding.more && <Notice tone="info">{text.foundMore(count)}</Notice>}
      {study ? (
        <OtherStudy study={study} />
      ) : finding.once_per && !count ? (
        <Notice tone="info">{text.foundNothing}</Notice>
      ) : (
        <LiveResult
          plain
          statement={withChoices(statementOf(finding, !!kept), route.value.params)}
          title={finding.title}
          labels={request?.labels}
          origins={request?.origins}
          figures={request?.outputs.flatMap((output) => ("measure" in output ? output.name : []))}
        />
      )}
    </>
  );
}
