/** A theme is the part of a random scenario that concerns one feature: its settings, first steps and events. */
import type { z } from "zod";
import type { scenarioSchema } from "../scenario/grammar.ts";
import type { EventGenerator, EventGroup, GeneratorContext } from "./event-group.ts";

type BoltsInput = z.input<typeof scenarioSchema>["bolts"];

export interface ThemePlan {
  /** Settings of all servers, and in `each` of single ones, as in a scenario file. */
  readonly bolts?: Omit<BoltsInput, "count">;
  /** Groups that the scenario has in any case, such as a first publish. Shrinking may remove them. */
  readonly groups?: readonly EventGroup[];
  /** A generator that is listed several times is picked more often. */
  readonly events: readonly EventGenerator[];
}

/** Called once for each scenario, with `nowMs` at the beginning of the faults. Its generators may share state. */
export type Theme = (context: GeneratorContext) => ThemePlan;
