/**
 * Builds the pages of the web console into .build/run/web: few files with hashes in their names, each compressed beside
 * itself, so that a server only reads them.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { build } from "vite";

/** Resolves with the files that were joined, relative to `root`. */
export async function buildPages(root: string): Promise<string[]> {
  const sources = join(root, "src", "programs", "web");
  const outDir = join(root, ".build", "run", "web");
  if (!existsSync(sources)) return [];
  const built = await build({
    root: sources,
    configFile: false,
    publicDir: false,
    logLevel: "error",
    oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
    build: {
      outDir,
      emptyOutDir: true,
      assetsInlineLimit: 0,
      target: "es2022",
      modulePreload: { polyfill: false },
      // What every page needs stays one file, also where the code of several other pages shares a part of it.
      rolldownOptions: { output: { codeSplitting: { groups: [{ name: "common", tags: ["$initial"] }] } } },
    },
  });
  for (const entry of readdirSync(outDir, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile() || /\.(br|gz)$/u.test(entry.name)) continue;
    const path = join(entry.parentPath, entry.name);
    const bytes = readFileSync(path);
    writeFileSync(`${path}.br`, brotliCompressSync(bytes));
    writeFileSync(`${path}.gz`, gzipSync(bytes, { level: 9 }));
  }
  if (!("output" in built)) throw new Error("the builder of the pages gave no single output");
  return built.output.flatMap((file) => (file.type === "chunk" ? file.moduleIds : [])).map((id) => relative(root, id));
}
