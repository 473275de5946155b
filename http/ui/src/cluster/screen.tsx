import { read, v1 } from "../api/http";
import { formatBytes, formatCount, sentence } from "../lib/format";
import { useLoad } from "../state/load";
import { linkTo } from "../state/route";
import { clusterText } from "../text/cluster";
import { deliveryText } from "../text/deliveries";
import { t } from "../text/en";
import { tableText } from "../text/tables";
import { publicationText } from "../text/publications";
import { setupText } from "../text/setup";
import { Facts, Page, Tabs } from "../widgets/layout";
import { Await, Notice, toneOf } from "../widgets/notice";
import { useChecklist } from "./checklist";
import { type Mirror, MirrorAndBackups } from "./mirror";
import { type Member, Nodes } from "./nodes";
import { Publications } from "./publications";
import { CLUSTER_REFRESH_MS, Jobs } from "./work";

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
  cold_bytes?: number;
  mirror?: Mirror;
}

/** The server's advice is written for the command line. */
function forThisPage(advice: string): string {
  return sentence(advice)
    .replace(/ \((connect to|and \d+ more)[^)]*\)/g, "")
    .replace(/assay node remove [^\s,;]+/, clusterText.useRemove)
    .replace(/assay node drain --undo [^\s,;]+/, clusterText.useReturn);
}

export function ClusterScreen() {
  const value = useLoad(() => read<Health>(v1`/cluster`), [], CLUSTER_REFRESH_MS);
  const unsafe = useChecklist().data?.find(({ step, done }) => step === "mirror" && !done);
  return (
    <Page title={t.shell.cluster}>
      <Await value={value}>
        {(cluster) => (
          <>
            {!value.error && (
              <Notice tone={unsafe && cluster.state === "healthy" ? "info" : (toneOf(cluster.state) ?? "info")}>
                <b>{forThisPage(cluster.health)}</b>
                {cluster.problems
                  .filter((p) => !cluster.health.includes(p.do))
                  .map((p) => (
                    <p>{forThisPage(`${p.what}: ${p.do}`)}</p>
                  ))}
                {unsafe && (
                  <p>
                    {sentence(unsafe.what)}. <a href={linkTo("setup")}>{setupText.checklist}</a>
                  </p>
                )}
              </Notice>
            )}
            <div class="card">
              <Facts
                large
                items={[
                  [t.shell.tables, formatCount(cluster.tables)],
                  [deliveryText.rows, formatCount(cluster.rows)],
                  [tableText.size, formatBytes(cluster.bytes)],
                  !!cluster.cold_bytes && [clusterText.cold, formatBytes(cluster.cold_bytes)],
                  [clusterText.copiesWanted, clusterText.copiesOf(cluster.members.length, cluster.replicas)],
                ]}
              />
              {cluster.members.length < cluster.replicas && (
                <small class="muted">{clusterText.fewNodes(cluster.members.length)}</small>
              )}
            </div>
            <Tabs
              label={t.shell.cluster}
              tabs={[
                [
                  "nodes",
                  clusterText.nodes,
                  <Nodes members={cluster.members} leader={cluster.leader} reload={value.reload} />,
                ],
                ["jobs", clusterText.jobs, <Jobs />],
                ["backups", clusterText.mirrorAndBackups, <MirrorAndBackups mirror={cluster.mirror} />],
                !!cluster.mirror && ["engines", publicationText.title, <Publications />],
              ]}
            />
          </>
        )}
      </Await>
    </Page>
  );
}
