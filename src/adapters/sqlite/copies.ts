/**
 * The databases that a standby keeps of its primaries: `copies/KEY.db`, each like the server's own database and with a
 * thread of its own.
 *
 * A "seed" is a copy that is still being filled, in KEY.db.seed. Once it is complete, it is closed and renamed to
 * KEY.db. After `peer reseed` the copy that it replaces is kept as KEY.db.previous.
 *
 * A primary that has lost its own database takes it back from its standby in the same way. That seed becomes
 * vigo.db.restored, which the next start renames to vigo.db.
 */
import { existsSync, linkSync, renameSync, rmSync, statfsSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { assertNever } from "../../core/kernel/assert.ts";
import type { BoltId } from "../../core/kernel/id.ts";
import type { CopyOperation, CopyOutcome, LoadPage, Write } from "../../core/protocol/durable.ts";
import { hasRoomFor, makeFolder, secretFolderMode, syncFolder } from "../os/files.ts";
import { Refused, storageRefusal } from "../os/refused.ts";
import { reserveBytesFor } from "../os/reserve.ts";
import { openSqliteStore, type SqliteOptions, type SqliteStore } from "./store.ts";
import { loadTally } from "./tally.ts";

export interface CopiesOptions extends SqliteOptions {
  /** Made with the first seed. */
  readonly folder: string;
  readonly self: BoltId;
  readonly databaseFile: string;
  /** The file system is asked unless this is given. */
  readonly hasRoomFor?: typeof hasRoomFor;
}

export interface KeptCopy {
  readonly primary: BoltId;
  readonly store: SqliteStore;
  /** The acknowledged commits that it lacked when it was opened; 0 once its primary has sent more. */
  readonly lostCommits: number;
}

export class SqliteCopies {
  readonly #options: CopiesOptions;
  readonly #copies = new Map<BoltId, Copy>();
  #isClosed = false;

  constructor(options: CopiesOptions) {
    this.#options = options;
  }

  perform(bolt: BoltId, operation: CopyOperation, done: (outcome: CopyOutcome) => void): void {
    if (this.#isClosed) return queueMicrotask(() => done({ type: "failed", why: "the server stops" }));
    const { folder, self, databaseFile } = this.#options;
    const path = bolt === self ? `${databaseFile}.restored` : join(folder, `${bolt}.db`);
    const copy = this.#copies.get(bolt) ?? new Copy(path, this.#options, bolt === self ? null : `${path}.acknowledged`);
    this.#copies.set(bolt, copy);
    void copy.inTurn(operation).then(done);
  }

  /** The complete copies of other servers that are open. */
  kept(): KeptCopy[] {
    return [...this.#copies].flatMap(([primary, { store, lostCommits }]) =>
      store === null || primary === this.#options.self ? [] : [{ primary, store, lostCommits }],
    );
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#copies.values()].map((copy) => copy.inTurn({ type: "close" })));
  }
}

/**
 * Replaces the database with the one restored from the standby, and returns whether there was one. After a crash the
 * next start finishes this. Throws `Refused` of storage.
 */
export function adoptRestored(databaseFile: string): boolean {
  const restored = `${databaseFile}.restored`;
  if (!existsSync(restored)) return false;
  try {
    setAside(databaseFile, "previous");
    renameSync(restored, databaseFile);
    // A leftover WAL holds nothing: the restored database was only read after it was complete.
    removeDatabase(restored);
    syncFolder(dirname(databaseFile));
    return true;
  } catch (caught) {
    throw storageRefusal(databaseFile, caught);
  }
}

const full: CopyOutcome = { type: "failed", why: "full" };

class Copy {
  lostCommits = 0;
  /** See tally.ts; null for a database that is being taken back. */
  readonly #tallyFile: string | null;
  readonly #path: string;
  readonly #seedPath: string;
  readonly #options: CopiesOptions;
  readonly #open: Record<"copy" | "seed", SqliteStore | null> = { copy: null, seed: null };
  #last: Promise<unknown> = Promise.resolve();
  /** The size at which the last seed ran out of room. */
  #unfitBytes = 0;

  constructor(path: string, options: CopiesOptions, tallyFile: string | null) {
    this.#tallyFile = tallyFile;
    this.#path = path;
    this.#seedPath = `${path}.seed`;
    this.#options = options;
  }

  get store(): SqliteStore | null {
    return this.#open.copy;
  }

  /** Performs the operation after all earlier ones have ended. Never rejects: an error becomes a failed outcome. */
  inTurn(operation: CopyOperation): Promise<CopyOutcome> {
    const outcome = this.#last
      .then(() => this.#perform(operation))
      .catch((caught: unknown): CopyOutcome => ({
        type: "failed",
        why: caught instanceof Error ? caught.message : String(caught),
      }));
    this.#last = outcome;
    return outcome;
  }

  async #perform(operation: CopyOperation): Promise<CopyOutcome> {
    switch (operation.type) {
      case "open":
        return this.#reopen();
      case "close":
        await this.#close("copy");
        await this.#dropSeed();
        break;
      case "begin-seed":
        makeFolder(dirname(this.#path), secretFolderMode);
        await this.#dropSeed();
        // If the last seed ran out of room, require a tenth more than it had, or it would be retried without end.
        if (!this.#hasRoom(1.1 * this.#unfitBytes)) return full;
        syncFolder(dirname(dirname(this.#path)));
        this.#open.seed = await openSqliteStore(this.#seedPath, this.#options);
        break;
      case "commit":
        if (!this.#hasRoom()) return this.#giveRoomBack();
        await this.#commit(operation.to, operation.writes);
        break;
      case "finish-seed":
        await this.#commit("seed", operation.writes);
        await this.#replace(operation.keepsPrevious);
        this.#unfitBytes = 0;
        return this.#reopen();
      case "load": {
        const { store } = this.#opened("copy");
        return { type: "loaded", page: await new Promise<LoadPage>((done) => store.load(operation.query, done)) };
      }
      default:
        return assertNever(operation);
    }
    return { type: "done", bytes: this.#bytes() };
  }

  /** Whether `bytes` more would leave twice the server's disk reserve free: its own database comes first (SB-11). */
  #hasRoom(bytes = 0): boolean {
    const folder = dirname(this.#path);
    const { blocks, bsize } = statfsSync(folder);
    return (this.#options.hasRoomFor ?? hasRoomFor)(folder, bytes + 2 * reserveBytesFor(blocks * bsize));
  }

  async #giveRoomBack(): Promise<CopyOutcome> {
    if (this.#open.seed !== null) this.#unfitBytes = this.#bytes([this.#seedPath]);
    await this.#dropSeed();
    return full;
  }

  async #reopen(): Promise<CopyOutcome> {
    await this.#perform({ type: "close" });
    try {
      if (existsSync(this.#path)) this.#open.copy = await this.#openCopy();
    } catch (caught) {
      if (!(caught instanceof Refused) || caught.refusal.code !== "DATABASE_DAMAGED") throw caught;
      setAside(this.#path, "damaged");
    }
    return { type: "opened", saved: this.#open.copy?.saved ?? null, bytes: this.#bytes() };
  }

  async #openCopy(): Promise<SqliteStore> {
    const file = this.#tallyFile;
    if (file === null) return openSqliteStore(this.#path, this.#options);
    const tally = loadTally(file);
    const store = await openSqliteStore(this.#path, { ...this.#options, tally: { file, isOwn: false } });
    this.lostCommits = Math.max(0, (tally?.count ?? 0) - store.count);
    return store;
  }

  /** Makes the finished seed the copy. */
  async #replace(keepsPrevious: boolean): Promise<void> {
    await this.#close("seed");
    await this.#close("copy");
    const isThere = existsSync(this.#path);
    // If the copy was deleted by hand, its WAL may still be there.
    if (!isThere) removeDatabase(this.#path);
    // Closing folds a WAL into its file. One that is left would be lost, or be applied to the other file.
    if ([this.#path, this.#seedPath].some((path) => existsSync(`${path}-wal`))) throw new Error("a WAL is left over");
    if (keepsPrevious && isThere) {
      removeDatabase(`${this.#path}.previous`);
      linkSync(this.#path, `${this.#path}.previous`);
    }
    // The seed may be at a lower position, as that of a restored primary.
    if (this.#tallyFile !== null) rmSync(this.#tallyFile, { force: true });
    syncFolder(dirname(this.#path));
    renameSync(this.#seedPath, this.#path);
    syncFolder(dirname(this.#path));
  }

  async #commit(to: "copy" | "seed", writes: readonly Write[]): Promise<void> {
    const { store, stats } = this.#opened(to);
    const failure = await new Promise((done) => store.commit(writes, done));
    if (failure !== null) throw new Error(stats().why ?? "a write failed");
    if (to === "copy") this.lostCommits = 0;
  }

  #opened(which: "copy" | "seed"): SqliteStore {
    const opened = this.#open[which];
    if (opened === null) throw new Error(`no ${which} is open`);
    return opened;
  }

  async #close(which: "copy" | "seed"): Promise<void> {
    const isMixed = which === "copy" && (await this.#open.copy?.isMixed()) === true;
    await this.#open[which]?.close();
    this.#open[which] = null;
    if (isMixed) setAside(this.#path, "damaged");
  }

  async #dropSeed(): Promise<void> {
    await this.#close("seed");
    removeDatabase(this.#seedPath);
  }

  #bytes(databases = [this.#path, this.#seedPath]): number {
    const files = databases.flatMap((path) => [path, `${path}-wal`]);
    return files.reduce((sum, path) => sum + (statSync(path, { throwIfNoEntry: false })?.size ?? 0), 0);
  }
}

function removeDatabase(path: string): void {
  for (const file of [`${path}-wal`, path]) if (existsSync(file)) rmSync(file);
}

function setAside(path: string, suffix: string): void {
  if (existsSync(path)) removeDatabase(`${path}.${suffix}`);
  for (const end of ["", "-wal"]) if (existsSync(path + end)) renameSync(path + end, `${path}.${suffix}${end}`);
  syncFolder(dirname(path));
}
