/**
 * The interface of a bolt: inputs in, effects out, as plain data, synchronously. Simulator and production drive the
 * same machine through the same driver; nothing else may touch it.
 */
import type { BoltId, EnvoyId } from "../kernel/id.ts";
import type { Deadline, Micros } from "../kernel/time.ts";
import type { Secret } from "../kernel/verified.ts";
import type { Sliced } from "../kernel/slices.ts";
import type { Draft, LoadPage, BoltQuery, SavedState, Signed, StoreFailure, Write } from "../protocol/durable.ts";
import type { AgentCaller, AgentReply, AgentRequest } from "../fleet-model/agent.ts";
import type { JournalOrder } from "../protocol/journal.ts";
import type { SignedRow } from "../roster/row.ts";
import type { AdminAnswer, AdminRequest } from "../protocol/admin.ts";
import type { CopyStatus } from "../protocol/copy.ts";
import type { DiskReport } from "../protocol/disk.ts";
import type { PeerSettings } from "../protocol/pair.ts";
import type { Beacon } from "../protocol/fleet.ts";
import type { PeerReply, PeerRequest, PeerNotification } from "../protocol/peer.ts";
import type { StatusReport } from "../protocol/status.ts";
import type { TinyLimit } from "../protocol/tiny-limits.ts";
import type {
  BoltConfig,
  CallId,
  CallOutcome,
  CallTarget,
  KeyKind,
  JoinOrder,
  Note,
  Tagged,
} from "../rooms/context.ts";
import type { FileOperation, FileOutcome } from "../protocol/files.ts";
import type { SignedReceipt } from "../fleet-model/statement.ts";

/** Identifies one store, draw, load or verification until its outcome arrives. These operations complete in order. */
export type Ticket = number;

/** The first input of a machine. */
export interface Boot {
  /** Seeds every draw the core makes; the host takes it from its own randomness. */
  readonly seed: number;
  /** The identity made at first boot; null for a machine that only reads. */
  readonly key: BoltId | null;
  readonly config: BoltConfig;
  readonly saved: SavedState;
  /** The digests in its file store; none unless given. */
  readonly files?: readonly string[];
  /** The notice that the restore of a backup has left for this start. */
  readonly restored?: string;
  /** Set if the database is the standby's copy, or the host has found its last commits missing. */
  readonly mayLackWrites?: true;
  readonly wallMs: number;
}

/**
 * The caller. Peer bolts are identified by the signed hello of their stream, agents by the key of their certificate.
 */
export type Caller =
  | { readonly type: "bolt"; readonly bolt: BoltId }
  | { readonly type: "anonymous"; readonly source: string }
  | AgentCaller
  /** `order` is what the journal records about the request; a request that only reads has none. */
  | { readonly type: "admin"; readonly user: string; readonly order?: JournalOrder };

export type AnyRequest =
  | { readonly peer: PeerRequest }
  | { readonly agent: AgentRequest }
  | { readonly admin: AdminRequest };

export type Input =
  | { readonly type: "start"; readonly boot: Boot }
  /** The bolt finishes its pending operations within the grace period, and then emits the effect `stopped`. */
  | { readonly type: "stop"; readonly grace: Micros }
  /** `isTrusted`: an operator confirms this time, although the bolt has seen a later one. */
  | { readonly type: "wall"; readonly wallMs: number; readonly isTrusted?: true }
  | { readonly type: "due" }
  | { readonly type: "copy"; readonly status: CopyStatus }
  | { readonly type: "disk"; readonly report: DiskReport }
  | { readonly type: "link"; readonly peer: BoltId; readonly up: boolean; readonly why: string }
  /**
   * `from` is the bolt at the other end of the stream, or null for a datagram. `heldMs` is how long the sender had the
   * message before passing it on.
   */
  | {
      readonly type: "message";
      readonly via: "multicast" | "stream";
      readonly from: BoltId | null;
      readonly heldMs: number;
      readonly message: PeerNotification;
    }
  /** A datagram arrived with our spanner_id but another genesis, which `tag` identifies. */
  | { readonly type: "foreign"; readonly tag: string; readonly from: string }
  /** The stream of an agent that keeps one open has ended. */
  | { readonly type: "vanished"; readonly envoy: EnvoyId }
  /** Agents at these two addresses use one key. */
  | { readonly type: "duplicate"; readonly envoy: EnvoyId; readonly addresses: readonly string[] }
  | {
      readonly type: "request";
      readonly call: CallId;
      readonly from: Caller;
      readonly request: AnyRequest;
      readonly timeout: Micros;
    }
  | { readonly type: "reply"; readonly call: CallId; readonly outcome: CallOutcome }
  | { readonly type: "stored"; readonly ticket: Ticket; readonly signed: readonly Signed[] }
  | { readonly type: "store-failed"; readonly ticket: Ticket; readonly why: StoreFailure }
  | { readonly type: "loaded"; readonly ticket: Ticket; readonly page: LoadPage }
  | { readonly type: "file-done"; readonly ticket: Ticket; readonly outcome: FileOutcome }
  | { readonly type: "verified"; readonly ticket: Ticket; readonly isValid: boolean }
  | { readonly type: "computed"; readonly ticket: Ticket; readonly result: Tagged }
  | { readonly type: "drawn"; readonly ticket: Ticket; readonly publicKey: BoltId; readonly secret: Secret };

