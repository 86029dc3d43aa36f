/**
 * Builds the pages of the web console into .build/run/web: few files with hashes in their names, each compressed beside
 * itself, so that a server only reads them.
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { runDir, type Built, type Part } from "./part.ts";

export const pages: Part = { reads: /^src\/programs\/web\//u, build: buildPages };

async function buildPages(): Promise<Built> {
  // Under any other value, such as the one that vitest sets, vite builds the larger pages of development.
  process.env["NODE_ENV"] = "production";
  const { build } = await import("vite");
  const outDir = join(runDir, "web");
  const inputs: string[] = [];
  await build({
    root: resolve("src/programs/web"),
    // The output does not name a module whose constants were all inlined.
    plugins: [{ name: "list-inputs", moduleParsed: ({ id }) => void inputs.push(relative(".", id)) }],
    configFile: false,
    publicDir: false,
    logLevel: "error",
    oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
    build: {
      outDir: resolve(outDir),
      emptyOutDir: true,
      assetsInlineLimit: 0,
      target: "es2022",
      modulePreload: { polyfill: false },
      // What every page needs stays one file, also where the code of several other pages shares a part of it.
      rolldownOptions: { output: { codeSplitting: { groups: [{ name: "common", tags: ["$initial"] }] } } },
    },
  });
  const files = readdirSync(outDir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  for (const path of files) {
    const bytes = readFileSync(path);
    writeFileSync(`${path}.br`, brotliCompressSync(bytes));
    writeFileSync(`${path}.gz`, gzipSync(bytes, { level: 9 }));
  }
  return { inputs, outputs: files.flatMap((path) => [path, `${path}.br`, `${path}.gz`]) };
}
