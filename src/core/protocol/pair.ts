/** A bolt and its standby: their settings, what operators ask about them, and the answers. */
import type { BoltId, EnvoyId, RowId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { KeptStatus, SendingStatus } from "./copy.ts";

/** The section `peers` of server.yaml. Bolts are given by their whole name or key. */
export interface PeerSettings {
  readonly standby: string | null;
  readonly standbyOf: readonly string[];
  /** `one`: a write is acknowledged once the standby has it too. */
  readonly sync: "none" | "one";
  /** How many bytes of the replication log are kept for a standby that is away. */
  readonly journalBytes: number;
}

export const noPeers: PeerSettings = { standby: null, standbyOf: [], sync: "none", journalBytes: 64 * 1024 * 1024 };

/** A bolt that server.yaml names under `peers`. */
export interface PartnerReport {
  readonly name: string;
  /** Null while no bolt has that name. */
  readonly bolt: BoltId | null;
  /**
   * `one-sided`: that bolt does not name this one in return. `not-accepted`: `policy.accept` excludes it. `gone`: it
   * has left or was removed.
   */
  readonly state: "paired" | "unknown" | "one-sided" | "not-accepted" | "gone";
}

export interface PrimaryReport extends PartnerReport {
  /** The number of its agents that have contacted this standby since the primary was last connected. */
  readonly asking: number;
  /** The copy of its database. `ageMs` is the time since the copy was last known to be up to date. */
  readonly copy: (Omit<KeptStatus, "upToAt"> & { readonly ageMs: number | null }) | null;
}

/** Two envoys with one hostname: one here, one at the other bolt of a pair (SB-17). */
export interface HostnameConflict {
  readonly hostname: Hostname;
  readonly here: EnvoyId;
  readonly there: EnvoyId;
}

export interface SendingReport extends Omit<SendingStatus, "behindSince"> {
  /** When the lag began, by the clock as it is set now. */
  readonly behindSinceMs: number | null;
  readonly lagMs: number | null;
}

export interface PairReport {
  readonly standby: PartnerReport | null;
  readonly primaries: readonly PrimaryReport[];
  readonly sending: SendingReport | null;
  readonly sync: PeerSettings["sync"];
  /** The number of envoys served here that are known to have the standby in their fallback list. */
  readonly informed: number;
  readonly conflicts: readonly HostnameConflict[];
}

/** Makes a standby take over from its primary. `bolt` may be null if there is only one primary. */
export interface Promote {
  readonly type: "promote";
  readonly bolt: string | null;
  readonly withoutCopy: boolean;
  readonly dryRun: boolean;
}

/** `row`: the TAKEOVER; null for a dry run without one. */
export interface Promoted {
  readonly type: "promoted";
  readonly target: BoltId;
  readonly row: RowId | null;
  readonly dryRun: boolean;
}
