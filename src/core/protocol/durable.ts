/**
 * The types of a bolt's durable state: writes, drafts (statements that the host signs and stores in the same
 * transaction), and queries of stored data. A standby can replay the writes without any other state.
 */
import type { BoltId, EnvoyId, RowId } from "../kernel/id.ts";
import type { Secret } from "../kernel/verified.ts";
import { settingPrefixes } from "../kernel/stored-settings.ts";
import type { EnvoyRecord } from "../fleet-model/record.ts";
import type { EnvoyStatus, Health, Presence, Run, RunPosition } from "../fleet-model/run.ts";
import type {
  Assignment,
  Fallback,
  SignedAssignment,
  SignedFallback,
  SignedEnrollmentToken,
  EnrollmentToken,
} from "../fleet-model/statement.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { CopiedEnvoysPage, CopiedEnvoysQuery, LogEntry, LogQuery, Position, ScanQuery } from "./copy.ts";
import type { Profile, SignedProfile } from "../roster/profile.ts";
import type { RowDraft, SignedRow } from "../roster/row.ts";
import type { FleetCopyWrite, SavedFleetCopy } from "./fleet.ts";
import type { JournalPage, JournalRecord, StoredJournalQuery } from "./journal.ts";
import type { SavedSettings } from "./removals.ts";
import type { SignedReport } from "./rollout-reports.ts";
import type { RemovalPage } from "../fleet-model/removal-page.ts";
import type { LastName, UnusedNamesPage, UnusedNamesQuery } from "./last-names.ts";

/**
 * One durable write, which replaces an earlier one of the same name. Profiles and high-water marks only rise: a lower
 * one is ignored, except for a profile of another spanner.
 */
export type Write =
  | { readonly type: "row"; readonly row: SignedRow }
  | { readonly type: "profile"; readonly profile: SignedProfile }
  /** Deletes all rows, profiles and copies of fleets before the bolt joins another spanner. */
  | { readonly type: "reset" }
  /** The number of the newest beacon of a peer, against replays after a restart. */
  | { readonly type: "high-water"; readonly author: BoltId; readonly incarnation: number; readonly number: number }
  /** An entry of the journal; the write also deletes those up to the number `forgetUpTo`. */
  | { readonly type: "journal"; readonly record: JournalRecord; readonly forgetUpTo: number }
  /** Small state of one room as JSON text. */
  | { readonly type: "setting"; readonly name: string; readonly value: string }
  /** The record of an envoy with its last assignment. */
  | { readonly type: "envoy"; readonly record: EnvoyRecord; readonly assignment: SignedAssignment | null }
  /** Deletes the record, health, presence and `envoySettings` of an envoy. Its runs stay until they expire. */
  | { readonly type: "forget"; readonly envoy: EnvoyId }
  /**
   * A run and the resulting health. `heldMs`: when this bolt received it. The write also deletes some of the runs
   * received before `forgetMs`, and those of this envoy beyond its limit.
   */
  | {
      readonly type: "run";
      readonly envoy: EnvoyId;
      readonly run: Run;
      readonly health: Health;
      readonly heldMs: number;
      readonly forgetMs: number;
    }
  /** A run from another disk: of a seed (the first full copy to a standby), or of an envoy's former bolt. */
  | ({ readonly type: "past-run" } & StoredRun)
  | { readonly type: "health"; readonly envoy: EnvoyId; readonly health: Health }
  /**
   * An entry of the replication log. The write also deletes the entries before the first one that reaches both bounds
   * of `keepFrom`; the new entry itself must reach them.
   */
  | {
      readonly type: "log";
      readonly entry: LogEntry;
      readonly keepFrom: { readonly number: number; readonly offset: number };
    }
  /** The last check-in of an envoy, and whether a push waits for it. */
  | { readonly type: "presence"; readonly envoy: EnvoyId; readonly presence: Presence }
  | FleetCopyWrite
  /** A policy by the digest of its bytes; null deletes it. */
  | { readonly type: "policy"; readonly digest: string; readonly bytes: Uint8Array | null }
  /** Evidence of a fault for the operator; only the newest 1,000 are kept. */
  | { readonly type: "evidence"; readonly about: BoltId; readonly wallMs: number; readonly text: string };

