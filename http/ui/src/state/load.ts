import { useEffect, useState } from "preact/hooks";
import { type Params, readAll, sleep, v1 } from "../api/http";
import type { Table } from "../api/types";
import { learnPatientColumns } from "./concealed";
import { concealRoute } from "./route";

export interface Loading<T> {
  data?: T;
  error?: unknown;
  reload(): void;
}

/**
 * Loads data, again whenever the inputs change, and every refreshMs while the tab is visible. Data of other inputs is
 * never returned, not even for one frame.
 */
export function useLoad<T>(load: (abort: AbortSignal) => Promise<T>, inputs: unknown[], refreshMs = 0): Loading<T> {
  const key = JSON.stringify(inputs);
  const [state, setState] = useState<{ key?: string; data?: T; error?: unknown }>({});
  const [round, setRound] = useState(0);

  useEffect(() => {
    const control = new AbortController();
    const abort = control.signal;
    (async () => {
      do {
        await load(abort).then(
          (data) => abort.aborted || setState({ key, data }),
          (error) => abort.aborted || setState((old) => ({ ...(old.key === key && old), key, error })),
        );
        do await sleep(refreshMs);
        while (refreshMs && document.hidden && !abort.aborted);
      } while (refreshMs && !abort.aborted);
    })();
    return () => control.abort();
  }, [key, round]);

  return { ...(state.key === key && state), reload: () => setRound((n) => n + 1) };
}

export const useList = <T>(path: string, params?: Params, refreshMs = 0) =>
  useLoad(() => readAll<T>(path, params), [path, params], refreshMs);

export async function readTables() {
  const tables = await readAll<Table>(v1`/tables`);
  learnPatientColumns(tables);
  concealRoute();
  return tables;
}

export const useTables = () => useLoad(readTables, []);
