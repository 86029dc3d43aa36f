/**
 * EP-105: a dead ephemeral machine keeps no newcomer out. It gives way only to one that needs its place, one for one,
 * the longest silent first, and not just after a start.
 */
import type { Effect, Input } from "../../../src/core/bolt/machine.ts";
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import { isEnrolling } from "../../../src/core/fleet-model/record.ts";
import type { Refusal } from "../../../src/core/kernel/refusal.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Judge, Scene } from "../judge.ts";
import type { Visit } from "../machines/machine-history.ts";
import { mostKeptOffline } from "./kept-offline.ts";
import { isSteadyFor } from "./steady.ts";
import { isTakenBack } from "../../invariants/leaks.ts";

/** In check-in intervals: no bolt calls a connected machine offline before the first, and every bolt by the second. */
const offline = { from: 2, by: 8 } as const;
/** The longest time in which another bolt passes a refusal on. */
const passOnUs = 5_000_000;

export class GivingWay implements Judge {
  readonly #scene: Scene;
  /** When each server last forgot a machine in the step in which it refused a newcomer. */
  readonly #inVainUs = new Map<SimProcess, number>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  onInput(server: SimProcess, _input: Input, effects: readonly Effect[]): void {
    const forgets = (effect: Effect): boolean =>
      effect.type === "store" && effect.writes.some(({ type }) => type === "forget");
    if (effects.some(forgets) && turnsAway(effects)) this.#inVainUs.set(server, this.#scene.world.loop.nowUs);
  }

  /** Whether a machine that a server forgets in this step may be giving way. If several places lack, the newcomer is still refused. */
  isAsked(input: Input, effects: readonly Effect[]): boolean {
    if (enrolls(effects) || turnsAway(effects)) return true;
    return input.type === "request" && "peer" in input.request && input.request.peer.type === "free-seat";
  }

  /** Why this machine must not give way in a step with these effects; null if it may. */
  whyNot(server: SimProcess, envoy: SimEnvoy, effects: readonly Effect[], startedUs: number): string | null {
    const writes = effects.flatMap((effect) => (effect.type === "store" ? effect.writes : []));
    const last = this.#scene.machines.visitOf(envoy, server);
    if (writes.filter(({ type }) => type === "forget").length > 1) return "and another for one newcomer";
    if (this.#intervalsSince(startedUs) < offline.from) return "for a newcomer just after its start";
    if (last === undefined) return null;
    const hasRunSince = envoy.isUp() && (this.#scene.machines.of(envoy)?.life.sinceUs ?? Infinity) < last.atUs;
    const isHeard = this.#intervalsSince(last.atUs) < 1 && last.reply !== "enrolled";
    if (hasRunSince && isHeard && envoy.isHealthy() && isSteadyFor(this.#scene, 2 * this.#scene.scenario.bolts.checkin))
      return "which is online";
    const longer = this.#deadAt(server, envoy).find(({ atUs }) => atUs < last.atUs - 2_000_000 && atUs > startedUs);
    if (longer !== undefined) return `although ${longer.envoy.hostname} has been silent for longer`;
    if (!enrolls(effects) || ["grace", "blocked"].includes(server.license()?.stage ?? "")) return null;
    const othersKept = Math.max(0, mostKeptOffline(this.#scene, server) - 1);
    const excess = this.#groupAt(server, envoy).length - othersKept - envoy.enrollment.token.message.count;
    // Enrollments and deletions that are on their way to the disk would have to be counted too.
    const isSteady = this.#groupAt(server, envoy).every((one) => !this.#isBeingForgotten(server, one));
    return excess > 0 && isSteady ? "while the count of its token is exceeded" : null;
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    if (request.type !== "enroll" || reply.type !== "wait" || !isOfFullToken(reply.refusal)) return;
    const { world } = this.#scene;
    // The refusal may have been passed on, and only a bolt whose count is full gives it.
    const { count } = request.token.message;
    const [full, ...others] = world.processes.filter((one) => this.#groupAt(one, envoy).length > 0);
    if (full === undefined || others.length > 0 || this.#groupAt(full, envoy).length !== count) return;
    // The disk already lacks the machine that has given way for this very refusal.
    const isRested = world.loop.nowUs - (this.#inVainUs.get(full) ?? -Infinity) >= passOnUs;
    if (!this.#scene.judges("P6 no machine has just given way", isRested)) return;
    const [dead] = full.license()?.stage === "blocked" || by.isResuming ? [] : this.#deadAt(full, envoy);
    if (dead !== undefined)
      this.#scene.fail("P6", full, `keeps ${envoy.hostname} out for ${dead.envoy.hostname}, which is long dead`);
  }

  /** The machines of the same token that take a place in its count at this server, by its disk. */
  #groupAt(server: SimProcess, { enrollment }: SimEnvoy): SimEnvoy[] {
    return server.disk.saved().envoys.flatMap(({ record: { envoy, state } }) => {
      const one = state.type === "held" || state.type === "granted" ? this.#scene.world.envoyById(envoy) : undefined;
      if (one === undefined) return [];
      if (this.#scene.machines.visitOf(one, server)?.reply === "left" && !isTakenBack(server, one)) return [];
      return one.enrollment.token.message.pattern === enrollment.token.message.pattern ? one : [];
    });
  }

  /** The last visits of those that the server surely has as offline, and has no reason to keep. */
  #deadAt(server: SimProcess, like: SimEnvoy): Visit[] {
    if (!this.#scene.judges("P6 a dead ephemeral machine gives way", this.#isCalm(server))) return [];
    const { envoys } = this.#scene.world;
    return this.#groupAt(server, like).flatMap((one) => {
      const last = this.#scene.machines.visitOf(one, server);
      const isPlain =
        one.placement()?.generation === 1 && !envoys.some((other) => other !== one && other.id === one.id);
      const isDead = last?.reply === "same" && !one.isUp() && this.#intervalsSince(last.atUs) > offline.by;
      return isDead && isPlain && !this.#isBeingForgotten(server, one) ? last : [];
    });
  }

  #isBeingForgotten(server: SimProcess, envoy: SimEnvoy): boolean {
    return envoy.departures.forgottenUs(server.id) >= (this.#scene.machines.visitOf(envoy, server)?.atUs ?? 0);
  }

  #isCalm(server: SimProcess): boolean {
    const { scenario } = this.#scene;
    const isFenced = server.status()?.bolts.some(({ id, marks }) => id === server.id && marks.includes("fenced"));
    const mayKeep = server.status()?.rollout !== undefined || isFenced !== false;
    return !mayKeep && isSteadyFor(this.#scene, offline.by * scenario.bolts.checkin);
  }

  #intervalsSince(atUs: number): number {
    return (this.#scene.world.loop.nowUs - atUs) / this.#scene.scenario.bolts.checkin;
  }
}

function enrolls(effects: readonly Effect[]): boolean {
  const drafts = effects.flatMap((effect) => (effect.type === "store" ? effect.drafts : []));
  return drafts.some((draft) => draft.type === "assignment" && isEnrolling(draft.record.state));
}

function isOfFullToken({ message }: Refusal): boolean {
  return message.includes("allows at once");
}

/** Whether a newcomer is refused for lack of a place, in its token's count or in the license. */
function turnsAway(effects: readonly Effect[]): boolean {
  return effects.some((effect) => {
    const answer = effect.type === "respond" ? effect.answer : null;
    if (answer?.type !== "wait" && answer?.type !== "refused") return false;
    return isOfFullToken(answer.refusal) || answer.refusal.code.startsWith("LICENSE_");
  });
}
