import { can, manages, onlyInStudies } from "../api/me";
import type { Table, Warning } from "../api/types";
import { attendanceOf, takesDeliveries } from "../charts/attendance";
import type { Remedies, Remedy } from "../charts/warnings";
import { linkTo, navigate, setParams } from "../state/route";
import { completeText, expectationText } from "../text/hospitals";
import { warningText } from "../text/names";

/** Leads to the mapping of a table's units, if the reader may change it. */
export const mapRemedy = (table?: Pick<Table, "name" | "database" | "measure">): Remedy | false =>
  !!table?.measure &&
  manages(table) && [warningText.mapUnits, () => navigate(linkTo("tests", { table: table.name, tab: "units" }))];

/**
 * Adds the remedies that any page can offer to its own. `keep` narrows the page to some hospitals: the server cannot
 * leave out those whose deliveries it may not name to the reader, and would keep none if all owe the latest month.
 */
export function usualRemedies(
  warnings: Warning[],
  used: Table[],
  own: Remedies = {},
  keep?: (hospitals: string[]) => void,
): Remedies {
  const table = used.find(takesDeliveries);
  const open = (screen: string) => () => navigate(linkTo(screen, { table: table?.name }));
  const map = mapRemedy(table);
  const named = warnings.some(({ code, message }) => code === "incomplete" && /^\d/.test(message));
  const someComplete = named && !warnings.some(({ message }) => message.startsWith("0 of"));
  const alone = warnings.some(({ message }) => message.startsWith("0 of 1 "));
  const steward = can("manage", "approve") && !onlyInStudies("manage", "approve");
  const clerk = !steward && can("load") && !onlyInStudies("load") && !!table?.partial;

  async function keepComplete() {
    const { months, sources } = await attendanceOf(table!);
    const complete = sources.filter(({ loaded }) => loaded.length === months.length);
    if (!complete.length) throw new Error(warningText.noneComplete);
    keep!(complete.map(({ source }) => source));
  }

  return {
    ...own,
    incomplete: [
      !clerk && someComplete && [completeText.only, () => setParams({ complete_only: "true" })],
      !alone && !someComplete && keep && table && [completeText.inEveryMonth, keepComplete],
      steward && [expectationText.openGrid, open("hospitals")],
      clerk && [warningText.sendMissing, open("deliveries")],
    ],
    "mixed-units": [...(own["mixed-units"] ?? []), map],
    "unmapped-results": [map],
    "other-units": [...(own["other-units"] ?? []), map],
  };
}
