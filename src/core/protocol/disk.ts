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
  return damagedCopies.some((primary) => primary === (peer ?? primary)) ? [...states, "copy-damaged"] : states;
}

/**
 * Why a primary cannot hand its machines over, and how its standby gets them all the same; null if it can. A server
 * whose disk hangs cannot even stop in order.
 */
export function whyStuck(
  name: string,
  states: readonly string[],
  isFailed: boolean,
): { readonly why: string; readonly next: string } | null {
  const promote = `then, on its standby, run vigocli server promote ${name}`;
  if (states.includes("hung"))
    return {
      why: `the disk of ${name} hangs`,
      next: `end vigosrv on ${name} with SIGKILL, or switch ${name} off; ${promote}`,
    };
  if (!isFailed && !states.includes("deleted")) return null;
  return { why: `the disk of ${name} takes no writes`, next: `stop vigosrv on ${name}; ${promote}` };
}
