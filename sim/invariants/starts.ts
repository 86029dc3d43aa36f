/** Remembers the last start of each server, so that an oracle can compare a new process with the one before. */
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import type { SimProcess } from "../world/process.ts";

interface Start {
  /** It keeps the last state of its process after that has ended. */
  readonly bolt: Bolt;
  readonly restores: number;
  readonly startedUs: number;
}

interface Restart {
  readonly bolt: Bolt;
  readonly before: Start;
  /** The disk went back to a backup between the two starts. */
  readonly isRestored: boolean;
}

export class Starts {
  readonly #last = new Map<SimProcess, Start>();

  /** Notes a start. Returns null for a server's first start, and for a process that has no bolt. */
  note(process: SimProcess, startedUs: number): Restart | null {
    const bolt = process.bolt();
    if (bolt === null) return null;
    const before = this.#last.get(process);
    const { restores } = process.disk;
    this.#last.set(process, { bolt, restores, startedUs });
    return before === undefined ? null : { bolt, before, isRestored: before.restores !== restores };
  }
}
