/**
 * A "pause" is a freeze or a hold (docs/operating/every-day.md). A PAUSE row begins one, or ends some; older bolts take it as inert.
 * This file has both, and their encoding. A standalone server stores the same bodies as JSON, so these names are on disk.
 */
import { Malformed, type Reader, type Writer } from "../kernel/bytes.ts";
import { toHex } from "../kernel/hex.ts";
import type { EnvoyId } from "../kernel/id.ts";
import { parsePattern, patternLimit } from "../pattern/glob.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { readEnvoy, readHostname } from "./rollout-rows.ts";

/** An `own-hold` was given on the machine itself, and has no row. */
export const pauseKinds = ["freeze", "hold", "own-hold"] as const;

export interface Pause {
  /** Its own, and not that of its row, so that it stays the same when a server founds a spanner. */
  readonly id: string;
  readonly kind: (typeof pauseKinds)[number];
  /** Untrusted text, like the reason. */
  readonly by: string;
  readonly reason: string;
  /** By the clock of whoever has it, and in a message from the moment of sending. Null: until it is ended. */
  readonly untilMs: number | null;
}

export interface Freeze extends Pause {
  readonly kind: "freeze";
  readonly pattern: string;
  /** The digest of the version that machines without any policy may still get; null if there was none. */
  readonly tree: string | null;
}

export interface Hold extends Pause {
  readonly envoy: EnvoyId;
  /** For people: the hold stays with the key. */
  readonly hostname: Hostname;
}

export interface PauseRow {
  readonly kind: "pause";
  readonly begins: Freeze | Hold | null;
  readonly ends: readonly string[];
}

export const pauseLimits = {
  idBytes: 6,
  byBytes: 128,
  reasonBytes: 200,
  /** With so many in force, a bolt takes no order for another. */
  freezes: 32,
  holds: 1_000,
  /** The ids in one row. */
  ends: 1_024,
  holdMs: 30 * 86_400_000,
} as const;

/** The last moment that has a date with a year of four digits. */
const latestMs = 253_402_300_799_000;

export function isFreeze(pause: Freeze | Hold): pause is Freeze {
  return "pattern" in pause;
}

/** For the journal entry of an order, so that the end of a pause can be traced to its beginning. */
export function pauseDetail({ begins, ends }: PauseRow): string {
  return begins === null ? `ends ${ends.join(", ")}` : `id ${begins.id}`;
}

export function isInForce({ untilMs }: Pause, nowMs: number): boolean {
  return untilMs === null || nowMs < untilMs;
}

/** The one that ends last. */
export function longest<One extends Pause>(pauses: readonly One[]): One | undefined {
  const endOf = ({ untilMs }: Pause): number => untilMs ?? Infinity;
  return pauses.reduce<One | undefined>((a, b) => (a === undefined || endOf(b) > endOf(a) ? b : a), undefined);
}

/** The same pause by another clock, which shows `toMs` when the present one shows `fromMs`. A message's shows 0. */
export function byClock({ id, kind, by, reason, untilMs }: Pause, fromMs: number, toMs: number): Pause {
  return { id, kind, by, reason, untilMs: untilMs === null ? null : Math.ceil(Math.max(0, untilMs - fromMs) + toMs) };
}

/** A pause that has just come in a message, by a clock that shows `nowMs`. No sender makes a hold longer than its limit. */
export function fromMessage(pause: Pause, nowMs: number): Pause {
  return byClock(pause, pause.kind === "freeze" ? 0 : Math.max(0, (pause.untilMs ?? 0) - pauseLimits.holdMs), nowMs);
}

export function writePause(writer: Writer, { id, kind, by, reason, untilMs }: Pause): Writer {
  writer.hex(id).byte(pauseKinds.indexOf(kind)).text(by).text(reason);
  return untilMs === null ? writer.byte(0) : writer.byte(1).varint(untilMs);
}

export function readPause(reader: Reader): Pause {
  const pause = {
    id: readPauseId(reader),
    kind: reader.oneOf(pauseKinds),
    by: reader.text(pauseLimits.byBytes),
    reason: reader.text(pauseLimits.reasonBytes),
    untilMs: reader.flag() ? Math.min(reader.varint(), latestMs) : null,
  };
  if (pause.kind !== "freeze" && pause.untilMs === null) throw new Malformed("a hold without an end");
  return pause;
}

export function readPauseId(reader: Reader): string {
  return toHex(reader.fixed(pauseLimits.idBytes));
}

export function writeHold(writer: Writer, hold: Hold): Writer {
  return writePause(writer, hold).hex(hold.envoy).text(hold.hostname);
}

export function readHold(reader: Reader, pause: Pause = readPause(reader)): Hold {
  if (pause.kind === "freeze") throw new Malformed("a freeze in the place of a hold");
  return { ...pause, envoy: readEnvoy(reader), hostname: readHostname(reader) };
}

export function writePauseRow(writer: Writer, { begins, ends }: PauseRow): void {
  writer.list(ends, (to, id) => to.hex(id)).byte(Number(begins !== null));
  if (begins === null) return;
  if (!isFreeze(begins)) return void writeHold(writer, begins);
  writePause(writer, begins)
    .text(begins.pattern)
    .byte(Number(begins.tree !== null));
  if (begins.tree !== null) writer.hex(begins.tree);
}

export function readPauseRow(reader: Reader): PauseRow {
  const ends = reader.list(pauseLimits.ends, readPauseId);
  return { kind: "pause", ends, begins: reader.flag() ? readBegun(reader) : null };
}

function readBegun(reader: Reader): Freeze | Hold {
  const pause = readPause(reader);
  if (pause.kind === "own-hold") throw new Malformed("a machine's own hold in a row");
  if (pause.kind === "hold") return readHold(reader, pause);
  const pattern = reader.text(patternLimit);
  if (!parsePattern(pattern).ok) throw new Malformed("not a pattern");
  return { ...pause, kind: "freeze", pattern, tree: reader.flag() ? toHex(reader.fixed(32)) : null };
}
