/**
 * The state of the policy room, its continuations and its limits. Throughout the room, `tree` is the digest of a
 * policy's bytes, and a policy or a file is "held" when it is on this bolt's disk. A policy that is only in the archive
 * (archive.ts) is not held.
 */
import type { Staged, Version } from "../../../fleet-model/rollout.ts";
import type { FleetRow } from "../../../fleet-model/fleet-row.ts";
import type { BoltId } from "../../../kernel/id.ts";
import type { PartWindow } from "../../../kernel/transfer.ts";
import type { Micros } from "../../../kernel/time.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import type { PolicyDifference } from "../../../policy/difference.ts";
import type {
  DryRunTarget,
  Elsewhere,
  LeavingReport,
  UnmatchedMachines,
  LeftBehind,
  NamedMachine,
  OldAgentsPage,
  Published,
  PolicyAnswer,
  PublishOptions,
} from "../../../protocol/policy.ts";
import type { CallId } from "../../context.ts";
import type { PolicyRoomContext } from "../world.ts";
import type { PolicyVersion } from "./history.ts";
import type { Rollback } from "../../../roster/row.ts";
import type { Packed } from "../../../kernel/packed.ts";
import type { Outcome } from "../../../kernel/refusal.ts";
import type { Canaries } from "../../../policy/canaries.ts";
import type { ChangedText } from "../../../policy/changed-texts.ts";
import type { AfterHalt, RolloutPreview } from "../../../protocol/rollouts.ts";
import type { ArchiveIndex } from "./archive-index.ts";
import type { PolicyCache } from "./policy-cache.ts";
import type { FileSource } from "../../../policy/resource.ts";
import type { SignedPosition, VersionPosition } from "../../../authors/position.ts";
import type { Signing } from "../../../policy/signing.ts";
import type { DryRunReport } from "../../../fleet-model/dry-run.ts";
import type { CrateAssertions } from "../../../fleet-model/failed-assertion.ts";
import type { PolicyImage } from "../../../policy/live.ts";

/** The fetch of a policy, page by page from one bolt at a time. */
export interface PolicyFetch {
  readonly tree: string;
  /** Identifies the fetch, so that replies to an earlier one are ignored. */
  readonly number: number;
  readonly from: BoltId;
  /** The bolts to ask next. */
  readonly others: readonly BoltId[];
  /** The pages from the first on, and those that have overtaken others, by where they begin. */
  readonly parts: Uint8Array[];
  receivedBytes: number;
  readonly early: Map<number, Uint8Array>;
  /** Whether the first of `parts` are from before a break. */
  readonly isResumed: boolean;
  /** What the first reply has shown, and where the next page begins that is not asked for yet. */
  pages: { readonly length: number; readonly pageBytes: number; askedBytes: number } | null;
  readonly window: PartWindow;
}

export type RolloutFields = Pick<
  Published,
  "rollout" | "overtakes" | "ridesAlong" | "withdraws" | "withdrawsOlder" | "setbacks" | "commit"
>;

/** A policy that is being written to disk, with all that the answer to its publish needs. */
export interface PendingPublish {
  readonly tree: string;
  readonly length: number;
  readonly difference: PolicyDifference &
    RolloutFields & { readonly leaving?: LeavingReport; readonly unmatched?: UnmatchedMachines };
  /** The number of the newest version, if its bytes or files have not reached this bolt yet. */
  readonly unseen: number | null;
  /** The bolts and machines whose software is too old to read this policy; null if none were asked. */
  readonly behind: LeftBehind | null;
  /** The versions whose files are deleted to make room for those of this policy. */
  readonly displaced: readonly number[];
  /** Null unless the policy comes from a folder. */
  readonly base: StacksBase | null;
  readonly rollback: Rollback | undefined;
}

export type FleetFields = Pick<Published, "leaving" | "unmatched" | "unable" | "machines" | "planFit">;

/** What the machines of all bolts say about a policy with a plan. */
export interface Survey extends Pick<RolloutPreview, "waves" | "unchanged" | "irreversible"> {
  readonly canaries: Canaries;
  readonly hasBudgets: boolean;
  readonly afterHalt: AfterHalt | null;
  /** How many machines change, and how many of those are frozen or held. */
  readonly changed: number;
  readonly paused: number;
}

