import { useLayoutEffect, useState } from "preact/hooks";
import { hospitalChoice, hospitalLabel } from "../api/hospitals";
import { call, follow, read, v1 } from "../api/http";
import { loadableSources } from "../api/me";
import type { Job, Receipt, Table } from "../api/types";
import { useDestinations } from "../deliveries/destinations";
import { NothingToSendIfOwed } from "../deliveries/empty";
import { Expected } from "../deliveries/expected";
import { isRolling, type SourceRecord } from "../deliveries/record";
import { formatPeriod, isMonth, monthsOf } from "../lib/format";
import { range } from "../lib/lists";
import { useLoad } from "../state/load";
import { linkTo, linkWith, redirect, route } from "../state/route";
import { remember } from "../state/storage";
import { deliveryText } from "../text/deliveries";
import { t } from "../text/en";
import { sendText } from "../text/send";
import { answerText } from "../text/results";
import { batch } from "../text/months";
import { Action, Checkbox, type Choice, Select } from "../widgets/form";
import { HospitalInput } from "../widgets/hospital";
import { Card, NoTables, Page } from "../widgets/layout";
import { Await, Failure, Notice, Progress } from "../widgets/notice";
import { FileStep, uploadIDs } from "./file";
import { Review } from "./review";
import type { StoredUpload } from "./transfer";

export function SendScreen() {
  const { amends, job, upload, check } = route.value.params;
  const tables = useDestinations();
  useLayoutEffect(() => {
    if (route.value.screen === "send" && upload) remember("sending", check ? "" : location.hash);
  }, [route.value]);

  return (
    <Page title={amends ? deliveryText.sendCorrectedRows : t.shell.sendAFile}>
      {job ? <LoadProgress id={job} /> : <Await value={tables}>{(all) => <Steps tables={all} />}</Await>}
    </Page>
  );
}

export function MonthPicker({
  label,
  value = "",
  open,
  onChange,
}: {
  label: string;
  value?: string;
  /** What to call the choice of no month, if there is one. */
  open?: string;
  onChange(month: string): void;
}) {
  const now = new Date().getFullYear();
  const [year, setYear] = useState(parseInt(value) || now);

  function changeYear(chosen: string) {
    setYear(Number(chosen));
    if (isMonth(value)) onChange(chosen + value.slice(4));
  }

  const shown = parseInt(value) || year;
  const months = monthsOf(shown).map((m): Choice => [m, formatPeriod(m, { month: "long" })]);
  return (
    <>
      <Select label={label} value={value} choices={open ? [["", open], ...months] : months} onChange={onChange} />
      <Select
        label={sendText.year}
        value={String(shown)}
        choices={range(40).map((i) => String(now + 1 - i))}
        onChange={changeYear}
      />
    </>
  );
}

function Steps({ tables }: { tables: Table[] }) {
  const { params } = route.value;
  const table = params.table ? tables.find(({ name }) => name === params.table) : tables[0];
  if (!table) return params.table ? <Notice tone="bad">{t.ask.unknownTable(params.table)}</Notice> : <NoTables />;

  const own = loadableSources(table);
  const { source = own?.[0], period, amends } = params;
  const change = (name: string) => (value: string) =>
    redirect(linkWith({ [name]: value, force: "", missing_key: "", replace: "", append: "" }));
  const monthly = !amends && !table.reference;
  const several = uploadIDs().length > 1;

  return (
    <>
      <Card title={sendText.purpose}>
        {amends || params.loaded ? (
          <p>{[formatPeriod(period ?? ""), hospitalLabel(source), table.name].filter(Boolean).join(" · ")}</p>
        ) : (
          <div class="row">
            <Select
              label={deliveryText.table}
              value={table.name}
              choices={tables.map(({ name }) => name)}
              onChange={change("table")}
            />
            {table.reference ? null : own ? (
              <Select
                label={deliveryText.hospital}
                value={source}
                choices={own.map(hospitalChoice)}
                onChange={change("source")}
              />
            ) : (
              <HospitalInput label={deliveryText.hospital} value={source} onChange={change("source")} />
            )}
            {monthly && !several && (
              <MonthPicker
                open={sendText.automatic}
                label={sendText.month}
                value={period}
                onChange={change("period")}
              />
            )}
          </div>
        )}
        {monthly && !period && !params.upload && <small class="muted">{batch.leaveOpen}</small>}
        {!params.loaded && (
          <Checkbox
            label={sendText.onlyCheck}
            on={!!params.check}
            onChange={(on) => redirect(linkWith({ check: on ? 1 : "" }))}
          />
        )}
      </Card>
      <FileStep many={monthly}>
        {(uploads) => (
          <Destination
            key={[table.name, source, period, amends].join()}
            uploads={uploads}
            table={table}
            source={monthly ? source : undefined}
          />
        )}
      </FileStep>
      {!params.upload && monthly && source && period && (
        <NothingToSendIfOwed table={table.name} source={source} period={period} />
      )}
      {!params.upload && !amends && <Expected table={table} source={monthly ? source : ""} period={period} />}
    </>
  );
}

/** Decides whether the uploads are divided into months here. The server divides a rolling export itself. */
function Destination(props: { uploads: StoredUpload[]; table: Table; source?: string }) {
  const { uploads, table, source } = props;
  const { period, amends } = route.value.params;
  const rolls = useLoad(
    async () =>
      !!table.key && !!source && isRolling(await read<SourceRecord>(v1`/tables/${table.name}/sources/${source}`)),
    [],
  );

  function content(rolling: boolean) {
    // A study's own file need not belong to a hospital and a month.
    const isList = table.reference || (table.database && !source && !period);
    const [{ delivery_id }, another] = uploads;
    if (source && !rolling && (another || !period)) return <Review {...props} />;
    if (delivery_id) return <a href={linkTo("receipt", { id: delivery_id })}>{deliveryText.viewReceipt}</a>;
    if (!amends && !isList && !source) return <Notice tone="info">{batch.chooseHospital}</Notice>;
    if (another) return <Notice tone="info">{batch.oneFileOnly}</Notice>;
    return <Review {...props} slot={amends ? { amends } : isList ? {} : { source, period }} />;
  }
  return <Await value={rolls}>{content}</Await>;
}

function LoadProgress({ id }: { id: string }) {
  const [job, setJob] = useState<Job | null>(null);
  const outcome = useLoad(
    async (abort) => {
      const { result } = await follow<Job<Receipt>>(v1`/jobs/${id}`, abort, setJob);
      remember("sending", "");
      abort.throwIfAborted();
      redirect(linkTo("receipt", { id: result.delivery_id, job: result.months && id }));
    },
    [id],
  );

  if (outcome.error)
    return (
      <>
        <Failure error={outcome.error} />
        <a href={linkWith({ job: "" })}>{sendText.backToTheFile}</a>
      </>
    );
  return (
    <Card title={sendText.loadingTheFile}>
      <Progress label={t.rows(job?.rows ?? 0)} done={job?.bytes} total={job?.bytes_total}>
        <Action run={() => call("DELETE", v1`/jobs/${id}`)}>{answerText.stop}</Action>
      </Progress>
      <p class="muted">{sendText.mayLeave}</p>
    </Card>
  );
}
