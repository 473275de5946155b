import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { call, orMissing, read, v1 } from "../api/http";
import { formatBytes } from "../lib/format";
import { takeDroppedFile } from "../state/dropped";
import { useLoad } from "../state/load";
import { linkTo, linkWith, redirect, route } from "../state/route";
import { remember } from "../state/storage";
import { notify } from "../state/toast";
import { t } from "../text/en";
import { Card } from "../widgets/layout";
import { Failure, Progress } from "../widgets/notice";
import { fingerprintOf, newTransfer, type StoredUpload, type Transfer } from "./transfer";

function DropZone({ label, onFile }: { label: string; onFile(file: File): void }) {
  // The input covers the zone, so the browser handles clicks, keys and drops.
  return (
    <label class="drop">
      <b>{label}</b>
      <span class="muted">{t.send.formats}</span>
      <input type="file" onChange={({ currentTarget: { files } }) => files?.[0] && onFile(files[0])} />
    </label>
  );
}

function useTransfer(done: () => void) {
  const transfer = useRef<Transfer | null>(null);
  const [state, setState] = useState<{ file?: File; sent?: number; paused?: boolean; error?: unknown }>({});
  const update = (changes: typeof state) => setState((old) => ({ ...old, ...changes }));

  const unfinished = useRef(false);
  unfinished.current = !!state.file && (state.sent ?? 0) < state.file.size;
  useEffect(() => {
    const warn = (event: Event) => unfinished.current && event.preventDefault();
    addEventListener("beforeunload", warn);
    return () => {
      removeEventListener("beforeunload", warn);
      transfer.current?.abort();
      if (unfinished.current) notify(t.send.interrupted);
    };
  }, []);

  function setPaused(paused: boolean) {
    update({ paused, error: null });
    if (paused) transfer.current?.abort();
    else transfer.current?.start();
  }

  function send(file: File, id?: string) {
    transfer.current = newTransfer(file, id, {
      created: (upload) => redirect(linkWith({ upload })),
      progress: (sent) => update({ sent }),
      failed: (error) => update({ error, paused: true }),
      done,
    });
    setState({ file });
    setPaused(false);
  }

  function reset() {
    transfer.current?.abort();
    setState({});
  }

  return { ...state, send, setPaused, reset };
}

/** Gets a file to the server, then shows its children. The upload's ID is in the URL, so it survives a reload. */
export function FileStep({ children }: { children: (id: string, file: StoredUpload) => ComponentChildren }) {
  const id = route.value.params.upload;
  const stored = useLoad(async () => (id ? read<StoredUpload>(v1`/uploads/${id}`).catch(orMissing) : null), [id]);
  const transfer = useTransfer(stored.reload);
  const { file, sent = 0, paused } = transfer;
  const upload = stored.data;

  useEffect(() => {
    const dropped = takeDroppedFile();
    if (dropped) transfer.send(dropped);
  }, []);

  function discard() {
    transfer.reset();
    // A failure does not matter: the upload expires.
    if (id) call("DELETE", v1`/uploads/${id}`, { headers: { "Tus-Resumable": "1.0.0" } }).catch(() => {});
    remember("sending", "");

    // How this file was read says nothing about the next.
    const { table, source, period, amends, check } = route.value.params;
    redirect(linkTo(route.value.screen, { table, source, period, amends, check }));
  }

  const choose = (chosen: File) =>
    transfer.send(chosen, upload?.fingerprint === fingerprintOf(chosen) ? id : undefined);

  return (
    <>
      <Card
        title={upload?.complete ? `${upload.filename ?? t.send.file} · ${formatBytes(upload.length)}` : t.send.file}
        actions={(id || file) && <button onClick={discard}>{t.send.discardFile}</button>}
      >
        <Failure error={transfer.error ?? stored.error} />
        {upload?.complete ? null : file ? (
          <Progress label={t.send.sent(formatBytes(sent), formatBytes(file.size))} done={sent} total={file.size}>
            <button onClick={() => transfer.setPaused(!paused)}>{paused ? t.send.resume : t.send.pause}</button>
          </Progress>
        ) : (
          upload !== undefined && (
            <DropZone
              onFile={choose}
              label={upload ? t.send.chooseAgain(upload.filename ?? "", formatBytes(upload.offset)) : t.send.drop}
            />
          )
        )}
      </Card>
      {id && upload?.complete && children(id, upload)}
    </>
  );
}