/** What a publish tells its operator (report.ts). */
export interface PublishReport {
  readonly difference: PolicyDifference & FleetFields;
  /** Empty unless it is a dry run. */
  readonly texts: readonly ChangedText[];
  /** Null for a version that is immediate. */
  readonly survey: Survey | null;
  /** The changes of an unfinished rollout that it has, if it neither has waves nor is meant to do without. */
  readonly carried: readonly string[];
  /** After a restore, the machines whose later catalogs it replaces. */
  readonly undone: readonly Hostname[];
}

/** A request to publish a policy. */
export interface PublishRequest extends PublishOptions {
  readonly bytes: Uint8Array;
  /** Set once other bolts were asked for their machines. */
  readonly census?: Census;
  /** Set once other bolts were asked whether they take part in its rollout: those that do. */
  readonly takers?: readonly BoltId[];
  /** Set once the policy was compared with the withdrawn versions. */
  readonly checked?: Pick<WithdrawnCheck, "at" | "found" | "undone">;
  /** Set once the report of a large publish was made. `at` is its moment (report.ts). */
  readonly reported?: { readonly at: string; readonly report: Packed<PublishReport> };
}

/** A version, and the rollback that has withdrawn it. */
export interface Withdrawal {
  readonly version: PolicyVersion;
  readonly rollback: PolicyVersion;
}

/** A candidate that is halted, and the digest of its base; null without one. */
export interface HaltedVersion {
  readonly version: Version;
  readonly base: string | null;
  /** The machines whose changes the publish must not have. Without any, it must have none of the version's. */
  readonly victims: readonly Hostname[];
}

/** A version, and the next one that stands. A publish must not take the secrets of that back (going-back.ts). */
export interface Succession {
  readonly version: PolicyVersion;
  readonly successor: PolicyVersion;
  /** Nor any other change of it. */
  readonly isUncommitted: boolean;
}

/** The names of what a publish would take back of the version with this number. */
export interface Undone {
  readonly version: number;
  readonly secrets: readonly string[];
  readonly changes: readonly string[];
}

/** A publish that is being compared with the withdrawn versions, a halted one, and those that it must not undo. */
export interface WithdrawnCheck {
  readonly request: PublishRequest;
  readonly tree: string;
  /** Identifies the newest version and the served one. The result is void once either has changed. */
  readonly at: string;
  /** The withdrawals still to be compared with; the last one is next. */
  left: (Withdrawal | HaltedVersion | Succession)[];
  readonly halted: HaltedVersion | null;
  /** The bytes loaded so far for the next withdrawal: first of its rollback, then of its withdrawn version. */
  policies: Uint8Array[];
  /** The files whose lines that comparison needs and that are still to be read, the last one next. */
  unread: FileSource[];
  read: { readonly digest: string; readonly bytes: Uint8Array }[];
  found: Elsewhere | null;
  readonly undone: Undone[];
}

/** The result of comparing a publish with one withdrawal: the files to read first, or else the changes that return. */
export interface Returning {
  readonly unread: FileSource[];
  readonly changes: readonly string[];
  readonly secrets?: readonly string[];
}

/** The machines that other bolts have named. */
export interface Census {
  /** The bolts that have named all their machines. */
  readonly answered: Set<BoltId>;
  /** For each machine, whether its agent removes the jobs that have left its policy. */
  readonly machines: Map<Hostname, boolean>;
  /** Their rows, by bolt. */
  readonly rows: Map<BoltId, FleetRow[]>;
}

/** A publish that waits to learn which level of policies other bolts and their agents can read. */
export interface PendingReaders {
  readonly request: PublishRequest;
  /** The level that this policy needs. */
  readonly level: number;
  /** The names of the bolts with a lower level. */
  readonly bolts: string[];
  /** The bolts that can read the policy and accept this bolt; null if it has no plan, and they are not asked. */
  readonly takers: BoltId[] | null;
  /** The names of the bolts that did not answer. */
  readonly unknown: string[];
  readonly agents: OldAgentsPage["agents"][number][];
  /** There are more old agents than were looked at. */
  more: boolean;
}

