import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { t } from "../text/en";
import { Action, Form, type Values } from "./form";

const current = signal<{ title: string; body: ComponentChildren } | null>(null);
const toast = signal("");
const TOAST_MS = 6000;

export const openDialog = (title: string, body: ComponentChildren) => void (current.value = { title, body });
export const closeDialog = () => document.querySelector("dialog")?.close();
addEventListener("hashchange", closeDialog);

export function notify(message: string) {
  toast.value = message;
  setTimeout(() => toast.value === message && (toast.value = ""), TOAST_MS);
}

/** Asks before acting. The dialog stays open if the action fails or replaces it. */
export function openForm(title: string, verb: string, body: ComponentChildren, action: (values: Values) => unknown) {
  async function submit(values: Values) {
    const opened = current.value;
    await action(values);
    if (current.value === opened) closeDialog();
  }
  openDialog(
    title,
    <Form verb={verb} action={submit}>
      {body}
    </Form>,
  );
}

export function openCopyDialog(title: string, note: string, text: string) {
  const copy = () =>
    navigator.clipboard
      .writeText(text)
      .then(closeDialog)
      .then(() => notify(t.widgets.copied));
  openDialog(
    title,
    <>
      <p>{note}</p>
      <input readOnly aria-label={title} value={text} onFocus={(event) => event.currentTarget.select()} />
      <Action primary run={copy}>
        {t.widgets.copy}
      </Action>
    </>,
  );
}

export function Overlays() {
  const element = useRef<HTMLDialogElement>(null);
  const shown = current.value;
  useLayoutEffect(() => {
    element.current?.showModal();
    element.current?.querySelector<HTMLElement>("input, select")?.focus();
  }, [shown]);

  return (
    <>
      <div class="toast" role="status">
        {toast.value || null}
      </div>
      {shown && (
        <dialog ref={element} aria-label={shown.title} onClose={() => element.current?.open || (current.value = null)}>
          <div class="stack">
            <div class="row spread">
              <h2>{shown.title}</h2>
              <button onClick={closeDialog}>{t.widgets.close}</button>
            </div>
            {shown.body}
          </div>
        </dialog>
      )}
    </>
  );
}
