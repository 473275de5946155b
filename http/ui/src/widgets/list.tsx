import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Listing } from "../api/http";
import type { Loading } from "../state/load";
import { t } from "../text/en";
import { Card } from "./layout";
import { Await, Notice } from "./notice";

export type ListColumn<T> = [heading: string, cell: (item: T, index: number) => ComponentChildren];

interface Props<T> {
  label: string;
  items: Listing<T>;
  columns: ListColumn<T>[];
  actions?: (item: T) => ComponentChildren;
  empty?: string;
  step?: number;
}

/** A table of objects that grows in steps. On a phone, each row becomes a block. */
export function List<T>({ label, items, columns, actions, empty, step = 50 }: Props<T>) {
  const [shown, setShown] = useState(step);
  return (
    <>
      {items.unreachable && <Notice tone="warn">{t.widgets.incomplete(items.unreachable)}</Notice>}
      {items.length === 0 ? (
        <p class="muted">{empty ?? t.widgets.noneYet}</p>
      ) : (
        <div class="scroll" tabIndex={0} role="group" aria-label={label}>
          <table class="list">
            <thead>
              <tr>
                {columns.map(([heading]) => (
                  <th>{heading}</th>
                ))}
                {actions && (
                  <th>
                    <span class="unseen">{t.widgets.actions}</span>
                  </th>
                )}
              </tr>
            </thead>
            <tbody>
              {items.slice(0, shown).map((item, i) => (
                <tr>
                  {columns.map(([heading, cell]) => (
                    <td data-label={heading}>{cell(item, i)}</td>
                  ))}
                  {actions && (
                    <td>
                      <div class="row actions">{actions(item)}</div>
                    </td>
                  )}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {items.length > shown && (
        <button type="button" onClick={() => setShown(2 * shown)}>
          {t.widgets.showMore(shown, items.length)}
        </button>
      )}
    </>
  );
}

/** A card with a List that is being loaded. */
export function ListCard<T>({
  value,
  tools,
  ...list
}: Omit<Props<T>, "items"> & { value: Loading<Listing<T>>; tools?: ComponentChildren }) {
  return (
    <Card title={list.label} actions={tools}>
      <Await value={value}>{(items) => <List {...list} items={items} />}</Await>
    </Card>
  );
}
