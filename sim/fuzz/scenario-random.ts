/** Random choices for generated scenarios: one seed gives one scenario. */
import { required } from "../../src/core/kernel/assert.ts";
import { SimRandom, randomStreams } from "../world/sim-random.ts";

/** Thrown by `pick`. A generator that throws it does not fit the world at this moment, and another is tried. */
export class NothingToPick extends Error {}

export class ScenarioRandom {
  readonly #chance: SimRandom;

  constructor(seed: number) {
    this.#chance = new SimRandom(seed);
  }

  /** A whole number from `least` to `most`. */
  between(least: number, most: number): number {
    return least + this.#chance.below(randomStreams.scenario, 0, most - least + 1);
  }

  /** True with a chance of `times` in a hundred. */
  percent(times: number): boolean {
    return this.between(1, 100) <= times;
  }

  /** One of the items; throws `NothingToPick` when there are none. */
  pick<Item>(items: readonly Item[]): Item {
    if (items.length === 0) throw new NothingToPick("there is nothing to pick from");
    return required(items[this.between(0, items.length - 1)], "a picked item is missing");
  }

  /** One of the items; undefined when there are none. */
  pickAny<Item>(items: readonly Item[]): Item | undefined {
    return items.length === 0 ? undefined : this.pick(items);
  }
}
