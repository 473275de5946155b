import type { ComponentChildren } from "preact";
import { type DashboardCard, firstDashboard } from "../api/dashboard";
import { same } from "../api/names";
import type { Statement, Table, Warning } from "../api/types";
import { TIED } from "../ask/take";
import { filteredColumn, type Remedies, type Remedy, Warnings } from "../charts/warnings";
import { unique } from "../lib/lists";
import type { Cell } from "../lib/values";
import { ValuePicker } from "../names/picker";
import { type Found, valueLabel } from "../names/values";
import { usualRemedies } from "../results/remedies";
import { linkTo, navigate, setParams } from "../state/route";
import { words } from "../text/dashboards";
import { warningText } from "../text/names";
import { closeDialog, openDialog } from "../widgets/dialog";
import { isDeliberate } from "./card";
import { sourceOf } from "./choices";
import { openRows } from "./drill";
import { OUTDATED } from "./request";
import { choose, type Chosen, EXTRA, ignores, labelOf, restricts } from "./selection";

export interface Reported {
  card: DashboardCard;
  name: string;
  warnings: Warning[];
  statement?: Statement;
}

const MAX_NAMED_CARDS = 5;

interface Props {
  cards: Reported[];
  chosen: Chosen[];
  used: Table[];
  children: ComponentChildren;
}

/** The warnings of all cards, each once. */
export function BoardWarnings({ cards, chosen, used, children }: Props) {
  const isOfOneCard = (code: string) => code === TIED || code === OUTDATED;
  const warnings = cards.flatMap(({ name, warnings }) =>
    warnings.map((each) => (isOfOneCard(each.code) ? { ...each, message: words.ofCard(name, each.message) } : each)),
  );
  const filterOn = (column: string): Chosen =>
    chosen.find((f) => same(f.column, column)) ?? { name: EXTRA + column, column, kind: "values", choice: [] };
  const set = (column: string, choice: Cell[]) => setParams(choose(chosen, filterOn(column), choice));
  const clear = (code: string) =>
    unique(warnings.filter((each) => each.code === code).map(filteredColumn))
      .map(filterOn)
      .filter(({ kind }) => kind !== "one")
      .map((filter): Remedy => [warningText.clearFilter(labelOf(filter)), () => set(filter.column, [])]);

  const results = used.find(({ measure }) => measure);
  const { value, unit } = results?.measure ?? {};
  const byUnit =
    chosen.find(({ column }) => [unit, results?.standard?.measure.unit].includes(column)) ?? filterOn(unit ?? "");
  if (byUnit.narrows)
    warnings.push({ code: "other-units", message: warningText.otherUnits(valueLabel(byUnit.choice[0])) });

  const isLocal = chosen.some(({ kind, column }) => kind === "one" && column === results?.measure?.test);
  if (isLocal && results?.standard) warnings.push({ code: "local-values", message: warningText.localValues });
  const remake = () => firstDashboard(results!.name).then(({ name }) => navigate(linkTo("dashboard", { name })));

  /** Leaving limits out would bias every card, so the page offers to look at them. "!" comes before any text. */
  function showOdd(code: string, suffix: string) {
    const { name, statement } = cards.find((each) => each.warnings.some((w) => w.code === code))!;
    openRows(name, [], {
      ...statement!,
      filters: [...(statement!.filters ?? []), { column: value + suffix, from: "!" }],
    });
  }

  function chooseUnit() {
    const source = sourceOf(
      byUnit,
      byUnit.table ?? results!.name,
      used,
      chosen.filter((filter) => filter !== byUnit),
    );
    const pick = ([{ value }]: Found[]) => {
      closeDialog();
      set(byUnit.column, [value]);
    };
    openDialog(warningText.oneUnit, <ValuePicker one label={unit!} source={source} chosen={[]} onChange={pick} />);
  }
  const own: Remedies = {
    "filter-not-applied": clear("filter-not-applied"),
    "filter-missed-table": clear("filter-missed-table"),
    "mixed-units": [!!unit && [warningText.oneUnit, chooseUnit]],
    "local-values": [[warningText.makeStandard, remake]],
    "other-units": [[warningText.oneUnit, chooseUnit]],
    "limits-as-values": [!!value && [warningText.showThem, () => showOdd("limits-as-values", "__comparator")]],
    "words-as-null": [!!value && [warningText.showThem, () => showOdd("words-as-null", "__text")]],
  };

  function cardsWith(code: string) {
    const names = cards.filter((each) => each.warnings.some((w) => w.code === code)).map(({ name }) => name);
    const general = code === "incomplete" && names.length > MAX_NAMED_CARDS;
    return general || isOfOneCard(code) || names.length === cards.length ? [] : names;
  }

  const notes = chosen
    .filter((filter) => restricts(filter) && !isDeliberate(filter))
    .flatMap((filter) => {
      const names = cards.filter(({ card }) => ignores(card, filter)).map(({ name }) => name);
      return names.length ? words.exempt(labelOf(filter), names) : [];
    });
  return (
    <Warnings
      warnings={warnings}
      notes={notes}
      cardsWith={cardsWith}
      filterLabel={(column) => labelOf(filterOn(column))}
      remedies={usualRemedies(warnings, used, own, (hospitals) => set("_source", hospitals))}
      hospitalsChosen={restricts(filterOn("_source"))}
    >
      {children}
    </Warnings>
  );
}
