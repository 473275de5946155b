import { type ComponentChildren, Fragment } from "preact";
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { problemOf } from "../api/http";
import { readVersion, type Source, type Version } from "../api/version";
import { readNumber } from "../lib/numbers";
import type { Option } from "../lib/search";
import { useLoad } from "../state/load";
import { notify } from "../state/toast";
import { t } from "../text/en";
import { Combobox } from "./combobox";
import { closeDialog, focusFirstField, openDialog, shownDialog } from "./dialog";
import { Await, Failure, Notice } from "./notice";
export type Values = Record<string, string>;

/** Runs one task at a time. Buttons use aria-disabled meanwhile, because a disabled one loses the focus. */
function useTask(onError: (error: unknown) => void) {
  const [busy, setBusy] = useState(false);
  async function start(task: () => unknown) {
    if (busy) return;
    setBusy(true);
    try {
      await task();
    } catch (error) {
      onError(error);
    }
    setBusy(false);
  }
  return [busy, start] as const;
}

export function Action(props: { run: () => unknown; primary?: boolean; children: ComponentChildren }) {
  const [busy, start] = useTask((error) => openDialog(t.widgets.failed, <Failure error={error} />));
  return (
    <button type="button" class={props.primary ? "primary" : ""} aria-disabled={busy} onClick={() => start(props.run)}>
      {props.children}
    </button>
  );
}

/** A button that asks first. Its children explain the consequences, and may hold fields. */
export function Confirm(props: {
  verb: string;
  title?: string;
  primary?: boolean;
  run: (values: Values) => unknown;
  children: ComponentChildren;
}) {
  const { verb, title = verb } = props;
  return (
    <Action primary={props.primary} run={() => openForm(title, verb, props.children, props.run)}>
      {verb}
    </Action>
  );
}

function Outdated({ reload }: { reload?: () => void }) {
  return (
    <Notice tone="warn">
      <p>{t.widgets.outdated}</p>
      <p>{reload ? t.widgets.outdatedReload : t.widgets.outdatedReopen}</p>
      {reload && (
        <button type="button" onClick={reload}>
          {t.widgets.showCurrent}
        </button>
      )}
    </Notice>
  );
}

/** reload shows the current version of the definition that the form changes. */
export function Form(props: {
  verb: string;
  action: (values: Values) => unknown;
  reload?: () => void;
  children: ComponentChildren;
}) {
  const [error, setError] = useState<unknown>(null);
  const [busy, start] = useTask(setError);

  function submit(event: Event) {
    event.preventDefault();
    setError(null);
    start(() => props.action(Object.fromEntries(new FormData(event.target as HTMLFormElement)) as Values));
  }

  return (
    <form class="stack" onSubmit={submit}>
      {props.children}
      {problemOf(error).code === "definition-changed" ? <Outdated reload={props.reload} /> : <Failure error={error} />}
      <button class="primary" aria-disabled={busy}>
        {props.verb}
      </button>
    </form>
  );
}

/** Reads a definition for a form. Reloading discards the form, so no field outlives the version that it came from. */
export function Editing<T>(
  props: Source & { children: (version: Version<T>, reload: () => void) => ComponentChildren },
) {
  const [round, setRound] = useState(0);
  const loading = useLoad(() => readVersion<T>(props), [props.path, round]);
  useLayoutEffect(focusFirstField, [loading.data]);
  return (
    <Await value={loading}>
      {(version) => <Fragment key={round}>{props.children(version, () => setRound(round + 1))}</Fragment>}
    </Await>
  );
}

interface Edits<T> extends Source {
  verb: string;
  save: (values: Values, version: Version<T>) => unknown;
  children: (stored: T) => ComponentChildren;
}

/** The form for changing a definition. It shows what is stored now, and saves only over that. */
export function EditForm<T>({ verb, save, children, ...source }: Edits<T>) {
  return (
    <Editing<T> {...source}>
      {(version, reload) => (
        <Form verb={verb} action={(values) => save(values, version)} reload={reload}>
          {children(version.stored)}
        </Form>
      )}
    </Editing>
  );
}

