interface Failure {
  code: string;
  message: string;
}

export interface Spec {
  title?: string;
  description?: string;
  /** The screen on which its question was made. */
  view?: string;
  cron?: string;
  on_delivery?: string;
  on_period_complete?: string;
  time_zone?: string;
  remind?: string;
  compare?: string;
  remind_days?: number[];
  sql?: string;
  database?: string;
  file?: string;
  notify?: string[];
  once_per?: string;
  skip_existing?: boolean;
  layout?: object;
  retries?: number;
  paused?: boolean;
}

export interface Schedule extends Spec {
  name: string;
  owner: string;
  /** Through which it reads. */
  study?: string;
  state: string;
  error?: Failure;
  next_run_at?: string;
  last_run?: Run;
}

export interface Run {
  id: string;
  number: number;
  trigger: string;
  due_at: string;
  source?: string;
  period?: string;
  state: string;
  attempts: number;
  retry_at?: string;
  error?: Failure;
  rows: number;
  new_rows?: number;
  warnings?: string[];
  file?: string;
  notified?: number;
}

export const TRIGGERS = ["cron", "on_delivery", "on_period_complete", "remind"] as const;
export type Trigger = (typeof TRIGGERS)[number];

export const triggerOf = (spec?: Spec) => TRIGGERS.find((trigger) => spec?.[trigger]) ?? "cron";

/** The values that a delivery would provide, and that a run by hand must be given. */
export const valuesOf = (spec: Spec) =>
  (["source", "period"] as const).filter(
    (name) => !spec.cron && (spec.sql?.includes(`:${name}`) || spec.file?.includes(`{${name}}`)),
  );
