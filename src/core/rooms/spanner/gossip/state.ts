/**
 * The state of the gossip room, as plain data: this bolt's own beacons, one record for each other bolt with a seat
 * (peer.ts), running exchanges, and hints of addresses. The size of the roster and the limits below bound it. Only
 * high-water marks and repointed addresses are written to disk and survive a restart.
 */
import type { BoltId, RowId } from "../../../kernel/id.ts";
import { ofMs, type Micros } from "../../../kernel/time.ts";
import { settingPrefixes } from "../../../kernel/stored-settings.ts";
import type { DiskReport, DiskState } from "../../../protocol/disk.ts";
import type { SavedState } from "../../../protocol/durable.ts";
import type { OfferPage, ReconcileRequest, FetchRequest, ReconcileReply } from "../../../roster/exchange.ts";
import type { SignedRow } from "../../../roster/row.ts";
import type { SignedBeacon } from "../../../protocol/fleet.ts";
import type { AddressHint } from "../../../protocol/peer.ts";
import type { BeaconSource } from "../../../protocol/status.ts";
import type { CallId } from "../../context.ts";
import type { ShownRemoval } from "../../../roster/shown-removal.ts";
import type { SpannerContext } from "../world.ts";

/** The time for which a silent foreign spanner is still shown. */
export const foreignFor: Micros = ofMs(300_000);

/** Bounds of the state and of what runs at once. */
export const gossipLimits = {
  foreign: 16,
  /** The most rows of one merge that are relayed. More than that mean that this bolt is catching up. */
  relayedRows: 4,
  pastDigests: 16,
  exchanges: 3,
  /** Steps of one exchange; a roster at its bounds takes about two hundred. */
  exchangeSteps: 2_000,
  presenters: 4,
  presentedRows: 16_384,
  /** The most bytes of one presentation, since single rows may be long. */
  presentedBytes: 33_554_432,
  /** The most incarnations of one process; beyond that it does not raise its incarnation for a beacon any more. */
  livedIncarnations: 1_024,
} as const;

/** Spans of time that are the same for every bolt. */
export const gossipSpans: {
  readonly mismatchWait: Micros;
  readonly exchangeYoung: Micros;
  readonly farewellTimeout: Micros;
  readonly queryTimeout: Micros;
  readonly soonWait: Micros;
  readonly soonGap: Micros;
  readonly longestRest: Micros;
  readonly intervalShortest: Micros;
  readonly intervalLongest: Micros;
} = {
  /** An exchange after a mismatch begins after a random wait up to this. */
  mismatchWait: ofMs(300),
  /** Another exchange begins only when the running ones are this old, because they may settle the mismatch. */
  exchangeYoung: ofMs(500),
  farewellTimeout: ofMs(5_000),
  queryTimeout: ofMs(2_000),
  /** A beacon after a change of own state is sent after a random wait up to this. */
  soonWait: ofMs(100),
  /** The least time between two such beacons; also the unit of backoffs and other short waits. */
  soonGap: ofMs(1_000),
  /** The longest backoff. */
  longestRest: ofMs(60_000),
  intervalShortest: ofMs(100),
  intervalLongest: ofMs(3_600_000),
};

/** The place of a beacon among those of its author: the higher incarnation, then the higher number, is newer. */
export interface HighWaterMark {
  incarnation: number;
  number: number;
}

/**
 * Evidence that two processes sign with one key (received-beacons.ts). `rival`: the newest known beacon of the lower of
 * the two last incarnations.
 */
export interface DuplicateEvidence {
  rival: HighWaterMark | null;
  count: number;
  firstAt: Micros;
  lastAt: Micros;
  isMarked: boolean;
}

/** The state of an open stream. */
export interface Link {
  /** What this bolt last reported of hearing the peer by multicast; null before the first report. */
  saidHearing: boolean | null;
  /** The peer reported that it hears us by multicast. */
  hearsUs: boolean;
  /** Whether this bolt, and whether the peer, has reported a failed disk. Both last until a restart ends the stream. */
  saidDiskFailed?: true;
  isDiskFailed?: true;
  /** The states of its disk that this bolt, and that the peer, has last reported (disk-reports.ts). */
  saidDisk?: readonly DiskState[];
  /** The peer has reported on this stream, and so takes this bolt for a member. */
  isKnownThere?: true;
  disk?: readonly DiskState[];
}

/** The query for a newer beacon of one peer (freshness.ts); a round is identified by when it began. */
export type BeaconQuery =
  | { readonly phase: "idle" }
  | { readonly phase: "asking-author"; readonly round: Micros }
  | { readonly phase: "asking-others"; readonly round: Micros; readonly open: number }
  | { readonly phase: "resting"; readonly until: Micros };

