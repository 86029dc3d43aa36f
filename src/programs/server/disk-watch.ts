/**
 * Watches the disk of a running server: its free space, what others do to its database and to the copies that it keeps,
 * and whether those are still sound. It decides when each is read from the disk (sqlite/disk-reading.ts):
 *
 *   a minute after it was opened, and then at a pace that follows from how long a reading takes
 *   as soon as another process has written into it
 *   when an operator asks
 *
 * All questions to the disk go through the threads of the databases, so a disk that hangs does not stop the server.
 */
import { withWaysBack } from "../../adapters/backup/database-health.ts";
import { saveLosses } from "../../adapters/backup/losses.ts";
import type { DatabaseState, DiskReadings } from "../../adapters/checks/disk-readings.ts";
import { wallMs } from "../../adapters/os/clock.ts";
import type { Log } from "../../adapters/os/log.ts";
import { Refused } from "../../adapters/os/refused.ts";
import type { Reading } from "../../adapters/sqlite/disk-reading.ts";
import { damagedRefusal } from "../../adapters/sqlite/failure.ts";
import { faultTexts, type FileState } from "../../adapters/sqlite/file-guard.ts";
import type { SqliteStore } from "../../adapters/sqlite/store.ts";
import type { BoltId } from "../../core/kernel/id.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import type { ServerContext } from "./server-context.ts";
import type { Losses } from "../../adapters/store/lost-writes.ts";
import { firstReadingMs, readingRestMsMin } from "../../adapters/store/recovery-pace.ts";

/** The rest between two readings is `factor` times as long as the last one took, within these bounds. */
const rest = { factor: 500, leastMs: readingRestMsMin, mostMs: 86_400_000 };
/** The same for a database that others keep writing into, or that could not be read. */
const shortRest = { factor: 10, leastMs: 0, mostMs: 600_000 };
const retryMs = 30_000;

/** What is known of one open database. Times that end in `At` are monotonic. */
interface Watched {
  state: FileState | null;
  isLooking: boolean;
  /** The last reading that had a result, and why the last attempt had none. */
  reading: Exclude<Reading, { type: "unread" }> | null;
  unread: string | null;
  readMs: number | null;
  /** `FileState.foreignWrites` when the last reading began. */
  foreignWrites: number;
  dueAt: number;
  restsUntilAt: number;
}

type Parts = Pick<ServerContext, "config" | "database" | "copies" | "losses">;

export class DiskWatch {
  readonly #ctx: Parts;
  readonly #log: Log;
  readonly #onChange: () => void;
  readonly #watched = new WeakMap<SqliteStore, Watched>();
  #losses: Losses;
  #backupDamage: Refusal | null = null;
  /** Readings run one after the other. */
  #last: Promise<void> = Promise.resolve();
  #readings = 0;
  #ordered = 0;
  /** The ordered readings that have not begun, which a second order can share. */
  readonly #queued = new Map<SqliteStore, Promise<void>>();

  /** `onChange` is called when an ordered reading begins, and when any has ended. */
  constructor(ctx: Parts, log: Log, onChange: () => void) {
    this.#ctx = ctx;
    this.#log = log;
    this.#onChange = onChange;
    this.#losses = ctx.losses;
  }

