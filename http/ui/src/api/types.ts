// The parts of the API's JSON that several screens use.

/** An error response of the API. */
export interface Problem {
  code: string;
  detail: string;
  status?: number;
  hint?: string;
  suggestions?: string[];
  sql?: { offset: number; length: number };
  /** Why a figure was refused, and a statement that would not be. */
  doubts?: { code: string; message: string; found?: string }[];
  corrected_sql?: string;
  assumes?: string;
}

/** What becomes of one column of a file with a new header. */
export interface Heading {
  heading: string;
  column?: string;
  beside?: boolean;
  guess?: boolean;
  cells?: string[];
}

/** Whether a new header is read rightly. */
export interface Question {
  doubts: string[];
  examples?: string[];
  headings: Heading[];
  /** The roles that no heading has yet. */
  open?: string[];
  columns: string;
  expires?: string;
}

export interface Grant {
  right?: string;
  role?: string;
  endpoint?: string;
  function?: string;
  table?: string;
  columns?: string[];
  sources?: string[];
  own_sources?: boolean;
}

export interface Warning {
  code: string;
  message: string;
  /** Of the files that an incomplete answer should have. */
  missing_percent?: number;
}

/** What codes are called. */
export type Names = Map<string | null, string>;

export interface Column {
  name: string;
  type: string;
  /** The console adds these to a result: what its codes are called, and which of its periods lack data. */
  names?: Names;
  /** Its names stand in place of its cells, and not beside them. */
  hidesCodes?: boolean;
  unfinished?: string[];
  /** The periods that should have rows, and have none. */
  absent?: string[];
  /** The zone in which its timestamps are shown. The cells stay in UTC. */
  zone?: string;
}

interface AttachOptions {
  exclude?: string[];
  columns?: string[];
  time_zone?: string;
  subseconds?: string;
  hex?: string[];
  partition_types?: Record<string, string>;
}

export interface Table {
  name: string;
  /** The name begins with it and a dot. It is absent for assay, whose names may have dots of their own. */
  database?: string;
  columns: Column[];
  rows: number;
  bytes: number;
  deliveries: number;
  partial?: boolean;
  /** Which of _source and _period the user may not read. */
  hidden_virtual?: string[];
  reference?: boolean;
  /** It holds protected counts. */
  release?: boolean;
  materialized?: boolean;
  attached?: { location: string; format: string };
  holds?: { version?: string; since: string; options?: AttachOptions };
  policy?: { columns: string; widen: string };
  measure?: Measure;
  /** The view with standard values, and the columns that have the same roles there. */
  standard?: { view: string; measure: Measure };
  /** The user can read that view, but nothing is mapped yet. */
  mapping_empty?: boolean;
  subject?: { column?: string; per_source?: boolean };
  protected?: boolean;
  /** Somebody has said that it is not about patients. */
  no_subject?: boolean;
  /** They seem to name patients, and the table has no subject. */
  personal_columns?: string[];
  /** A grant without a list of columns leaves them closed. */
  closed_columns?: string[];
  opt_out_list?: boolean;
  sort_by?: string[];
  key?: { columns: string[]; withdrawn?: { column: string; values: string[] }; reach?: number };
}

/** The names of the columns that make up a result. */
export interface Measure {
  test: string;
  value: string;
  unit?: string;
  ref_low?: string;
  ref_high?: string;
  name?: string;
  time?: string;
  time_zone?: string;
}

export interface Mapping {
  source: string;
  columns?: Record<string, string | null>;
  options?: Record<string, string>;
  tests?: Record<string, { code?: string; unit?: string }>;
}

export interface Delivery {
  delivery_id: string;
  has_question?: boolean;
  taken_back?: boolean;
  table: string;
  source: string;
  period: string;
  state: string;
  accepted: number;
  rejected: number;
  change?: string;
  open: number;
  superseded_rows?: number;
  sha256: string;
  replaced: string[];
  loaded_at: string;
  amends?: string;
}

export interface Dialect {
  format?: string;
  charset: string;
  preset?: string;
  delimiter: string;
}

