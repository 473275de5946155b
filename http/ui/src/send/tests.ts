/** The results under one heading of a wide file, as a mapping describes them. */
export interface Test {
  code?: string;
  unit?: string;
  /** Its further headings, and their columns. */
  columns?: Record<string, string>;
}

const ROLES = { unit: /(^|[^a-z])(units?|einheit|uom)$/i, flag: /(^|[^a-z])(flag|interpretation|abnormal)$/i };

/** These describe a patient or a sample, so they must never become results unasked. */
const NO_TEST =
  /(^|[^a-z])(id|nr|no|number|name|seqn|mrn|sex|gender|age|dob|born|date|time|ward|zip|comment|note)s?($|[^a-z])|^pat|birth/i;

/** Proposes which of the unknown headings are tests. A unit or a flag belongs to the test on its left. */
export function proposeTests(
  headings: { text: string; known: boolean; numeric: boolean }[],
  columns: { unit?: string; flag?: string },
): Map<string, Test> {
  const tests = new Map<string, Test>();
  let last: [string, Test] | undefined;
  for (const { text, known, numeric } of headings) {
    const role = (["unit", "flag"] as const).find((name) => ROLES[name].test(text));
    const column = role && columns[role];
    if (column && last) {
      last[1].columns = { ...last[1].columns, [text]: column };
      tests.set(...last);
    } else if (!role) {
      const [, code = text, unit] = (columns.unit && /^(.+?)\s*[([]([^)\]]+)[)\]]$/.exec(text)) || [];
      last = known || NO_TEST.test(text) ? undefined : [text, { code, unit }];
      if (last && (numeric || unit)) tests.set(...last);
    }
  }
  return tests;
}
