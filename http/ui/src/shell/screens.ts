import type { ComponentChildren } from "preact";
import { can, me } from "../api/me";
import { DeliveriesScreen } from "../deliveries/screen";
import { t } from "../text/en";

interface Screen {
  /** The user needs one of these, if there are any. */
  rights: string[];
  load(): Promise<() => ComponentChildren>;
  /** Its name in the menu, or the screen that it belongs to. */
  label?: string;
  parent?: string;
  /** Keeps the entry out of the menu while the feature is not in use. */
  unused?(): boolean;
}

const managing = () => import("./managing");
const analyzing = () => import("./analyzing");
const cards = () => import("./dashboards");

export const screens = new Map<string, Screen>(
  Object.entries({
    hospitals: {
      label: t.shell.hospitals,
      rights: ["manage", "approve"],
      load: async () => (await import("../hospitals/screen")).HospitalsScreen,
    },
    deliveries: { label: t.shell.deliveries, rights: ["load"], load: async () => DeliveriesScreen },
    send: { parent: "deliveries", rights: ["load"], load: async () => (await managing()).SendScreen },
    month: { parent: "deliveries", rights: [], load: async () => (await managing()).MonthScreen },
    receipt: { parent: "deliveries", rights: [], load: async () => (await managing()).ReceiptScreen },
    tables: { label: t.shell.tables, rights: ["manage", "approve"], load: async () => (await managing()).TablesScreen },
    "new-table": { parent: "tables", rights: ["manage"], load: async () => (await managing()).NewTableScreen },
    databases: { parent: "tables", rights: ["load"], load: async () => (await managing()).DatabasesScreen },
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
    charts: { label: t.shell.savedCharts, rights: ["select"], load: async () => (await cards()).SavedScreen },
    endpoints: {
      label: t.endpoints.title,
      rights: ["select", "execute"],
      load: async () => (await analyzing()).EndpointsScreen,
    },
    s: { rights: ["select"], load: async () => (await cards()).ShortLinkScreen },
    schedules: {
      label: t.schedules.title,
      rights: ["select"],
      load: async () => (await import("../schedules/screen")).SchedulesScreen,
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
      label: t.usage.title,
      rights: ["select", "operate", "audit"],
      load: async () => (await analyzing()).UsageScreen,
    },
    account: { rights: [], load: async () => (await managing()).AccountScreen },
  }),
);

/** The menu has one entry for each of these, named after the first screen that the user may open. */
const SECTIONS = [
  ["hospitals", "deliveries"],
  ["tables"],
  ["ask", "sql", "endpoints", "schedules"],
  ["dashboards", "charts"],
  ["users", "audit", "exposure", "erasures"],
  ["cluster", "setup"],
];

export function menuSections(): string[][] {
  const offered = (name: string) => can(...screens.get(name)!.rights) && !screens.get(name)!.unused?.();
  // Usage is one's own for a reader, and everybody's for those who watch over the platform.
  const home = can("operate") ? "cluster" : can("audit") ? "users" : "ask";
  return SECTIONS.map((names) => (names[0] === home ? [...names, "usage"] : names).filter(offered)).filter(
    (names) => names.length,
  );
}
