/** What a bolt keeps about its ephemeral machines. It is in memory only, so all times count anew after a start. */
import type { EnvoyId } from "../../../../kernel/id.ts";
import type { Micros } from "../../../../kernel/time.ts";

/** One for each ephemeral record that is no tombstone. */
export interface EphemeralMachine {
  /** The pattern of its token. */
  readonly pattern: string;
  readonly changedAt: Micros;
  /** For one that was moved while it was offline, when it was last heard before. */
  silentSince: number | null;
  /** Whether it has checked in here since it was handed over. Then it lives, and may be unable to reach its target. */
  hasAsked: boolean;
  /** Whether it has gone offline without signing off, and was counted among the `losses`. */
  hasVanished: boolean;
  /** Whether the presence on disk says that it has signed off. */
  isSignOffStored: boolean;
}

/** The machines of one token that have vanished and not come back; see vanished.ts. */
export interface Losses {
  /** When each was found to be offline. */
  readonly recent: Map<EnvoyId, Micros>;
  alarm: { readonly envoys: Set<EnvoyId>; readonly of: number; readonly since: Micros } | null;
}

export interface EphemeralState {
  readonly machines: Map<EnvoyId, EphemeralMachine>;
  /** Those that a ban names. None of them is served. */
  readonly banned: Set<EnvoyId>;
  /** Those that were offline at the last sweep, the longest silent first. */
  offline: Set<EnvoyId>;
  /** Until when a seat that was freed for a peer is not given to a newcomer here. */
  lendsUntil: number;
  /** Those whose deletion is on its way to the disk. */
  readonly deleting: Set<EnvoyId>;
  /** By the pattern of a token. */
  readonly losses: Map<string, Losses>;
  /** The number of served machines that have signed off, and that the last sweep had to keep. */
  signedOff: number;
  /** When a bolt was last declared dead, or has come back from that, and the keys of the dead ones since. */
  takeoverAt: number;
  fenced: string;
  /** Null while there is nothing to look after. */
  sweepAt: Micros | null;
}

export function noEphemerals(): EphemeralState {
  return {
    machines: new Map(),
    banned: new Set(),
    offline: new Set(),
    lendsUntil: 0,
    deleting: new Set(),
    losses: new Map(),
    signedOff: 0,
    takeoverAt: 0,
    fenced: "",
    sweepAt: null,
  };
}
