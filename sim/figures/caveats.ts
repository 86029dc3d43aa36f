/**
 * Says where the simulated network is known to be kinder than a real one. A lost segment only delays a simulated
 * stream. Real TCP also loses acknowledgements and the packets of its handshakes, and heavy loss breaks its connections.
 */
import type { SimWorld } from "../world/world.ts";
import type { Sample } from "./figures.ts";
import type { DelayName } from "./table.ts";

interface Doubt {
  /** The largest loss on streams at which the simulated time can be trusted. */
  readonly perMillion: number;
  readonly text: string;
}

const heavyLoss: Doubt = {
  perMillion: 200_000,
  text: "real servers can take several times as long, since a loss above 20% breaks real connections and only slows simulated ones",
};

const doubts: Record<DelayName, Doubt> = {
  write_spread: heavyLoss,
  heal: {
    perMillion: 0,
    text: "real servers can take longer, since loss strikes the handshakes of real connections and spares simulated ones",
  },
  link_down: heavyLoss,
  stale: heavyLoss,
  unserved: heavyLoss,
  rollout: heavyLoss,
  drain: heavyLoss,
};

export class Caveats {
  readonly #world: SimWorld;
  /** The loss on the worst link, from each moment at which it changed. */
  readonly #losses = [{ fromUs: 0, perMillion: 0 }];

  constructor(world: SimWorld) {
    this.#world = world;
  }

  /** Call this when the network may have changed. */
  onConditions(): void {
    const { conditions, processes, loop } = this.#world;
    let perMillion = 0;
    if (conditions.rules().some(({ effect }) => effect.type === "loss")) {
      const ends = [...processes.map(({ index }) => index), ...conditions.sites.keys()];
      for (const from of ends)
        for (const to of ends)
          if (from !== to) perMillion = Math.max(perMillion, conditions.link(from, to).streamLossPerMillion);
    }
    if (perMillion !== this.#losses.at(-1)?.perMillion) this.#losses.push({ fromUs: loop.nowUs, perMillion });
  }

  /** Undefined unless one of these delays has met a loss at which it cannot be trusted. */
  about(name: DelayName, samples: readonly Sample[]): string | undefined {
    const doubt = doubts[name];
    const isMet = this.#losses.some(({ fromUs, perMillion }, at) => {
      const toUs = this.#losses[at + 1]?.fromUs ?? Infinity;
      return (
        perMillion > doubt.perMillion && samples.some(({ atUs, afterUs }) => atUs < toUs && fromUs <= atUs + afterUs)
      );
    });
    return isMet ? doubt.text : undefined;
  }
}
