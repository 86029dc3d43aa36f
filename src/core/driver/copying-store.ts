/**
 * The store of a primary, a bolt whose database is copied to a standby. Each commit also writes an entry into the
 * replication log, in the same transaction (SB-8). With `sync: one`, its outcome is reported only after the standby has
 * acknowledged that entry (SB-6).
 *
 *   commit --> on this disk --acknowledged, or nothing has to be--> done, in order
 */
import {
  historyText,
  savedCopyHistory,
  positionAfter,
  positionWrite,
  timelinesMax,
  type History,
} from "../copy/history.ts";
import { toHex } from "../kernel/hex.ts";
import type { Micros } from "../kernel/time.ts";
import { settingNames } from "../kernel/stored-settings.ts";
import { logPage, loggedBytes, type LogEntry, type LogQuery, type Position } from "../protocol/copy.ts";
import { isCopied, type SavedState, type StoreFailure, type Write } from "../protocol/durable.ts";
import type { PeerSettings } from "../protocol/pair.ts";
import { encodeWrites } from "../wire/writes.ts";
import { CommitTimes } from "./commit-times.ts";
import type { Ports } from "./ports.ts";

type Done = (failure: StoreFailure | null) => void;
type StorePorts = Pick<Ports, "store" | "clock" | "randomBytes">;

/** A commit that has finished on this disk, and whose outcome is not reported yet. */
interface Waiting {
  readonly number: number;
  readonly since: Micros;
  readonly failure: StoreFailure | null;
  readonly done: Done;
}

/** The newest entries stay in memory up to this size, so that a standby that keeps up costs no reads. */
const recentBytesMax = 1_048_576;

export class CopyingStore {
  peers: PeerSettings;
  /** The position of the newest commit that has reached this disk. */
  head: Position | null;
  /** Unlike `head`, this includes the commits that are still on their way to disk. */
  history: History;
  failure: StoreFailure | null = null;
  readonly times: CommitTimes;
  readonly #ports: StorePorts;
  readonly #onDurable: () => void;
  readonly #waiting: Waiting[] = [];
  readonly #recent: LogEntry[] = [];
  /** The position of the newest commit, on disk or on its way there. */
  #newest: Position | null;
  /** The offset of the next entry in the log. */
  #offset: number;
  #acknowledged = 0;
  /** The random id under which this process writes its commits; it is drawn at the first one. */
  #timeline: string | null = null;
  #isPaired: boolean;
  /** Whether this process has recorded on disk that its commits are missing from the log. */
  #hasGap = false;

  /** `onDurable` is called whenever a commit has finished on this disk. The owner must then call `release`. */
  constructor(ports: StorePorts, saved: SavedState | undefined, peers: PeerSettings, onDurable: () => void) {
    this.#ports = ports;
    this.times = new CommitTimes(ports.clock);
    this.#onDurable = onDurable;
    this.peers = peers;
    this.head = this.#newest = saved?.log?.position ?? null;
    this.#offset = saved?.log?.end ?? 0;
    this.history = savedCopyHistory(saved?.settings);
    this.#isPaired = this.history.isPaired;
  }

  /** With `isAwaited` false, the outcome is reported without waiting for the standby or for earlier commits. */
  commit(writes: readonly Write[], done: Done, isAwaited = true): void {
    const all = this.peers.standby === null ? this.#unlogged(writes) : this.#logged(writes);
    const last = all.at(-1);
    const entry = last?.type === "log" ? last.entry : null;
    this.#ports.store.commit(all, (failure) => {
      this.failure ??= failure;
      // SB-4: an entry may be sent only after it is on this disk.
      if (failure === null && entry !== null) this.#offer(entry);
      if (isAwaited)
        this.#waiting.push({ number: this.head?.number ?? 0, since: this.#ports.clock.now(), failure, done });
      else done(failure);
      this.#onDurable();
    });
  }

  /** Notes on disk that a standby has answered. */
  pair(done: Done): void {
    this.#isPaired = true;
    this.commit([], done, false);
  }

  /** Reports the outcomes of waiting commits: up to the number `acknowledged` if `isSynchronous`, otherwise of all. */
  release(acknowledged: number, isSynchronous: boolean): void {
    this.#acknowledged = acknowledged;
    this.times.keepFrom(acknowledged);
    while ((this.#recent[0]?.position.number ?? Infinity) <= acknowledged) this.#recent.shift();
    // SB-6: `stored` comes when both disks have the write.
    const held = isSynchronous ? this.#waiting.findIndex(({ number }) => number > acknowledged) : -1;
    for (const { done, failure } of this.#waiting.splice(0, held < 0 ? Infinity : held)) done(failure);
  }

  waitingCount(): number {
    return this.#waiting.length;
  }

  waitingSince(): Micros | undefined {
    return this.#waiting[0]?.since;
  }

  /** A page of the log from memory; null when it has to be loaded. */
  recent({ from, to }: Omit<LogQuery, "type">): readonly LogEntry[] | null {
    return this.#recent[0]?.position.number === from ? logPage(this.#recent.slice(0, to - from + 1)) : null;
  }

  /** Makes a stored entry available to the sender. */
  #offer(entry: LogEntry): void {
    this.head = entry.position;
    if (entry.offset - (this.#recent[0]?.offset ?? 0) > Math.min(recentBytesMax, this.peers.journalBytes))
      this.#recent.length = 0;
    this.#recent.push(entry);
  }

  /** The writes plus their entry in the log, and plus the history if that has changed. */
  #logged(writes: readonly Write[]): readonly Write[] {
    const { sync, isPaired } = this.history;
    const isNew = this.#timeline === null && writes.length > 0;
    const all = isNew || sync !== this.peers.sync || isPaired !== this.#isPaired ? this.#withHistory(writes) : writes;
    const bytes = encodeWrites(all.filter(isCopied));
    if (bytes.length === 0) return all;
    const entry = { position: this.#advance(bytes), offset: this.#offset, bytes };
    this.#offset += loggedBytes(entry);
    this.#hasGap = false;
    // SB-8: the log keeps what is not acknowledged, up to its bound.
    const offset = Math.min(entry.offset, this.#offset - this.peers.journalBytes);
    return [...all, { type: "log", entry, keepFrom: { number: this.#acknowledged, offset } }];
  }

  /**
   * The writes of a bolt without a standby. If the database once had a log, the first commit advances the position
   * without an entry, so that an old copy is not taken for current (SB-23).
   */
  #unlogged(writes: readonly Write[]): readonly Write[] {
    if (this.#newest === null || this.#hasGap) return writes;
    this.#hasGap = true;
    this.#isPaired = false;
    return [...this.#withHistory(writes), positionWrite(this.#advance(new Uint8Array(0)))];
  }

  #withHistory(writes: readonly Write[]): readonly Write[] {
    let { timelines } = this.history;
    if (this.#timeline === null) {
      this.#timeline = toHex(this.#ports.randomBytes(8));
      timelines = [...timelines, { id: this.#timeline, from: (this.#newest?.number ?? 0) + 1 }].slice(-timelinesMax);
    }
    this.history = { sync: this.peers.sync, isPaired: this.#isPaired, timelines };
    return [...writes, { type: "setting", name: settingNames.copyHistory, value: historyText(this.history) }];
  }

  #advance(bytes: Uint8Array): Position {
    const wallMs = Math.max(0, Math.floor(this.#ports.clock.wallMs()));
    this.#newest = positionAfter(this.#newest, bytes, this.#timeline ?? "", wallMs);
    this.times.onCommit(this.#newest);
    return this.#newest;
  }
}
