/** The tiers of the fault model (docs/reference/promises.md): how many disasters a random scenario may hold. */
import { traitsOf } from "../scenario/fault-forms.ts";
import type { ScenarioEvent } from "../scenario/grammar.ts";
import type { EventGroup, EventInput } from "./event-group.ts";
import type { ScenarioRandom } from "./scenario-random.ts";

export type Tier = "ordinary" | "disaster" | "pile-up" | "mixed";

function isDisaster(event: EventInput | ScenarioEvent): boolean {
  if ("fault" in event) return traitsOf(event.fault).isDisaster === true;
  return event.do === "restore" || event.do === "lose-files" || event.do === "tamper-journal";
}

export function disastersIn(group: EventGroup): number {
  return disastersAmong(group.map(({ event }) => event));
}

/** A cut is the answer to a theft, and so stands for one. Two bolts that remove each other are a pile-up. */
export function disastersAmong(events: readonly (EventInput | ScenarioEvent)[]): number {
  const removals = events.filter((event) => "do" in event && (event.do === "remove" || event.do === "remove-signed"));
  const isMutual = removals.some(
    (one) => one.on !== one.bolt && removals.some(({ on, bolt }) => on === one.bolt && bolt === one.on),
  );
  const hasCut = removals.some(({ cut }) => cut !== undefined);
  return Math.max(events.filter(isDisaster).length, isMutual ? 2 : Number(hasCut));
}

/**
 * The groups that have to go so that at most one disaster is left, which happens in `percent` of the scenarios that
 * have drawn any. A long story is rarer than a single fault, and so is kept more often.
 */
export function surplusDisasters(
  groups: readonly EventGroup[],
  percent: number,
  random: ScenarioRandom,
): Set<EventGroup> {
  const lots = groups.flatMap((group) => (disastersIn(group) === 1 ? group.map(() => group) : []));
  const kept = random.percent(percent) ? random.pickAny(lots) : undefined;
  return new Set(groups.filter((group) => group !== kept && disastersIn(group) > 0));
}

/** What stays of a surplus group: the ordinary steps that bring tokens, machines and resources, which others name. */
export function remainsOf(group: EventGroup): EventGroup {
  const clones = group.flatMap(({ event }) => ("fault" in event && "as" in event ? event.as : []));
  const namesClone = (event: EventInput): boolean => clones.some((name) => Object.values(event).flat().includes(name));
  return group.filter(
    ({ event }) => "do" in event && /^(?:make-token|enroll|rename|publish)/u.test(event.do) && !namesClone(event),
  );
}
