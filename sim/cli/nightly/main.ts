/**
 * `npm run fuzz` looks for failures with fresh seeds, for as long as it is given (TI-23). Half of the cores run the
 * property tests over and over, and the others play random scenarios whose topics take turns with random faults
 * around the scenarios that ship. One more thread
 * explores the histories of the roster, deeper than `vigosim explore` does by default. Each failure is printed at once
 * with a command that repeats it, and kept in a folder.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { parseArgs } from "node:util";
import { endProcess } from "../../../src/adapters/terminal/end-process.ts";
import { membershipOrders } from "../../fuzz/explore/orders.ts";
import { topics as usualTopics, type Topic } from "../../fuzz/topics.ts";
import { whyUnavailable } from "../../releases/bundle.ts";
import { exploreAll } from "../explore-all.ts";
import { tuneEngine } from "../engine-flags.ts";
import { topFolder } from "../../host/files.ts";
import { whyNoFolder, whyUnwritable } from "../../host/out-file.ts";
import { freshSeed, playSeeds, type Seed } from "../play-seeds.ts";
import { JunitFile } from "../junit-file.ts";
import { reportUnwritten } from "../run-output.ts";
import { watchSignals } from "../signals.ts";
import { shippedInTurn } from "./shipped.ts";
import { Findings, type PropertyResult } from "./findings.ts";

const usage = "npm run fuzz -- [--minutes M] [--seed N] [--out DIR] [--junit FILE] [test file...]";
const minutesMax = 20_000;
/** One thread needs hours for this. The seed decides with which part it begins, so each night tries others. */
const exploredDepth = 5;
/** When the time is over, vitest gets so long to report. */
const graceMs = 3_000;
/** So many of the last characters on vitest's stderr are kept. */
const stderrMax = 4_000;

interface Order {
  readonly minutes: number;
  /** The first seed of each topic's scenarios. */
  readonly firstSeed: number;
  readonly out: string;
  readonly junit: string | undefined;
  readonly files: readonly string[];
}

interface Search extends Order {
  readonly findings: Findings;
  readonly endMs: number;
  /** Aborted at `endMs`, or earlier by a signal. */
  readonly stop: AbortSignal;
}

const order = orderOf(process.argv.slice(2));
if (typeof order === "string") {
  process.stderr.write(`fuzz: ${order}\n`);
  process.exitCode = 2;
} else await fuzz(order);

/** What was asked for, or the sentence that says why it cannot be done. */
function orderOf(args: string[]): Order | string {
  try {
    const options = {
      minutes: { type: "string", default: "5" },
      out: { type: "string", default: join(".build", "fuzz") },
      seed: { type: "string" },
      junit: { type: "string" },
    } as const;
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
    const { out, junit, seed } = values;
    const minutes = /^\d+(\.\d+)?$/u.test(values.minutes) ? Number(values.minutes) : 0;
    if (minutes <= 0 || minutes > minutesMax) {
      const given = JSON.stringify(values.minutes);
      return `--minutes takes a number above 0, at most ${minutesMax}, such as 0.5; it was given ${given}.`;
    }
    if (seed !== undefined && !/^\d{1,9}$/u.test(seed))
      return `--seed takes a whole number of at most nine digits; it was given ${JSON.stringify(seed)}.`;
    const firstSeed = seed === undefined ? freshSeed() : Number(seed);
    const why = whyNoFolder(out) ?? (junit === undefined ? null : whyUnwritable(junit));
    if (why !== null) return `Nothing can be written there: ${why}.`;
    return { minutes, firstSeed, out, junit, files: positionals.length > 0 ? positionals : ["test/property"] };
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return `${error.message.split(/\. |\n/u)[0]}; usage: ${usage}`;
  }
}

async function fuzz(asked: Order): Promise<void> {
  tuneEngine();
  const beganMs = Date.now();
  const stop = new AbortController();
  setTimeout(() => stop.abort(), asked.minutes * 60_000).unref();
  const signal = watchSignals();
  signal.addEventListener("abort", () => stop.abort(signal.reason));
  const findings = new Findings(asked.out);
  const junit = asked.junit === undefined ? null : new JunitFile(asked.junit, () => findings.junit());
  const saving = setInterval(() => junit?.saveIfDue(), 1_000);
  const search = { ...asked, findings, endMs: beganMs + asked.minutes * 60_000, stop: stop.signal };
  const threads = Math.max(1, Math.floor(availableParallelism() / 2));
  await Promise.all([
    tryProperties(search, Math.max(1, availableParallelism() - threads)),
    playScenarios(search, threads),
    exploreHistories(search),
  ]);
  clearInterval(saving);
  if (!findings.areGood) process.exitCode = 1;
  reportUnwritten(junit?.finish() ?? null);
  process.stdout.write(`${findings.summary()}, ${((Date.now() - beganMs) / 1_000).toFixed(1)} s\n`);
  endProcess();
}