/** A publish that waits for its files to be stored. */
export interface PendingImport {
  readonly tree: string;
  readonly request: PublishRequest;
  readonly readers: PendingReaders | null;
}

/** A large publish that waits for the driver to prepare its bytes, or to make its report. */
export type PendingWork = Omit<PendingImport, "tree">;

/** The request of another bolt to check files. */
export interface FilesCheck {
  readonly call: CallId;
  readonly digests: readonly string[];
}

/** A file that is on its way, or of which parts lie on disk. */
export interface FileFetch {
  readonly file: FileSource;
  /** Identifies its parts on disk, so that the outcomes of earlier writes are ignored. */
  readonly number: number;
  /** Identifies the turn of the first of `bolts`, so that earlier replies are ignored. */
  attempt: number;
  /** The bolts still to ask in this round; none while it waits for the next. */
  bolts: readonly BoltId[];
  /** The bolts that have given parts. */
  readonly givers: Set<BoltId>;
  /** The number of parts that were asked for, and that were passed to the disk. */
  asked: number;
  written: number;
  /** The parts that have overtaken an earlier one, by their index. */
  readonly early: Map<number, Uint8Array>;
}

/** The calls for parts of files to one bolt, until one of them fails or the round ends. */
export interface FileLine {
  readonly number: number;
  readonly window: PartWindow;
  /** The open calls, and the bytes that they ask for. */
  calls: number;
  askedBytes: number;
  /** When the latest part has come; null before the first. */
  partAt: Micros | null;
}

/** A call for the part with the index `part`. `line` and `attempt` are the numbers of its line and its fetch. */
export interface AskedPart {
  readonly bolt: BoltId;
  readonly line: number;
  readonly digest: string;
  readonly attempt: number;
  readonly part: number;
  readonly length: number;
  readonly askedMs: number;
}

export interface WrittenPart extends Pick<FileFetch, "file" | "number"> {
  readonly isLast: boolean;
}

/** A request for a part of a file. */
export interface FileRead {
  readonly call: CallId;
  readonly digest: string;
  readonly isAgent: boolean;
}

/** The files that policies name by `source`. */
export interface FilesState {
  /** The files of each policy that names any, by its digest; null for a policy that this build cannot serve. */
  readonly named: Map<string, readonly FileSource[] | null>;
  /** The policies that file-index.ts has dealt with. */
  indexed: readonly string[];
  /** The digests in the file store. */
  readonly held: Set<string>;
  readonly importing: Map<CallId, PendingImport>;
  /** The files to keep, by digest and the most urgent first, each with a policy that names it. */
  wanted: Map<string, { readonly file: FileSource; readonly tree: string }>;
  /** Identifies the policies from which `wanted` was computed; null when it has to be computed anew. */
  wantedFor: string | null;
  readonly fetches: Map<string, FileFetch>;
  readonly lines: Map<BoltId, FileLine>;
  /** The last number that a fetch, an attempt or a line has got. */
  numbers: number;
  /** The bytes of all parts that have come since the start. */
  fetchedBytes: number;
  /**
   * No file counts as unavailable before this time: after a line has broken, or after a start without all links. The
   * wait after a start ends early once every other member is linked, or nothing is left to fetch.
   */
  patience: { readonly cause: "break" | "start"; readonly until: Micros } | null;
  /** The digests left in this round, the most urgent first, and the bolts that did not answer in it. */
  queue: Set<string>;
  readonly silent: Set<BoltId>;
  /** Wanted files that could not be had, with the reason. */
  readonly unavailable: Map<string, string>;
  /** The time of the next round, and the number of rounds in a row that left a file unavailable. */
  retryAt: Micros | null;
  rounds: number;
  /** Parts that are being read, and written. */
  reads: number;
  writes: number;
}

/** The policies that are kept only for rollbacks and diffs (archive.ts). */
export interface ArchiveState {
  index: ArchiveIndex;
  /** The digest of the policy that is on its way from the database to the file store. */
  moving: string | null;
  /** The digest of the policy that was served when the last such move failed; null if it worked. */
  failedWith: string | null;
}

