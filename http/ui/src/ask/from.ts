// The FROM clause of a question: its table with the names, index events and calculated columns that it uses.

import { unique } from "../lib/lists";
import { asText } from "./condition";
import { formulaSQL } from "./formula";
import {
  fieldsOf,
  freeName,
  INDEX,
  localName,
  quoteName,
  quoteTable,
  relationSQL,
  type Scope,
  standardOf,
  storedName,
  typeOf,
} from "./question";
import { indexEventsSQL } from "./take";

/**
 * Joins the names of the columns that are used. The join is LEFT, so a code without a name keeps its rows, and its
 * right side has one row a code, so a code that is listed twice does not double them.
 */
export function joinedSQL(scope: Scope, used: (column: string) => boolean, relation = relationSQL(scope)): string {
  const fields = fieldsOf(scope);
  const taken = [localName(scope.table), ...fields.map(({ name }) => name)];
  const claim = (name: string) => quoteName(taken[taken.push(freeName(name, taken)) - 1]);

  const joins = fields.flatMap(({ name, lookup }) => {
    if (!lookup || !used(name)) return [];
    const source = scope.others.find((other) => other.name === lookup.table);
    const typeIn = (column: string) => source?.columns.find((c) => c.name === column)?.type ?? "VARCHAR";

    // As numbers, the keys "7" and "07" would both match the code 7.
    const types = [
      storedName(scope, lookup.column) === lookup.column ? typeOf(scope, lookup.column) : "VARCHAR",
      typeIn(lookup.key),
    ];
    const alike = types[0] === types[1] || types.every((type) => type.includes("INT"));
    const [code, key] = [storedName(scope, lookup.column), lookup.key].map((c, i) =>
      alike ? quoteName(c) : asText(quoteName(c), types[i]),
    );

    const label = asText(quoteName(lookup.name), typeIn(lookup.name));
    const keyName = claim(`${lookup.column}_key`);
    return [
      "LEFT JOIN (",
      `  SELECT ${key} AS ${keyName}, MIN(${label}) AS ${quoteName(name)}`,
      `  FROM ${quoteTable(source ?? { name: lookup.table })} GROUP BY 1`,
      `) AS ${claim(`${lookup.column}_names`)} ON ${keyName} = ${code}`,
    ];
  });
  if (scope.cohort?.index_sql && used(INDEX)) {
    joins.push(`JOIN (\n${indexEventsSQL(scope)}) AS ${claim("index_events")} ON _person = _subject`);
  }
  const alias = standardOf(scope) && joins.length ? ` AS ${quoteName(localName(scope.table))}` : "";
  return [relation + alias, ...joins].join("\n");
}

/**
 * Returns the table with the columns that some SQL reads of it. Calculated columns need subqueries, and so does
 * `choice`, which is the clauses that take one row of each patient.
 */
export function fromSQL(scope: Scope, used: (column: string) => boolean, reader: string, choice = ""): string {
  const { computed = [], table } = scope;
  const isOperand = (name: string) => computed.some(({ column, other }) => name === column || name === other);
  const joined = joinedSQL(scope, (name) => used(name) || isOperand(name));
  if (!computed.length && !choice) return joined;

  // SELECT * would lack the virtual and the standard columns, and the user may not have the right to all of those.
  const formulas = computed.map((each) => formulaSQL(scope, each));
  const sql = [reader, choice, ...formulas].join("\n");
  const stored = fieldsOf(scope).flatMap(({ name, computed }) => (computed ? [] : [name, storedName(scope, name)]));
  const columns = unique(["_subject", ...stored])
    .map(quoteName)
    .filter((name) => sql.includes(name));

  let [from, list] = [joined, columns.join(", ")];
  for (const formula of formulas) {
    from = `(\nSELECT ${list},\n  ${formula}\nFROM ${from}\n) AS ${quoteName(localName(table))}`;
    list = "*";
  }
  return choice ? `(\nSELECT ${list}\nFROM ${from}\n${choice}\n) AS one_for_each_patient` : from;
}
