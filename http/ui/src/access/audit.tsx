import { LiveResult } from "../results/result";
import { route, setParams } from "../state/route";
import { t } from "../text/en";
import { Input, Select } from "../widgets/form";
import { Page } from "../widgets/layout";

const COLUMNS = "logged_at, user_name, action, outcome, error_code, table_names, row_count, address, object, detail";
const DAY_MS = 86_400_000;

export function AuditScreen() {
  const { user, outcome, since = new Date(Date.now() - DAY_MS).toISOString().slice(0, 10) } = route.value.params;
  const conditions = ["logged_at >= :since", user && "user_name = :who", outcome && "outcome = :outcome"];
  const statement = {
    sql: `SELECT ${COLUMNS} FROM assay.audit WHERE ${conditions.filter(Boolean).join(" AND ")} ORDER BY logged_at DESC`,
    params: { since, ...(user && { who: user }), ...(outcome && { outcome }) },
  };

  return (
    <Page title={t.shell.auditLog}>
      <div class="row">
        <Input type="date" label={t.access.sinceUtc} value={since} onChange={(since) => setParams({ since })} />
        <Input label={t.access.user} value={user} onChange={(user) => setParams({ user })} />
        <Select
          label={t.access.outcome}
          value={outcome}
          choices={[["", t.access.any], "started", "ok", "refused", "failed"]}
          onChange={(outcome) => setParams({ outcome })}
        />
      </div>
      <LiveResult key={JSON.stringify(statement)} statement={statement} />
    </Page>
  );
}
