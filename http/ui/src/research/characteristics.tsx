// The first table of a paper, and the rows behind it.

import type { Cohort, CohortQueries } from "../api/cohorts";
import { selectRows } from "../api/sql";
import { inTurn, probe } from "../api/turns";
import type { Warning } from "../api/types";
import { eventTime, freeName, signOf } from "../ask/question";
import { TIED } from "../ask/take";
import { perPatientInWords } from "../ask/words";
import { formatCount } from "../lib/format";
import { unique } from "../lib/lists";
import { signAt } from "../lib/signs";
import { zoneOfTable } from "../lib/zone";
import { StudyNote, studyOf } from "../names/study";
import { constantSQL, DownloadQuery } from "../results/download";
import { ShownSQL } from "../results/shown";
import { useLoad } from "../state/load";
import { t } from "../text/en";
import { describeText as text } from "../text/research";
import { Card } from "../widgets/layout";
import { Await } from "../widgets/notice";
import { type Entry, testLabel } from "./api";
import {
  companionsOf,
  comparatorOf,
  type Description,
  type Figures,
  figuresSQL,
  furtherColumns,
  MAX_VALUES,
  patientsSQL,
  readFigures,
  type Source,
  type Spread,
  testColumns,
  tiesSQL,
} from "./description";
import { ResearchWarnings } from "./warnings";
import { cohortInWords } from "./words";

export type Described = Cohort & CohortQueries & { title: string };

interface Props {
  description: Description;
  cohorts: Described[];
  entries: Entry[];
  /** The tests of which the study has no result. */
  absent: string[];
}

/** The table itself counts the limits, words and other units. */
const SHOWN_IN_TABLE = ["limits-as-values", "words-as-null", "mixed-units"];

const ROUNDED: Intl.NumberFormatOptions = {
  maximumSignificantDigits: 3,
  maximumFractionDigits: 0,
  roundingPriority: "morePrecision",
};

function boundInWords({ value, sign }: Spread["mean"], digits = ROUNDED): string {
  if (sign === "?" || value === null) return text.undetermined;
  return signAt([sign], 0) + new Intl.NumberFormat(t.locale, digits).format(value as `${number}`);
}

/** Gives the figures of one cell the same number of decimals: "7.0 [5.9, 7.7]". */
function alike(figures: Spread["mean"][]): Intl.NumberFormatOptions {
  const decimals = figures.map(({ value }) => boundInWords({ value, sign: "=" }).split(".")[1]?.length ?? 0);
  return { minimumFractionDigits: Math.max(...decimals), maximumFractionDigits: Math.max(...decimals) };
}

function spreadInWords({ quartiles }: Spread): string {
  if (quartiles[1].value === null) return "–";
  const [lower, median, upper] = quartiles.map((each) => boundInWords(each, alike(quartiles)));
  return `${median} [${lower}, ${upper}]`;
}

function meanInWords({ mean, deviation }: Spread): string {
  if (mean.value === null) return "–";
  if (mean.sign === "?") return text.undetermined;
  return `${boundInWords(mean)} (${boundInWords({ value: deviation, sign: "=" })})`;
}

const withShare = (n: number, { patients }: Figures) =>
  n ? `${formatCount(n)} (${((100 * n) / patients).toFixed(1)}%)` : "0";

const labelOf = ({ description, entries }: Props, test: string) =>
  testLabel(
    test,
    entries.find(({ table }) => table === description.table.name),
  );

