import { TestTube } from "lucide";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { hospitalLabel } from "../api/hospitals";
import { read, v1 } from "../api/http";
import { isStudyCount } from "../api/names";
import { ALL_DOUBTS, storedSQL } from "../api/statement";
import type { Query, Statement, Warning } from "../api/types";
import { cellLabel } from "../charts/labels";
import type { Picked } from "../charts/spec";
import { otherStudy, OtherStudy } from "../names/study";
import { ChangingNotice } from "../results/changing";
import { LiveResult } from "../results/result";
import { ShownSQL } from "../results/shown";
import { useLoad } from "../state/load";
import { isConcealed, linkTo, linkWith, navigate, redirect, route, setParams } from "../state/route";
import { words } from "../text/ask";
import { deliveryText } from "../text/deliveries";
import { t } from "../text/en";
import { cohortText } from "../text/research";
import { Checkbox, openForm, Select, type Values } from "../widgets/form";
import { Empty, NoTables, Page } from "../widgets/layout";
import { Await, Notice } from "../widgets/notice";
import { comparesWithNumber } from "./alert";
import { Builder } from "./builder";
import { columnChoices } from "./clause";
import { dependsOnUnit } from "./formula";
import { Part } from "./part";
import { choosesPeriods, wholePeriodsOf } from "./periods";
import { fit, needsFitting, unitsAsked } from "./probes";
import { toSQL, usesIndex } from "./query";
import {
  completed,
  filterFor,
  groupBy,
  isComplete,
  type Question,
  readQuestion,
  type Relation,
  type Scope,
} from "./question";
import { useRelations } from "./relations";
import { askedOf, readCohort } from "./reopen";
import { mixesTests, paramsOf, requestOf, scopeOf, withTestsApart } from "./request";
import { checkTies } from "./review";
import { ScheduleButton } from "./schedule";
import { hasStarters, remediesFor, Starters, tieRemedies, unchosenTest } from "./starters";
import { suggestChart, windowOf } from "./suggest";
import { hasIndex, needsIndex, possibleTakes, TIED, withPer } from "./take";
import { Total } from "./total";
import { picksTests, titleOf } from "./words";

export function AskScreen() {
  const relations = useRelations();
  const { params } = route.value;
  const question = readQuestion(params.q);

  const all = relations.data ?? [];
  const { table: name = (all.find(({ reference, view }) => !reference && !view) ?? all[0])?.name } = params;
  const table = all.find((each) => each.name === name);
  // A link from before the mapping names local codes, so only a new question starts with the standard.
  const standard = params.q ? question?.standard : table?.standard && true;
  const study = otherStudy(params);
  if (study) {
    return (
      <Page title={t.ask.askAQuestion}>
        <ChangingNotice />
        <OtherStudy study={study} />
      </Page>
    );
  }
  if (table && question && (table.standard || !standard)) {
    return <Workspace all={all} scope={scopeOf(question, table, all, standard)} question={{ ...question, standard }} />;
  }

  const missing = name ? <Notice tone="bad">{t.ask.unknownTable(name)}</Notice> : <NoTables />;
  const unusable = (
    <Notice tone="bad">
      {question ? words.noStandard : words.damagedLink} <a href={linkTo("ask", { table: name })}>{words.startAgain}</a>
    </Notice>
  );
  return (
    <Page title={t.ask.askAQuestion}>
      <ChangingNotice />
      <Await value={relations}>
        {() => (table ? unusable : <Await value={relations.views}>{() => missing}</Await>)}
      </Await>
    </Page>
  );
}

function titleIn(scope: Scope, question: Question): string {
  const asked = titleOf(question, scope);
  return scope.cohort ? cohortText.within(asked, scope.cohort.title!) : asked;
}

