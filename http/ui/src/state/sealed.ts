// Typed work that may hold patients' data. It stays in the tab, encrypted with a key that the browser never stores and
// that the server gives only to its author.

import { me } from "../api/me";

const PREFIX = "assay.sealed.";
const IV_BYTES = 12;

const decode = (text: string) => Uint8Array.from(atob(text), (c) => c.charCodeAt(0));
const encode = (bytes: number[]) => btoa(bytes.map((byte) => String.fromCharCode(byte)).join(""));
const keyFrom = (key: string) => crypto.subtle.importKey("raw", decode(key), "AES-GCM", false, ["encrypt", "decrypt"]);
const placeOf = (name: string) => `${PREFIX}${name}.${me.value.name}`;

let lastWrite = Promise.resolve(true);

/** Reports whether the value is kept. Browsers encrypt only on HTTPS and on their own machine. Null removes it. */
export function seal(name: string, key: string, value: unknown): Promise<boolean> {
  async function write() {
    if (value === null) return sessionStorage.removeItem(placeOf(name));
    const iv = crypto.getRandomValues(new Uint8Array(IV_BYTES));
    const text = new TextEncoder().encode(JSON.stringify(value));
    const sealed = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, await keyFrom(key), text);
    sessionStorage.setItem(placeOf(name), encode([...iv, ...new Uint8Array(sealed)]));
  }
  return (lastWrite = lastWrite.then(write).then(
    () => true,
    () => false,
  ));
}

export async function unseal<T>(name: string, key: string): Promise<T | undefined> {
  await lastWrite;
  try {
    const bytes = decode(sessionStorage.getItem(placeOf(name)) ?? "");
    const cipher = { name: "AES-GCM", iv: bytes.slice(0, IV_BYTES) };
    return JSON.parse(
      new TextDecoder().decode(await crypto.subtle.decrypt(cipher, await keyFrom(key), bytes.slice(IV_BYTES))),
    );
  } catch {
    return undefined; // there is none
  }
}

export function forgetSealed() {
  for (const key of Object.keys(sessionStorage)) if (key.startsWith(PREFIX)) sessionStorage.removeItem(key);
}
