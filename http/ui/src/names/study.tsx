// Says whose rows an answer rests on. A member reads a table through a study even without having chosen one.

import { working } from "../api/http";
import { grantedSources, me, myStudies, studyTitle } from "../api/me";
import { hospitalLabel } from "../api/hospitals";
import type { Table } from "../api/types";
import { unique } from "../lib/lists";
import { workIn } from "../state/identity";
import { route, setParams } from "../state/route";
import { cohortText } from "../text/research";
import { Notice } from "../widgets/notice";

/** The study through which the user reads some tables, for pages that have no query to tell them. */
export function studyOf(tables: string[]): string | undefined {
  const through = new Map(Object.entries(me.value.study_tables ?? {}));
  return tables.map((name) => through.get(name)).find(Boolean);
}

/** The sentence that answers, exported charts and workbooks carry. */
export const studyNote = (study: string) => cohortText.onlyOfStudy(studyTitle(study));

/** Begins the name of a file with its study. A CSV file has no other place for it. */
export const withStudy = (name: string, study?: string) => (study ? `${studyTitle(study).slice(0, 30)} ${name}` : name);

export function StudyNote({ studies }: { studies: (string | undefined)[] }) {
  const named = unique(studies.flatMap((study) => study || []));
  return named.length ? <p class="muted study-note">{named.map(studyNote).join(" ")}</p> : null;
}

/** "All patients" are those of a study for its member, and those of a hospital for its clerk. */
export function allPatientsOf(table: Pick<Table, "name" | "database">, study = studyOf([table.name])): string {
  if (study) return cohortText.allPatientsOf(studyTitle(study));
  const hospitals = grantedSources("select", table) ?? [];
  return hospitals.length ? cohortText.allPatientsOfHospitals(hospitals.map(hospitalLabel)) : cohortText.allPatients;
}

/** Returns the study in which a stored question was asked, if the reader would now get other rows for it. */
export function otherStudy({ study, table }: Record<string, string | undefined>): string | undefined {
  const through = table ? [studyOf([table])] : Object.values(me.value.study_tables ?? {});
  const isRead = working.study ? working.study === study : through.includes(study);
  return isRead || route.value.params.own_rights ? undefined : study;
}

/** Stands in place of the answer to such a question. */
export function OtherStudy({ study }: { study: string }) {
  const isMember = myStudies.value.has(study);
  return (
    <Notice tone="info">
      <p>{(isMember ? cohortText.askedInStudy : cohortText.askedInOthersStudy)(studyTitle(study))}</p>
      <div class="row">
        {isMember && <button onClick={() => workIn(study)}>{cohortText.workInStudy}</button>}
        <button onClick={() => setParams({ own_rights: "1" })}>{cohortText.askOwnRows}</button>
      </div>
    </Notice>
  );
}
