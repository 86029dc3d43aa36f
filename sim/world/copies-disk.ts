/**
 * The part of a simulated disk on which a standby keeps the copies of its primaries' databases, and the port through
 * which a process uses it. A seed is a new copy that is being filled, page by page.
 */
import { StoredCopies } from "../../src/adapters/store/stored-copies.ts";
import type { CopiesPort, StandbyContact } from "../../src/core/driver/ports.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { CopyOperation, CopyOutcome } from "../../src/core/protocol/durable.ts";
import type { DiskHost } from "./disk-store.ts";
import type { SimDisk } from "./disk.ts";

/** The records in one page of a seed. They are few, so that even small worlds send many pages. */
const pageRecords = 8;

interface CopiesWatcher {
  /**
   * Called for each operation that was carried out. `isSynced` is false when its sync is reported as failed.
   */
  onPerformed(bolt: BoltId, operation: CopyOperation, isSynced: boolean): void;
  onRestored(): void;
}

export class CopiesDisk {
  stored = new StoredCopies();
  /** Whether copies find no more room. The bolt's own writes still succeed. */
  isFull = false;
  /** For the oracles. */
  readonly watchers: CopiesWatcher[] = [];
  /** How the bolt finds its standby. A real server keeps this beside its key, so it survives the loss of the disk. */
  #contact: StandbyContact | null = null;
  readonly #disk: SimDisk;

  /** The faults of `disk` apply to the copies too. */
  constructor(disk: SimDisk) {
    this.#disk = disk;
  }

  /** Replaces all copies by a backup of them, or by nothing. */
  restore(image = new StoredCopies()): void {
    this.stored = image.copy();
    for (const watcher of this.watchers) watcher.onRestored();
  }

  /**
   * Prepares the database for a start: syncs what a stop left unsynced, and installs a database that was fetched back
   * from the standby, if there is one.
   */
  openDatabase(self: BoltId): void {
    // A crash that all batches survive makes them durable, without a sync that a disk fault could fail.
    this.#disk.crash(this.#disk.unsynced());
    const restored = this.stored.takeRestored(self);
    if (restored !== undefined) this.#disk.restore(restored);
  }

  /** The port for one life of the process. Operations end in order, each after a sync of its own. */
  port({ schedule, drawSyncUs, onMoment }: DiskHost, restart: () => void): CopiesPort {
    const queue: (() => void)[] = [];
    const sync = (): void =>
      schedule(drawSyncUs() + this.#disk.slowUs, () => {
        const end = queue.shift();
        if (queue.length > 0) sync();
        end?.();
      });
    const perform: CopiesPort["perform"] = (bolt, operation, done) => {
      if ("writes" in operation) onMoment("before-write", operation.writes);
      queue.push(() => {
        if ("writes" in operation) onMoment("before-sync", operation.writes);
        const outcome = this.#perform(bolt, operation);
        if ("writes" in operation) onMoment("after-sync", operation.writes);
        done(outcome);
      });
      if (queue.length === 1) sync();
    };
    return {
      perform,
      pageRecords,
      restart: () => schedule(0, restart),
      contact: () => this.#contact,
      remember: (contact) => void (this.#contact = contact),
    };
  }

  #perform(bolt: BoltId, operation: CopyOperation): CopyOutcome {
    const fault = "writes" in operation || operation.type === "begin-seed" ? this.#disk.fault : "none";
    if (fault === "full" || fault === "read-only") return { type: "failed", why: fault };
    this.stored.isFull = this.isFull;
    const outcome = this.stored.perform(bolt, operation);
    if (outcome.type !== "failed")
      for (const watcher of this.watchers) watcher.onPerformed(bolt, operation, fault !== "fsync");
    // A write whose sync failed may be on the disk all the same.
    return fault === "fsync" ? { type: "failed", why: fault } : outcome;
  }
}
