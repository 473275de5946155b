// The rare parts of a question. Each stays out of its sentence until it is used, or called from the menu.

import { SlidersHorizontal } from "lucide";
import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect, useState } from "preact/hooks";
import { CohortSelect, useCohorts } from "../names/cohort";
import { allPatientsOf } from "../names/study";
import { words } from "../text/ask";
import { list } from "../text/en";
import { sendText } from "../text/send";
import { cohortText } from "../text/research";
import { Checkbox, type Choice, Input, Select } from "../widgets/form";
import { Icon } from "../widgets/icon";
import { Popover } from "../widgets/popover";
import { RowColumns } from "./columns";
import { canCompute, ComputedColumns } from "./computed";
import { Conditions, filterOn } from "./filter";
import { canName, Names } from "./names";
import { Part } from "./part";
import { PerFields, PerPatientFields } from "./patients";
import { outputsOf, rowFields, usesResults } from "./query";
import { type Question, type Scope, showsRows } from "./question";
import { possibleTakes } from "./take";
import { columnLabel, outputLabel, perPatientInWords } from "./words";

export interface Editing {
  scope: Scope;
  question: Question;
  onChange(question: Question): void;
}

type Props = Editing & { change(changes: Partial<Question>): void };

interface Option {
  name: string;
  /** What the question says of it. That is nothing while it is not used. */
  words?: string | false;
  fields: ComponentChildren;
}

function cohortOption({ scope, question, change }: Props): Option {
  return {
    name: cohortText.cohort,
    words: question.cohort && words.inCohort(scope.cohort?.title ?? question.cohort),
    fields: (
      <CohortSelect
        value={question.cohort}
        all={allPatientsOf(scope.table)}
        onChange={(name) => change({ cohort: name || undefined })}
      />
    ),
  };
}

function takeOption({ scope, question, change }: Props): Option {
  const { each, afterwards = [] } = question;
  const onChange = (each: Question["each"]) => change({ each });
  return {
    name: words.options.take,
    words: perPatientInWords(each).join(", "),
    fields: (
      <>
        <PerPatientFields scope={scope} each={each} onChange={onChange} />
        {each?.take && <PerFields scope={scope} question={question} onChange={onChange} />}
        {each?.take && (
          <Conditions
            scope={scope}
            title={words.afterwards}
            add={words.addAfterwards}
            filters={afterwards}
            fresh={() => filterOn(scope, scope.table.measure?.value ?? scope.table.columns[0].name)}
            onChange={(afterwards) => change({ afterwards })}
          />
        )}
      </>
    ),
  };
}

function orderOption({ scope, question, change }: Props): Option {
  const outputs = outputsOf(question, scope);
  const sortable = outputs.length
    ? outputs.flatMap((each): [string, string][] =>
        each.role === "sign" ? [] : [[each.name, outputLabel(scope, each, outputs)]],
      )
    : rowFields(scope, question).map(({ name }): [string, string] => [name, columnLabel(scope, name)]);
  const [sort = "", label] = sortable.find(([name]) => name === question.sort) ?? [];
  const { limit } = question;
  const changeLimit = (text: string) => change({ limit: Number(text) || undefined, ownLimit: !!text || undefined });

  const choices: Choice[] = [["", sendText.automatic], ...sortable];
  return {
    name: words.options.order,
    words: [label && words.sortedBy(label, question.descending), limit && words.limitedTo(limit)]
      .filter(Boolean)
      .join(", "),
    fields: (
      <>
        <Select label={words.sortBy} value={sort} choices={choices} onChange={(sort) => change({ sort })} />
        {sort && (
          <Checkbox
            label={words.highestFirst}
            on={question.descending}
            onChange={(descending) => change({ descending })}
          />
        )}
        <Input live type="number" min={0} label={words.limit} value={String(limit ?? "")} onChange={changeLimit} />
      </>
    ),
  };
}

function unitsOption({ question, change }: Props): Option {
  const onChange = (on: boolean) => change({ mixUnits: !on || undefined });
  return {
    name: words.options.units,
    words: question.mixUnits && words.unitsMixed,
    fields: <Checkbox label={words.keepUnitsApart} on={!question.mixUnits} onChange={onChange} />,
  };
}

function optionsOf(props: Props, hasCohorts: boolean): Option[] {
  const { scope, question } = props;
  const { subject, measure } = scope.table;
  const { computed = [] } = question;
  const all = [
    subject && (hasCohorts || !!question.cohort) && cohortOption(props),
    subject && possibleTakes(scope).length > 0 && takeOption(props),
    showsRows(question) && {
      name: words.options.columns,
      words: words.options.columns,
      fields: <RowColumns {...props} />,
    },
    canCompute(scope) && {
      name: words.newColumns,
      words: computed.length > 0 && words.withColumns(list(computed.map(({ name }) => name))),
      fields: <ComputedColumns {...props} />,
    },
    canName(scope) && {
      name: words.names,
      words:
        scope.names.length > 0 && words.withNames(list(scope.names.map(({ column }) => columnLabel(scope, column)))),
      fields: <Names {...props} />,
    },
    !!measure?.unit && usesResults(question, scope) && unitsOption(props),
    orderOption(props),
  ];
  return all.filter((option) => !!option);
}

/** The rare parts of a question, and the menu that adds them. The children stand before that menu. */
export function Options(props: Props & { children: ComponentChildren }) {
  const { question, change } = props;
  const id = useId();
  const options = optionsOf(props, !!useCohorts().data?.length);
  const [opened, setOpened] = useState("");
  const [called, setCalled] = useState<{ name: string }>();
  const panelOf = (name: string) => `${id}-${name.replaceAll(" ", "-")}`;

  // A part has to be in the sentence before its panel can open beside it.
  useLayoutEffect(() => {
    const panel = document.getElementById(panelOf(called?.name ?? ""));
    if (!panel || panel.matches(":popover-open")) return;
    (panel.previousElementSibling as HTMLElement).focus();
    panel.showPopover();
  }, [called]);

  const showRows = () =>
    change({ measures: [], groups: [], omitted: question.omitted ?? [], limit: undefined, ownLimit: undefined });
  const summary = (
    <>
      <Icon of={SlidersHorizontal} />
      {words.moreOptions}
    </>
  );

  return (
    <>
      {options.map(({ name, words, fields }) => (
        <span key={name} hidden={!words && opened !== name}>
          <Part
            id={panelOf(name)}
            words={words || name}
            unfinished={!words}
            onToggle={(open) => setOpened((now) => (open ? name : now === name ? "" : now))}
          >
            {fields}
          </Part>
        </span>
      ))}
      <div class="adders">
        {props.children}
        <Popover isMenu atEnd={false} class="quiet" summary={summary}>
          {options.map(({ name }) => (
            <button type="button" aria-controls={panelOf(name)} onClick={() => (setOpened(name), setCalled({ name }))}>
              {name}
            </button>
          ))}
          <button type="button" onClick={showRows}>
            {words.showTheRowsThemselves}
          </button>
        </Popover>
      </div>
    </>
  );
}
