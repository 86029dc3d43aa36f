/**
 * What a bolt keeps of the journals of others, so that they outlive their bolts. The entries of one journal lie on a
 * replica. They are stored as settings, which earlier releases keep, back up and copy to a standby without reading
 * them.
 *
 * No setting is ever deleted. So a bolt has a fixed number of places for replicas, each a ring with a slot for every
 * entry that a journal keeps, and a value names its replica and its entry: what an earlier one left behind is ignored.
 */
import { isMoment } from "./journal-chain.ts";
import { journalLimits, type JournalQuery, type JournalRecord, type ReplicaRange } from "./journal.ts";
import { settingPrefixes } from "../kernel/stored-settings.ts";

/** The replicas of one bolt. */
export const replicasMax = 32;

const digits = { place: 2, slot: 6, number: 15 } as const;
/** Where the parts of a value begin. Numbers have a fixed width, so that a database can compare them as text. */
export const keptEntryLayout = { seq: 16, wallMs: 32, hash: 48, text: 113 } as const;

export function keptNumber(number: number): string {
  return String(Math.min(Math.max(0, Math.ceil(number)), 10 ** digits.number - 1)).padStart(digits.number, "0");
}

function nameOf(replica: number, seq: number): string {
  const place = String(replica % replicasMax).padStart(digits.place, "0");
  return `${settingPrefixes.keptEntry}${place}:${String(seq % journalLimits.kept).padStart(digits.slot, "0")}`;
}

export function keptEntrySetting(
  replica: number,
  { seq, wallMs, hash, text }: JournalRecord,
): { readonly type: "setting"; readonly name: string; readonly value: string } {
  const value = `${keptNumber(replica)} ${keptNumber(seq)} ${keptNumber(wallMs)} ${hash} ${text}`;
  return { type: "setting", name: nameOf(replica, seq), value };
}

/** The record in a value; null if it is not in this range. Its text is not checked: `audit verify` does that. */
export function keptRecordOf(value: string, { id, from, to }: ReplicaRange): JournalRecord | null {
  const at = keptEntryLayout;
  const seq = Number(value.slice(at.seq, at.wallMs));
  const wallMs = Number(value.slice(at.wallMs, at.hash));
  const hash = value.slice(at.hash, at.text - 1);
  const isInRange = Number.isInteger(seq) && seq >= from && seq <= to;
  if (!value.startsWith(keptNumber(id)) || !isInRange || !/^[\da-f]{64}$/u.test(hash)) return null;
  const text = value.slice(at.text, at.text + journalLimits.text);
  return { seq, wallMs: Number.isInteger(wallMs) && isMoment(wallMs) ? wallMs : 0, hash, text };
}

/** The first and last names of the settings that a query reads, in its order: two spans where the ring wraps. */
export function keptEntrySpans(
  { id, from, to }: ReplicaRange,
  { isForward, after }: Pick<JournalQuery, "isForward" | "after">,
): (readonly [first: string, last: string])[] {
  const first = isForward && after !== null ? Math.max(from, after + 1) : from;
  const last = !isForward && after !== null ? Math.min(to, after - 1) : to;
  if (first > last) return [];
  const wrap = last - (last % journalLimits.kept);
  if (wrap <= first) return [[nameOf(id, first), nameOf(id, last)]];
  const spans = [[nameOf(id, first), nameOf(id, wrap - 1)] as const, [nameOf(id, wrap), nameOf(id, last)] as const];
  return isForward ? spans : spans.reverse();
}
