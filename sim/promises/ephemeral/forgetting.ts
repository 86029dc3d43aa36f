/** EP-103: a bolt forgets no ordinary machine, no live one and none early, and an ephemeral one that is gone leaves no trace. */
import type { Effect, Input } from "../../../src/core/bolt/machine.ts";
import { listRequest } from "../../scenario/steps/operator.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, Judge, Scene } from "../judge.ts";
import type { Visits } from "./visits.ts";
import { traceAt } from "../../invariants/traces.ts";

const hourUs = 3_600_000_000;

export class Forgetting implements Judge {
  readonly #scene: Scene;
  readonly #visits: Visits;
  readonly #afterUs: number;
  readonly #startedUs = new Map<SimProcess, number>();
  /** The life in which each machine was last looked for. */
  readonly #searched = new Map<SimEnvoy, number>();
  /** When a rollout or an earlier release last gave a reason to keep machines. */
  #keptUs = 0;

  constructor(scene: Scene, visits: Visits) {
    this.#scene = scene;
    this.#visits = visits;
    this.#afterUs = scene.scenario.bolts.forget_after ?? hourUs;
  }

  onInput(server: SimProcess, input: Input, effects: readonly Effect[]): void {
    const { world } = this.#scene;
    if (input.type === "start") this.#startedUs.set(server, world.loop.nowUs);
    for (const write of effects.flatMap((effect) => (effect.type === "store" ? effect.writes : []))) {
      const envoy = write.type === "forget" ? world.envoyById(write.envoy) : undefined;
      if (envoy === undefined) continue;
      const wrong = this.#whyKept(server, envoy);
      if (wrong !== null) this.#scene.fail("P6", server, `forgets ${envoy.hostname}, ${wrong}`, "records");
      envoy.forgottenUs = world.loop.nowUs;
    }
  }

  #whyKept(server: SimProcess, envoy: SimEnvoy): string | null {
    if (!envoy.isEphemeral) return "which is not ephemeral";
    const last = this.#visits.at(server).get(envoy);
    if (last?.reply === "left" || envoy.bannedUs < Infinity) return null;
    const silentUs = this.#scene.world.loop.nowUs - Math.max(last?.atUs ?? 0, this.#startedUs.get(server) ?? 0);
    // Its clock may be a tenth fast.
    return 1.1 * silentUs < this.#afterUs ? "before forget_after has passed" : null;
  }

  check(): void {
    const { processes, loop, installer } = this.#scene.world;
    if (installer?.isMixed() === true || processes.some((one) => one.status()?.rollout !== undefined))
      this.#keptUs = loop.nowUs;
    for (const envoy of this.#overdue()) {
      if (this.#searched.get(envoy) === envoy.life()) continue;
      this.#searched.set(envoy, envoy.life());
      this.#search(envoy);
    }
  }

  audit(audit: Audit): void {
    const scene = this.#scene;
    const gone = this.#overdue();
    if (!scene.judges("P6 an ephemeral machine that is gone leaves no trace", gone.length > 0)) return;
    for (const envoy of gone) this.#search(envoy);
    for (const server of audit.running.filter((one) => this.#hearsAll(one))) {
      const list = audit.ask(server, listRequest(null, "local"));
      const listed = list?.type === "envoys" ? list.envoys : [];
      for (const { id, hostname } of gone)
        if (listed.some(({ envoy }) => envoy === id)) scene.fail("P6", server, `lists ${hostname}, which is long gone`);
      if ((server.license()?.counted ?? 0) > scene.world.envoys.length - gone.length)
        scene.fail("P6", server, "counts seats of machines that are long gone");
    }
  }

  /** The last fleet of a bolt that is merely silent stays as it was. */
  #hearsAll(server: SimProcess): boolean {
    const { world } = this.#scene;
    const bolts = server.status()?.bolts;
    return bolts?.every(({ id, marks }) => world.byId(id)?.isUp() === true || marks.includes("fenced")) === true;
  }

  #overdue(): SimEnvoy[] {
    const { world, scenario } = this.#scene;
    const { nowUs } = world.loop;
    const spreadUs = scenario.bolts.checkin + 4 * world.calm.heartbeatUs;
    // The source of a move counts anew when the target has forgotten the machine.
    const keptUs = 1.1 * this.#afterUs * (world.calm.had("move") ? 2 : 1);
    // A bolt that has seen long gaps between check-ins waits longer before it calls a machine offline.
    const boundUs = Math.max(keptUs, 8 * scenario.bolts.checkin) + spreadUs;
    if (nowUs - this.#keptUs < spreadUs || !this.#visits.isSteadyFor(boundUs)) return [];
    return [...this.#visits.lives].flatMap(([envoy, { life, sinceUs }]) => {
      const isGone = !envoy.isUp() && life === envoy.life() && nowUs - sinceUs > boundUs;
      return isGone && envoy.removedPlacement === null ? envoy : [];
    });
  }

  #search(envoy: SimEnvoy): void {
    const running = this.#scene.world.processes.filter((one) =>
      /^(?:member|standalone)$/u.test(one.status()?.phase ?? ""),
    );
    for (const server of running) {
      const place = traceAt(server, envoy, running);
      if (place !== null) this.#scene.fail("P6", server, `has ${envoy.hostname} ${place}, although it is long gone`);
    }
  }
}
