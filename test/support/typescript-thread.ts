/**
 * Starts threads and processes from TypeScript sources: tests run sources, and Node 20 does not know what to do with
 * them. Compiled programs need nothing of the sort.
 */
import { renameSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { threadId, Worker } from "node:worker_threads";
import { buildSync } from "esbuild";

const tsx = dirname(createRequire(import.meta.url).resolve("tsx/package.json"));
const folder = fileURLToPath(new URL("../../.build/threads/", import.meta.url));
const joined = new Map<string, string>();

/** Arguments for a child process of Node that runs a TypeScript source. */
export const typescriptArguments: readonly string[] = ["--import", pathToFileURL(join(tsx, "dist/loader.mjs")).href];

/** A worker thread that runs the source at the URL. */
export function startTypescriptThread(url: URL, workerData: unknown): Worker {
  return new Worker(joinedFile(fileURLToPath(url)), { workerData, execArgv: [] });
}

/** The source and all it imports in one file, made once: to load sources in each thread takes ten times as long. */
export function joinedFile(source: string): string {
  const known = joined.get(source);
  if (known !== undefined) return known;
  const outfile = join(folder, `${process.pid}-${threadId}.mjs`);
  buildSync({
    entryPoints: [source],
    outfile,
    bundle: true,
    packages: "external",
    platform: "node",
    format: "esm",
    logLevel: "error",
  });
  // Others may be reading the one before.
  const file = join(folder, `${basename(source, ".ts")}.mjs`);
  renameSync(outfile, file);
  joined.set(source, file);
  return file;
}
