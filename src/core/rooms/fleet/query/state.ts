/**
 * The state of the query room, the types that its files share, and its limits. A fleet is the list of one bolt's
 * envoys, with one row for each; a replica is this bolt's copy of another bolt's fleet.
 */
import type { AgentTable } from "../../../fleet-model/agent-table.ts";
import type { Delta, FleetHistory, HistoryImage, FleetVersion } from "../../../fleet-model/fleet-history.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import type { FleetRow, FleetKey } from "../../../fleet-model/fleet-row.ts";
import type { CommonFact } from "../../../fleet-model/packed-facts.ts";
import type { Placement } from "../../../fleet-model/placement.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import type { Micros } from "../../../kernel/time.ts";
import type { StoredRunQuery } from "../../../protocol/durable.ts";
import type {
  RunQuery,
  RunsView,
  PeerRun,
  FailureQuery,
  FailureRow,
  Publish,
  TrendSpan,
} from "../../../protocol/runs.ts";
import type { Beacon, FleetRequest, SavedFleetCopy, SignedBeacon, TableRequest } from "../../../protocol/fleet.ts";
import type {
  EnvoyPage,
  EnvoyDetail,
  EnvoyFilter,
  EnvoyQuery,
  EnvoySource,
  EnvoysRequest,
} from "../../../protocol/envoys.ts";
import type { CallId, World } from "../../context.ts";
import type { ScanProgress } from "./envoy-scan.ts";
import type { Tally } from "./row-tally.ts";
import type { FleetTree } from "../../../fleet-model/fleet-tree.ts";
import type { InheritedRequest, InheritedPage } from "../../../protocol/unserved.ts";
import type { FailureTally } from "./failure-tally.ts";
import type { Health } from "../../../fleet-model/run.ts";
import type { RunFailures } from "../../../fleet-model/run-series.ts";
import type { FailedGroup } from "../../../protocol/failed-groups.ts";
import type { FleetContext } from "../world.ts";

/** The part of gossip that this room reads. */
export interface PeerBeacons {
  /** The newest valid beacon of a bolt; null without one. */
  newestOf(bolt: BoltId): SignedBeacon | null;
  /** The age of that beacon; null without one. */
  ageOf(bolt: BoltId, now: Micros): Micros | null;
  /** The age from which data of a bolt is stale. */
  staleAfterOf(bolt: BoltId, world: World): Micros;
  /** Whether gossip holds neither this beacon nor a later one of its incarnation. */
  hasMissed(beacon: Beacon): boolean;
}

/** The part of the envoys room that this room reads. */
export interface OwnFleet {
  /** The rows, brought up to date. Call it only while the bolt handles an input. */
  upToDate(world: World): FleetHistory;
  /** The rows as they were last brought up to date; null before. */
  readonly last: FleetHistory | null;
  readonly agents: AgentTable;
  detailOf(envoy: EnvoyId, world: World): Omit<EnvoyDetail, "row">;
  /** Whether this bolt serves the envoy, has enrolled it, or keeps another hostname for it, by a lower placement. */
  servesBelow(key: FleetKey, placement: Placement): boolean;
  /** The only envoy on record, served or not, with this hostname, key or key prefix; null for none or several. */
  find(text: string): EnvoyId | null;
  /** Null if the envoy is not on record. */
  hostnameOf(envoy: EnvoyId): Hostname | null;
  /** Whether the envoy is on record under another hostname than this. */
  knowsOtherName(key: FleetKey): boolean;
  /** The present rows of those wanted envoys that have got their placement here since `last`. */
  unreadRows(isWanted: (envoy: EnvoyId) => boolean, world: World): readonly FleetRow[];
  /** The rows that this bolt would give to the envoys that have left its fleet for that bolt. */
  movedTo(bolt: BoltId): readonly FleetRow[];
}

