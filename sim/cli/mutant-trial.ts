/**
 * Plays random scenarios on mutants, alone or many in one build, until each is found or the seeds are used up, and then
 * the written scenarios on those that survive. Or explores the small histories of a mutant's roster.
 */
import { Worker } from "node:worker_threads";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { Explorer, type PartResult } from "../fuzz/explore/explorer.ts";
import { orderNames } from "../fuzz/explore/orders.ts";
import type { ScenarioFile } from "../host/files.ts";
import { buildMutant, buildWatched } from "../mutants/build.ts";
import { topicFor, type Mutant } from "../mutants/catalog.ts";
import { causesOf } from "../mutants/failure.ts";
import { Search, type Play } from "../mutants/search.ts";
import { canShareRun, withSwitches, type Switched } from "../mutants/switches.ts";
import { spanText } from "../report/verdict-text.ts";
import { MutantPlayer } from "./mutant-player.ts";
import { mutantReport, withWritten, type MutantReport } from "./mutant-report.ts";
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
  const build = await commonBuild(root, mutants);
  if (build === null) return new Map();
  const { search, player, switched } = build;
  const planted = search.unfound();
  await withProgress(build, "seed", playSeeds(search, player, switched, seeds));
  return new Map(planted.map((mutant) => [mutant, mutantReport(mutant, search.scoreOf(mutant), switched)]));
}

/**
 * Plays each scenario with its own seed on all survivors at once. A bug that changes no decision in a run leaves it as it
 * is, so only those that do are ever played again. A survivor without a switch is left out.
 */
export async function tryWritten(
  root: string,
  survivors: ReadonlyMap<Mutant, MutantReport>,
  files: readonly ScenarioFile[],
): Promise<ReadonlyMap<Mutant, MutantReport>> {
  const build = await commonBuild(root, [...survivors.keys()]);
  if (build === null) {
    process.stderr.write("The survivors do not compile together, so no written scenario was played.\n");
    return new Map();
  }
  const { search, player, switched } = build;
  const planted = search.unfound();
  const playOf = (at: number): Play => {
    const file = required(files[at], "a search names an unknown scenario");
    return player.forSeed(file, file.scenario.seed);
  };
  const playAll = async (): Promise<void> => {
    for (const at of files.keys()) {
      const play = playOf(at);
      for (const group of groupsOf(search.unfound(), switched, true)) await search.trySeed(at, group, play);
    }
    const unchanging = search.unfound().filter((bug) => survivors.get(bug)?.changes_run === false);
    await search.tryAlone(unchanging, playOf);
  };
  await withProgress(
    build,
    "written scenario",
    playAll().finally(() => player.close()),
  );
  const reports = [...survivors].filter(([mutant]) => planted.includes(mutant));
  return new Map(reports.map(([mutant, report]) => [mutant, withWritten(report, search.scoreOf(mutant), files)]));
}

interface CommonBuild {
  readonly switched: Switched;
  readonly search: Search;
  readonly player: MutantPlayer;
}

/** Null if it does not compile. */
async function commonBuild(root: string, mutants: readonly Mutant[]): Promise<CommonBuild | null> {
  const switched = withSwitches(root, mutants);
  const script = await buildWatched(root, entry, switched).catch(() => null);
  if (script === null) return null;
  const player = new MutantPlayer(mutants, () => Promise.resolve(script));
  return { switched, search: new Search([...switched.functions.keys()]), player };
}

/** The reports are printed only after the last run, which may take an hour. */
async function withProgress(
  { search, player, switched }: CommonBuild,
  unit: string,
  work: Promise<void>,
): Promise<void> {
  const beganMs = performance.now();
  const progress = setInterval(() => {
    const scores = [...switched.functions.keys()].map((mutant) => search.scoreOf(mutant));
    const played = countText(Math.max(...scores.map((score) => score.played)), unit);
    const found = scores.length - search.unfound().length;
    const counts = `${played} in ${countText(player.runCount, "run")}, ${found} of ${scores.length} killed or broken`;
    process.stderr.write(`${spanText(performance.now() - beganMs)}: ${counts}\n`);
  }, progressEveryMs);
  await work.finally(() => clearInterval(progress));
}

async function playSeeds(
  search: Search,
  player: MutantPlayer,
  switched: Switched,
  [first, last]: Interval,
): Promise<void> {
  const playFor = ({ about }: Mutant, seed: number): Play => player.forSeed(topicFor(about, seed), seed);
  try {
    for (let seed = first; seed <= last && search.unfound().length > 0; seed++)
      for (const group of groupsOf(search.unfound(), switched))
        await search.trySeed(seed, group, playFor(group[0], seed));
    for (const bug of search.unfound()) await search.tryAlone([bug], (seed) => playFor(bug, seed));
  } finally {
    await player.close();
  }
}

/** Groups whose bugs can all be on at once, and have one topic unless any will do. */
function groupsOf(mutants: readonly Mutant[], switched: Switched, isAnyTopic = false): [Mutant, ...Mutant[]][] {
  const groups: [Mutant, ...Mutant[]][] = [];
  for (const mutant of mutants) {
    const fits = (other: Mutant): boolean =>
      (isAnyTopic || mutant.about === other.about) && canShareRun(switched, mutant, other);
    const fitting = groups.find((group) => group.every(fits));
    if (fitting === undefined) groups.push([mutant]);
    else fitting.push(mutant);
  }
  return groups;
}
