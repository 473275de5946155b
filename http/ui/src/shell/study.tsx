// Each study has its own pseudonyms, so a member who has other roles too works in one at a time.

import { read, readAll, v1, working } from "../api/http";
import { type Identity, me } from "../api/me";
import { useLoad } from "../state/load";
import { t } from "../text/en";
import { type Choice, Select } from "../widgets/form";

const keyOf = ({ name }: Identity) => `assay.study.${name}`;

/** Returns the user as they are in the study that this tab has chosen, while that runs. */
export async function readIdentity(): Promise<Identity> {
  working.study = "";
  const user = await read<Identity>(v1`/me`);
  working.study = user.studies?.find((name) => name === sessionStorage.getItem(keyOf(user))) ?? "";
  return working.study ? read<Identity>(v1`/me`) : user;
}

export function StudyChoice() {
  const { studies = [] } = me.value;
  const known = useLoad(
    async () => (studies.length ? readAll<{ name: string; title?: string }>(v1`/studies`) : []),
    [studies],
  ).data;
  const titled = studies.map((name): Choice => [name, known?.find((study) => study.name === name)?.title ?? name]);
  if (!studies.length) return null;
  function choose(name: string) {
    sessionStorage.setItem(keyOf(me.value), name);
    location.reload();
  }
  return (
    <Select
      hideLabel
      label={t.shell.workIn}
      value={working.study}
      choices={[["", t.shell.noStudy], ...titled]}
      onChange={choose}
    />
  );
}
