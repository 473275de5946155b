import { unique } from "../lib/lists";
import type { Statement } from "./types";

const quotedOrComment = /'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|`[^`]*`|\/\*.*?\*\/|(?:--(?=\s)|#)[^\n]*/gs;

const codeOf = (sql: string) => sql.replace(quotedOrComment, " ");

/** Returns the names of :name parameters, and "1", "2" and so on for question marks. */
export function parameterNames(sql: string): string[] {
  let position = 0;
  return unique([...codeOf(sql).matchAll(/(?<![:\w]):([a-z_]\w*)|\?/gi)].map(([, name]) => name ?? String(++position)));
}

/** Reports whether a parameter stands only in "IN (:name)". */
export const isListParameter = (sql: string, name: string) =>
  !parameterNames(sql.replace(/\bIN\s*\(\s*:\w+\s*\)/gi, " ")).includes(name);

/** Guesses whether a statement only reads. If it does write, the server refuses it as a background query. */
export const isQuery = (sql: string) =>
  /^[\s(]*(SELECT|WITH|SHOW|DESC|EXPLAIN|SUMMARIZE|VALUES|TABLE|FROM)/i.test(codeOf(sql));

/** Reports whether a statement converts times from or to UTC by itself, as Ask's SQL does, and so must run in UTC. */
export const convertsTimes = (sql: string) => /\bCONVERT_TZ\(.*'UTC'/s.test(sql);

/** Such a statement is kept out of the URL, the draft and the history. */
export const holdsPassword = (sql: string) => /\b(IDENTIFIED\s+(BY|WITH)|SET\s+PASSWORD)\b/i.test(sql);

/** Converts the server's offset in UTF-8 bytes to an index into the string. */
export const indexAtByte = (text: string, offset: number) =>
  new TextDecoder().decode(new TextEncoder().encode(text).subarray(0, offset)).length;

/** Reports whether a result may have been cut off by the statement's final LIMIT. */
export function reachesLimit({ sql, params = {} }: Statement, rows: number): boolean {
  const limit = /\bLIMIT\s+(?:\S+\s*,\s*)?([\w:?]+)(?:\s+OFFSET\s+[\w:?]+)?[\s;]*$/i.exec(codeOf(sql));
  const written = limit?.[1] ?? "none";
  return (/^[:?]/.test(written) ? Object.values(params) : [written]).some((value) => parseInt(value) === rows);
}

export const SCREEN_ROWS = 1000;

/** Returns the statement that fetches the rows for the screen. */
export const forScreen = (statement: Statement): Statement =>
  statement.screenLimit ? { ...statement, sql: `${statement.sql}\nLIMIT ${SCREEN_ROWS}` } : statement;

/** Reports whether the screen's limit may have cut a result off. */
export const isCutOff = ({ screenLimit }: Statement, rows: number) => !!screenLimit && rows === SCREEN_ROWS;

const COMPLETE_ONLY = "SET STATEMENT assay_complete_only = 1 FOR\n";

/** Version 0.6 stored the screen's limit with cards, charts and endpoints. */
const STORED_LIMIT = `\nLIMIT ${SCREEN_ROWS} /* on the screen only */`;

/** Returns the text that means the same as a statement wherever it is stored or pasted. */
export const storedSQL = ({ sql, completeOnly }: Statement) => (completeOnly ? COMPLETE_ONLY + sql : sql);

/** Undoes storedSQL. */
export function readStored(text: string): Statement {
  const [completeOnly, screenLimit] = [text.startsWith(COMPLETE_ONLY), text.endsWith(STORED_LIMIT)];
  const sql = text.slice(completeOnly ? COMPLETE_ONLY.length : 0, screenLimit ? -STORED_LIMIT.length : undefined);
  return { sql, completeOnly, screenLimit };
}

/** The name under which a query reads the grouped rows to which it adds zeros and windows. */
export const GROUPED = "_grouped";

export const withGrouped = (grouped: string, rest: string) => `WITH ${GROUPED} AS (\n${grouped}\n)\n${rest}`;

/** Undoes withGrouped, since only the grouped query has the table's rows behind it. Other statements stay. */
export function groupedPart(sql: string): string {
  const code = sql.replace(quotedOrComment, (text) => " ".repeat(text.length));
  const opening = new RegExp(`^(\\s*)WITH ${GROUPED} AS \\(`).exec(code);
  if (!opening) return sql;

  let end = opening[0].length;
  for (let depth = 1; depth > 0 && end < code.length; end++) depth += { "(": 1, ")": -1 }[code[end]] ?? 0;
  return sql.slice(0, opening[1].length) + sql.slice(opening[0].length, end - 1);
}

/** Reports whether a statement can stand in FROM. SHOW and its like cannot. */
export const isSelect = (sql: string) => /^[\s(]*(SELECT|WITH|VALUES)\b/i.test(codeOf(sql));

/** Puts a statement in parentheses, without its semicolon and clear of a comment at its end. */
export function asSubquery(sql: string): string {
  const end = sql.replace(quotedOrComment, (text) => " ".repeat(text.length)).indexOf(";");
  return `(\n${end < 0 ? sql : sql.slice(0, end)}\n)`;
}

/** Reports whether a statement compares a column with constants of its own, as in `test = 'K'`. */
export function fixesColumn(sql: string, column: string): boolean {
  const bare = sql.replace(quotedOrComment, (text) =>
    text[0] === "`" ? text.slice(1, -1) : /^['"]/.test(text) ? "''" : " ",
  );
  const name = `(?<![\\w:])${column.replace(/[^\w\s]/g, "\\$&")}(?!\\w)`;
  return new RegExp(
    `${name}[\\s)]*(=|<=>|IN\\s*\\(|I?LIKE|REGEXP|BETWEEN|, LOWER\\()\\s*['\\d:?]|'\\s*=\\s*(\\w+\\.)?${name}`,
    "i",
  ).test(bare);
}

/** Returns the texts in a statement's `_source = 'H1'` and `_source IN ('H1', 'H2')`. */
export function sourcesNamedIn(sql: string): string[] {
  const texts: string[] = [];
  const bare = sql.replace(quotedOrComment, (text) =>
    text[0] === "`" ? text.slice(1, -1) : text[0] === "'" ? `'${texts.push(text.slice(1, -1)) - 1}'` : " ",
  );
  const comparisons = bare.match(/(?<![\w:])_source\s*(=\s*('\d+')+|IN\s*\([\s,'\d]+\))/gi) ?? [];
  // A doubled quote has split its text in two.
  const unquote = (literal: string) =>
    literal
      .match(/\d+/g)!
      .map((i) => texts[Number(i)])
      .join("'");
  return unique(comparisons.flatMap((each) => each.match(/('\d+')+/g) ?? []).map(unquote));
}

/** Reports whether a statement is about some hospitals that its author has picked. */
export const namesHospitals = ({ sql, filters = [] }: Statement) =>
  sourcesNamedIn(sql).length > 0 || filters.some(({ column, values }) => column === "_source" && values?.length);

/** The codes of all doubts about the data, for a statement that only lists it or fits a page to it. */
export const ALL_DOUBTS = "mixed-units,limits-as-values,words-as-null,unmapped-results,bare-identifier,not-copied";

/** Writes what a reader has accepted into the SQL, so that a card, an endpoint or an alert that is saved keeps it. */
export const accepting = (sql: string, codes = "") =>
  /^[a-z,-]+$/.test(codes) ? `/* assay_accept=${codes} */\n${sql}` : sql;

type Choices = Record<string, string | undefined>;

/** Reports whether a page's parameters keep just the hospitals that delivered throughout. */
export const isCompleteOnly = ({ complete_only }: Choices) => ["1", "true"].includes(complete_only ?? "");

/** Adds what a page's parameters say about doubts and complete hospitals to a statement. */
export const withChoices = (statement: Statement, params: Choices): Statement => ({
  ...statement,
  sql: accepting(statement.sql, params.accept),
  completeOnly: statement.completeOnly || isCompleteOnly(params),
});
