/**
 * Times writes on their way to the other bolts, in a simulated run or on real processes. A write awaits the members that
 * its author could reach when it was made. One that is cut off or goes down is no longer awaited: how it catches up
 * later is the figure of a heal.
 */
import type { Sample } from "./figures.ts";

interface Spreading<Bolt> {
  readonly what: string;
  readonly atUs: number;
  readonly hasArrived: (bolt: Bolt) => boolean;
  readonly holders: Set<Bolt>;
  readonly awaited: Set<Bolt>;
}

export class Spreads<Bolt extends { readonly name: string }> {
  readonly #ended: Sample[] = [];
  readonly #open = new Set<Spreading<Bolt>>();

  /** `side` has the members that the author can reach. */
  onWrite(what: string, by: Bolt, side: readonly Bolt[], atUs: number, hasArrived: (bolt: Bolt) => boolean): void {
    const awaited = new Set(side.filter((bolt) => bolt !== by));
    if (awaited.size > 0)
      this.#open.add({ what: `${what} on ${by.name}`, atUs, hasArrived, holders: new Set([by]), awaited });
  }

  isAwaiting(): boolean {
    return this.#open.size > 0;
  }

  /** Finds the writes that have arrived at this bolt. */
  look(bolt: Bolt, nowUs: number): void {
    for (const write of this.#open) {
      if (!write.awaited.has(bolt) || !write.hasArrived(bolt)) continue;
      write.holders.add(bolt);
      this.#release(write, bolt, nowUs);
    }
  }

  /** Stops awaiting each bolt that a write can no longer reach from those that hold it. */
  onReach(canReach: (holders: ReadonlySet<Bolt>, bolt: Bolt) => boolean, nowUs: number): void {
    for (const write of this.#open)
      for (const bolt of write.awaited) if (!canReach(write.holders, bolt)) this.#release(write, bolt, nowUs);
  }

  samples(): Sample[] {
    const open = [...this.#open].map(({ what, atUs, awaited }) => {
      return {
        what: `${what}, missing on ${[...awaited].map(({ name }) => name).join(", ")}`,
        atUs,
        afterUs: Infinity,
      };
    });
    return [...this.#ended, ...open];
  }

  #release(write: Spreading<Bolt>, bolt: Bolt, nowUs: number): void {
    write.awaited.delete(bolt);
    if (write.awaited.size > 0) return;
    this.#open.delete(write);
    // A write that was cut off from everybody has not spread at all, and its time would flatter the others.
    if (write.holders.size > 1) this.#ended.push({ what: write.what, atUs: write.atUs, afterUs: nowUs - write.atUs });
  }
}
