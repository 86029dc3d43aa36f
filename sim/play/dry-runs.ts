/**
 * Plays the field `dry_run`, which every step has. It holds for all orders of the step, also for those that follow an
 * answer or a pause, so no kind of step has to know of it.
 */
import type { AdminRequest } from "../../src/core/protocol/admin.ts";
import { dryRunOf } from "../world/orders.ts";

type Mode = true | "first" | undefined;

export class DryRuns {
  /** The `dry_run` of the step that is being played. */
  #mode: Mode = undefined;

  /** Whether the step that is being played must change nothing. */
  isOnly(): boolean {
    return this.#mode === true;
  }

  during(mode: Mode, action: () => void): void {
    const before = this.#mode;
    this.#mode = mode;
    // A planned crash of a bolt is an exception, which may pass through here.
    try {
      action();
    } finally {
      this.#mode = before;
    }
  }

  /** Makes a callback a part of the step that is being played. */
  keeping<Values extends unknown[]>(callback: (...values: Values) => void): (...values: Values) => void {
    const mode = this.#mode;
    return (...values) => this.during(mode, () => callback(...values));
  }

  /** Sends a request, its dry run, or one after the other. */
  ask<Answer>(
    request: AdminRequest,
    onAnswer: (answer: Answer) => void,
    send: (request: AdminRequest, onAnswer: (answer: Answer) => void) => void,
  ): void {
    const dry = this.#mode === undefined ? null : dryRunOf(request);
    const answered = this.keeping(onAnswer);
    if (dry === null) send(request, answered);
    else send(dry, this.isOnly() ? answered : () => send(request, answered));
  }
}