async function playScenarios({ findings, firstSeed, out, stop }: Search, jobs: number): Promise<void> {
  const topics: Topic[] = [...usualTopics, "convergence"];
  if (whyUnavailable() === null) topics.push("releases");
  function* seeds(): Generator<Seed> {
    const shipped = shippedInTurn(firstSeed, out);
    for (let seed = firstSeed; ; seed++) {
      for (const topic of topics) yield { topic, seed, aimBy: null };
      // A run around a written scenario costs a fraction of a random one.
      for (let left = topics.length; left > 0; left--) yield shipped.next().value;
    }
  }
  process.stderr.write(
    `Fuzzing properties, ${topics.length} topics and the shipped scenarios from seed ${firstSeed}.\n`,
  );
  try {
    for await (const played of playSeeds(seeds(), { out, jobs, stop, bytes: false })) findings.addScenario(played);
  } catch (error) {
    const again = `npm run fuzz -- --seed ${firstSeed}`;
    findings.addBroken("scenarios", "vigosim", `The simulator failed: ${String(error)}`, again);
  }
}

async function exploreHistories({ findings, firstSeed, out, stop }: Search): Promise<void> {
  const asked = { depth: exploredDepth, orders: membershipOrders, jobs: 1, out, turn: firstSeed };
  try {
    for await (const { level, news } of exploreAll({ ...asked, isOver: () => stop.aborted }))
      findings.addExplored(level, news);
  } catch (error) {
    const again = `npx vigosim explore --depth ${exploredDepth}`;
    findings.addBroken("histories", "explore", `The exploration failed: ${String(error)}`, again);
  }
}

/** Runs all property tests in rounds, each with a seed of its own. */
async function tryProperties(search: Search, workers: number): Promise<void> {
  const { findings, files, stop } = search;
  while (!stop.aborted) {
    const { results, code, stderr } = await runVitest(search, workers, 1 + freshSeed());
    if (results > 0 || stop.aborted) continue;
    const why = `vitest ended with ${code} and reported no property.\n${stderr}`;
    return findings.addBroken("properties", "vitest", why, `npm test -- ${files.join(" ")}`);
  }
}

/** Runs one round. The tests know the end of the time, so vitest is killed only after a signal or when it overruns. */
async function runVitest(
  { findings, files, endMs, stop }: Search,
  workers: number,
  seed: number,
): Promise<{ results: number; code: number | null; stderr: string }> {
  const cwd = topFolder();
  const reporter = `--reporter=${join(cwd, "test", "support", "fuzz-reporter.ts")}`;
  const args = ["node_modules/vitest/vitest.mjs", "run", "--project=fast", reporter, "--sequence.shuffle.files"];
  const env = { ...process.env, VITEST_MAX_WORKERS: `${workers}`, PROPERTY_SEED: `${seed}`, PROPERTY_END: `${endMs}` };
  // It gets a process group of its own, so that Ctrl-C reaches only this process.
  const child = spawn(process.execPath, [...args, ...files], {
    cwd,
    env,
    stdio: ["ignore", "ignore", "pipe", "pipe"],
    detached: true,
  });
  const kill = (): void => {
    const isSignal = typeof stop.reason === "string";
    setTimeout(() => child.kill("SIGKILL"), isSignal ? 0 : graceMs);
  };
  stop.addEventListener("abort", kill);
  let stderr = "";
  let results = 0;
  child.stderr?.setEncoding("utf8").on("data", (text: string) => (stderr = (stderr + text).slice(-stderrMax)));
  // The reporter writes one line of JSON for each property test to file descriptor 3.
  createInterface({ input: child.stdio[3] as Readable }).on("line", (line) => {
    const result = resultOf(line);
    if (result === null) return;
    results++;
    findings.addProperty(result, seed);
  });
  await once(child, "close");
  stop.removeEventListener("abort", kill);
  return { results, code: child.exitCode, stderr };
}

/** Null for a line that was cut off. */
function resultOf(line: string): PropertyResult | null {
  try {
    return JSON.parse(line) as PropertyResult;
  } catch {
    return null;
  }
}
