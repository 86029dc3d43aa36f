/**
 * Dates the commits of a primary by its monotonic clock, so that the lag of its standby stays true when the wall clock
 * is set. A position has only a wall time. It is enough to note the commits at which the two clocks have moved apart.
 */
import { ofMs, toMs, type Micros } from "../kernel/time.ts";
import type { Position } from "../protocol/copy.ts";
import type { Ports } from "./ports.ts";

/** From the commit with this number on, the wall clock was `leadMs` ahead of the monotonic one. */
interface Step {
  readonly from: number;
  readonly leadMs: number;
}

/** The two clocks are not read at the same instant, so a smaller change is no step. */
const stepMinMs = 100;

export class CommitTimes {
  readonly #clock: Ports["clock"];
  readonly #startedAt: Micros;
  readonly #startLeadMs: number;
  readonly #steps: Step[] = [];

  constructor(clock: Ports["clock"]) {
    this.#clock = clock;
    this.#startedAt = clock.now();
    this.#startLeadMs = clock.wallMs() - toMs(this.#startedAt);
  }

  /** To be called as each commit is stamped. */
  onCommit({ number, wallMs }: Position): void {
    const leadMs = wallMs - toMs(this.#clock.now());
    if (Math.abs(leadMs - (this.#steps.at(-1)?.leadMs ?? Infinity)) >= stepMinMs)
      this.#steps.push({ from: number, leadMs });
  }

  /** Of a commit of an earlier process only the stamp is known, and that it was made before this one started. */
  madeAt({ number, wallMs }: Position): Micros {
    const step = this.#steps.findLast(({ from }) => from <= number);
    if (step !== undefined) return ofMs(wallMs - step.leadMs);
    return ofMs(Math.min(wallMs - this.#startLeadMs, toMs(this.#startedAt)));
  }

  /** Forgets what only the commits before this one needed. */
  keepFrom(number: number): void {
    while ((this.#steps[1]?.from ?? Infinity) <= number) this.#steps.shift();
  }
}
