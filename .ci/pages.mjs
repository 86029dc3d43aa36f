/**
 * Builds the pages of the web console into .build/run/web: few files with hashes in their names, each compressed beside
 * itself, so that a server only reads them. Runs as a process of its own, for the builder keeps much memory.
 *
 *   node .ci/pages.mjs
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { build } from "vite";
import { noteLibraries } from "./bundle.mjs";

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const outDir = join(root, ".build", "run", "web");

const { output } = await build({
  root: join(root, "src", "programs", "web"),
  configFile: false,
  publicDir: false,
  logLevel: "error",
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  build: { outDir, emptyOutDir: true, assetsInlineLimit: 0, target: "es2022", modulePreload: { polyfill: false } },
});
const inputs = output.flatMap(({ moduleIds = [] }) => moduleIds.map((path) => relative(root, path)));
noteLibraries(root, inputs);
for (const entry of readdirSync(outDir, { recursive: true, withFileTypes: true })) {
  if (!entry.isFile()) continue;
  const path = join(entry.parentPath, entry.name);
  const bytes = readFileSync(path);
  writeFileSync(`${path}.br`, brotliCompressSync(bytes));
  writeFileSync(`${path}.gz`, gzipSync(bytes, { level: 9 }));
}
