// The statements behind the audit log's questions.

import type { Statement } from "../api/types";

/** The server counts the tests for the dictionary by itself, and shows nobody a row. */
const IS_PERSON = "NOT (protocol <=> 'dictionary')";

/** The last entry of each request that read. A refused one counts only if it was cut off after some data. */
const READS = [
  `table_reads IS NOT NULL AND ${IS_PERSON}`,
  "QUALIFY ROW_NUMBER() OVER (PARTITION BY request_id ORDER BY seq DESC) = 1 AND (outcome <> 'refused' OR bytes > 0)",
];

/** The columns after the time and the user, and the entries that answer each question. */
const LISTS = new Map([
  ["all", ["action, outcome, error_code, table_names, sources, column_names, row_count, address, object, detail"]],
  ["reads", ["sources, column_names, masked_columns, table_names, as_of, outcome, row_count, detail", ...READS]],
  ["people", ["table_names, row_count", ...READS]],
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

/** A study's entries: what was read under it, done to it or its role, or done in its database. */
const OF_STUDY = `(FIND_IN_SET(CONCAT('study_', :study), REGEXP_REPLACE(table_reads, '"study":"([^"]*)"', ',$1,')) > 0
  OR INSTR(CONCAT(object, '/'), CONCAT('/v1/studies/', :study, '/')) = 1
  OR INSTR(CONCAT(',', table_names), CONCAT(',study_', :study, '.')) > 0
  OR rule_name IN (CONCAT('study ', :study), CONCAT('role study_', :study), CONCAT('database study_', :study)))`;

/** Each filter is a parameter of its condition. The last minute counts as a whole. */
const CONDITIONS = {
  since: "logged_at >= :since",
  until: "logged_at < CAST(:until AS DATETIME) + INTERVAL 1 MINUTE",
  who: "LOWER(user_name) = LOWER(:who)",
  name: "FIND_IN_SET(LOWER(:name), LOWER(table_names)) > 0",
  source: "FIND_IN_SET(:source, sources) > 0",
  study: OF_STUDY,
  outcome: "outcome = :outcome",
};

type Filters = Partial<Record<keyof typeof CONDITIONS, string>>;

/** The codes of 2,000 hospitals would make a page of entries 12 MB. */
const COUNTED_SOURCES = `IF(LENGTH(sources) > 200,
  CONCAT(LENGTH(sources) - LENGTH(REPLACE(sources, ',', '')) + 1, ' hospitals'), sources) AS sources`;

export const listsEntries = (question: string) => LISTS.has(question);

export const rulesOn = (day: string): Statement => ({ sql: RULES, params: { day } });

/** Returns the statement that has a row if the log has ever named a hospital or a study. */
export const mentionOf = (kind: "source" | "study", value: string): Statement => ({
  sql: `SELECT 1 FROM assay.audit WHERE ${CONDITIONS[kind]} LIMIT 1`,
  params: { [kind]: value },
});

const byPerson = (entries: string) => `SELECT user_name, COUNT(*) AS requests, MIN(logged_at) AS first_at,
  MAX(logged_at) AS last_at, SUM(row_count) AS rows_got,
  GROUP_CONCAT(DISTINCT table_names ORDER BY table_names SEPARATOR '; ') AS table_names
FROM (${entries}) AS entries GROUP BY 1 ORDER BY 2 DESC, 1`;

export function entriesFor(question: string, filters: Filters, allSources: boolean): Statement {
  const [columns, condition, qualify = ""] = LISTS.get(question)!;
  const given = Object.entries(filters).filter(([, value]) => value);
  const where = [...given.map(([name]) => CONDITIONS[name as keyof Filters]), condition ?? "TRUE"].join(" AND ");
  const shown = allSources ? columns : columns.replace("sources", COUNTED_SOURCES);
  const entries = `SELECT logged_at, user_name, ${shown} FROM assay.audit WHERE ${where} ${qualify}`;
  return {
    sql: question === "people" ? byPerson(entries) : `${entries} ORDER BY 1 DESC`,
    params: Object.fromEntries(given),
  };
}
