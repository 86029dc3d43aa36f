/** What bolts and operators are told of ephemeral machines that have failed and are forgotten. */
import type { FleetKey } from "../fleet-model/fleet-row.ts";
import { compareText } from "../kernel/collections.ts";
import { tokenPatternOf } from "../pattern/ephemeral.ts";

/** A bolt remembers so many `machines` of each of so many `groups`. They fit one message beside its refusals. */
export const failedGroupLimits = { groups: 8, machines: 50, resourceCharacters: 120 } as const;

export interface FailedMachine extends FleetKey {
  /** Of its last run. */
  readonly number: number;
  /** The newest failure in that run; null if the run has failed as a whole. */
  readonly resource: string | null;
  readonly forgottenMs: number;
}

/** The machines of one token. */
export interface FailedGroup {
  readonly machines: number;
  readonly last: FailedMachine;
}

/** Viewers read a status, and must not see resources (AC-2). */
export interface FailedGroupBrief {
  readonly machines: number;
  readonly last: Omit<FailedMachine, "resource">;
}

export function patternOf({ hostname }: { readonly hostname: string }): string {
  return tokenPatternOf(hostname) ?? hostname;
}

/** Adds up the parts of each token. The token that has lost a machine last comes first. */
export function mergeFailedGroups(parts: readonly FailedGroup[]): FailedGroup[] {
  const merged = new Map<string, FailedGroup>();
  const newestFirst = parts.toSorted(
    ({ last: a }, { last: b }) => b.forgottenMs - a.forgottenMs || compareText(a.envoy, b.envoy),
  );
  for (const { machines, last } of newestFirst) {
    const before = merged.get(patternOf(last));
    merged.set(patternOf(last), { machines: machines + (before?.machines ?? 0), last: before?.last ?? last });
  }
  return [...merged.values()];
}
