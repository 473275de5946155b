import { v1 } from "../api/http";
import { postStatement } from "../api/sql";
import { announce } from "../api/warnings";
import { notify } from "../state/toast";
import { optOutText as text } from "../text/optout";
import { Checkbox, Confirm, Input, type Values } from "../widgets/form";
import { HospitalInput } from "../widgets/hospital";

async function record(values: Values) {
  const params = { source: values.source.trim(), patient: values.patient.trim() };
  if (!params.patient) throw new Error(text.needsPatient);
  // An entry without a source hides that number at every hospital, so a forgotten field must not make one.
  if (!!params.source === !!values.everywhere) throw new Error(text.needsSource);

  const sql = "INSERT INTO opt_outs (source, patient) VALUES (NULLIF(:source, ''), :patient)";
  const answer = await (await postStatement(v1`/sql`, { sql, params })).json();
  announce(answer.warnings);
  notify(text.recorded);
}

export function RecordOptOut({ done }: { done(): void }) {
  return (
    <Confirm verb={text.record} run={(values) => record(values).then(done)}>
      <p>{text.note}</p>
      <Input name="patient" label={text.patient} required />
      <HospitalInput name="source" label={text.source} />
      <Checkbox name="everywhere" label={text.everywhere} />
    </Confirm>
  );
}