/** The names of the settings that belong to one envoy. */
export function envoySettings(envoy: EnvoyId): Readonly<Record<"failing" | "runsLeft" | "handed", string>> {
  const { failing, runsLeft, handed } = settingPrefixes;
  return { failing: failing + envoy, runsLeft: runsLeft + envoy, handed: handed + envoy };
}

/** The writes that reach a standby. */
export type CopiedWrite = Exclude<Write, { type: "log" | "fleet-copy" }>;

export function isCopied(write: Write): write is CopiedWrite {
  return write.type !== "log" && write.type !== "fleet-copy";
}

/** A value that the host signs and stores; `stored` returns the signed ones in the order of the drafts. */
export type Draft =
  | { readonly type: "row"; readonly draft: RowDraft; /** Null: the bolt's own key. */ readonly as: Secret | null }
  | { readonly type: "profile"; readonly profile: Profile }
  /** Stored together with its record. */
  | { readonly type: "assignment"; readonly assignment: Assignment; readonly record: EnvoyRecord }
  | { readonly type: "enrollment-token"; readonly token: EnrollmentToken }
  | { readonly type: "fallback"; readonly fallback: Fallback }
  /** A page of the removal log, which is stored in this slot. */
  | { readonly type: "removals"; readonly slot: number; readonly payload: Uint8Array }
  /** A report of a rollout, which is only signed. It leaves the bolt after the writes that it speaks of. */
  | { readonly type: "rollout-report"; readonly payload: Uint8Array }
  /** This bolt's consent to take over from a leaver. */
  | { readonly type: "consent"; readonly genesis: RowId; readonly leaver: BoltId };

/** A draft after the host signed and stored it. */
export type Signed =
  | { readonly type: "row"; readonly row: SignedRow }
  | { readonly type: "profile"; readonly profile: SignedProfile }
  | { readonly type: "assignment"; readonly assignment: SignedAssignment; readonly record: EnvoyRecord }
  | { readonly type: "enrollment-token"; readonly token: SignedEnrollmentToken }
  | { readonly type: "fallback"; readonly fallback: SignedFallback }
  | { readonly type: "removals"; readonly slot: number; readonly page: RemovalPage }
  | { readonly type: "rollout-report"; readonly report: SignedReport }
  | { readonly type: "consent"; readonly signature: Uint8Array };

/** The durable state at a start. Its rows come from the bolt's own checksummed disk and are not verified again. */
export interface SavedState extends SavedSettings {
  readonly rows: readonly SignedRow[];
  readonly profiles: readonly SignedProfile[];
  readonly highWater: readonly { readonly author: BoltId; readonly incarnation: number; readonly number: number }[];
  readonly envoys: readonly { readonly record: EnvoyRecord; readonly assignment: SignedAssignment | null }[];
  readonly fleetCopies?: readonly SavedFleetCopy[];
  readonly health: readonly { readonly envoy: EnvoyId; readonly health: Health }[];
  readonly presence: readonly { readonly envoy: EnvoyId; readonly presence: Presence }[];
  readonly policies: readonly { readonly digest: string; readonly bytes: Uint8Array }[];
  /** The newest entry of the replication log, and the offset after it; absent if the database never had a log. */
  readonly log?: { readonly position: Position; readonly end: number };
}

/** Queries of durable state that is not in memory; answered in pages. */
export type LoadQuery =
  | { readonly type: "evidence"; readonly about: BoltId | null; readonly limit: number }
  | StoredJournalQuery
  | LogQuery
  | ScanQuery
  | StoredPolicyQuery
  | UnusedNamesQuery
  | StoredRunQuery;

/** What a bolt may load: from its store, or from the copies that it keeps. */
export type BoltQuery = LoadQuery | CopiedEnvoysQuery | { readonly type: "copied-tokens"; readonly primary: BoltId };

/** A range of the bytes of a policy. */
export interface StoredPolicyQuery {
  readonly type: "policy";
  /** If set, the query reads the copy of this bolt's database. */
  readonly copyOf?: BoltId;
  readonly digest: string;
  readonly from: number;
  readonly limit: number;
}

