/**
 * The state of the membership room, as plain data: the membership change under way (founding, joining, leaving), the
 * log writer, admissions under way, and bounded records of callers. None of it survives a restart; whatever must is
 * stored in rows.
 *
 * The log writer writes this bolt's log one order at a time, for each row names the one before it: two orders under way
 * at once would fork the log (AD-4). An order is checked when its turn comes, not when it is queued.
 *
 *   idle --order--> writing --stored or failed--> next order, or idle
 */
import type { RateLimits } from "../../../kernel/rate-limit.ts";
import type { BoltId, RowId } from "../../../kernel/id.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import type { Micros } from "../../../kernel/time.ts";
import type { PartWindow } from "../../../kernel/transfer.ts";
import type { Secret } from "../../../kernel/verified.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import type { Bundle, LiveSettings } from "../../../protocol/membership.ts";
import type { JoinProof, PeerReply } from "../../../protocol/peer.ts";
import type { Phase, Silence } from "../../../protocol/status.ts";
import type { SignedRow } from "../../../roster/row.ts";
import type { SignedProfile } from "../../../roster/profile.ts";
import type { CallId, World } from "../../context.ts";
import type { RecoveryReplacement } from "../../../protocol/recovery.ts";
import type { Promote } from "../../../protocol/pair.ts";
import type { DiskState } from "../../../protocol/disk.ts";
import type { ClaimedNames } from "../../../roster/rest.ts";
import type { Append } from "../events.ts";
import type { SpannerContext } from "../world.ts";

/** Bounds of the state; beyond them the answer is BUSY, or the oldest entry is forgotten. */
export const membershipLimits = {
  rowQueue: 256,
  redemptionsPerInvite: 64,
  redemptions: 1_024,
  relays: 256,
  uncertain: 1_024,
  sources: 4_096,
  openInvites: 1_024,
  joinUrls: 16,
} as const;

/** The caller that waits for a removal or return: an operator here, or another bolt for its operator. */
export interface Requester {
  readonly type: "admin" | "peer";
  readonly call: CallId;
}

/** A join proof that waits for its answer. */
export interface Redemption {
  readonly call: CallId;
  /** "join" if the joiner asked here itself, "redeem" if another bolt relayed its proof. */
  readonly via: "join" | "redeem";
  /** The network source of an anonymous client, whose attempt is refunded on success; null for a bolt. */
  readonly source: string | null;
  readonly proof: JoinProof;
  readonly page: number;
  readonly timeout: Micros;
}

/** The state of an invite between unspent and spent; see redeem.ts. */
export type PendingAdmission =
  | { readonly phase: "writing"; readonly key: BoltId; readonly proof: JoinProof; readonly redemptions: Redemption[] }
  | { readonly phase: "uncertain"; readonly key: BoltId };

/** An order for a row, to be written as soon as the one before it is on disk. */
export type LogOrder =
  | {
      readonly type: "genesis";
      readonly call: CallId;
      readonly recoveryKey: BoltId;
      readonly recoverySeed: Secret | null;
    }
  /** The GENESIS of a standalone server. */
  | { readonly type: "standalone" }
  | {
      readonly type: "mint";
      readonly call: CallId;
      readonly ttlMs: number;
      readonly bound: InviteBound | null;
      readonly tokenKey: BoltId;
      readonly tokenSeed: Secret;
    }
  /** `call` is null for an invite that was made in the future. */
  | { readonly type: "revoke"; readonly call: CallId | null; readonly mint: RowId }
  /** `asked` lists the other members, which have all confirmed that they support a new recovery key. */
  | {
      readonly type: "recovery";
      readonly call: CallId;
      readonly request: RecoveryReplacement;
      readonly asked: readonly BoltId[];
    }
  | { readonly type: "admit"; readonly mint: RowId }
  /** `call` and `settings` are null for the claim at a start. */
  | {
      readonly type: "claim";
      readonly call: CallId | null;
      readonly wanted: ClaimedNames;
      readonly settings: LiveSettings | null;
    }
  | Append
  | { readonly type: "takeover"; readonly call: CallId; readonly target: BoltId }
  | { readonly type: "promote"; readonly call: CallId; readonly target: BoltId }
  | { readonly type: "standby" }
  | { readonly type: "stand-ins" }
  | { readonly type: "vouch" }
  | { readonly type: "return"; readonly requester: Requester }
  | { readonly type: "pin"; readonly call: CallId; readonly hostname: Hostname; readonly bolt: BoltId | null }
  /** `keepers` names the bolts that have taken this one's journal. */
  | {
      readonly type: "leave";
      readonly call: CallId;
      readonly successor: Successor | null;
      readonly keepers: readonly string[];
    }
  | {
      readonly type: "remove";
      readonly requester: Requester;
      readonly target: BoltId;
      /** Null means all heads that are held when the row is written. */
      readonly cut: readonly RowId[] | null;
      readonly notAsked: readonly string[];
      readonly recovery: Recovery | null;
    };

