/**
 * Runs inside a build with planted bugs. It records which of them a run reaches, and ends a run that hangs. Work is
 * counted and never timed, so a busy machine gives the same verdicts.
 */
import { workerData } from "node:worker_threads";
import { hangText, workOf, type Work } from "./work.ts";

/** Has an element for each bug. The memory is shared, so that it can be read after its thread has died. */
export interface Marks {
  /** 1 if the run has got to the bug. */
  readonly reached: Int32Array;
  /** 1 for the first bug that made a difference, or would have if it were on; 2 for the second; 0 if it never did. */
  readonly struck: Int32Array;
}

export interface WatchStart {
  readonly marks: Marks;
  /** The bugs that are on, and the work that is allowed, while the program loads. */
  readonly bugs: readonly string[];
  readonly limits: Work;
}

const switches = globalThis as { plantedBugs?: ReadonlySet<string> };

class Watch {
  /** The highest count of each kind in this run. Planted code calls `count` only to exceed it. */
  most = workOf(() => 0);
  /** Why the run was ended. It is kept here because the program may catch the exception. */
  hang: string | null = null;
  #limits = workOf(() => Infinity);
  #struckCount = 0;
  readonly #marks: Marks;

  constructor({ marks, bugs, limits }: Partial<WatchStart>) {
    this.#marks = marks ?? { reached: new Int32Array(), struck: new Int32Array() };
    if (bugs !== undefined && limits !== undefined) this.begin(bugs, limits);
  }

  begin(bugs: readonly string[], limits: Work): void {
    switches.plantedBugs = new Set(bugs);
    this.most = workOf(() => 0);
    this.hang = null;
    this.#limits = limits;
    this.#struckCount = 0;
  }

  /** Records that the bug makes a difference here, and returns whether it is on. */
  strikes(index: number, name: string): boolean {
    this.#marks.reached[index] = 1;
    if (this.#marks.struck[index] === 0) this.#marks.struck[index] = ++this.#struckCount;
    this.count("strikes", this.most.strikes + 1);
    return switches.plantedBugs?.has(name) === true;
  }

  /** The value of a condition that the bug forces while it is on. */
  decide(index: number, name: string, forced: boolean, value: unknown): unknown {
    this.#marks.reached[index] = 1;
    return Boolean(value) !== forced && this.strikes(index, name) ? forced : value;
  }

  /** Throws if the count is over its limit. From then on every loop throws, so the run ends whatever it catches. */
  count(kind: keyof Work, count: number, place = ""): void {
    if (count > this.most[kind]) this.most[kind] = count;
    if (count <= this.#limits[kind] && this.hang === null) return;
    this.hang ??= hangText(kind, this.#limits[kind], place);
    this.most = workOf(() => 0);
    throw new Error(this.hang);
  }
}

export const watch: Watch = new Watch((workerData ?? {}) as Partial<WatchStart>);
