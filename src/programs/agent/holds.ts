/**
 * The files of freezes and holds in the state directory. `vigo hold` writes "hold", without the lock, and a running agent
 * follows that file. The agent writes "pauses": what its bolt has told it, and which holds it has stopped for. An agent of
 * an earlier release reads neither.
 */
import { existsSync, lstatSync } from "node:fs";
import { join } from "node:path";
import { wallMs } from "../../adapters/os/clock.ts";
import { loadFile, removeFile, saveFile, secretFileMode } from "../../adapters/os/files.ts";
import { Refused, systemCode } from "../../adapters/os/refused.ts";
import { isHold, pausesLeft, type SavedPauses } from "../../core/agent/pauses.ts";
import { Malformed } from "../../core/kernel/bytes.ts";
import { sha256Hex } from "../../core/kernel/digest.ts";
import { byClock, pauseLimits, type Pause } from "../../core/roster/pause-rows.ts";
import { decodePauses, encodePauses } from "../../core/wire/agent-state.ts";
import { watchFiles } from "./watch-files.ts";

const fileBytesMax = 4_096;

export class HoldFiles {
  readonly #folder: string;
  /** The id in "hold" at the last call of `changedOwn`. */
  #followed: string | undefined;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** The hold that was given on this machine, with its end counted from now; null if none is in force. */
  own(): Pause | null {
    return pausesLeft(this.#load("hold"), wallMs())[0] ?? null;
  }

  /** As `own`; undefined while the file has the same hold, whose end the running agent counts down without the clock. */
  changedOwn(): Pause | null | undefined {
    const saved = this.#load("hold");
    const id = saved?.pauses[0]?.id;
    if (id === this.#followed) return undefined;
    this.#followed = id;
    return pausesLeft(saved, wallMs())[0] ?? null;
  }

  /** Throws `Refused` of storage, as `saveTaken` does. */
  saveOwn(hold: Pause | null): void {
    this.#save("hold", hold === null ? [] : [hold], false);
  }

  /** The pauses that the agent has taken, with their ends counted from now. */
  taken(): readonly Pause[] {
    return pausesLeft(this.#load("pauses"), wallMs());
  }

  saveTaken(pauses: readonly Pause[], isRunning: boolean): void {
    this.#save("pauses", pauses, isRunning);
  }

  /** Whether the agent knows this hold, and whether a run from before it goes on. */
  progressOf({ id }: Pause): "unknown" | "running" | "stopped" {
    const saved = this.#load("pauses");
    if (saved?.pauses.some((one) => one.id === id) !== true) return "unknown";
    return saved.isRunning ? "running" : "stopped";
  }

  /** All that are in force, with their ends by the machine's clock. */
  inForce(): readonly Pause[] {
    const told = this.taken().filter(({ kind }) => kind !== "own-hold");
    return [this.own() ?? [], told].flat().map((pause) => byClock(pause, 0, wallMs()));
  }

  isHeld(): boolean {
    return this.inForce().some(isHold);
  }

  /** Calls back when "hold" may have changed, and returns a function that ends that. */
  watch(onChange: () => void): () => void {
    return watchFiles(this.#folder, ["hold"], onChange);
  }

  #save(name: "hold" | "pauses", pauses: readonly Pause[], isRunning: boolean): void {
    const path = join(this.#folder, name);
    if (pauses.length > 0)
      saveFile(path, encodePauses({ wallMs: Math.floor(wallMs()), pauses, isRunning }), secretFileMode);
    else if (existsSync(path)) removeFile(path);
  }

  /** Null when the file is missing. So is "pauses" when it cannot be read, since the bolt tells those again. */
  #load(name: "hold" | "pauses"): SavedPauses | null {
    const path = join(this.#folder, name);
    try {
      const bytes = loadFile(path, fileBytesMax);
      const saved = bytes === undefined ? null : decodePauses(bytes);
      if (!(saved instanceof Malformed)) return saved;
    } catch (caught) {
      if (!(caught instanceof Refused)) throw caught;
    }
    return name === "hold" ? unreadableHold(path) : null;
  }
}

/** Somebody may be at work on the machine, so a hold that cannot be read lasts as long as any can. */
function unreadableHold(path: string): SavedPauses | null {
  try {
    const writtenMs = Math.floor(lstatSync(path).mtimeMs);
    const id = sha256Hex(String(writtenMs), 2 * pauseLimits.idBytes);
    const reason = "the file of a hold cannot be read; vigo release ends it";
    const hold = { id, kind: "own-hold", by: "unknown", reason, untilMs: pauseLimits.holdMs } as const;
    return { wallMs: writtenMs, pauses: [hold], isRunning: false };
  } catch (caught) {
    if (systemCode(caught) === undefined) throw caught;
    return null;
  }
}
