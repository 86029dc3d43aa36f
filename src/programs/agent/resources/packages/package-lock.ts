/** The waiting of one run for other programs that hold a lock of the package manager. */
import { setTimeout } from "node:timers/promises";
import { Refused } from "../../../../adapters/os/refused.ts";

/** How long one run waits for other programs in all. */
const lockWaitS = 120;

/** What ends the waiting. */
export interface LockWait {
  readonly waitS?: number;
  readonly withdrawn?: AbortSignal | undefined;
}

export class PackageLock {
  readonly #withdrawn: AbortSignal | undefined;
  readonly #pauseS: number;
  #leftS: number;

  constructor({ waitS = lockWaitS, withdrawn }: LockWait, pauseS: number) {
    this.#withdrawn = withdrawn;
    this.#pauseS = pauseS;
    this.#leftS = waitS;
  }

  /**
   * Pauses before the next try; `line` is what was said of the lock. Throws `Refused` (PACKAGE_LOCKED) when the run has
   * waited long enough, or its version is withdrawn. A hold that was lifted for a change is put back even then.
   */
  async wait(line: string, isForHold: boolean): Promise<void> {
    if (this.#leftS <= 0) throw lockedRefusal(line, "Timed out");
    this.#leftS -= this.#pauseS;
    await setTimeout(this.#pauseS * 1_000);
    if (this.#withdrawn?.aborted === true && !isForHold)
      throw lockedRefusal(line, "A rollback ended the run while it was");
  }
}

function lockedRefusal(line: string, how: string): Refused {
  const holder = /(?:process|with pid|locked by) (\d+)/u.exec(line)?.[1];
  const message = `${how} waiting for another program to release the package manager's lock.`;
  const next = holder === undefined ? "ps -ef" : `ps -fp ${holder}`;
  return new Refused({ code: "PACKAGE_LOCKED", message, value: line, next });
}
