import { useEffect, useId, useLayoutEffect, useState } from "preact/hooks";
import { call, read, v1 } from "../api/http";
import type { Delivery, Receipt } from "../api/types";
import { formatPeriod } from "../lib/format";
import { unique } from "../lib/lists";
import { useLoad } from "../state/load";
import { linkTo } from "../state/route";
import { inTab, seal, unseal } from "../state/sealed";
import { deliveryText } from "../text/deliveries";
import { cells as text } from "../text/months";
import { Form } from "../widgets/form";
import { Card } from "../widgets/layout";
import { Await, Notice } from "../widgets/notice";
import { reasonInWords, remarksOf } from "./words";

interface Row {
  line: number;
  reason: string;
  text: string;
  cells?: { name: string; value: string; faulty?: boolean }[];
  truncated?: boolean;
}

/** What was typed into a row, and the fault that the server found in it then. */
interface Draft {
  cells?: Record<string, string>;
  text?: string;
  refusal?: Row;
}

type Correctable = Pick<Delivery, "delivery_id" | "table" | "source" | "period"> & { open?: number };

const ROWS_AT_ONCE = 50;

const keyOf = ({ delivery_id }: Correctable, { line }: Pick<Row, "line">) => `${delivery_id} ${line}`;

/** Lets the sender correct the rejected cells of some deliveries. It stays to tell the outcome when none is left. */
export function Corrections({ deliveries, onSaved }: { deliveries: Correctable[]; onSaved?(): void }) {
  const [drafts, setDrafts] = useState<Record<string, Draft | undefined>>({});
  const [outcome, setOutcome] = useState<{ saved: number; held: number; refused: number; warnings: string[] } | null>(
    null,
  );
  const versions = deliveries.map((d) => [d.delivery_id, d.open]); // undoing a correction opens its lines again
  const open = useLoad(async () => {
    type Page = { items: Row[]; next_cursor: string | null; draft_key: string };
    const all = [];
    for (const of of deliveries)
      all.push({ of, ...(await read<Page>(v1`/deliveries/${of.delivery_id}/corrections`, { limit: ROWS_AT_ONCE })) });
    const kept = await Promise.all(
      all.map(({ of, draft_key }) => unseal<typeof drafts>(inTab(of.delivery_id), draft_key)),
    );
    setDrafts((typed) => Object.assign({}, ...kept, typed));
    return all.filter(({ items }) => items.length);
  }, versions);

  const [unkept, setUnkept] = useState(false);
  useLayoutEffect(() => {
    const writes = (open.data ?? []).map(({ of, items, draft_key }) => {
      const own = items.map((row) => keyOf(of, row)).filter((key) => drafts[key]);
      return seal(
        inTab(of.delivery_id),
        draft_key,
        own.length ? Object.fromEntries(own.map((key) => [key, drafts[key]])) : null,
      );
    });
    void Promise.all(writes).then((kept) => setUnkept(kept.includes(false)));
  }, [drafts]);
  useEffect(() => {
    const ask = (event: Event) => unkept && event.preventDefault();
    addEventListener("beforeunload", ask);
    return () => removeEventListener("beforeunload", ask);
  }, [unkept]);

  if (!outcome && (!deliveries.length || open.data?.length === 0)) return null;

  const changed = open.data?.flatMap(({ of, items }) => items.filter((row) => drafts[keyOf(of, row)])).length ?? 0;
  const update = (key: string, draft?: Draft) => setDrafts((old) => ({ ...old, [key]: draft }));

  async function save() {
    if (!changed) throw new Error(text.nothingChanged);
    const sum = { saved: 0, held: 0, refused: 0, warnings: [] as string[] };
    try {
      for (const { of, items } of open.data ?? []) {
        const rows = items.flatMap(({ line }) => {
          const draft = drafts[keyOf(of, { line })];
          return draft ? [{ line, cells: draft.cells, text: draft.text }] : [];
        });
        if (!rows.length) continue;

        type Corrected = { receipt: Receipt | null; refused: Row[] };
        const path = v1`/deliveries/${of.delivery_id}/corrections`;
        const { receipt, refused } = await call<Corrected>("POST", path, { body: { rows } });
        for (const row of rows) {
          const refusal = refused.find(({ line }) => line === row.line);
          update(keyOf(of, row), refusal && { ...row, refusal });
        }
        sum[receipt?.state === "held" ? "held" : "saved"] += receipt?.accepted ?? 0;
        sum.refused += refused.length;
        sum.warnings.push(...(receipt ? remarksOf(receipt).warnings : []));
      }
    } finally {
      setOutcome(sum);
      open.reload();
      onSaved?.();
    }
  }

  return (
    <div class="no-print">
      <Card title={deliveryText.correctTheRejectedRows}>
        {!!outcome?.saved && <Notice tone="good">{text.saved(outcome.saved)}</Notice>}
        {!!outcome?.held && <Notice tone="info">{text.held(outcome.held)}</Notice>}
        {!!outcome?.refused && <Notice tone="warn">{text.refused(outcome.refused)}</Notice>}
        {unique(outcome?.warnings ?? []).map((warning) => (
          <Notice tone="warn">{warning}</Notice>
        ))}
        {unkept && <Notice tone="warn">{text.unkept}</Notice>}
        <Await value={open}>
          {(all) =>
            all.length ? (
              <>
                <Form verb={text.save(changed)} action={save}>
                  <p>{text.how}</p>
                  {all.map(({ of, items, next_cursor }) => (
                    <Lines key={of.delivery_id} {...{ of, items, drafts, update }} more={!!next_cursor} />
                  ))}
                </Form>
                <AsFile deliveries={all.map(({ of }) => of)} />
              </>
            ) : (
              <p>{text.noneOpen}</p>
            )
          }
        </Await>
      </Card>
    </div>
  );
}

