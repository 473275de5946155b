import { linkTo } from "../state/route";
import { words } from "../text/ask";
import { editorParams } from "./asked";

/** The SQL that a page has written, folded away. */
export function ShownSQL({ sql, label = words.showSQL }: { sql: string; label?: string }) {
  return (
    <details class="no-print">
      <summary>{label}</summary>
      <div class="card stack">
        <pre class="generated">{sql}</pre>
        <a class="button" href={linkTo("sql", editorParams(sql))}>
          {words.openInTheEditor}
        </a>
      </div>
    </details>
  );
}
