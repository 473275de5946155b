// The refusal of a figure that would be wrong. The server words it for those who write SQL.

import type { Problem } from "../api/types";
import { sentence } from "../lib/format";
import { unique } from "../lib/lists";
import { WARNINGS_PAGE } from "../lib/manual";
import { route, setParams } from "../state/route";
import { refusalText } from "../text/names";

export type Remedy = [label: string, run: () => unknown];

/** The screens that pass the parameter accept on to their statements. */
const ACCEPTING_SCREENS = ["ask", "sql", "dashboard"];

/** Says what was found, and offers the page's own remedies before the way to see the figure all the same. */
export function Refusal({ problem: { doubts = [] }, remedies = [] }: { problem: Problem; remedies?: Remedy[] }) {
  const { screen, params } = route.value;
  const codes = unique([...(params.accept?.split(",") ?? []), ...doubts.map(({ code }) => code)]);
  const offered: Remedy[] = ACCEPTING_SCREENS.includes(screen)
    ? [...remedies, [refusalText.accept, () => setParams({ accept: codes.filter(Boolean).join() })]]
    : remedies;
  return (
    <>
      {doubts.map(({ code, message, found }) => (
        <p>
          {refusalText.byCode[code] ?? sentence(message)} {found && `${found}.`}
        </p>
      ))}
      <div class="row remedies no-print">
        {offered.map(([label, run]) => (
          <button type="button" onClick={run}>
            {label}
          </button>
        ))}
        <a href={WARNINGS_PAGE} target="_blank" rel="noreferrer">
          {refusalText.help}
        </a>
      </div>
    </>
  );
}
