import { call, v1 } from "../api/http";
import { formatBytes, formatCount, sentence } from "../lib/format";
import { useLoad } from "../state/load";
import { clusterText } from "../text/cluster";
import { deliveryText } from "../text/deliveries";
import { Action, Confirm } from "../widgets/form";
import { Facts } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await, Badge, Notes, Notice } from "../widgets/notice";
import { startJob } from "./work";

export interface Member {
  id: string;
  state: string;
  voter: boolean;
  address?: string;
  problem?: string;
  version?: string;
  held?: { files: number };
  disk?: { free: number };
}

interface RemovalPlan {
  possible: boolean;
  why?: string;
  voters_left: string[] | null;
  copies: { files: number; bytes: number };
  replicas: number;
  wanted: number;
}

/** What the cluster would look like without a node. */
function Consequences({ id, removing }: { id: string; removing?: boolean }) {
  const value = useLoad(() => call<RemovalPlan>("POST", v1`/nodes/${id}/decommission?dry_run=1`), [id]);
  return (
    <Await value={value}>
      {(plan) => (
        <>
          <Facts
            items={[
              [clusterText.dataToMove, formatBytes(plan.copies.bytes)],
              [clusterText.copiesAfterwards, `${plan.replicas} / ${plan.wanted}`],
              !!removing && [clusterText.votersAfterwards, plan.voters_left?.join(", ")],
            ]}
          />
          <Notice tone={plan.possible ? "good" : "warn"}>
            {plan.possible ? clusterText.possible : sentence(plan.why ?? "")}
          </Notice>
        </>
      )}
    </Await>
  );
}

function NodeActions({ node: { id, state }, reload }: { node: Member; reload(): void }) {
  const path = v1`/nodes/${id}`;
  const remove = () => (state === "unreachable" ? call("DELETE", path) : startJob(path + "/decommission"));
  return (
    <>
      {state.startsWith("drain") && (
        <Action run={() => call("DELETE", path + "/drain").then(reload)}>{clusterText.returnToService}</Action>
      )}
      {state === "ready" && (
        <Confirm
          verb={clusterText.drain}
          title={`${clusterText.drain} ${id}`}
          run={() => startJob(path + "/drain").then(reload)}
        >
          <p>{clusterText.drainEffect}</p>
          <Consequences id={id} />
        </Confirm>
      )}
      <Confirm verb={clusterText.remove} title={`${clusterText.remove} ${id}`} run={() => remove().then(reload)}>
        <p>{clusterText.removeEffect}</p>
        <Consequences id={id} removing />
      </Confirm>
    </>
  );
}

export function Nodes({ members, leader, reload }: { members: Member[]; leader: string; reload(): void }) {
  return (
    <div class="card">
      <List
        label={clusterText.nodes}
        items={members}
        columns={[
          [clusterText.node, (n) => <b>{n.id}</b>],
          [
            deliveryText.status,
            (n) => (
              <>
                <Badge state={n.state} /> {n.problem && <Notes notes={[n.problem]} />}
              </>
            ),
          ],
          [
            clusterText.role,
            (n) => (n.id === leader ? clusterText.leader : n.voter ? clusterText.voter : clusterText.member),
          ],
          [clusterText.address, (n) => n.address],
          [clusterText.files, (n) => n.held && formatCount(n.held.files)],
          [clusterText.freeDisk, (n) => n.disk && formatBytes(n.disk.free)],
          [clusterText.version, (n) => n.version],
        ]}
        menu={members.length > 1 ? (node) => <NodeActions node={node} reload={reload} /> : undefined}
      />
    </div>
  );
}
