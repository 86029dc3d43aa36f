/**
 * Checks freezes and holds at the bolts (P2). One that an answer does not name as missing gives those machines no new
 * version, tells them of their holds, and takes none as a canary or blames its silence on a version. No bolt follows a
 * pause that nobody ordered, or that is over. P10: lists and checks show them.
 */
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { Effect, Input } from "../../../src/core/bolt/machine.ts";
import { settingPrefixes } from "../../../src/core/kernel/stored-settings.ts";
import type { Write } from "../../../src/core/protocol/durable.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import { checksOf } from "../../world/doctor.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { outcomeOf, type SentRequest } from "../history.ts";
import type { Audit, Judge, Scene } from "../judge.ts";
import { isMatch } from "../policy/catalog-twin.ts";
import { serverOf, spareUs } from "../policy/timeouts.ts";
import { Orders } from "./orders.ts";
import type { Publications } from "../policy/publications.ts";
import { FrozenNewcomers } from "./newcomers.ts";

interface Shown {
  readonly by: SimProcess;
  readonly sinceUs: number;
  readonly fromMs: number;
  readonly untilMs: number;
  /** The life of the bolt's process in which it heard of the hold, if it could write at none of those check-ins. */
  readonly onlyInEpoch: number | null;
}

function isOfShownHolds(write: Write): boolean {
  return write.type === "setting" && write.name.startsWith(settingPrefixes.shownHolds);
}

export class PausedBolts implements Judge {
  readonly #scene: Scene;
  readonly #orders: Orders;
  readonly #newcomers: FrozenNewcomers;
  /** The machines whose last check-in showed a hold of their own, with the bolt and its clock at the first such check-in. */
  readonly #shown = new Map<SimEnvoy, Shown>();
  /** The write of its machines' holds that each bolt has begun, and that its disk has not confirmed. */
  readonly #writing = new Map<SimProcess, { readonly ticket: number; readonly sinceUs: number }>();
  /** When the last such write began that the end of its process has cut short. */
  readonly #cutShortUs = new Map<SimProcess, number>();

  constructor(scene: Scene, publications: Publications) {
    this.#scene = scene;
    this.#orders = new Orders(scene);
    this.#newcomers = new FrozenNewcomers(scene, publications);
  }

  onInput(server: SimProcess, input: Input, effects: readonly Effect[]): void {
    const writing = this.#writing.get(server);
    if (writing !== undefined && input.type === "start") this.#cutShortUs.set(server, writing.sinceUs);
    if (input.type === "start" || (input.type === "stored" && input.ticket === writing?.ticket))
      this.#writing.delete(server);
    if (input.type !== "request") return;
    for (const effect of effects) {
      if (effect.type !== "store" || !effect.writes.some(isOfShownHolds)) continue;
      this.#writing.set(server, { ticket: effect.ticket, sinceUs: this.#scene.world.loop.nowUs });
    }
  }

  onRequest(sent: SentRequest): void {
    this.#orders.onRequest(sent);
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    this.#orders.onAnswer(sent, answer);
    if (answer.type !== "published") return;
    for (const { hostname } of answer.rollout?.canaries ?? []) {
      const machines = this.#scene.world.envoys.filter((one) => one.hostname === hostname);
      const isPaused = (one: SimEnvoy): boolean =>
        this.#orders.binding(sent.to, one).some(({ answeredUs }) => answeredUs < sent.sentUs);
      if (machines.length === 1 && machines.every(isPaused))
        this.#scene.fail("R3", sent.to, `takes ${hostname} as a canary, which is frozen or held`);
    }
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    if (request.type !== "check-in" || (reply.type !== "same" && reply.type !== "policy")) return;
    const { hostname, fingerprint, holds = [] } = request;
    const fail = (text: string): void => this.#scene.fail("P2", by, text, "orders");
    const told = reply.pauses?.pauses ?? [];
    const binding = this.#orders.binding(by, { id: envoy.id, hostname });
    for (const { pause } of binding) {
      if (!told.some(({ kind }) => kind === pause.kind)) fail(`does not tell ${hostname} of its ${pause.kind}`);
      if (reply.type !== "policy" || (reply.catalog?.fingerprint ?? "") === fingerprint) continue;
      if (pause.kind === "hold" || fingerprint !== "")
        fail(`gives version ${reply.version} to ${hostname} in spite of its ${pause.kind}`);
    }
    const freezes = binding.filter(({ pause }) => pause.kind === "freeze");
    if (fingerprint === "" && freezes.length > 0) this.#newcomers.judge(envoy, by, request, reply, freezes);
    for (const { id, kind } of told) {
      const why = this.#whyWrong(by, id, envoy, hostname);
      if (why !== null) fail(`tells ${hostname} of a ${kind} ${why}`);
    }
    for (const { id } of by.build.isOldest ? [] : holds) {
      const begun = this.#orders.begun.get(id);
      const isReleased = reply.pauses?.released.includes(id) === true;
      if (begun === undefined) continue;
      if (isReleased && !this.#orders.mayBeEnded(begun)) fail(`releases ${hostname}, which nobody ordered`);
      if (!isReleased && this.#orders.whyOver(by, begun) === "after it was ended") fail(`does not release ${hostname}`);
    }
    const leftMs = by.build.isOldest ? 0 : (holds.find(({ kind }) => kind === "own-hold")?.untilMs ?? 0);
    const before = this.#shown.get(envoy);
    const isStored =
      (before?.by === by && before.onlyInEpoch === null) || (by.disk.fault === "none" && !by.hasFailedWrite());
    if (leftMs === 0) this.#shown.delete(envoy);
    else
      this.#shown.set(envoy, {
        by,
        sinceUs: before?.by === by ? before.sinceUs : this.#scene.world.loop.nowUs,
        fromMs: before?.by === by ? before.fromMs : by.wallMs(),
        untilMs: by.wallMs() + leftMs,
        onlyInEpoch: isStored ? null : by.epoch(),
      });
  }

