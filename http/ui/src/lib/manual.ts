// Every link into the manual is here, where a Go test (TestDocsAreLinkedFromFiles) checks its page and anchor.

/** By screen. A screen that is part of another may leave its page to that one. */
export const SCREEN_PAGES: Record<string, string> = {
  hospitals: "/docs/quality#see-who-has-delivered",
  deliveries: "/docs/clerk",
  send: "/docs/clerk",
  receipt: "/docs/loading#read-a-receipt",
  tables: "/docs/tables",
  "new-table": "/docs/steward",
  databases: "/docs/tables#databases",
  tests: "/docs/quality#convert-to-standard-units",
  ask: "/docs/analyst#ask-without-sql",
  sql: "/docs/sql",
  dashboards: "/docs/console#dashboards",
  charts: "/docs/console#charts",
  s: "/docs/console#charts",
  endpoints: "/docs/http#endpoints",
  schedules: "/docs/schedules",
  dictionary: "/docs/research#search-the-dictionary",
  cohorts: "/docs/research#count-a-cohort",
  describe: "/docs/research#describe-a-cohort",
  studies: "/docs/research#apply-for-a-study",
  peers: "/docs/quality#give-each-hospital-a-comparison",
  activity: "/docs/monitoring#find-out-why-it-is-slow",
  cluster: "/docs/operations",
  setup: "/docs/operator",
  users: "/docs/access",
  audit: "/docs/security#audit-log",
  exposure: "/docs/patients#see-what-is-exposed",
  erasures: "/docs/patients#erase-a-patient",
  usage: "/docs/access#see-who-reads-what",
  account: "/docs/security#credentials",
};

/** By step of the set-up checklist. */
export const SETUP_PAGES: Record<string, string> = {
  tls: "/docs/operator#serve-other-machines",
  mail: "/docs/schedules#send-a-notice",
  mirror: "/docs/mirror",
  restore: "/docs/backups#rehearse-a-restore",
};

export const CONTENTS_PAGE = "/docs/";
export const WARNINGS_PAGE = "/docs/sql#doubtful-figures";

export const errorPage = (code: string) => `/docs/errors#${encodeURIComponent(code)}`;
