import { useLayoutEffect, useState } from "preact/hooks";
import { Input } from "./form";

/** A searchable picker beside a field that holds a list. It hands each choice over, and empties itself. */
export function Adder(props: {
  label: string;
  choices: [value: string, label: string][];
  /** Finds the value that some other text means. */
  resolve?(typed: string): string | undefined;
  onAdd(value: string): void;
}) {
  const [sought, setSought] = useState({ text: "", added: false });
  useLayoutEffect(() => void (sought.added && setSought({ text: "", added: false })), [sought]);
  const values = props.choices.map(([value]) => value);

  function add(value: string) {
    props.onAdd(value);
    setSought({ text: value, added: true }); // the field empties only when its value changes
  }

  return (
    <Input
      label={props.label}
      value={sought.text}
      suggestions={props.choices}
      onInput={(typed) => {
        // K is a code, but also the beginning of Ketones.
        const ambiguous = props.choices.flat().some((text) => text !== typed && text.startsWith(typed));
        if (values.includes(typed) && !ambiguous) add(typed);
        else setSought({ text: typed, added: false });
      }}
      onChange={(typed) => {
        const value = values.includes(typed) ? typed : typed && props.resolve?.(typed);
        if (value) add(value);
      }}
    />
  );
}
