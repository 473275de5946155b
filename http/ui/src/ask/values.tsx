import { useContext } from "preact/hooks";
import { lookUpNames, namesFor } from "../names/lookup";
import { ValuePicker } from "../names/picker";
import type { Found, ValueSource } from "../names/values";
import { words } from "../text/ask";
import { Popover } from "../widgets/popover";
import { groupSQL } from "./condition";
import { InPart } from "./part";
import { fromSQL } from "./from";
import { fieldOf, type Filter, HOSPITALS, relationSQL, type Scope, storedName } from "./question";
import { valuesInWords } from "./words";

export interface FilterProps {
  scope: Scope;
  filter: Filter;
  onChange(filter: Filter): void;
}

function sourceOf(scope: Scope, filter: Filter): ValueSource {
  if (!fieldOf(scope, filter.column)?.computed) scope = { ...scope, computed: [] };
  const column = storedName(scope, filter.column);
  const lookup = scope.names.find((each) => each.column === filter.column);
  const all = [scope.table, ...scope.others.filter((each) => each !== HOSPITALS)];
  return {
    from: fromSQL(scope, (used) => used === filter.column, groupSQL(scope, filter)),
    value: groupSQL(scope, filter),
    names: () =>
      lookup
        ? lookUpNames(relationSQL(scope), { ...lookup, column }, scope.others)
        : namesFor(scope.table.name, column, all),
  };
}

type Props = FilterProps & { one?: boolean };

/** The value of a filter, or its values. Among other conditions the picker folds away. */
export function FilterValues(props: Props) {
  const { value, values = value === undefined ? [] : [value] } = props.filter;
  const picker = <Picker {...props} values={values} />;
  if (useContext(InPart)) return picker;
  return (
    <Popover class="choice" summary={<span>{values.length ? valuesInWords(props.filter) : words.chooseValues}</span>}>
      {picker}
    </Popover>
  );
}

function Picker({ scope, filter, onChange, one, values }: Props & { values: string[] }) {
  function choose(all: Found[]) {
    const codes = all.map(({ value }) => value!);
    const labels = all.some(({ name }) => name) ? all.map(({ value, name }) => name ?? value!) : undefined;
    onChange({ ...filter, labels, ...(one ? { value: codes[0] } : { values: codes }) });
  }

  return (
    <ValuePicker
      label={words.values}
      one={one}
      source={scope.unreadable ? undefined : sourceOf(scope, filter)}
      chosen={values.map((value, i) => ({ value, name: filter.labels?.[i] }))}
      onChange={choose}
    />
  );
}