function Workspace({ all, scope: whole, question }: { all: Relation[]; scope: Scope; question: Question }) {
  const { name, view } = whole.table;
  const { q, complete_only } = route.value.params; // the latter outlasts a change of the question, unlike the chart
  const answer = useRef<HTMLDivElement>(null);
  function ask(next: Question) {
    // A typed value is taken when the mouse goes down elsewhere. If the page shrank then, that click would miss.
    answer.current?.style.setProperty("--last-height", `${answer.current.offsetHeight}px`);
    navigate(linkTo("ask", { table: name, q: JSON.stringify(next), complete_only }));
  }
  const units = useLoad(async () => (view ? {} : read<Values>(v1`/tables/${name}/units`)), [name]).data ?? {};
  useLayoutEffect(() => redirect(linkWith({ table: name })), [name]); // a shared link must name its table

  const cohort = useLoad(() => readCohort(question, name), [name, question.cohort]);
  const scope = { ...whole, cohort: cohort.data };
  const editing = { scope, question, onChange: ask };
  const outcome = <Outcome {...editing} units={units} onStart={start} />;
  const isBlank = !q && hasStarters(scope);
  const title = isBlank ? t.ask.askAQuestion : titleIn(scope, question);

  // A starter is a new question, whose parts must not inherit the panels of the old one. It asks for its test at once.
  const [started, setStarted] = useState(0);
  function start(next: Question) {
    setStarted(started + 1);
    ask(next);
  }
  useLayoutEffect(() => {
    const lacking = started > 0 && document.querySelector<HTMLElement>(".sentence .phrase .unfinished > button");
    if (lacking) (lacking.focus(), lacking.click());
  }, [started]);

  const menu = q && (
    <>
      <a class="button" href={linkTo("ask", { table: name })}>
        {words.newQuestion}
      </a>
      <Starters inMenu {...editing} onChange={start} />
    </>
  );
  const show = (
    <button class="primary" onClick={() => ask(question)}>
      {words.showAnswer}
    </button>
  );

  return (
    // The browser's history keeps the title of a tab, and that of a question can name a patient.
    <Page title={title} tab={isConcealed() ? t.ask.askAQuestion : title} actions={isBlank && show} menu={menu}>
      <ChangingNotice />
      <Builder key={`${name} ${started}`} {...editing} table={<TablePart {...editing} all={all} units={units} />} />
      <div class="stack answer" ref={answer}>
        {isBlank ? (
          <Starters {...editing} onChange={start} />
        ) : question.cohort ? (
          <Await value={cohort}>{() => outcome}</Await>
        ) : (
          outcome
        )}
      </div>
    </Page>
  );
}

function TablePart({ all, scope: { table }, question, units, onChange }: Editing & { all: Relation[] }) {
  const offered = all.filter((each) => each === table || !isStudyCount(each));
  const unitList = Object.entries(units).map((pair) => pair.join(": "));
  return (
    <Part words={table.standard && !question.standard ? words.asDeliveredTable(table.name) : table.name}>
      <Select
        label={deliveryText.table}
        value={table.name}
        choices={offered.map((each) => [each.name, each.view ? words.view(each.name) : each.name])}
        onChange={(table) => navigate(linkTo("ask", { table }))}
      />
      {unitList.length > 0 && <small class="muted whole">{unitList.join(" · ")}</small>}
      {table.standard && (
        <Checkbox
          label={words.standard}
          on={question.standard}
          onChange={(on) => onChange({ ...question, standard: on || undefined })}
        />
      )}
    </Part>
  );
}

interface Editing {
  scope: Scope;
  question: Question;
  units: Values;
  onChange(question: Question): void;
  /** Changes the question, and opens the part that still lacks its value. */
  onStart?(question: Question): void;
}

/** Shows the answer, or what the question still lacks. */
function Outcome(props: Editing) {
  const { scope, question, onChange } = props;
  const take = question.each?.take;
  const lacksIndex =
    (usesIndex(question) && !scope.cohort?.index_sql) || (needsIndex(question.each) && !hasIndex(scope));
  if (lacksIndex || (take && !possibleTakes(scope).includes(take))) {
    return (
      <Notice tone="info">
        {lacksIndex ? words.needsIndex : words.cannotTake}
        {question.each && (
          <button onClick={() => onChange({ ...question, each: undefined })}>{words.takeAllRows}</button>
        )}
      </Notice>
    );
  }

  const test = unchosenTest(question, scope);
  if (!test) return <Fitted {...props} />;
  const useAll = () => onChange({ ...question, filters: question.filters.filter((filter) => filter !== test) });
  return (
    <Empty icon={TestTube} title={words.whichTest} actions={<button onClick={useAll}>{words.useAllTests}</button>}>
      {words.whichTestNote}
    </Empty>
  );
}

function Fitted(props: Editing) {
  const { scope } = props;
  const question = withTestsApart(props.question, scope);
  const waits = needsFitting(question);
  const fitted = useLoad(
    async (abort) => (waits ? fit(question, scope, abort) : undefined),
    [waits && toSQL(question, scope), waits && question],
  );
  const answer = (shown: Question, oddPeriods?: boolean) => (
    <Answer {...props} scope={{ ...scope, oddPeriods }} fitted={shown} />
  );
  return waits ? <Await value={fitted}>{(data) => answer(data![0], data![1].oddPeriods)}</Await> : answer(question);
}

interface AnswerProps extends Editing {
  /** The question with its tests apart, and with the widths of its automatic bins. */
  fitted: Question;
}

