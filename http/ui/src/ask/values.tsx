import { useRef, useState } from "preact/hooks";
import { lookUpNames, namesFor } from "../names/lookup";
import { ValuePicker } from "../names/picker";
import type { Found, ValueSource } from "../names/values";
import { words } from "../text/ask";
import { groupSQL } from "./condition";
import { fromSQL } from "./query";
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

/** The value of a filter, or its values, in a picker that folds away. */
export function FilterValues({ scope, filter, onChange, one }: FilterProps & { one?: boolean }) {
  const { value, values = value === undefined ? [] : [value], labels } = filter;
  const [open, setOpen] = useState(!values.length);
  const summary = useRef<HTMLElement>(null);

  function choose(all: Found[]) {
    const codes = all.map(({ value }) => value!);
    const labels = all.some(({ name }) => name) ? all.map(({ value, name }) => name ?? value!) : undefined;
    onChange({ ...filter, labels, ...(one ? { value: codes[0] } : { values: codes }) });
  }

  function closeOnEscape({ key, target }: KeyboardEvent) {
    const { type, value } = target as HTMLInputElement;
    if (key !== "Escape" || (type === "search" && value)) return; // there it clears the search
    setOpen(false);
    summary.current!.focus();
  }

  return (
    <details
      class="values"
      open={open}
      onToggle={(event) => setOpen(event.currentTarget.open)}
      onKeyDown={closeOnEscape}
    >
      <summary ref={summary}>{values.length ? valuesInWords(filter) : words.chooseValues}</summary>
      {open && (
        <ValuePicker
          label={words.values}
          one={one}
          source={scope.unreadable ? undefined : sourceOf(scope, filter)}
          chosen={values.map((value, i) => ({ value, name: labels?.[i] }))}
          onChange={choose}
        />
      )}
    </details>
  );
}
