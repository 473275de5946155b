// Compiles and runs one suite. Node.js 20 cannot run TypeScript by itself.
import { build } from "esbuild";

const outfile = `node_modules/.cache/${process.argv[2]}.mjs`;
await build({
  entryPoints: [`test/${process.argv[2]}.ts`],
  outfile,
  bundle: true,
  platform: "node",
  format: "esm",
  packages: "external",
  sourcemap: true,
});
process.setSourceMapsEnabled(true);
await import(`../${outfile}`);
