/**
 * How old another bolt may be. Bolts run beside the last release, and one that is too old gets one refusal, whether it
 * is a member, a standby or a joiner. Agents have no such floor (docs/contributing/releases.md).
 */
import type { Refusal } from "./refusal.ts";

/** The release that this one runs beside. The simulator and the tests build it from its commit. */
export const lastRelease = "0.7.0";
export const lastReleaseCommit = "b28d9f2";

/**
 * The version that a bolt states in its hello and in its request to join. Each release raises it by one, so that the
 * next can refuse all before it. Up to 0.6.0 a hello has 1, and a request to join has 0.
 */
export const protocolVersion = 3;

export function isProtocolTooOld(version: number): boolean {
  return version < protocolVersion - 1;
}

/** It reads the same at both ends. */
export const boltTooOld = {
  code: "BOLT_TOO_OLD",
  message: `A bolt before ${lastRelease} cannot work with one after it.`,
  next: `upgrade the spanner through ${lastRelease}, or upgrade all bolts at once; the data stays as it is`,
} as const satisfies Refusal;
