// The warnings about an answer. The server words them for those who write SQL.

import type { ComponentChildren } from "preact";
import { hospitalNames } from "../api/hospitals";
import type { Warning } from "../api/types";
import { formatPeriod, sentence } from "../lib/format";
import { WARNINGS_PAGE } from "../lib/manual";
import { groupBy, unique } from "../lib/lists";
import { plainMessage } from "../lib/messages";
import { route } from "../state/route";
import { warningText } from "../text/names";
import { openDialog } from "../widgets/dialog";
import { Action } from "../widgets/form";
import { Notes, Notice } from "../widgets/notice";
import type { Remedy } from "../widgets/refusal";
import { columnLabel } from "./labels";

export type { Remedy };
export type Remedies = Record<string, (Remedy | false | undefined)[] | undefined>;

/** These say how the answer was made, and cast no doubt on it. */
const isNote = (warning: Warning) =>
  ["complete-only", "max-bytes-ignored"].includes(warning.code) || isPseudonym(warning);

const isPseudonym = ({ code, message }: Warning) => code === "masked-column" && message.includes("is masked (HASH");

export const filteredColumn = ({ message }: Warning) => /^the filter on "(.*?)" /.exec(message)?.[1] ?? "";

export const missedTable = ({ message }: Warning) => / leaves (.*) whole/.exec(message)?.[1] ?? "";

export function inReadersWords(warning: Warning, labelOf = columnLabel): string {
  const { code, message } = warning;
  const filter = labelOf(filteredColumn(warning));
  if (code === "filter-not-applied") return warningText.idle(filter);
  if (code === "filter-missed-table") return warningText.missed(filter, missedTable(warning));
  if (code === "masked-column") {
    const column = /column "(.*?)" is masked/.exec(message)?.[1] ?? "";
    return (isPseudonym(warning) ? warningText.pseudonyms : warningText.masked)(
      column.startsWith("_") ? labelOf(column) : column,
    );
  }
  if (code === "incomplete") {
    const named = message
      .replace(/^0 of .*?; /, "")
      .replace(/(?<=incomplete for |\), ).+?(?= \()/g, (code) => hospitalNames.value.get(code) ?? code);
    return sentence(named.replace(/\b\d{4}-\d\d\b(?!-)/g, (month) => formatPeriod(month))) + ".";
  }
  const [finding, ...advice] = plainMessage(message).split("; ");
  return warningText.byCode[code] ?? sentence([finding, ...advice.filter((part) => !/[A-Z]{3}/.test(part))].join("; "));
}

/** Adds those of a statement about a result, which repeats most of the result's own. */
export const withDerived = (own: Warning[] = [], derived: Warning[] = []) => [
  ...own,
  ...derived.filter(({ code }) => !own.some((each) => each.code === code)),
];

/** A platform nearly always lacks some file. From this share on, a figure may be wrong for it. */
const WORRYING_PERCENT = 5;

/** Where the share of the files is not given, this share of the hospitals is taken to matter. */
const WORRYING_HOSPITALS = 0.1;

/** The hospitals that lack a file, and all that are expected. The server may not be free to count them. */
function hospitalsIn({ message }: Warning): [lacking: number, all: number] | undefined {
  const [, complete, all] = /^(\d+) of (\d+) /.exec(message) ?? [];
  return all ? [Number(all) - Number(complete), Number(all)] : undefined;
}

/** Reports whether missing files are too few to matter: a small share, and of no hospital that the reader picked. */
function isMinorGap(gap: Warning, hospitalsChosen = false): boolean {
  const [lacking, all] = hospitalsIn(gap) ?? [0, Infinity];
  if (hospitalsChosen || all === 1) return false;
  return gap.missing_percent ? gap.missing_percent < WORRYING_PERCENT : lacking / all < WORRYING_HOSPITALS;
}

