export const searchText = {
  field: "Find a page, dashboard, cohort, study, table, test or hospital",
  results: "What was found",
  keys: "Arrow keys choose, and Enter opens.",
  unavailable: (kinds: string) => `These could not be searched: ${kinds}.`,
  tasks: [
    ["tables", "Approve held files"],
    ["tables", "Map tests and units"],
    ["account", "Change your password"],
  ] as const,
  optOuts: "Record or withdraw an opt-out",
  kinds: {
    page: "Page",
    dashboard: "Dashboard",
    chart: "Saved chart",
    alert: "Alert or schedule",
    endpoint: "Endpoint",
    cohort: "Cohort",
    study: "Study",
    table: "Table",
    test: "Test",
    hospital: "Hospital",
  },
};
