import { sentence } from "../lib/format";
import { words } from "../text/ask";
import { type Choice, Input, Select } from "../widgets/form";
import type { PerPatient, Scope } from "./question";
import { hasIndex, possibleTakes } from "./take";

interface Props {
  scope: Scope;
  each?: PerPatient;
  /** Taking all rows is no choice. */
  one?: boolean;
  onChange(each: PerPatient): void;
}

/** Asks which result of each patient counts, and in which days around the index event. */
export function PerPatientFields({ scope, each = {}, one, onChange }: Props) {
  const takes = possibleTakes(scope).map((take): Choice => [take, sentence(words.takes[take])]);
  if (!takes.length) return null;
  const day = (end: "from" | "to") => (
    <Input
      live
      type="number"
      label={words.days[end]}
      value={String(each[end] ?? "")}
      onChange={(text) => onChange({ ...each, [end]: text ? Math.round(Number(text)) : undefined })}
    />
  );
  return (
    <>
      <Select
        label={words.take}
        value={each.take ?? ""}
        choices={one ? takes : [["", words.allRows], ...takes]}
        onChange={(take) => onChange({ ...each, take: (take as PerPatient["take"]) || undefined })}
      />
      {hasIndex(scope) && (
        <div class="pair">
          {day("from")}
          {day("to")}
          <small class="muted">{words.daysNote}</small>
        </div>
      )}
    </>
  );
}
