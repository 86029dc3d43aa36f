/**
 * Messages between the server's thread and the thread that owns the database: plain values and bytes, which can be
 * copied between threads. Responses come in the order of the requests.
 */
import type { Refusal } from "../../core/kernel/refusal.ts";
import type {
  LoadPage,
  SavedState,
  ScanPage,
  StoredPolicyQuery,
  StoredRunQuery,
  StoreFailure,
  Write,
} from "../../core/protocol/durable.ts";
import type { LogQuery, ScanQuery } from "../../core/protocol/copy.ts";
import type { StoredJournalQuery } from "../../core/protocol/journal.ts";
import type { FileState } from "./file-guard.ts";
import type { UnusedNamesQuery } from "../../core/protocol/last-names.ts";

/** One write in columns. Ids are bytes. */
export type PlainWrite =
  | ({ readonly type: "row" } & PlainRow)
  | ({ readonly type: "profile" } & PlainProfile)
  | { readonly type: "reset" }
  | PlainFleetCopyWrite
  | Extract<Write, { type: "journal" | "log" }>
  | { readonly type: "past-run"; readonly run: PlainRun }
  | ({ readonly type: "health" } & PlainHealth)
  | ({ readonly type: "high-water" } & PlainHighWater)
  | ({ readonly type: "setting" } & PlainSetting)
  | ({ readonly type: "envoy" } & PlainEnvoy)
  | { readonly type: "forget"; readonly key: Uint8Array; readonly settings: readonly string[] }
  | ({ readonly type: "presence" } & PlainPresence)
  | { readonly type: "run"; readonly run: PlainRun; readonly health: Uint8Array; readonly forgetMs: number }
  | ({ readonly type: "policy" } & PlainPolicy)
  | { readonly type: "no-policy"; readonly digest: Uint8Array }
  | ({ readonly type: "evidence" } & PlainEvidence);

export interface PlainRow {
  readonly id: Uint8Array;
  readonly payload: Uint8Array;
  readonly signature: Uint8Array;
  /** The kind of the row's body, as the release that stored it understood it. */
  readonly judged: string;
}
export interface PlainProfile {
  readonly origin: Uint8Array;
  readonly genesis: Uint8Array;
  readonly term: number;
  readonly incarnation: number;
  readonly seq: number;
  readonly payload: Uint8Array;
  readonly signature: Uint8Array;
}
export interface PlainFleetHead {
  readonly genesis: Uint8Array;
  readonly seenMs: number;
  readonly payload: Uint8Array;
  readonly signature: Uint8Array;
}
export interface PlainFleetCopyWrite {
  readonly type: "fleet-copy";
  readonly author: Uint8Array;
  readonly head: PlainFleetHead | null;
  readonly added: readonly { readonly digest: Uint8Array; readonly payload: Uint8Array }[];
  readonly dropped: readonly Uint8Array[];
}
export interface PlainFleetCopy extends PlainFleetHead {
  readonly chunks: readonly Uint8Array[];
}
export interface PlainHighWater {
  readonly author: Uint8Array;
  readonly incarnation: number;
  readonly number: number;
}
export interface PlainSetting {
  readonly name: string;
  readonly value: string;
}
export interface PlainEnvoy {
  readonly key: Uint8Array;
  readonly payload: Uint8Array;
}
export interface PlainHealth {
  readonly key: Uint8Array;
  readonly payload: Uint8Array;
}
export interface PlainPresence {
  readonly key: Uint8Array;
  readonly seenMs: number;
  readonly cadenceMs: number;
  /** 1: offline, 2: pushed. */
  readonly marks: number;
}
export interface PlainRun {
  readonly envoy: Uint8Array;
  readonly number: number;
  readonly startedMs: number;
  readonly heldMs: number;
  /** The index of the status in `statuses`. */
  readonly status: number;
  readonly payload: Uint8Array;
}
export interface PlainPolicy {
  readonly digest: Uint8Array;
  readonly payload: Uint8Array;
}
export interface PlainEvidence {
  readonly about: Uint8Array;
  readonly wallMs: number;
  readonly text: string;
}

