/**
 * What a host has found out about its disk, which a bolt cannot see by itself. The bolt passes it on to its linked
 * peers, so that a standby knows the state of its primary's disk, and the other way round.
 */
import type { BoltId } from "../kernel/id.ts";

export const diskTroubles = ["hung", "deleted", "damaged", "lost-writes", "copy-damaged", "low-space"] as const;
/** `deleted` also stands for a database that was replaced or cut short under the running server. */
export type DiskTrouble = (typeof diskTroubles)[number];

/** `reading` is no trouble: the server reads its databases from the disk, and somebody waits for the result. */
export const diskStates: readonly DiskState[] = [...diskTroubles, "reading"];
export type DiskState = DiskTrouble | "reading";

export interface DiskReport {
  readonly states: readonly Exclude<DiskState, "copy-damaged">[];
  /** The primaries whose copies on this disk cannot be relied on. */
  readonly damagedCopies: readonly BoltId[];
}

export const soundDisk: DiskReport = { states: [], damagedCopies: [] };

/** The states that concern a peer: it learns only about its own copy. Null asks for those of the server itself. */
export function statesFor({ states, damagedCopies }: DiskReport, peer: BoltId | null): readonly DiskState[] {
  const hasDamagedCopy = peer === null ? damagedCopies.length > 0 : damagedCopies.includes(peer);
  return hasDamagedCopy ? [...states, "copy-damaged"] : states;
}
