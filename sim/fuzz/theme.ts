/** A theme is the part of a random scenario that concerns one feature: its settings, first steps and events. */
import type { EventGenerator, EventGroup, EventInput, GeneratorContext } from "./event-group.ts";
import type { ScenarioRandom } from "./scenario-random.ts";
import type { BoltSettings, RunSettings } from "./world-plan.ts";

export interface ThemePlan {
  /** They replace the settings that the seed has drawn. */
  readonly bolts?: BoltSettings;
  /** Settings that have to fit the events, once all are drawn, and the check-in interval, which any theme may set. */
  readonly boltsFor?: (groups: readonly EventGroup[], checkinMs: number) => BoltSettings;
  readonly run?: RunSettings;
  /** Groups that the scenario has in any case, such as a first publish. Shrinking may remove them. */
  readonly groups?: readonly EventGroup[];
  /** A generator that is listed several times is picked more often. */
  readonly events: readonly EventGenerator[];
  /** Sees each group that is drawn from the events of any theme, and may turn it towards its own feature. */
  readonly vary?: (group: EventGroup) => EventGroup;
  /**
   * Stories of many steps, which seldom get through faults. The first theme of the topic that has any tells them,
   * in some seeds, after all other events. They are drawn last, so a new one changes no other event of any seed.
   */
  readonly epilogues?: readonly EventGenerator[];
  /** How many of them are told in a row; one unless given. Each story should come up often in a thousand seeds. */
  readonly epilogueCount?: number;
  /**
   * A story about the state in which a run ends, so nothing but the last repairs follows it. Only the first theme of a
   * topic tells it, in some seeds. It is drawn after the epilogues, and leaves all other seeds as they are.
   */
  readonly ending?: EventGenerator;
  /** A step that every seed has after all other events, and before the last repairs. */
  readonly lastStep?: EventInput;
}

/** Called once for each scenario, with `nowMs` at the beginning of the faults. Its generators may share state. */
export type Theme = (context: GeneratorContext) => ThemePlan;

/** All that is needed to draw what goes on in the background, on a quiet day as well as among faults. */
export interface Period {
  readonly random: ScenarioRandom;
  /** The servers that have machines of their own. */
  readonly bolts: string[];
  readonly beginMs: number;
  readonly endMs: number;
}

export function periodOf({ random, world, nowMs, faultsEndMs }: GeneratorContext): Period {
  const bolts = Array.from({ length: world.isStandalone ? 1 : world.members }, (_, index) => `b${index + 1}`);
  return { random, bolts, beginMs: nowMs, endMs: faultsEndMs };
}
