/**
 * The disk of one simulated bolt: batches that are written, then synced. A crash loses what was not synced, or keeps a
 * part of it in order, as a journal does; a batch is whole or absent. Images can be kept and put back.
 *
 *   commit -> written --sync done--> durable          crash: written beyond durable may or may not survive
 */
import type { LoadPage, LoadQuery, SavedState, StoreFailure, Write } from "../../src/core/protocol/durable.ts";
import { StoredState } from "../../src/adapters/store/stored-state.ts";
import type { FileOperation, FileOutcome } from "../../src/core/protocol/files.ts";
import type { StoredFiles } from "../../src/adapters/store/stored-files.ts";
import { readArchive } from "./agent-upgrade.ts";

type Batch = readonly Write[];

/** The fault of a disk. */
export type DiskFault = "none" | "full" | "read-only" | "fsync";

/** The content of a disk at some moment. */
export type DiskImage = Pick<StoredState, "saved" | "load" | "copy">;

/** An image with the simulated time at which it was taken. */
export interface KeptImage {
  readonly image: DiskImage;
  readonly takenUs: number;
}

/** A disk without content. */
export const emptyDisk: DiskImage = new StoredState();
/** Every disk as it was at the beginning of a run. */
export const firstImage: KeptImage = { image: emptyDisk, takenUs: 0 };

export class SimDisk {
  #durable = new StoredState();
  /** The number of the last batch that is durable or lost. Numbers are never reused, not even after a crash. */
  #settled = 0;
  #unsynced: Batch[] = [];
  fault: DiskFault = "none";
  /** Added to every sync, µs. */
  slowUs = 0;
  /** How often its content was replaced. */
  restores = 0;
  /** Lets the oracles of a primary follow this disk. Each call gets the content after the change. */
  watcher: { onDurable(batch: Batch, disk: DiskImage): void; onRestored(disk: DiskImage): void } | null = null;
  /** The installed release, which brings the archive of its agent; null for a disk without programs. */
  release: string | null = null;
  readonly #onRewind: (toUs: number) => void;

  constructor(onRewind: (toUs: number) => void = () => undefined) {
    this.#onRewind = onRewind;
  }

  /** Writes a batch. Returns its number for the later sync, or the failure. */
  write(batch: Batch): number | StoreFailure {
    if (this.fault === "full" || this.fault === "read-only") return this.fault;
    this.#unsynced.push(batch);
    return this.#settled + this.#unsynced.length;
  }

  /** Makes the batch and all earlier ones durable. After a failed sync a crash decides which of them survive. */
  sync(number: number): StoreFailure | null {
    if (this.fault === "fsync") return "fsync";
    this.#settle(number - this.#settled);
    return null;
  }

  /** Loses power: only the first `survivors` of the unsynced batches stay. */
  crash(survivors: number): void {
    this.#settle(survivors);
    this.#discardUnsynced();
  }

  /** The number of batches that are written and not yet durable. */
  unsynced(): number {
    return this.#unsynced.length;
  }

  /** The number of batches that have become durable, or were lost. */
  settled(): number {
    return this.#settled;
  }

  /** A backup of the durable content. */
  image(): DiskImage {
    return this.#durable.copy();
  }

  /** Replaces the content by a backup, by another machine's disk, or by nothing. */
  restore(image: DiskImage): void {
    this.#discardUnsynced();
    this.#durable = image.copy();
    this.restores++;
    this.watcher?.onRestored(image);
  }

  /** Goes back to an earlier content, and reports that all since then is lost. */
  rewind({ image, takenUs }: KeptImage): void {
    this.#onRewind(takenUs);
    this.restore(image);
  }

  /** Changes the durable content behind the back of the server. */
  overwrite(batch: Batch): void {
    this.#durable.apply(batch);
  }

  /** The content that a start loads: with unsynced batches, which survive a crash of the process alone. */
  saved(): SavedState {
    if (this.#unsynced.length === 0) return this.#durable.saved();
    const all = this.#durable.copy();
    for (const batch of this.#unsynced) all.apply(batch);
    return all.saved();
  }

  load(query: LoadQuery): LoadPage {
    return this.#durable.load(query);
  }

  get files(): StoredFiles {
    return this.#durable.files;
  }

  /** Performs an operation on the files of the disk. It is durable at once. */
  perform(operation: FileOperation): FileOutcome {
    if (this.release !== null && (operation.type === "find-program" || operation.type === "read-program"))
      return readArchive(this.release, operation);
    const isWrite = operation.type === "import" || operation.type === "write";
    return isWrite && this.fault !== "none" ? { type: "failed", why: this.fault } : this.files.perform(operation);
  }

  #settle(count: number): void {
    const settled = this.#unsynced.splice(0, Math.max(0, count));
    for (const batch of settled) {
      this.#durable.apply(batch);
      this.watcher?.onDurable(batch, this.#durable);
    }
    this.#settled += settled.length;
  }

  #discardUnsynced(): void {
    this.#settled += this.#unsynced.length;
    this.#unsynced = [];
  }
}
