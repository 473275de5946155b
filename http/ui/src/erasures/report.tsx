import { formatCount, formatTime, sentence } from "../lib/format";
import { erasureText as text } from "../text/erasures";
import { List } from "../widgets/list";

interface ErasedTable {
  table: string;
  rows: number;
  earlier_rows: number;
  rejects: number;
  deliveries: number;
  held: number;
  versions: number;
}

interface Place {
  place: string;
  state: "pending" | "done" | "until" | "beyond-reach";
  until?: string;
  detail: string;
}

export interface Report {
  id?: string;
  state: "planned" | "running" | "waiting" | "done";
  by?: string;
  requested_at: string;
  subjects: number;
  keeps_history?: boolean;
  /** Positions in the request, from 1. */
  unmatched?: number[];
  /** Only a dry run has them. */
  other_numbers?: { position: number; identifier: string; source?: string }[];
  /** Likewise. An identifier is only for those who read it in clear. */
  similar?: { position: number; identifier?: string }[];
  other_numbers_remaining?: number;
  tables: ErasedTable[];
  places: Place[];
  error?: string;
}

export const losesHistory = (report: Report, table: ErasedTable) =>
  !report.keeps_history && table.deliveries + table.versions > 0;

export function State({ state, until }: { state: Report["state"] | Place["state"]; until?: string }) {
  const tone = state === "done" ? "good" : state === "beyond-reach" ? "warn" : "info";
  const label = state === "until" && until ? text.until(formatTime(until)) : text.states[state];
  return <span class={`badge ${tone}`}>{label}</span>;
}

export const Tables = ({ report }: { report: Report }) => (
  <List
    label={text.tables}
    items={report.tables}
    step={Infinity}
    empty={report.state === "running" ? undefined : text.noTables}
    columns={[
      [text.table, (table) => table.table],
      [text.rows, (table) => formatCount(table.rows)],
      [text.earlierRows, (table) => formatCount(table.earlier_rows)],
      [text.rejects, (table) => formatCount(table.rejects)],
      [text.deliveries, (table) => formatCount(table.deliveries)],
      [text.held, (table) => formatCount(table.held)],
      [text.history, (table) => (losesHistory(report, table) ? text.lostHistory(table.versions) : text.noHistory)],
    ]}
  />
);

export const Places = ({ report }: { report: Report }) => (
  <List
    label={text.places}
    items={report.places}
    step={Infinity}
    columns={[
      [text.place, (place) => sentence(place.place)],
      [text.state, (place) => <State {...place} />],
      [text.detail, (place) => sentence(place.detail)],
    ]}
  />
);
