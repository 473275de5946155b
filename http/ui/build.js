// Bundles src into dist. With --check, it fails if dist differs instead.
import { build } from "esbuild";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { brotliCompressSync, brotliDecompressSync } from "node:zlib";

const { outputFiles, metafile } = await build({
  entryPoints: ["src/main.tsx"],
  outdir: "dist",
  entryNames: "[name]-[hash]",
  loader: { ".svg": "file" },
  // The package's source is 3 KB smaller, compressed, than its build for old browsers.
  alias: { "tus-js-client": "tus-js-client/lib/browser/index.js" },
  format: "esm",
  target: "es2023",
  charset: "utf8",
  bundle: true,
  splitting: true,
  minify: true,
  metafile: true,
  write: false,
});

const files = new Map(outputFiles.map((file) => [basename(file.path) + ".br", file.text]));
const output = (pattern) => Object.keys(metafile.outputs).find((path) => pattern.test(path));
const url = (path) => `/assets/${basename(path)}`;
const main = output(/main-.*js$/);
const preloads = metafile.outputs[main].imports.filter(({ kind }) => kind === "import-statement");

files.set(
  "index.html",
  `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Assay</title>
<link rel="icon" href="${url(output(/svg$/))}">
<link rel="stylesheet" href="${url(output(/css$/))}">
${preloads.map(({ path }) => `<link rel="modulepreload" href="${url(path)}">`).join("\n")}
<script type="module" nonce="{nonce}" src="${url(main)}"></script>
<body><noscript>The Assay console needs JavaScript.</noscript></body>
</html>
`,
);

const packages = new Set(
  Object.keys(metafile.inputs).flatMap((path) => path.match(/^node_modules\/(?:@[^/]+\/)?[^/]+/) ?? []),
);
const notices = [...packages].sort().flatMap((dir) =>
  readdirSync(dir)
    .filter((name) => /^licen[sc]e/i.test(name))
    .map((name) => `== ${dir}\n\n${readFileSync(`${dir}/${name}`)}`),
);
files.set("LICENSES.txt", notices.join("\n").replaceAll("\r", ""));

// Contents are compared unpacked, because versions of Brotli pack differently.
function stored(name) {
  if (!existsSync(`dist/${name}`)) return undefined;
  const bytes = readFileSync(`dist/${name}`);
  return String(name.endsWith(".br") ? brotliDecompressSync(bytes) : bytes);
}

for (const name of new Set([...readdirSync("dist"), ...files.keys()])) {
  const text = files.get(name);
  if (text === stored(name)) continue;
  if (process.argv.includes("--check")) throw new Error(`dist/${name} does not match src: run "make console"`);

  if (text === undefined) rmSync(`dist/${name}`);
  else writeFileSync(`dist/${name}`, name.endsWith(".br") ? brotliCompressSync(text) : text);
}
