/**
 * Records the inputs of a bolt, so that an incident can be replayed. A recording is a sequence of segments. Each begins
 * with an image (the whole state) of the machine, so old segments can be dropped. Of the effects only their kinds and a
 * hash are kept, which is enough to find the first step that differs (HO-5, HO-6).
 *
 *   {"segment", version, image, at} {"at", input, does, effects} {"at", input, does, effects} ... next segment
 */
import { sha256Hex } from "../kernel/digest.ts";
import type { Micros } from "../kernel/time.ts";
import type { Effect, Input, StateMachine } from "../bolt/machine.ts";
import { recordedText, type Cipher } from "../wire/recorded.ts";
import type { Observer } from "./driver.ts";

/**
 * Raise this when a bolt's state changes shape, or when it reacts differently to the same input. A build replays only
 * recordings of its own version.
 */
export const recordingVersion = 47;

/** For each earlier version, a commit whose build replays it. */
export const replayedBy: ReadonlyMap<unknown, string> = new Map([
  [5, "91571c5"],
  [6, "95213f6"],
  [7, "08fec0a"],
  [8, "6610289"],
  [9, "a6cb80b"],
  [10, "d85d0c8"],
  [11, "3e3ae24"],
  [12, "2a1c3db"],
  [13, "7ed9dbe"],
  [14, "ab8d57b"],
  [15, "4a6c0d0"],
  [16, "30fc106"],
  [17, "bf75be1"],
  [18, "b546436"],
  [19, "4311f78"],
  [20, "477ba9a"],
  [21, "3036054"],
  [22, "f7bf938"],
  [23, "eb8a8c3"],
  [24, "9b31fca"],
  [25, "82fb310"],
  [26, "b811110"],
  [27, "afcd3f0"],
  [28, "6337634"],
  [29, "7ebadb5"],
  [30, "c675020"],
  [31, "fd1860f"],
  [32, "85e3e29"],
  [33, "b48debc"],
  [34, "411eef0"],
  [35, "7f6e38a"],
  [36, "89dbe05"],
  [37, "1a58399"],
  [38, "59d266c"],
  [39, "b6c7d85"],
  [40, "944a26f"],
  [41, "47b816a"],
  [42, "4b9f905"],
  [43, "8fafcffdd"],
  [44, "1432e58"],
  [45, "d5350c2"],
  [46, "b28d9f2"],
]);

/** Receives the lines of a recording. `begin` starts a segment, and the sink may then drop the oldest one. */
export interface RecordingSink {
  begin(line: string): void;
  append(line: string): void;
}

/** Encrypts the bytes that may contain secrets. `keyFile` names the file that has the key. */
export interface RecordingSeal {
  readonly keyFile: string;
  readonly seal: Cipher;
}

/** The head of a segment. */
export interface SegmentHead {
  readonly segment: number;
  readonly at: Micros;
  readonly image: unknown;
  readonly keyFile?: string | undefined;
}

/** One step. */
export interface RecordedStep {
  readonly at: Micros;
  readonly input: Input;
  /** Kinds of the effects, in order. */
  readonly does: readonly string[];
  readonly effects: string;
}

export class Recorder implements Observer {
  readonly #sink: RecordingSink;
  readonly #segmentBytes: number;
  readonly #key: RecordingSeal | undefined;
  #written = Infinity;

  /** A new segment begins after `segmentBytes` characters. */
  constructor(sink: RecordingSink, segmentBytes: number, key?: RecordingSeal) {
    this.#key = key;
    this.#sink = sink;
    this.#segmentBytes = segmentBytes;
  }

  /** To be called before a step, while the machine is as the step will find it. */
  beforeStep(machine: StateMachine<unknown>, now: Micros): void {
    if (this.#written < this.#segmentBytes) return;
    const head: SegmentHead = {
      segment: recordingVersion,
      at: now,
      keyFile: this.#key?.keyFile,
      image: machine.image(),
    };
    const line = recordedText(head, this.#key?.seal);
    this.#sink.begin(line);
    this.#written = 0;
  }

  afterStep(input: Input, now: Micros, effects: readonly Effect[]): void {
    const step: RecordedStep = { at: now, input, does: effects.map((effect) => effect.type), effects: hashOf(effects) };
    const line = recordedText(step, this.#key?.seal);
    this.#written += line.length;
    this.#sink.append(line);
  }
}

/** A hash of the effects, without their secrets, as 16 hex digits. */
export function hashOf(effects: readonly Effect[]): string {
  return sha256Hex(recordedText(effects), 16);
}
