/**
 * Splits a resource into "cases" where one of its fields tests a fact, which a publish does not know. The resource is
 * made once for each outcome of the tests, under the condition that leads to that outcome. Every machine of a line is
 * sent all the cases, and picks its own (FA-106).
 *
 * The cases are found by doing the work again and again. A test that could go either way is first taken as true. The
 * outcomes so far, with this test as false, are kept for a later round.
 */
import type { Conditional } from "../../core/policy/conditions/selection.ts";
import { editionEntry } from "../../core/policy/edition.ts";
import { canMeet } from "./condition-overlap.ts";
import { mayBeUnknown, unknownFact } from "../../core/policy/facts.ts";

/** The most cases of one resource, or of one `each`. */
export const casesMax = 64;

/**
 * Thrown when a fact picks from a map that has no key for the machines of the present case. The message still has the
 * fact as a variable, for the machine to fill in.
 */
export class NoKey extends Error {
  override readonly name: string = "NoKey";
}

export class FactCases {
  /**
   * Counts the tests so far. A caller that sees it rise knows that its value depends on the case, and must not cache
   * it.
   */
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

  /** Whether the name is a fact that is unknown in the present case, so that a `default` takes its place. */
  lacks(name: string): boolean {
    return mayBeUnknown(name) && this.holds(`${name} == "${unknownFact}"`);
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
