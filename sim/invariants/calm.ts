/** Tracks for how long a world has been free of faults, so that oracles can ask more of it than of one in trouble. */
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";

export class Calm {
  #sinceUs = 0;
  /** How often each machine had started, ended or paused at the last look. A machine that stays down disturbs nobody. */
  readonly #seen: number[] = [];
  #ruleChanges = 0;

  /** The time since the last fault, start or stop, µs. Call it at least once a second. */
  lastedUs({ conditions, processes, loop }: SimWorld): number {
    let isCalm = conditions.changes === this.#ruleChanges && !conditions.hasFaults();
    this.#ruleChanges = conditions.changes;
    for (const process of processes) if (!this.#isUndisturbed(process)) isCalm = false;
    if (!isCalm) this.#sinceUs = loop.nowUs;
    return loop.nowUs - this.#sinceUs;
  }

  #isUndisturbed(process: SimProcess): boolean {
    const { index, disk } = process;
    const before = this.#seen[index];
    this.#seen[index] = process.epoch() + process.pauses;
    const isSlow = process.isSlow() || disk.slowUs > 0 || disk.isInSlowSync;
    return before === this.#seen[index] && !isSlow && disk.fault === "none";
  }
}
