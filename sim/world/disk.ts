/**
 * The disk of one simulated bolt: batches that are written, then synced. A crash loses what was not synced, or keeps a
 * part of it in order, as a journal does; a batch is whole or absent. Images can be kept and put back. Faults can also
 * make it rot, or take the last of what was synced; disk-watch.ts is how its server finds that.
 *
 *   commit -> written --sync done--> durable          crash: written beyond durable may or may not survive
 */
import type {
  LoadPage,
  LoadQuery,
  SavedState,
  StoredRun,
  StoreFailure,
  Write,
} from "../../src/core/protocol/durable.ts";
import { StoredState } from "../../src/adapters/store/stored-state.ts";
import type { FileOperation, FileOutcome } from "../../src/core/protocol/files.ts";
import type { StoredFiles } from "../../src/adapters/store/stored-files.ts";
import { readArchive } from "./agent-upgrade.ts";
import { noLosses, type Losses, type Tallied } from "../../src/adapters/store/lost-writes.ts";
import type { StoredRuns } from "../../src/adapters/store/stored-runs.ts";
import { JournalWriter } from "../../src/core/bolt/journal-writer.ts";
import { entryOf } from "../../src/core/protocol/journal-chain.ts";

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

/** The contents of stored files that have rotted. Images share these objects, and so keep the damage. */
const rottenFiles = new WeakSet<Uint8Array>();

/**
 * Returns a function that replaces the write of a setting by the last write of that name, if the two are equal. Every
 * bolt stores the facts of all machines, so the disks of a large spanner fit into memory only if they share those texts.
 */
export function settingSharer(): (write: Write) => Write {
  const latest = new Map<string, Extract<Write, { type: "setting" }>>();
  return (write) => {
    if (write.type !== "setting") return write;
    const known = latest.get(write.name);
    if (known?.value === write.value) return known;
    const own = { ...write, name: known?.name ?? write.name };
    latest.set(own.name, own);
    return own;
  };
}

export class SimDisk {
  #durable = new StoredState();
  /** The number of the last batch that is durable or lost. Numbers are never reused, not even after a crash. */
  #settled = 0;
  #unsynced: Batch[] = [];
  fault: DiskFault = "none";
  /** Added to every sync, µs. */
  slowUs = 0;
  /** Called for each write that `fault` fails, each sync that `slowUs` delays, and each copy that finds no room. */
  readonly onStrike: Partial<Record<"fault" | "slow" | "copy-full", () => void>> = {};
  /** A sync that began while the disk was slow stays slow, also after the fault has ended. */
  isInSlowSync = false;
  /** How often its content was replaced. */
  restores = 0;
  /** What `vigocli backup restore` has left beside the database, until a server has taken it. */
  notice: string | null = null;
  /** The oracles that follow this disk. Each call gets the content after the change. */
  readonly watchers: { onDurable(batch: Batch, disk: DiskImage): void; onRestored(disk: DiskImage): void }[] = [];
  /** The installed release, which brings the archive of its agent; null for a disk without programs. */
  release: string | null = null;
  /** The number of commits in its database, and what a server keeps beside that to notice lost ones. */
  count = 0;
  tally: Tallied | null = null;
  losses: Losses = noLosses;
  /** Whether a fault has ever damaged one of its runs or entries. Only then does a reading have to look at them. */
  hasRottenRecords = false;
  /** Every run that has ever rotted on it. */
  readonly rottenRuns: StoredRun[] = [];
  /** What it held at each moment after which it will lose its tail, by that moment. */
  readonly #tails = new Map<number, KeptImage & { readonly count: number }>();
  readonly #onRewind: (toUs: number) => void;
  readonly #share: (write: Write) => Write;

  constructor(onRewind: (toUs: number) => void = () => undefined, share: (write: Write) => Write = (write) => write) {
    this.#share = share;
    this.#onRewind = onRewind;
  }

  /** Writes a batch. Returns its number for the later sync, or the failure. */
  write(batch: Batch): number | StoreFailure {
    if (this.fault === "full" || this.fault === "read-only") return this.failWith(this.fault);
    this.#unsynced.push(batch);
    return this.#settled + this.#unsynced.length;
  }

  /** Makes the batch and all earlier ones durable. After a failed sync a crash decides which of them survive. */
  sync(number: number): StoreFailure | null {
    if (this.fault === "fsync") return this.failWith("fsync");
    this.#settle(number - this.#settled);
    return null;
  }

  /** Counts a write that its fault has failed. */
  failWith<Why extends DiskFault>(fault: Why): Why {
    this.onStrike.fault?.();
    return fault;
  }

