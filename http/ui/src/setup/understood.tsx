import { setupText } from "../text/setup";
import { List } from "../widgets/list";
import { Notice } from "../widgets/notice";

/** What a plan makes of the first rows of its sample. */
export interface Reading {
  results: number;
  examples: string[];
  tests: { test: string; results: number; units: string[]; typical: string }[];
  lacking: Record<keyof typeof setupText.parts, number>;
}

/** Lets a steward see a wrong role before the table exists. */
export function Understood({ reading: { results, examples, tests, lacking } }: { reading: Reading }) {
  if (results === 0) return null;
  const parts = Object.keys(setupText.parts) as (keyof Reading["lacking"])[];
  const gaps = parts.filter((part) => lacking[part] > 0);
  return (
    <section class="stack">
      <h3>{setupText.understood}</h3>
      <ul>
        {examples.map((text) => (
          <li>{text}</li>
        ))}
      </ul>
      <List
        label={setupText.commonest}
        items={tests}
        columns={[
          [setupText.test, (t) => t.test || setupText.noTest],
          [setupText.results, (t) => t.results],
          [setupText.units, (t) => t.units.join(", ")],
          [setupText.typical, (t) => t.typical],
        ]}
      />
      {gaps.length === 0 ? (
        <p class="muted">{setupText.complete(results)}</p>
      ) : (
        <Notice tone="warn">
          {gaps.map((part) => (
            <p>{setupText.lacking(lacking[part], results, setupText.parts[part])}</p>
          ))}
        </Notice>
      )}
    </section>
  );
}
