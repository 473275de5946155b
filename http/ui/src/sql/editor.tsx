import { autocompletion } from "@codemirror/autocomplete";
import { history, historyKeymap, standardKeymap } from "@codemirror/commands";
import { MySQL, sql } from "@codemirror/lang-sql";
import { syntaxHighlighting } from "@codemirror/language";
import { Compartment } from "@codemirror/state";
import { Decoration, EditorView, keymap, lineNumbers } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Table } from "../api/types";
import { localName } from "../ask/question";
import { t } from "../text/en";

export interface Span {
  from: number;
  to: number;
}

interface Props {
  text: string;
  tables: Table[];
  mistake?: Span;
  onChange(text: string, selection: Span): void;
  onRun(): void;
}

const language = new Compartment();
const underline = new Compartment();

/** Left to itself, Chrome carries the color of overtyped text along in a style attribute, which our policy forbids. */
function typeOverSelection({ inputType, data }: InputEvent, view: EditorView): boolean {
  if (inputType !== "insertText" || !data || view.state.selection.main.empty) return false;
  view.dispatch(view.state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
  return true;
}

function createView(parent: HTMLElement, props: () => Props) {
  const run = () => {
    props().onRun();
    return true;
  };
  return new EditorView({
    parent,
    doc: props().text,
    extensions: [
      keymap.of([{ key: "Mod-Enter", run }, ...standardKeymap, ...historyKeymap]),
      history(),
      lineNumbers(),
      autocompletion({ icons: false }),
      syntaxHighlighting(classHighlighter),
      language.of([]),
      underline.of([]),
      EditorView.lineWrapping,
      EditorView.domEventHandlers({ beforeinput: typeOverSelection }),
      EditorView.cspNonce.of(document.querySelector("script")?.nonce ?? ""),
      EditorView.contentAttributes.of({ "aria-label": t.sql.sqlEditor, tabindex: "0" }),
      EditorView.updateListener.of(({ docChanged, selectionSet, state }) => {
        if (docChanged || selectionSet) props().onChange(state.doc.toString(), state.selection.main);
      }),
    ],
  });
}

function marksFor(mistake: Span | undefined, length: number) {
  if (!mistake || !length) return Decoration.none;
  const from = Math.min(mistake.from, length - 1);
  return Decoration.set(
    Decoration.mark({ class: "mistake" }).range(from, Math.min(length, Math.max(mistake.to, from + 1))),
  );
}

/** CodeMirror splits a path at the dots that are not escaped. */
const completionPath = (table: Table) =>
  (table.database ? `${table.database}.` : "") + localName(table).replaceAll(".", "\\.");

/** This is the only use of CodeMirror. */
export function Editor(props: Props) {
  const { text, tables, mistake } = props;
  const box = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(null);
  const latest = useRef(props);
  latest.current = props;

  useLayoutEffect(() => {
    view.current = createView(box.current!, () => latest.current);
    return () => view.current!.destroy();
  }, []);

  useLayoutEffect(() => {
    const { doc } = view.current!.state;
    if (doc.toString() !== text) view.current!.dispatch({ changes: { from: 0, to: doc.length, insert: text } });
  }, [text]);

  // The columns of this table complete without a prefix.
  const words = text.replaceAll("`", "").split(/[\s,;()]/);
  const main: Table | undefined = tables.find(({ name }) => words.includes(name)) ?? tables[0];
  useLayoutEffect(() => {
    const schema = Object.fromEntries(tables.map((table) => [completionPath(table), table.columns.map((c) => c.name)]));
    const defaults = { defaultSchema: main?.database, defaultTable: main && localName(main) };
    view.current!.dispatch({
      effects: language.reconfigure(sql({ dialect: MySQL, schema, ...defaults, upperCaseKeywords: true })),
    });
  }, [tables, main]);

  useLayoutEffect(() => {
    const marks = EditorView.decorations.compute(["doc"], ({ doc }) => marksFor(mistake, doc.length));
    view.current!.dispatch({ effects: underline.reconfigure(marks) });
  }, [mistake?.from, mistake?.to]);

  return <div class="editor" ref={box} />;
}
