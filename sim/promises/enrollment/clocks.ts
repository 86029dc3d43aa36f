/**
 * The earliest and the latest time that a bolt may believe in. It follows a clock that jumps ahead within a while, and
 * does not follow one that is set back while it runs (docs/operating/licenses.md).
 */
import { epochMs } from "../../world/clock.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";

const slackMs = 2_000;

interface Offsets {
  leastMs: number;
  mostMs: number;
  lastMs: number;
  epoch: number;
}

export class Clocks {
  readonly #scene: Scene;
  readonly #offsets = new Map<SimProcess, Offsets>();
  /** With a drift, the time of a bolt may be off by this share of the time that has passed. */
  readonly #drift: number;

  constructor(scene: Scene) {
    this.#scene = scene;
    const { steps, bolts } = scene.scenario;
    const ppms = [
      ...steps.map((step) => ("ppm" in step ? step.ppm : 0)),
      ...Object.values(bolts.each).map(({ drift = 0 }) => drift),
    ];
    this.#drift = ppms.reduce((most, ppm) => Math.max(most, Math.abs(ppm)), 0) / 1_000_000;
  }

  /** Reads all clocks. Call it before each fault, and now and then. */
  read(): void {
    for (const server of this.#scene.world.processes) this.#offsetsOf(server);
  }

  earliestMs(server: SimProcess, atUs: number): number {
    return epochMs + (atUs / 1_000) * (1 - this.#drift) + this.#offsetsOf(server).leastMs - slackMs;
  }

  /** The latest time so far. */
  latestMs(server: SimProcess): number {
    const { nowUs } = this.#scene.world.loop;
    return epochMs + (nowUs / 1_000) * (1 + this.#drift) + this.#offsetsOf(server).mostMs + slackMs;
  }

  latestOfAllMs(): number {
    return Math.max(...this.#scene.world.processes.map((server) => this.latestMs(server)));
  }

  #offsetsOf(server: SimProcess): Offsets {
    const { nowUs } = this.#scene.world.loop;
    const offsetMs = server.clock.wallMs(nowUs) - epochMs - nowUs / 1_000;
    const offsets = this.#offsets.get(server) ?? { leastMs: 0, mostMs: 0, lastMs: offsetMs, epoch: -1 };
    if (offsets.epoch === -1) this.#offsets.set(server, offsets);
    // It may have started by a clock that stood still until just now.
    if (offsets.epoch !== server.epoch()) offsets.leastMs = Math.min(offsets.leastMs, offsets.lastMs, offsetMs);
    offsets.lastMs = offsetMs;
    offsets.epoch = server.epoch();
    offsets.mostMs = Math.max(offsets.mostMs, offsetMs);
    return offsets;
  }
}
