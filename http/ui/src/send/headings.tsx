import { withoutCompanions } from "../api/names";
import type { Preview, Receipt, Table } from "../api/types";
import { formatMapping, isTest, LEFT_OUT, parseMapping, withNamesakes } from "../deliveries/mapping";
import { targetChoices } from "../deliveries/question";
import { route, setParams } from "../state/route";
import { sendText } from "../text/send";
import { Select } from "../widgets/form";

/** Lets the sender change which column of the table a heading means. `read` is a check that has read them. */
export function HeaderMatching({ preview, table, read }: { preview: Preview; table: Table; read?: Receipt }) {
  const mapping = { ...parseMapping(read?.mapping?.columns), ...parseMapping(route.value.params.columns) };
  const tests = Object.entries(mapping).flatMap(([heading, target]) =>
    isTest(target) ? [heading, ...Object.keys(target.columns ?? {})] : [],
  );
  const known = [...table.columns.map(({ name }) => name), ...tests].map((name) => name.toLowerCase());
  const unknown = withoutCompanions(preview.columns).filter(
    ({ name }, i) => !known.includes(name.toLowerCase()) && !tests.includes(preview.headings?.[i]?.trim() ?? ""),
  );
  const targets = Object.values(mapping).filter((target) => typeof target === "string");
  const [low, high] = ["ref_low", "ref_high"].map((name) => table.columns.find((c) => c.name === name)?.name);
  const choices = targetChoices(table, [...targets, low && high && `${low}..${high}`]);

  function choose(heading: string, column: string) {
    const headings = preview.columns.map(({ name }) => name);
    const changed = { ...mapping, [heading]: column === LEFT_OUT ? null : column };
    setParams({ columns: formatMapping(withNamesakes(changed, headings)) });
  }

  return (
    <div class="row">
      {unknown.map(({ name }) => (
        <Select
          label={sendText.headerMeans(name)}
          value={Object.hasOwn(mapping, name) ? String(mapping[name] ?? LEFT_OUT) : ""}
          choices={choices}
          onChange={(column) => choose(name, column)}
        />
      ))}
    </div>
  );
}