/** A line is about a characteristic, or about a part of the one above it. It has a cell for each cohort. */
function linesOf(props: Props, all: Figures[]) {
  const { description } = props;
  const lines: { label: string; isPart?: boolean; cells: string[] }[] = [];
  const add = (label: string, cell: (figures: Figures) => string) => lines.push({ label, cells: all.map(cell) });
  const addPart = (label: string, count: (figures: Figures) => number) =>
    lines.push({ label, isPart: true, cells: all.map((figures) => withShare(count(figures), figures)) });

  function addSpread(label: string, column: string) {
    add(label, (figures) => spreadInWords(figures.spreadOf(column)));
    const means = all.map((figures) => meanInWords(figures.spreadOf(column)));
    lines.push({ label: text.mean, isPart: true, cells: means });
    for (const part of ["limits", "missing", "words", "otherUnit"] as const) {
      const count = (figures: Figures) => figures.spreadOf(column)[part];
      if (part === "missing" || all.some(count)) addPart(text[part], count);
    }
  }

  function addCounts(label: string, column: string) {
    const counts = new Map(all.map((figures) => [figures, figures.countsOf(column)]));
    const hasTooMany = [...counts.values()].some(({ size }) => size > MAX_VALUES);
    const values = hasTooMany ? [] : unique([...counts.values()].flatMap((each) => [...each.keys()]));
    add(label, () => (hasTooMany ? text.tooMany(MAX_VALUES) : ""));
    for (const value of values.sort(new Intl.Collator(t.locale, { numeric: true }).compare)) {
      addPart(value, (figures) => counts.get(figures)!.get(value) ?? 0);
    }
    addPart(text.missing, (figures) => figures.spreadOf(column).missing);
  }

  add(text.patients, ({ patients }) => formatCount(patients));
  if (description.age) addSpread(text.age, "age");
  if (description.sex) addCounts(text.sex, "sex");
  furtherColumns(description).forEach((name, i) =>
    (description.further![i].counted ? addCounts : addSpread)(name, name),
  );
  testColumns(description).forEach((column, i) => {
    const { test, unit } = description.tests[i];
    if (props.absent.includes(test)) add(labelOf(props, test), () => text.notInStudy);
    else addSpread([labelOf(props, test), unit].filter(Boolean).join(", "), column);
  });
  return lines;
}

/** Says when age, sex or a further column is taken. */
function timeOfTrait({ table, last }: Source & { last?: boolean }, { index_sql }: Described): string {
  if (index_sql && !last) return text.atIndex;
  return eventTime(table) ? text.atLast : text.atPresent;
}

function dictionaryOf(props: Props, cohort: Described) {
  const { description, entries } = props;
  const { age, sex, table, tests, each, standard } = description;
  const words = text.dictionary;
  const sourceOf = ({ table, column }: Source) => `${table.name}.${column}`;

  const rows = [["patient", words.patient(cohortInWords(cohort, entries).join("; ") || cohort.title), null, null]];
  if (cohort.index_sql) rows.push(["index_time", words.index, null, null]);
  if (age) rows.push(["age", `${words.age} ${timeOfTrait(age, cohort)}`, words.years, sourceOf(age)]);
  if (sex) rows.push(["sex", `${text.sex} ${timeOfTrait(sex, cohort)}`, null, sourceOf(sex)]);

  furtherColumns(description).forEach((name, i) => {
    const trait = description.further![i];
    rows.push([name, `${trait.column} ${timeOfTrait(trait, cohort)}`, null, sourceOf(trait)]);
    if (!trait.counted && comparatorOf(trait)) rows.push([signOf(name), words.sign(name), null, sourceOf(trait)]);
  });

  const meanings = { __comparator: words.sign, __text: words.word, __time: words.time, __other_unit: words.otherUnit };
  const from = (standard && table.standard?.view) || table.name;
  testColumns(description).forEach((name, i) => {
    rows.push([
      name,
      words.result(labelOf(props, tests[i].test), perPatientInWords(each).join(", ")),
      tests[i].unit,
      from,
    ]);
    for (const [suffix, column] of Object.entries(companionsOf(description))) {
      if (column) rows.push([name + suffix, meanings[suffix as keyof typeof meanings](name), null, from]);
    }
  });
  return rows;
}

/** Warns of the columns in which a patient has several values with an equal claim to be taken. */
async function tiesOf({ description, cohorts }: Props, cohort: Described, abort: AbortSignal): Promise<Warning[]> {
  const sql = tiesSQL(description, cohort);
  return (sql ? await probe({ sql }, abort) : []).map(([column, patients]) => ({
    code: TIED,
    message: text.tied(cohorts.length > 1 ? `${cohort.title}, ${column}` : column!, Number(patients)),
  }));
}

