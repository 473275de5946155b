// What a study lacks of a cohort or a description. Its members read only some tests, and "missing" would mislead them.

import type { Cohort, CohortQueries } from "../api/cohorts";
import { quoteTable } from "../api/names";
import { probe } from "../api/turns";
import type { Table } from "../api/types";
import { studyOf } from "../names/study";
import { presentTestsSQL } from "./description";

/** Lists those of some tests of which the study has no result. Outside a study it lists none. */
export async function absentTests(table: Table | undefined, standard: boolean | undefined, tests: string[]) {
  if (!table?.measure || !tests.length || !studyOf([table.name])) return [];
  const present = (await probe({ sql: presentTestsSQL(table, standard, tests) })).flat();
  return tests.filter((test) => !present.includes(test));
}

/** Lists the tests of the criteria that would find nothing at all in the study's rows. */
export async function untestable({ criteria, whole_study }: Cohort & CohortQueries, tables: Table[]) {
  const each = criteria.map(async ({ table, standard, tests = [] }) => {
    const absent = await absentTests(
      tables.find(({ name }) => name === table),
      standard,
      whole_study ? [] : tests,
    );
    return absent.length === tests.length ? absent : [];
  });
  return (await Promise.all(each)).flat();
}

/** Returns the query for all patients of some tables. */
export function everybodyIn(tables: Table[]): CohortQueries {
  const each = tables.map((table) => `SELECT _subject AS person FROM ${quoteTable(table)} WHERE _subject IS NOT NULL`);
  return { sql: `SELECT person FROM (${each.join(" UNION ALL ")}) AS members GROUP BY person` };
}
