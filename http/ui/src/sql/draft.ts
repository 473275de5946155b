import { useLayoutEffect, useState } from "preact/hooks";
import { holdsPassword } from "../api/statement";
import { linkWith, redirect, route } from "../state/route";
import { parseJSON, recall, remember } from "../state/storage";
import type { Values } from "../widgets/form";
import { addToHistory, readHistory } from "./history";

interface Draft {
  text: string;
  /** Of its parameters. */
  values?: Values;
}

function keepInHistory(sql: string) {
  if (sql && !readHistory().some((entry) => entry.sql === sql)) addToHistory({ sql });
}

/**
 * Each key press reaches storage, where every tab has its own text. A link can bring a statement, but what is typed
 * never goes into the URL, because the browser's history would keep it in the clear.
 */
export function useSqlDraft(example: string) {
  const { q, params } = route.value.params;
  const linked = q === undefined ? undefined : { text: q, values: parseJSON<Values>(params, {}) };
  const [draft, setDraft] = useState(() => linked ?? recall<Draft>("typed", { text: recall("draft", example) }));
  useLayoutEffect(() => linked && setDraft(linked), [q, params]);

  function change(next: Draft) {
    setDraft(next);
    if (linked) redirect(linkWith({ q: "", params: "" }));
    if (holdsPassword(next.text)) return;

    // The stored draft may come from another tab, or from before a link was opened.
    if (recall("draft", "") !== draft.text) keepInHistory(recall("draft", ""));
    remember("draft", next.text);
    remember("typed", next, sessionStorage);
  }

  return {
    text: draft.text,
    values: draft.values ?? {},
    edit: (text: string) => text !== draft.text && change({ ...draft, text }),
    setValues: (values: Values) => change({ ...draft, values }),
    /** Shows another statement, and keeps the present one in the history. */
    replace(text: string, values?: Values) {
      keepInHistory(recall("draft", ""));
      change({ text, values });
    },
  };
}