  /** What its slowness adds to a sync that begins now, µs. */
  delaySync(): number {
    if (this.slowUs > 0) this.onStrike.slow?.();
    return this.slowUs;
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
  restore(image: DiskImage, takenUs: number = Infinity): void {
    this.notice = null;
    this.tally = null;
    this.losses = noLosses;
    // The tail of this database begins here.
    for (const sinceUs of this.#tails.keys())
      this.#tails.set(sinceUs, { image, takenUs: Math.min(sinceUs, takenUs), count: this.count });
    this.#replace(image);
  }

  #replace(image: DiskImage): void {
    this.#discardUnsynced();
    this.#durable = image.copy();
    this.restores++;
    for (const watcher of this.watchers) watcher.onRestored(image);
  }

  /** Goes back to an earlier content, and reports that all since then is lost. */
  rewind({ image, takenUs }: KeptImage): void {
    this.#onRewind(takenUs);
    this.restore(image, takenUs);
  }

  markTail(sinceUs: number): void {
    this.#tails.set(sinceUs, { image: this.image(), takenUs: sinceUs, count: this.count });
  }

  /** Loses the commits since `markTail`. Files, and the count that the server keeps, are no part of the database. */
  loseTail(sinceUs: number): void {
    const tail = this.#tails.get(sinceUs);
    if (tail === undefined) return;
    const { files, isDamaged } = this.#durable;
    this.tally ??= { count: this.count, journalSeq: JournalWriter.initial(this.#durable.saved().settings).head.seq };
    this.count = Math.min(this.count, tail.count);
    for (const later of this.#tails.keys()) if (later > sinceUs) this.#tails.set(later, tail);
    this.#onRewind(tail.takenUs);
    this.#replace(tail.image);
    this.#durable.isDamaged ||= isDamaged;
    this.files.held.clear();
    for (const [digest, bytes] of files.held) this.files.held.set(digest, bytes);
  }

  /** Damages the database so that no server starts on it. */
  rot(): void {
    this.#durable.isDamaged = true;
  }

  get isDamaged(): boolean {
    return this.#durable.isDamaged;
  }

  rotRun(stored: StoredRun): void {
    this.runs.damaged.add(stored);
    this.rottenRuns.push(stored);
  }

  rotFile(digest: string): void {
    const bytes = this.files.held.get(digest)?.slice();
    if (bytes === undefined) return;
    rottenFiles.add(bytes);
    this.files.held.set(digest, bytes);
  }

  /** The number of runs and entries of the journal that a reading finds damaged. */
  damagedRecords(): number {
    if (!this.hasRottenRecords) return 0;
    const page = this.load({ type: "scan", table: "journal", after: "", heldSinceMs: 0, limit: Infinity });
    const writes = page.type === "scan" ? page.writes : [];
    const entries = writes.filter((write) => write.type === "journal" && entryOf(write.record) === null);
    return entries.length + this.runs.all().filter((stored) => this.runs.damaged.has(stored)).length;
  }

  get runs(): StoredRuns {
    return this.#durable.runs;
  }

  /** Changes the durable content behind the back of the server. */
  overwrite(batch: Batch): void {
    this.#durable.apply(batch.map(this.#share));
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
    for (const digest of digestsReadBy(operation)) this.#verify(digest);
    const isWrite = operation.type === "import" || operation.type === "write" || operation.type === "put";
    return isWrite && this.fault !== "none"
      ? { type: "failed", why: this.failWith(this.fault) }
      : this.files.perform(operation);
  }

  /** The file store checks a file before it is used, and removes a damaged one. */
  #verify(digest: string): void {
    const bytes = this.files.held.get(digest);
    if (bytes !== undefined && rottenFiles.has(bytes)) this.files.held.delete(digest);
  }

  #settle(count: number): void {
    const settled = this.#unsynced.splice(0, Math.max(0, count));
    for (const batch of settled) {
      this.#durable.apply(batch.map(this.#share));
      // Gossip brings other fleets again, so these do not count.
      if (batch.some(({ type }) => type !== "fleet-copy")) {
        this.count++;
        this.tally = null;
      }
      for (const watcher of this.watchers) watcher.onDurable(batch, this.#durable);
    }
    this.#settled += settled.length;
  }

  #discardUnsynced(): void {
    this.#settled += this.#unsynced.length;
    this.#unsynced = [];
  }
}

function digestsReadBy(operation: FileOperation): readonly string[] {
  if (operation.type === "import") return operation.files.map(({ digest }) => digest);
  if (operation.type === "verify") return operation.digests;
  if (operation.type === "read-source") return [operation.file.digest];
  return operation.type === "read" || operation.type === "read-whole" ? [operation.digest] : [];
}
