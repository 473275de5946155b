import { ApiError, call, read, readAll, v1 } from "../api/http";
import type { Job } from "../api/types";
import { isCheck } from "../deliveries/screen";
import { formatCount, formatDuration, formatTime, sentence } from "../lib/format";
import { useLoad } from "../state/load";
import { notify } from "../state/toast";
import { clusterText } from "../text/cluster";
import { deliveryText } from "../text/deliveries";
import { answerText } from "../text/results";
import { openDialog } from "../widgets/dialog";
import { Action, Confirm } from "../widgets/form";
import { Facts } from "../widgets/layout";
import { ListCard } from "../widgets/list";
import { Badge, Failure, Notes, Progress } from "../widgets/notice";

export const CLUSTER_REFRESH_MS = 3000;

export const startJob = (path: string) => call("POST", path).then(() => notify(clusterText.jobStarted));

/** Shows the counts in a job's result. Each kind of job has its own. */
function Outcome({ result }: { result: object }) {
  const inWords = (value: unknown) =>
    typeof value === "number"
      ? formatCount(value)
      : Array.isArray(value)
        ? value.length || clusterText.none
        : typeof value === "string" && value;
  return (
    <>
      <Facts
        items={Object.entries(result).map(([name, value]) => {
          const text = inWords(value);
          return !!text && [sentence(name.replaceAll("_", " ")), text];
        })}
      />
      <Notes notes={[JSON.stringify(result, null, 2)]} />
    </>
  );
}

async function showOutcome({ id, kind }: Job) {
  const { error, result } = await read<Job>(v1`/jobs/${id}`);
  openDialog(
    sentence(kind),
    error ? (
      <Failure error={new ApiError(error)} />
    ) : result ? (
      <Outcome result={result} />
    ) : (
      <p>{clusterText.noOutcome}</p>
    ),
  );
}

const kindInWords = ({ kind }: { kind: string }) => sentence(kind.replaceAll("-", " "));

export function Jobs() {
  // A check that found fault with a file is no failure of the cluster.
  const jobs = useLoad(
    async () => {
      const all = await readAll<Job>(v1`/jobs`);
      return Object.assign(
        all.filter((job) => !(isCheck(job) && job.ended_at)),
        { unreachable: all.unreachable },
      );
    },
    [],
    CLUSTER_REFRESH_MS,
  );
  const tasks = [
    ["verify", clusterText.verifyAllData, clusterText.verifyEffect],
    ["repair", clusterText.repair, clusterText.repairEffect],
    ["rebalance", clusterText.rebalance, clusterText.rebalanceEffect],
  ];

  return (
    <ListCard
      untitled
      label={clusterText.jobs}
      empty={clusterText.noJobs}
      value={jobs}
      tools={tasks.map(([task, label, effect]) => (
        <Confirm verb={label} run={() => startJob(v1`/${task}`).then(jobs.reload)}>
          <p>{effect}</p>
        </Confirm>
      ))}
      columns={[
        [clusterText.job, (job) => (isCheck(job) ? clusterText.fileCheck : kindInWords(job))],
        [
          clusterText.subject,
          ({ subject: s = {} }) => [s.node, s.table, s.source, s.period].filter(Boolean).join(" · "),
        ],
        [
          deliveryText.status,
          (job) =>
            job.ended_at ? (
              <Badge state={job.state} />
            ) : (
              <Progress label={answerText.running} done={job.done || job.bytes} total={job.total || job.bytes_total} />
            ),
        ],
        [clusterText.remaining, (job) => (job.remaining_seconds ? formatDuration(job.remaining_seconds) : "")],
        [clusterText.started, (job) => formatTime(job.started_at)],
      ]}
      actions={(job) =>
        job.ended_at ? (
          <Action run={() => showOutcome(job)}>{answerText.result}</Action>
        ) : (
          <Confirm verb={answerText.stop} run={() => call("DELETE", v1`/jobs/${job.id}`).then(jobs.reload)}>
            <p>{kindInWords(job)}</p>
          </Confirm>
        )
      }
    />
  );
}
