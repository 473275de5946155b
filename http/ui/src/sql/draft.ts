import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { holdsPassword } from "../api/statement";
import { linkWith, redirect, route } from "../state/route";
import { recall, remember } from "../state/storage";
import { addToHistory, readHistory } from "./history";

const URL_DELAY_MS = 300; // browsers limit how often a page may change its URL

/** Each key press reaches storage. The URL follows a moment later, and gives every tab its own text. */
export function useSqlDraft(example: string) {
  const { q } = route.value.params;
  const [text, setText] = useState(() => {
    const typed = recall<{ q?: string; text: string } | null>("typed", null, sessionStorage);
    return typed && typed.q === q ? typed.text : (q ?? recall("draft", example));
  });

  useLayoutEffect(() => () => remember("typed", null, sessionStorage), []); // it only bridges a reload

  const seen = useRef(q);
  useLayoutEffect(() => {
    if (q !== seen.current && q !== undefined) setText(q); // a link, or Back
    seen.current = q;
  }, [q]);

  useLayoutEffect(() => {
    const timer = setTimeout(() => {
      if (holdsPassword(text) || route.value.screen !== "sql" || route.value.params.q !== q) return;
      redirect(linkWith({ q: text }));
      remember("typed", null, sessionStorage);
    }, URL_DELAY_MS);
    return () => clearTimeout(timer);
  }, [text, q]);

  function edit(next: string) {
    setText(next);
    if (next === text || holdsPassword(next)) return;

    // The stored draft may come from another tab, or from before a link was opened.
    const sql = recall("draft", "");
    if (sql && sql !== text && !readHistory().some((entry) => entry.sql === sql)) addToHistory({ sql });
    remember("draft", next);
    remember("typed", { q, text: next }, sessionStorage);
  }

  return [text, edit] as const;
}
