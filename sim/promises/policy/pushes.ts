/**
 * Checks pushes (P2): a machine that the answer lists makes a run, at once if the push was delivered, and else after
 * its next check-in. The answer lists the machines that were chosen and no others, and no machine runs for a push that
 * nobody ordered.
 */
import { isServed, type AgentReply, type AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import { pushLimits, type PushAnswer, type PushRequest, type PushSelection } from "../../../src/core/protocol/push.ts";
import { always } from "../../world/calm.ts";
import type { AgentAct } from "../../world/context.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { outcomeOf } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import { followedMax } from "../machines/record.ts";
import { isMatch } from "./catalog-twin.ts";
import { runUs, serverOf, signedPauseUs } from "./timeouts.ts";
import type { Publications } from "./publications.ts";

/** A machine when a push was ordered. */
interface Before {
  readonly life: number;
  readonly placement: ReturnType<SimEnvoy["placement"]>;
  readonly hostname: string;
  readonly isServed: boolean;
  /** Whether the bolt that got the order knew the machine's bolt, and that one had the machine under this placement. */
  readonly isAtHome: boolean;
}

interface Owed extends Before {
  readonly envoy: SimEnvoy;
  readonly sent: SentRequest;
  readonly isDelivered: boolean;
  /** Whether the bolt on the machine's disk is among those that answered. */
  readonly isOwnerHeard: boolean;
  /** The answer, or the last moment at which the machine was fetching files, asking, slow or first served, µs. */
  busyUs: number;
  /** How far the first successful check-in after the answer has come. */
  checkIn: "none" | "asked" | "served";
  /** The bolts at which the push may wait: that of the machine, and those that have answered it since. */
  readonly bolts: Set<string | undefined>;
}

export class Pushes implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;
  /** The pushes that were no dry runs. */
  readonly #orders: { readonly sent: SentRequest; readonly choice: PushSelection }[] = [];
  readonly #before = new Map<SentRequest, ReadonlyMap<SimEnvoy, Before>>();
  /** The last run of each machine that answers a push: one that a push caused, or the first after its agent's start. */
  readonly #ran = new Map<SimEnvoy, { readonly atUs: number; readonly life: number }>();
  /** When a machine last got a placement from another bolt than its own. */
  readonly #failedOverUs = new Map<SimEnvoy, number>();
  readonly #owed = new Map<SimEnvoy, readonly Owed[]>();
  /** The machines that have refused a version, which a rollout may push without an order. */
  readonly #refusers = new Set<SimEnvoy>();
  /** Whether an order may have taken a machine or its bolt out of the fleet. */
  #mayHaveRemoved = false;

  constructor(scene: Scene, publications: Publications) {
    this.#scene = scene;
    this.#publications = publications;
  }

  onRequest(sent: SentRequest): void {
    const { request } = sent;
    if (/take-out|ban|remov|leave|takeover|promote|return/u.test(request.type)) this.#mayHaveRemoved = true;
    if (request.type !== "push") return;
    if (!request.dryRun) this.#orders.push({ sent, choice: request.choice });
    const envoys = this.#scene.world.envoys.slice(0, followedMax);
    const known = new Set(sent.to.status()?.bolts.map(({ id }) => id));
    this.#before.set(sent, new Map(envoys.map((envoy) => [envoy, this.#stateOf(envoy, known)])));
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    const before = this.#before.get(sent);
    this.#before.delete(sent);
    if (before === undefined || sent.request.type !== "push" || answer.type !== "pushed") return;
    this.#judgeList(sent, sent.request, answer, before);
    if (sent.request.dryRun) return;
    const { bolt } = sent.request;
    const busyUs = this.#scene.world.loop.nowUs;
    const listed = new Map(answer.report.envoys.map(({ envoy, result }) => [envoy, result]));
    for (const [envoy, state] of before) {
      const result = listed.get(envoy.id);
      if (result === undefined || !envoy.work?.policy?.catalog) continue;
      // `unreachable` also stands for the machines of a bolt that did not answer.
      const mayBeUnheard = result === "unreachable" && answer.missing.length > 0;
      if (!this.#scene.judges("P2 a push has reached a listed machine's bolt", !mayBeUnheard)) continue;
      const owner = state.placement?.owner;
      const isOwnerHeard = (bolt === null || bolt === owner) && !answer.missing.some((one) => one.bolt === owner);
      const isDelivered = result === "delivered";
      const progress = { busyUs, checkIn: "none", bolts: new Set([owner, envoy.placement()?.owner]) } as const;
      this.#owed.set(envoy, [
        ...(this.#owed.get(envoy) ?? []),
        { ...state, envoy, sent, isDelivered, isOwnerHeard, ...progress },
      ]);
    }
  }

  onRun(envoy: SimEnvoy, { trigger }: AppliedRun): void {
    const { loop } = this.#scene.world;
    const life = envoy.life();
    const isFirst = this.#scene.machines.hasAllMachines() && this.#ran.get(envoy)?.life !== life;
    if (trigger === "push" || isFirst) this.#ran.set(envoy, { atUs: loop.nowUs, life });
    if (
      trigger === "push" &&
      this.#scene.judges("P1 a pushed machine has refused no version", !this.#refusers.has(envoy)) &&
      !this.#orders.some(({ sent }) => outcomeOf(sent) !== "refused")
    )
      this.#scene.fail("P1", null, `${envoy.hostname} runs for a push that was refused or a dry run`, "safety");
  }

  onAgent(envoy: SimEnvoy, _act: AgentAct, message?: AgentRequest | AgentReply): void {
    if (message?.type === "report" && message.run.refusedPolicy !== undefined) this.#refusers.add(envoy);
    if (message === undefined || this.#owed.size === 0) return;
    for (const owed of this.#owed.get(envoy) ?? []) {
      if (message.type === "check-in" && owed.checkIn === "none") owed.checkIn = "asked";
      if (!isServed(message) || owed.checkIn !== "asked") continue;
      owed.checkIn = "served";
      owed.busyUs = this.#scene.world.loop.nowUs;
    }
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, _request: AgentRequest, reply: AgentReply): void {
    if (reply.type === "placed" && by.id !== envoy.placement()?.owner)
      this.#failedOverUs.set(envoy, this.#scene.world.loop.nowUs);
    if (this.#owed.size > 0) for (const { bolts } of this.#owed.get(envoy) ?? []) bolts.add(by.id);
  }

  check(): void {
    for (const [envoy, all] of this.#owed) {
      const left = all.filter((owed) => this.#isOpen(owed) && this.#hasTime(owed));
      if (left.length === 0) this.#owed.delete(envoy);
      else this.#owed.set(envoy, left);
    }
  }

  /** False once the machine should have run, which is then judged. */
  #hasTime(owed: Owed): boolean {
    const { world, scenario } = this.#scene;
    const { envoy, sent, hostname, checkIn, isDelivered, placement } = owed;
    const { latency, between = latency } = scenario.network;
    const pauseUs = this.#publications.hasAuthors() ? signedPauseUs : 0;
    const soonUs = 2 * runUs + pauseUs + 50 * Math.max(latency.max, between.max);
    const isBusy = envoy.isFetching || envoy.isAsking || envoy.isSlow();
    if (isBusy || envoy.freeFromUs() > world.loop.nowUs) owed.busyUs = world.loop.nowUs;
    if (world.loop.nowUs <= owed.busyUs + soonUs) return true;
    if (checkIn === "served") {
      if (
        this.#scene.judges("P2 no fault has lost a push", !this.#mayBeLost(owed), "push-lost", [envoy]) &&
        this.#scene.judges("P2 a pushed machine is at its bolt", !this.#mayBeAtFormerBolt(owed), "counted-twice", [
          envoy,
        ])
      )
        this.#scene.fail(
          "P2",
          sent.to,
          `${hostname} is served, and does not run for the push at ${sent.sentUs / 1e6}s`,
        );
      return false;
    }
    const hasStayed = envoy.placement() === placement && serverOf(this.#scene, envoy) !== undefined;
    if (!isDelivered || !this.#scene.judges("P2 a machine stays served after a delivered push", hasStayed)) return true;
    if (!this.#scene.judges("P2 no fault has followed a delivered push", world.calm.holdsSince(sent.sentUs, "fleet")))
      return true;
    this.#scene.fail("P2", sent.to, `${hostname} does not run, although the push was delivered`);
    return false;
  }

  /** An agent that starts runs in any case. */
  #isOpen({ envoy, sent, life }: Owed): boolean {
    const hasRun = (this.#ran.get(envoy)?.atUs ?? -1) >= sent.sentUs;
    if (!hasRun && envoy.life() === life && envoy.work?.policy?.catalog) return true;
    this.#scene.judges("P2 a pushed agent keeps its process and catalog until it runs", hasRun);
    return false;
  }

  /** Whether the machine has failed over since the push, its bolt has lost its database or forgotten it, or either has a clone. */
  #mayBeLost({ envoy, sent, placement, bolts }: Owed): boolean {
    const { history, world } = this.#scene;
    const hasClone =
      world.processes.filter(({ id }) => id === placement?.owner).length > 1 ||
      history.events.some(
        (event) =>
          "fault" in event &&
          event.fault === "agent-clone" &&
          (event.until ?? Infinity) >= sent.sentUs &&
          isMatch(event.envoys, envoy.hostname),
      );
    const hasFailedOver =
      (this.#failedOverUs.get(envoy) ?? -1) >= sent.sentUs || envoy.placement()?.fence !== placement?.fence;
    const hasForgotten = history.rewinds.some(({ server, atUs }) => bolts.has(server.id) && atUs >= sent.sentUs);
    return hasFailedOver || hasClone || hasForgotten || envoy.departures.hasAnySince(sent.sentUs);
  }

  /** Whether a former bolt of a machine may have taken the push, and its own bolt not. */
  #mayBeAtFormerBolt({ envoy, placement, isAtHome, isOwnerHeard, isDelivered }: Owed): boolean {
    if (isOwnerHeard && (isDelivered || (isAtHome && envoy.placement() === placement))) return false;
    const {
      history: { rewinds },
      struck,
      world,
    } = this.#scene;
    const isCopied = struck.excuses("agent image", [envoy]) || struck.excuses("twin", world.processes);
    return isCopied || this.#failedOverUs.has(envoy) || rewinds.some(({ toUs }) => toUs > 0);
  }

  #judgeList(
    sent: SentRequest,
    { bolt, choice, dryRun }: PushRequest,
    { report, missing }: PushAnswer,
    before: ReadonlyMap<SimEnvoy, Before>,
  ): void {
    const fail = (text: string): void => this.#scene.fail("P2", sent.to, `the answer to a push ${text}`);
    // A machine may be renamed between the choice and the answer.
    const wasChosen = (key: string): boolean =>
      [...before].some(([{ id }, { hostname }]) => id === key && mayChoose(choice, key, hostname));
    const stray = report.envoys.find(({ envoy, hostname }) => !mayChoose(choice, envoy, hostname) && !wasChosen(envoy));
    if (stray !== undefined) return fail(`lists ${stray.hostname}, which was not chosen`);
    if (new Set(report.envoys.map(({ envoy }) => envoy)).size < report.envoys.length)
      return fail("lists a machine twice");
    if (dryRun && report.counts.delivered > 0) return fail("is delivered, although it is a dry run");
    const isCut = !this.#scene.judges("P2 all pushed machines fit an answer", report.envoys.length < pushLimits.listed);
    for (const result of isCut ? [] : (["delivered", "queued", "unreachable"] as const)) {
      if (report.envoys.filter((one) => one.result === result).length !== report.counts[result])
        return fail(`counts other machines as ${result} than it lists`);
    }
    const { world } = this.#scene;
    const isCalm = world.calm.holdsSince(sent.sentUs, "fleet");
    // Moves and delays are no excuse if all bolts have answered.
    const isWhole =
      bolt === null &&
      missing.length === 0 &&
      !this.#mayHaveRemoved &&
      world.calm.isClear(always, "fleet", ({ scope, cause }) => scope !== "move" && cause !== "delay");
    if (!this.#scene.judges("P2 a push leaves no machine out", isCalm || isWhole)) return;
    let chosen = 0;
    for (const [envoy, { placement, hostname, isServed, isAtHome }] of before) {
      const isAsked = placement !== null && (bolt === null || bolt === placement.owner);
      const isHere = isAsked && world.byId(placement.owner)?.genesis() === sent.to.genesis();
      const isSame = !envoy.departures.hasAnySince(0) && envoy.saved?.receipt.message.hostname === hostname;
      if (!isServed || !isHere || !chooses(choice, envoy.id, hostname)) continue;
      if (!this.#scene.judges("P2 a chosen machine has settled", isCalm || (isAtHome && isSame))) continue;
      const isHeard = missing.every((one) => one.bolt !== placement.owner);
      if (!this.#scene.judges("P2 a chosen machine's bolt has answered a push", isHeard)) continue;
      chosen++;
      if (!isCut && !report.envoys.some((one) => one.envoy === envoy.id)) return fail(`leaves out ${hostname}`);
    }
    const { delivered, queued, unreachable } = report.counts;
    if (delivered + queued + unreachable < chosen) fail(`counts fewer than the ${chosen} machines that were chosen`);
  }

  #stateOf(envoy: SimEnvoy, known: ReadonlySet<string>): Before {
    const hostname = envoy.saved?.receipt.message.hostname ?? envoy.hostname;
    const server = serverOf(this.#scene, envoy);
    const servedUs = (envoy.servedMs ?? 0) * 1_000;
    const isAtHome =
      server !== undefined &&
      known.has(server.id) &&
      envoy.servedPlacement?.generation === envoy.placement()?.generation &&
      !this.#scene.history.hasRewoundSince(servedUs - 1_000_000, [server]);
    return { life: envoy.life(), placement: envoy.placement(), hostname, isServed: server !== undefined, isAtHome };
  }
}

function chooses(choice: PushSelection, key: string, hostname: string): boolean {
  if (choice.type === "names") return choice.names.includes(hostname) || choice.names.includes(key);
  return choice.type === "all" || isMatch(choice.pattern, hostname);
}

/** A name may also be the beginning of a key or of a hostname. */
function mayChoose(choice: PushSelection, key: string, hostname: string): boolean {
  if (choice.type !== "names") return chooses(choice, key, hostname);
  return choice.names.some((name) => key.startsWith(name) || hostname.startsWith(name.toLowerCase()));
}
