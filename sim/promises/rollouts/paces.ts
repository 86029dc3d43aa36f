/**
 * A bolt waits longer for a machine whose check-ins have lately come slowly. This gives an upper bound of their pace.
 */
import type { EnvoyId } from "../../../src/core/kernel/id.ts";
import { stated } from "./plan-twin.ts";

/** So many gaps between check-ins count as recent. */
const gapsMax = 8;

export class Paces {
  readonly #checkinUs: number;
  readonly #machines = new Map<EnvoyId, { servedUs: number; readonly gapsUs: number[] }>();

  constructor(checkinUs: number) {
    this.#checkinUs = checkinUs;
  }

  onServed(envoy: EnvoyId, nowUs: number): void {
    const known = this.#machines.get(envoy);
    if (known === undefined) return void this.#machines.set(envoy, { servedUs: nowUs, gapsUs: [] });
    // One long absence is no pace, and neither is a check-in between the regular ones.
    const gapUs = Math.min(nowUs - known.servedUs, stated.offlineCheckins * this.slowestUs(envoy));
    known.servedUs = nowUs;
    if (2 * gapUs >= this.#checkinUs && known.gapsUs.push(gapUs) > gapsMax) known.gapsUs.shift();
  }

  /** The longest recent gap, and at least an interval. */
  slowestUs(envoy: EnvoyId): number {
    return Math.max(this.#checkinUs, ...(this.#machines.get(envoy)?.gapsUs ?? []));
  }
}