/** The caller of a query, and what it accepts as an answer. */
export type QueryCaller =
  | {
      readonly type: "admin";
      readonly call: CallId;
      /** The maximum age of replicas, µs; null: any. */
      readonly maxAge: Micros | null;
      /** A replica is not enough if its bolt counts as stale. */
      readonly fresh: boolean;
      /** The operator wants every bolt to be called, instead of reading the replicas. */
      readonly isFanOut: boolean;
      /** The operator has not said which copies will do, so the owner of a single envoy is called. */
      readonly asksOwner: boolean;
      /** The request names versions: replicas with these are as good as live answers. */
      readonly isAtVersions: boolean;
      readonly omitsFacts?: true;
      readonly omitsDisplaced?: true;
    }
  | { readonly type: "peer"; readonly call: CallId }
  /** An operator's query for failing resources, whose first step counts envoys. */
  | { readonly type: "failures"; readonly call: CallId };

/** A step of the search for an offset (offset-search.ts), among the rows with a sort value in [from, below). */
export interface OffsetStep {
  /** The place of the row among these, from 0. */
  readonly rank: number;
  readonly from: number;
  readonly below: number;
  /** How rows are grouped: by ranges of this many sort values, by chunk, or each on its own. */
  readonly width: number | "chunk" | "row";
}

/** A request for a page of envoys, for one envoy by its hostname or key, or for counts from the rows held here. */
export type EnvoyRequest =
  | { readonly type: "page"; readonly query: EnvoyQuery }
  | { readonly type: "envoy"; readonly text: string }
  | { readonly type: "counts"; readonly filter: EnvoyFilter; readonly by?: readonly CommonFact[] }
  /** A step towards the page that begins at an offset; see offset-search.ts. */
  | ({ readonly type: "offset"; readonly query: EnvoyQuery } & OffsetStep);

/** The part of an answer from one bolt. */
export interface Part {
  readonly source: EnvoySource;
  readonly page: EnvoyPage;
  /** The matches for a request for one envoy; at most `queryLimits.found`. */
  readonly found: readonly EnvoyDetail[];
  /** Numbers of rows by their group. */
  readonly counted?: {
    readonly counts: ReadonlyMap<number, number>;
    readonly commons: Tally["commons"];
  };
}

/** A fleet that is held here, as it was when a query began. */
export interface HeldFleet<Fleet = FleetTree> {
  readonly version: FleetVersion;
  readonly reported: Fleet;
  /** What a list has of it; see machines/listing.ts. */
  readonly tree: Fleet;
  /** When it was last known to be right. */
  readonly asOf: Micros;
}

/** A scan of such a fleet. */
export interface LocalScan {
  readonly source: EnvoySource;
  progress: ScanProgress;
  readonly tally: Tally;
}

/** A query without an answer yet. */
export interface PendingQuery<Fleet = FleetTree> {
  readonly caller: QueryCaller;
  readonly request: EnvoyRequest;
  readonly parts: Part[];
  readonly scans: LocalScan[];
  /** The queried bolts with the requested versions of their fleets; null: the current one. */
  readonly versions: ReadonlyMap<BoltId, FleetVersion | null>;
  readonly fleets: ReadonlyMap<BoltId, HeldFleet<Fleet>>;
  /** Whether other bolts still have to reply. */
  isAsking: boolean;
}

/** The runs of one bolt; none when its source is missing. */
export interface RunPart {
  readonly source: EnvoySource;
  readonly runs: readonly PeerRun[];
  readonly more: boolean;
}

/** A query about runs without an answer yet. */
export interface PendingRunQuery {
  readonly type: "runs";
  readonly wanted: "page" | "one";
  readonly query: RunQuery;
  /** The bolts that are not asked, because they had no answer for the previous page. */
  readonly skipped: readonly BoltId[];
  /** False if the query is about the runs that one bolt keeps. */
  readonly isOfAll: boolean;
}

export interface FailureScan {
  readonly isForPeer: boolean;
  readonly query: FailureQuery;
  /** The envoys still to be looked at, the last one next; null while the reasons are loaded. */
  envoys: EnvoyId[] | null;
  /** The number of failing envoys at the start. */
  readonly failing: number;
  readonly tally: FailureTally;
  rows: readonly FailureRow[];
  loads: number;
}

