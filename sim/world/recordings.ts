/** The recorders of simulated processes, as `vigosrv --record` has one, and the lines that they keep for a replay. */
import type { Observer } from "../../src/core/driver/driver.ts";
import { Recorder } from "../../src/core/driver/recorder.ts";
import { shown } from "../../src/core/driver/replay.ts";

/** The size of a segment of a recording. It is small, so that a short run has several. */
const segmentBytes = 60_000;

/** What a server has recorded in all its starts. */
export class Recording {
  readonly lines: string[] = [];
  /** The effects of each step as JSON, by its line. The line itself has only their hash. */
  readonly effects = new Map<string, string>();

  /** The recorder for one start. With segments of 0 bytes, every step is replayed from an image. */
  recorder(bytes = segmentBytes): Observer {
    const append = (line: string): void => void this.lines.push(line);
    const recorder = new Recorder({ begin: append, append }, bytes);
    return {
      beforeStep: (machine, now) => recorder.beforeStep(machine, now),
      afterStep: (input, now, effects) => {
        recorder.afterStep(input, now, effects);
        this.effects.set(this.lines.at(-1) ?? "", shown(effects));
      },
    };
  }
}

export class Recordings {
  readonly #byServer = new Map<string, Recording>();

  /** Has the server record from its next start on. */
  begin(server: string): void {
    if (!this.#byServer.has(server)) this.#byServer.set(server, new Recording());
  }

  /** Undefined if the server is not to record. */
  of(server: string): Recording | undefined {
    return this.#byServer.get(server);
  }

  /** The recorder for a start of the server; null if it is not to record. */
  recorderOf(server: string): Observer | null {
    return this.of(server)?.recorder() ?? null;
  }
}
