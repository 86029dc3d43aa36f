/**
 * The trace of a run, a fixed-size record for each event: time, sequence, causal parent, kind, bolt, peer and two
 * operands. The rolling hash over the records is the run's fingerprint: equal fingerprints, equal runs.
 */
import { mix32 } from "../../src/core/kernel/random.ts";

/** The number of 32-bit words in a record. */
const wordsPerRecord = 8;
/** The number of events between checkpoints of the hash, which show where two runs diverge. */
export const checkpointEvery = 4_096;

export interface TraceRecord {
  readonly timeUs: number;
  readonly sequence: number;
  readonly parent: number;
  readonly kind: number;
  readonly bolt: number;
  readonly peer: number;
  readonly operandA: number;
  readonly operandB: number;
  /** The type of the message that it sends or delivers, which is no part of the fingerprint. */
  readonly message?: string;
}

/** Hashes every event and, when asked, keeps the newest records. */
export class Trace {
  #high = 0x811c9dc5;
  #low = 0x01000193;
  #count = 0;
  readonly #keepMax: number;
  #records: Int32Array;
  /** By the place of their records. */
  readonly #messages = new Map<number, string>();
  readonly #checkpoints: string[] = [];
  readonly #checkpointsUs: number[] = [];

  /** `keepMax` 0 keeps no records, only the hash. */
  constructor(keepMax: number) {
    this.#keepMax = keepMax;
    this.#records = new Int32Array(Math.min(keepMax, 1_024) * wordsPerRecord);
  }

  add(
    timeUs: number,
    sequence: number,
    parent: number,
    kind: number,
    bolt: number,
    peer: number,
    operandA: number,
    operandB: number,
  ): void {
    const timeHigh = Math.floor(timeUs / 0x100000000);
    const timeLow = timeUs >>> 0;
    let low = this.#low;
    low = Math.imul(low ^ timeLow, 0x01000193) ^ (low >>> 15);
    low = Math.imul(low ^ (kind | (bolt << 8) | (peer << 20)), 0x85ebca6b) ^ (low >>> 13);
    let high = Math.imul(this.#high ^ operandA ^ timeHigh, 0xc2b2ae35) ^ (this.#high >>> 16);
    high = Math.imul(high ^ operandB ^ parent, 0x9e3779b1) ^ (high >>> 14);
    this.#low = (low + high) | 0;
    this.#high = (high ^ (low << 7)) | 0;
    if (this.#keepMax > 0) this.#keep(timeLow, timeHigh, sequence, parent, kind, bolt, peer, operandA, operandB);
    this.#count++;
    if (this.#count % checkpointEvery === 0) this.#checkpoint(timeUs);
  }

  keepsRecords(): boolean {
    return this.#keepMax > 0;
  }

  /** Names the message of a record that is kept: the last one, unless `index` counts to another. */
  nameMessage(message: string, index = this.#count - 1): void {
    if (index >= this.#count - this.#keepMax) this.#messages.set(index % this.#keepMax, message);
  }

  /** The number of records at the first checkpoint after a moment; the number of all records if there is none. */
  countAround(timeUs: number): number {
    const after = this.#checkpointsUs.findIndex((us) => us > timeUs);
    return after < 0 ? this.#count : (after + 1) * checkpointEvery;
  }

  /** The number of records that were hashed so far. */
  count(): number {
    return this.#count;
  }

  /** The hash of all records so far, 16 hex digits. */
  fingerprint(): string {
    const a = mix32(this.#high, this.#low, this.#count);
    const b = mix32(this.#low, this.#count, this.#high);
    return a.toString(16).padStart(8, "0") + b.toString(16).padStart(8, "0");
  }

  /** The fingerprint after every `checkpointEvery` events. */
  checkpoints(): readonly string[] {
    return this.#checkpoints;
  }

  /** The newest `keepMax` records, oldest first. */
  records(): TraceRecord[] {
    const kept = Math.min(this.#count, this.#keepMax);
    const records: TraceRecord[] = [];
    for (let index = this.#count - kept; index < this.#count; index++) records.push(this.#read(index));
    return records;
  }

  #checkpoint(timeUs: number): void {
    this.#checkpoints.push(this.fingerprint());
    this.#checkpointsUs.push(timeUs);
  }

  #keep(...words: [number, number, number, number, number, number, number, number, number]): void {
    const [timeLow, timeHigh, sequence, parent, kind, bolt, peer, operandA, operandB] = words;
    const at = (this.#count % this.#keepMax) * wordsPerRecord;
    this.#messages.delete(this.#count % this.#keepMax);
    if (at + wordsPerRecord > this.#records.length) this.#widen();
    this.#records.set([timeLow, timeHigh, sequence, parent, kind | (bolt << 8), peer, operandA, operandB], at);
  }

  #widen(): void {
    const wider = new Int32Array(Math.min(this.#records.length * 2, this.#keepMax * wordsPerRecord));
    wider.set(this.#records);
    this.#records = wider;
  }

  #read(index: number): TraceRecord {
    const at = (index % this.#keepMax) * wordsPerRecord;
    const message = this.#messages.get(index % this.#keepMax);
    const word = (offset: number): number => this.#records[at + offset] ?? 0;
    return {
      timeUs: (word(0) >>> 0) + word(1) * 0x100000000,
      sequence: word(2),
      parent: word(3),
      kind: word(4) & 0xff,
      bolt: word(4) >> 8,
      peer: word(5),
      operandA: word(6),
      operandB: word(7),
      ...(message !== undefined && { message }),
    };
  }
}
