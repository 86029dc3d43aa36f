/**
 * What bolts tell each other of the ephemeral machines in a rollout. Those of one token are a "role", which is named by
 * the token's pattern without its tag, so that a renewed token continues it.
 */
import type { RowId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";

export const rolesReportLimits = { roles: 32, substitutes: 8, pausedFor: 3 } as const;

/** The machines of a role that were given the candidate. */
export interface RoleCounts {
  /** Those that have been healthy on it, be they gone since, and those that run it well and have yet to be. */
  readonly baked: number;
  readonly baking: number;
  /** Those whose loss is excused, and those of them that did not sign off. A sign-off after the bake is no loss. */
  readonly lost: number;
  readonly vanished: number;
  /** Those that got it at their first boot and are not lost, and those that it has set up and that have baked or still run well. */
  readonly boots: number;
  readonly booted: number;
}

export interface Substitution {
  readonly lost: Hostname;
  readonly substitute: Hostname;
}

/** It travels beside a bolt's signed report, whose encoding is fixed, and is not passed on. */
export interface RolesReport {
  readonly of: RowId;
  /** Those with the most losses first. */
  readonly roles: readonly (RoleCounts & { readonly role: string })[];
  readonly substitutes: readonly Substitution[];
  /** The number of machines that have gone while they had the candidate, excused or not. */
  readonly went: number;
  /** The number of those for which all bolts have to pause, and the first of them. */
  readonly pausing: number;
  readonly pausedFor: readonly Hostname[];
}

/** What the status of a rollout says of all bolts. Each field is left out while it is empty. */
export interface RolesOutcome {
  readonly substitutes?: readonly Substitution[];
  readonly went?: number;
  /** The first roles in which the version has set up no new machine. */
  readonly withoutFirstBoot?: readonly string[];
}
