/** The oracles that a user of the library has added to a run: when each is due, and what they have found. */
import { z } from "zod";
import { Violations } from "../invariants/violation.ts";
import { span } from "../scenario/fields.ts";
import { anyFunction, argument, synchronous, wrongCall } from "./misuse.ts";
import type { Oracle, World } from "./surface.ts";

interface Added {
  readonly name: string;
  readonly check: Oracle;
  /** Infinity for one that is asked only at the end, and 0 for one that is asked after every event. */
  readonly everyUs: number;
  dueUs: number;
  /** What it said last. The same sentence again is no new violation. */
  said: string | null;
}

const sentenceMax = 2_000;
const occasions = z.custom((given) => typeof given === "string" && /^(?:event$|end$|\d)/u.test(given), {
  error: 'This must be "event", "end", or an interval such as "1s".',
});

/** Whether the simulator's own violations can have this name. */
export function isBuiltIn(oracle: string): boolean {
  return /^(?:[IPR]\d+|expect|strict|storage|misread|bug)$/u.test(oracle);
}

export class OwnOracles {
  readonly violations = new Violations();
  readonly #added: Added[] = [];
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  add(name: string, check: Oracle, every: string, nowUs: number): void {
    argument("name", z.string().min(1).max(100), name);
    argument("check", anyFunction, check);
    if (isBuiltIn(name) || this.#added.some((one) => one.name === name))
      throw wrongCall("Another oracle has this name already.", "give it a name of its own");
    argument("every", occasions, every);
    const everyUs = every === "event" ? 0 : every === "end" ? Infinity : argument("every", span("1ms"), every);
    this.#added.push({ name, check, everyUs, dueUs: dueAfter(nowUs, everyUs), said: null });
  }

  /** The next moment at which one is due by the clock. */
  dueUs(): number {
    return this.#added.reduce((first, { dueUs }) => Math.min(first, dueUs), Infinity);
  }

  /** Asks those that are due on this occasion. */
  ask(occasion: "event" | "clock" | "end", nowUs: number): void {
    for (const one of this.#added) {
      if (occasion === "event" ? one.everyUs > 0 : occasion === "clock" && one.dueUs > nowUs) continue;
      one.dueUs = dueAfter(nowUs, one.everyUs);
      const text = this.#sentenceOf(one);
      if (text !== null && text !== one.said)
        this.violations.add({ oracle: one.name, atUs: nowUs, event: 0, bolt: "", text: text.slice(0, sentenceMax) });
      one.said = text;
    }
  }

  #sentenceOf({ name, check }: Added): string | null {
    let returned: unknown;
    try {
      returned = synchronous(`The oracle "${name}"`, check(this.#world));
    } catch (caught) {
      // Any other exception is a mistake in the oracle, which must not pass for a finding.
      if (!(caught instanceof Error && (caught.name === "AssertionError" || "matcherResult" in caught))) throw caught;
      return caught.message.replaceAll(/\s+/gu, " ").trim();
    }
    if (returned === undefined || returned === null || returned === "") return null;
    if (typeof returned === "string") return returned;
    const next = "return a sentence that says what is wrong, and nothing when all is well";
    throw wrongCall(`The oracle "${name}" returned a value of the type ${typeof returned}.`, next);
  }
}

/** The next multiple of the interval. */
function dueAfter(nowUs: number, everyUs: number): number {
  return everyUs === 0 ? Infinity : (Math.floor(nowUs / everyUs) + 1) * everyUs;
}
