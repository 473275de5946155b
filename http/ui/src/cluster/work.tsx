import { ApiError, call, orMissing, read, v1 } from "../api/http";
import type { Job, Query } from "../api/types";
import { formatTime, sentence } from "../lib/format";
import { useList } from "../lib/load";
import { t } from "../text/en";
import { notify, openDialog } from "../widgets/dialog";
import { Action, Confirm } from "../widgets/form";
import { ListCard } from "../widgets/list";
import { Badge, Failure, Progress } from "../widgets/notice";
import { CLUSTER_REFRESH_MS } from "./screen";

export const startJob = (path: string) => call("POST", path).then(() => notify(t.cluster.jobStarted));

export function RunningQueries() {
  const queries = useList<Query>(v1`/queries`, { running: 1 }, CLUSTER_REFRESH_MS);
  return (
    <ListCard
      label={t.cluster.runningQueries}
      value={queries}
      empty={t.cluster.noQueryIsRunning}
      columns={[
        [t.tables.who, (q) => q.who],
        [t.cluster.started, (q) => formatTime(q.created_at)],
        [t.cluster.query, (q) => <code>{q.id}</code>],
      ]}
      actions={({ id, who }) => (
        <Confirm
          verb={t.cluster.kill}
          run={() =>
            call("DELETE", v1`/queries/${id}`)
              .catch(orMissing)
              .then(queries.reload)
          }
        >
          <p>
            {who} · <code>{id}</code>
          </p>
        </Confirm>
      )}
    />
  );
}

async function showOutcome({ id, kind }: Job) {
  const { error, result } = await read<Job>(v1`/jobs/${id}`);
  openDialog(
    sentence(kind),
    error ? (
      <Failure error={new ApiError(error)} />
    ) : (
      <pre>{JSON.stringify(result, null, 2) ?? t.cluster.noOutcome}</pre>
    ),
  );
}

export function Jobs() {
  const jobs = useList<Job>(v1`/jobs`, {}, CLUSTER_REFRESH_MS);
  const tasks = Object.entries({
    verify: t.cluster.verifyAllData,
    repair: t.cluster.repair,
    rebalance: t.cluster.rebalance,
  });

  return (
    <ListCard
      label={t.cluster.jobs}
      value={jobs}
      tools={tasks.map(([task, label]) => (
        <Action run={() => startJob(v1`/${task}`).then(jobs.reload)}>{label}</Action>
      ))}
      columns={[
        [t.cluster.job, (job) => sentence(job.kind)],
        [t.cluster.subject, ({ subject: s = {} }) => [s.node, s.table, s.source, s.period].filter(Boolean).join(" · ")],
        [
          t.deliveries.status,
          (job) =>
            job.ended_at ? (
              <Badge state={job.state} />
            ) : (
              <Progress label={t.results.running} done={job.done || job.bytes} total={job.total || job.bytes_total} />
            ),
        ],
        [t.cluster.started, (job) => formatTime(job.started_at)],
      ]}
      actions={(job) =>
        job.ended_at ? (
          <Action run={() => showOutcome(job)}>{t.results.result}</Action>
        ) : (
          <Confirm verb={t.results.stop} run={() => call("DELETE", v1`/jobs/${job.id}`).then(jobs.reload)}>
            <p>{sentence(job.kind)}</p>
          </Confirm>
        )
      }
    />
  );
}