  #whyWrong(server: SimProcess, id: string, envoy: SimEnvoy, hostname: string): string | null {
    const begun = this.#orders.begun.get(id);
    if (begun === undefined) {
      const isOpen = (sent: SentRequest): boolean => "reason" in sent.request && outcomeOf(sent) === "uncertain";
      return this.#scene.history.requests.some(isOpen) ? null : "that nobody ordered";
    }
    const { kind, machines, envoy: key } = begun.pause;
    const isFor = kind === "freeze" ? isMatch(machines, hostname) : key === envoy.id;
    return isFor ? this.#orders.whyOver(server, begun) : "of other machines";
  }

  /** A machine that has told its bolt of its own hold may be switched off. */
  check(): void {
    for (const [envoy, { by, sinceUs, fromMs, untilMs, onlyInEpoch }] of this.#shown) {
      if (this.#scene.history.hasRewoundSince(sinceUs, [by])) continue;
      if (envoy.placement()?.owner !== by.id || envoy.servedBy !== null || this.#orders.hasWrongClock(by)) continue;
      const isBlamed = by.status()?.rollout?.halts.some(({ why, bolt, hostnames, wallMs }) => {
        const isDuring = wallMs > fromMs + 3_000 && wallMs < untilMs - 20_000;
        return why === "silent" && bolt === by.name && isDuring && hostnames.some((one) => one === envoy.hostname);
      });
      if (isBlamed !== true) continue;
      const isCutShort = (this.#cutShortUs.get(by) ?? -1) >= sinceUs;
      if (isCutShort || (onlyInEpoch !== null && onlyInEpoch !== by.epoch()))
        this.#scene.excuse("hold-not-stored", [by, envoy]);
      else this.#scene.fail("R3", by, `halts a rollout for the silence of ${envoy.hostname}, which is held`);
    }
  }

  audit(audit: Audit): void {
    const { world, scenario } = this.#scene;
    if (spareUs(audit) < 2 * scenario.bolts.checkin) return;
    for (const server of audit.running.filter(({ build }) => !build.isOldest).slice(0, 8)) {
      const answer = audit.ask(server, { type: "pauses" });
      if (answer?.type !== "pauses") continue;
      const fail = (text: string): void => this.#scene.fail("P10", server, text);
      const listed = new Set(answer.pauses.map(({ id }) => id));
      const isFellow = (other: SimProcess | undefined): boolean =>
        other === server ||
        (other !== undefined &&
          [server, other].every((one) => audit.members.includes(one)) &&
          other.status()?.digest === server.status()?.digest);
      for (const begun of this.#orders.begun.values()) {
        const { id, kind } = begun.pause;
        const isSpread =
          begun.pause.untilMs === null &&
          begun.heard.get(begun.sent.to) !== null &&
          isFellow(begun.sent.to) &&
          this.#orders.binds(begun.sent.to, begun);
        if (!listed.has(id) && (isSpread || this.#orders.binds(server, begun))) fail(`does not list the ${kind} ${id}`);
        if (listed.has(id) && kind === "freeze" && this.#orders.whyOver(server, begun) !== null)
          fail(`lists the freeze ${id}, which is over`);
      }
      for (const envoy of world.envoys.slice(0, 50)) {
        const [own] = envoy.holdFiles.own?.pauses ?? [];
        const home = serverOf(this.#scene, envoy);
        const isSure = own !== undefined && (this.#shown.get(envoy)?.untilMs ?? 0) > (home?.wallMs() ?? 0) + 60_000;
        if (isSure && isFellow(home) && home?.build.isOldest === false && !listed.has(own.id))
          fail(`does not list the own hold of ${envoy.hostname}`);
      }
      const warned = new Set(checksOf(server).flatMap(({ check, result }) => (result === "ok" ? [] : check)));
      if (warned.has("freeze") !== answer.pauses.some(({ kind }) => kind === "freeze"))
        fail("has a check freeze that differs from its list");
      if (warned.has("hold") !== answer.pauses.some(({ kind }) => kind !== "freeze"))
        fail("has a check hold that differs from its list");
    }
  }
}
