/**
 * State that could not be written to the disk (T52). The agent goes on with it in memory and writes it as soon as it
 * can, so no operator is needed once a full disk has room again (AG-19).
 */
import type { Refusal } from "../../core/kernel/refusal.ts";
import { Refused } from "../../adapters/os/refused.ts";

export class UnsavedState {
  readonly #warn: (warning: string) => void;
  /** The pending writes, by the name of their state. */
  readonly #waiting = new Map<string, () => void>();
  #refusal: Refusal | null = null;

  constructor(warn: (warning: string) => void) {
    this.#warn = warn;
  }

  /** Writes now, or later if `write` throws `Refused`. Newer state of the same name replaces a pending write. */
  save(what: string, write: () => void): void {
    const isKnown = this.#waiting.has(what);
    const refusal = refusalBy(write);
    if (refusal === null) return this.#saved(what);
    this.#refusal = refusal;
    this.#waiting.set(what, write);
    if (!isKnown) this.#warn(`${what} could not be saved, and is once the disk takes it: ${refusal.message}`);
  }

  /** Retries all pending writes. Returns why some still fail; null when none is left. */
  catchUp(): Refusal | null {
    for (const [what, write] of this.#waiting) {
      const refusal = refusalBy(write);
      if (refusal === null) this.#saved(what);
      else this.#refusal = refusal;
    }
    return this.#refusal;
  }

  #saved(what: string): void {
    this.#waiting.delete(what);
    if (this.#waiting.size === 0) this.#refusal = null;
  }
}

function refusalBy(write: () => void): Refusal | null {
  try {
    write();
    return null;
  } catch (caught) {
    if (caught instanceof Refused) return caught.refusal;
    throw caught;
  }
}
