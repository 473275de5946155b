// The SQL of calculated columns.

import { unique } from "../lib/lists";
import { readNumber } from "../lib/numbers";
import { words } from "../text/ask";
import { ageSQL, columnSQL, conditionSQL, localSQL } from "./condition";
import { type Computed, fieldOf, isNumber, quoteName, quoteText, type Scope, signOf, typeOf } from "./question";

/** Reports whether the unit of a column is that of each row's result. */
export const isInUnit = ({ table: { measure } }: Scope, column: string) =>
  [measure?.value, measure?.ref_low, measure?.ref_high].includes(column);

/** The scope in which a calculated column finds its operands. */
export const scopeBefore = (scope: Scope, computed: Computed): Scope => ({
  ...scope,
  computed: scope.computed?.slice(0, scope.computed.indexOf(computed)),
});

/** Reports whether a column means something else in each unit. A result divided by its reference limit does not. */
export function dependsOnUnit(scope: Scope, name: string): boolean {
  const computed = fieldOf(scope, name)?.computed;
  if (!computed) return isInUnit(scope, name);
  const { column, other = "", symbol } = computed;
  if (symbol === "/" && isInUnit(scope, column) && isInUnit(scope, other)) return false;
  return [column, other].some((operand) => dependsOnUnit(scopeBefore(scope, computed), operand));
}

/**
 * Returns the comparator of a calculation with limits: 2 * <5 is <10, 10 / <5 is >2, and <5 / <2 is unknown. It uses no
 * CASE, because the server takes a choice by a comparator for a decision on how limits count.
 */
function signSQL(scope: Scope, { column, other = "", symbol = "*" }: Computed, left: string, right: string): string {
  // The result rises with an operand where its slope is positive.
  const slopes = { "+": ["1", "1"], "-": ["1", "-1"], "*": [right, left], "/": [right, `-${left}`] }[symbol];
  const signs = [column, other].flatMap((operand, i) => {
    if (!fieldOf(scope, signOf(operand))) return [];
    const sign = columnSQL(scope, signOf(operand));
    const turned = `ELT(FIELD(${sign}, '<', '<=', '>', '>=', '?'), '>', '>=', '<', '<=', '?')`;
    return `ELT(2 + SIGN(${slopes[i]}), ${turned}, NULL, ${sign})`;
  });
  if (signs.length === 1) return signs[0];
  // Two signs together are none of the known ones.
  return `ELT(1 + FIELD(CONCAT_WS('', ${signs.join(", ")}), '', '<', '<=', '>', '>='), '?', NULL, '<', '<=', '>', '>=')`;
}

/**
 * Reads where bands begin. In a list with spaces or semicolons, such as "5,7; 6,5", a comma can be a decimal one. It
 * gives nothing if a part is no number, or for "5,7" alone, which may be one number or two.
 */
export function parseCuts(text: string): string[] | undefined {
  const parts = text.split(/,?[\s;]+/).filter(Boolean);
  const hasOneComma = (part: string) => /^-?\d+,\d+$/.test(part);
  if (parts.length === 1 && hasOneComma(parts[0])) return undefined;
  const typed = parts.flatMap((part) => (hasOneComma(part) ? part : part.split(",").filter(Boolean)));
  const cuts = typed.map((part) => readNumber(part).number);
  return cuts.every(isNumber) ? unique(cuts).sort((a, b) => Number(a) - Number(b)) : undefined;
}

/** The bands are numbered, so that they sort in order. A limit that may lie in several has a band of its own. */
function bandsSQL(scope: Scope, { column, cuts = [] }: Computed): string {
  const cases = [undefined, ...cuts].map((from, i) => {
    const to = cuts.at(i);
    const ends = [
      from && conditionSQL(scope, { column, op: "min", value: from }),
      to && conditionSQL(scope, { column, op: "below", value: to }),
    ];
    const number = String(i + 1).padStart(String(cuts.length + 1).length, "0");
    return `WHEN ${ends.filter(Boolean).join(" AND ") || "TRUE"} THEN ${quoteText(words.band(number, from, to))}`;
  });
  const rest = `WHEN ${columnSQL(scope, column)} IS NOT NULL THEN ${quoteText(words.uncertainBand)}`;
  return ["CASE", ...cases, `${rest} END`].join("\n  ");
}

/** Minutes and hours are elapsed time, also when the clocks change. Longer spans are counted between calendar days. */
function elapsedSQL(scope: Scope, { column, other = column, span = "day" }: Computed): string {
  const ends = [column, other];
  const areInstants = ends.every((end) => typeOf(scope, end) === "TIMESTAMP");
  const times = ends.map((end) => {
    if (span !== "minute" && span !== "hour") return `DATE(${localSQL(scope, end)})`;
    return areInstants ? columnSQL(scope, end) : localSQL(scope, end);
  });
  return `TIMESTAMPDIFF(${span.toUpperCase()}, ${times.join(", ")})`;
}

/** Returns the items of a select list for a calculated column, and for its comparator if it has one. */
export function formulaSQL(scope: Scope, computed: Computed): string {
  const { name, kind, column, other, symbol = "*", value = "1" } = computed;
  const named = (sql: string) => `${sql} AS ${quoteName(name)}`;
  if (kind === "age") return named(ageSQL(scope, column, other ?? column));
  if (kind === "bands") return named(bandsSQL(scope, computed));
  if (kind === "elapsed") return named(elapsedSQL(scope, computed));

  // Decimals calculate exactly. Only then comes the cast, which keeps the digits of a small quotient.
  const [left, right] = [columnSQL(scope, column), other === undefined ? value : columnSQL(scope, other)];
  const number = named(`CAST(${left} ${symbol} ${right} AS DOUBLE)`);
  if (!fieldOf(scope, signOf(name))) return number;
  return `${number},\n  ${signSQL(scope, computed, left, right)} AS ${quoteName(signOf(name))}`;
}
