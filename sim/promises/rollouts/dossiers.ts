/**
 * Opens a dossier when a bolt gives a machine a candidate, and closes it when that bolt need no longer answer for the
 * machine. It also knows which bolts are able to act on their dossiers, and which hear of each other's.
 */
import type { Effect, Input } from "../../../src/core/bolt/machine.ts";
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { BoltId, EnvoyId } from "../../../src/core/kernel/id.ts";
import { retransmittedUsMax, silenceUs } from "../../world/connection.ts";
import type { Disturbance } from "../../world/calm.ts";
import type { AgentAct } from "../../world/context.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { isBefore030 } from "../../world/release-names.ts";
import type { Scene } from "../judge.ts";
import type { Course, Courses } from "./courses.ts";
import { Dossier } from "./dossier.ts";
import { Paces } from "./paces.ts";
import type { Rollout } from "./rollout.ts";
import type { RolloutJudge, Sight } from "./rollouts.ts";

/** One process of a server. */
interface Life {
  readonly links: Set<BoltId>;
  hasFailedWrite: boolean;
  /** The last moment at which it was seen able to act. */
  ableUs: number;
}

export class Dossiers implements RolloutJudge {
  readonly #scene: Scene;
  readonly #courses: Courses;
  readonly #open = new Map<EnvoyId, Dossier>();
  readonly #lives = new Map<SimProcess, Life>();
  readonly #paces: Paces;

  constructor(scene: Scene, courses: Courses) {
    this.#scene = scene;
    this.#courses = courses;
    this.#paces = new Paces(scene.scenario.bolts.checkin);
  }

  of(rollout: Rollout): Dossier[] {
    return [...this.#open.values()].filter((one) => one.rollout === rollout && !one.course.isMistakable);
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

  onGiven({ server, rollout, brief }: Sight, course: Course): void {
    const fingerprint = rollout.fingerprintFor(course);
    this.#open.delete(course.envoy.id);
    if (brief === undefined || rollout.changes(course) !== true || rollout.isFirstBoot(course)) return;
    const oldFailures = rollout.oldFailuresOf(course, this.#courses.steadyUs(course));
    const isFirst = !course.isConfused && course.stints.every((one) => one.fingerprint !== fingerprint);
    const isKnown = isFirst && oldFailures !== null && !isBefore030(server.build.release);
    if (this.#scene.judges("R1 a machine that gets a version counts against its budgets", isKnown) && isKnown)
      this.#open.set(
        course.envoy.id,
        new Dossier(this.#scene, rollout, course, server, { oldFailures, paces: this.#paces }),
      );
  }

  onSight({ server }: Sight): void {
    const life = this.#lives.get(server);
    if (life !== undefined && this.#open.size > 0 && this.isAble(server)) life.ableUs = this.#scene.world.loop.nowUs;
  }

  onAgent({ id }: SimEnvoy, act: AgentAct, message?: AgentRequest | AgentReply): void {
    const dossier = act === "asks" && message?.type === "check-in" && message.isLeaving && this.#open.get(id);
    if (dossier) dossier.isLeaving = true;
  }

  onBoltReply({ id }: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    const isServed = reply.type === "same" || reply.type === "policy";
    if (isServed) this.#paces.onServed(id, this.#scene.world.loop.nowUs);
    const dossier = this.#open.get(id);
    if (dossier === undefined) return;
    const isOver =
      by === dossier.server ? !dossier.onReply(request, reply) || (isServed && dossier.isLeaving) : isServed;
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
      if (banned?.server === server && banned.course.mayBeRemoved) banned.isRemoved = true;
      if (change.type !== "envoy" && change.type !== "assignment") continue;
      const { envoy, state } = change.record;
      const dossier = this.#open.get(envoy);
      if (dossier?.server !== server || state.type === "held") continue;
      if (state.type === "removed") dossier.isRemoved = true;
      else this.#open.delete(envoy);
    }
  }

  /** A bolt remembers what it has had the time to store. */
  #onStart(server: SimProcess): void {
    const { history, scenario } = this.#scene;
    const storedUs = (this.#lives.get(server)?.ableUs ?? 0) - scenario.bolts.checkin;
    this.#lives.set(server, { links: new Set(), hasFailedWrite: false, ableUs: 0 });
    for (const [id, dossier] of this.#open) {
      if (dossier.server !== server) continue;
      const isStored = (dossier.state === "well" || dossier.state === "pending") && dossier.sinceUs < storedUs;
      const isKept = isStored && !history.hasRewoundSince(dossier.givenUs, [server]);
      if (isKept && !isBefore030(server.build.release)) dossier.onRestart();
      else this.#open.delete(id);
    }
  }
}