/** How far the runs of one bolt have been read. */
export interface RunReading {
  readonly call: CallId;
  readonly bolt: BoltId;
  /** Null while earlier runs are read, of any status. */
  status: "failed" | "degraded" | null;
  /** The page of runs being read, from 0 for each `status`. Only page 0 is asked for without a cursor. */
  page: number;
  /** Whether pages were left unread. */
  isCut: boolean;
  readonly newest: Map<EnvoyId, FleetKey & Pick<PeerRun, "run">>;
  /** What failed in the earlier runs of these envoys. */
  readonly earlier: Map<EnvoyId, RunFailures[]>;
}

/** A query for the failures of all bolts without an answer yet. */
export interface PendingFailures {
  readonly type: "failures";
  readonly query: FailureQuery;
  /** The publish that the query is about. */
  readonly publish: Publish | null;
  /** The number of failing envoys of each bolt, by the rows held here. */
  readonly held: ReadonlyMap<BoltId, number>;
  readonly readings: Map<BoltId, RunReading>;
}

export interface PendingTrend {
  readonly type: "trend";
  readonly span: TrendSpan;
  /** The first hour of the first step. */
  readonly from: number;
}

/** A query about the runs in the copy of a bolt, for an operator here or for a peer. */
export interface CopiedRuns {
  readonly call: CallId;
  readonly bolt: BoltId;
  readonly query: RunQuery;
  readonly isForPeer: boolean;
}

/** A replica of another bolt's fleet. */
export interface Replica {
  readonly history: FleetHistory;
  /** The author's signed beacon that has the root hash of the replica. */
  proof: SignedBeacon;
  /** The last time at which it was equal to the fleet of its author. */
  confirmedAt: Micros;
}
export interface ReplicaImage {
  readonly history: HistoryImage;
  readonly proof: SignedBeacon;
  readonly confirmedAt: Micros;
}

/** What the disk has of a replica. */
export interface StoredReplica {
  readonly proof: SignedBeacon;
  readonly chunks: ReadonlyMap<string, readonly FleetRow[]>;
  /** When it was written; null: before this start. */
  readonly at: Micros | null;
}

/** What is inherited of one bolt. */
export interface Inherited {
  readonly pages: InheritedPage[];
  /** How many of the pages were sent to the disk. */
  stored: number;
  /** Since when the bolt serves again; null while it is gone. */
  backAt: Micros | null;
}

export const copyTables = ["health", "presence", "envoys"] as const;

export interface CopyReading {
  table: (typeof copyTables)[number];
  readonly health: Map<EnvoyId, Health>;
  readonly offline: Set<EnvoyId>;
}

/** The search for the envoys of one bolt. */
export interface Search {
  readonly begunAt: Micros;
  /** The position of the copy that was read last; null before the first reading. */
  position: number | null;
  reading: CopyReading | null;
  hasReadRecords: boolean;
  /** The peers that have sent all that they have. */
  readonly answered: BoltId[];
  /** The peer that is being asked. */
  asked: BoltId | null;
  /** After a peer has failed to answer, none is asked before this time. The pause doubles, up to an interval. */
  retryAt: Micros | null;
  pause: Micros;
}

/** The last known fleets: on disk (stored-replicas.ts), and of bolts that send no beacons (pulling.ts). */
export interface LastFleets {
  /** The replicas loaded from disk; emptied at the start. */
  saved: readonly SavedFleetCopy[];
  readonly stored: Map<BoltId, StoredReplica>;
  isStoring: boolean;
  /** The replicas from a disk, here or at a peer, that no beacon has confirmed since. */
  readonly unconfirmed: Set<BoltId>;
  /** When each author was shown that our replica has a higher incarnation than its beacons. */
  readonly shownAt: Map<BoltId, Micros>;
  /** The bolts that send no beacons: departed ones, and members that are neither heard nor linked. */
  silent: readonly BoltId[];
  /** The peers that have already been asked for the fleets of the silent bolts. */
  answered: readonly BoltId[];
  /** The peers that have replaced this bolt's past fleet by its present one, and so are not worth asking for it again. */
  movedOn: readonly BoltId[];
  /** What is known of the envoys of gone bolts beyond their replicas, and the searches for that (unserved/). */
  readonly inherited: Map<BoltId, Inherited>;
  readonly searches: Map<BoltId, Search>;
  /** The gone bolts whose ephemeral machines are forgotten (expiry.ts). */
  expired: readonly BoltId[];
}

