/**
 * Checks a held agent (P3): from the moment that it knows of a hold it begins no run, through restarts and moves, until
 * the time is up or it is released. It is held no longer than that, and tells its bolt of a hold only once its run has
 * ended.
 */
import { isServed, type AgentReply, type AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import type { AgentAct } from "../../world/context.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { Judge, Scene } from "../judge.ts";
import { isMatch } from "../policy/catalog-twin.ts";

/** Ends are rounded to milliseconds at each start and each save. */
const slackUs = 100_000;
const own = "own";

interface Known {
  /** The end of each hold that the agent has to keep, by its id, µs. */
  readonly ends: Map<string, number>;
  isRunning: boolean;
}

export class HeldAgents implements Judge {
  readonly #scene: Scene;
  readonly #known = new Map<SimEnvoy, Known>();
  /** The agents whose disk or release is not the one that knew their holds. */
  readonly #unjudged = new Set<SimEnvoy>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  onEvent(event: ScenarioEvent): void {
    const { envoys, loop } = this.#scene.world;
    if (!("do" in event) || (event.do !== "vigo-hold" && event.do !== "vigo-release") || event.dry_run === true) return;
    for (const envoy of envoys.filter(({ hostname, saved }) => saved !== null && isMatch(event.envoys, hostname))) {
      // A step reaches only one of several machines with one name.
      if (envoys.some((one) => one !== envoy && one.hostname === envoy.hostname)) this.#unjudged.add(envoy);
      if (event.do === "vigo-hold") this.#of(envoy).ends.set(own, loop.nowUs + event.for);
      else this.#of(envoy).ends.delete(own);
    }
  }

  onAgent(envoy: SimEnvoy, act: AgentAct, message?: AgentRequest | AgentReply): void {
    const isCopy = act === "starts" && !this.#known.has(envoy);
    if (act === "is restored" || isCopy) this.#unjudged.add(envoy);
    const known = this.#of(envoy);
    if (!this.#scene.judges("P3 a held machine has its own disk", !this.#unjudged.has(envoy))) return;
    const { nowUs } = this.#scene.world.loop;
    const fail = (text: string): void => this.#scene.fail("P3", null, `${envoy.hostname} ${text}`, "safety");
    if (act === "applies" && nowUs < endOf(known) - slackUs) fail("begins a run while it is held");
    if (act === "applies" || act === "has applied" || act === "starts") known.isRunning = act === "applies";
    if (message?.type === "check-in" && message.holds !== undefined && known.isRunning)
      fail("calls itself held during a run");
    if (act !== "is answered" || !isServed(message)) return;
    for (const id of message.pauses?.released ?? []) known.ends.delete(id);
    for (const { id, kind, untilMs } of message.pauses?.pauses ?? []) {
      const [kept] = [...known.ends].filter(([one, endUs]) => one !== own && endUs > nowUs);
      const endUs = nowUs + 1_000 * (untilMs ?? 0);
      if (kind !== "hold" || kept?.[0] === id || endUs <= (kept?.[1] ?? 0)) continue;
      // An agent keeps the hold that ends last, and its bolt tells it of the others when that is released.
      for (const one of known.ends.keys()) if (one !== own) known.ends.delete(one);
      known.ends.set(id, endUs);
    }
  }

  check(): void {
    const { nowUs } = this.#scene.world.loop;
    for (const [envoy, known] of this.#known)
      if (envoy.heldUntilUs > Math.max(nowUs, endOf(known)) + slackUs && !this.#unjudged.has(envoy))
        this.#scene.fail("P3", null, `${envoy.hostname} is held for longer than it was told`);
  }

  #of(envoy: SimEnvoy): Known {
    return this.#known.getOrInsertComputed(envoy, () => ({ ends: new Map<string, number>(), isRunning: false }));
  }
}

function endOf({ ends }: Known): number {
  return Math.max(0, ...ends.values());
}
