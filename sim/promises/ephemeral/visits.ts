/** When each ephemeral machine really ran, and what each bolt last heard of it. */
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Judge, Scene } from "../judge.ts";

export interface Visit {
  readonly envoy: SimEnvoy;
  /** The answer that enrolled it, served it or took its sign-off. */
  readonly reply: AgentReply["type"];
  readonly atUs: number;
}

export class Visits implements Judge {
  /** Since when each machine has been up, or down. */
  readonly lives = new Map<SimEnvoy, { readonly life: number; readonly sinceUs: number }>();
  readonly #scene: Scene;
  readonly #last = new Map<SimProcess, Map<SimEnvoy, Visit>>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  at(server: SimProcess): Map<SimEnvoy, Visit> {
    const visits = this.#last.get(server) ?? new Map<SimEnvoy, Visit>();
    this.#last.set(server, visits);
    return visits;
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, _request: AgentRequest, reply: AgentReply): void {
    if (!envoy.isEphemeral || !["enrolled", "same", "policy", "left"].includes(reply.type)) return;
    if (reply.type === "enrolled" && reply.assignment.message.placement.owner !== by.id) return;
    this.at(by).set(envoy, { envoy, reply: reply.type, atUs: this.#scene.world.loop.nowUs });
  }

  check(): void {
    const { envoys, loop } = this.#scene.world;
    for (const envoy of envoys)
      if (envoy.isEphemeral && this.lives.get(envoy)?.life !== envoy.life())
        this.lives.set(envoy, { life: envoy.life(), sinceUs: loop.nowUs });
  }

  /** Whether no server was hindered and no machine was moved for so long. A server may have been off all that time. */
  isSteadyFor(spanUs: number): boolean {
    const { calm, loop } = this.#scene.world;
    const span = { fromUs: loop.nowUs - spanUs, toUs: loop.nowUs };
    return !(["server", "member", "move"] as const).some((scope) => calm.had(scope, span));
  }
}
