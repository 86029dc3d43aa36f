/**
 * The durable store of a server: `db/vigo.db`, owned by a thread of its own (ST-1 to ST-10). Outcomes come in the
 * order of the calls, each once; after the end of the store or of its thread every commit fails with "stopped".
 *
 *   open --a commit fails--> failed (reads go on)        open or failed --close--> closed
 *
 * A failed store stays failed. `checkRecovery` says when another one can be opened in its place.
 */
import { Worker } from "node:worker_threads";
import { Refused } from "../os/refused.ts";
import { assertNever, required } from "../../core/kernel/assert.ts";
import { idBytes } from "../../core/kernel/id.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import type { StorePort } from "../../core/driver/ports.ts";
import type { LoadPage, LoadQuery, SavedState, StoreFailure, Write } from "../../core/protocol/durable.ts";
import { scanPage } from "./scan.ts";
import type { Verifier } from "../../core/wire/signatures.ts";
import { openRefusal } from "./failure.ts";
import type { StoreResponse, CommitFailure, StoreRequest, WorkerOptions, Freezing, TallyOptions } from "./messages.ts";
import { LiveCopy } from "./live-copy.ts";
import { pageOf, plainOf, savedOf } from "./records.ts";
import { DiskReader, type Reading, type ReadingParts } from "./disk-reading.ts";
import type { FileState } from "./file-guard.ts";

export interface SqliteOptions {
  /** Checks the proofs in rows of kinds that were unknown when they were stored. */
  readonly verifier: Verifier;
  /** How long to wait for another process to close the file, ms; 2,000 by default. */
  readonly busyMs?: number;
  /** Called after each commit with its time from the call to the outcome, ms: for a histogram. */
  readonly onCommitted?: (tookMs: number, failure: StoreFailure | null) => void;
  /** Starts the thread that owns the database; sources that are not compiled need a loader. */
  readonly startThread?: (url: URL, start: WorkerOptions) => Worker;
  /** Where the count of acknowledged commits is kept (tally.ts); nowhere by default. */
  readonly tally?: TallyOptions;
}

/** Counts since the store was opened. */
export interface StoreStats {
  /** Commits whose outcome was success, and the writes in them. */
  readonly batches: number;
  readonly writes: number;
  /** The transactions that the batches took: fewer, because batches that wait together are committed together. */
  readonly transactions: number;
  /** Commits and queries without an outcome yet. */
  readonly waiting: number;
  /** Why commits fail now. */
  readonly failure: StoreFailure | null;
  /** The cause in words, for the log; null while commits succeed. */
  readonly why: string | null;
  /** Whether a query has left out a run that is damaged. */
  readonly hasDamagedRuns: boolean;
}

export interface SqliteStore {
  readonly store: StorePort;
  /** The state at the opening. */
  readonly saved: SavedState;
  /** Its count (tally.ts) at the opening. */
  readonly count: number;
  /** The state of its files; null once it is closed. */
  readonly look: () => Promise<FileState | null>;
  /** Reads all of it from the disk while commits go on. */
  readonly read: (isPaced: boolean) => Promise<Reading>;
  /** Whether another file has taken its place, to which the next opening would apply the log. */
  readonly isMixed: () => Promise<boolean>;
  /** How long the oldest commit has waited. */
  readonly waitMs: () => number;
  /** Finishes the waiting requests, then closes the file. Always the same promise. */
  readonly close: () => Promise<void>;
  /** Copies the database into a new file while commits go on. */
  readonly copyTo: (target: string) => Promise<void>;
  readonly stats: () => StoreStats;
  /** Why a new store in place of this one would fail too; null when it would probably work. */
  readonly checkRecovery: () => Promise<string | null>;
}

const busyMsDefault = 2_000;

/**
 * Opens the database at the path, or makes it when there is none; the folder must be there. Rejects with a
 * `Refused`: DATABASE_BUSY, DATABASE_DAMAGED, DATABASE_FOREIGN, DATABASE_NEWER, STORAGE_READONLY, STORAGE_DENIED,
 * STORAGE_FAILED.
 */
export async function openSqliteStore(path: string, options: SqliteOptions): Promise<SqliteStore> {
  const start: WorkerOptions = { path, busyMs: options.busyMs ?? busyMsDefault, tally: options.tally };
  const startThread = options.startThread ?? startCompiled;
  const thread = startThread(threadUrl(), start);
  const { contents, count } = await opening(thread);
  const store = new ThreadStore(thread, options);
  const copy = new LiveCopy(path, (freezing) => store.freeze(freezing));
  const look = (): Promise<FileState | null> => store.look();
  const inspect: ReadingParts["inspect"] = (file, reading) =>
    lastResponse(startThread(threadUrl(), { path: file, busyMs: 0, reading }));
  const reader = new DiskReader({ path, copy, look, inspect });
  let closing: Promise<void> | undefined;
  try {
    return {
      store,
      saved: savedOf(contents, options.verifier),
      count,
      look,
      read: (isPaced) => reader.read(isPaced),
      isMixed: () => reader.isMixed(),
      waitMs: () => store.waitMs(),
      close: () => (closing ??= Promise.all([store.close(), reader.close()]).then(() => copy.close())),
      copyTo: (target) => copy.to(target),
      stats: () => store.stats(),
      checkRecovery: () => store.checkRecovery(),
    };
  } catch (caught) {
    await store.close();
    throw new Refused(openRefusal(caught, path));
  }
}

