/** A server's standby and primaries as they leave the process, in its status. */
import type { RefusalCode } from "../../core/kernel/refusal.ts";

export type PairJson = {
  readonly standby: PartnerJson | null;
  /** How the copy at the standby stands; null without a standby. */
  readonly sending: SendingJson | null;
  readonly primaries: readonly PrimaryJson[];
  readonly sync: "none" | "one";
  /** The envoys served here that are known to have the standby in their fallback list. */
  readonly informed: number;
  /** The first hostnames that two machines have, with their keys: one here, one at the other server. */
  readonly conflicts: readonly { readonly hostname: string; readonly here: string; readonly there: string }[];
};

export type PartnerJson = {
  readonly name: string;
  /** Null while no server has that name. */
  readonly bolt: string | null;
  readonly state: "paired" | "unknown" | "one-sided" | "not-accepted" | "gone";
};

export type PrimaryJson = PartnerJson & {
  /** Its agents that have asked here since it was last linked. */
  readonly asking: number;
  readonly copy: {
    readonly primary: string;
    /** `upToMs`: when it was last known to lack nothing. `sync`: the primary's then. */
    readonly whole: { readonly position: number; readonly upToMs: number; readonly sync: "none" | "one" } | null;
    readonly ageMs: number | null;
    readonly isSeeding: boolean;
    readonly bytes: number;
    readonly problem: CopyProblemJson | null;
  } | null;
};

export type SendingJson = {
  readonly standby: string | null;
  readonly isLinked: boolean;
  readonly state: "unknown" | "seeding" | "following" | "restoring" | "stopped";
  readonly problem: CopyProblemJson | null;
  /** Whether writes wait for the standby, and when a reload ended that. */
  readonly isSynchronous: boolean;
  readonly asynchronousSinceMs: number | null;
  /** The number of the newest commit here, and of the newest in the copy; null: not known, or no copy. */
  readonly position: number;
  readonly acknowledged: number | null;
  readonly behindSinceMs: number | null;
  /** The age of the oldest write that the standby has not acknowledged; null when that is unknown. */
  readonly lagMs: number | null;
  readonly waitingWrites: number;
  /** Since when new writes are refused. */
  readonly stalledSinceMs: number | null;
};

type CopyProblemJson = {
  readonly code: RefusalCode;
  readonly message: string;
  readonly value?: string;
  readonly next?: string;
  readonly retryAfterS?: number;
};
