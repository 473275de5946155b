import { call, read, v1 } from "../api/http";
import { can } from "../api/me";
import type { Question, Receipt, Table } from "../api/types";
import { formatTime } from "../lib/format";
import { useLoad } from "../state/load";
import { linkTo, redirect } from "../state/route";
import { sendText } from "../text/send";
import { Await } from "../widgets/notice";
import { HeaderQuestion } from "./question";

/** The question of a file that is kept because its headings are new. The answer loads it. */
export function KeptQuestion({ receipt, question }: { receipt: Receipt; question: Question }) {
  const table = useLoad(() => read<Table>(v1`/tables/${receipt.table}`), [receipt.table]);
  if (!can("load") || receipt.lines_withheld) return <p>{sendText.keptUntil(formatTime(question.expires ?? ""))}</p>;

  async function answer(columns: string) {
    const path = v1`/deliveries/${receipt.delivery_id}/answer`;
    const loaded = await call<Receipt>("POST", path, { params: { columns } });
    redirect(linkTo("receipt", { id: loaded.delivery_id }));
  }

  return (
    <Await value={table}>
      {(table) => (
        <HeaderQuestion {...{ question, table, answer }}>
          <span class="muted">{sendText.keptUntil(formatTime(question.expires ?? ""))}</span>
        </HeaderQuestion>
      )}
    </Await>
  );
}
