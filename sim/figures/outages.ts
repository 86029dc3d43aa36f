/**
 * Times for how long simulated machines are not served. An outage begins when the process of a machine's bolt ends, or
 * with a request that is refused or gets no answer, and ends with the next answer that serves it. A machine counts once
 * it has been served or refused, while it runs, and until it is removed.
 */
import { isServed } from "../../src/core/fleet-model/agent.ts";
import type { AgentOutcome } from "../../src/core/agent/machine.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { ServiceWatch } from "../world/context.ts";
import type { SimWorld } from "../world/world.ts";
import type { Outages, Sample } from "./figures.ts";

export class OutageWatch implements ServiceWatch<SimEnvoy> {
  /** The machines that have gone to another bolt. */
  readonly moved = new Set<SimEnvoy>();
  readonly #world: SimWorld;
  readonly #ended: Sample[] = [];
  readonly #sinceUs = new Map<SimEnvoy, number>();
  readonly #struck = new Set<SimEnvoy>();

  constructor(world: SimWorld) {
    this.#world = world;
  }

  onOutcome(envoy: SimEnvoy, askedUs: number, outcome: AgentOutcome): void {
    if (!outcome.ok || "refusal" in outcome.reply) this.#begin(envoy, askedUs, outcome.ok);
    else if (isServed(outcome.reply)) this.onEnd(envoy);
  }

  onMoved(envoy: SimEnvoy): void {
    this.moved.add(envoy);
  }

  onBoltLost(envoy: SimEnvoy): void {
    this.#begin(envoy, this.#world.loop.nowUs);
  }

  onEnd(envoy: SimEnvoy): void {
    const atUs = this.#sinceUs.size === 0 ? undefined : this.#sinceUs.get(envoy);
    if (atUs === undefined) return;
    this.#sinceUs.delete(envoy);
    if (isRemoved(envoy)) return;
    this.#ended.push({ what: envoy.hostname, atUs, afterUs: this.#world.loop.nowUs - atUs });
    this.#struck.add(envoy);
  }

  /** Null if no machine has ever been served or refused. */
  outages(): { readonly sums: Pick<Outages, "machines" | "total_ms">; readonly samples: Sample[] } | null {
    const { envoys, loop } = this.#world;
    if (this.#sinceUs.size === 0 && !envoys.some(({ servedMs }) => servedMs !== null)) return null;
    const open = [...this.#sinceUs].filter(([envoy]) => !isRemoved(envoy));
    const all = [...this.#ended, ...open.map(([{ hostname }, atUs]) => ({ what: hostname, atUs, afterUs: Infinity }))];
    const totalUs = all.reduce((sum, { atUs, afterUs }) => sum + Math.min(afterUs, loop.nowUs - atUs), 0);
    const machines = this.#struck.size + open.filter(([envoy]) => !this.#struck.has(envoy)).length;
    return { sums: { machines, total_ms: Math.round(totalUs) / 1_000 }, samples: all };
  }

  #begin(envoy: SimEnvoy, atUs: number, isRefused = false): void {
    if ((isRefused || envoy.servedMs !== null) && envoy.isUp() && !this.#sinceUs.has(envoy))
      this.#sinceUs.set(envoy, atUs);
  }
}

/** A machine that an operator has removed or banned is not meant to be served. */
function isRemoved({ saved, bannedUs, removedPlacement, servedPlacement }: SimEnvoy): boolean {
  const isTakenOut = removedPlacement !== null && removedPlacement === servedPlacement;
  return saved?.isRemoved === true || bannedUs < Infinity || isTakenOut;
}
