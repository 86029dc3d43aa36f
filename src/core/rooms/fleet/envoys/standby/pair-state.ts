/** What the envoys room knows as one bolt of a pair, and its report of that. None of it is on disk. */
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import { between, toMs, type Micros } from "../../../../kernel/time.ts";
import {
  noPeers,
  type HostnameConflict,
  type PairReport,
  type PartnerReport,
  type PrimaryReport,
} from "../../../../protocol/pair.ts";
import { boltNamed, nameIn } from "../../../../roster/names.ts";
import { pairingOf } from "../../../../roster/pairs.ts";
import { hasDeparted } from "../../../../roster/view.ts";
import { accepts } from "../../../accepted-bolts.ts";
import type { CallId, World } from "../../../context.ts";
import { lagMs, type KeptStatus, type SendingStatus } from "../../../../protocol/copy.ts";
import type { AgentRequest, CheckIn } from "../../../../fleet-model/agent.ts";
import type { FleetKey } from "../../../../fleet-model/fleet-row.ts";
import type { TokenEnvoys } from "../../../../protocol/enrollment-tokens.ts";
import type { PeerRequest } from "../../../../protocol/peer.ts";

export interface PairState {
  /** The standby that the fallback list names. */
  listed: BoltId | null;
  /** The served envoys whose fallback list names that standby. */
  readonly informed: Set<EnvoyId>;
  /** The envoys still to be asked to fetch that list; the last one is next. */
  toInform: EnvoyId[];
  /** For each primary, the agents of it that have asked here since it was last linked. */
  readonly asking: Map<BoltId, Set<EnvoyId>>;
  readonly walks: Map<BoltId, CopyWalk>;
  /** Hostnames that this bolt and its partner have given to different machines. */
  conflicts: readonly HostnameConflict[];
  /** Null while this bolt is in no pair. */
  dueAt: Micros | null;
}

/** A walk through the copy of one primary; see copy-walk.ts. */
export interface CopyWalk {
  /** Where the next page begins; null at the end. */
  next: string | null;
  isLoading: boolean;
  /** The position of the copy when the walk began. */
  position: number;
  /** Whether the primary was fenced or out of the spanner when the walk began. */
  readonly isOfLost: boolean;
  /** The earliest time for another walk after the copy has changed. */
  readonly againAt: Micros;
  /** The uses of each token that this walk has counted so far. */
  readonly counting: Map<string, CopiedUse[]>;
  /** The uses by the last walk that has ended; null before the first. */
  uses: ReadonlyMap<string, readonly CopiedUse[]> | null;
}

export interface CopiedCheckIn {
  readonly type: "check-in";
  readonly call: CallId;
  readonly envoy: EnvoyId;
  readonly request: CheckIn;
}

export type CopiedEnrollment = { readonly call: CallId; readonly key: FleetKey } & (
  | { readonly type: "enroll"; readonly request: Extract<AgentRequest, { type: "enroll" }> }
  | { readonly type: "peer-enroll"; readonly request: Extract<PeerRequest, { type: "enroll" }>; readonly from: BoltId }
);

export interface CopiedUses {
  readonly type: "copied-uses";
  readonly call: CallId;
  readonly request: TokenEnvoys;
  readonly isForPeer: boolean;
}

/** A request or a walk that waits for a load from the copies. */
export type CopyContinuation =
  | CopiedUses
  | { readonly type: "copied-tokens"; readonly primary: BoltId }
  | CopiedCheckIn
  | CopiedEnrollment
  | { readonly type: "copy-page"; readonly primary: BoltId };

export function unpaired(): PairState {
  return {
    listed: null,
    informed: new Set(),
    toInform: [],
    asking: new Map(),
    conflicts: [],
    walks: new Map(),
    dueAt: null,
  };
}

/**
 * The state of this bolt's pairs for the status; null unless server.yaml names a standby or a primary. A pair is
 * `one-sided` while this bolt names its partner and the roster does not show that both have agreed.
 */
export function pairReport({ informed, asking, conflicts }: PairState, world: World): PairReport | null {
  const { standby, standbyOf, sync } = world.config.peers ?? noPeers;
  if (standby === null && standbyOf.length === 0) return null;
  const view = world.roster.view();
  const agreed = pairingOf(view, world.self);
  const partner = (text: string, stateOf: (bolt: BoltId) => PartnerReport["state"]): PartnerReport => {
    const bolt = boltNamed(text, view);
    if (bolt === undefined || bolt === world.self) return { name: text, bolt: null, state: "unknown" };
    const state = hasDeparted(view, bolt) ? "gone" : stateOf(bolt);
    return { name: nameIn(view, bolt), bolt, state };
  };
  const ofStandby = (bolt: BoltId): PartnerReport["state"] =>
    accepts(world, bolt) ? (bolt === agreed.standby ? "paired" : "one-sided") : "not-accepted";
  const primaries = standbyOf.map((text): PrimaryReport => {
    const one = partner(text, (bolt) => (agreed.primaries.includes(bolt) ? "paired" : "one-sided"));
    const kept = world.copy?.kept.find(({ primary }) => primary === one.bolt) ?? null;
    const copy = kept && keptReport(kept, world);
    return { ...one, asking: one.bolt === null ? 0 : (asking.get(one.bolt)?.size ?? 0), copy };
  });
  const sending = world.copy?.sending ?? null;
  // A reload with `none` ends the wait for the standby even if it is then refused, as for its patterns.
  const isWaitEnded = (sending?.asynchronousSinceMs ?? null) !== null;
  return {
    standby: standby === null ? null : partner(standby, ofStandby),
    sending: sending && sendingReport(sending, world),
    primaries,
    sync: isWaitEnded ? "none" : sync,
    informed: informed.size,
    conflicts,
  };
}

function keptReport({ upToAt, ...kept }: KeptStatus, { now }: World): PrimaryReport["copy"] {
  return { ...kept, ageMs: kept.whole && Math.max(0, Math.round(toMs(between(upToAt, now)))) };
}

function sendingReport(status: SendingStatus, { now, clockMs }: World): PairReport["sending"] {
  const { behindSince, ...sending } = status;
  const lag = lagMs(status, now);
  return { ...sending, behindSinceMs: behindSince === null || lag === null ? null : clockMs - lag, lagMs: lag };
}

/** An `envoys replace` above `fence` gives this use of a token back. */
export interface CopiedUse {
  readonly envoy: EnvoyId;
  readonly fence: number;
}
