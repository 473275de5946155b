import type { Warning } from "../api/types";
import { Warnings } from "../charts/warnings";
import { usualRemedies } from "../results/remedies";
import { useTables } from "../state/load";
import { completeText } from "../text/hospitals";

/** The warnings of a research page, as Ask words them. A cohort cannot be limited to the complete hospitals. */
export function ResearchWarnings({ warnings = [], tables }: { warnings?: Warning[]; tables: string[] }) {
  const used = useTables().data?.filter(({ name }) => tables.includes(name)) ?? [];
  const remedies = usualRemedies(warnings, used);
  const incomplete = remedies.incomplete?.filter((remedy) => remedy && remedy[0] !== completeText.only);
  return <Warnings warnings={warnings} remedies={{ ...remedies, incomplete }} />;
}
