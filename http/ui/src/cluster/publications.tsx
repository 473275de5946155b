import { read, v1 } from "../api/http";
import type { Version } from "../api/version";
import { formatBytes, sentence } from "../lib/format";
import { useList, useLoad } from "../state/load";
import { deliveryText } from "../text/deliveries";
import { publicationText as text } from "../text/publications";
import { Edit, type Values } from "../widgets/form";
import { Card, Facts } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await, Notice } from "../widgets/notice";

interface Publication {
  table: string;
  published: boolean;
  in_clear?: boolean;
  cost?: { bytes: number; linked_bytes: number };
  /** Why there is no cost. */
  unavailable?: string;
}

/** Each refresh lists the files in the mirror. */
const REFRESH_MS = 30_000;
/** Files follow a change in the background. */
const SETTLE_MS = 2000;

const catalogAddress = () => <code>{`${location.origin}/iceberg`}</code>;

const stateOf = (p: Publication) => (p.in_clear ? text.inClear : p.published ? text.yes : text.no);

function totalSize(all: Publication[]): string {
  const sum = (field: "bytes" | "linked_bytes") => all.reduce((n, { cost }) => n + (cost?.[field] ?? 0), 0);
  const size = formatBytes(sum("bytes"));
  return sum("linked_bytes") ? text.sizeWithLinks(size, formatBytes(sum("linked_bytes"))) : size;
}

function Switch({ of: { table, published }, reload }: { of: Publication; reload(): void }) {
  async function save(_: Values, { write }: Version<Publication>) {
    await write({ published: !published });
    reload();
    setTimeout(reload, SETTLE_MS);
  }

  return (
    <Edit<Publication>
      verb={published ? text.unpublish : text.publish}
      title={(published ? text.unpublishTitle : text.publishTitle)(table)}
      path={v1`/tables/${table}/publication`}
      params={{ cost: 0 }}
      save={save}
    >
      {() => <p>{published ? text.unpublishEffect : text.publishEffect}</p>}
    </Edit>
  );
}

/** One table's card. */
export function TablePublication({ table, changeable }: { table: string; changeable: boolean }) {
  const value = useLoad(() => read<Publication>(v1`/tables/${table}/publication`), [table], REFRESH_MS);
  return (
    <Card title={text.title} actions={changeable && value.data && <Switch of={value.data} reload={value.reload} />}>
      <Await value={value}>
        {(p) => (
          <>
            {p.unavailable && <Notice tone="info">{sentence(p.unavailable)}</Notice>}
            <Facts
              items={[
                [text.published, stateOf(p)],
                !!p.cost && [text.size, totalSize([p])],
                p.published && !!p.cost && [text.catalog, catalogAddress()],
              ]}
            />
            <small class="muted">{text.explanation}</small>
          </>
        )}
      </Await>
    </Card>
  );
}

/** The operator's list. */
export function Publications() {
  const value = useList<Publication>(v1`/publications`, {}, REFRESH_MS);
  return (
    <Card title={text.title}>
      <Await value={value}>
        {(all) => {
          const unavailable = all.at(-1)?.unavailable;
          return (
            <>
              {unavailable ? (
                <Notice tone="info">{sentence(unavailable)}</Notice>
              ) : (
                <Facts
                  items={[
                    [text.catalog, catalogAddress()],
                    [text.total, totalSize(all)],
                  ]}
                />
              )}
              <small class="muted">{text.explanation}</small>
              <List
                label={text.title}
                items={all}
                empty={text.noTables}
                columns={[
                  [deliveryText.table, (p) => p.table],
                  [text.published, stateOf],
                  [text.size, (p) => p.cost && formatBytes(p.cost.bytes)],
                ]}
                actions={(p) => <Switch of={p} reload={value.reload} />}
              />
            </>
          );
        }}
      </Await>
    </Card>
  );
}
