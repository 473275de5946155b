import { call, v1 } from "./http";

/** It has the members of a question's filter. Without an op, the column has one of the values, which may end in *. */
export interface Condition {
  column: string;
  op?: string;
  value?: string;
  to?: string;
  values?: string[];
  age_at?: string;
  or?: Condition[];
}

export interface Tie {
  criterion: number;
  within_days?: number;
}

export const BOUNDS = ["at_least", "above", "at_most", "below"] as const;
export type Bound = (typeof BOUNDS)[number];

export interface Criterion extends Partial<Record<Bound, number>> {
  table: string;
  without?: boolean;
  /** It is an alternative to the criterion before it. */
  or?: boolean;
  tests?: string[];
  standard?: boolean;
  unit?: string;
  words?: string[];
  where?: Condition[];
  time?: string;
  from?: string;
  to?: string;
  times?: number;
  days_apart?: number;
  after?: Tie;
  before?: Tie;
}

export interface Cohort {
  title?: string;
  criteria: Criterion[];
  index?: { criterion: number; last?: boolean };
}

/** The SQL for a cohort's patients, for the number of those among whom it chooses, and for its index events. */
export interface CohortQueries {
  sql: string;
  all_sql?: string;
  index_sql?: string;
  index_type?: string;
  /** The user works in the study that was approved for this cohort, and gets all its patients. */
  whole_study?: boolean;
}

/** Fails unless the user reads all that the cohort does, and finds its patients in the table. */
export const queriesOf = ({ criteria, index }: Cohort, table: string) =>
  call<CohortQueries>("POST", v1`/cohort-queries`, { params: { table }, body: { criteria, index } });

export interface SavedCohort extends Cohort {
  name: string;
  owner?: string;
  version: number;
  editable?: boolean;
}

/** A filter on this column chooses the patients of saved cohorts. */
export const COHORT_COLUMN = "_cohort";
