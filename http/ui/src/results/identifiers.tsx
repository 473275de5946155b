import { isConcealed } from "../state/route";
import { t } from "../text/en";
import { Notice } from "../widgets/notice";

/** Warns before the server stores the SQL of a question that may name a patient. */
export const PatientNotice = () => (isConcealed() ? <Notice tone="warn">{t.results.keepsPatient}</Notice> : null);
