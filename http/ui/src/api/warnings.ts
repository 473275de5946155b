import { signal } from "@preact/signals";
import type { Warning } from "./types";

/** A header has only ASCII, so the server percent-encodes other letters. */
const decoded = (text: string) =>
  text.replace(/(%[89A-F][\dA-F])+/g, (run) =>
    new TextDecoder().decode(Uint8Array.from(run.split("%").slice(1), (hex) => parseInt(hex, 16))),
  );

/** The browser joins the headers with commas, and the server the messages of one code with bars. */
export function warningsOf({ headers }: Response): Warning[] {
  const parts = (headers.get("Assay-Warning") ?? "").split(/(?:^|, )([a-z]+(?:-[a-z]+)*): /);
  return parts.flatMap((code, i) =>
    i % 2 ? parts[i + 1].split(" | ").map((text) => ({ code, message: decoded(text) })) : [],
  );
}

/** The warnings about changes. They stand above any screen until they are dismissed, so no form can lose one. */
export const pendingWarnings = signal<Warning[]>([]);

export function announce(warnings: Warning[] = []) {
  if (warnings.length) pendingWarnings.value = [...pendingWarnings.value, ...warnings];
}
