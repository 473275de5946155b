import type { SavedCohort } from "../api/cohorts";
import { v1 } from "../api/http";
import { useList } from "../state/load";
import { cohortText as text } from "../text/research";
import { type Choice, Select } from "../widgets/form";

export const useCohorts = () => useList<SavedCohort>(v1`/cohorts`);

export const cohortChoice = ({ name, title }: SavedCohort): Choice => [name, title || name];

/** It appears once somebody has saved a cohort. */
export function CohortSelect(props: { value?: string; hideLabel?: boolean; onChange(name: string): void }) {
  const { data = [] } = useCohorts();
  if (!data.length && !props.value) return null;
  const choices: Choice[] = [["", text.allPatients], ...data.map(cohortChoice)];
  return <Select {...props} label={text.cohort} value={props.value ?? ""} choices={choices} />;
}
