/** Tracks for how long a world has been free of faults, so that oracles can ask more of it than of one in trouble. */
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";

export class Calm {
  #sinceUs = 0;
  /** What each machine was like at the last look. A machine that stays down disturbs nobody. */
  readonly #seen: { readonly epoch: number; readonly config: unknown; readonly clock: number }[] = [];
  #ruleChanges = 0;

  /** The time since the last fault, start, stop or reload, µs. Call it at least once a second. */
  lastedUs({ conditions, processes, loop }: SimWorld): number {
    let isCalm = conditions.changes === this.#ruleChanges && !conditions.hasFaults();
    this.#ruleChanges = conditions.changes;
    for (const process of processes) if (!this.#isUndisturbed(process)) isCalm = false;
    if (!isCalm) this.#sinceUs = loop.nowUs;
    return loop.nowUs - this.#sinceUs;
  }

  #isUndisturbed(process: SimProcess): boolean {
    const { index, config, clock, disk } = process;
    const epoch = process.epoch() + process.pauses;
    const seen = this.#seen[index];
    if (seen?.epoch === epoch && seen.config === config && seen.clock === clock.changes)
      return !process.isPaused() && !clock.isFrozen() && disk.fault === "none" && disk.slowUs === 0;
    this.#seen[index] = { epoch, config, clock: clock.changes };
    return false;
  }
}
