// The texts of the SQL editor.

export const words = {
  sqlEditor: "SQL editor",
  table: "table",
  view: "view",
  views: "Views",
  virtual: "virtual",
  runSelection: "Run selection",
  runStatement: (n: number, all: number) => `Run statement ${n} of ${all}`,
  background: "in the background",
  shortcut: "Ctrl+Enter runs, Tab completes",
};