/** Everything a start loads. */
export interface StoredRecords extends Pick<SavedState, "log" | "removalPages"> {
  readonly rows: readonly PlainRow[];
  readonly profiles: readonly PlainProfile[];
  readonly marks: readonly PlainHighWater[];
  readonly fleetCopies: readonly PlainFleetCopy[];
  readonly settings: readonly PlainSetting[];
  readonly envoys: readonly PlainEnvoy[];
  readonly health: readonly PlainHealth[];
  readonly presence: readonly PlainPresence[];
  readonly policies: readonly PlainPolicy[];
}

/** A page of a table: as writes, or as records that the server's thread turns into writes. */
export interface ScannedRecords extends Pick<ScanPage, "next" | "limit"> {
  readonly writes?: ScanPage["writes"];
  readonly saved?: Partial<StoredRecords>;
}

/** Why commits fail: for the core, and in words for the log. */
export interface CommitFailure {
  readonly failure: StoreFailure;
  readonly why: string;
}

/** Options of the thread. */
export interface WorkerOptions {
  readonly path: string;
  /** How long to wait for another process to close the file, ms. */
  readonly busyMs: number;
  /** The thread reads all that a start would, and ends; it answers only with a refusal. */
  readonly isCheck?: boolean;
  /** The thread checks every record, answers `read` or with a refusal, and ends. */
  readonly reading?: ReadingOptions;
  readonly tally?: TallyOptions | undefined;
}

export interface ReadingOptions {
  /** The thread runs at a low priority. */
  readonly isPaced: boolean;
  /** Shared memory; 1 ends the reading early. */
  readonly stop: Int32Array;
}

export interface TallyOptions {
  readonly file: string;
  /** False for a standby's copy, which holds only what its primary has sent. */
  readonly isOwn: boolean;
}

export interface ReadThrough {
  /** See tally.ts. */
  readonly count: number;
  /** Damaged runs and entries of the journal. A server starts with them, and leaves them out. */
  readonly damagedRecords: number;
}

/** `as-it-is` freezes the file without the last checkpoint. */
export type Freezing = "with-log" | "as-it-is" | "thawed";

export type StoreRequest =
  | { readonly type: "commit"; readonly batch: readonly PlainWrite[] }
  | { readonly type: "evidence"; readonly about: Uint8Array | null; readonly limit: number }
  | StoredJournalQuery
  | LogQuery
  | ScanQuery
  | UnusedNamesQuery
  | { readonly type: "runs"; readonly query: StoredRunQuery }
  | { readonly type: "policy"; readonly query: StoredPolicyQuery }
  /** Whether the database could be opened again now. */
  | { readonly type: "check-recovery" }
  /** Stops or resumes the writing of the main file, for a copy of it. */
  | { readonly type: "freeze"; readonly freezing: Freezing }
  | { readonly type: "look" }
  | { readonly type: "close" };

export type StoreResponse =
  | { readonly type: "opened"; readonly contents: StoredRecords; readonly count: number }
  | ({ readonly type: "read" } & ReadThrough)
  | { readonly type: "looked"; readonly state: FileState }
  | { readonly type: "refused"; readonly refusal: Refusal }
  /** The next `batches` commits went to the disk in one transaction, or failed together. */
  | { readonly type: "committed"; readonly batches: number; readonly failed: CommitFailure | null }
  | { readonly type: "evidence"; readonly evidence: readonly PlainEvidence[] }
  | { readonly type: "scanned"; readonly records: ScannedRecords }
  | { readonly type: "page"; readonly page: LoadPage; readonly hasDamagedRuns?: boolean }
  | { readonly type: "check-recovery" | "freeze"; readonly why: string | null };
