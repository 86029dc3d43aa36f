/**
 * Code for the threads and processes of tests, joined with its imports into one file, once. A process that loads
 * TypeScript sources one by one takes ten times as long to start. Joined code cannot find files by its own URL.
 */
import { createHash } from "node:crypto";
import { renameSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { threadId, Worker } from "node:worker_threads";
import { buildSync } from "esbuild";
import { banner } from "../../src/packaging/bundle/programs.ts";

const folder = fileURLToPath(new URL("../../.build/threads/", import.meta.url));
const joined = new Map<string, string>();

/** One module with the exports of all these sources. Returns its path. */
export function joinedFile(...sources: readonly (URL | string)[]): string {
  const contents = sources.map((url) => `export * from ${JSON.stringify(fileURLToPath(url))};`).join("\n");
  const known = joined.get(contents);
  if (known !== undefined) return known;
  const outfile = join(folder, `${process.pid}-${threadId}.mjs`);
  buildSync({
    stdin: { contents, resolveDir: import.meta.dirname },
    outfile,
    bundle: true,
    banner: { js: banner },
    platform: "node",
    target: "node26",
    format: "esm",
    logLevel: "error",
  });
  // Others may be reading the one before.
  const file = join(folder, `${createHash("sha256").update(contents).digest("hex").slice(0, 16)}.mjs`);
  renameSync(outfile, file);
  joined.set(contents, file);
  return file;
}

/** The arguments with which Node runs a script that imports TypeScript sources by their URLs, in double quotes. */
export function scriptArguments(script: string): string[] {
  const source = /(?<=")file:[^"]+\.ts(?=")/gu;
  const { href } = pathToFileURL(joinedFile(...(script.match(source) ?? [])));
  return ["--input-type=module", "-e", script.replaceAll(source, () => href)];
}

/** A worker thread that runs the module at the URL. */
export function startJoinedThread(url: URL, workerData: unknown): Worker {
  return new Worker(joinedFile(url), { workerData, execArgv: [] });
}
