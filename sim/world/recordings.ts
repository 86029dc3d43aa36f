/** The recorders of simulated processes, as `vigosrv --record` has one, and the lines that they keep for a replay. */
import type { Observer } from "../../src/core/driver/driver.ts";
import { Recorder } from "../../src/core/driver/recorder.ts";

/** The size of a segment of a recording. It is small, so that a short run has several. */
const segmentBytes = 60_000;

export class Recordings {
  readonly #lines = new Map<string, string[]>();

  /** Has the server record from its next start on. */
  begin(server: string): void {
    if (!this.#lines.has(server)) this.#lines.set(server, []);
  }

  /** The lines of all its starts; undefined if it is not to record. */
  linesOf(server: string): string[] | undefined {
    return this.#lines.get(server);
  }

  /** The recorder for a start of the server; null if it is not to record. */
  recorderOf(server: string): Observer | null {
    const lines = this.#lines.get(server);
    if (lines === undefined) return null;
    const append = (line: string): void => void lines.push(line);
    return new Recorder({ begin: append, append }, segmentBytes);
  }
}
