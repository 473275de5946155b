import { CircleAlert, CircleCheck, Info, TriangleAlert } from "lucide";
import type { ComponentChildren } from "preact";
import { problemOf } from "../api/http";
import type { Problem, Warning } from "../api/types";
import { sentence } from "../lib/format";
import { unique } from "../lib/lists";
import { errorPage } from "../lib/manual";
import { plainAdvice, plainMessage } from "../lib/messages";
import type { Loading } from "../state/load";
import { route } from "../state/route";
import { t } from "../text/en";
import { Icon } from "./icon";
import { Refusal, type Remedy } from "./refusal";

export type Tone = "good" | "warn" | "bad" | "info";

const ICONS = { good: CircleCheck, warn: TriangleAlert, bad: CircleAlert, info: Info };

export function Notice({ tone, children }: { tone: Tone; children: ComponentChildren }) {
  return (
    <div class={`notice ${tone}`} role={tone === "bad" ? "alert" : "status"}>
      <Icon of={ICONS[tone]} />
      {children}
    </div>
  );
}

/** Opens another tab, so that a form or a chosen file is not lost. */
export function ErrorHelp({ code }: { code: string }) {
  if (!code || ["canceled", "offline"].includes(code)) return null; // offline, the manual is out of reach too
  return (
    <p class="no-print">
      <a href={errorPage(code)} target="_blank" rel="noreferrer">
        {t.widgets.aboutError}
      </a>
    </p>
  );
}

/** On these screens, people write statements or set flags, and so get the server's own words. */
const isTechnical = () => ["sql", "cluster", "setup", "activity"].includes(route.value.screen);

function inUsersWords(problem: Problem): Problem {
  if (isTechnical()) return problem;
  const known = t.widgets.problems[problem.code];
  return {
    ...problem,
    detail: known ?? plainMessage(problem.detail),
    hint: known ? "" : plainAdvice(problem.hint ?? ""),
  };
}

export function Failure({ error, retry, remedies }: { error: unknown; retry?: () => void; remedies?: Remedy[] }) {
  if (!error) return null;
  const problem = problemOf(error);
  if (problem.doubts) {
    return (
      <Notice tone="warn">
        <Refusal problem={problem} remedies={remedies} />
      </Notice>
    );
  }

  const { code, detail, hint, suggestions } = inUsersWords(problem);
  return (
    <Notice tone={code === "canceled" ? "info" : "bad"}>
      <p>{sentence(detail)}</p>
      {hint && <p>{sentence(hint)}</p>}
      {suggestions && <p>{t.widgets.didYouMean(suggestions)}</p>}
      <ErrorHelp code={code} />
      {retry && (
        <button type="button" onClick={retry}>
          {t.widgets.tryAgain}
        </button>
      )}
    </Notice>
  );
}

/** Shows data once it is there. If a refresh fails, the error stands above the old data. */
export function Await<T>({ value, children }: { value: Loading<T>; children: (data: T) => ComponentChildren }) {
  return (
    <>
      <Failure error={value.error} retry={value.reload} />
      {value.data !== undefined
        ? children(value.data)
        : !value.error && (
            <p class="muted loading" aria-busy="true">
              {t.widgets.loading}
            </p>
          )}
    </>
  );
}

const tones: Record<Tone, string[]> = {
  good: ["loaded", "live", "ready", "healthy", "succeeded", "active", "approved"],
  warn: ["late", "with_rejects", "draining", "drained", "degraded", "retrying", "expired", "set_aside"],
  bad: ["missing", "rejected", "declined", "failed", "unreachable", "not ready", "down", "failing"],
  info: ["held", "loading", "running", "busy", "cold", "partly_cold", "applied"],
};

export const toneOf = (state: string) => (Object.keys(tones) as Tone[]).find((tone) => tones[tone].includes(state));

export const stateInWords = (state: string) => t.states[state.toLowerCase()] ?? sentence(state.toLowerCase());

export function Badge({ state }: { state: string }) {
  return <span class={`badge ${toneOf(state.toLowerCase()) ?? ""}`}>{stateInWords(state)}</span>;
}

export function Progress(props: { label: string; done?: number; total?: number; children?: ComponentChildren }) {
  return (
    <div class="row progress">
      {props.total ? (
        <progress key="known" aria-label={props.label} value={props.done} max={props.total} />
      ) : (
        <progress aria-label={props.label} />
      )}
      <span>{props.label}</span>
      {props.children}
    </div>
  );
}

/** What is true, but calls for nothing. */
export function Notes({ notes }: { notes: string[] }) {
  const all = unique(notes.filter(Boolean));
  return all.length ? (
    <details class="notes">
      <summary>{t.widgets.notes(all.length)}</summary>
      <ul>
        {all.map((note) => (
          <li>{sentence(note)}</li>
        ))}
      </ul>
    </details>
  ) : null;
}

/** The server's warnings, for whoever has written a statement or changed a rule. */
export const Verbatim = ({ warnings = [] }: { warnings?: Warning[] }) =>
  unique(warnings.map(({ message }) => sentence(isTechnical() ? message : plainMessage(message)))).map((text) => (
    <Notice tone="warn">{text}</Notice>
  ));
