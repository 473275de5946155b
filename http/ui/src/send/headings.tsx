import type { Preview, Receipt, Table } from "../api/types";
import { withoutCompanions } from "../deliveries/words";
import { route, setParams } from "../state/route";
import { t } from "../text/en";
import { type Choice, Select } from "../widgets/form";

/** Lets the sender say which column of the table an unknown header means. */
export function HeaderMatching({
  preview,
  table,
  remembered,
}: {
  preview: Preview;
  table: Table;
  remembered?: Receipt;
}) {
  const known = table.columns.map(({ name }) => name);
  const unknown = withoutCompanions(preview.columns).filter(
    ({ name }) => !known.some((k) => k.toLowerCase() === name.toLowerCase()),
  );
  const pairs = (route.value.params.columns ?? remembered?.mapping?.columns)?.split("|") ?? [];

  return (
    <div class="row">
      {unknown.map(({ name }) => {
        const chosen = pairs.find((pair) => pair.startsWith(name + ":"));
        return (
          <Select
            label={t.send.headerMeans(name)}
            value={chosen ?? ""}
            choices={[...known.map((k): Choice => [`${name}:${k}`, k]), [`${name}:`, t.send.notNeeded]]}
            onChange={(pair) => setParams({ columns: [...pairs.filter((p) => p !== chosen), pair].join("|") })}
          />
        );
      })}
    </div>
  );
}
