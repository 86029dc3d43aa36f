/**
 * A bolt's store over its simulated disk, for one life of its process. Each sync covers all waiting requests, as a
 * transaction of the real store does, and outcomes come in the order of the calls.
 *
 *   idle --commit or load--> syncing --done, nothing waits--> idle
 *   stop: earlier requests get their outcome, later commits fail with "stopped"      detach: no more outcomes
 */
import { assertNever } from "../../src/core/kernel/assert.ts";
import type { FilePort, StorePort } from "../../src/core/driver/ports.ts";
import type { LoadPage, LoadQuery, StoreFailure, Write } from "../../src/core/protocol/durable.ts";
import type { SimDisk } from "./disk.ts";
import type { WriteMoment } from "./crash-trigger.ts";
import type { FileOperation, FileOutcome } from "../../src/core/protocol/files.ts";

type StoreRequest =
  | {
      readonly type: "commit";
      readonly writes: readonly Write[];
      readonly done: (failure: StoreFailure | null) => void;
    }
  | { readonly type: "load"; readonly query: LoadQuery; readonly done: (page: LoadPage) => void }
  | { readonly type: "file"; readonly operation: FileOperation; readonly done: (outcome: FileOutcome) => void }
  | { readonly type: "stop" };

/** Runs an action once, after a delay in simulated time; actions of the same moment run in the order of the calls. */
export type Schedule = (delayUs: number, run: () => void) => void;

/** Called at each moment of a commit at which the process may crash; throws to crash it. */
export type WriteObserver = (moment: WriteMoment, writes: readonly Write[]) => void;

/** The timer, the durations of syncs and the crash points that a running process provides to the stores on its disk. */
export interface DiskHost {
  readonly schedule: Schedule;
  readonly drawSyncUs: () => number;
  readonly onMoment: WriteObserver;
}

export class DiskStore implements StorePort, FilePort {
  readonly #disk: SimDisk;
  readonly #schedule: Schedule;
  readonly #drawSyncUs: () => number;
  readonly #onMoment: WriteObserver;
  #waiting: StoreRequest[] = [];
  #isSyncing = false;
  #isDetached = false;
  /** The failures of writes and of syncs are separate: a batch written before the first may still be synced. */
  #writeFailure: StoreFailure | null = null;
  #syncFailure: StoreFailure | null = null;

  /** `drawSyncUs` gives the duration of the next sync, to which the disk's slowness is added. */
  constructor(disk: SimDisk, schedule: Schedule, drawSyncUs: () => number, onMoment: WriteObserver = () => undefined) {
    this.#disk = disk;
    this.#schedule = schedule;
    this.#drawSyncUs = drawSyncUs;
    this.#onMoment = onMoment;
  }

  commit(writes: readonly Write[], done: (failure: StoreFailure | null) => void): void {
    this.#enqueue({ type: "commit", writes, done });
  }

  load(query: LoadQuery, done: (page: LoadPage) => void): void {
    this.#enqueue({ type: "load", query, done });
  }

  perform(operation: FileOperation, done: (outcome: FileOutcome) => void): void {
    this.#enqueue({ type: "file", operation, done });
  }

  stop(): void {
    this.#enqueue({ type: "stop" });
  }

  /** Ends the store with its process: no more outcomes. The disk decides by itself what it loses. */
  detach(): void {
    this.#isDetached = true;
    this.#disk.isInSlowSync = false;
  }

  #enqueue(request: StoreRequest): void {
    this.#waiting.push(request);
    if (!this.#isSyncing) this.#startSync();
  }

  /** Writes all waiting requests; their outcomes follow after the sync. */
  #startSync(): void {
    this.#isSyncing = true;
    const requests = this.#waiting;
    this.#waiting = [];
    const outcomes = requests.map((request) => this.#begin(request));
    this.#disk.isInSlowSync = this.#disk.slowUs > 0;
    this.#schedule(this.#drawSyncUs() + this.#disk.delaySync(), () => {
      for (const end of outcomes) if (!this.#isDetached) end();
      if (this.#isDetached) return;
      this.#isSyncing = false;
      this.#disk.isInSlowSync = false;
      if (this.#waiting.length > 0) this.#startSync();
    });
  }

  /** Writes a request to the disk's cache; the returned function syncs it and reports the outcome. */
  #begin(request: StoreRequest): () => void {
    switch (request.type) {
      case "commit":
        return this.#beginCommit(request.writes, request.done);
      case "load":
        return () => request.done(this.#disk.load(request.query));
      case "file":
        return () => request.done(this.#disk.perform(request.operation));
      case "stop":
        this.#writeFailure ??= "stopped";
        return () => undefined;
      default:
        return assertNever(request);
    }
  }

  #beginCommit(writes: readonly Write[], done: (failure: StoreFailure | null) => void): () => void {
    this.#onMoment("before-write", writes);
    // This is the number of the written batch, or a failure. After one failure all later commits fail too.
    const written = this.#syncFailure ?? this.#writeFailure ?? this.#disk.write(writes);
    this.#onMoment("before-sync", writes);
    if (typeof written !== "number") this.#writeFailure = written;
    return () => {
      const failure = typeof written === "number" ? this.#sync(written) : written;
      this.#onMoment("after-sync", writes);
      done(failure);
    };
  }

  #sync(number: number): StoreFailure | null {
    this.#syncFailure ??= this.#disk.sync(number);
    return this.#syncFailure;
  }
}