export function openEditForm<T>(title: string, edits: Edits<T>) {
  openDialog(
    title,
    <EditForm<T> {...edits} save={(values, version) => closeAfter(() => edits.save(values, version))} />,
  );
}

/** A button that opens an EditForm. */
export function Edit<T>({ title, primary, ...edits }: Edits<T> & { title?: string; primary?: boolean }) {
  return (
    <Action primary={primary} run={() => openEditForm(title ?? edits.verb, edits)}>
      {edits.verb}
    </Action>
  );
}

interface Labeled {
  label: string;
  hideLabel?: boolean;
  name?: string;
  value?: string;
  onChange?: (value: string) => void;
}

export function Field({ label, hideLabel, children }: Labeled & { children: (id: string) => ComponentChildren }) {
  const id = useId();
  return (
    <div class="field">
      <label for={id} class={hideLabel ? "unseen" : ""}>
        {label}
      </label>
      {children(id)}
    </div>
  );
}

/** Follows a value from outside, but keeps what the user enters until that changes. */
function useDraft(value: string, isNumber = false) {
  const state = useState(value);
  // "2,0" comes back as 2, while it may be on its way to "2,05".
  const isSame = (draft: string) => isNumber && parseFloat(readNumber(draft).number) === parseFloat(value);
  useLayoutEffect(() => state[1]((draft) => (isSame(draft) ? draft : value)), [value]);
  return state;
}

const TYPING_PAUSE_MS = 350;

/** Reports a text once its typing pauses. Calling it without one cancels that. */
function usePause(report?: (text: string) => void) {
  const state = useRef({ report, timer: 0 }).current;
  state.report = report;
  useLayoutEffect(() => () => clearTimeout(state.timer), []);
  return (text?: string) => {
    clearTimeout(state.timer);
    if (text !== undefined) state.timer = window.setTimeout(() => state.report?.(text), TYPING_PAUSE_MS);
  };
}

interface InputProps extends Labeled {
  type?: string;
  /** The least and the greatest number. With the least, it must be a whole one unless `fractions` is set. */
  min?: number;
  max?: number;
  fractions?: boolean;
  required?: boolean;
  placeholder?: string;
  suggestions?: Choice[];
  onInput?: (value: string) => void;
  /** onChange also fires whenever the typing pauses. */
  live?: boolean;
}

/** A field of one line. onChange fires when the user has finished, onInput at every key. */
export const Input = (props: InputProps) =>
  props.type === "number" ? <NumberInput {...props} /> : <TextInput {...props} />;

/** Gives its form and its listeners only a number that is sure to be the one that was meant, spelled with a point. */
function NumberInput({ min, max, fractions, ...props }: InputProps) {
  const afterPause = usePause(props.onChange);
  const [draft, setDraft] = useDraft(props.value ?? "", true);
  const [isTyping, setTyping] = useState(false);
  const read = (text: string) => readNumber(text, { min, max, whole: min !== undefined && !fractions });
  const { number, refusal } = read(draft);
  const message = refusal ? t.widgets.misread[refusal](draft.trim(), min, max) : "";

  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => field.current!.setCustomValidity(message), [message]);

  function type(text: string) {
    const { number, refusal } = read(text);
    setDraft(text);
    setTyping(true);
    if (!refusal) props.onInput?.(number);
    afterPause(props.live && !refusal ? number : undefined);
  }

  function finish(text: string) {
    const { number, refusal } = read(text);
    afterPause();
    setTyping(false);
    if (!refusal) props.onChange?.(number);
  }

  return (
    <Field {...props}>
      {(id) => (
        <>
          <input
            ref={field}
            id={id}
            class="numeric"
            required={props.required}
            placeholder={props.placeholder}
            autocomplete="off"
            aria-invalid={!!refusal && !isTyping}
            aria-describedby={refusal && `${id}-refusal`}
            value={draft}
            onInput={(event) => type(event.currentTarget.value)}
            onChange={(event) => finish(event.currentTarget.value)}
          />
          {props.name && <input type="hidden" name={props.name} value={number} />}
          {refusal && (!isTyping || props.live) && (
            <small id={`${id}-refusal`} class="refusal" role="alert">
              {message}
            </small>
          )}
        </>
      )}
    </Field>
  );
}

