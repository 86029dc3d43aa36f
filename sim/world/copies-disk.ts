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
import type { StoredState } from "../../src/adapters/store/stored-state.ts";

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
  /** The acknowledged commits that each copy has lost, until its primary sends more. */
  readonly lostCommits = new Map<BoltId, number>();
  /** The copies at each moment after which they will lose their tails, by that moment. */
  readonly #tails = new Map<number, StoredCopies>();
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
    this.lostCommits.clear();
    for (const watcher of this.watchers) watcher.onRestored();
  }

  markTail(sinceUs: number): void {
    this.#tails.set(sinceUs, this.stored.copy());
  }

  /** Each copy loses what was appended to it since `markTail`. */
  loseTail(sinceUs: number, onLost?: (commits: number) => void): void {
    const positionOf = (copy: StoredState): number => copy.saved().log?.position.number ?? 0;
    for (const [primary, earlier] of this.#tails.get(sinceUs)?.whole ?? []) {
      const copy = this.stored.whole.get(primary);
      const lost = copy === undefined ? 0 : positionOf(copy) - positionOf(earlier);
      if (copy === undefined || lost <= 0) continue;
      onLost?.(lost);
      const shortened = earlier.copy();
      shortened.isDamaged = copy.isDamaged;
      this.stored.whole.set(primary, shortened);
      this.lostCommits.set(primary, lost + (this.lostCommits.get(primary) ?? 0));
    }
    for (const watcher of this.watchers) watcher.onRestored();
  }

  rot(): void {
    for (const copy of this.stored.whole.values()) copy.isDamaged = true;
  }

  hasRot(): boolean {
    return [...this.stored.whole.values()].some(({ isDamaged }) => isDamaged);
  }

  /**
   * Prepares the database for a start: syncs what a stop left unsynced, and installs a database that was fetched back
   * from the standby, if there is one. Returns whether there was.
   */
  openDatabase(self: BoltId): boolean {
    // A crash that all batches survive makes them durable, without a sync that a disk fault could fail.
    this.#disk.crash(this.#disk.unsynced());
    const restored = this.stored.takeRestored(self);
    if (restored !== undefined) this.#disk.restore(restored);
    return restored !== undefined;
  }

  /** The port for one life of the process. Operations end in order, each after a sync of its own. */
  port({ schedule, drawSyncUs, onMoment }: DiskHost, restart: () => void): CopiesPort {
    const queue: (() => void)[] = [];
    const sync = (): void =>
      schedule(drawSyncUs() + this.#disk.delaySync(), () => {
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

  /** A damaged copy is not opened, so its primary sends a new one. */
  #setAsideIfDamaged(bolt: BoltId): void {
    if (this.stored.whole.get(bolt)?.isDamaged !== true) return;
    this.stored.whole.delete(bolt);
    for (const watcher of this.watchers) watcher.onRestored();
  }

  #perform(bolt: BoltId, operation: CopyOperation): CopyOutcome {
    const fault = "writes" in operation || operation.type === "begin-seed" ? this.#disk.fault : "none";
    if (fault === "full" || fault === "read-only") return { type: "failed", why: this.#disk.failWith(fault) };
    this.stored.isFull = this.isFull;
    if (operation.type === "open") this.#setAsideIfDamaged(bolt);
    const outcome = this.stored.perform(bolt, operation);
    if (outcome.type === "failed" && outcome.why === "full") this.#disk.onStrike["copy-full"]?.();
    const isRenewed = operation.type === "finish-seed" || (operation.type === "commit" && operation.to === "copy");
    if (isRenewed && outcome.type !== "failed") this.lostCommits.delete(bolt);
    if (outcome.type !== "failed")
      for (const watcher of this.watchers) watcher.onPerformed(bolt, operation, fault !== "fsync");
    // A write whose sync failed may be on the disk all the same.
    return fault === "fsync" ? { type: "failed", why: this.#disk.failWith(fault) } : outcome;
  }
}
