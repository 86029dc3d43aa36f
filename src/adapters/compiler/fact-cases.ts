/**
 * A publish does not know the facts of a machine. Where a field tests one, the resource is made once for each answer,
 * under the condition that leads to it. Every machine of a line is sent all these cases, and picks its own (FA-106).
 *
 * The work is simply repeated: an open question is first answered with yes, and the answers up to it, with a no in its
 * place, are kept for a later round.
 */
import type { Conditional } from "../../core/policy/conditions/selection.ts";
import { editionEntry } from "../../core/policy/edition.ts";
import { canMeet } from "./condition-overlap.ts";

/** The most cases of one resource, or of one `each`. */
export const casesMax = 64;

/** A map has no key for the machines of the present case. The message says so, with their fact still to be filled in. */
export class NoKey extends Error {
  override readonly name: string = "NoKey";
}

export class FactCases {
  /** How many questions were asked, so that a value which depends on an answer is not kept. */
  asked = 0;
  /** The tests that hold in the present case. */
  #holding: readonly string[] = [];
  #waiting: (readonly string[])[] = [];

  /** The condition of the present case; undefined if all machines are in it. */
  get condition(): string | undefined {
    return this.#holding.length === 0 ? undefined : this.#holding.join(" and ");
  }

  /** Whether a machine of the present case could meet this condition. */
  allows(other: Conditional): boolean {
    return canMeet(allOf(this.#holding), other);
  }

  /** Whether a single test, in the grammar of conditions, holds in the present case. */
  holds(test: string): boolean {
    this.asked++;
    const opposite = `not ${test}`;
    if (this.#holding.includes(test)) return true;
    if (this.#holding.includes(opposite) || !this.allows(allOf([test]))) return false;
    if (!this.allows(allOf([opposite]))) return true;
    this.#waiting.push([...this.#holding, opposite]);
    const addsSomething = (earlier: string): boolean => canMeet(allOf([test]), allOf([`not ${earlier}`]));
    this.#holding = [...this.#holding.filter(addsSomething), test];
    return true;
  }

  /** Does the work for each case, within the present one or for all machines. False if the cases are too many. */
  forEach(within: "present" | "all", work: () => void): boolean {
    const outer = { holding: this.#holding, waiting: this.#waiting };
    this.#waiting = [within === "all" ? [] : this.#holding];
    try {
      for (let count = 0; count < casesMax && this.#waiting.length > 0; count++) {
        this.#holding = this.#waiting.pop() ?? [];
        work();
      }
      return this.#waiting.length === 0;
    } finally {
      this.#holding = outer.holding;
      this.#waiting = outer.waiting;
    }
  }
}

function allOf(tests: readonly string[]): Conditional {
  return tests.length === 0 ? {} : { when: tests.join(" and "), whenValues: [editionEntry] };
}
