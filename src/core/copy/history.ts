/**
 * When a primary and its standby connect, they must know whether one database is an earlier state of the other, or the
 * two have diverged (SB-3). A position identifies a commit by its number and by a digest that chains it to all earlier
 * commits.
 *
 * While the replication log still has the commit in question, the digests are compared. For an older commit the
 * timelines are compared instead. A timeline is an id under which one server process writes; each start takes a new
 * one, so a restored disk never continues an old one.
 */
import { concat } from "../kernel/bytes.ts";
import { sha256Hex } from "../kernel/digest.ts";
import { encodeUtf8 } from "../kernel/utf8.ts";
import { settingNames, textSetting } from "../kernel/stored-settings.ts";
import type { Position } from "../protocol/copy.ts";
import type { Write } from "../protocol/durable.ts";

/** Stored as a setting in the primary's database, so its copy has it too. */
export interface History {
  readonly sync: "none" | "one";
  /** Whether a standby has answered since one was named. */
  readonly isPaired: boolean;
  /** The oldest first, each with the number of its first commit. */
  readonly timelines: readonly { readonly id: string; readonly from: number }[];
}

/** A copy that is more than this many starts of the primary behind counts as diverged. */
export const timelinesMax = 1_000;

export function historyText({ sync, isPaired, timelines }: History): string {
  return [sync, isPaired ? "paired" : "alone", ...timelines.map(({ id, from }) => `${id}:${from}`)].join(" ");
}

/** The history of this bolt's own database. A wrong one must not pass for one whose commits wait for nobody. */
export function savedCopyHistory(settings: ReadonlyMap<string, string> = new Map()): History {
  return parseHistory(textSetting(settings, settingNames.copyHistory, /^(?:one|none) (?:paired|alone)(?: \S*:\d+)*$/u));
}

export function parseHistory(text = ""): History {
  const [sync, paired, ...words] = text.split(" ", timelinesMax + 2);
  const timelines = words.map((word) => word.split(":")).map(([id = "", from]) => ({ id, from: Number(from) }));
  return { sync: sync === "one" ? "one" : "none", isPaired: paired === "paired", timelines };
}

/** The position of the commit that writes these bytes after `before`. */
export function positionAfter(before: Position | null, bytes: Uint8Array, timeline: string, wallMs: number): Position {
  const number = (before?.number ?? 0) + 1;
  const digest = sha256Hex(concat(encodeUtf8(`${before?.digest ?? ""} ${timeline} ${wallMs} `), bytes), 32);
  return { number, digest, timeline, wallMs };
}

/**
 * Whether `position` is `head` or an ancestor of it. `logged` is the entry of that number in the head's log, if any.
 */
export function leadsTo(position: Position, head: Position, { timelines }: History, logged?: Position): boolean {
  if (position.number > head.number) return false;
  const timeline = timelines.findLast(({ from }) => from <= position.number)?.id;
  const digest = position.number === head.number ? head.digest : logged?.digest;
  // SB-3: equal numbers prove nothing.
  return digest === undefined ? timeline === position.timeline : digest === position.digest;
}

/** The write that sets the position of a database and empties its replication log. */
export function positionWrite(position: Position): Extract<Write, { type: "log" }> {
  const entry = { position, offset: 0, bytes: new Uint8Array(0) };
  return { type: "log", entry, keepFrom: { number: position.number, offset: 0 } };
}
