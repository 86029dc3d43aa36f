/**
 * Finds out which of many bugs fail a seed, in few runs. The seed is played with all that are still unfound. If it
 * fails, the bugs that made a difference in that run are tried first, and of those the ones that passing runs have
 * seldom cleared. A bug is found only when it fails the seed alone, and the seed passes without any bug. A search among
 * written scenarios takes their numbers for seeds.
 */
import { required } from "../../src/core/kernel/assert.ts";
import type { Mutant } from "./catalog.ts";
import type { Failure } from "./failure.ts";

/** Its lists may also name bugs that were off. */
export interface Run {
  readonly failure: Failure | null;
  readonly fingerprint: string;
  readonly reached: readonly Mutant[];
  /** The bugs that made a difference, or would have, in the order in which they first did. */
  readonly struck: readonly Mutant[];
}

/** Plays one seed with these bugs on. Asking for the same bugs again costs nothing. */
export type Play = (bugs: readonly Mutant[]) => Promise<Run>;

/** What is known of one bug. The numbers count seeds. */
export interface Score {
  played: number;
  reached: number;
  /** The seeds in which it made a difference. */
  readonly struck: number[];
  /** Whether a run with it alone was seen to differ from the run without it. */
  changesRun: boolean;
  found: (Failure & { readonly seed: number }) | null;
  readonly failingAnyway: number[];
  /** Bugs with which it keeps failing seeds that neither fails alone. They take turns. */
  readonly rivals: Set<Mutant>;
}

/** A bug that fails twice within so many seeds, and only in company, costs more runs than finding its rival does. */
const clashSeeds = 20;
/** One seed in so many is played again with only the bugs that have never struck, in case the others hide them. */
const controlSeeds = 20;
/** A survivor is played alone in at most so many of the seeds in which it struck. */
const aloneSeeds = 4;

export class Search {
  readonly #scores: ReadonlyMap<Mutant, Score>;
  /** The last seed that each bug failed only in company. */
  readonly #clashes = new Map<Mutant, number>();

  constructor(mutants: readonly Mutant[]) {
    const blank = (): Score => ({
      played: 0,
      reached: 0,
      struck: [],
      changesRun: false,
      found: null,
      failingAnyway: [],
      rivals: new Set(),
    });
    this.#scores = new Map(mutants.map((mutant) => [mutant, blank()]));
  }

  scoreOf(mutant: Mutant): Score {
    return required(this.#scores.get(mutant), "a mutant is not part of the search");
  }

  unfound(): Mutant[] {
    return [...this.#scores].flatMap(([mutant, { found }]) => (found === null ? mutant : []));
  }

  /** Plays a seed for bugs that can all be on at once. */
  async trySeed(seed: number, group: readonly Mutant[], play: Play): Promise<void> {
    const runs = await this.#runsFor(seed, this.#inTurn(group), play);
    const idle = [...runs].flatMap(([bug, { failure, struck }]) =>
      failure === null && !struck.includes(bug) && this.scoreOf(bug).struck.length === 0 ? bug : [],
    );
    if (seed % controlSeeds === 0 && idle.length > 0 && idle.length < runs.size) {
      for (const [bug, run] of await this.#runsFor(seed, idle, play)) runs.set(bug, run);
    }
    for (const [bug, { failure, reached, struck }] of runs) {
      const score = this.scoreOf(bug);
      score.played++;
      if (reached.includes(bug) || struck.includes(bug)) score.reached++;
      if (struck.includes(bug)) score.struck.push(seed);
      if (failure !== null) await this.#onFailure(bug, seed, failure, play);
    }
  }

  /** Finds out which of these survivors change a run, by playing each alone in seeds from its first strike to its last. */
  async tryAlone(survivors: readonly Mutant[], playOf: (seed: number) => Play): Promise<void> {
    for (const bug of survivors) {
      const score = this.scoreOf(bug);
      const step = Math.ceil(score.struck.length / aloneSeeds);
      for (const seed of score.struck.filter((_, at) => at % step === 0)) {
        if (score.changesRun || score.failingAnyway.includes(seed)) continue;
        const play = playOf(seed);
        const { failure, fingerprint } = await play([bug]);
        if (failure === null) score.changesRun = fingerprint !== (await play([])).fingerprint;
        else await this.#onFailure(bug, seed, failure, play);
      }
    }
  }

  async #onFailure(bug: Mutant, seed: number, { oracle, text }: Failure, play: Play): Promise<void> {
    const score = this.scoreOf(bug);
    if ((await play([])).failure !== null) return void score.failingAnyway.push(seed);
    score.found = { oracle, text, seed };
    score.changesRun = true;
  }

  /** Of two rivals, the one that has played fewer seeds gets this one. */
  #inTurn(group: readonly Mutant[]): Mutant[] {
    const bugs: Mutant[] = [];
    for (const bug of group.toSorted((a, b) => this.scoreOf(a).played - this.scoreOf(b).played))
      if (!bugs.some((other) => this.scoreOf(bug).rivals.has(other))) bugs.push(bug);
    return bugs;
  }

  /** The run that decides about each bug: one that passed, one with it alone, or one that would fail anyway. */
  async #runsFor(seed: number, bugs: readonly Mutant[], play: Play): Promise<Map<Mutant, Run>> {
    const run = await play(bugs);
    if (run.failure === null || bugs.length === 1 || (await play([])).failure !== null)
      return new Map(bugs.map((bug) => [bug, run]));
    const suspects = run.struck
      .filter((bug) => bugs.includes(bug))
      .reverse()
      .sort((a, b) => this.scoreOf(a).struck.length - this.scoreOf(b).struck.length);
    const ranked = [...new Set([...suspects, ...bugs])];
    const culprit = await firstNeeded(ranked, [], play);
    const alone = await play([culprit]);
    if (alone.failure === null) await this.#onClash(seed, culprit, ranked.slice(0, ranked.indexOf(culprit)), play);
    const others = bugs.filter((bug) => bug !== culprit);
    return (await this.#runsFor(seed, others, play)).set(culprit, alone);
  }

  async #onClash(seed: number, bug: Mutant, company: readonly Mutant[], play: Play): Promise<void> {
    const last = this.#clashes.get(bug) ?? -Infinity;
    this.#clashes.set(bug, seed);
    if (seed - last > clashSeeds) return;
    const rival = await firstNeeded(company, [bug], play);
    this.scoreOf(bug).rivals.add(rival);
    this.scoreOf(rival).rivals.add(bug);
  }
}

/**
 * The bug with which a growing beginning of `ranked` starts to fail. The seed passes with `given`, and fails with all of
 * `ranked` added. The search doubles before it halves, so a good ranking makes it a single run.
 */
async function firstNeeded(ranked: readonly Mutant[], given: readonly Mutant[], play: Play): Promise<Mutant> {
  let passing = 0;
  let failing = ranked.length;
  while (failing - passing > 1) {
    const count = Math.min(2 * passing + 1, (passing + failing) >> 1);
    if ((await play([...given, ...ranked.slice(0, count)])).failure === null) passing = count;
    else failing = count;
  }
  return required(ranked[passing], "a seed fails without a suspect");
}
