import { working } from "../api/http";
import { myStudies, studyTitle } from "../api/me";
import { unique } from "../lib/lists";
import { outsideStudies, workIn } from "../state/identity";
import { t } from "../text/en";
import { type Choice, Select } from "../widgets/form";

export function StudyChoice() {
  if (!myStudies.value.size) return null;

  // A table on which the user has no right of their own is still read through a study.
  const stillRead = unique(Object.values(outsideStudies.value!.study_tables ?? {})).map(studyTitle);
  const none: Choice = ["", stillRead.length ? t.shell.ownRightsOr(stillRead) : t.shell.noStudy];
  return (
    <Select
      label={t.shell.workIn}
      value={working.study}
      choices={[...(outsideStudies.value!.default_study ? [] : [none]), ...myStudies.value]}
      onChange={workIn}
    />
  );
}