export interface InviteBound {
  readonly key: BoltId;
  readonly name: string;
  readonly patterns: readonly string[];
}
export interface Successor {
  readonly key: BoltId;
  readonly consent: Uint8Array;
}
export interface Recovery {
  readonly publicKey: BoltId;
  /** Null if the operator signs the row elsewhere. */
  readonly seed: Secret | null;
}

/** The membership change under way; see found.ts, join.ts and leave.ts. */
export type MembershipChange =
  | { readonly phase: "idle" }
  | { readonly phase: "founding"; readonly call: CallId }
  | PendingJoin
  | { readonly phase: "taking"; readonly call: CallId; readonly attempt: number; readonly bundle: Bundle }
  | { readonly phase: "leaving"; readonly call: CallId };

/** A join on its way through the URLs, and through the pages of the current one. */
export interface PendingJoin {
  readonly phase: "asking";
  readonly call: CallId;
  readonly attempt: number;
  readonly bundle: Bundle;
  readonly tokenSeed: Secret;
  readonly urls: readonly string[];
  readonly linkLocal: boolean;
  /** Index of the current URL. */
  readonly urlIndex: number;
  /** The ADMIT and the number of pages that the first page announced; null until that page has come. */
  readonly announced: { readonly admit: RowId; readonly pages: number } | null;
  /** The pages that have come from the current URL, by number, and how many were asked for. */
  readonly received: Map<number, readonly SignedRow[]>;
  readonly asked: number;
  readonly window: PartWindow;
  /** The most telling failure so far. */
  readonly worst: JoinFailure | null;
  /** What the invite has brought. It is taken if the return that follows fails. */
  readonly proven?: ProvenAdmission;
}

/** Verified rows that make this server a member. */
export interface ProvenAdmission {
  readonly bundle: Bundle;
  readonly rows: readonly SignedRow[];
  readonly admit: RowId;
  readonly sponsor: BoltId;
}

/** The failure of one URL. If all fail, the one with the highest `weight` is reported. */
export interface JoinFailure {
  readonly weight: number;
  readonly refusal: Refusal;
}

/** The check whether a bolt is dead: calls to it and to others. */
export interface LivenessProbe {
  readonly type: "probe";
  readonly target: BoltId;
  readonly dryRun: boolean;
}

export type PromotionProbe = Promote & { readonly target: BoltId };

/** A removal that still gathers the target's rows from other members. */
export interface Removal {
  readonly type: "heads";
  readonly requester: Requester;
  readonly target: BoltId;
  readonly recovery: Recovery | null;
}

/** An order that another bolt carried out for an operator here; see declare-dead.ts. */
export interface RemoteOrder {
  readonly call: CallId;
  readonly order:
    | { readonly type: "remove"; readonly target: BoltId; readonly notAsked: readonly string[] }
    | { readonly type: "return" };
  readonly by: BoltId;
  /** The row that the other bolt wrote. */
  readonly row: RowId;
  /** Requests for that row so far. */
  readonly rounds: number;
}

export interface MembershipState {
  /** The standing by the roster, as last read. */
  standing: { readonly phase: Phase; readonly why: string };
  change: MembershipChange;
  /** Numbers the joins of this server, so that a late reply to an earlier one is ignored. */
  attempt: number;
  readonly logWriter: { writing: LogOrder | null; queue: LogOrder[] };
  readonly admissions: Map<RowId, PendingAdmission>;
  /** The number of redemptions in `admissions`, and of those relayed to another minter. */
  waitingRedemptions: number;
  relays: number;
  /** `mint:key` pairs that may have been redeemed although no answer came; oldest first. */
  readonly uncertain: Set<string>;
  /** The rate limit on join requests, by network source. */
  readonly attempts: RateLimits;
  /** The rate limit on statements of this bolt's operators (answers.ts). */
  readonly statements: RateLimits;
  isWritingProfile: boolean;
  /** When this bolt vouches for a row, unless another one does so first (vouching.ts). */
  vouchAt: Micros | null;
  readonly copyReadings: Map<BoltId, CopyReading>;
}

