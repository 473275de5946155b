import type { ComponentChildren } from "preact";
import { can, me } from "../api/me";
import { t } from "../text/en";

interface Screen {
  /** The user needs one of these, if there are any. */
  rights: string[];
  load(): Promise<() => ComponentChildren>;
  /** Its name in the menu and in the search. */
  label?: string;
  /** The screen that stands for it in the menu. */
  parent?: string;
  /** Keeps the entry out of the menu while the feature is not in use. */
  unused?(): boolean;
}

const managing = () => import("./managing");
const analyzing = () => import("./analyzing");
const researching = () => import("./researching");
const cards = () => import("./dashboards");

const research = (name: keyof Awaited<ReturnType<typeof researching>>, place: Partial<Screen>): Screen => ({
  rights: [],
  unused: () => !me.value.research,
  load: async () => (await researching())[name],
  ...place,
});

/** Activity names only the screens that planner/activity/origin.go lists too. */
export const screens = new Map<string, Screen>(
  Object.entries({
    hospitals: {
      label: t.shell.hospitals,
      rights: ["manage", "approve"],
      load: async () => (await import("../hospitals/screen")).HospitalsScreen,
    },
    deliveries: {
      label: t.shell.deliveries,
      rights: ["load"],
      load: async () => (await import("../deliveries/screen")).DeliveriesScreen,
    },
    send: {
      label: t.shell.sendAFile,
      parent: "deliveries",
      rights: ["load"],
      load: async () => (await managing()).SendScreen,
    },
    month: { parent: "deliveries", rights: [], load: async () => (await managing()).MonthScreen },
    receipt: { parent: "deliveries", rights: [], load: async () => (await managing()).ReceiptScreen },
    tables: { label: t.shell.tables, rights: ["manage", "approve"], load: async () => (await managing()).TablesScreen },
    "new-table": {
      label: t.shell.newTable,
      parent: "tables",
      rights: ["manage"],
      load: async () => (await managing()).NewTableScreen,
    },
    databases: {
      label: t.shell.databases,
      parent: "tables",
      rights: ["load"],
      load: async () => (await managing()).DatabasesScreen,
    },
    tests: {
      parent: "tables",
      rights: ["manage", "approve"],
      load: async () => (await import("../measure/screen")).TestsScreen,
    },
    ask: { label: t.shell.ask, rights: ["select"], load: async () => (await analyzing()).AskScreen },
    sql: {
      label: t.shell.sql,
      rights: ["select"],
      load: async () => (await import("../sql/screen")).SqlScreen,
    },
    dashboards: { label: t.shell.dashboards, rights: ["select"], load: async () => (await cards()).DashboardsScreen },
    dashboard: { parent: "dashboards", rights: ["select"], load: async () => (await cards()).DashboardScreen },
    charts: {
      label: t.shell.savedCharts,
      parent: "dashboards",
      rights: ["select"],
      load: async () => (await cards()).SavedScreen,
    },
    endpoints: {
      label: t.shell.endpoints,
      rights: ["select", "execute"],
      unused: () => !me.value.endpoints,
      load: async () => (await analyzing()).EndpointsScreen,
    },
    s: { rights: ["select"], load: async () => (await cards()).ShortLinkScreen },
    schedules: {
      label: t.shell.schedules,
      rights: ["select"],
      load: async () => (await import("../schedules/screen")).SchedulesScreen,
    },
    dictionary: research("DictionaryScreen", { label: t.shell.dictionary }),
    cohorts: research("CohortsScreen", { label: t.shell.cohorts }),
    cohort: research("CohortScreen", { parent: "cohorts" }),
    describe: research("DescribeScreen", { parent: "cohorts", rights: ["select"] }),
    patient: research("PatientScreen", { parent: "cohorts", rights: ["select"] }),
    studies: research("StudiesScreen", { label: t.shell.studies }),
    study: research("StudyScreen", { parent: "studies" }),
    apply: research("ApplyScreen", { parent: "studies" }),
    peers: research("PeersScreen", { label: t.shell.peers, rights: ["load"] }),
    activity: {
      label: t.shell.activity,
      rights: ["select", "operate"],
      load: async () => (await import("../activity/screen")).ActivityScreen,
    },
    cluster: { label: t.shell.cluster, rights: ["operate"], load: async () => (await managing()).ClusterScreen },
    setup: {
      label: t.shell.setUp,
      rights: ["manage", "operate"],
      load: async () => (await managing()).ChecklistScreen,
    },
    users: { label: t.shell.users, rights: ["administer"], load: async () => (await managing()).UsersScreen },
    audit: { label: t.shell.auditLog, rights: ["audit"], load: async () => (await analyzing()).AuditScreen },
    exposure: {
      label: t.shell.exposure,
      rights: ["manage", "audit"],
      unused: () => !me.value.exposure,
      load: async () => (await import("../access/exposure")).ExposureScreen,
    },
    erasures: {
      label: t.shell.erasures,
      rights: ["erase"],
      unused: () => !me.value.erasures,
      load: async () => (await import("../erasures/screen")).ErasuresScreen,
    },
    usage: {
      label: t.shell.usage,
      parent: "activity",
      rights: ["select", "operate", "audit"],
      load: async () => (await analyzing()).UsageScreen,
    },
    account: { label: t.shell.account, rights: [], load: async () => (await managing()).AccountScreen },
  }),
);

export const mayOpen = ({ rights }: Screen) => !rights.length || can(...rights);
