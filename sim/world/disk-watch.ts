/**
 * What a simulated server finds out about damage on its disk, as vigosrv does (programs/server/disk-watch.ts): at its
 * start, at its regular readings, and when an operator asks. Until then it answers from memory, and all looks well.
 */
import type { CopyState, DatabaseState, DiskReadings } from "../../src/adapters/checks/disk-readings.ts";
import { judgeLosses } from "../../src/adapters/store/lost-writes.ts";
import { firstReadingMs, readingRestMsMin } from "../../src/adapters/store/recovery-pace.ts";
import type { StoredState } from "../../src/adapters/store/stored-state.ts";
import type { SavedState } from "../../src/core/protocol/durable.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import type { CopiesDisk } from "./copies-disk.ts";
import type { SimDisk } from "./disk.ts";

/** The result of a reading. */
interface Reading {
  readonly isDamaged: boolean;
  readonly damagedRecords: number;
  readonly damagedCopies: readonly StoredState[];
}

const why = "database disk image is malformed";
const damaged: Refusal = {
  code: "DATABASE_DAMAGED",
  message: `The database is damaged (${why}); no server starts on it, and no empty one replaces it.`,
  next: "stop vigosrv, then vigocli backup restore FILE --replace; or move db/ aside",
};
const nothingFound: Reading = { isDamaged: false, damagedRecords: 0, damagedCopies: [] };

export class SimDiskWatch {
  /** Whether the last start was refused. */
  hasRefusedStart = false;
  /** Whether the last start has moved the head of the journal behind lost entries. */
  hasSkippedEntries = false;
  /** Whether the last start found commits missing. */
  isBehind = false;
  /** Called for each start that is refused. */
  onRefused: ((refusal: Refusal) => void) | null = null;
  readonly #disk: SimDisk;
  readonly #copies: CopiesDisk;
  #reading = nothingFound;
  #dueUs = 0;

  constructor(disk: SimDisk, copies: CopiesDisk) {
    this.#disk = disk;
    this.#copies = copies;
  }

  /** No server starts on a damaged database. */
  allowsStart(): boolean {
    this.hasRefusedStart = this.#disk.isDamaged;
    if (this.hasRefusedStart) this.onRefused?.(damaged);
    return !this.hasRefusedStart;
  }

  /** The state that a start loads. */
  open(nowUs: number, wallMs: number): SavedState {
    const disk = this.#disk;
    this.#reading = nothingFound;
    this.#dueUs = nowUs + 1_000 * firstReadingMs;
    disk.runs.hasLeftOut = false;
    const opened = { saved: disk.saved(), count: disk.count };
    const { saved, losses, isBehind = false } = judgeLosses(disk.losses, opened, disk.tally, wallMs);
    this.hasSkippedEntries = saved !== opened.saved;
    this.isBehind = isBehind;
    disk.losses = losses;
    return saved;
  }

  /** Begins a reading that is due. */
  look(nowUs: number): void {
    if (nowUs < this.#dueUs) return;
    this.#dueUs = nowUs + 1_000 * readingRestMsMin;
    this.read();
  }

  /** Reads the database and all copies from the disk. */
  read(): void {
    const disk = this.#disk;
    const damagedRecords = disk.damagedRecords();
    const damagedCopies = [...this.#copies.stored.whole.values()].filter(({ isDamaged }) => isDamaged);
    this.#reading = { isDamaged: disk.isDamaged, damagedRecords, damagedCopies };
    // Damaged records go with age, and then must not cover for new ones.
    if (damagedRecords < disk.losses.acceptedRecords) disk.losses = { ...disk.losses, acceptedRecords: damagedRecords };
  }

  /** Plays `vigocli database accept-loss`. */
  acceptLoss(): void {
    const acceptedRecords = Math.max(this.#disk.losses.acceptedRecords, this.#reading.damagedRecords);
    this.#disk.losses = { writes: null, acceptedRecords };
  }

  /** The facts for the checks; undefined while nothing is known against the disk. */
  readings(): DiskReadings | undefined {
    const { losses } = this.#disk;
    const { isDamaged, damagedRecords, damagedCopies } = this.#reading;
    const { lostCommits, stored } = this.#copies;
    const isSound = !isDamaged && damagedRecords + damagedCopies.length + lostCommits.size === 0;
    if (isSound && losses.writes === null) return undefined;
    const copies = [...stored.whole].map(([primary, copy]): CopyState => {
      return {
        ...stateOf(damagedCopies.includes(copy), 0),
        primary,
        lostCommits: lostCommits.get(primary) ?? 0,
        waitMs: 0,
      };
    });
    return {
      own: stateOf(isDamaged, damagedRecords),
      copies,
      damage: isDamaged ? damaged : null,
      healsItself: false,
      damagedRecords: Math.max(0, damagedRecords - losses.acceptedRecords),
      lostWrites: losses.writes,
      space: null,
      isReading: false,
    };
  }
}

function stateOf(isDamaged: boolean, damagedRecords: number): DatabaseState {
  return { bytes: null, fault: null, damage: isDamaged ? why : null, damagedRecords, unread: null, readMs: null };
}
