/** Plays runs of a build with switches in a thread, and replaces the thread when a bug has ended or spoiled it. */
import { isDeepStrictEqual } from "node:util";
import { Worker } from "node:worker_threads";
import type { Mutant } from "../mutants/catalog.ts";
import { failureOf } from "../mutants/failure.ts";
import type { Play, Run } from "../mutants/search.ts";
import type { Marks, WatchStart } from "../mutants/watch.ts";
import { limitsFor, usualLimits, workOf, type Work } from "../mutants/work.ts";
import type { SwitchedOrder, SwitchedResult } from "./switched-worker.ts";
import { askThread, hangMs, LostOrder, playingThread } from "./threads.ts";

/** Several times what a random scenario needs, and little enough for a bug to fill within seconds. */
const heapMb = 1_024;
const noLimits = workOf(() => Infinity);

type CountedRun = Run & SwitchedResult;

export class MutantPlayer {
  runCount = 0;
  readonly #mutants: readonly Mutant[];
  readonly #scriptFor: (bugs: readonly Mutant[]) => Promise<string>;
  readonly #marks: Marks;
  /** The bugs that make a difference while the program loads. Switching one of them takes a new thread. */
  readonly #early = new Set<Mutant>();
  #thread: { readonly worker: Worker; readonly script: string; readonly bugs: readonly Mutant[] } | null = null;

  /** `mutants` are in the order in which they were given their switches. */
  constructor(mutants: readonly Mutant[], scriptFor: (bugs: readonly Mutant[]) => Promise<string>) {
    this.#mutants = mutants;
    this.#scriptFor = scriptFor;
    const shared = (): Int32Array => new Int32Array(new SharedArrayBuffer(4 * mutants.length));
    this.#marks = { reached: shared(), struck: shared() };
  }

  /** Plays one seed with any choice of bugs, and no choice twice. */
  forSeed(subject: SwitchedOrder["subject"], seed: number): Play {
    const runs = new Map<string, CountedRun>();
    let limits = usualLimits;
    let spoilsThreads = false;
    const once = async (bugs: readonly Mutant[], allowed: Work): Promise<CountedRun> => {
      if (spoilsThreads) await this.close();
      return this.#play(bugs, { subject, seed, bugs: bugs.map(({ name }) => name), limits: allowed });
    };
    const withoutBugs = async (): Promise<CountedRun> => {
      let run = await once([], noLimits);
      if (run.failure !== null) {
        // A bug may have left something wrong in a cache that outlives its run.
        await this.close();
        run = await once([], noLimits);
        spoilsThreads = run.failure === null;
      }
      limits = limitsFor(run.work);
      return run;
    };
    const withBugs = async (bugs: readonly Mutant[]): Promise<CountedRun> => {
      const before = { limits, spoilsThreads };
      const run = await once(bugs, limits);
      if (run.failure === null) return run;
      await play([]);
      const wasCutShort = run.failure.oracle === "hang" && !isDeepStrictEqual(limits, before.limits);
      return wasCutShort || spoilsThreads !== before.spoilsThreads ? once(bugs, limits) : run;
    };
    const play: Play = async (bugs) => {
      const key = this.#mutants.map((mutant) => Number(bugs.includes(mutant))).join("");
      const run = runs.get(key) ?? (await (bugs.length === 0 ? withoutBugs() : withBugs(bugs)));
      runs.set(key, run);
      return run;
    };
    return play;
  }

  /** Ends the thread. A later run starts another. */
  async close(): Promise<void> {
    await this.#thread?.worker.terminate();
    this.#thread = null;
  }

  async #play(bugs: readonly Mutant[], order: SwitchedOrder): Promise<CountedRun> {
    const script = await this.#scriptFor(bugs);
    this.runCount++;
    this.#marks.reached.fill(0);
    this.#marks.struck.fill(0);
    let result: SwitchedResult;
    try {
      result = (await askThread(await this.#workerFor(script, bugs, order), order, hangMs)) as SwitchedResult;
    } catch (error) {
      await this.close();
      const failure = error instanceof LostOrder ? { oracle: "hang", text: error.message } : failureOf(error);
      result = { failure, fingerprint: "", work: workOf(() => 0) };
    }
    const struck = [...new Set([...this.#early, ...this.#marked("struck")])];
    return { ...result, reached: this.#marked("reached"), struck };
  }

  async #workerFor(script: string, bugs: readonly Mutant[], order: SwitchedOrder): Promise<Worker> {
    const thread = this.#thread;
    if (thread?.script === script && [...this.#early].every((bug) => bugs.includes(bug) === thread.bugs.includes(bug)))
      return thread.worker;
    await this.close();
    const workerData: WatchStart = { marks: this.#marks, bugs: order.bugs, limits: order.limits };
    const resourceLimits = { ...playingThread, maxOldGenerationSizeMb: heapMb };
    const worker = new Worker(script, { eval: true, workerData, resourceLimits });
    this.#thread = { worker, script, bugs };
    try {
      await askThread(worker, null, hangMs);
    } finally {
      for (const bug of this.#marked("struck")) this.#early.add(bug);
    }
    return worker;
  }

  /** The bugs that have a mark, the lowest first. */
  #marked(kind: keyof Marks): Mutant[] {
    return this.#mutants
      .map((mutant, index) => ({ mutant, mark: this.#marks[kind][index] ?? 0 }))
      .filter(({ mark }) => mark > 0)
      .sort((a, b) => a.mark - b.mark)
      .map(({ mutant }) => mutant);
  }
}
