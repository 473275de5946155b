import { useLayoutEffect, useState } from "preact/hooks";
import {
  type Hospital,
  hospitalChoice,
  hospitalNames,
  knownHospitals,
  readHospitals,
  refreshHospitals,
} from "../api/hospitals";
import { call, v1 } from "../api/http";
import { same } from "../api/names";
import { formatTime } from "../lib/format";
import { splitList, unique } from "../lib/lists";
import { findOptions } from "../lib/search";
import { useLoad } from "../state/load";
import { invitationText, pickerText } from "../text/hospitals";
import { Adder } from "./adder";
import { Input, openCopyDialog } from "./form";
import { Notice } from "./notice";

/** The hospitals of the list that the user may see. It is empty if there is none. */
export const useHospitals = () => useLoad(readHospitals, []);

/** Drops case, blanks, punctuation and leading zeros, as the server does when it questions a code. */
export const foldCode = (code: string) =>
  code
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, "")
    .replace(/(?<!\d)0+(?=\d)/g, "");

/** Finds the hospital that a text which is no code on the list probably means. */
export function nearHospital(list: Hospital[], text: string): Hospital | undefined {
  const folded = foldCode(text);
  return list.find((h) => foldCode(h.source) === folded) ?? list.find((h) => h.name && foldCode(h.name) === folded);
}

const MAX_QUESTIONS = 5;

/**
 * A field for a hospital's code, or for several separated by commas. It offers the list and questions other codes, but
 * accepts them. Without a list it is a plain field. onChange fires when the user has finished.
 */
export function HospitalInput(props: {
  label: string;
  name?: string;
  value?: string;
  required?: boolean;
  several?: boolean;
  onChange?: (value: string) => void;
}) {
  const list = useLoad(refreshHospitals, []).data ?? knownHospitals.value;
  const [text, setText] = useState(props.value ?? "");
  const [typing, setTyping] = useState(false);
  useLayoutEffect(() => setText(props.value ?? ""), [props.value]);

  const known = new Set(list.map((h) => h.source));
  const choices = list.map((h) => hospitalChoice(h.source));
  // A field of one line turns the line ends of a pasted column into blanks.
  const unpack = (item: string) => (!known.has(item) && known.has(item.split(/\s+/)[0]) ? item.split(/\s+/) : [item]);
  const codesIn = (typed: string) =>
    props.several ? unique(splitList(typed).flatMap(unpack)) : [typed.trim()].filter(Boolean);

  function finish(codes: string[]) {
    const codeOf = (typed: string) => (!known.has(typed) && list.find((h) => same(h.name, typed))?.source) || typed;
    const value = unique(codes.map(codeOf)).join(", ");
    setText(value);
    setTyping(false);
    props.onChange?.(value);
  }

  // While the user types, only a near miss is worth a question.
  const doubts = codesIn(text)
    .filter((code) => list.length && !known.has(code))
    .slice(0, MAX_QUESTIONS)
    .map((code) => ({ code, near: nearHospital(list, code)?.source }))
    .filter(({ code, near }) => near || !typing || !findOptions(choices, code).length);

  return (
    <>
      <Input
        label={props.label}
        name={props.name}
        required={props.required}
        value={text}
        suggestions={props.several ? undefined : choices}
        onInput={(typed) => (setText(typed), setTyping(true))}
        onChange={(typed) => finish(codesIn(typed))}
      />
      {!props.several && known.has(text) && <span class="muted check">{hospitalNames.value.get(text)}</span>}
      {props.several && list.length > 0 && (
        <Adder
          label={pickerText.add}
          choices={choices}
          resolve={(typed) => nearHospital(list, typed)?.source}
          onAdd={(code) => finish([...codesIn(text), code])}
        />
      )}
      {doubts.map(({ code, near }) => (
        <Notice tone="warn">
          {pickerText.unknown(code)}
          {near && (
            <button
              type="button"
              class="quiet"
              onClick={() => finish(codesIn(text).map((other) => (other === code ? near : other)))}
            >
              {pickerText.near(near)}
            </button>
          )}
        </Notice>
      ))}
    </>
  );
}

/** Creates a link with which a user sets a password, and shows it. */
export async function openInvitation(user: string) {
  type Link = { url: string; expires_at: string; mailed_to?: string; mail_error?: string };
  const link = await call<Link>("POST", v1`/users/${user}/invitation`, { body: {} });
  const until = formatTime(link.expires_at);
  const note = link.mailed_to ? invitationText.mailed(link.mailed_to, until) : invitationText.note(until);
  const failure = link.mail_error ? invitationText.notMailed(link.mail_error) : "";
  openCopyDialog(invitationText.title(user), failure + note, link.url);
}