interface LinesProps {
  of: Correctable;
  items: Row[];
  more: boolean;
  drafts: Record<string, Draft | undefined>;
  update(key: string, draft?: Draft): void;
}

function Lines({ of, items, more, drafts, update }: LinesProps) {
  const names = [...new Set(items.flatMap((row) => row.cells?.map(({ name }) => name) ?? []))];
  const title = formatPeriod(of.period) || of.table;
  return (
    <div class="scroll">
      <table class="cells editing">
        <caption>{title}</caption>
        <thead>
          <tr>
            {[text.line, ...(names.length ? names : [deliveryText.wholeRow])].map((name) => (
              <th>{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {items.map((row) => {
            const key = keyOf(of, row);
            return (
              <Line key={key} row={row} names={names} draft={drafts[key]} change={(draft) => update(key, draft)} />
            );
          })}
        </tbody>
      </table>
      {more && <small class="muted">{text.more(items.length)}</small>}
    </div>
  );
}

/** Once a file is loaded, the way to read it cannot be changed, so a reason must not advise that. */
const advice = (reason: string) =>
  reasonInWords(reason).replace(/(Set|If this word) .*"How the file was read"/, text.notation);

function Line({ row, names, draft, change }: { row: Row; names: string[]; draft?: Draft; change(to?: Draft): void }) {
  const id = useId();
  const judged = draft?.refusal ?? row;
  const why = <small id={id}>{row.truncated ? text.truncated : advice(judged.reason)}</small>;
  const marks = (faulty: boolean, changed: boolean) => ({
    "aria-invalid": faulty,
    "aria-describedby": faulty ? id : undefined,
    class: changed ? "changed" : "",
    spellcheck: false,
  });

  function setCell(name: string, value: string) {
    const edits = Object.entries({ ...draft?.cells, [name]: value });
    const differing = edits.filter(([name, value]) => value !== row.cells?.find((c) => c.name === name)?.value);
    change(differing.length ? { ...draft, cells: Object.fromEntries(differing) } : undefined);
  }

  const cellOf = (name: string) => {
    const cell = row.cells?.find((c) => c.name === name);
    if (!cell) return <td />;

    const value = draft?.cells?.[name] ?? cell.value;
    const seen = judged.cells?.find((c) => c.name === name);
    const faulty = !!seen?.faulty;
    const explains = faulty || (name === row.cells?.[0].name && !judged.cells?.some((c) => c.faulty));
    return (
      <td>
        <label>
          <span class="unseen">{text.cell(name, row.line)}</span>
          <input
            {...marks(faulty, value !== (faulty ? seen.value : cell.value))}
            size={Math.min(40, Math.max(4, cell.value.length + 1))}
            autocomplete="off"
            value={value}
            onInput={(event) => setCell(name, event.currentTarget.value)}
          />
        </label>
        {explains && why}
      </td>
    );
  };

  const whole = draft?.text ?? row.text;
  return (
    <tr>
      <th scope="row">{row.line}</th>
      {row.cells ? (
        names.map(cellOf)
      ) : (
        <td colSpan={Math.max(1, names.length)}>
          <textarea
            {...marks(true, whole !== judged.text)}
            aria-label={text.wholeLine(row.line)}
            rows={1}
            readOnly={row.truncated}
            value={whole}
            onInput={({ currentTarget: { value } }) =>
              change(value === row.text ? undefined : { ...draft, text: value })
            }
          />
          {why}
        </td>
      )}
    </tr>
  );
}

/** For many rejects, a spreadsheet is the quicker way. */
function AsFile({ deliveries }: { deliveries: Correctable[] }) {
  return (
    <details>
      <summary>{text.asFile}</summary>
      <div class="stack">
        <p>{deliveryText.howToCorrect}</p>
        {deliveries.map(({ delivery_id: id, table, source, period }) => (
          <div class="row middle">
            {deliveries.length > 1 && <b>{formatPeriod(period)}</b>}
            <a class="button" download href={v1`/deliveries/${id}/resend.csv?download=rejected-rows&plain_words=1`}>
              {deliveryText.downloadRejectedRows}
            </a>
            <a class="button" href={linkTo("send", { table, source, period, amends: id })}>
              {deliveryText.sendCorrectedRows}
            </a>
          </div>
        ))}
      </div>
    </details>
  );
}
