// The refusal of a figure that would be wrong. The server words it for those who write SQL.

import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Problem } from "../api/types";
import { sentence } from "../lib/format";
import { unique } from "../lib/lists";
import { WARNINGS_PAGE } from "../lib/manual";
import { route, setParams } from "../state/route";
import { refusalText } from "../text/names";

export type Remedy = [label: string, run: () => unknown];

/** Encloses a result whose statement follows the page's parameter accept. */
export const Acceptable = createContext(false);

/** Says what was found, and offers the page's own remedies before the way to see the figure all the same. */
export function Refusal({ problem: { doubts = [] }, remedies = [] }: { problem: Problem; remedies?: Remedy[] }) {
  const { params } = route.value;
  const codes = unique([...(params.accept?.split(",") ?? []), ...doubts.map(({ code }) => code)]);
  const offered: Remedy[] = useContext(Acceptable)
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
