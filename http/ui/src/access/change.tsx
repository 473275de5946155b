import { call, type Params, request, v1 } from "../api/http";
import { warningsOf } from "../api/warnings";
import { useLoad } from "../state/load";
import { rightsText } from "../text/rights";
import { openDialog } from "../widgets/dialog";
import { Verbatim } from "../widgets/notice";

/** Changes a grant or rule. The server's warnings stay on the screen, since they say what else is open now. */
export async function changeAccess(method: string, path: string, body?: object, params?: Params, headers = {}) {
  const warnings = warningsOf(await request(method, path, { body, params, headers, showsWarnings: true }));
  if (warnings.length) openDialog(rightsText.savedWithWarning, <Verbatim warnings={warnings} />);
}

const OTHER_OBJECTS = `
  SELECT IF(table_schema = 'assay', table_name, CONCAT(table_schema, '.', table_name))
  FROM information_schema.views WHERE security_type = 'DEFINER'
  UNION SELECT CONCAT(schema_name, '.*')
  FROM information_schema.schemata WHERE schema_name NOT IN ('assay', 'information_schema')
  ORDER BY 1`;

/** Lists what can be granted besides tables: views with their owner's rights, and databases as "study.*". */
export function useOtherObjects(): string[] {
  const load = () => call<{ rows: string[][] }>("POST", v1`/sql`, { body: { sql: OTHER_OBJECTS } });
  return useLoad(load, []).data?.rows.flat() ?? [];
}