function studyBehind({ table, age, sex, further = [] }: Description) {
  return studyOf([{ table }, age, sex, ...further].flatMap((source) => source?.table.name ?? []));
}

export function Characteristics(props: Props) {
  const { description, cohorts } = props;
  const statements = cohorts.map((cohort) => figuresSQL(description, cohort));
  const answers = useLoad(
    (abort) =>
      Promise.all(
        statements.map((sql) => inTurn(abort, () => selectRows({ sql, accept: SHOWN_IN_TABLE.join() }, abort))),
      ),
    statements,
  );
  const ties = useLoad((abort) => Promise.all(cohorts.map((cohort) => tiesOf(props, cohort, abort))), statements);
  const tied = ties.data?.flat() ?? [];
  const warnings = answers.data
    ?.flatMap(({ warnings = [] }) => warnings)
    .filter(({ code }) => !SHOWN_IN_TABLE.includes(code));

  return (
    <>
      <Await value={answers}>{(all) => <FigureTable {...props} figures={all.map(readFigures)} ties={tied} />}</Await>
      <Await value={ties}>{() => null}</Await>
      <ResearchWarnings warnings={[...tied, ...(warnings ?? [])]} tables={[description.table.name]} />
      {cohorts.map((cohort, i) => {
        const rows = `${patientsSQL(description, cohort)}\nORDER BY 1`;
        return (
          <Card title={text.rowsOf(cohort.title)}>
            <div class="row">
              <DownloadQuery
                label={text.downloadRows}
                sql={rows}
                name={cohort.title}
                notes={ties.data?.[i]}
                zone={zoneOfTable(description.table)}
              />
              <DownloadQuery
                label={text.downloadDictionary}
                study={studyBehind(description)}
                name={`${cohort.title} ${t.shell.dictionary}`}
                sql={constantSQL(text.dictionary.headings, dictionaryOf(props, cohort))}
              />
            </div>
            <ShownSQL label={text.rowsSQL} sql={rows} />
            <ShownSQL label={text.figuresSQL} sql={statements[i]} />
          </Card>
        );
      })}
    </>
  );
}

function FigureTable(props: Props & { figures: Figures[]; ties: Warning[] }) {
  const {
    description: { age, tests, each, further = [] },
    cohorts,
    figures,
  } = props;
  const lines = linesOf(props, figures);
  const study = studyBehind(props.description);
  const headings = [text.characteristic];
  for (const { title } of cohorts) headings.push(freeName(title, headings));
  const cells = lines.map(({ label, isPart, cells }) => [isPart ? `  ${label}` : label, ...cells]);
  const notes = [
    text.figures,
    lines.some(({ cells }) => /[≤≥]/.test(cells.join())) && text.bounds,
    tests.length > 0 && text.taken(perPatientInWords(each).join(", ")),
    age && text.ageIs(timeOfTrait(age, cohorts[0])),
    ...furtherColumns(props.description).map((name, i) => text.columnIs(name, timeOfTrait(further[i], cohorts[0]))),
  ];

  return (
    <Card
      title={text.heading}
      actions={
        <DownloadQuery
          primary
          label={text.downloadTable}
          name={text.heading}
          sql={constantSQL(headings, cells)}
          study={study}
          notes={props.ties}
        />
      }
    >
      <StudyNote studies={[study]} />
      <div class="scroll" tabIndex={0} role="group" aria-label={text.heading}>
        <table class="characteristics">
          <thead>
            <tr>
              {headings.map((heading) => (
                <th scope="col">{heading}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {lines.map(({ label, isPart, cells }) => (
              <tr class={isPart ? "part" : ""}>
                <th scope="row">{label}</th>
                {cells.map((cell) => (
                  <td>{cell}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <small class="muted">{notes.filter(Boolean).join(" ")}</small>
    </Card>
  );
}
