export interface Tie {
  criterion: number;
  within_days?: number;
}

export const BOUNDS = ["at_least", "above", "at_most", "below"] as const;
export type Bound = (typeof BOUNDS)[number];

export interface Criterion extends Partial<Record<Bound, number>> {
  table: string;
  without?: boolean;
  tests?: string[];
  standard?: boolean;
  unit?: string;
  words?: string[];
  where?: { column: string; values: string[] }[];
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
}

export interface SavedCohort extends Cohort {
  name: string;
  owner?: string;
  version: number;
  editable?: boolean;
  sql?: string;
}

/** A filter on this column chooses the patients of saved cohorts. */
export const COHORT_COLUMN = "_cohort";
