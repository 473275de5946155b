// Typed work that may hold patients' data. It is encrypted with a key that the browser never stores and that
// the server gives only to its author.

import { me } from "../api/me";

const PREFIX = "assay.sealed.";
const IV_BYTES = 12;

const decode = (text: string) => Uint8Array.from(atob(text), (c) => c.charCodeAt(0));
const encode = (bytes: number[]) => btoa(bytes.map((byte) => String.fromCharCode(byte)).join(""));
const keyFrom = (key: string) => crypto.subtle.importKey("raw", decode(key), "AES-GCM", false, ["encrypt", "decrypt"]);

export type Place = [store: Storage, item: string];

/** The place for work that ends with its tab, or with signing out. */
export const inTab = (name: string): Place => [sessionStorage, `${PREFIX}${name}.${me.value.name}`];

let lastWrite = Promise.resolve(true);

/** Reports whether the value is kept. Browsers encrypt only on HTTPS and on their own machine. Null removes it. */
export function seal([store, item]: Place, key: string, value: unknown): Promise<boolean> {
  async function write() {
    if (value === null) return store.removeItem(item);
    const iv = crypto.getRandomValues(new Uint8Array(IV_BYTES));
    const text = new TextEncoder().encode(JSON.stringify(value));
    const sealed = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, await keyFrom(key), text);
    store.setItem(item, encode([...iv, ...new Uint8Array(sealed)]));
  }
  return (lastWrite = lastWrite.then(write).then(
    () => true,
    () => false,
  ));
}

export async function unseal<T>([store, item]: Place, key: string): Promise<T | undefined> {
  await lastWrite;
  try {
    const bytes = decode(store.getItem(item) ?? "");
    const cipher = { name: "AES-GCM", iv: bytes.slice(0, IV_BYTES) };
    return JSON.parse(
      new TextDecoder().decode(await crypto.subtle.decrypt(cipher, await keyFrom(key), bytes.slice(IV_BYTES))),
    );
  } catch {
    return undefined; // there is none
  }
}

export async function forgetSealed() {
  await lastWrite;
  for (const key of Object.keys(sessionStorage)) if (key.startsWith(PREFIX)) sessionStorage.removeItem(key);
}
