import { can, me } from "../api/me";
import { selectRows } from "../api/sql";
import { formatBytes, formatCount } from "../lib/format";
import type { Cell } from "../lib/values";
import { useLoad } from "../state/load";
import { route, setParams } from "../state/route";
import { t } from "../text/en";
import { Input } from "../widgets/form";
import { Page, Tabs } from "../widgets/layout";
import { ListCard } from "../widgets/list";
import { describeLimits, LimitRules } from "./limits";

export function UsageScreen() {
  const own = describeLimits(me.value.limits ?? {});
  return (
    <Page title={t.usage.title}>
      {own && <p>{t.usage.yourLimits(own)}</p>}
      <Tabs
        label={t.usage.title}
        tabs={[
          ["user", t.usage.byUser, <Totals column="user_name" heading={t.access.user} />],
          ["role", t.usage.byRole, <Totals column="role_names" heading={t.access.roles} />],
          ["endpoint", t.usage.byEndpoint, <Totals column="endpoint" heading={t.usage.endpoint} />],
          ["day", t.usage.byDay, <Totals column="day" heading={t.usage.day} />],
          can("administer") && me.value.method !== "open" && ["limits", t.usage.limits, <LimitRules />],
        ]}
      />
    </Page>
  );
}

/** A sum of which a part is withheld would pass for the whole. */
const wholeSum = (column: string) => `IF(COUNT(${column}) = COUNT(*), SUM(${column}), NULL)`;

const shown = (cell: Cell, format: (n: number) => string) => (cell === null ? t.usage.withheld : format(Number(cell)));

function Totals({ column, heading }: { column: string; heading: string }) {
  const since = route.value.params.since || `${new Date().toISOString().slice(0, 7)}-01`;
  const sql = `SELECT ${column}, SUM(queries), ${wholeSum("cache_hits")}, SUM(refused), ${wholeSum("bytes_scanned")}
    FROM assay.usage WHERE day >= :since GROUP BY 1 ORDER BY ${column === "day" ? "1 DESC" : "5 DESC, 1"}`;
  const totals = useLoad(async (abort) => (await selectRows({ sql, params: { since } }, abort)).rows, [sql, since]);
  const sum = totals.data?.reduce((bytes, row) => bytes + Number(row[4]), 0) || 1;

  return (
    <ListCard
      label={t.usage.queriesOfTables}
      value={totals}
      empty={t.usage.noQueries}
      tools={<Input type="date" label={t.access.sinceUtc} value={since} onChange={(since) => setParams({ since })} />}
      columns={[
        [heading, ([name]) => name ?? <span class="muted">{t.usage.none}</span>],
        [t.usage.queries, (row) => shown(row[1], formatCount)],
        [t.usage.cacheHits, (row) => shown(row[2], formatCount)],
        [t.usage.refused, (row) => shown(row[3], formatCount)],
        [t.usage.read, (row) => shown(row[4], formatBytes)],
        [t.usage.share, (row) => row[4] && <progress aria-label={t.usage.share} value={Number(row[4]) / sum} />],
      ]}
    />
  );
}
