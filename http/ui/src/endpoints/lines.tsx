import { TextArea } from "../widgets/form";

/** A field with one value on each line, so that a value may hold commas. */
export function Lines(props: { label: string; values: string[]; onChange(values: string[]): void }) {
  return (
    <TextArea
      label={props.label}
      value={props.values.join("\n")}
      onChange={(text) => props.onChange(text.split("\n").filter(Boolean))}
    />
  );
}
