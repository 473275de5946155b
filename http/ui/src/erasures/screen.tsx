import { useEffect } from "preact/hooks";
import { read, v1 } from "../api/http";
import { formatCount, formatTime } from "../lib/format";
import { useList, useLoad } from "../state/load";
import { linkTo, route } from "../state/route";
import { t } from "../text/en";
import { erasureText as text } from "../text/erasures";
import { Action } from "../widgets/form";
import { Card, Facts, Page } from "../widgets/layout";
import { ListCard } from "../widgets/list";
import { Await, Notice } from "../widgets/notice";
import { Places, type Report, State, Tables } from "./report";
import { Request } from "./request";

const REPORT_REFRESH_MS = 2000;
const LIST_REFRESH_MS = 15_000;

export function ErasuresScreen() {
  const { id } = route.value.params;
  return id ? <OneErasure key={id} id={id} /> : <AllErasures />;
}

function AllErasures() {
  return (
    <Page title={t.shell.erasures}>
      <Request />
      <ListCard
        label={text.earlier}
        value={useList<Report>(v1`/erasures`, {}, LIST_REFRESH_MS)}
        empty={text.none}
        columns={[
          [text.requested, (e) => <a href={linkTo("erasures", { id: e.id })}>{formatTime(e.requested_at)}</a>],
          [text.by, (e) => e.by],
          [text.people, (e) => formatCount(e.subjects)],
          [text.state, (e) => <State state={e.state} />],
        ]}
      />
    </Page>
  );
}

function OneErasure({ id }: { id: string }) {
  const loading = useLoad(() => read<Report>(v1`/erasures/${id}`), [id], REPORT_REFRESH_MS);
  useEffect(() => document.querySelector("main")?.focus(), []); // the control that led here is gone

  return (
    <Page
      title={text.report}
      actions={
        <>
          <a class="button" href={linkTo("erasures")}>
            {text.all}
          </a>
          <Action run={() => print()}>{text.print}</Action>
        </>
      }
    >
      <Await value={loading}>
        {(report) => (
          <>
            <Notice tone={report.state === "done" && !report.other_numbers_remaining ? "good" : "info"}>
              {text.meanings[report.state]}
            </Notice>
            {!!report.other_numbers_remaining && (
              <Notice tone="warn">{text.othersRemain(report.other_numbers_remaining)}</Notice>
            )}
            {report.error && <Notice tone="warn">{text.retrying(report.error)}</Notice>}
            <Facts
              items={[
                [text.people, formatCount(report.subjects)],
                [text.requested, formatTime(report.requested_at)],
                !!report.by && [text.by, report.by],
                [text.id, report.id],
              ]}
            />
            <Card title={text.tables}>
              <Tables report={report} />
            </Card>
            <Card title={text.places}>
              <Places report={report} />
            </Card>
          </>
        )}
      </Await>
    </Page>
  );
}
