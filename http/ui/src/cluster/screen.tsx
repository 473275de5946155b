import { read, v1 } from "../api/http";
import { formatBytes, formatCount, formatTime, sentence } from "../lib/format";
import { useList, useLoad } from "../state/load";
import { t } from "../text/en";
import { Action } from "../widgets/form";
import { Card, Facts, Page, Tabs } from "../widgets/layout";
import { ListCard } from "../widgets/list";
import { Await, Notice, toneOf } from "../widgets/notice";
import { type Member, Nodes } from "./nodes";
import { CLUSTER_REFRESH_MS, Jobs, RunningQueries, startJob } from "./work";

interface Health {
  health: string;
  state: string;
  problems: { node?: string; what: string; do: string }[];
  leader: string;
  replicas: number;
  members: Member[];
  tables: number;
  rows: number;
  bytes: number;
  mirror?: { location: string; objects_behind: number; commands_behind: number; error?: string };
}

/** The server's advice is written for the command line. */
function forThisPage(advice: string): string {
  return sentence(advice)
    .replace(/ \((connect to|and \d+ more)[^)]*\)/g, "")
    .replace(/assay node remove [^\s,;]+/, t.cluster.useRemove)
    .replace(/assay node drain --undo [^\s,;]+/, t.cluster.useReturn);
}

export function ClusterScreen() {
  const value = useLoad(() => read<Health>(v1`/cluster`), [], CLUSTER_REFRESH_MS);
  return (
    <Page title={t.shell.cluster}>
      <Await value={value}>
        {(cluster) => (
          <>
            {!value.error && (
              <Notice tone={toneOf(cluster.state) ?? "info"}>
                <b>{forThisPage(cluster.health)}</b>
                {cluster.problems
                  .filter((p) => !cluster.health.includes(p.do))
                  .map((p) => (
                    <p>{forThisPage(`${p.what}: ${p.do}`)}</p>
                  ))}
              </Notice>
            )}
            <div class="card">
              <Facts
                large
                items={[
                  [t.shell.tables, formatCount(cluster.tables)],
                  [t.deliveries.rows, formatCount(cluster.rows)],
                  [t.tables.size, formatBytes(cluster.bytes)],
                  [t.cluster.copiesWanted, cluster.replicas],
                ]}
              />
              {cluster.members.length < cluster.replicas && (
                <small class="muted">{t.cluster.fewNodes(cluster.members.length)}</small>
              )}
            </div>
            <Tabs
              label={t.shell.cluster}
              tabs={[
                [
                  "nodes",
                  t.cluster.nodes,
                  <Nodes members={cluster.members} leader={cluster.leader} reload={value.reload} />,
                ],
                ["queries", t.cluster.runningQueries, <RunningQueries />],
                ["jobs", t.cluster.jobs, <Jobs />],
                ["backups", t.cluster.mirrorAndBackups, <Backups mirror={cluster.mirror} />],
              ]}
            />
          </>
        )}
      </Await>
    </Page>
  );
}

function Backups({ mirror }: Pick<Health, "mirror">) {
  const backups = useList<{ name: string; made_at: string; verified_at?: string }>(
    v1`/backups`,
    {},
    CLUSTER_REFRESH_MS,
  );
  if (!mirror) return <Notice tone="warn">{t.cluster.noMirror}</Notice>;

  const { objects_behind: files, commands_behind: changes } = mirror;
  const lag = files + changes ? t.cluster.behind(files, changes) : t.cluster.upToDate;
  return (
    <>
      <Card title={t.cluster.mirror}>
        <Facts
          items={[
            [t.deliveries.status, mirror.error ?? lag],
            [t.cluster.location, <code>{mirror.location}</code>],
          ]}
        />
      </Card>
      <ListCard
        label={t.cluster.backups}
        value={backups}
        tools={<Action run={() => startJob(v1`/backups`)}>{t.cluster.backUpNow}</Action>}
        columns={[
          [t.tables.name, (b) => b.name],
          [t.cluster.made, (b) => formatTime(b.made_at)],
          [t.cluster.verified, (b) => b.verified_at && formatTime(b.verified_at)],
        ]}
      />
    </>
  );
}
