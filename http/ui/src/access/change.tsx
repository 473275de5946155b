import { call, type Params, request, v1 } from "../api/http";
import { sentence } from "../lib/format";
import { useLoad } from "../state/load";
import { t } from "../text/en";
import { openDialog } from "../widgets/dialog";
import { Notice } from "../widgets/notice";

/** Changes a grant or rule. The server's warnings stay on the screen, since they say what else is open now. */
export async function changeAccess(method: string, path: string, body?: object, params?: Params, headers = {}) {
  const warnings = (await request(method, path, { body, params, headers })).headers.get("Assay-Warning");
  if (!warnings) return;

  const messages = warnings.split(/(?:^|, )[a-z]+(?:-[a-z]+)+: /).filter(Boolean);
  openDialog(
    t.rights.savedWithWarning,
    messages.map((message) => <Notice tone="warn">{sentence(message)}</Notice>),
  );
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
