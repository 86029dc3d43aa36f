/**
 * Opens a harm bound when a bolt gives a machine a candidate, and closes it when that bolt need no longer answer for
 * the machine. It also knows which bolts are able to act on what they know, and which hear of each other's.
 */
import type { Effect, Input } from "../../../src/core/bolt/machine.ts";
import { isServed, type AgentReply, type AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { BoltId, EnvoyId } from "../../../src/core/kernel/id.ts";
import { retransmittedUsMax, silenceUs } from "../../world/connection.ts";
import type { Disturbance } from "../../world/calm.ts";
import type { AgentAct } from "../../world/context.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import type { MachineHistory } from "../machines/machine-history.ts";
import { HarmBound } from "./harm-bound.ts";
import { Paces } from "./paces.ts";
import type { Rollout } from "./rollout.ts";
import type { RolloutJudge, RolloutView } from "./rollouts.ts";

/** One process of a server. */
interface Life {
  readonly links: Set<BoltId>;
  hasFailedWrite: boolean;
  /** The last moment at which it was seen able to act. */
  ableUs: number;
}

export class HarmBounds implements RolloutJudge {
  readonly #scene: Scene;
  readonly #open = new Map<EnvoyId, HarmBound>();
  readonly #lives = new Map<SimProcess, Life>();
  readonly #paces: Paces;

  constructor(scene: Scene) {
    this.#scene = scene;
    this.#paces = new Paces(scene.scenario.bolts.checkin);
  }

  of(rollout: Rollout): HarmBound[] {
    return [...this.#open.values()].filter((one) => one.rollout === rollout && !one.machine.isMistakable);
  }

  /** Whether nothing hinders the server from judging its machines and storing the result. A partition does not. */
  isAble(server: SimProcess): boolean {
    const { world } = this.#scene;
    const isServing = server.isServing() && !server.isSlow();
    if (!isServing || this.#lives.get(server)?.hasFailedWrite !== false || world.hasTwin(server.id)) return false;
    if (server.config.peers?.sync === "one") return world.calm.holdsSince(world.loop.nowUs, "members");
    const isOwn = (one: Disturbance): boolean => one.server === server.name && !one.cause.startsWith("clock");
    return world.calm.clearForUs("links", isOwn) > 2 * this.#scene.scenario.bolts.checkin;
  }

  /** Whether the reports of `peer` reach `server` at once. */
  hears(server: SimProcess, peer: SimProcess): boolean {
    const isLinked = this.#lives.get(server)?.links.has(peer.id) === true;
    const clearUs = this.#scene.world.calm.clearForUs("links", (one) => one.server === undefined);
    return isLinked && clearUs > retransmittedUsMax + silenceUs && this.isAble(peer);
  }

  onGiven({ server, rollout, brief }: RolloutView, machine: MachineHistory): void {
    const fingerprint = rollout.fingerprintFor(machine);
    this.#open.delete(machine.envoy.id);
    if (brief === undefined || rollout.changes(machine) !== true || rollout.isFirstBoot(machine)) return;
    const oldFailures = rollout.oldFailuresOf(machine, machine.steadyUs());
    const isFirst = !machine.isConfused && machine.runSeries.every((one) => one.fingerprint !== fingerprint);
    const isKnown = isFirst && oldFailures !== null;
    if (this.#scene.judges("R1 a machine that gets a version counts against its budgets", isKnown) && isKnown)
      this.#open.set(
        machine.envoy.id,
        new HarmBound(this.#scene, rollout, machine, server, { oldFailures, paces: this.#paces }),
      );
  }

  onView({ server }: RolloutView): void {
    const life = this.#lives.get(server);
    if (life !== undefined && this.#open.size > 0 && this.isAble(server)) life.ableUs = this.#scene.world.loop.nowUs;
  }

  onAgent({ id }: SimEnvoy, act: AgentAct, message?: AgentRequest | AgentReply): void {
    const harmBound = act === "asks" && message?.type === "check-in" && message.isLeaving && this.#open.get(id);
    if (harmBound) harmBound.isLeaving = true;
  }

  onBoltReply({ id }: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    const wasServed = isServed(reply);
    if (wasServed) this.#paces.onServed(id, this.#scene.world.loop.nowUs);
    const harmBound = this.#open.get(id);
    if (harmBound === undefined) return;
    const isOver =
      by === harmBound.server ? !harmBound.onReply(request, reply) || (wasServed && harmBound.isLeaving) : wasServed;
    if (isOver) this.#open.delete(id);
  }

  onInput(server: SimProcess, input: Input, effects: readonly Effect[]): void {
    if (input.type === "start") this.#onStart(server);
    else if (input.type === "link") this.#lives.get(server)?.links[input.up ? "add" : "delete"](input.peer);
    else if (input.type === "store-failed") Object.assign(this.#lives.get(server) ?? {}, { hasFailedWrite: true });
    if (this.#open.size === 0) return;
    const vanished = input.type === "vanished" ? this.#open.get(input.envoy) : undefined;
    if (vanished?.server === server) vanished.vanishedUs = this.#scene.world.loop.nowUs;
    for (const effect of effects) if (effect.type === "store") this.#onStore(server, effect);
  }

  /** A machine that is off is moved or removed without any exchange with its agent. */
  #onStore(server: SimProcess, { writes, drafts }: Extract<Effect, { type: "store" }>): void {
    for (const change of [...writes, ...drafts]) {
      const banned = change.type === "forget" ? this.#open.get(change.envoy) : undefined;
      if (banned?.server === server && banned.machine.mayBeRemoved) banned.isRemoved = true;
      if (change.type !== "envoy" && change.type !== "assignment") continue;
      const { envoy, state } = change.record;
      const harmBound = this.#open.get(envoy);
      if (harmBound?.server !== server || state.type === "held") continue;
      if (state.type === "removed") harmBound.isRemoved = true;
      else this.#open.delete(envoy);
    }
  }

  /** A bolt remembers what it has had the time to store. */
  #onStart(server: SimProcess): void {
    const { history, scenario } = this.#scene;
    const storedUs = (this.#lives.get(server)?.ableUs ?? 0) - scenario.bolts.checkin;
    this.#lives.set(server, { links: new Set(), hasFailedWrite: false, ableUs: 0 });
    for (const [id, harmBound] of this.#open) {
      if (harmBound.server !== server) continue;
      const isStored = (harmBound.state === "well" || harmBound.state === "pending") && harmBound.sinceUs < storedUs;
      const isKept = isStored && !history.hasRewoundSince(harmBound.givenUs, [server]);
      if (isKept) harmBound.onRestart();
      else this.#open.delete(id);
    }
  }
}
