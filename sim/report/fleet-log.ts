/**
 * Records the bolt, the version and the health of each simulated machine through a run, for the picture of the spanner.
 * Events do not say which machine they concern, so all machines are sampled at short intervals.
 */
import { isFailing, statusOfRun } from "../../src/core/fleet-model/run.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import { nobody } from "../world/kinds.ts";
import type { SimWorld } from "../world/world.ts";
import { pictureLimits, type MachineHealth, type MachineTrack } from "./history.ts";

const intervalMinUs = 50_000;
const samplesMax = 10_000;

export class FleetLog {
  readonly #world: SimWorld;
  readonly #intervalUs: number;
  readonly #tracks = new Map<SimEnvoy, MachineTrack>();
  #lastEventUs = 0;
  #nextUs = 0;

  constructor(world: SimWorld, endUs: number) {
    this.#world = world;
    this.#intervalUs = Math.max(intervalMinUs, endUs / samplesMax);
  }

  /** Call this before each event. What a sample finds has been so since the previous event. */
  passTime(untilUs: number): void {
    if (untilUs >= this.#nextUs) {
      for (const envoy of this.#world.envoys.slice(0, pictureLimits.machines)) this.#sample(envoy);
      this.#nextUs = untilUs + this.#intervalUs;
    }
    this.#lastEventUs = untilUs;
  }

  tracks(): MachineTrack[] {
    return [...this.#tracks.values()];
  }

  #sample(envoy: SimEnvoy): void {
    const owner = envoy.placement()?.owner;
    const bolt = owner === undefined ? nobody : (this.#world.byId(owner)?.index ?? nobody);
    const version = envoy.work?.policy?.version ?? 0;
    const health = healthOf(envoy);
    const track = this.#tracks.get(envoy) ?? [];
    const last = track.at(-1);
    if (last?.bolt === bolt && last.version === version && last.health === health) return;
    track.push({ atUs: this.#lastEventUs, hostname: sanitizeForTerminal(envoy.hostname, 300), bolt, version, health });
    this.#tracks.set(envoy, track);
  }
}

function healthOf(envoy: SimEnvoy): MachineHealth {
  if (!envoy.isUp()) return "off";
  const run = envoy.work?.queue.at(-1) ?? envoy.work?.last ?? null;
  if (run !== null && isFailing(statusOfRun(run))) return "failing";
  return envoy.isUnanswered || envoy.refusal !== null ? "unserved" : "ok";
}
