/**
 * Types for the copy that a standby keeps of its primary's database: positions, status, lookups, and operators'
 * requests. A copy begins with a seed, a transfer of all tables, and then follows the primary's log of commits.
 */
import type { EnvoyRecord } from "../fleet-model/record.ts";
import type { BoltId, EnvoyId } from "../kernel/id.ts";
import type { Refusal } from "../kernel/refusal.ts";
import { between, toMs, type Micros } from "../kernel/time.ts";
import type { Hostname } from "../pattern/hostname.ts";

/** A place in a history of commits (SB-3). */
export interface Position {
  readonly number: number;
  /** The digest of this commit and all before it. */
  readonly digest: string;
  /** A random id of the process that wrote the commit. */
  readonly timeline: string;
  readonly wallMs: number;
}

/** A commit in the replication log. */
export interface LogEntry {
  readonly position: Position;
  /** The size of all entries before it. */
  readonly offset: number;
  /** The encoded writes; empty if they were not logged, so that only a new seed brings a copy to this position. */
  readonly bytes: Uint8Array;
}

/** The room that an entry takes in the log. */
export function loggedBytes({ bytes }: LogEntry): number {
  return bytes.length + 80;
}

/** The entries with these numbers, as far as the log has them and a page holds them. */
export interface LogQuery {
  readonly type: "log";
  readonly from: number;
  readonly to: number;
}

/** All entries of a page begin within this many bytes of the first. */
export const logPageBytes = 49_152;

export function logPage(entries: readonly LogEntry[]): readonly LogEntry[] {
  const end = entries.findIndex(({ offset }) => offset >= (entries[0]?.offset ?? 0) + logPageBytes);
  return end < 0 ? entries : entries.slice(0, end);
}

/**
 * The tables of a copy, in the order in which a seed sends them. Other bolts' fleets are left out: gossip brings them.
 */
export const copiedTables = [
  "evidence",
  "rows",
  "profiles",
  "high-water",
  "settings",
  "envoys",
  "health",
  "presence",
  "policies",
  "journal",
  "runs",
] as const;
export type CopiedTable = (typeof copiedTables)[number];

/** A position in a scan of all tables. `after` is the key of the last record, or empty at the start of a table. */
export interface ScanCursor {
  readonly table: CopiedTable;
  readonly after: string;
}

/**
 * Asks for records in the order of their keys. Evidence is returned whole, whatever the limit, and runs received before
 * `heldSinceMs` are left out.
 */
export interface ScanQuery extends ScanCursor {
  readonly type: "scan";
  /** If set, the query reads the copy of this bolt's database. */
  readonly copyOf?: BoltId;
  readonly limit: number;
  /** A page of settings or runs ends with the record that takes it beyond about this size. It is not on the wire. */
  readonly bytesMax?: number;
  readonly heldSinceMs: number;
}

/** The highest limit that a standby accepts. */
export const scanRecordsMax = 512;

/** The status of replication at the primary. */
export interface SendingStatus {
  /** Null while `peers.standby` names no member. */
  readonly standby: BoltId | null;
  readonly isLinked: boolean;
  /** `unknown`: the standby has not answered on this stream. `stopped`: see `problem`. */
  readonly state: "unknown" | "seeding" | "following" | "restoring" | "stopped";
  readonly problem: Refusal | null;
  /** Whether commits wait for the standby: with `sync: one`, from its first answer on. */
  readonly isSynchronous: boolean;
  /** When a reload ended synchronous replication; null if none did. */
  readonly asynchronousSinceMs: number | null;
  /** The number of the newest commit on this server. */
  readonly position: number;
  /** The number of the newest commit in the standby's complete copy; null if that is unknown or there is no copy. */
  readonly acknowledged: number | null;
  /** Since when the copy lacks something or cannot be reached, by the monotonic clock; see `lagMs`. */
  readonly behindSince: Micros | null;
  readonly waitingWrites: number;
  /**
   * Since when commits have been waiting; null until they have waited five seconds. New ones are then refused (SB-6).
   */
  readonly stalledSinceMs: number | null;
}

/** The status of one primary's copy at the standby. */
export interface KeptStatus {
  readonly primary: BoltId;
  /**
   * Null without a complete copy. `upToMs` is when the copy was last known to be up to date, and `sync` is the
   * primary's setting at that time.
   */
  readonly whole: { readonly position: number; readonly upToMs: number; readonly sync: "none" | "one" } | null;
  /** The moment of `whole.upToMs` by the monotonic clock. */
  readonly upToAt: Micros;
  readonly isSeeding: boolean;
  readonly bytes: number;
  readonly problem: Refusal | null;
}

export interface CopyStatus {
  /** Null without `peers.standby`. */
  readonly sending: SendingStatus | null;
  readonly kept: readonly KeptStatus[];
  /** A copy is still being read from disk, so `kept` may show less than there is. */
  readonly isOpening?: boolean;
}

/** The age of the oldest write that the standby has not acknowledged; null, never 0, when that is unknown. */
export function lagMs({ acknowledged, behindSince }: SendingStatus, now: Micros): number | null {
  if (acknowledged === null) return null;
  return behindSince === null ? 0 : Math.max(1, Math.round(toMs(between(behindSince, now))));
}

/** The records, in all copies kept here, with one of these keys or with this hostname. */
export interface CopiedEnvoysQuery {
  readonly type: "copied-envoys";
  readonly envoys: readonly EnvoyId[];
  readonly hostname: Hostname | null;
  /** In place of these: the records that came by a token whose id begins so. */
  readonly token?: string;
}

export interface CopiedEnvoysPage {
  readonly type: "copied-envoys";
  readonly found: readonly { readonly primary: BoltId; readonly record: EnvoyRecord }[];
}

export type CopyRequest =
  /**
   * Compares some pages of the primary's tables with the copy, from the start or from the `next` of the last answer.
   */
  | { readonly type: "peer-check"; readonly from: ScanCursor | null }
  | { readonly type: "peer-reseed"; readonly dryRun: boolean };

export interface CheckedTable {
  readonly table: CopiedTable;
  readonly records: number;
  readonly isEqual: boolean;
}

export type CopyAnswer =
  | {
      readonly type: "peer-checked";
      readonly position: number;
      readonly tables: readonly CheckedTable[];
      readonly next: ScanCursor | null;
    }
  /** `replaces`: the position of the copy that is set aside; null without one. */
  | {
      readonly type: "peer-reseeding";
      readonly position: number;
      readonly replaces: number | null;
      readonly dryRun: boolean;
    };
