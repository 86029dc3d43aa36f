/**
 * Tries many mutants in one build. A seed is played with all bugs that are still unfound. If it fails, they are halved
 * until one alone fails it.
 */
import { Worker } from "node:worker_threads";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { buildMutant } from "../mutants/build.ts";
import type { Mutant } from "../mutants/catalog.ts";
import { withSwitches, type Switched } from "../mutants/switches.ts";
import { spanText } from "../report/verdict-text.ts";
import { mutantReport, topicFor, type MutantReport } from "./mutant-trial.ts";
import type { Interval } from "./option-values.ts";
import { progressEveryMs } from "./progress.ts";
import type { SwitchedOrder, SwitchedResult } from "./switched-worker.ts";
import { askThread, hangMs, playingThread } from "./threads.ts";

type Play = (bugs: readonly Mutant[]) => Promise<SwitchedResult>;

/** A mutant without a report has to be tried alone: it has no switch, it throws, or the common build broke. */
export async function tryTogether(
  root: string,
  mutants: readonly Mutant[],
  [first, last]: Interval,
): Promise<ReadonlyMap<Mutant, MutantReport>> {
  const switched = withSwitches(root, mutants);
  const reports = new Map<Mutant, MutantReport>();
  const failing = new Map([...switched.functions.keys()].map((mutant): [Mutant, number[]] => [mutant, []]));
  const script = await buildMutant(root, "sim/cli/switched-worker.ts", switched).catch(() => null);
  if (script === null) return reports;
  const worker = new Worker(script, { eval: true, resourceLimits: playingThread });
  const beganMs = performance.now();
  let seed = first;
  // The reports are printed only after the last seed, which may take an hour.
  const progress = setInterval(() => {
    const counts = `${countText(seed - first, "seed")}, ${reports.size} of ${mutants.length} killed`;
    process.stderr.write(`${spanText(performance.now() - beganMs)}: ${counts}\n`);
  }, progressEveryMs);
  try {
    for (; seed <= last; seed++) {
      for (const group of groupsOf([...failing.keys()], switched)) {
        const order = { topic: topicFor(group[0].about, seed), seed };
        const play: Play = async (bugs) => {
          const asked: SwitchedOrder = { ...order, bugs: bugs.map(({ name }) => name) };
          return (await askThread(worker, asked, hangMs)) as SwitchedResult;
        };
        const found = await culpritsAmong(group, play);
        if (found === null) for (const mutant of group) failing.get(mutant)?.push(seed);
        for (const [mutant, result] of found ?? []) {
          const count = seed - first + 1;
          const kill = { seeds_played: count, seeds_to_kill: count, seed, failing_anyway: failing.get(mutant) ?? [] };
          if (result !== "threw")
            reports.set(mutant, mutantReport(mutant, "killed", { ...kill, oracle: result.oracle, text: result.text }));
          failing.delete(mutant);
        }
      }
    }
  } catch {
    // Some bug has ended the thread or hangs. Its own build will say which.
    return reports;
  } finally {
    clearInterval(progress);
    await worker.terminate();
  }
  for (const [mutant, seeds] of failing)
    reports.set(mutant, mutantReport(mutant, "survived", { seeds_played: last - first + 1, failing_anyway: seeds }));
  return reports;
}

/** Groups that can be played at once: their bugs have one topic, and no two change the same function. */
function groupsOf(mutants: readonly Mutant[], { functions }: Switched): [Mutant, ...Mutant[]][] {
  const goTogether = (a: Mutant, b: Mutant): boolean =>
    a.about === b.about && functions.get(a)?.some((one) => functions.get(b)?.includes(one)) !== true;
  const groups: [Mutant, ...Mutant[]][] = [];
  for (const mutant of mutants) {
    const fitting = groups.find((group) => group.every((other) => goTogether(mutant, other)));
    if (fitting === undefined) groups.push([mutant]);
    else fitting.push(mutant);
  }
  return groups;
}

/** The bugs that fail the seed alone, each with how. Null when it fails without any bug too. */
async function culpritsAmong(
  bugs: readonly Mutant[],
  play: Play,
): Promise<Map<Mutant, Exclude<SwitchedResult, "passed">> | null> {
  const culprits = new Map<Mutant, Exclude<SwitchedResult, "passed">>();
  const narrow = async (some: readonly Mutant[], known?: SwitchedResult): Promise<void> => {
    const [only] = some;
    if (known === "passed") return;
    if (only !== undefined && some.length === 1) {
      const result = known ?? (await play(some));
      if (result !== "passed") culprits.set(only, result);
      return;
    }
    const first = some.slice(0, some.length >> 1);
    const second = some.slice(first.length);
    const ofFirst = await play(first);
    await narrow(first, ofFirst);
    // If the first half passes, the culprit is in the second, which need not be played as a whole.
    await narrow(second, ofFirst === "passed" ? undefined : await play(second));
  };
  const result = await play(bugs);
  if (result !== "passed" && (await play([])) !== "passed") return null;
  await narrow(bugs, result);
  return culprits;
}