function TextInput(props: InputProps) {
  const afterPause = usePause(props.onChange);
  const [draft, setDraft] = useDraft(props.value ?? "");

  function type(text: string) {
    setDraft(text);
    props.onInput?.(text);
    if (props.live) afterPause(text);
  }

  function finish(text: string) {
    afterPause();
    props.onChange?.(text);
  }

  return (
    <Field {...props}>
      {(id) =>
        props.suggestions ? (
          <Combobox
            id={id}
            name={props.name}
            required={props.required}
            placeholder={props.placeholder}
            options={props.suggestions.map(optionOf)}
            text={draft}
            onInput={type}
            onChange={finish}
            onPick={(value) => {
              type(value);
              finish(value);
            }}
          />
        ) : (
          <input
            id={id}
            name={props.name}
            type={props.type as "text"}
            pattern={props.required ? ".*\\S.*" : undefined} // blanks alone are nothing
            required={props.required}
            placeholder={props.placeholder}
            autocomplete={props.type === "password" ? "new-password" : "off"}
            value={draft}
            onInput={(event) => type(event.currentTarget.value)}
            onChange={(event) => finish(event.currentTarget.value)}
          />
        )
      }
    </Field>
  );
}

/** A field of several lines. onChange fires when the user has finished. */
export function TextArea(props: Labeled) {
  const [draft, setDraft] = useDraft(props.value ?? "");
  return (
    <Field {...props}>
      {(id) => (
        <textarea
          id={id}
          name={props.name}
          rows={Math.min(12, Math.max(3, draft.split("\n").length))}
          spellcheck={false}
          value={draft}
          onInput={(event) => setDraft(event.currentTarget.value)}
          onChange={(event) => props.onChange?.(event.currentTarget.value)}
        />
      )}
    </Field>
  );
}

export type Choice = string | Option;

const optionOf = (choice: Choice): Option => (typeof choice === "string" ? [choice, choice] : choice);

/** The years on offer still fit a plain list. */
const MAX_UNSEARCHED = 40;

/** One of some choices. Many can be searched. */
export function Select(props: Labeled & { choices: Choice[] }) {
  const choices = props.choices.map(optionOf);
  const [draft, setDraft] = useDraft(props.value ?? choices[0]?.[0] ?? "");
  if (!choices.some(([value]) => value === draft)) choices.unshift([draft, draft || t.widgets.choose]);

  const [, text] = choices.find(([value]) => value === draft)!;

  function pick(value: string) {
    setDraft(value);
    props.onChange?.(value);
  }

  return (
    <Field {...props}>
      {(id) =>
        props.choices.length > MAX_UNSEARCHED ? (
          <Combobox id={id} name={props.name} options={choices} chosen={draft} text={text} onPick={pick} />
        ) : (
          <select id={id} name={props.name} value={draft} onChange={(event) => pick(event.currentTarget.value)}>
            {choices.map(([value, label]) => (
              <option key={value} value={value}>
                {label}
              </option>
            ))}
          </select>
        )
      }
    </Field>
  );
}

export function Checkbox(props: { label: string; name?: string; on?: boolean; onChange?: (on: boolean) => void }) {
  const state = props.onChange ? { checked: !!props.on } : { defaultChecked: props.on };
  return (
    <label class="check">
      <input
        type="checkbox"
        name={props.name}
        {...state}
        onChange={(event) => props.onChange?.(event.currentTarget.checked)}
      />
      {props.label}
    </label>
  );
}

/** The dialog stays open if the action fails or replaces it. */
async function closeAfter(action: () => unknown) {
  const opened = shownDialog();
  await action();
  if (shownDialog() === opened) closeDialog();
}

/** Asks before acting. */
export function openForm(title: string, verb: string, body: ComponentChildren, action: (values: Values) => unknown) {
  openDialog(
    title,
    <Form key={title} verb={verb} action={(values) => closeAfter(() => action(values))}>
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
