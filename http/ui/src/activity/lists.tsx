import { call, orMissing, type Params, v1 } from "../api/http";
import { formatCount, formatTime } from "../lib/format";
import { linkWith } from "../state/route";
import { activityText as text } from "../text/activity";
import { t } from "../text/en";
import { Confirm } from "../widgets/form";
import { ListCard, type ListColumn } from "../widgets/list";
import { Badge } from "../widgets/notice";
import { formatSeconds, isActive, type Statement, type TrackedQuery, useActivity } from "./api";

const statementLink = (q: TrackedQuery) => (
  <a class="statement" href={linkWith({ query: q.id })}>
    <code>{q.statement}</code>
  </a>
);
const duration = (q: TrackedQuery) => formatSeconds(q.queued_seconds + q.running_seconds);
const reason = (q: TrackedQuery) => (q.waits_for ? text.waitsFor(q.waits_for) : q.cause && text.causes[q.cause.code]);

export function CancelQuery({ query, reload }: { query: TrackedQuery; reload(): void }) {
  const cancel = () =>
    call("DELETE", v1`/queries/${query.id}`)
      .catch(orMissing)
      .then(reload);
  return (
    <Confirm verb={text.cancel} run={cancel}>
      <p class="statement">
        {query.user} <code>{query.statement}</code>
      </p>
      <p>{t.cluster.killEffect}</p>
    </Confirm>
  );
}

export function Queries({ label, empty, filter }: { label: string; empty: string; filter: Params }) {
  const queries = useActivity<TrackedQuery>("queries", filter);
  const columns: ListColumn<TrackedQuery>[] = [
    [text.statement, statementLink],
    [text.user, (q) => q.user],
    [text.status, (q) => <Badge state={q.state} />],
    [text.time, duration],
    [text.cpu, (q) => q.work && formatSeconds(q.work.cpu_seconds)],
    [text.why, reason],
  ];
  const live = filter.state === "active";
  return (
    <ListCard
      label={label}
      value={queries}
      empty={empty}
      step={10}
      columns={live ? columns : [...columns, [text.started, (q) => formatTime(q.started_at)]]}
      actions={live ? (q) => isActive(q) && <CancelQuery query={q} reload={queries.reload} /> : undefined}
    />
  );
}

export function Statements({ filter }: { filter: Params }) {
  return (
    <ListCard
      label={text.expensive}
      value={useActivity<Statement>("statements", filter)}
      empty={text.none}
      step={10}
      columns={[
        [text.statement, (s) => statementLink(s.slowest)],
        [text.runs, (s) => formatCount(s.runs)],
        [text.cpu, (s) => s.slowest.work && formatSeconds(s.cpu_seconds)],
        [text.slowest, (s) => duration(s.slowest)],
        [text.why, (s) => reason(s.slowest)],
      ]}
    />
  );
}
