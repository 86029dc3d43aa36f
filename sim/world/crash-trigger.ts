/**
 * Crashes a process at an exact point: at the n-th effect from now, or at a given moment of a write. The process dies
 * right there, even between two effects of one step.
 */
import type { Write } from "../../src/core/protocol/durable.ts";
import type { Body } from "../../src/core/roster/row.ts";

/** Thrown through the driver to end its process. */
export class CrashSignal extends Error {
  constructor() {
    super("the process dies here");
    this.name = "CrashSignal";
  }
}

/** Before the write, after it but before its sync, or after the sync but before its outcome. */
export type WriteMoment = "before-write" | "before-sync" | "after-sync";

/** The point at which a process crashes. */
export type CrashPoint =
  | { readonly type: "effect"; readonly number: number }
  | { readonly type: WriteMoment; readonly row: Body["kind"] | "any" };

/** A pending crash. Each `fires` method returns true once, at its point. */
export class CrashTrigger {
  #point: CrashPoint | null = null;
  #effectsLeft = 0;
  #onStrike: (() => void) | undefined;

  arm(point: CrashPoint, onStrike?: () => void): void {
    this.#onStrike = onStrike;
    this.#point = point;
    this.#effectsLeft = point.type === "effect" ? point.number : 0;
  }

  /** Cancels the crash. */
  disarm(): void {
    this.#point = null;
  }

  /** Called before every effect. */
  firesAtEffect(): boolean {
    if (this.#point?.type !== "effect" || this.#effectsLeft-- > 0) return false;
    return this.#fire();
  }

  /** Called at each moment of every write. */
  firesAtWrite(moment: WriteMoment, writes: readonly Write[]): boolean {
    if (this.#point === null || this.#point.type !== moment) return false;
    const { row } = this.#point;
    const isMatch =
      row === "any" || writes.some((write) => write.type === "row" && write.row.message.body.kind === row);
    return isMatch && this.#fire();
  }

  #fire(): true {
    this.#point = null;
    this.#onStrike?.();
    return true;
  }
}
