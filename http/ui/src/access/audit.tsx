import { LiveResult } from "../results/result";
import { route, setParams } from "../state/route";
import { t } from "../text/en";
import { Input, Select } from "../widgets/form";
import { HospitalInput } from "../widgets/hospital";
import { Page } from "../widgets/layout";

const DAY_MS = 86_400_000;
const daysAgo = (days: number) => new Date(Date.now() - days * DAY_MS).toISOString().slice(0, 10);

/** The columns after the time and the user, and the entries that answer each question. */
const LISTS = new Map([
  ["all", ["action, outcome, error_code, table_names, sources, column_names, row_count, address, object, detail"]],
  [
    "reads",
    [
      "sources, column_names, masked_columns, table_names, as_of, outcome, row_count, detail",
      "table_reads IS NOT NULL",
      // The last entry of each request. A refused one counts only if it was cut off after some data.
      "QUALIFY ROW_NUMBER() OVER (PARTITION BY request_id ORDER BY seq DESC) = 1" +
        " AND (outcome <> 'refused' OR bytes > 0)",
    ],
  ],
  ["changes", ["action, rule_name, rule_before, rule_after", "rule_name IS NOT NULL"]],
  [
    "refusals",
    ["action, error_code, table_names, sources, address, occurrences, object, detail", "outcome = 'refused'"],
  ],
]);

const RULES = `SELECT rule_name, logged_at, user_name, rule_after FROM assay.audit
WHERE rule_name IS NOT NULL AND DATE(logged_at) <= :day
QUALIFY ROW_NUMBER() OVER (PARTITION BY rule_name ORDER BY policy_version DESC, logged_at DESC) = 1
AND rule_after IS NOT NULL ORDER BY rule_name`;

export function AuditScreen() {
  const { question = "all", user, source, table, since = daysAgo(1), day = daysAgo(0) } = route.value.params;
  const outcome = question === "all" ? route.value.params.outcome : "";
  const [columns, condition, qualify = ""] = LISTS.get(question) ?? [];
  const conditions = [
    "logged_at >= :since",
    condition,
    user && "user_name = :who",
    source && "FIND_IN_SET(:source, sources) > 0",
    table && "FIND_IN_SET(:name, table_names) > 0",
    outcome && "outcome = :outcome",
  ];
  const where = conditions.filter(Boolean).join(" AND ");
  const params: Record<string, string> = columns
    ? {
        since,
        ...(user && { who: user }),
        ...(source && { source }),
        ...(table && { name: table }),
        ...(outcome && { outcome }),
      }
    : { day };
  const list = `SELECT logged_at, user_name, ${columns} FROM assay.audit WHERE ${where} ${qualify} ORDER BY 1 DESC`;
  const statement = { sql: columns ? list : RULES, params };

  return (
    <Page title={t.shell.auditLog}>
      <div class="row">
        <Select
          label={t.access.question}
          value={question}
          choices={Object.entries(t.access.questions)}
          onChange={(question) => setParams({ question })}
        />
        {columns ? (
          <>
            <Input type="date" label={t.access.sinceUtc} value={since} onChange={(since) => setParams({ since })} />
            <Input label={t.access.user} value={user} onChange={(user) => setParams({ user })} />
            <Input label={t.deliveries.table} value={table} onChange={(table) => setParams({ table })} />
            <HospitalInput label={t.deliveries.hospital} value={source} onChange={(source) => setParams({ source })} />
          </>
        ) : (
          <Input type="date" label={t.access.atEndOfUtc} value={day} onChange={(day) => setParams({ day })} />
        )}
        {question === "all" && (
          <Select
            label={t.access.outcome}
            value={outcome}
            choices={[["", t.access.any], "started", "ok", "refused", "failed"]}
            onChange={(outcome) => setParams({ outcome })}
          />
        )}
      </div>
      <LiveResult key={JSON.stringify(statement)} statement={statement} labels={t.access.auditColumns} />
    </Page>
  );
}
