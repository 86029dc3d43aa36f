/**
 * The placement of an envoy: the bolt that serves it, with two numbers that only rise. A hand-over raises the
 * generation, an adoption from a dead bolt the fence; of two placements the higher is valid (PL-1).
 */
import type { BoltId } from "../kernel/id.ts";
import { compareText } from "../kernel/collections.ts";

export interface Placement {
  /** Raised by one when a bolt adopts the envoy of a dead one. */
  readonly fence: number;
  /** Raised by one with each hand-over; 0 after an adoption. */
  readonly generation: number;
  readonly owner: BoltId;
}

/** Fence and generation lie below this; an agent that shows more is lying. */
export const placementMax: number = 2 ** 40;

/** Whether a placement leaves room to rise. No bolt ever gives a higher one, so the agent made it up (PL-22). */
export function canRise({ fence, generation }: Placement): boolean {
  return fence < placementMax / 2 && generation < placementMax / 2;
}

/** Positive when `a` is higher, 0 when they are equal: by fence, then generation, then the owner's key. */
export function comparePlacements(a: Placement, b: Placement): number {
  return compareHeights(a, b) || compareText(a.owner, b.owner);
}

/** The order of placements whoever owns them. */
export function compareHeights(a: Omit<Placement, "owner">, b: Omit<Placement, "owner">): number {
  return a.fence - b.fence || a.generation - b.generation;
}

export function isSamePlacement(a: Placement, b: Placement): boolean {
  return a === b || comparePlacements(a, b) === 0;
}

/** The placement after a first enrollment. */
export function firstPlacement(owner: BoltId): Placement {
  return { fence: 0, generation: 1, owner };
}

/** The placement after a hand-over to `owner`. */
export function handedTo(held: Placement, owner: BoltId): Placement {
  return { fence: held.fence, generation: held.generation + 1, owner };
}

/** More adoptions than an envoy can have had without the bolt that removes it hearing of any. */
const unseenAdoptionsMax = 1_000;

const removedGenerationMax = placementMax / 4;

/** Whether an enrollment can begin above a removal at this placement, and leave room for hand-overs (PL-22). */
export function canEnrollAbove(last: Placement): boolean {
  return canRise(last) && last.generation <= removedGenerationMax;
}

/**
 * The highest placement that a removal ends, if `known` is the highest on record. No adoption or hand-over gets above
 * it, and an enrollment that knows of it begins there (PL-102). An enrollment that cannot ask all bolts takes its fence
 * from the clock, so the removal reaches at least as high.
 */
export function endedByRemoval(known: Placement, wallMs: number): Placement {
  const wanted = Math.max(known.fence + unseenAdoptionsMax, Math.floor(wallMs / 1_000));
  const fence = Math.min(wanted, placementMax / 2 - 1);
  if (fence <= known.fence) return known;
  return { fence, generation: Math.min(known.generation, removedGenerationMax), owner: known.owner };
}

/** The placement after an adoption by `owner`. */
export function adoptedBy(held: Placement, owner: BoltId): Placement {
  return { fence: held.fence + 1, generation: 0, owner };
}
