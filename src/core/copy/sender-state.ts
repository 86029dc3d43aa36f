/** The state of the primary's end of a copy, what it may read, and what it can ask for. */
import type { Refusal } from "../kernel/refusal.ts";
import { micros, type Micros } from "../kernel/time.ts";
import {
  copiedTables,
  type CheckedTable,
  type CopiedTable,
  type LogQuery,
  type Position,
  type ScanCursor,
  type ScanQuery,
} from "../protocol/copy.ts";
import type { CopyOperation } from "../protocol/durable.ts";
import type { CopyHead, CopyMessage } from "../wire/copy-messages.ts";
import type { Verifier } from "../wire/signatures.ts";
import type { History } from "./history.ts";

/** One at a time; its outcome comes before the next. */
export type SenderAction =
  | { readonly type: "ask"; readonly message: CopyMessage }
  | { readonly type: "load"; readonly query: LogQuery | ScanQuery }
  /** Commits that a standby has answered. */
  | { readonly type: "pair" }
  /** On the seed of its own database. */
  | { readonly type: "restore"; readonly operation: CopyOperation }
  | { readonly type: "restart" };

export type SenderPhase =
  | { readonly type: "greeting" }
  | { readonly type: "comparing"; readonly copy: CopyHead }
  /** `base`: the position at the first page. */
  | { readonly type: "scanning"; readonly cursor: ScanCursor; readonly base: Position | null }
  /** `end`: the position at the last page. */
  | { readonly type: "replaying"; readonly at: Position; readonly end: Position }
  | { readonly type: "following" }
  | { readonly type: "restoring"; readonly at: Position; readonly cursor: ScanCursor };

/** A `peer check` under way. It has ended when no pages are left. */
export interface Check {
  cursor: ScanCursor | null;
  pagesLeft: number;
  /** A page of the primary, to be compared once the copy is at that position. */
  page: {
    readonly at: Position;
    readonly query: ScanQuery;
    readonly bytes: Uint8Array;
    readonly records: number;
    readonly next: string | null;
  } | null;
  readonly tables: CheckedTable[];
}

export interface Sender {
  phase: SenderPhase;
  /** To be done before the phase goes on. */
  queue: SenderAction[];
  /** Whether the standby's answer on this stream was judged. */
  isHeard: boolean;
  /** The position of the copy as last told; `acknowledged` only if it is one of this history. */
  copyAt: number | null;
  acknowledged: Position | null;
  problem: Refusal | null;
  /** Why the next greeting leads to a seed. */
  reseed: "ordered" | "out-of-step" | null;
  /** The digest at which a seed was to be finished, until the standby says that it was. */
  finishing: string | null;
  /** Seeds in a row during which more was written than the log keeps. */
  overruns: number;
  /** The copy was last seen to have writes that this starting server can take back. */
  isCopyAhead: boolean;
  check: Check | null;
  failures: number;
  retryAt: Micros;
  /** Leaves the processor to check-ins, unless somebody waits for the copy. */
  restUntil: Micros;
  heartbeatAt: Micros;
}

export interface SenderView {
  readonly now: Micros;
  /** The newest commit on the primary's disk; null before its first logged one. */
  readonly head: Position | null;
  readonly history: History;
  /** Null once the bolt has started. `seenMs`: the latest time in its database. */
  readonly starting: { readonly seenMs: number } | null;
  readonly isAwaited: boolean;
  /** Older runs are being deleted, on each side in an order of its own. */
  readonly retainedSinceMs: number;
  readonly pageRecords: number;
  readonly verifier: Verifier;
}

export function newSender(): Sender {
  const times = { retryAt: micros(0), restUntil: micros(0), heartbeatAt: micros(0) };
  const unknown = { isHeard: false, copyAt: null, acknowledged: null, problem: null, isCopyAhead: false };
  const seeds = { reseed: null, finishing: null, overruns: 0 };
  return { phase: { type: "greeting" }, queue: [], check: null, failures: 0, ...seeds, ...unknown, ...times };
}

export const firstCursor: ScanCursor = { table: copiedTables[0], after: "" };

/** Null at the end of the last table. `next`: that of the page at this cursor. */
export function cursorAfter({ table }: ScanCursor, next: string | null): ScanCursor | null {
  if (next !== null) return { table, after: next };
  const following = copiedTables[copiedTables.indexOf(table) + 1];
  return following === undefined ? null : { table: following, after: "" };
}

/** Records in a page, of the tables where one can have megabytes. */
const largeRecords: Partial<Record<CopiedTable, number>> = { policies: 1, settings: 8 };

export function scanAt({ table, after }: ScanCursor, { pageRecords }: SenderView, heldSinceMs = 0): ScanQuery {
  return { type: "scan", table, after, heldSinceMs, limit: largeRecords[table] ?? pageRecords };
}