/** Another bolt with a seat on the roster. */
export interface Peer {
  /**
   * The high-water mark of the newest accepted beacon, or {0, 0} if none ever came. The keyring shares it: change it in
   * place.
   */
  readonly highWater: HighWaterMark;
  /** That beacon; null when the high-water mark comes from disk or none ever came. */
  newest: SignedBeacon | null;
  /** The last beacon of the incarnation before, which the peer itself may have forgotten. */
  lastLife: SignedBeacon | null;
  /** When the newest beacon came, less the time relays held it; without one, when this bolt began to wait for it. */
  at: Micros;
  path: BeaconSource;
  /** How far the peer's wall clock is ahead of ours, by its newest beacon. */
  skewMs: number | null;
  /** When the peer's last beacon by multicast came, and in `multicastNumber` its number, which a new incarnation resets. */
  multicastAt: Micros | null;
  multicastNumber: number;
  link: Link | null;
  query: BeaconQuery;
  /** Rounds in a row without a newer beacon. */
  queryRounds: number;
  /** Another bolt that had a recent beacon of this peer whenever it was asked. */
  relay: BoltId | null;
  /** When the peer was last shown its newest beacon. */
  shownAt: Micros | null;
  /** Exchanges in a row that failed or moved nothing, and the earliest moment of the next one. */
  failures: number;
  backoffUntil: Micros;
  /** The incarnation of the last beacon that came straight from the author. */
  directIncarnation: number;
  /** The wall clock in the first beacon of the current incarnation, ms. */
  beganWallMs: number;
  evidence: DuplicateEvidence | null;
}

/** Whether the current incarnation is on disk. Beacons may be sent under it only once it is `held`. */
export type Reservation =
  | { readonly phase: "none" }
  | { readonly phase: "storing"; readonly incarnation: number }
  | { readonly phase: "held"; readonly incarnation: number };

/** The sender of this bolt's own beacons. */
export interface BeaconSender {
  self: BoltId | null;
  /** The high-water mark of the last beacon sent; shared with the keyring, so it is changed in place. */
  readonly highWater: HighWaterMark;
  reservation: Reservation;
  nextNumber: number;
  /** When the next regular beacon is due; null: never. */
  dueAt: Micros | null;
  /** When a beacon because of changed state is due. */
  soonAt: Micros | null;
  soonSentAt: Micros | null;
  startedWallMs: number;
  startedAt: Micros;
  /** The newest beacon of an earlier incarnation that peers showed. */
  past: HighWaterMark | null;
  /** When this bolt last raised its incarnation above that of a beacon with its own key. */
  jumpedAt: Micros | null;
  evidence: DuplicateEvidence | null;
}

/** One exchange with one peer; see exchange.ts. */
export interface Exchange {
  readonly number: number;
  readonly startedAt: Micros;
  /** The roster digest at its start. */
  readonly digest: string;
  /** The roster digest in its latest `reconcile` request. */
  askedDigest: string;
  step: ExchangeStep;
  steps: number;
  hasOffered: boolean;
  /** Rows came, and none was accepted. */
  isHeldBack: boolean;
}
export type ExchangeStep =
  | { readonly phase: "fetching-missing" }
  | { readonly phase: "storing-missing" }
  | { readonly phase: "reconciling" }
  | { readonly phase: "storing"; readonly reply: ReconcileReply; readonly missing: readonly RowId[] }
  | { readonly phase: "fetching"; readonly reply: ReconcileReply; readonly size: number; readonly fetch: FetchRequest }
  | { readonly phase: "storing-fetched"; readonly reply: ReconcileReply; readonly size: number }
  | { readonly phase: "offering"; readonly pages: readonly OfferPage[]; readonly next: ReconcileRequest | null }
  | { readonly phase: "presenting"; readonly rows: readonly SignedRow[] };

/** A planned exchange. `differs`: dropped if digests are equal by then; `requested`: not. */
export interface PendingExchange {
  readonly at: Micros;
  readonly why: "differs" | "requested";
}

export interface Exchanges {
  readonly pending: Map<BoltId, PendingExchange>;
  readonly running: Map<BoltId, Exchange>;
  /** No planned exchange is due before this time; null if none is planned. */
  nextAt: Micros | null;
  nextNumber: number;
  auditAt: Micros | null;
  /** Tries in a row to get missing rows that no peer had. */
  missingTries: number;
  /** Our roster digest in full, shortened as in beacons, and its earlier values, newest last. */
  fullDigest: string;
  digest: string;
  past: string[];
}

/** A bolt that is not on the roster and shows its admission, page by page. */
export interface Presenter {
  readonly since: Micros;
  readonly rows: SignedRow[];
  bytes: number;
}

