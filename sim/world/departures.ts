/**
 * When an ephemeral machine signed off, and when a bolt forgot it. Either ends what that bolt knows of the machine, so
 * every oracle that follows machines asks this record. The judge of forgetting fills it, and objects to a wrong entry.
 */
import type { BoltId } from "../../src/core/kernel/id.ts";

interface Departure {
  readonly kind: "signed off" | "forgotten";
  readonly bolt: BoltId;
  readonly atUs: number;
}

/** Each time is that of the last such event, at the given bolt or at any, and is -1 if there was none. */
export class Departures {
  readonly #all: Departure[] = [];

  add(departure: Departure): void {
    this.#all.push(departure);
  }

  signedOffUs(bolt?: BoltId): number {
    return this.#lastUs("signed off", bolt);
  }

  /** This is when the bolt began to delete the record. */
  forgottenUs(bolt?: BoltId): number {
    return this.#lastUs("forgotten", bolt);
  }

  /** Whether it has signed off or was forgotten at that moment or later. */
  hasAnySince(sinceUs: number, bolt?: BoltId): boolean {
    return Math.max(this.signedOffUs(bolt), this.forgottenUs(bolt)) >= Math.max(0, sinceUs);
  }

  #lastUs(kind: Departure["kind"], bolt: BoltId | undefined): number {
    return this.#all.findLast((one) => one.kind === kind && one.bolt === (bolt ?? one.bolt))?.atUs ?? -1;
  }
}

/** All ordinary machines share this empty record, because a world may have millions of them. */
export const noDepartures = new Departures();
