/**
 * The state, inputs and actions of the sender (sender.ts): the primary's end of the copy that its standby keeps.
 *
 * A position identifies a commit. A seed is a full transfer of the database: a scan of all tables, and then a replay of
 * the commits that were made during the scan.
 */
import type { Refusal } from "../kernel/refusal.ts";
import { micros, type Micros } from "../kernel/time.ts";
import {
  copiedTables,
  scanRecordsMax,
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

/**
 * The sender gets the outcome of each action before it asks for the next, except for `ask`. Several messages can await
 * their replies, which come in the same order.
 */
export type SenderAction =
  | { readonly type: "ask"; readonly message: CopyMessage }
  /** Asks the standby whether the conversation can go on after a break. */
  | { readonly type: "resume" }
  | { readonly type: "load"; readonly query: LogQuery | ScanQuery }
  /** Records in the database that a standby has answered. */
  | { readonly type: "pair" }
  /** Performs an operation on the seed that will replace the primary's own database. */
  | { readonly type: "restore"; readonly operation: CopyOperation }
  | { readonly type: "restart" };

export type SenderPhase =
  | { readonly type: "greeting" }
  | { readonly type: "comparing"; readonly copy: CopyHead }
  /** `base` is the primary's position when the first page was read. */
  | { readonly type: "scanning"; readonly cursor: ScanCursor; readonly base: Position | null }
  /** `end` is the primary's position when the last page was read. */
  | { readonly type: "replaying"; readonly at: Position; readonly end: Position }
  /** `sent` is the last commit that was sent. `hasBacklog` means that its page of the log had no room for the next. */
  | { readonly type: "following"; readonly sent: Position; readonly hasBacklog: boolean }
  | { readonly type: "restoring"; readonly at: Position; readonly cursor: ScanCursor };

/** A page of the primary's tables, as it was at the position `at`. */
export interface CheckedPage {
  readonly at: Position;
  readonly query: ScanQuery;
  readonly digest: string;
  readonly records: number;
}

/** A `peer check` under way. It has ended when no pages are left, and none is still to be compared. */
export interface Check {
  cursor: ScanCursor | null;
  pagesLeft: number;
  /** The page to ask the standby for, once the commits up to its position are sent. */
  page: CheckedPage | null;
  /** The pages that the standby was asked for, the oldest first. */
  readonly asked: CheckedPage[];
  readonly tables: CheckedTable[];
}

export interface Sender {
  phase: SenderPhase;
  /** Actions that run before the phase continues. */
  queue: SenderAction[];
  /** The phase and the queue wait for the standby to resume the conversation after a break. */
  isInterrupted: boolean;
  /** Whether the standby's greeting on this stream has been evaluated. */
  isHeard: boolean;
  /** The position that the standby last reported. It is `acknowledged` only if it is in the primary's history. */
  copyAt: number | null;
  acknowledged: Position | null;
  problem: Refusal | null;
  /** Why the next greeting leads to a seed. */
  reseed: "ordered" | "out-of-step" | null;
  /** The digest sent with `finish-seed`, kept until the standby acknowledges it. */
  finishing: string | null;
  /** The number of seeds in a row that failed because more was written meanwhile than the log keeps. */
  overruns: number;
  /** The copy was last seen to have writes that this starting server can take back. */
  isCopyAhead: boolean;
  check: Check | null;
  failures: number;
  retryAt: Micros;
  /** The sender rests until then to leave the processor to check-ins, unless somebody waits for the copy. */
  restUntil: Micros;
  heartbeatAt: Micros;
}

export interface SenderView {
  readonly now: Micros;
  /** The newest commit on the primary's disk; null before its first logged one. */
  readonly head: Position | null;
  readonly history: History;
  /** Null once the bolt has started. `seenMs` is the latest time recorded in its database. */
  readonly starting: { readonly seenMs: number } | null;
  /** Whether somebody waits for the copy, so that the sender must not rest. */
  readonly isAwaited: boolean;
  /** A check skips runs before this time, because each side deletes them in its own order. */
  readonly retainedSinceMs: number;
  /** The most records in any page, and the size at which it ends early, so that no step of either server takes long. */
  readonly pageRecords: number;
  readonly pageBytes: number;
  readonly verifier: Verifier;
}

/** The state of the conversation with the standby. */
export interface SenderLine {
  /** The messages that await their replies, the oldest first. */
  readonly open: readonly CopyMessage[];
  /** Whether a further message would go out at once. */
  readonly hasRoom: boolean;
}

export function newSender(): Sender {
  const times = { retryAt: micros(0), restUntil: micros(0), heartbeatAt: micros(0) };
  const unknown = { isHeard: false, copyAt: null, acknowledged: null, problem: null, isCopyAhead: false };
  const seeds = { reseed: null, finishing: null, overruns: 0 };
  return {
    phase: { type: "greeting" },
    queue: [],
    isInterrupted: false,
    check: null,
    failures: 0,
    ...seeds,
    ...unknown,
    ...times,
  };
}

export const firstCursor: ScanCursor = { table: copiedTables[0], after: "" };

/** The cursor of the next page, given `next` of the page just read. Null after the end of the last table. */
export function cursorAfter({ table }: ScanCursor, next: string | null): ScanCursor | null {
  if (next !== null) return { table, after: next };
  const following = copiedTables[copiedTables.indexOf(table) + 1];
  return following === undefined ? null : { table: following, after: "" };
}

/**
 * A page of this server's database. A policy can have megabytes, and so has a page to itself. A seed's pages of runs are
 * the longest, because each commit of runs rewrites much of the standby's index of them.
 */
export function scanAt({ table, after }: ScanCursor, view: SenderView, purpose: "seed" | "check"): ScanQuery {
  const isSeed = purpose === "seed";
  const records = isSeed && table === "runs" ? view.pageRecords : Math.min(view.pageRecords, scanRecordsMax);
  const size = { limit: table === "policies" ? 1 : records, bytesMax: view.pageBytes };
  return { type: "scan", table, after, heldSinceMs: isSeed ? 0 : view.retainedSinceMs, ...size };
}

/** A standby bounds its pages only by the number of records, so they are fewer. A setting can have megabytes too. */
const readRecords: Partial<Record<CopiedTable, number>> = { policies: 1, settings: 8 };
const readRecordsMax = 128;

/** A page of the standby's copy. */
export function readAt({ table, after }: ScanCursor, { pageRecords }: SenderView): ScanQuery {
  const limit = readRecords[table] ?? Math.min(pageRecords, readRecordsMax);
  return { type: "scan", table, after, heldSinceMs: 0, limit };
}
