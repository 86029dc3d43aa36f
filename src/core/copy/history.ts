/**
 * Positions and their ancestry (SB-3). A digest proves a position while the replication log has it. Beyond the log,
 * timelines do: each process writes under one of its own, so a disk that was put back never continues an old one.
 */
import { concat } from "../kernel/bytes.ts";
import { sha256Hex } from "../kernel/digest.ts";
import { encodeUtf8 } from "../kernel/utf8.ts";
import type { Position } from "../protocol/copy.ts";
import type { Write } from "../protocol/durable.ts";

/** A setting of the primary, and so of its copy. */
export interface History {
  readonly sync: "none" | "one";
  /** Whether a standby has answered since one was named. */
  readonly isPaired: boolean;
  /** The oldest first, each with the number of its first commit. */
  readonly timelines: readonly { readonly id: string; readonly from: number }[];
}

export const historySetting = "copy-history";
/** A copy from before so many starts counts as diverged. */
export const timelinesMax = 1_000;

export function historyText({ sync, isPaired, timelines }: History): string {
  return [sync, isPaired ? "paired" : "alone", ...timelines.map(({ id, from }) => `${id}:${from}`)].join(" ");
}

export function parseHistory(text = ""): History {
  const [sync, paired, ...words] = text.split(" ", timelinesMax + 2);
  const timelines = words.map((word) => word.split(":")).map(([id = "", from]) => ({ id, from: Number(from) }));
  return { sync: sync === "one" ? "one" : "none", isPaired: paired === "paired", timelines };
}

/** The position of a commit of these bytes. */
export function positionAfter(before: Position | null, bytes: Uint8Array, timeline: string, wallMs: number): Position {
  const number = (before?.number ?? 0) + 1;
  const digest = sha256Hex(concat(encodeUtf8(`${before?.digest ?? ""} ${timeline} ${wallMs} `), bytes), 32);
  return { number, digest, timeline, wallMs };
}

/** Whether a position is this head or led to it. `logged`: the one of that number in the head's log, if it is there. */
export function leadsTo(position: Position, head: Position, { timelines }: History, logged?: Position): boolean {
  if (position.number > head.number) return false;
  const timeline = timelines.findLast(({ from }) => from <= position.number)?.id;
  const digest = position.number === head.number ? head.digest : logged?.digest;
  // SB-3: equal numbers prove nothing.
  return digest === undefined ? timeline === position.timeline : digest === position.digest;
}

/** Says where a database stands, and empties its log. */
export function positionWrite(position: Position): Extract<Write, { type: "log" }> {
  const entry = { position, offset: 0, bytes: new Uint8Array(0) };
  return { type: "log", entry, keepFrom: { number: position.number, offset: 0 } };
}