/** A replica that is too old for changes: the fleet has to be fetched by chunks. */
export interface OutdatedReplica {
  readonly author: BoltId;
  readonly version: FleetVersion;
  readonly proof: SignedBeacon;
}

/** A transfer of chunks: first all digests, then the rows of the missing chunks, by place. */
export interface Transfer extends OutdatedReplica {
  /** The number of rows in the fleet, and in `count` the number of its chunks. */
  readonly size: number;
  readonly count: number;
  readonly digests: readonly string[];
  readonly chunks: Map<number, readonly FleetRow[]>;
}

/** One exchange with one peer; pulling.ts has the transitions. */
export interface Pull {
  readonly number: number;
  readonly peer: BoltId;
  /** The peers asked in this interval. */
  readonly askedPeers: readonly BoltId[];
  calls: number;
  /** The fleets for which the peer's answer is not complete yet. */
  requests: readonly FleetRequest[];
  /** The fleets that wait to be fetched by chunks, after `transfer`. */
  outdated: readonly OutdatedReplica[];
  /** The pages received for the first of the requests. */
  partial:
    | ({ readonly author: BoltId; readonly version: FleetVersion; readonly proof: SignedBeacon | null } & Delta)
    | null;
  transfer: Transfer | null;
}

/** The copy of another bolt's agent table. */
export interface HeldTable {
  readonly incarnation: number;
  /** The version of the fleet up to which it is complete; null while it may lack entries. */
  readonly version: number | null;
  readonly table: AgentTable;
}

/** An open call for agent tables. `asked` are the peers of this interval, and `calls` those made to this one. */
export interface TablePull {
  readonly peer: BoltId;
  readonly asked: readonly BoltId[];
  readonly requests: readonly TableRequest[];
  readonly calls: number;
}

/** The agent tables of other bolts (agent-tables.ts). */
export interface AgentTables {
  readonly tables: Map<BoltId, HeldTable>;
  tablePull: TablePull | null;
  /** For how many intervals the table of a bolt was asked for in vain, at that version of its fleet. */
  readonly tableRounds: Map<BoltId, { readonly version: number; readonly rounds: number }>;
  /** When the tables were last written, and the sum of their serials then. */
  storedTables: { readonly at: Micros | null; readonly serials: number };
  /** By author, as the settings name it, a table with the facts that the disk has. */
  readonly storedFacts: Map<string, AgentTable>;
}

export interface WaitingRead {
  readonly call: CallId;
  readonly request: EnvoysRequest;
}

/** What a refresh has asked a bolt for. */
export type RefreshStep =
  | { readonly type: "beacon" }
  | { readonly type: "changes"; readonly proof: SignedBeacon; readonly request: FleetRequest }
  | { readonly type: "table"; readonly request: TableRequest };

/** The refreshing of replicas after orders (refreshing.ts). */
export interface Refreshing {
  /** Until when each bolt is watched. */
  readonly watched: Map<BoltId, Micros>;
  /** An order has gone to another bolt, and its entry in the journal is not written yet. */
  hasOpenOrder: boolean;
  /** Machines have moved since the refresh under way began. */
  isOwed: boolean;
  /** The bolts that the refresh under way is not done with, and the questions that wait for it. */
  readonly awaited: Set<BoltId>;
  waiting: WaitingRead[];
  /** The questions that wait for the one after it. */
  readonly next: WaitingRead[];
}

