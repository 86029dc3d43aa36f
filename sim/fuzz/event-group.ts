/**
 * The types that the generators of random scenarios share. An event is a step or a fault. A group holds events that
 * make sense only together, such as a lost disk and the admission that repairs it; shrinking removes whole groups.
 */
import type { z } from "zod";
import { durationText } from "../../src/adapters/yaml/units.ts";
import { ofMs } from "../../src/core/kernel/time.ts";
import type { eventSchema, WithoutMoment } from "../scenario/grammar.ts";
import type { Actors } from "./actors.ts";
import type { ScenarioRandom } from "./scenario-random.ts";
import type { WorldPlan } from "./world-plan.ts";

/** A step or fault as it is written in a scenario file, without its `at`. */
export type EventInput = WithoutMoment<z.input<typeof eventSchema>>;

export interface TimedEvent {
  readonly atMs: number;
  readonly event: EventInput;
}
export type EventGroup = readonly TimedEvent[];

export const at = (atMs: number, event: EventInput): TimedEvent => ({ atMs, event });

/** The input of a generator: the actors, the moment of its first event, and the end of all faults. */
export interface GeneratorContext {
  readonly random: ScenarioRandom;
  readonly actors: Actors;
  /** The shape, size and intervals that the seed has drawn. */
  readonly world: WorldPlan;
  readonly nowMs: number;
  /** The end of all faults; the operators' repairs come after it. */
  readonly faultsEndMs: number;
}

/** Makes a group of events; null when there is no suitable actor. */
export type EventGenerator = (context: GeneratorContext) => EventGroup | null;

/** Formats a time as it is written in a scenario file. */
export function momentText(atMs: number): string {
  return durationText(ofMs(atMs));
}

/** A moment between `leastMs` and `mostMs` later, but not after the end of all faults. */
export function momentAfter({ random, nowMs, faultsEndMs }: GeneratorContext, leastMs: number, mostMs: number): number {
  return Math.min(nowMs + random.between(leastMs, mostMs), faultsEndMs);
}

/** Marks the last row of a bolt, for a cut. A bolt without rows gets no mark, so it mostly writes one first. */
export function marked({ random }: GeneratorContext, bolt: string, as: string, atMs: number): TimedEvent[] {
  const pin = { do: "pin", on: bolt, hostname: `before${atMs}.example.org`, to: bolt } as const;
  return [...(random.percent(80) ? [{ atMs: atMs - 300, event: pin }] : []), { atMs, event: { do: "mark", bolt, as } }];
}
