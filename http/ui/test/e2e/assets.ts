import { readFileSync } from "node:fs";
import { basename, extname } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import type { BrowserContext } from "playwright-core";

const mediaTypes: Record<string, string> = { ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };

/** Serves dist in place of the binary's copy, which saves a Go build while working on the console. */
export async function serveFromDisk(context: BrowserContext) {
  await context.route(/:\d+\/(#.*)?$/, async (route) => {
    const response = await route.fetch({ headers: { Accept: "text/html" } });
    const [, nonce] = /nonce="(\w+)"/.exec(await response.text())!;
    await route.fulfill({ response, body: readFileSync("dist/index.html", "utf8").replace("{nonce}", nonce) });
  });

  await context.route("**/assets/*", (route) => {
    const name = basename(route.request().url());
    return route.fulfill({
      contentType: mediaTypes[extname(name)],
      body: brotliDecompressSync(readFileSync(`dist/${name}.br`)),
    });
  });
}
