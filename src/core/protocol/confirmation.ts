/**
 * The part of an answer that says that an order is in force here, and not yet on the other disks that should have it
 * (rooms/confirmation).
 */
import type { BoltId } from "../kernel/id.ts";

/** Why a bolt has not confirmed an order. `clock`: it has the freeze or hold, which by its clock is over. */
export const unheardReasons = ["unreachable", "behind", "clock"] as const;

export interface Unheard {
  readonly bolt: BoltId;
  readonly name: string;
  readonly why: (typeof unheardReasons)[number];
  /** What that bolt has said, or the file that it lacks. */
  readonly detail?: string;
  /** For a rollback: how many machines it has. */
  readonly machines?: number;
}

/** The members that were waited for in vain. An answer leaves the field out if the order is confirmed, or a dry run. */
export type Unconfirmed = readonly Unheard[];