export interface Receipt extends Omit<Delivery, "state" | "open" | "replaced"> {
  state?: string;
  changes?: { kind: string }[];
  keeps_deletions?: boolean;
  /** The reason for which the month is declared empty. */
  nothing_to_send?: string;
  filename?: string;
  sent_by?: string;
  statement?: { by?: string };
  cut?: { column: string; file_records: number };
  outside_period?: { share: number; column: string };
  mapping?: { columns?: string; missing_key?: string };
  columns_remembered?: boolean;
  question?: Question;
  rehearsal?: boolean;
  records_in: number;
  amended: number;
  deleted?: number;
  excluded?: number;
  duplicate: boolean;
  replaced: string | null;
  held_for?: string;
  /** It is no corrected version of its month, so somebody must choose between adding and replacing. */
  needs_mode?: boolean;
  columns: Column[];
  dialect: Dialect;
  preamble: number;
  trailer: number;
  member?: string;
  sheet?: string;
  aside?: { text: string }[];
  warnings: string[];
  notes?: string[];
  losses?: { text: string }[];
  results?: Record<"new" | "unchanged" | "amended" | "withdrawn" | "outdated" | "repeated" | "reused", number>;
  proposed_key?: string[];
  /** The months into which a rolling export was merged. */
  months?: { period: string; delivery_id: string; accepted: number; rejected: number }[];
  comparison?: { period: string; differences: { check: string; before: string; now: string; text: string }[] | null };
  problems?: { column?: string; reason: string; count: number; lines: number[] }[];
  lines_withheld?: boolean;
  first_rejects?: { line: number; raw?: string; cell_span?: [number, number] }[];
}

export interface Preview extends Pick<Receipt, "columns" | "dialect" | "preamble" | "trailer" | "sheet" | "aside"> {
  sample: string[][] | null;
  headings?: string[];
}

/** What jobs and background queries have in common. */
export interface Work {
  id: string;
  state: string;
  ended_at?: string;
  error?: Problem;
  canceled_by?: string;
}

export interface Job<Outcome = unknown> extends Work {
  kind: string;
  subject?: Record<string, string>;
  started_at: string;
  bytes: number;
  bytes_total: number;
  rows: number;
  done: number;
  total: number;
  remaining_seconds?: number;
  result: Outcome;
}

export interface Query extends Work {
  who?: string;
  created_at: string;
  /** 0 for a user who may not read every row. */
  catalog_index: number;
  rows: number;
  expired?: boolean;
  waits_for?: string;
  /** The share of its input that it has read, unless that is unknown or withheld. */
  progress?: number;
  stats?: { bytes_scanned: number; elapsed_ms: number; cache: string; withheld?: boolean };
  warnings?: Warning[];
  /** The tables and views that it read, and the column of one that each column of its result shows. */
  tables?: string[];
  /** How many of the last columns the server has added for Statement.signs. */
  added_signs?: number;
  origins?: { table?: string; column?: string }[];
  /** The time zone in which it ran, unless that is UTC. */
  tz?: string;
  /** The study through which it read its patients. */
  study?: string;
}

/** Restricts every table of a query that has the column. */
export interface QueryFilter {
  name?: string;
  column: string;
  table?: string;
  values?: (string | null)[];
  from?: string | null;
  to?: string | null;
}

export interface Statement {
  sql: string;
  params?: Record<string, string>;
  /** The database of unqualified names. */
  database?: string;
  /** The token of the editor's variables. Other statements run without any. */
  session?: string;
  /** The time zone in which it runs; "" for the session's or else the platform's. The console's own SQL runs in UTC. */
  zone?: string;
  filters?: QueryFilter[];
  /** Asks for the rows from which the group with these values is computed, by the names of the result's columns. */
  rows_behind?: Record<string, string | null>;
  /** Lifts the server's limit on those rows. */
  all_behind?: boolean;
  /** Begins each of them with its hospital and month. */
  slot_behind?: boolean;
  /** Keeps just the hospitals that delivered throughout. */
  completeOnly?: boolean;
  /** The screen fetches only the first rows. Sorting, charts, downloads and whatever is saved have all. */
  screenLimit?: boolean;
  /** A stored result gets the sign of each selected value that may be a limit, so that its cell shows as "<0.5". */
  signs?: boolean;
  /** The codes of doubts that the page deals with by itself. What its reader accepts stands in the SQL. */
  accept?: string;
  /** The card that sends it, for Activity. By default, that is the page. */
  from?: string;
}

export interface SavedQuery extends Statement {
  id: string;
  title?: string;
  view?: string;
}