/**
 * Why a start would refuse this file; null when it would not. Nobody else may have the file open. All reading happens
 * in a worker thread.
 */
export async function inspectDatabase(path: string): Promise<Refusal | null> {
  const response = await lastResponse(startCompiled(threadUrl(), { path, busyMs: 0, isCheck: true }));
  return response?.type === "refused" ? response.refusal : null;
}

/** Waits for the end of a thread that answers at most once. */
function lastResponse(thread: Worker): Promise<StoreResponse | null> {
  return new Promise((resolve, reject) => {
    let last: StoreResponse | null = null;
    thread.once("message", (response: StoreResponse) => (last = response));
    thread.once("error", reject);
    thread.once("exit", () => resolve(last));
  });
}

function startCompiled(url: URL, start: WorkerOptions): Worker {
  return new Worker(url, { workerData: start, execArgv: [] });
}

/** The thread's program lies beside this one, compiled or not; a single file carries it inside. */
function threadUrl(): URL {
  const sea = process.getBuiltinModule("node:sea");
  if (sea.isSea()) return new URL(`data:text/javascript,${encodeURIComponent(sea.getAsset("sqlite", "utf8"))}`);
  return import.meta.url.endsWith(".ts")
    ? new URL("./worker.ts", import.meta.url)
    : new URL("./worker.js", import.meta.url);
}

/** The first response of the thread. After a refusal the thread has ended, and the file is closed. */
function opening(thread: Worker): Promise<Extract<StoreResponse, { type: "opened" }>> {
  return new Promise((resolve, reject) => {
    let refusal: Refusal | undefined;
    thread.once("message", (response: StoreResponse) => {
      if (response.type === "refused") refusal = response.refusal;
      else if (response.type === "opened") resolve(response);
    });
    // No effect once the promise is resolved.
    thread.once("error", reject);
    thread.once("exit", () => reject(refusal === undefined ? new Error("the thread ended") : new Refused(refusal)));
  });
}

/** A request that waits for its outcome. The thread answers in order, so each response belongs to the oldest entry. */
type Entry =
  | {
      readonly type: "commit";
      readonly writes: number;
      readonly sentMs: number;
      readonly done: (failure: StoreFailure | null) => void;
    }
  | { readonly type: "load"; readonly query: LoadQuery; readonly done: (page: LoadPage) => void }
  | { readonly type: "look"; readonly done: (state: FileState | null) => void }
  | { readonly type: "freeze"; readonly done: (why: string | null) => void }
  | { readonly type: "check-recovery"; readonly done: (why: string | null) => void };

class ThreadStore implements StorePort {
  readonly #thread: Worker;
  readonly #onCommitted: SqliteOptions["onCommitted"];
  readonly #verifier: Verifier;
  readonly #ended: Promise<void>;
  /** Requests to the thread without a response yet, oldest first. */
  readonly #pending: Entry[] = [];
  /** Requests after `close`: they fail with "stopped" once all earlier ones have their outcome. */
  readonly #late: Entry[] = [];
  #isEnding = false;
  #failed: CommitFailure | null = null;
  #hasDamagedRuns = false;
  #batches = 0;
  #writes = 0;
  #transactions = 0;

