// The question of a card or an alert in words. They are made anew each time, so they follow the names of today.

import type { ComponentChildren } from "preact";
import { useCohorts } from "../names/cohort";
import type { AskParams } from "../results/asked";
import { cohortText } from "../text/research";
import { Notice } from "../widgets/notice";
import { type Question, readQuestion, type Relation } from "./question";
import { useRelations } from "./relations";
import { keptScope } from "./reopen";
import { titleOf } from "./words";

interface Props {
  asked: AskParams;
  /** The tables that the page has. Only a question about something else waits for the list of views. */
  tables: Relation[];
  children(words: string): ComponentChildren;
}

/** Shows nothing if the reader does not know the question's table. */
export function QuestionInWords(props: Props) {
  const question = readQuestion(props.asked.q);
  if (!question) return null;
  const isKnown = props.tables.some(({ name }) => name === props.asked.table);
  return isKnown ? <Words {...props} question={question} /> : <OfView {...props} question={question} />;
}

type Parsed = Props & { question: Question };

const OfView = (props: Parsed) => <Words {...props} tables={useRelations().data ?? []} />;

function Words({ asked, tables, question, children }: Parsed) {
  const scope = keptScope(asked, question, tables);
  if (!scope) return null;

  let words: string;
  try {
    words = titleOf(question, scope, Infinity);
  } catch {
    return null; // a script can store any question, and the card still has its SQL
  }
  return question.cohort ? <InCohort {...{ asked, words, children }} name={question.cohort} /> : <>{children(words)}</>;
}

/** The SQL has the criteria that the cohort had when the question was saved. */
function InCohort({ asked, words, name, children }: Omit<Props, "tables"> & { words: string; name: string }) {
  const cohort = useCohorts().data?.find((cohort) => cohort.name === name);
  const hasChanged = cohort && asked.cohort_version && asked.cohort_version !== String(cohort.version);
  return (
    <>
      {children(cohortText.within(words, cohort?.title || name))}
      {hasChanged && <Notice tone="warn">{cohortText.changedSince}</Notice>}
    </>
  );
}
