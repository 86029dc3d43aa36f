/**
 * Decides which kinds of events exist in one random scenario, and how often each comes. A run with few kinds piles
 * them up in ways that a run with all kinds never does (swarm testing).
 */
import type { EventGenerator, EventGroup, GeneratorContext } from "./event-group.ts";
import { NothingToPick, type ScenarioRandom } from "./scenario-random.ts";

/** About `percent` of the generators, at least one, and some of them several times. */
export function someOf(all: readonly EventGenerator[], percent: number, random: ScenarioRandom): EventGenerator[] {
  const times = new Map(all.map((one) => [one, random.percent(percent) ? random.pick([1, 1, 1, 3]) : 0]));
  const kept = all.flatMap((one) => Array.from({ length: times.get(one) ?? 0 }, () => one));
  return kept.length > 0 || all.length === 0 ? kept : [random.pick(all)];
}

/** The result of `draw`; null if it needs an actor that this world lacks, such as a second member. */
export function ifItFits<Result>(draw: () => Result): Result | null {
  try {
    return draw();
  } catch (caught) {
    if (caught instanceof NothingToPick) return null;
    throw caught;
  }
}

/** A group from one of the lists, each of which is equally likely. Null if several tries find none that fits. */
export function nextGroup(lists: readonly (readonly EventGenerator[])[], context: GeneratorContext): EventGroup | null {
  const { random } = context;
  for (let tries = 0; tries < 4; tries++) {
    const group = ifItFits(() => random.pick(random.pick(lists))(context));
    if (group !== null) return group;
  }
  return null;
}
