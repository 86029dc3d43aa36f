/** Freezes and holds at a check-in. */
import type { LivePolicy } from "../policy/live.ts";
import type { Pause } from "../roster/pause-rows.ts";

/** An agent has one pause of each kind at most. */
export const agentPausesMax = 3;
/** Agents of a lower level know no holds. */
export const holdLevel = 5;

/** What a bolt says to an agent of a machine that is frozen or held, or was held. */
export interface ToldPauses {
  /** The freeze and the ordered hold that end last. */
  readonly pauses: readonly Pause[];
  /** The ids of the agent's holds that an operator has ended. */
  readonly released: readonly string[];
}

/** What freezes and holds mean for one check-in. */
export interface Paused {
  readonly told: ToldPauses;
  /** Whether the machine keeps what it has. */
  readonly keeps: boolean;
  /** The frozen version, if it may get that all the same, since it has no policy. */
  readonly but: LivePolicy | null;
}

/** The version if the machine may be given it, and else null. */
export function unlessPaused(policy: LivePolicy | null, paused: Paused | null): LivePolicy | null {
  return paused?.keeps !== true || policy === paused.but ? policy : null;
}
