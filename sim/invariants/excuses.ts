/** The known limitations that a run has relied on, each with the bolts and machines that it has struck. */
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import { headlineOf, limitations, type LimitationId } from "./limitations/all.ts";

/** A server, a machine, or the hostname of a machine. */
export type Concerned = SimProcess | SimEnvoy | string;

/** A known limitation, as a verdict names it. */
export interface MetLimitation {
  readonly id: LimitationId;
  /** One sentence. */
  readonly headline: string;
  readonly bolts: readonly string[];
  /** Hostnames. */
  readonly machines: readonly string[];
}

export class Excuses {
  readonly #met = new Map<LimitationId, { readonly bolts: Set<string>; readonly machines: Set<string> }>();

  add(limitation: LimitationId, concerned: readonly Concerned[]): void {
    const met = this.#met.getOrInsertComputed(limitation, () => ({ bolts: new Set(), machines: new Set() }));
    for (const one of concerned) {
      if (typeof one === "string") met.machines.add(one);
      else if ("hostname" in one) met.machines.add(one.hostname);
      else met.bolts.add(one.name);
    }
  }

  has(limitation: LimitationId): boolean {
    return this.#met.has(limitation);
  }

  /** In the order in which the run met them. */
  [Symbol.iterator](): Iterator<LimitationId> {
    return this.#met.keys();
  }

  list(): MetLimitation[] {
    return Array.from(this.#met, ([id, { bolts, machines }]) => ({
      id,
      headline: headlineOf(limitations[id]),
      bolts: [...bolts].sort(),
      machines: [...machines].sort(),
    }));
  }
}