/** An operator's read of a policy, which goes on in the archive if the database lacks it. */
export type KeptRead = { readonly tree: string } & (
  | { readonly type: "export"; readonly call: CallId; readonly version: PolicyVersion }
  | { readonly type: "compare"; readonly comparison: Comparison }
  | {
      readonly type: "rollback";
      readonly call: CallId;
      readonly version: Pick<PolicyVersion, "version">;
      readonly options: PublishOptions;
    }
);

export type FileContinuation = { readonly type: "file" } & (
  | { readonly step: "removed" }
  | ({ readonly step: "written" } & WrittenPart)
  | { readonly step: "imported" | "compared"; readonly call: CallId }
  | { readonly step: "verified"; readonly check: FilesCheck; readonly verified: readonly string[] }
  | { readonly step: "diffed"; readonly comparison: Comparison }
  | { readonly step: "archived"; readonly tree: string }
  | { readonly step: "from-archive"; readonly next: KeptRead }
  | ({ readonly step: "read" } & FileRead)
);

/** A dry run on a machine that an operator of this bolt waits for. */
export interface DryRunOrder {
  job: number;
  readonly on: DryRunTarget;
  /** The answer for the operator, still without the machine's report. */
  readonly answer: Published;
  /** Empty: no line is for this machine. */
  readonly catalog: Uint8Array;
  /** What conditions keep out of that catalog. */
  readonly leftOut?: DryRunReport;
  readonly assertions: CrateAssertions;
  readonly level: number;
  readonly signing: Signing | undefined;
  /** The bytes of the catalog that were sent to the machine's bolt so far. */
  sent: number;
  readonly begunAt: Micros;
  /** When the catalog is sent anew after a broken stream, and how often that has happened. */
  retryAt: Micros | null;
  retries: number;
}

/** A dry run on a machine of this bolt. */
export interface DryRunJob extends Omit<DryRunTarget, "bolt"> {
  /** The bolt whose operator ordered the dry run. */
  readonly asker: BoltId;
  readonly parts: readonly Uint8Array[];
  readonly received: number;
  readonly signing?: Signing | undefined;
  /** The call that waits for the report; null while pages are missing. */
  readonly call: CallId | null;
  readonly until: Micros;
}

export interface DryRuns {
  readonly orders: Map<CallId, DryRunOrder>;
  readonly jobs: Map<number, DryRunJob>;
  /** Kept versions that are being loaded for agents. */
  loads: number;
}

/** What this bolt knows of signed policies: lists of authors, and the releases that they sign (authors.ts). */
export interface AuthorsState {
  /** The newest list and release that this bolt has accepted; null before the first. */
  held: SignedPosition | null;
  /** The list, release and signatures of each signed policy here, by its digest. */
  readonly versions: Map<string, VersionPosition>;
}

/**
 * The versions that this server's stacks/ folder is based on: those known at its last publish or pull (stacks-base.ts).
 * These names are on disk.
 */
export interface StacksBase {
  /** The last POLICY row of each bolt. */
  readonly rows: readonly string[];
  /** The digest of a signed policy without its signatures; null for an unsigned one. */
  readonly body: string | null;
  /** The server came back from a backup, whose stacks/ knows no version above this one. */
  readonly restoredAt?: number | undefined;
  /** The digests of the newest policies that were published at this server from the other kind of folder since. */
  readonly lacks?: readonly string[] | undefined;
  /** The base of the folders on other machines, once one of them was published or pulled. */
  readonly remote?: StacksBase | undefined;
}

/** A version that a freeze names (frozen.ts). */
export interface FrozenVersion extends Pick<Version, "row" | "version" | "tree"> {
  /** Null until they are read. */
  bytes: Uint8Array | null;
}

export interface ComparedSides {
  /** Names the live version and the newest rival. */
  readonly key: string;
  /** What each of the two has changed; empty until that is known. */
  readonly changes: readonly (readonly string[])[];
  readonly rival: PolicyImage | null;
}

/** `trees`: the rival, the live version, and the last that both knew, if there is one. `policies`: those loaded so far. */
export interface LoadingSides {
  readonly type: "sides";
  readonly key: string;
  readonly rival: PolicyVersion;
  readonly trees: readonly string[];
  readonly policies: readonly Uint8Array[];
}

