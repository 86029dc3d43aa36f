/**
 * Builds the named parts into .build, each only if one of its own sources has changed, and writes the version into
 * them. .ci/ready.mjs starts it in the checkout, as a process of its own, because the bundlers keep hundreds of MiB and
 * the process that asked for the build may become a server. Nothing here checks types.
 */
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { declarations } from "./declarations.ts";
import { packagesIn, writeLibraries } from "./libraries.ts";
import { pages } from "./pages.ts";
import { buildDir, replaceFile, runDir, type Part } from "./part.ts";
import { programParts } from "./programs.ts";
import { stampVersion } from "./version.ts";

/** What .ci/ready.mjs writes to standard input. */
interface Request {
  readonly names: readonly string[];
  readonly sourceFolders: readonly string[];
  /** The time and size of each source, taken before the build, so that an edit during it shows the next time. */
  readonly sources: Readonly<Record<string, string>>;
  /** Changes with the packages, the compiler's options and the code of this folder. */
  readonly tools: string;
}

/** What a part was last made of. */
interface Made {
  readonly sources: Request["sources"];
  readonly packages: readonly string[];
  readonly outputs: readonly string[];
}

const parts: Readonly<Record<string, Part>> = { ...programParts, declarations, pages };
const recordFile = join(buildDir, "parts.json");

// The lock on .build is the parent's. Once the parent is gone, another build may begin, and this one must not write.
const parent = process.ppid;
setInterval(() => process.ppid === parent || process.exit(1), 50).unref();

const { names, sourceFolders, sources, tools } = JSON.parse(await text(process.stdin)) as Request;
const paths = Object.keys(sources);
const made = loadRecord();
const stale = Object.entries(parts).filter(([name, part]) => names.includes(name) && isStale(part, made[name]));
if (stale.length > 0) await buildStale();
const programFiles = names.flatMap((name) => made[name]?.outputs ?? []).filter((path) => path.startsWith(runDir));
if (programFiles.length > 0) stampVersion(programFiles, [...sourceFolders, "package-lock.json"]);

/** What other tools have built is thrown away. */
function loadRecord(): Record<string, Made> {
  if (existsSync(recordFile)) {
    const record = JSON.parse(readFileSync(recordFile, "utf8")) as { tools: string; made: Record<string, Made> };
    if (record.tools === tools) return record.made;
  }
  rmSync(runDir, { recursive: true, force: true });
  return {};
}

function isStale(part: Part, last: Made | undefined): boolean {
  if (last === undefined || !last.outputs.every((path) => existsSync(path))) return true;
  return [...Object.keys(last.sources), ...readBy(part)].some((path) => last.sources[path] !== sources[path]);
}

function readBy({ reads }: Part): string[] {
  return paths.filter((path) => reads?.test(path));
}

async function buildStale(): Promise<void> {
  process.stderr.write(`ready: compiling into .build: ${stale.map(([name]) => name).join(", ")}\n`);
  mkdirSync(runDir, { recursive: true });
  for (const [name] of stale) forgetChanged(name);
  replaceFile(recordFile, JSON.stringify({ tools, made }));
  const results = await Promise.allSettled(stale.map(([name, part]) => buildPart(name, part)));
  writeLibraries(Object.values(made).flatMap(({ packages }) => packages));
  // Node's cache of compiled modules never forgets files that are gone.
  rmSync(join(buildDir, "compiled"), { recursive: true, force: true });
  replaceFile(recordFile, JSON.stringify({ tools, made }));
  // A mistake in the core fails most parts with the same words.
  const errors = new Set(results.flatMap((result) => (result.status === "rejected" ? String(result.reason) : [])));
  for (const error of errors) process.stderr.write(`${error}\n`);
  if (errors.size > 0) process.exit(1);
  process.stderr.write(`ready: compiled in ${process.uptime().toFixed(1)} s\n`);
}

/** A build that fails or is killed has replaced some outputs, so a source that is then moved back is not built yet. */
function forgetChanged(name: string): void {
  const last = made[name];
  if (last === undefined) return;
  const known = Object.entries(last.sources).map(([path, was]) => [path, was === sources[path] ? was : ""] as const);
  made[name] = { ...last, sources: Object.fromEntries(known) };
}

async function buildPart(name: string, part: Part): Promise<void> {
  const last = made[name];
  const { inputs, outputs } = await part.build(paths);
  // A file whose source is gone would still be found by an import, and be packed.
  const kept = new Set(outputs);
  for (const path of last?.outputs ?? []) if (!kept.has(path)) rmSync(path, { force: true });
  const used = new Set([...inputs, ...readBy(part)]);
  const usedSources = Object.entries(sources).filter(([path]) => used.has(path));
  made[name] = { sources: Object.fromEntries(usedSources), packages: packagesIn(inputs), outputs };
}
