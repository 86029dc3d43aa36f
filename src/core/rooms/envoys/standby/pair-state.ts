/** What the envoys room knows as one bolt of a pair, and its report of that. None of it is on disk. */
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import type { Micros } from "../../../kernel/time.ts";
import {
  noPeers,
  type HostnameConflict,
  type PairReport,
  type PartnerReport,
  type PrimaryReport,
} from "../../../protocol/pair.ts";
import { boltNamed, nameIn } from "../../../roster/names.ts";
import { pairingOf } from "../../../roster/pairs.ts";
import { hasDeparted } from "../../../roster/view.ts";
import { accepts } from "../../accepted-bolts.ts";
import type { CallId, World } from "../../context.ts";
import { lagMs } from "../../../protocol/copy.ts";
import type { AgentRequest, CheckIn } from "../../../fleet-model/agent.ts";
import type { FleetKey } from "../../../fleet-model/fleet-row.ts";
import type { PeerRequest } from "../../../protocol/peer.ts";

export interface PairState {
  /** The standby that the fallback list names. */
  listed: BoltId | null;
  /** Served envoys that hold such a list, and those still to be asked to fetch it, the last one next. */
  readonly informed: Set<EnvoyId>;
  toInform: EnvoyId[];
  /** By primary, its agents that have asked here since it was last linked. */
  readonly asking: Map<BoltId, Set<EnvoyId>>;
  readonly walks: Map<BoltId, CopyWalk>;
  conflicts: readonly HostnameConflict[];
  /** Null while this bolt is in no pair. */
  dueAt: Micros | null;
}

/** A walk through the copy of one primary; see copy-walk.ts. */
export interface CopyWalk {
  /** Where the next page begins; null at the end. */
  next: string | null;
  isLoading: boolean;
  /** Of the copy, and whether its primary was fenced or out, when the walk began. */
  position: number;
  readonly isOfLost: boolean;
  readonly againAt: Micros;
  /** Uses by token: so far, and by the last walk that has ended. */
  readonly counting: Map<string, number>;
  uses: ReadonlyMap<string, number> | null;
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

/** What waits for the copies. */
export type CopyContinuation =
  CopiedCheckIn | CopiedEnrollment | { readonly type: "copy-page"; readonly primary: BoltId };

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

/** Null unless server.yaml names a standby or a primary. */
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
    const copy = kept && { ...kept, ageMs: kept.whole && Math.max(0, world.wallMs - kept.whole.upToMs) };
    return { ...one, asking: one.bolt === null ? 0 : (asking.get(one.bolt)?.size ?? 0), copy };
  });
  const sending = world.copy?.sending ?? null;
  return {
    standby: standby === null ? null : partner(standby, ofStandby),
    sending: sending && { ...sending, lagMs: lagMs(sending, world.wallMs) },
    primaries,
    sync,
    informed: informed.size,
    conflicts,
  };
}