export interface FrozenState {
  versions: readonly FrozenVersion[];
  /** The digests of those that are not kept, because a rollback has withdrawn them. */
  withdrawn: readonly string[];
  isLoading: boolean;
}

/** The room as plain state. */
export interface PolicyState {
  /** Digests of the policies on disk, with their lengths. */
  readonly held: ReadonlyMap<string, number>;
  /** Digests of the held policies that this build cannot read or must not serve, with the reason. */
  readonly unservable: ReadonlyMap<string, string>;
  /** The history of the standalone server, or the policy that it served last; oldest first. */
  readonly standaloneHistory: readonly PolicyVersion[];
  /** See past-versions.ts. */
  readonly pastVersions: readonly PolicyVersion[];
  /** The number of the first version that this process has added to that history. */
  readonly firstPublishedAlone: number | null;
  /** The first POLICY row of a spanner founded here is being written, which no operator has ordered. */
  readonly isWritingUnasked: boolean;
  readonly publishing: ReadonlyMap<CallId, PendingPublish>;
  /** Publishes that wait for other bolts to list their machines (census.ts). */
  readonly censuses: ReadonlyMap<CallId, PublishRequest>;
  readonly readers: ReadonlyMap<CallId, PendingReaders>;
  readonly computing: ReadonlyMap<CallId, PendingWork>;
  readonly withdrawnChecks: ReadonlyMap<CallId, WithdrawnCheck>;
  readonly dryRuns: DryRuns;
  readonly fetch: PolicyFetch | null;
  /** The number of fetches begun so far, from which each gets its `number`. */
  readonly fetches: number;
  /** What had come of a policy when the last bolt stopped answering. */
  readonly broken: Pick<PolicyFetch, "tree" | "parts"> | null;
  /** Digests of the fetched policies that are being stored. */
  readonly storing: ReadonlySet<string>;
  /** Digest of the policy that is being loaded to be served. */
  readonly loading: string | null;
  /** Whether the base of a rollout is being loaded. */
  readonly isLoadingBase: boolean;
  /** The rollout of the served version, finished or not, if the history has lost that version (base.ts). */
  readonly undoneRollout: Staged | null;
  readonly frozen: FrozenState;
  /** The comparison of the present conflict, once it has begun (conflict.ts). */
  readonly sides: ComparedSides | null;
  /** The time of the next fetch after no bolt had a policy, and the number of failures. */
  readonly retryAt: Micros | null;
  readonly failures: number;
  /** Digests of the policies that are skipped until `retryAt`, so that older ones are fetched meanwhile. */
  readonly unavailable: ReadonlySet<string>;
  /** Digests of the policies that no bolt has supplied, although they were asked for more than once. */
  readonly missing: ReadonlySet<string>;
  readonly authors: AuthorsState;
  readonly base: StacksBase | null;
  readonly files: FilesState;
  readonly archive: ArchiveState;
}

