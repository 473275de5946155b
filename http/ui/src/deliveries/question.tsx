import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { withoutCompanions } from "../api/names";
import type { Heading, Question, Table } from "../api/types";
import { unique } from "../lib/lists";
import { sendText } from "../text/send";
import { wide } from "../text/sources";
import { tableText } from "../text/tables";
import { Action, type Choice, Input, Select } from "../widgets/form";
import { List } from "../widgets/list";
import { Notice } from "../widgets/notice";
import { formatMapping, isTest, LEFT_OUT, type Mapping, parseMapping, type Test, withNamesakes } from "./mapping";

const TEST = "/test";

/** Words the targets that fill two columns, such as ref_low..ref_high and test+specimen. */
export function targetChoices(table: Table, proposed: (string | undefined)[]): Choice[] {
  const names = withoutCompanions(table.columns).map(({ name }) => name);
  const inWords = (target: string) => (target.includes("..") ? sendText.bothLimits : sendText.theSpecimen);
  const others = unique(proposed.filter((target) => !!target && !names.includes(target)) as string[]);
  return [...names, ...others.map((target): Choice => [target, inWords(target)]), [LEFT_OUT, sendText.notNeeded]];
}

interface Props {
  question: Question;
  table: Table;
  /** Gets a value of columns=. */
  answer(columns: string): unknown;
  /** Further ways on. */
  children?: ComponentChildren;
}

/** Shows how a new header would be read, and lets a person change that. */
export function HeaderQuestion({ question, table, answer, children }: Props) {
  const { headings, examples = [], doubts, open = [] } = question;
  const [changes, setChanges] = useState<Mapping>({});
  const mapping = { ...parseMapping(question.columns), ...changes };
  const isChanged = (heading: string) => Object.hasOwn(changes, heading);
  const change = (heading: string, target: Mapping[string]) => setChanges({ ...changes, [heading]: target });
  const proposed = headings.map(({ column }) => column);
  const choices: Choice[] = [...targetChoices(table, proposed), [TEST, wide.aTest]];

  function targetOf({ heading, column, beside }: Heading) {
    if (beside) return sendText.belongsToATest;
    const target = Object.hasOwn(mapping, heading) ? mapping[heading] : column;
    const choose = (choice: string) =>
      change(heading, choice === TEST ? { code: heading } : choice === LEFT_OUT ? null : choice);
    const changeTest = (part: Test) => isTest(target) && change(heading, { ...target, ...part });
    return (
      <div class="row">
        <Select
          hideLabel
          label={sendText.headerMeans(heading)}
          value={isTest(target) ? TEST : (target ?? LEFT_OUT)}
          choices={choices}
          onChange={choose}
        />
        {isTest(target) && (
          <div class="row" role="group" aria-label={heading}>
            <Input label={wide.code} value={target.code ?? heading} onInput={(code) => changeTest({ code })} />
            <Input label={wide.unit} value={target.unit ?? ""} onInput={(unit) => changeTest({ unit })} />
          </div>
        )}
      </div>
    );
  }

  const hasChanges = Object.keys(changes).length > 0;
  const names = headings.map(({ heading }) => heading);
  return (
    <>
      <Notice tone="warn">
        <b>{sendText.otherHeadings}</b>
        {doubts.map((doubt) => (
          <p>{doubt}</p>
        ))}
      </Notice>
      {examples.length > 0 && !hasChanges && (
        <div>
          <b>{sendText.resultsWouldBe}</b>
          <ul>
            {examples.map((example) => (
              <li>{example}</li>
            ))}
          </ul>
        </div>
      )}
      <List
        label={tableText.columns}
        items={headings}
        step={Infinity}
        columns={[
          [
            tableText.inTheFile,
            ({ heading, guess }) => (
              <span>
                {heading} {guess && !isChanged(heading) && <span class="badge warn">{sendText.aGuess}</span>}
              </span>
            ),
          ],
          [sendText.itsValues, ({ cells = [] }) => cells.join(" · ")],
          [tableText.columnOfTheTable, targetOf],
        ]}
      />
      <div class="row middle">
        {open.length > 0 && !hasChanges ? (
          <button class="primary" disabled>
            {sendText.useProposal}
          </button>
        ) : (
          <Action primary run={() => answer(formatMapping(withNamesakes(mapping, names)))}>
            {sendText.useProposal}
          </Action>
        )}
        {children}
      </div>
    </>
  );
}
