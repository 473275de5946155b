// What an alert from Ask asks, and why its notices may not be what its owner expects.

import type { Warning } from "../api/types";
import { needsUnit, readWatch } from "../ask/alert";
import { unitsAsked } from "../ask/probes";
import { narrowed, reopen } from "../ask/reopen";
import { mixesTests, requestOf } from "../ask/request";
import { checkTies, UNKNOWN_TIES } from "../ask/review";
import { QuestionInWords } from "../ask/stored";
import { Warnings } from "../charts/warnings";
import type { AskParams } from "../results/asked";
import { readTables, useLoad, useTables } from "../state/load";
import { words } from "../text/ask";
import { alertText as text } from "../text/schedules";

export function AlertQuestion({ kept }: { kept: AskParams }) {
  const tables = useTables().data;
  return (
    <>
      {tables && (
        <QuestionInWords asked={kept} tables={tables}>
          {(words) => (
            <p>
              <b>{text.question}:</b> {words}
            </p>
          )}
        </QuestionInWords>
      )}
      {kept.complete_only && <p>{text.onlyComplete}</p>}
      <p>
        <b>{text.looksFor}:</b> {text.inWords(readWatch(kept.alert))}
      </p>
    </>
  );
}

async function findDoubts(kept: AskParams, study: string | undefined, abort: AbortSignal): Promise<Warning[]> {
  const reopened = await reopen(kept, await readTables(), abort);
  if (!reopened) return [];
  // Who works in another study than the alert would look at other rows.
  if (reopened.study !== study || !reopened.isCurrent) return reopened.question.each?.take ? [UNKNOWN_TIES] : [];

  const asked = await narrowed(reopened, [], abort);
  const { statement, outputs } = requestOf(asked);
  const watch = readWatch(kept.alert);
  const units = watch.unit ? await unitsAsked(asked.question, asked.scope, abort) : [];
  const others = units.filter((unit) => unit !== watch.unit!.value).map((unit) => unit ?? text.noUnit);
  const doubts = [
    others.length > 0 && text.otherUnits(others),
    !!watch.column && !watch.unit && needsUnit(asked, outputs, watch) && text.lacksUnit,
    mixesTests(asked.question, asked.scope) && words.mixesTests,
  ];
  const { warnings } = await checkTies(asked, [undefined, statement], abort);
  return [...warnings, ...doubts.flatMap((message) => (message ? { code: "alert", message } : []))];
}

/** Warns of what today's rows have. */
export function AlertWarnings({ kept, study }: { kept: AskParams; study?: string }) {
  const { data = [] } = useLoad((abort) => findDoubts(kept, study, abort), [kept, study]);
  return <Warnings warnings={data} />;
}