export interface GossipState {
  phase: "created" | "running" | "stopping";
  readonly sender: BeaconSender;
  /** What the host has last reported of this bolt's disk; absent before its first trouble. */
  disk?: DiskReport;
  readonly peers: Map<BoltId, Peer>;
  /** High-water marks of keys without a seat. */
  readonly unseatedHighWater: Map<BoltId, HighWaterMark>;
  /** Authors whose high-water mark rose since the last write. */
  readonly unwritten: Set<BoltId>;
  writeHighWaterAt: Micros | null;
  /** When the peers are next checked for staleness (freshness.ts). */
  checkAt: Micros | null;
  readonly exchanges: Exchanges;
  /** Other spanners with our name, and when each was last heard. */
  foreign: { readonly tag: string; readonly from: string; readonly at: Micros }[];
  /** Replace these two maps instead of changing them: the keyring detects changes by their identity. */
  repointed: ReadonlyMap<BoltId, string>;
  hints: ReadonlyMap<BoltId, AddressHint>;
  readonly presenters: Map<BoltId, Presenter>;
  /** When the rows of a presenter were last checked against the roster (serving.ts). */
  checkedAt: Micros | null;
  /** This bolt is out by `farewellRow`, and no peer has that row yet (farewell.ts). */
  isLeavePending: boolean;
  farewellRow: RowId | null;
  /** The first member that has shown this bolt its own LEAVE, and when. */
  leaveShown: { readonly by: BoltId; readonly at: Micros } | null;
  /** The removal that this bolt believes although it cannot merge it (own-removal.ts). */
  shownRemoval?: ShownRemoval;
}

/** The continuations of this room, by operation. */
export interface GossipContinuations {
  readonly store:
    | { readonly type: "reserve"; readonly incarnation: number }
    | { readonly type: "exchange"; readonly peer: BoltId; readonly exchange: number }
    | { readonly type: "offered"; readonly call: CallId; readonly rows: readonly RowId[] }
    | { readonly type: "presented"; readonly call: CallId; readonly from: BoltId }
    | { readonly type: "repoint"; readonly call: CallId; readonly bolt: BoltId; readonly address: string };
  readonly call:
    | { readonly type: "query"; readonly author: BoltId; readonly from: BoltId; readonly round: Micros }
    | { readonly type: "exchange"; readonly peer: BoltId; readonly exchange: number }
    | {
        readonly type: "farewell";
        readonly to: BoltId;
        readonly sent:
          | { readonly is: "first offer" | "last offer" }
          /** `left` has the rows that did not fit this page. */
          | { readonly is: "admission"; readonly left: readonly SignedRow[] };
      };
}
export type GossipContinuation = GossipContinuations[keyof GossipContinuations];

export type GossipContext = SpannerContext<GossipContinuations>;

/** The state, and for the keyring the high-water marks of this bolt and of all bolts with a seat. */
export interface GossipRoom {
  readonly state: GossipState;
  readonly authors: Map<BoltId, HighWaterMark>;
}

/** The state before a start, from the disk. */
export function emptyGossip(highWater: SavedState["highWater"], settings: ReadonlyMap<string, string>): GossipState {
  const unseatedHighWater = highWater.map(
    ({ author, incarnation, number }) => [author, { incarnation, number }] as const,
  );
  return {
    phase: "created",
    sender: {
      self: null,
      highWater: { incarnation: 0, number: 0 },
      reservation: { phase: "none" },
      nextNumber: 0,
      dueAt: null,
      soonAt: null,
      soonSentAt: null,
      startedWallMs: 0,
      startedAt: 0 as Micros,
      past: null,
      jumpedAt: null,
      evidence: null,
    },
    peers: new Map(),
    unseatedHighWater: new Map(unseatedHighWater),
    unwritten: new Set(),
    writeHighWaterAt: null,
    checkAt: null,
    exchanges: {
      pending: new Map(),
      running: new Map(),
      nextAt: null,
      nextNumber: 1,
      auditAt: null,
      missingTries: 0,
      fullDigest: "",
      digest: "",
      past: [],
    },
    foreign: [],
    repointed: savedAddresses(settings),
    hints: new Map(),
    presenters: new Map(),
    checkedAt: null,
    isLeavePending: false,
    leaveShown: null,
    farewellRow: null,
  };
}

function savedAddresses(settings: ReadonlyMap<string, string>): ReadonlyMap<BoltId, string> {
  const saved = [...settings].filter(([name]) => name.startsWith(settingPrefixes.repoint));
  return new Map(
    saved.map(([name, address]) => [name.slice(settingPrefixes.repoint.length) as BoltId, address] as const),
  );
}