/** How many chunks of rows have been looked up in the policy (policy-states.ts). */
export interface Preparing {
  readonly chunks: number;
}

/** The catalogs that rows have needed under the present policy, by their places in `Wanted.catalogs`. */
export interface NeededCatalogs {
  readonly seen: Set<number>;
  /** Those that are not worked out yet. */
  readonly queued: number[];
}

/** The room as plain state. */
export interface QueryState {
  readonly queries: ReadonlyMap<number, PendingQuery<readonly FleetRow[]>>;
  readonly nextQuery: number;
  readonly failureScans: ReadonlyMap<CallId, FailureScan>;
  readonly preparing: Preparing | null;
  readonly neededCatalogs: NeededCatalogs;
  readonly agentTables: AgentTables;
  readonly refreshing: Refreshing;
  readonly replicas: ReadonlyMap<BoltId, ReplicaImage>;
  readonly nextPullAt: Micros | null;
  readonly pull: Pull | null;
  readonly nextPull: number;
  readonly rejectedVersions: ReadonlyMap<BoltId, string>;
  readonly beforeRestore: SignedBeacon | null;
  readonly lastFleets: LastFleets;
  readonly fencedBolts: ReadonlyMap<BoltId, boolean>;
}

/** The continuations of this room, by operation. */
export interface QueryContinuations {
  readonly store: { readonly type: "replicas" };
  readonly call:
    | { readonly type: "pull"; readonly pull: number }
    | InheritedRequest
    | { readonly type: "tables" }
    | { readonly type: "refresh"; readonly bolt: BoltId; readonly step: RefreshStep }
    | { readonly type: "copied-runs"; readonly call: CallId; readonly bolt: BoltId };
  readonly load:
    | { readonly type: "copied-fleet"; readonly bolt: BoltId }
    | (CopiedRuns & { readonly type: "copied-name" })
    | (CopiedRuns & { readonly type: "copied-runs" })
    | { readonly type: "own-runs"; readonly call: CallId; readonly query: StoredRunQuery }
    | { readonly type: "peer-runs"; readonly call: CallId; readonly query: StoredRunQuery }
    | { readonly type: "reasons"; readonly call: CallId };
  readonly gather:
    | { readonly type: "parts"; readonly query: number }
    | PendingRunQuery
    | PendingFailures
    | PendingTrend;
}

export type QueryContext = FleetContext<QueryContinuations>;

/** The state as the files of the room use it. */
export interface QueryRoom extends AgentTables {
  readonly beacons: PeerBeacons;
  readonly ownFleet: OwnFleet;
  readonly queries: Map<number, PendingQuery>;
  nextQuery: number;
  readonly ownRuns: RunsView;
  /** The failing machines that any bolt has forgotten lately. */
  readonly failedGroups: () => readonly FailedGroup[];
  readonly failureScans: Map<CallId, FailureScan>;
  readonly refreshing: Refreshing;
  /** Null once the policy states of all envoys are known. */
  preparing: Preparing | null;
  neededCatalogs: NeededCatalogs;
  readonly replicas: Map<BoltId, Replica>;
  readonly lastFleets: LastFleets;
  /** The time of the next pull; null while this bolt is in no spanner. */
  nextPullAt: Micros | null;
  pull: Pull | null;
  nextPull: number;
  /** The last rejected version of each bolt. */
  readonly rejectedVersions: Map<BoltId, string>;
  /** The fenced bolts as last reported, and whether there was a replica of their fleet. */
  readonly fencedBolts: Map<BoltId, boolean>;
  /** After a restore of this bolt's disk: its beacon from before, whose fleet it fetches from peers (replicas.ts). */
  beforeRestore: SignedBeacon | null;
}

export const queryLimits: Readonly<Record<"queries" | "budget" | "found", number>> = {
  /** Pending queries. */
  queries: 256,
  /** The scan budget of one step, in plain rows. */
  budget: 40_000,
  /** The matches of one bolt for a request for one envoy. */
  found: 8,
};
