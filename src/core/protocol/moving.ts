/** Types for machines that one bolt has handed over, and that have yet to check in at the other. */
import type { Software } from "../fleet-model/agent.ts";
import type { PackedFacts } from "../fleet-model/packed-facts.ts";
import type { Placement } from "../fleet-model/placement.ts";
import type { Health, Presence } from "../fleet-model/run.ts";
import type { BoltId, EnvoyId } from "../kernel/id.ts";

/** When a bolt last heard an envoy that no bolt serves now, and whether it had it as offline when it let it go. */
export type LastHeard = Pick<Presence, "seenMs" | "isOffline" | "hasSignedOff">;

/** All that the source knew of a machine when it let it go. */
export interface LastState {
  readonly health: Health;
  readonly heard?: LastHeard | undefined;
  readonly agent?: Software | undefined;
  readonly facts?: PackedFacts | undefined;
  readonly isPushed?: true | undefined;
  /** When it was let go, by the source's clock; 0 if that is not known. */
  readonly sinceMs: number;
}

/** An envoy that was handed over and has not arrived. `last` comes along until the target lists it. */
export interface HandedOverEnvoy {
  readonly envoy: EnvoyId;
  readonly to: Placement;
  readonly last?: LastState | undefined;
}

/** A move in an answer to an operator; the envoy is listed at its target. */
export interface MovingReport {
  readonly from: BoltId;
  readonly fromName: string;
  readonly sinceMs: number | null;
  readonly isOverdue?: true;
}
