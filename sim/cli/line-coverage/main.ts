/**
 * `npm run coverage`: the share of the core's lines that the seeds of a campaign reach, the files with the most lines
 * that they miss, and the functions of the rooms that run in the fewest seeds. It runs the sources, because the bundled
 * vigosim has no separate files.
 */
import { availableParallelism } from "node:os";
import { Command } from "commander";
import { interval, workers, type Interval } from "../option-values.ts";
import { inThreads } from "../threads.ts";
import { joined, type CountedLine } from "./lines.ts";
import type { ThreadCoverage } from "./thread.ts";

const filesNamed = 25;
const functionsNamed = 40;
/** A function is rare if it runs in a smaller share of the seeds. */
const rareShare = 0.02;

const options = new Command("npm run coverage --")
  .description("Count the lines of src/core that random scenarios reach.")
  .option("--seeds <a..b>", "the seeds; topics take turns", interval, [1, 2_000])
  .option("--jobs <n>", "play so many at once", workers, availableParallelism())
  .option("--lines", "print every line that was missed", false)
  .option("--functions", "print the share of the seeds for every function of the rooms", false)
  .parse()
  .opts<{ seeds: Interval; jobs: number; lines: boolean; functions: boolean }>();

const [first, last] = options.seeds;
const seeds = Array.from({ length: last - first + 1 }, (_, at) => first + at);
const shares = Array.from({ length: options.jobs }, (_, job) => seeds.filter((seed) => seed % options.jobs === job));
const files = new Map<string, readonly CountedLine[]>();
const functions = new Map<string, number>();
const failedSeeds: number[] = [];
// All orders are dealt out at once, so each thread gets exactly one.
const program = new URL("./thread.ts", import.meta.url);
for await (const share of inThreads<number[], ThreadCoverage>({ program }, shares.values(), options.jobs)) {
  failedSeeds.push(...share.failedSeeds);
  for (const [path, lines] of share.files) files.set(path, joined(files.get(path) ?? [], lines));
  for (const [name, count] of share.functions) functions.set(name, (functions.get(name) ?? 0) + count);
}

const all = [...files].map(([path, lines]) => ({ path, lines, missed: lines.filter(({ isReached }) => !isReached) }));
for (const folder of [...new Set(all.map(({ path }) => folderOf(path)))].sort())
  printShare(
    folder,
    all.filter(({ path }) => folderOf(path) === folder),
  );
printShare("all of src/core", all);
print("\nlines missed:");
const gaps = all.filter(({ missed }) => missed.length > 0).sort((a, b) => b.missed.length - a.missed.length);
for (const { path, lines, missed } of options.lines ? gaps : gaps.slice(0, filesNamed)) {
  print(`${String(missed.length).padStart(5)} of ${String(lines.length).padEnd(4)} ${path}`);
  if (options.lines) for (const { number, text } of missed) print(`${String(number).padStart(12)}  ${text}`);
}
const byShare = [...functions].sort(([, a], [, b]) => a - b);
const rare = byShare.filter(([, count]) => count < rareShare * seeds.length);
print(`\n${rare.length} of ${functions.size} functions of the rooms run in under ${100 * rareShare}% of the seeds:`);
for (const [name, count] of options.functions ? byShare : rare.slice(0, functionsNamed))
  print(`${((100 * count) / seeds.length).toFixed(1).padStart(6)}%  ${name}`);
print(`\n${seeds.length} seeds: ${failedSeeds.length} failed ${failedSeeds.slice(0, 20).join(" ")}`.trimEnd());
if (failedSeeds.length > 0) process.exitCode = 1;

/** A room, or a folder directly below src/core. */
function folderOf(path: string): string {
  const folders = path.split("/").slice(0, -1);
  return folders.slice(0, folders[0] === "rooms" ? 2 : 1).join("/");
}

function printShare(title: string, some: typeof all): void {
  const count = some.reduce((sum, { lines }) => sum + lines.length, 0);
  const reached = count - some.reduce((sum, { missed }) => sum + missed.length, 0);
  print(`${title.padEnd(18)} ${((100 * reached) / count).toFixed(1).padStart(5)}%  ${reached} of ${count}`);
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
