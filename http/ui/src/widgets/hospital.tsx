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
import { ChipPicker } from "./chips";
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

const useKnownHospitals = (given?: Hospital[]) =>
  useLoad(async () => given ?? refreshHospitals(), [given]).data ?? given ?? knownHospitals.value;

/** A name stands for its hospital's code, unless it is a code itself. */
const codeOf = (list: Hospital[], typed: string) =>
  (list.find((h) => h.source === typed) ?? list.find((h) => same(h.name, typed)))?.source ?? typed;

/** While the user types, only a near miss is worth a question, or a text that can no longer become a hospital. */
const mayGoOn = (list: Hospital[], text: string) =>
  !nearHospital(list, text) &&
  findOptions(
    list.map((h) => hospitalChoice(h.source)),
    text,
  ).length > 0;

/** Questions the codes that are not on the list, and offers those that they probably mean. */
function Doubts({
  list,
  codes,
  onMend,
}: {
  list: Hospital[];
  codes: string[];
  onMend(code: string, to: string): void;
}) {
  const known = new Set(list.map((h) => h.source));
  return codes
    .filter((code) => code && list.length && !known.has(code))
    .slice(0, MAX_QUESTIONS)
    .map((code) => {
      const near = nearHospital(list, code)?.source;
      return (
        <Notice tone="warn">
          {pickerText.unknown(code)}
          {near && (
            <button type="button" onClick={() => onMend(code, near)}>
              {pickerText.near(near)}
            </button>
          )}
        </Notice>
      );
    });
}

interface Props {
  label: string;
  name?: string;
  /** What it offers, in place of the hospitals whose entries the user sees. */
  list?: Hospital[];
}

/**
 * A field for a hospital's code. It offers the list and questions other codes, but accepts them. Without a list it is a
 * plain field. onChange fires when the user has finished.
 */
export function HospitalInput(props: Props & { value?: string; required?: boolean; onChange?(code: string): void }) {
  const list = useKnownHospitals(props.list);
  const [text, setText] = useState(props.value ?? "");
  const [typing, setTyping] = useState(false);
  useLayoutEffect(() => setText(props.value ?? ""), [props.value]);
  const choices = list.map((h) => hospitalChoice(h.source));

  function finish(typed: string) {
    const code = typed.trim() && codeOf(list, typed.trim());
    setText(code);
    setTyping(false);
    props.onChange?.(code);
  }

  const name = hospitalNames.value.get(text);
  return (
    <>
      <Input
        {...props}
        value={text}
        suggestions={choices}
        onInput={(typed) => (setText(typed), setTyping(true))}
        onChange={finish}
      />
      {name && <span class="muted check">{name}</span>}
      <Doubts
        list={list}
        codes={typing && mayGoOn(list, text) ? [] : [text.trim()]}
        onMend={(_, code) => finish(code)}
      />
    </>
  );
}

/** The same for several hospitals. */
export function HospitalsInput(
  props: Props & { values?: string[]; placeholder?: string; onChange?(codes: string[]): void },
) {
  const list = useKnownHospitals(props.list);
  const [codes, setCodes] = useState(props.values ?? []);
  const [typed, setTyped] = useState("");
  const isCode = (text: string) => list.some((h) => h.source === text);
  const unpack = (item: string) => (!isCode(item) && isCode(item.split(/\s+/)[0]) ? item.split(/\s+/) : [item]);
  const parse = (text: string) => splitList(text).flatMap((item) => unpack(codeOf(list, item)));

  function change(next: string[]) {
    setCodes(next);
    props.onChange?.(next);
  }

  return (
    <>
      <ChipPicker
        {...props}
        values={codes}
        options={list.map((h) => hospitalChoice(h.source))}
        parse={parse}
        onType={setTyped}
        onChange={change}
      />
      <Doubts
        list={list}
        codes={unique([...codes, ...parse(typed).filter((code) => !mayGoOn(list, code))])}
        onMend={(code, near) => change(unique(codes.map((each) => (each === code ? near : each))))}
      />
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
