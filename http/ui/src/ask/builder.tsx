// A question as a sentence: "Median of value" of "labs" where "test is Glucose" by "hospital".

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { words } from "../text/ask";
import { Clause, SentenceEnd } from "./clause";
import { Conditions, nextFilter } from "./filter";
import { GroupFields, nextGroup } from "./group";
import { MeasureFields } from "./measure";
import { type Editing, Options } from "./options";
import { completed, countRows, type Group, type Measure, type Question, type Scope, showsRows } from "./question";
import { relatedOf } from "./related";
import { ShowFields, withTimeGroup } from "./show";
import { withPer } from "./take";
import { groupInShort, relatedLabel } from "./words";

function changed(before: Question, changes: Partial<Question>, scope: Scope): Question {
  const next = { ...before, ...changes };
  if (!showsRows(next) || showsRows(before)) return next;
  // They are the rows that were summarized, although the groupings that chose them are gone.
  return { ...next, each: withPer(before, scope).each, omitted: next.omitted ?? [] };
}

/** The first click of a double click moves the sentence's parts, so the second would hit another button. */
function ignoreSecondClick(event: MouseEvent) {
  if (event.detail > 1 && !(event.target as Element).closest(".panel"))
    (event.preventDefault(), event.stopPropagation());
}

const useEnd = () => useState<Element | null>(null);

/** `table` is the part that chooses the table. */
export function Builder({ table, ...props }: Editing & { table: ComponentChildren }) {
  const { scope, question } = props;
  const { filters, measures, groups } = question;
  // Each kind of part has a place of its own, so the buttons keep their order.
  const [[calculations, setCalculations], [conditions, setConditions], [groupings, setGroupings]] = [
    useEnd(),
    useEnd(),
    useEnd(),
  ];
  const change = (changes: Partial<Question>) => props.onChange(changed(question, changes, scope));

  function changeMeasures(next: Measure[]) {
    const overTime = (all: Measure[]) => all.filter(({ show }) => show && show !== "share").length;
    const needsTime = overTime(next) > overTime(measures);
    change({ measures: next, groups: needsTime ? withTimeGroup(scope, groups) : groups });
  }

  function describe(measure: Measure) {
    const [applied] = completed({ ...question, measures: [measure] }, scope.table).measures;
    if (applied.fn !== measure.fn) return { words: words.calculations[measure.fn as "share"], unfinished: true };
    return { words: relatedLabel(scope, applied, relatedOf(scope, applied, groups)) };
  }

  return (
    <div class="sentence no-print" role="group" aria-label={words.question} onClickCapture={ignoreSecondClick}>
      {showsRows(question) && <span>{words.sentence.rows}</span>}
      <SentenceEnd.Provider value={calculations}>
        <Clause<Measure>
          title={words.summarize}
          add={words.addCalculation}
          items={measures}
          fresh={() => countRows}
          sentence={{ describe }}
          onChange={changeMeasures}
        >
          {(measure, set) => (
            <>
              <MeasureFields scope={scope} measure={measure} onChange={set} />
              <ShowFields scope={scope} measure={measure} groups={groups} onChange={set} />
            </>
          )}
        </Clause>
      </SentenceEnd.Provider>
      <span>{words.sentence.of}</span>
      {table}
      <SentenceEnd.Provider value={conditions}>
        <Conditions
          inSentence
          scope={scope}
          title={words.onlyRowsWhere}
          add={words.addFilter}
          filters={filters}
          fresh={() => nextFilter(scope, filters)}
          onChange={(filters) => change({ filters })}
        />
      </SentenceEnd.Provider>
      <SentenceEnd.Provider value={groupings}>
        <Clause<Group>
          title={words.forEach}
          add={words.addGrouping}
          items={groups}
          fresh={() => nextGroup(scope, groups)}
          sentence={{ opening: words.sentence.by, describe: (group) => ({ words: groupInShort(scope, group) }) }}
          onChange={(groups) => change({ groups })}
        >
          {(group, set) => <GroupFields scope={scope} group={group} onChange={set} />}
        </Clause>
      </SentenceEnd.Provider>
      <Options {...props} change={change}>
        <span ref={setConditions} />
        <span ref={setGroupings} />
        <span ref={setCalculations} />
      </Options>
    </div>
  );
}