function gapInShort(gap: Warning): string {
  const counts = hospitalsIn(gap);
  return counts ? warningText.gaps(...counts) : warningText.unnamedGaps;
}

export const offeredFor = (code: string, remedies: Remedies) => (remedies[code] ?? []).filter((remedy) => !!remedy);

/** The quiet line about missing files. It opens to the hospitals and months, and a print has those too. */
function Gaps({ gaps, remedies }: { gaps: Warning[]; remedies: Remedies }) {
  return (
    <details class="notes gaps">
      <summary>{gapInShort(gaps[0])}</summary>
      {unique(gaps.map((gap) => inReadersWords(gap))).map((text) => (
        <p>{text}</p>
      ))}
      <div class="row remedies no-print">
        {offeredFor("incomplete", remedies).map(([label, run]) => (
          <Action run={run}>{label}</Action>
        ))}
      </div>
    </details>
  );
}

interface Props {
  /** The answer is about some hospitals that the reader picked. */
  hospitalsChosen?: boolean;
  /** Other quiet facts about the answer, which share the line. */
  children?: ComponentChildren;
  /** One that arrives late, and so ends the line. */
  last?: string;
  warnings: Warning[];
  remedies?: Remedies;
  notes?: string[];
  /** Names the cards that have a warning, unless nearly all do. */
  cardsWith?(code: string): string[];
  filterLabel?(column: string): string;
}

/** One quiet line says what is worth knowing. Below it, each doubt about a figure stands once, with its remedies. */
export function Warnings({ warnings, remedies = {}, notes = [], cardsWith, filterLabel, ...props }: Props) {
  const captions = warnings.filter(({ code }) => code === "unfinished");
  const gaps = warnings.filter(({ code }) => code === "incomplete");
  // Cards that ignore the choice of hospitals expect more of them than the cards that follow it.
  const expected = (gap: Warning) => hospitalsIn(gap)?.[1] ?? 0;
  const fewest = Math.min(...gaps.map(expected));
  const quiet = gaps.filter((gap) => isMinorGap(gap, props.hospitalsChosen && expected(gap) === fewest));
  const kinds = groupBy(
    warnings.filter((each) => !isNote(each) && !captions.includes(each) && !quiet.includes(each)),
    ({ code }) => code,
  );
  const writesSQL = route.value.screen === "sql";
  return (
    <>
      <div class="remarks">
        {props.children}
        {quiet.length > 0 && <Gaps gaps={quiet} remedies={remedies} />}
        <Notes
          notes={[
            ...captions.map(({ message }) => message),
            ...warnings.filter(isNote).map((note) => inReadersWords(note)),
            ...notes,
          ]}
        />
        {props.last && <span>{props.last}</span>}
      </div>
      {[...kinds].map(([code, all]) => {
        const offered = offeredFor(code, remedies);
        const cards = cardsWith?.(code) ?? [];
        const texts = unique(all.map((each) => inReadersWords(each, filterLabel)));
        const advice = unique(all.map(({ message }) => sentence(message))).filter(
          (text) => writesSQL && code !== "incomplete" && !texts.includes(text),
        );
        return (
          <Notice key={code} tone="warn">
            {texts.map((text) => (
              <p>{text}</p>
            ))}
            {cards.length > 0 && <small>{warningText.concerns(cards)}</small>}
            <div class="row remedies no-print">
              {offered.map(([label, run]) => (
                <Action run={run}>{label}</Action>
              ))}
              {advice.length > 0 && (
                <Action
                  run={() =>
                    openDialog(
                      warningText.inSQL,
                      advice.map((text) => <p>{text}</p>),
                    )
                  }
                >
                  {warningText.inSQL}
                </Action>
              )}
              {!offered.length && !advice.length && code !== "incomplete" && (
                <a class="button" href={WARNINGS_PAGE} target="_blank" rel="noreferrer">
                  {warningText.help}
                </a>
              )}
            </div>
          </Notice>
        );
      })}
    </>
  );
}