/** The continuations of this room, by operation. */
export interface PolicyContinuations {
  readonly load:
    | { readonly type: "copied-policy"; readonly number: number }
    | KeptRead
    | { readonly type: "archive"; readonly tree: string }
    | { readonly type: "serve"; readonly version: PolicyVersion }
    | { readonly type: "base"; readonly tree: string }
    | { readonly type: "frozen"; readonly tree: string }
    | LoadingSides
    | { readonly type: "page"; readonly call: CallId }
    | { readonly type: "withdrawn"; readonly call: CallId }
    | {
        readonly type: "dry-run-version";
        readonly call: CallId;
        readonly hostname: Hostname;
        readonly of: PolicyVersion;
      };
  readonly call:
    | { readonly type: "withdrawn"; readonly call: CallId }
    | { readonly type: "dry-run-page"; readonly call: CallId }
    | { readonly type: "dry-run-push"; readonly job: number }
    | ({ readonly type: "file-part" } & AskedPart)
    | { readonly type: "fetch"; readonly number: number; readonly at: number; readonly askedMs: number };
  readonly store:
    | { readonly type: "pulled"; readonly call: CallId; readonly base: StacksBase; readonly answer: PolicyAnswer }
    | { readonly type: "authors-reset"; readonly call: CallId; readonly held: SignedPosition }
    | { readonly type: "fetched"; readonly tree: string; readonly length: number }
    | {
        readonly type: "standalone";
        readonly call: CallId;
        readonly version: PolicyVersion;
        readonly past: readonly PolicyVersion[];
      };
  readonly compute:
    | { readonly type: "read"; readonly bytes: Uint8Array; readonly next: ReadContinuation }
    | ({ readonly type: "sides" } & Omit<ComparedSides, "rival">)
    | { readonly type: "prepared"; readonly call: CallId; readonly bytes: Uint8Array }
    | { readonly type: "reported"; readonly call: CallId; readonly reported: NonNullable<PublishRequest["reported"]> }
    | { readonly type: "returning"; readonly call: CallId; readonly returning: Packed<Returning> }
    | { readonly type: "changes"; readonly comparison: Comparison; readonly found: Packed<Found> };
  readonly file: FileContinuation;
  readonly gather:
    | { readonly type: "census" }
    /** `from`: for each bolt, the offset of the page of old agents that it was asked for; null after the last. */
    | { readonly type: "readers"; readonly from: Map<BoltId, number | null> };
}
export type PolicyContinuation = PolicyContinuations[keyof PolicyContinuations];

/** What a policy is read for. */
export type ReadContinuation =
  | Extract<PolicyContinuations["load"], { type: "serve" | "base" | "frozen" | "dry-run-version" }>
  | { readonly type: "fetched"; readonly tree: string };

export type PolicyContext = PolicyRoomContext<PolicyContinuations>;

/** A comparison that waits for bytes. */
export interface Comparison {
  readonly call: CallId;
  readonly version: PolicyVersion;
  /** The version that was served before it; null for the first. */
  readonly before: PolicyVersion | null;
  /** Set if only the changes for this machine are wanted. */
  readonly machine: NamedMachine | undefined;
  /** The bytes loaded so far: first of the version, then of the one before it. */
  readonly policies: readonly Uint8Array[];
  /** The changed files that are still to be read; null until the policies have been compared. */
  readonly unread: readonly FileSource[] | null;
  readonly read: readonly { readonly digest: string; readonly bytes: Uint8Array }[];
}

/** The result of a comparison: the files to read first, or else the changes. */
export type Found = Outcome<
  | { readonly unread: readonly FileSource[] }
  | Pick<Extract<PolicyAnswer, { type: "policy-changes" }>, "changes" | "more" | "texts" | "machine">
>;

/** The state as the files of the room use it. */
export interface PolicyRoom {
  readonly cache: PolicyCache;
  readonly held: Map<string, number>;
  readonly unservable: Map<string, string>;
  standaloneHistory: readonly PolicyVersion[];
  pastVersions: readonly PolicyVersion[];
  firstPublishedAlone: number | null;
  isWritingUnasked: boolean;
  readonly publishing: Map<CallId, PendingPublish>;
  readonly censuses: Map<CallId, PublishRequest>;
  readonly readers: Map<CallId, PendingReaders>;
  readonly computing: Map<CallId, PendingWork>;
  readonly withdrawnChecks: Map<CallId, WithdrawnCheck>;
  readonly dryRuns: DryRuns;
  fetch: PolicyFetch | null;
  fetches: number;
  broken: PolicyState["broken"];
  readonly storing: Set<string>;
  loading: string | null;
  isLoadingBase: boolean;
  undoneRollout: Staged | null;
  readonly frozen: FrozenState;
  sides: ComparedSides | null;
  retryAt: Micros | null;
  failures: number;
  readonly unavailable: Set<string>;
  readonly missing: Set<string>;
  readonly authors: AuthorsState;
  base: StacksBase | null;
  readonly files: FilesState;
  readonly archive: ArchiveState;
}

export const publishingLimits = {
  /** Policies that are published at once; each is held whole. */
  publishing: 8,
  /** Size of a page between bolts, which stays under 64 KiB with its frame. */
  pageBytes: 61_440,
} as const;
