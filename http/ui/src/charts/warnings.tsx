// The warnings about an answer. The server words them for those who write SQL.

import { hospitalNames } from "../api/hospitals";
import type { Warning } from "../api/types";
import { formatPeriod, sentence } from "../lib/format";
import { WARNINGS_PAGE } from "../lib/manual";
import { groupBy, unique } from "../lib/lists";
import { route } from "../state/route";
import { warningText } from "../text/names";
import { openDialog } from "../widgets/dialog";
import { Action } from "../widgets/form";
import { Notes, Notice } from "../widgets/notice";
import { columnLabel } from "./labels";

export type Remedy = [label: string, run: () => unknown];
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
    return (isPseudonym(warning) ? warningText.pseudonyms : warningText.masked)(column);
  }
  if (code === "incomplete") {
    const named = message
      .replace(/^0 of .*?; /, "")
      .replace(/(?<=incomplete for |\), ).+?(?= \()/g, (code) => hospitalNames.value.get(code) ?? code);
    return sentence(named.replace(/\b\d{4}-\d\d\b(?!-)/g, (month) => formatPeriod(month))) + ".";
  }
  const [finding, ...advice] = message.split("; ");
  return (
    warningText.byCode[code] ??
    sentence([finding, ...advice.filter((part) => !/[A-Z]{3}|assay /.test(part))].join("; "))
  );
}

/** Adds those of a statement about a result, which repeats most of the result's own. */
export const withDerived = (own: Warning[] = [], derived: Warning[] = []) => [
  ...own,
  ...derived.filter(({ code }) => !own.some((each) => each.code === code)),
];

interface Props {
  warnings: Warning[];
  remedies?: Remedies;
  notes?: string[];
  /** Names the cards that have a warning, unless nearly all do. */
  cardsWith?(code: string): string[];
  filterLabel?(column: string): string;
}

/** Shows each kind of warning once, with what can be done about it, and folds the notes away. */
export function Warnings({ warnings, remedies = {}, notes = [], cardsWith, filterLabel }: Props) {
  const captions = warnings.filter(({ code }) => code === "unfinished");
  const kinds = groupBy(
    warnings.filter((each) => !isNote(each) && !captions.includes(each)),
    ({ code }) => code,
  );
  const writesSQL = route.value.screen === "sql";
  return (
    <>
      {[...kinds].map(([code, all]) => {
        const offered = (remedies[code] ?? []).filter((remedy) => !!remedy);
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
              {!offered.length && !advice.length && (
                <a class="button" href={WARNINGS_PAGE} target="_blank" rel="noreferrer">
                  {warningText.help}
                </a>
              )}
            </div>
          </Notice>
        );
      })}
      {unique(captions.map(({ message }) => message)).map((text) => (
        <small class="muted">{text}</small>
      ))}
      <Notes notes={[...warnings.filter(isNote).map((note) => inReadersWords(note)), ...notes]} />
    </>
  );
}