  /** Looks at all databases, and begins a reading that is due. Call it every few seconds. */
  look(): void {
    for (const store of this.#stores()) {
      const watched = this.#of(store);
      if (watched.isLooking) continue;
      watched.isLooking = true;
      void this.#lookAt(store).then(() => {
        watched.isLooking = false;
        const isSuspect = (watched.state?.foreignWrites ?? 0) !== watched.foreignWrites;
        const dueAt = isSuspect ? watched.restsUntilAt : watched.dueAt;
        if (this.#readings === 0 && performance.now() >= dueAt) void this.#inTurn(() => this.#read(store, !isSuspect));
      });
    }
  }

  /** Reads the database and all copies at full speed. */
  async readAll(): Promise<void> {
    await Promise.all(this.#stores().map((store) => this.readNow(store)));
  }

  readNow(store: SqliteStore): Promise<void> {
    const queued = this.#queued.get(store);
    if (queued !== undefined) return queued;
    this.#ordered++;
    const reading = this.#inTurn(async () => {
      this.#queued.delete(store);
      await this.#read(store, false);
      this.#ordered--;
    });
    this.#queued.set(store, reading);
    this.#onChange();
    return reading;
  }

  /** Takes what a backup has found. It reads through the kernel's cache, so it cannot disprove a reading. */
  onBackup(damage: Refusal | null): void {
    this.#backupDamage = damage;
  }

  /** Ends the checks about what is lost for good, and returns that. Throws `Refused` of storage. */
  acceptLoss(dryRun: boolean): Pick<DiskReadings, "lostWrites" | "damagedRecords"> {
    const { lostWrites, damagedRecords } = this.readings();
    if (dryRun || (lostWrites === null && damagedRecords === 0)) return { lostWrites, damagedRecords };
    const losses = { writes: null, acceptedRecords: this.#losses.acceptedRecords + damagedRecords };
    saveLosses(this.#ctx.config.dataDir, losses);
    this.#losses = losses;
    this.#onChange();
    return { lostWrites, damagedRecords };
  }

  readings(): DiskReadings {
    const { config, database, copies } = this.#ctx;
    const own = this.#stateOf(database);
    const why = own.fault ?? own.damage;
    const damage = why === null ? null : withWaysBack(damagedRefusal("", why), config);
    const kept = copies.kept().map(({ primary, store, lostCommits }) => {
      return { ...this.#stateOf(store), primary, lostCommits, waitMs: store.waitMs() };
    });
    const { state } = this.#of(database);
    return {
      own,
      copies: kept,
      damage: damage ?? this.#backupDamage,
      healsItself: state?.fault === "log-deleted",
      damagedRecords: Math.max(0, own.damagedRecords - this.#losses.acceptedRecords),
      lostWrites: this.#losses.writes,
      space: state?.space ?? null,
      isReading: this.#ordered > 0,
    };
  }

  /** Reads the copy of this primary, if there is one. */
  readCopy(primary: BoltId): void {
    for (const kept of this.#ctx.copies.kept()) if (kept.primary === primary) void this.readNow(kept.store);
  }

  #stores(): SqliteStore[] {
    return [this.#ctx.database, ...this.#ctx.copies.kept().map(({ store }) => store)];
  }

  #of(store: SqliteStore): Watched {
    return this.#watched.getOrInsertComputed(store, () => ({
      state: null,
      isLooking: false,
      reading: null,
      unread: null,
      readMs: null,
      foreignWrites: 0,
      dueAt: performance.now() + firstReadingMs,
      restsUntilAt: 0,
    }));
  }

  #stateOf(store: SqliteStore): DatabaseState {
    const { state, reading, unread, readMs } = this.#of(store);
    const fault = state?.fault ?? null;
    return {
      bytes: state?.bytes ?? null,
      fault: fault === null ? null : faultTexts[fault],
      damage: reading?.type === "damaged" ? reading.why : reading?.type === "older" ? faultTexts.replaced : null,
      damagedRecords: reading?.type === "read" ? reading.damagedRecords : 0,
      unread,
      readMs,
    };
  }

  async #lookAt(store: SqliteStore): Promise<void> {
    const watched = this.#of(store);
    watched.state = (await store.look()) ?? watched.state;
    if (watched.state?.fault === "replaced") this.#onReplaced(store);
  }

  #inTurn(read: () => Promise<void>): Promise<void> {
    this.#readings++;
    this.#last = this.#last.then(read).then(() => {
      this.#readings--;
      this.#onChange();
    });
    return this.#last;
  }

  async #read(store: SqliteStore, isPaced: boolean): Promise<void> {
    const watched = this.#of(store);
    await this.#lookAt(store);
    watched.foreignWrites = watched.state?.foreignWrites ?? 0;
    const beganAt = performance.now();
    const reading = await store.read(isPaced);
    const endedAt = performance.now();
    const restOf = ({ factor, leastMs, mostMs }: typeof rest): number =>
      endedAt + Math.min(mostMs, Math.max(leastMs, factor * (endedAt - beganAt)));
    watched.restsUntilAt = restOf(shortRest);
    if (reading.type === "unread") {
      [watched.unread, watched.dueAt] = [reading.why, restOf(shortRest) + retryMs];
      return;
    }
    Object.assign(watched, { reading, unread: null, readMs: wallMs(), dueAt: restOf(rest) });
    if (reading.type === "older") this.#onReplaced(store);
    if (store !== this.#ctx.database || reading.type !== "read") return;
    this.#backupDamage = null;
    // Damaged records go with age, and then must not cover for new ones.
    if (reading.damagedRecords < this.#losses.acceptedRecords)
      this.#remember({ ...this.#losses, acceptedRecords: reading.damagedRecords });
  }

  /** The next start would apply the log to the other file, and might take the mixture for whole. */
  #onReplaced(store: SqliteStore): void {
    if (store !== this.#ctx.database || this.#losses.writes !== null) return;
    this.#remember({ ...this.#losses, writes: { foundMs: wallMs(), commits: null, journalSeq: null } });
  }

  #remember(losses: Losses): void {
    this.#losses = losses;
    try {
      saveLosses(this.#ctx.config.dataDir, losses);
    } catch (caught) {
      if (!(caught instanceof Refused)) throw caught;
      const { value: path, message: why } = caught.refusal;
      this.#log.warn("this file cannot be written; the next start will not know what was found here", { path, why });
    }
  }
}
