import { sentence } from "../lib/format";
import { words } from "../text/ask";
import { type Choice, Input, Select } from "../widgets/form";
import { Clause, columnChoices } from "./clause";
import {
  codeOf,
  type Field,
  fieldsOf,
  INDEX,
  isQuantity,
  isTime,
  type PerPatient,
  type Question,
  type Scope,
} from "./question";
import { hasIndex, perColumns, possibleTakes, takesExtreme } from "./take";

const MAX_DAYS = 36_500;

interface Props {
  scope: Scope;
  each?: PerPatient;
  /** Taking all rows is no choice. */
  one?: boolean;
  onChange(each: PerPatient): void;
}

/** Asks which result of each patient counts, and in which days around the index event. */
export function PerPatientFields({ scope, each = {}, one, onChange }: Props) {
  const takes = possibleTakes(scope).map((take): Choice => [take, sentence(words.takes[take])]);
  if (!takes.length) return null;
  const day = (end: "from" | "to") => (
    <Input
      live
      type="number"
      min={-MAX_DAYS}
      max={MAX_DAYS}
      label={words.days[end]}
      value={String(each[end] ?? "")}
      onChange={(text) => onChange({ ...each, [end]: text ? Number(text) : undefined })}
    />
  );
  return (
    <>
      <Select
        label={words.take}
        value={each.take ?? ""}
        choices={one ? takes : [["", words.allRows], ...takes]}
        onChange={(take) => onChange({ ...each, take: (take as PerPatient["take"]) || undefined })}
      />
      {hasIndex(scope) && (
        <div class="pair">
          {day("from")}
          {day("to")}
          <small class="muted">{words.daysNote}</small>
        </div>
      )}
    </>
  );
}

/** Shows what a question takes one of, and lets it be changed. */
export function PerFields(props: { scope: Scope; question: Question; onChange(each: PerPatient): void }) {
  const { scope, question } = props;
  const { measure, subject } = scope.table;
  const per = perColumns(question, scope);
  const isFree = ({ name, lookup }: Field) => !lookup && ![INDEX, subject?.column, ...per].includes(name);
  const free = fieldsOf(scope).filter(isFree);
  const next =
    free.find(({ name }) => question.groups.some((group) => !group.by && codeOf(scope, group.column) === name)) ??
    free.find(({ name, type }) => !isTime(scope, name) && !isQuantity(type));

  return (
    <>
      <Clause<string>
        title={words.onePer}
        add={words.addPer}
        items={per}
        fresh={free.length ? () => (next ?? free[0]).name : undefined}
        onChange={(per) => props.onChange({ ...question.each, per })}
      >
        {(column, set) => (
          <Select
            hideLabel
            label={words.perColumn}
            value={column}
            choices={columnChoices(scope, (field) => field.name === column || isFree(field))}
            onChange={set}
          />
        )}
      </Clause>
      {!per.length && <small class="muted">{words.onlyPerPatient}</small>}
      {takesExtreme(question.each) && measure?.unit && <small class="muted">{words.perUnitToo}</small>}
    </>
  );
}
