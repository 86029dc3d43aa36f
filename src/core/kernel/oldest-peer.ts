/**
 * How old another bolt may be. Bolts run beside the last release, and one that is too old gets one refusal, whether it
 * is a member, a standby or a joiner. Agents have no such floor (docs/contributing/releases.md).
 */
import type { Refusal } from "./refusal.ts";

/** The release that this one runs beside. */
export const lastRelease = "0.6.0";

/** A bolt of 0.5.0 still gets a link, because its hello is that of 0.6.0. */
export const oldestLinked = "0.5.0";

/**
 * The version that a bolt states in its hello and in its request to join. Each release raises it by one, so that the
 * next can refuse all before it. Up to 0.6.0 a hello has 1, and a request to join has none.
 */
export const protocolVersion = 2;

/** The lowest level of a joiner. It tells only those before 0.3.0, so one of 0.3.0 or 0.4.0 is refused at its hello. */
export const joinLevelMin = 6;

/** It reads the same at both ends. */
export const boltTooOld = {
  code: "BOLT_TOO_OLD",
  message: `A bolt before ${oldestLinked} cannot work with one after ${lastRelease}.`,
  next: `upgrade the spanner through ${lastRelease}, or upgrade all bolts at once; the data stays as it is`,
} as const satisfies Refusal;