  constructor(thread: Worker, { onCommitted, verifier }: SqliteOptions) {
    this.#verifier = verifier;
    this.#thread = thread;
    this.#onCommitted = onCommitted;
    thread.on("message", (response: StoreResponse) => this.#onResponse(response));
    // A crashed thread also sends `exit`; requests without a response have failed.
    thread.on("error", (cause) => (this.#failed ??= { failure: "stopped", why: String(cause) }));
    this.#ended = new Promise((resolve) => thread.once("exit", () => resolve(this.#onEnd())));
  }

  commit(writes: readonly Write[], done: (failure: StoreFailure | null) => void): void {
    const batch = writes.map(plainOf);
    this.#request({ type: "commit", batch }, { type: "commit", writes: batch.length, sentMs: performance.now(), done });
  }

  load(query: LoadQuery, done: (page: LoadPage) => void): void {
    if (query.type === "journal" || query.type === "log" || query.type === "scan" || query.type === "unused-names")
      return this.#request(query, { type: "load", query, done });
    if (query.type === "runs") return this.#request({ type: "runs", query }, { type: "load", query, done });
    if (query.type === "policy") return this.#request({ type: "policy", query }, { type: "load", query, done });
    const { about, limit } = query;
    this.#request(
      { type: "evidence", about: about === null ? null : idBytes(about), limit },
      { type: "load", query, done },
    );
  }

  checkRecovery(): Promise<string | null> {
    return new Promise((done) => this.#request({ type: "check-recovery" }, { type: "check-recovery", done }));
  }

  look(): Promise<FileState | null> {
    return new Promise((done) => this.#request({ type: "look" }, { type: "look", done }));
  }

  waitMs(): number {
    const oldest = this.#pending.find((entry) => entry.type === "commit");
    return oldest === undefined ? 0 : performance.now() - oldest.sentMs;
  }

  freeze(freezing: Freezing): Promise<string | null> {
    return new Promise((done) => this.#request({ type: "freeze", freezing }, { type: "freeze", done }));
  }

  close(): Promise<void> {
    if (!this.#isEnding) {
      this.#isEnding = true;
      this.#post({ type: "close" });
    }
    return this.#ended;
  }

  stats(): StoreStats {
    return {
      batches: this.#batches,
      writes: this.#writes,
      transactions: this.#transactions,
      waiting: this.#pending.length + this.#late.length,
      failure: this.#failed?.failure ?? null,
      why: this.#failed?.why ?? null,
      hasDamagedRuns: this.#hasDamagedRuns,
    };
  }

  #request(request: StoreRequest, entry: Entry): void {
    if (!this.#isEnding) {
      this.#pending.push(entry);
      return this.#post(request);
    }
    this.#late.push(entry);
    queueMicrotask(() => this.#stopLate());
  }

  #post(request: StoreRequest): void {
    this.#thread.postMessage(request);
  }

  #onResponse(response: StoreResponse): void {
    switch (response.type) {
      case "committed":
        return this.#onCommit(response.batches, response.failed);
      case "evidence":
        return this.#settle(this.#next(), null, pageOf(response.evidence));
      case "scanned":
        return this.#settle(this.#next(), null, scanPage(response.records, this.#verifier));
      case "page":
        this.#hasDamagedRuns ||= response.hasDamagedRuns === true;
        return this.#settle(this.#next(), null, response.page);
      case "freeze":
      case "check-recovery": {
        const entry = this.#next();
        return entry.type === response.type ? entry.done(response.why) : undefined;
      }
      case "looked": {
        const entry = this.#next();
        return entry.type === "look" ? entry.done(response.state) : undefined;
      }
      case "opened":
      case "read":
      case "refused":
        return;
      default:
        assertNever(response);
    }
  }

  #onCommit(batches: number, failed: CommitFailure | null): void {
    if (failed === null) this.#transactions++;
    else this.#failed = failed;
    const failure = failed?.failure ?? null;
    for (let at = 0; at < batches; at++) this.#settle(this.#next(), failure, null);
    this.#stopLate();
  }

  #next(): Entry {
    return required(this.#pending.shift(), "the store thread answered without a request");
  }

  /** Gives a request its outcome. A look, a freeze or a check of recovery gets here only when the store has stopped. */
  #settle(entry: Entry, failure: StoreFailure | null, page: LoadPage | null): void {
    if (entry.type === "commit" && failure === null) {
      this.#batches++;
      this.#writes += entry.writes;
    }
    try {
      if (entry.type === "load") return entry.done(page ?? emptyPage(entry.query));
      if (entry.type === "look") return entry.done(null);
      if (entry.type === "freeze") return entry.done("it was closed");
      // The thread has ended, so only opening a new store can show whether the disk has recovered.
      if (entry.type === "check-recovery") return entry.done(null);
      this.#onCommitted?.(performance.now() - entry.sentMs, failure);
      entry.done(failure);
    } catch (thrown) {
      // An error in one callback must not keep the others from getting their outcome.
      queueMicrotask(() => {
        throw thrown;
      });
    }
  }

  #onEnd(): void {
    this.#isEnding = true;
    this.#failed ??= { failure: "stopped", why: "the store was closed" };
    for (let left = this.#pending.shift(); left !== undefined; left = this.#pending.shift()) this.#stop(left);
    this.#stopLate();
  }

  #stopLate(): void {
    if (this.#pending.length > 0) return;
    for (let late = this.#late.shift(); late !== undefined; late = this.#late.shift()) this.#stop(late);
  }

  #stop(entry: Entry): void {
    this.#settle(entry, "stopped", null);
  }
}

/** The answer of a closed store. */
function emptyPage({ type: load }: LoadQuery): LoadPage {
  switch (load) {
    case "log":
    case "scan":
    case "unused-names":
      return { type: "unreadable" };
    case "journal":
      return { type: "journal", records: [], more: false };
    case "runs":
      return { type: "runs", runs: [], more: false };
    case "policy":
      return { type: "policy", bytes: null, length: 0 };
    case "evidence":
      return { type: "evidence", evidence: [] };
    default:
      return assertNever(load);
  }
}
