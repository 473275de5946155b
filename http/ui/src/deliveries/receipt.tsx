import { call, type Params, read, readAll, v1 } from "../api/http";
import { can, me } from "../api/me";
import type { Delivery, Receipt } from "../api/types";
import { formatPeriod, formatTime } from "../lib/format";
import { useLoad } from "../state/load";
import { linkTo, route } from "../state/route";
import { t } from "../text/en";
import { Action, Confirm, Input } from "../widgets/form";
import { Card, Facts, Page } from "../widgets/layout";
import { Await, Notice, toneOf } from "../widgets/notice";
import { Findings, Understood } from "./findings";
import { sentFileName } from "./sent";

/** A receipt does not say whether it was replaced or undone since; the list of deliveries does. */
async function readReceipt(id: string): Promise<Receipt> {
  const receipt = await read<Receipt>(v1`/deliveries/${id}`);
  const { table, source, period } = receipt;
  const siblings = await readAll<Delivery>(v1`/tables/${table}/deliveries`, { source, period });
  return { ...receipt, state: siblings.find((d) => d.delivery_id === id)?.state ?? receipt.state };
}

export function ReceiptScreen() {
  const { id = "" } = route.value.params;
  const value = useLoad(() => readReceipt(id), [id]);
  return (
    <Page title={t.deliveries.receipt} actions={<button onClick={() => print()}>{t.deliveries.print}</button>}>
      <Await value={value}>{(receipt) => <Details receipt={receipt} reload={value.reload} />}</Await>
    </Page>
  );
}

interface Props {
  receipt: Receipt;
  reload(): void;
}

function Details({ receipt, reload }: Props) {
  const { table, source, period, state = "", amends } = receipt;
  const open = state === "live" ? receipt.rejected - receipt.amended : 0;
  const file = sentFileName(receipt.delivery_id);
  const editable = state === "live" && can("load") && !receipt.lines_withheld;
  return (
    <>
      <Card title={[formatPeriod(period), source, table].filter(Boolean).join(" · ")}>
        {state && (
          <Notice tone={open > 0 ? "warn" : (toneOf(state) ?? "info")}>
            <b>{t.outcomes[state]}</b>
            {open > 0 && <p>{t.deliveries.stillOpen(open)}</p>}
            {state === "rejected" && <p>{receipt.held_for}</p>}
          </Notice>
        )}
        {amends && <a href={linkTo("receipt", { id: amends })}>{t.deliveries.corrects}</a>}
        <Findings receipt={receipt} />
        {state === "held" && can("approve") && <Decision receipt={receipt} reload={reload} />}
      </Card>
      {editable && open > 0 && <Correction receipt={receipt} />}
      <Card title={t.deliveries.forYourRecords}>
        <Facts
          items={[
            !!file && [t.send.file, file],
            !!file && !!me.value.name && [t.deliveries.sentBy, me.value.name],
            [t.deliveries.received, formatTime(receipt.loaded_at)],
            [t.deliveries.deliveryNumber, <code>{receipt.delivery_id}</code>],
            [t.deliveries.checksum, <code>{receipt.sha256}</code>],
          ]}
        />
        <Understood file={receipt} />
      </Card>
      {can("load") && (
        <div class="row no-print">
          <a class="button" href={linkTo("deliveries", { table, source })}>
            {source || period ? t.deliveries.backToTheCalendar : t.deliveries.filesReceived}
          </a>
          {period && (
            <a class="button" href={linkTo("send", { table, source, period })}>
              {t.deliveries.replace}
            </a>
          )}
          {editable && (
            <Confirm
              verb={t.deliveries.undoDelivery}
              run={() => call("POST", v1`/deliveries/${receipt.delivery_id}/revert`).then(reload)}
            >
              <p>{t.deliveries.undoEffect(receipt.accepted)}</p>
            </Confirm>
          )}
        </div>
      )}
    </>
  );
}

function Correction({ receipt: { delivery_id: id, table, source, period } }: { receipt: Receipt }) {
  return (
    <div class="no-print">
      <Card title={t.deliveries.correctTheRejectedRows}>
        <p>{t.deliveries.howToCorrect}</p>
        <div class="row">
          <a class="button" download href={v1`/deliveries/${id}/resend.csv?download=rejected-rows`}>
            {t.deliveries.downloadRejectedRows}
          </a>
          <a class="button primary" href={linkTo("send", { table, source, period, amends: id })}>
            {t.deliveries.sendCorrectedRows}
          </a>
        </div>
      </Card>
    </div>
  );
}

function Decision({ receipt, reload }: Props) {
  const decide = (verb: string, params?: Params) =>
    call("POST", v1`/deliveries/${receipt.delivery_id}/${verb}`, { params }).then(reload);
  return (
    <div class="row no-print">
      <Action primary run={() => decide("approve")}>
        {t.deliveries.approve}
      </Action>
      <Confirm verb={t.deliveries.decline} run={(values) => decide("reject", values)}>
        <Input name="reason" label={t.deliveries.reason} required />
      </Confirm>
    </div>
  );
}