/** Runs, the newest first: by start, then envoy, then number. */
export interface StoredRunQuery {
  readonly type: "runs";
  /** If set, the query reads the copy of this bolt's database. */
  readonly copyOf?: BoltId;
  readonly envoy: EnvoyId | null;
  /** Only the runs of forgotten machines for which `wasCalled` holds with this text. */
  readonly lastName?: string;
  /** Only the run with this number; null: any. */
  readonly number: number | null;
  /** Only runs with this status; null: any. */
  readonly status: EnvoyStatus | null;
  /** Bounds of the start by the machines' wall clocks, ms: `sinceMs` inclusive, `beforeMs` exclusive. */
  readonly sinceMs: number | null;
  readonly beforeMs: number | null;
  /** Only runs that no other of their envoy follows. A copy then gives hostnames only of envoys that it serves. */
  readonly newestOnly?: true | undefined;
  /** Only runs after this position. */
  readonly after: RunPosition | null;
  /** Whether to include outcomes; a page without them has more runs. */
  readonly outcomes: boolean;
  readonly limit: number;
}

export interface StoredRun {
  readonly envoy: EnvoyId;
  /** When this bolt received it. */
  readonly heldMs: number;
  readonly run: Run;
}

/**
 * The result of a query. A page of runs has at most `runPageMax` runs and `runPageBytes` bytes, but at least one run if
 * any is left.
 */
export type LoadPage =
  | JournalPage
  | CopiedEnvoysPage
  | UnusedNamesPage
  /** The setting with the enrollment tokens of a primary, as its copy has it. */
  | { readonly type: "copied-tokens"; readonly value: string }
  | { readonly type: "log"; readonly entries: readonly LogEntry[] }
  | ScanPage
  /**
   * A closed or damaged store gives this instead of a `log` or `scan` page, because an empty page would be believed.
   */
  | { readonly type: "unreadable" }
  | {
      readonly type: "evidence";
      readonly evidence: readonly { readonly about: BoltId; readonly wallMs: number; readonly text: string }[];
    }
  /** `bytes` is null if the policy is not stored here. `length` is that of the whole policy. */
  | { readonly type: "policy"; readonly bytes: Uint8Array | null; readonly length: number }
  /** `more` says whether further runs follow. `hostnames` is set only in a page from a copy. */
  | {
      readonly type: "runs";
      readonly runs: readonly StoredRun[];
      readonly more: boolean;
      readonly hostnames?: ReadonlyMap<EnvoyId, Hostname>;
      readonly lastNames?: ReadonlyMap<EnvoyId, LastName>;
    };

export interface ScanPage {
  readonly type: "scan";
  /** Runs may come encoded, because they are many and are only passed on. */
  readonly writes: readonly (CopiedWrite | EncodedWrites)[];
  /** The `after` of the following page; null at the end of the table. */
  readonly next: string | null;
  /** Set if `bytesMax` has ended the page: the limit that gives the same page without it. */
  readonly limit?: number;
}

/** So many writes, as `encodeWrites` gives them. */
export interface EncodedWrites {
  readonly type: "encoded";
  readonly count: number;
  readonly bytes: Uint8Array;
}

/** Runs of one envoy that are kept. */
export const runsOfEnvoyMax = 100;
export const runPageMax = 200;
export const runPageBytes = 61_440;

export type StoreFailure = "full" | "read-only" | "fsync" | "stopped";

/** An operation on the copy of one bolt's database, or on the seed: a new copy that is being filled beside it. */
export type CopyOperation =
  /** Opens the copy and discards any unfinished seed. The outcome is `opened`. */
  | { readonly type: "open" }
  | { readonly type: "close" }
  | { readonly type: "begin-seed" }
  | { readonly type: "commit"; readonly to: "copy" | "seed"; readonly writes: readonly Write[] }
  /** After these last writes the seed replaces the copy in one step. The outcome is `opened`. */
  | { readonly type: "finish-seed"; readonly writes: readonly Write[]; readonly keepsPrevious: boolean }
  | { readonly type: "load"; readonly query: LoadQuery };

/** `bytes` is the size of the copy and the seed on disk. */
export type CopyOutcome =
  | { readonly type: "opened"; readonly saved: SavedState | null; readonly bytes: number }
  | { readonly type: "done"; readonly bytes: number }
  | { readonly type: "loaded"; readonly page: LoadPage }
  /**
   * If `why` is `full`, the disk had no room and nothing was tried. After any other failure the copy must be reopened.
   */
  | { readonly type: "failed"; readonly why: string };
