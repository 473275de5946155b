import { signal } from "@preact/signals";

export const toast = signal("");

const TOAST_MS = 6000;

export function notify(message: string) {
  toast.value = message;
  setTimeout(() => toast.value === message && (toast.value = ""), TOAST_MS);
}