/** The last reading of the rows and profiles in the copy of a primary; see copied-rows.ts. */
export interface CopyReading {
  /** The position of the copy when the reading began. */
  readonly position: number;
  rows: SignedRow[];
  profiles: SignedProfile[];
  isDone: boolean;
  /** A page could not be read, or a row was not accepted. */
  hasGaps: boolean;
}

/** The state before a start. */
export function emptyMembership(): MembershipState {
  return {
    standing: { phase: "unadmitted", why: "This server has neither founded nor joined a spanner." },
    change: { phase: "idle" },
    attempt: 0,
    logWriter: { writing: null, queue: [] },
    admissions: new Map(),
    waitingRedemptions: 0,
    relays: 0,
    uncertain: new Set(),
    attempts: new Map(),
    statements: new Map(),
    isWritingProfile: false,
    vouchAt: null,
    copyReadings: new Map(),
  };
}

/** The continuations of this room, by operation. */
export interface MembershipContinuations {
  readonly load: { readonly type: "copied-rows"; readonly primary: BoltId; readonly table: "rows" | "profiles" };
  readonly store:
    | { readonly type: "copied-rows"; readonly primary: BoltId }
    | { readonly type: "row" }
    | { readonly type: "profile" }
    | { readonly type: "signed-removal"; readonly call: CallId; readonly row: SignedRow }
    | { readonly type: "consent"; readonly call: CallId }
    | { readonly type: "relayed"; readonly redemption: Redemption; readonly reply: PeerReply }
    | { readonly type: "joined"; readonly attempt: number; readonly admit: RowId; readonly sponsor: BoltId }
    | { readonly type: "heads-taken"; readonly call: CallId; readonly bolt: BoltId; readonly rounds: number }
    | { readonly type: "remote-row"; readonly remote: RemoteOrder };
  readonly draw:
    | { readonly type: "recovery-key"; readonly call: CallId }
    | { readonly type: "token-key"; readonly call: CallId; readonly ttlMs: number; readonly bound: InviteBound | null };
  readonly call:
    | { readonly type: "relay"; readonly redemption: Redemption; readonly minter: BoltId }
    | { readonly type: "join-page"; readonly attempt: number; readonly page: number; readonly askedMs: number }
    | { readonly type: "return"; readonly call: CallId; readonly bolt: BoltId; readonly dryRun: boolean }
    | { readonly type: "remote-row"; readonly remote: RemoteOrder }
    | {
        readonly type: "elder";
        readonly call: CallId;
        readonly target: BoltId;
        readonly cut: readonly RowId[] | null;
        readonly elder: BoltId;
        /** Elders to try next, oldest first. */
        readonly others: readonly BoltId[];
      };
  readonly gather: LivenessProbe | PromotionProbe | Removal | RecoveryReplacement;
}
export type MembershipContinuation = MembershipContinuations[keyof MembershipContinuations];

export type MembershipContext = SpannerContext<MembershipContinuations>;

/** The part of gossip that this room may read. */
export interface Neighbors {
  /** Whether any beacon of the bolt ever came. */
  hasHeard(bolt: BoltId): boolean;
  /** The highest incarnation in a beacon of the bolt; null when none came. */
  incarnationOf(bolt: BoltId): number | null;
  /** How long this process has heard nothing of the bolt; null for a key that is not a member. */
  silenceOf(bolt: BoltId, world: World): Silence | null;
  /** What the bolt has said of its disk on the open stream. */
  diskOf(bolt: BoltId): { readonly disk?: readonly DiskState[]; readonly isDiskFailed?: true };
}

/** The state and the neighbors, as the files of this room share them. */
export interface MembershipRoom {
  readonly state: MembershipState;
  readonly neighbors: Neighbors;
}

/** Queues an order; false when the queue is full. */
export function queueRow(state: MembershipState, order: LogOrder): boolean {
  if (state.logWriter.queue.length >= membershipLimits.rowQueue) return false;
  state.logWriter.queue.push(order);
  return true;
}

/** Starts the next order and returns it; undefined if one is under way already or none waits. */
export function startNextRow(state: MembershipState): LogOrder | undefined {
  if (state.logWriter.writing !== null) return undefined;
  const order = state.logWriter.queue.shift();
  if (order !== undefined) state.logWriter.writing = order;
  return order;
}

/** Ends the order under way and returns it. */
export function finishRow(state: MembershipState): LogOrder | null {
  const order = state.logWriter.writing;
  state.logWriter.writing = null;
  return order;
}