/** What is worth knowing about how the answer was made. */
function useRemark({ scope, question, fitted }: AnswerProps): string {
  // A chart has its unit on its axis, so this is for whoever compares values with a number.
  const tests = question.filters.filter((filter) => picksTests(scope, filter) && isComplete(filter, scope.table));
  const unitMatters = tests.length > 0 && comparesWithNumber(question, scope);
  const { data } = useLoad(
    async (abort) => (unitMatters ? unitsAsked(question, scope, abort) : []),
    [tests, scope.standard, unitMatters],
  );
  const units = data?.flatMap((unit) => unit ?? []).sort() ?? [];
  const choosesAny = completed(question, scope.table).filters.some((filter) => choosesPeriods(fitted, scope, filter));
  return [
    mixesTests(question, scope) && words.testsApart,
    choosesAny && words.wholePeriods(words.steps[wholePeriodsOf(fitted, scope)!.by]),
    units.length > 0 && words.unitsAre(units),
  ]
    .filter(Boolean)
    .join(" ");
}

function Answer(props: AnswerProps) {
  const { scope, question, fitted, units, onChange } = props;
  const { params } = route.value;
  const asked = askedOf(fitted, scope, params);
  const { statement, outputs, labels, origins } = requestOf(asked);
  const remark = useRemark(props);

  // What is stored has the automatic bins as such, so that they fit again when the question is changed.
  function toStore(order: Pick<Question, "sort" | "descending"> = {}) {
    // A list by value is no figure: its reader sees each result with its unit and sign, as on the screen.
    const accept = order.sort && statement.screenLimit && dependsOnUnit(scope, order.sort) ? ALL_DOUBTS : asked.accept;
    const sorted = { ...asked, accept, question: { ...asked.question, ...order } };
    const kept = paramsOf({ ...sorted, question: { ...withTestsApart(question, scope), ...order } });
    return { statement: requestOf(sorted).statement, kept };
  }
  const { kept } = toStore();

  const [tied, setTied] = useState<string[]>([]);
  async function check(query: Query, ran: Statement, abort: AbortSignal): Promise<Warning[]> {
    const { warnings, columns } = await checkTies(asked, [query, ran], abort);
    if (!abort.aborted) setTied(columns);
    return warnings;
  }

  function drill(picked: Picked[]) {
    const keys = picked.flatMap(({ index, value, label }) => {
      const output = outputs[index];
      return "group" in output ? [{ group: output.group, value, label }] : [];
    });
    // A group is made of the rows that were taken. Filtering before that would take others.
    const stage = question.each?.take ? "afterwards" : "filters";
    const filters = [
      ...(question[stage] ?? []),
      ...keys.map(({ group, value, label }) => ({ ...filterFor(group, value), labels: label ? [label] : undefined })),
    ];
    openForm(
      keys.map(({ value, label }) => label ?? cellLabel(value)).join(" · "),
      words.showOnlyThis,
      <Select
        name="column"
        label={words.breakItDownBy}
        choices={[["", words.nothingJustFilter], ...columnChoices(scope)]}
      />,
      ({ column }) =>
        onChange({
          ...withPer(question, scope),
          [stage]: filters,
          groups: column ? [groupBy(scope, column)] : question.groups,
        }),
    );
  }

  return (
    <>
      <LiveResult
        statement={{ ...statement, screenLimit: statement.screenLimit && !params.all_rows }}
        initial={question.measures.length ? "chart" : "table"}
        title={titleIn(scope, fitted)}
        figures={outputs.flatMap((output) => ("measure" in output ? output.name : []))}
        remark={remark}
        labels={labels}
        suggested={(head) => ({ ...suggestChart(outputs, scope, units, head), window: windowOf(fitted, scope) })}
        remedies={{
          ...remediesFor({ scope, question, onChange }),
          [TIED]: tieRemedies({ scope, question, onChange }, tied),
        }}
        table={scope.table}
        check={check}
        kept={kept}
        origins={origins}
        alert={(query) => <ScheduleButton asked={{ ...asked, study: query.study }} kept={kept} />}
        // Under a limit, the question's own order chooses the rows.
        sortedBy={question.limit ? undefined : (sort, descending) => toStore({ sort, descending })}
        belowTable={(query, statement) => <Total {...{ scope, query, statement }} question={fitted} />}
        onKeep={(values) =>
          onChange({
            ...question,
            filters: [
              ...question.filters,
              { column: "_source", op: "oneOf", values, labels: values.map(hospitalLabel) },
            ],
          })
        }
        keys={fitted.groups.length}
        onPick={fitted.groups.length ? drill : undefined}
        onUnlimit={() => setParams({ all_rows: "1" })}
        onRank={question.sort ? undefined : (sort) => onChange({ ...question, sort, descending: true })}
      />
      <ShownSQL sql={storedSQL(statement)} />
    </>
  );
}
