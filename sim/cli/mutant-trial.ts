/**
 * Plays random scenarios on mutants, alone or many in one build, until each is found or the seeds are used up. Or
 * explores the small histories of a mutant's roster.
 */
import { Worker } from "node:worker_threads";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { Explorer, type PartResult } from "../fuzz/explore/explorer.ts";
import { orderNames } from "../fuzz/explore/orders.ts";
import { buildMutant, buildWatched } from "../mutants/build.ts";
import { topicFor, type Mutant } from "../mutants/catalog.ts";
import { causesOf } from "../mutants/failure.ts";
import { Search } from "../mutants/search.ts";
import { canShareRun, withSwitches, type Switched } from "../mutants/switches.ts";
import { spanText } from "../report/verdict-text.ts";
import { MutantPlayer } from "./mutant-player.ts";
import { mutantReport, type MutantReport } from "./mutant-report.ts";
import type { Interval } from "./option-values.ts";
import { progressEveryMs } from "./progress.ts";
import { askThread, hangMs, playingThread } from "./threads.ts";

const entry = "sim/cli/switched-worker.ts";

export async function tryMutant(root: string, mutant: Mutant, seeds: Interval): Promise<MutantReport> {
  const switched = withSwitches(root, [mutant]);
  const hasSwitch = switched.functions.has(mutant);
  const search = new Search([mutant]);
  try {
    const script = await buildWatched(root, entry, hasSwitch ? switched : mutant);
    const player = new MutantPlayer([mutant], async (bugs) =>
      hasSwitch || bugs.length > 0 ? script : buildWatched(root, entry, { sources: new Map() }),
    );
    await playSeeds(search, player, switched, seeds);
  } catch (error) {
    search.scoreOf(mutant).found = { oracle: null, text: causesOf(error), seed: seeds[0] };
  }
  return mutantReport(mutant, search.scoreOf(mutant), switched);
}

export async function exploreMutant(root: string, mutant: Mutant, depthMax: number): Promise<MutantReport> {
  const score = new Search([mutant]).scoreOf(mutant);
  const explorer = new Explorer(orderNames);
  let worker: Worker | undefined;
  let depth = 0;
  try {
    const script = await buildMutant(root, "sim/cli/explore-worker.ts", mutant);
    worker = new Worker(script, { eval: true, workerData: orderNames, resourceLimits: playingThread });
    while (score.found === null && depth < depthMax)
      for (const part of explorer.partsOf(++depth, depthMax)) {
        const [first] = ((await askThread(worker, part, hangMs)) as PartResult).counterexamples;
        if (first === undefined) continue;
        score.found = { oracle: first.oracle, text: first.text, seed: 0 };
        break;
      }
  } catch (error) {
    score.found = { oracle: null, text: causesOf(error), seed: 0 };
  }
  await worker?.terminate();
  const report = mutantReport(mutant, score, { functions: new Map(), sites: new Map() });
  return { ...report, seed: null, seeds_to_kill: null, depth };
}

/** A mutant without a report has to be tried alone: it has no switch, or the common build does not compile. */
export async function tryTogether(
  root: string,
  mutants: readonly Mutant[],
  seeds: Interval,
): Promise<ReadonlyMap<Mutant, MutantReport>> {
  const switched = withSwitches(root, mutants);
  const script = await buildWatched(root, entry, switched).catch(() => null);
  if (script === null) return new Map();
  const planted = [...switched.functions.keys()];
  const search = new Search(planted);
  const player = new MutantPlayer(mutants, () => Promise.resolve(script));
  const reportOf = (mutant: Mutant): MutantReport => mutantReport(mutant, search.scoreOf(mutant), switched);
  const beganMs = performance.now();
  // The reports are printed only after the last seed, which may take an hour.
  const progress = setInterval(() => {
    const reports = planted.map(reportOf);
    const played = countText(Math.max(...reports.map((report) => report.seeds_played)), "seed");
    const found = reports.filter(({ result }) => result !== "survived").length;
    const counts = `${played} in ${countText(player.runCount, "run")}, ${found} of ${mutants.length} killed or broken`;
    process.stderr.write(`${spanText(performance.now() - beganMs)}: ${counts}\n`);
  }, progressEveryMs);
  await playSeeds(search, player, switched, seeds).finally(() => clearInterval(progress));
  return new Map(planted.map((mutant) => [mutant, reportOf(mutant)]));
}

async function playSeeds(
  search: Search,
  player: MutantPlayer,
  switched: Switched,
  [first, last]: Interval,
): Promise<void> {
  try {
    for (let seed = first; seed <= last && search.unfound().length > 0; seed++)
      for (const group of groupsOf(search.unfound(), switched))
        await search.trySeed(seed, group, player.forSeed(topicFor(group[0].about, seed), seed));
  } finally {
    await player.close();
  }
}

/** Groups whose bugs have one topic, and can all be on at once. */
function groupsOf(mutants: readonly Mutant[], switched: Switched): [Mutant, ...Mutant[]][] {
  const groups: [Mutant, ...Mutant[]][] = [];
  for (const mutant of mutants) {
    const fits = (other: Mutant): boolean => mutant.about === other.about && canShareRun(switched, mutant, other);
    const fitting = groups.find((group) => group.every(fits));
    if (fitting === undefined) groups.push([mutant]);
    else fitting.push(mutant);
  }
  return groups;
}
