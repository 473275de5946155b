import { call, follow, orMissing, v1 } from "../api/http";
import type { Job } from "../api/types";
import { formatDuration, formatTime, sentence } from "../lib/format";
import { SETUP_PAGES } from "../lib/manual";
import { useList } from "../state/load";
import { clusterText } from "../text/cluster";
import { deliveryText } from "../text/deliveries";
import { t } from "../text/en";
import { tableText } from "../text/tables";
import { Action, Confirm } from "../widgets/form";
import { Card, Empty, Facts } from "../widgets/layout";
import { ListCard } from "../widgets/list";
import { Badge } from "../widgets/notice";
import { CLUSTER_REFRESH_MS } from "./work";

export interface Mirror {
  location: string;
  objects_behind: number;
  commands_behind: number;
  seconds_behind: number;
  damaged_segments?: string[];
  unreachable_deliveries?: number;
  error?: string;
  listed_at?: string;
  verified_at?: string;
}

interface Backup {
  name: string;
  made_at: string;
  verified_at?: string;
  /** Why it cannot be restored. */
  damage?: string;
  /** It is the state that a restore replaced. Its name ends in "-set-aside". */
  set_aside?: boolean;
}

/** Says "up to date" only if the mirror lacks nothing. */
function statusOf(mirror: Mirror): string {
  const { objects_behind: files, commands_behind: changes } = mirror;
  if (mirror.error) return sentence(mirror.error);
  if (mirror.damaged_segments?.length) return clusterText.lacksDamaged(mirror.damaged_segments.length);
  if (mirror.unreachable_deliveries) return clusterText.lacksUnreachable(mirror.unreachable_deliveries);
  if (files + changes) return clusterText.behind(files, changes);
  return mirror.seconds_behind ? clusterText.catchingUp : clusterText.upToDate;
}

export function MirrorAndBackups({ mirror }: { mirror?: Mirror }) {
  if (!mirror) {
    const help = (
      <a href={SETUP_PAGES.mirror} target="_blank" rel="noreferrer">
        {t.shell.manual}
      </a>
    );
    return (
      <Empty title={clusterText.mirror} actions={help}>
        {clusterText.noMirror}
      </Empty>
    );
  }

  const age = mirror.seconds_behind;
  return (
    <>
      <Card title={clusterText.mirror}>
        <Facts
          items={[
            [deliveryText.status, statusOf(mirror)],
            [clusterText.oldestUnmirrored, age ? clusterText.ago(formatDuration(age)) : clusterText.none],
            [clusterText.lastListed, mirror.listed_at ? formatTime(mirror.listed_at) : clusterText.notYet],
            [clusterText.lastVerified, mirror.verified_at ? formatTime(mirror.verified_at) : clusterText.notYet],
            [clusterText.location, <code>{mirror.location}</code>],
          ]}
        />
      </Card>
      <Backups />
    </>
  );
}

const verdictOf = (b: Backup) =>
  b.damage ? clusterText.cannotBeRestored(b.damage) : b.verified_at && formatTime(b.verified_at);

function Backups() {
  const backups = useList<Backup>(v1`/backups`, {}, CLUSTER_REFRESH_MS);
  const discard = (name: string) =>
    call("DELETE", v1`/backups/${name}`)
      .catch(orMissing)
      .then(backups.reload);

  // The button waits for the job, so that it shows a failure.
  const backUp = async () => {
    const job = await call<Job>("POST", v1`/backups`);
    await follow(v1`/jobs/${job.id}`, new AbortController().signal).finally(backups.reload);
  };

  const mayDiscard = (b: Backup) => !!(b.set_aside || b.damage);
  const actions = (backup: Backup) =>
    mayDiscard(backup) && (
      <Confirm verb={clusterText.discard} run={() => discard(backup.name)}>
        <p>
          <code>{backup.name}</code>
        </p>
        <p>{backup.set_aside ? clusterText.discardEffect : clusterText.discardDamagedEffect}</p>
      </Confirm>
    );

  return (
    <ListCard
      label={clusterText.backups}
      empty={clusterText.noBackups}
      value={backups}
      tools={<Action run={backUp}>{clusterText.backUpNow}</Action>}
      columns={[
        [
          tableText.name,
          (b) => (
            <span>
              {b.name} {b.set_aside && <Badge state="set_aside" />}
            </span>
          ),
        ],
        [clusterText.made, (b) => formatTime(b.made_at)],
        [clusterText.verified, verdictOf],
      ]}
      actions={backups.data?.some(mayDiscard) ? actions : undefined}
    />
  );
}
