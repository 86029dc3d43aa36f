/**
 * Replays a recording of a bolt, to reproduce what it did (HO-6). A recording is a series of segments. Each begins with
 * an image of the bolt's state machine, followed by one line for each step: the input and a hash of the effects. The
 * replay feeds those inputs to a machine made from the image, and stops at the first difference in effects or state.
 */
import type { Effect, StateMachine } from "../bolt/machine.ts";
import { Malformed } from "../kernel/bytes.ts";
import type { Verifier } from "../wire/signatures.ts";
import { fromRecordedText, recordedText, type Cipher } from "../wire/recorded.ts";
import { boxSecret } from "./keys.ts";
import { hashOf, recordingVersion, replayedBy, type RecordedStep, type SegmentHead } from "./recorder.ts";
import { sha256Hex } from "../kernel/digest.ts";
import { fromHex } from "../kernel/hex.ts";

export type ReplayResult =
  | { readonly type: "same"; readonly steps: number; readonly segments: number }
  | {
      readonly type: "diverged";
      /** Lines count from 1. */
      readonly line: number;
      readonly input: string;
      readonly recorded: readonly string[];
      readonly replayed: readonly string[];
      /** All effects of the replayed machine there, as text. */
      readonly effects: string;
    }
  | {
      /** A later segment begins with a different state than the earlier steps lead to. */
      readonly type: "parted";
      readonly line: number;
      /** The first difference in the image, and the values on both sides. */
      readonly path: string;
      readonly recorded: string;
      readonly replayed: string;
    }
  /** `commit` names a build that can read the recording, if one is known. */
  | { readonly type: "unreadable"; readonly line: number; readonly why: string; readonly commit?: string | undefined };

/**
 * Replays the lines of a recording; `restore` builds a machine from an image. Each segment must begin with the state in
 * which the previous one ended, unless its first input is `start`, which marks a new process.
 *
 * `lines` come from a file that may be damaged, so whatever is wrong with them is a result and never an assertion.
 */
export function replay(
  lines: readonly string[],
  restore: (image: unknown) => StateMachine<unknown>,
  verifier: Verifier,
  unseal?: Cipher,
): ReplayResult {
  let machine: StateMachine<unknown> | null = null;
  // Set only between the head of a later segment and its first step, which says whether the states have to agree.
  let boundary: SegmentEnd | null = null;
  let steps = 0;
  let segments = 0;
  for (const [at, text] of lines.entries()) {
    const line = at + 1;
    if (text === "") continue;
    const parsed = parse(text, verifier, unseal);
    if (parsed instanceof Malformed) return { type: "unreadable", line, why: parsed.message };
    if ("segment" in parsed) {
      // Images and effects differ between versions, so going on would report a divergence that is no bug.
      if (parsed.segment !== recordingVersion) {
        const commit = replayedBy.get(parsed.segment);
        return { type: "unreadable", line, why: "a recording of another version", commit };
      }
      boundary = machine === null ? null : { machine, line, image: parsed.image };
      // Each segment runs from its own image, so state that images omit can show as a divergence.
      const restored = restoredFrom(parsed.image, restore);
      if (restored === null) return { type: "unreadable", line, why: "an image that no machine can be made of" };
      machine = restored;
      segments++;
      continue;
    }
    if (machine === null) return { type: "unreadable", line, why: "a step before the first segment" };
    // A new process has lost the memory of the old one, so its image need not equal that of `boundary.machine`.
    const parted = boundary === null || parsed.input.type === "start" ? null : partedAt(boundary);
    if (parted !== null) return parted;
    boundary = null;
    const diverged = divergedAt(machine, parsed, line);
    if (diverged !== null) return diverged;
    steps++;
  }
  return { type: "same", steps, segments };
}

/** Null when the effects are as recorded. A machine that fails at a step has diverged. */
function divergedAt(machine: StateMachine<unknown>, step: RecordedStep, line: number): ReplayResult | null {
  const head = (): { type: "diverged"; line: number; input: string; recorded: readonly string[] } => {
    return { type: "diverged", line, input: shown(step.input), recorded: step.does };
  };
  let effects: readonly Effect[];
  try {
    effects = machine.step(step.input, step.at);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return { ...head(), replayed: [`failed: ${why}`], effects: "none" };
  }
  if (hashOf(effects) === step.effects) return null;
  return { ...head(), replayed: effects.map((effect) => effect.type), effects: shown(effects) };
}

/** Null when no machine can be made of the image. */
function restoredFrom(
  image: unknown,
  restore: (image: unknown) => StateMachine<unknown>,
): StateMachine<unknown> | null {
  try {
    return restore(image);
  } catch {
    return null;
  }
}

/** The machine at the end of a segment, and the image the next one begins with. */
interface SegmentEnd {
  readonly machine: StateMachine<unknown>;
  readonly line: number;
  readonly image: unknown;
}

/** Compares the state at the end of a segment with the next segment's image; null when they are equal. */
function partedAt({ machine, line, image }: SegmentEnd): ReplayResult | null {
  const recorded = shown(image);
  const replayed = shown(machine.image());
  if (recorded === replayed) return null;
  const parted = firstDifference(JSON.parse(recorded), JSON.parse(replayed));
  // A recording leaves out a field that is undefined, so one that is set later has another place among its fellows.
  if (parted === null) return null;
  const { path, left, right } = parted;
  return { type: "parted", line, path, recorded: shown(left), replayed: shown(right) };
}

/** The value as text for a report. Bytes that may contain secrets are replaced by their digests. */
export function shown(value: unknown): string {
  return value === undefined ? "nothing" : recordedText(value, (bytes) => fromHex(sha256Hex(bytes)));
}

function parse(text: string, verifier: Verifier, unseal?: Cipher): SegmentHead | RecordedStep | Malformed {
  try {
    const value = fromRecordedText(text, verifier, (label) => boxSecret(label, new Uint8Array(32)), unseal);
    return isLine(value) ? value : new Malformed("a line of another kind");
  } catch (error) {
    if (error instanceof Malformed) return error;
    throw error;
  }
}

/** Checks only what the replay itself relies on; the machine reads the inputs. */
function isLine(value: unknown): value is SegmentHead | RecordedStep {
  if (typeof value !== "object" || value === null) return false;
  const line: Partial<Record<keyof SegmentHead | keyof RecordedStep, unknown>> = value;
  if (!Number.isSafeInteger(line.at)) return false;
  if (line.segment !== undefined) return typeof line.segment === "number" && typeof line.image === "object";
  if (typeof line.input !== "object" || line.input === null) return false;
  return typeof line.effects === "string" && Array.isArray(line.does);
}

/** The path to a value and the value on either side; `undefined` where there is none. */
export interface Difference {
  readonly path: string;
  readonly left: unknown;
  readonly right: unknown;
}

/**
 * The first difference between two JSON values in the order of the left one's keys, or null when they are equal. Shown
 * instead of two whole images (HO-6).
 */
export function firstDifference(left: unknown, right: unknown, path = ""): Difference | null {
  if (left === right) return null;
  if (!isContainer(left) || !isContainer(right) || Array.isArray(left) !== Array.isArray(right))
    return { path, left, right };
  const keys = [...Object.keys(left), ...Object.keys(right).filter((key) => !Object.hasOwn(left, key))];
  for (const key of keys) {
    const found = firstDifference(left[key], right[key], pathOf(path, key, Array.isArray(left)));
    if (found !== null) return found;
  }
  return null;
}

function isContainer(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

function pathOf(above: string, key: string, isItem: boolean): string {
  if (isItem) return `${above}[${key}]`;
  return above === "" ? key : `${above}.${key}`;
}