export type Effect =
  | { readonly type: "multicast"; readonly message: PeerNotification }
  | { readonly type: "tell"; readonly to: BoltId; readonly message: PeerNotification }
  /** The driver signs the beacon once, and sends it to each peer in `to` and, if `multicast` is set, to the group. */
  | { readonly type: "beacon"; readonly beacon: Beacon; readonly multicast: boolean; readonly to: readonly BoltId[] }
  | {
      readonly type: "call";
      readonly call: CallId;
      readonly to: CallTarget;
      readonly request: PeerRequest | JoinOrder;
      readonly timeout: Micros;
      /** It may be large, and lasts beyond `timeout` while its bytes come. */
      readonly isTransfer?: true;
    }
  /** Asks an agent to check in, or for a dry run. The call ends with the reply `accepted`, or with a failure. */
  | {
      readonly type: "push";
      readonly call: CallId;
      readonly to: EnvoyId;
      readonly timeout: Micros;
      readonly dryRun?: number;
    }
  | {
      readonly type: "respond";
      readonly call: CallId;
      readonly answer: PeerReply | AgentReply | AdminAnswer;
      /**
       * With this the answer waits until the commits before it have ended on this disk, though not for a standby. If they
       * failed, the note is logged first.
       */
      readonly afterCommits?: { readonly ifFailed: Note };
    }
  | {
      readonly type: "store";
      readonly ticket: Ticket;
      readonly writes: readonly Write[];
      readonly drafts: readonly Draft[];
    }
  | { readonly type: "load"; readonly ticket: Ticket; readonly query: BoltQuery }
  | {
      readonly type: "verify";
      readonly ticket: Ticket;
      readonly key: Uint8Array;
      readonly bytes: Uint8Array;
      readonly signature: Uint8Array;
    }
  /** File operations complete independently of the order of other tickets. */
  | { readonly type: "file"; readonly ticket: Ticket; readonly operation: FileOperation }
  /** The only effect that is no plain data. A recording holds its result, and a replay does not do the work. */
  | { readonly type: "compute"; readonly ticket: Ticket; readonly work: Sliced<Tagged> }
  | { readonly type: "draw"; readonly ticket: Ticket; readonly what: KeyKind }
  | { readonly type: "note"; readonly note: Note }
  | { readonly type: "stopped" };

/** A peer to keep one stream with, and its addresses. */
export interface PeerAddress {
  readonly bolt: BoltId;
  readonly grpc: readonly string[];
  readonly tlsPin: string | null;
  readonly caCertificate: Uint8Array;
}

/** What the network layer needs to filter datagrams and to keep streams open. It must not change any of it. */
export interface Keyring {
  readonly self: BoltId | null;
  /** GENESIS id of the spanner this bolt belongs to or is joining; null otherwise, and then datagrams are dropped. */
  readonly genesis: string | null;
  /** The newest accepted beacon number (high-water mark) of each author whose beacons are wanted. */
  readonly authors: ReadonlyMap<BoltId, { readonly incarnation: number; readonly number: number }>;
  /** The members to keep streams with; the list follows the roster. */
  readonly peers: readonly PeerAddress[];
  /** Members that left or were removed, each with its LEAVE or REMOVE row, which is shown to bolts that lack it. */
  readonly departed: ReadonlyMap<BoltId, SignedRow>;
  /** For each key that has signed one of these REMOVE rows, the grounds that are shown with it. */
  readonly grounds?: ReadonlyMap<BoltId, readonly SignedRow[]>;
  /** Changes whenever a field above changes, except for the high-water marks. */
  readonly version: number;
}

/** What the driver needs to copy the database, and to keep copies. It changes only when the keyring does. */
export interface CopyPlan {
  readonly peers: PeerSettings;
  /** The keys of the bolts that `peers` names. */
  readonly standby: BoltId | null;
  readonly primaries: readonly BoltId[];
  /** Bolts that are gone and had this one as their standby: their copies are still read. */
  readonly former: readonly BoltId[];
  readonly links: ReadonlySet<BoltId>;
  readonly retentionUs: Micros;
  readonly tiny?: readonly TinyLimit[];
  /** The keyring that a member with this roster would have. It is available before the bolt has started. */
  keyring(): Keyring;
}

/** A deterministic state machine: `step` is the only way in, its return value the only way out. */
export interface StateMachine<Image> {
  step(input: Input, now: Micros): readonly Effect[];
  deadline(): Deadline | undefined;
  /** The status report at a moment not before the last step; ages count until then. */
  view(now: Micros): StatusReport;
  keyring(): Keyring;
  copyPlan?(): CopyPlan;
  /** Whether anything follows from the outcome of this commit. */
  awaits?(ticket: Ticket): boolean;
  /** Looks up receipts whose signatures were already verified when they were stored. */
  readonly ledger?: { receiptOf(envoy: EnvoyId): SignedReceipt | undefined };
  /** Plain state; a machine restored from it has the same future. */
  image(): Image;
}
