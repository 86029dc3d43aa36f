/**
 * The judge of upgrades of agents (docs/operating/upgrading.md). An upgrade reaches exactly the machines that were
 * chosen, with the version of their bolt and never an older one, and with authors on only with their signature. What a
 * bolt reports of it is what its agent has told and shown it.
 */
import type { Trust } from "../../../src/core/authors/judge.ts";
import type { Effect, Input } from "../../../src/core/bolt/machine.ts";
import { isServed, type AgentReply, type AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import { upgradeJob, type UpgradeOffer } from "../../../src/core/fleet-model/upgrade.ts";
import type { EnvoyId } from "../../../src/core/kernel/id.ts";
import { decodeUtf8 } from "../../../src/core/kernel/utf8.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { UpgradeOrder, UpgradeReport, UpgradeRequest } from "../../../src/core/protocol/upgrades.ts";
import { archiveOf } from "../../world/agent-upgrade.ts";
import { authorsOf } from "../../world/authors.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, SentRequest } from "../../invariants/oracle.ts";
import { outcomeOf } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";

/** An agent may be silent for 90 s, and take 30 minutes; clocks drift by a tenth at most. */
const silenceUs = { least: 80_000_000, most: 101_000_000 };
const wholeUs = { least: 1_600_000_000, most: 2_020_000_000 };
const underWayMax = 50;
const keptMax = 150;
/** After such an order, a machine may have left its bolt without the judge knowing. */
const movingOrders: ReadonlySet<AdminRequest["type"]> = new Set([
  "drain",
  "rebalance",
  "takeover",
  "promote",
  "remove",
  "leave",
]);

/** What one process of a server has had to do with one machine. */
interface Dealings {
  readonly server: SimProcess;
  readonly envoy: EnvoyId;
  servedUs: number;
  /** Its last check-in that was served. */
  shown: { readonly version: string | null; readonly hostname: string } | null;
  hasShownTarget: boolean;
  /** In any attempt, since a part that is being read may outlast one. */
  wasOffered: boolean;
  attempt: Attempt | null;
  /** When any of this last changed. An answer that was under way then may tell of the state before. */
  changedUs: number;
}

interface Attempt {
  readonly begunUs: number;
  heardUs: number;
  longestSilenceUs: number;
  isOffered: boolean;
  /** The agent's word that it has given up. */
  gaveUp: Pick<UpgradeReport, "state" | "why"> | null;
}

interface Process {
  readonly epoch: number;
  readonly startedUs: number;
  readonly version: string;
  readonly machines: Map<EnvoyId, Dealings>;
  /** A server that is stopping answers every new request with BUSY. */
  isStopping: boolean;
}

export class Upgrades implements Judge {
  readonly #scene: Scene;
  readonly #processes = new Map<SimProcess, Process>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  onInput(server: SimProcess, input: Input, effects: readonly Effect[]): void {
    if (input.type === "start") {
      const version = server.config.softwareVersion;
      this.#processes.set(server, {
        epoch: server.epoch(),
        startedUs: this.#nowUs(),
        version,
        machines: new Map(),
        isStopping: false,
      });
    }
    const process = this.#processes.get(server);
    if (input.type === "stop" && process !== undefined) process.isStopping = true;
    // The reply may wait for the disk, so the silence ends with the request.
    if (input.type === "request" && input.from.type === "envoy" && "agent" in input.request)
      if (input.request.agent.type === "upgrade") this.#hear(this.#dealings(server, input.from.envoy));
    for (const effect of effects)
      if (effect.type === "push" && effect.dryRun === upgradeJob) this.#begin(server, effect.to);
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    const process = this.#processes.get(by);
    // A primary whose start waits for its standby refuses everything, and knows nothing of the process before it.
    if (process?.epoch !== by.epoch() || (process.isStopping && reply.type === "wait")) return;
    const dealings = this.#dealings(by, envoy.id);
    const target = process.version;
    if (request.type === "check-in" && isServed(reply)) {
      const version = request.software?.version ?? null;
      if (dealings.shown?.version !== version || dealings.shown.hostname !== request.hostname)
        Object.assign(dealings, { shown: { version, hostname: request.hostname }, changedUs: this.#nowUs() });
      dealings.servedUs = this.#nowUs();
      dealings.hasShownTarget ||= version === target;
    } else if (reply.type === "placed") {
      // It counts as connected again only once it has checked in under the new placement.
      Object.assign(dealings, { shown: null, changedUs: this.#nowUs() });
    } else if (request.type === "file-part" && request.digest === archiveOf(target).digest) {
      if (reply.type === "file-part" && !dealings.wasOffered)
        this.#fail(by, `gives its program to ${envoy.hostname}, which was offered none`);
      const isDamaged = reply.type === "wait" && reply.refusal.message.includes("arrived damaged");
      if (
        reply.type !== "file-part" &&
        !isDamaged &&
        this.#isUnderWay(dealings, target) &&
        dealings.attempt?.isOffered === true
      )
        this.#fail(by, `withholds its program from ${envoy.hostname}`);
    } else if (request.type === "upgrade") this.#onProgress(envoy, by, request, reply);
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    if (sent.request.type === "upgrades") this.#judgeAnswer(sent.to, sent.request, answer, sent.sentUs);
  }

  audit(audit: Audit): void {
    for (const server of audit.running) {
      const request = { type: "upgrades", bolt: server.id, order: null } as const;
      const sentUs = this.#nowUs();
      const answer = audit.ask(server, request);
      if (answer !== null) this.#judgeAnswer(server, request, answer, sentUs);
    }
  }

  #begin(server: SimProcess, envoy: EnvoyId): void {
    const nowUs = this.#nowUs();
    const dealings = this.#dealings(server, envoy);
    const target = this.#processes.get(server)?.version ?? "";
    const { version = null, hostname = envoy } = dealings.shown ?? {};
    const isChosen = this.#scene.history.requests.some((sent) => {
      if (sent.request.type !== "upgrades" || sent.request.bolt !== server.id || outcomeOf(sent) === "refused")
        return false;
      const { order } = sent.request;
      const isOpen = order?.envoy === envoy && !order.dryRun && (sent.answer?.type ?? "refused") === "refused";
      return isOpen && (order.hostname === hostname || this.#mayHaveMoved(dealings));
    });
    if (!isChosen) this.#fail(server, `upgrades ${hostname}, for which no order is open under that name`);
    if (!canRise(version, target)) this.#fail(server, `upgrades ${hostname} from ${version} to ${target}`);
    if (this.#isUnderWay(dealings, target) && dealings.attempt?.isOffered === true)
      this.#fail(server, `begins the upgrade of ${hostname} anew while it is under way`);
    dealings.attempt = { begunUs: nowUs, heardUs: nowUs, longestSilenceUs: 0, isOffered: false, gaveUp: null };
    dealings.hasShownTarget = false;
    dealings.changedUs = nowUs;
  }

  #onProgress(
    envoy: SimEnvoy,
    by: SimProcess,
    request: Extract<AgentRequest, { type: "upgrade" }>,
    reply: AgentReply,
  ): void {
    const dealings = this.#dealings(by, envoy.id);
    const target = this.#processes.get(by)?.version ?? "";
    const { attempt } = dealings;
    if (
      reply.type === "refused" &&
      request.kind === "linux-x64" &&
      attempt?.isOffered &&
      this.#isUnderWay(dealings, target)
    )
      this.#fail(by, `refuses ${envoy.hostname} in the midst of its upgrade: ${reply.refusal.message}`);
    if (reply.type !== "upgrade" && reply.type !== "noted") return;
    if (attempt === null) return this.#fail(by, `lets ${envoy.hostname} upgrade, which nobody has ordered`);
    dealings.changedUs = this.#nowUs();
    if (request.state === "failed" || request.state === "skipped") attempt.gaveUp ??= request;
    if (reply.type !== "upgrade") return;
    attempt.isOffered = dealings.wasOffered = true;
    if (reply.version !== target || reply.digest !== archiveOf(target).digest)
      this.#fail(by, `has the version ${target}, and offers ${envoy.hostname} another`);
    const { installation } = envoy;
    if (installation !== null) installation.onSwitch = (offer, trust) => this.#onSwitch(envoy, offer, trust);
  }

  #hear(dealings: Dealings): void {
    const { attempt } = dealings;
    if (attempt === null) return;
    dealings.changedUs = this.#nowUs();
    attempt.longestSilenceUs = Math.max(attempt.longestSilenceUs, dealings.changedUs - attempt.heardUs);
    attempt.heardUs = dealings.changedUs;
  }

  #onSwitch(envoy: SimEnvoy, { version, digest, signing }: UpgradeOffer, trust: Trust | null): void {
    const from = envoy.installation?.version ?? null;
    if (!canRise(from, version)) this.#fail(null, `${envoy.hostname} goes from ${from} to ${version}`);
    if (trust === null) return;
    const authors = authorsOf(this.#scene.world);
    const list = authors.lists.get(trust.list);
    const text = signing?.release ?? null;
    const lines = (text === null ? "" : (decodeUtf8(text.bytes) ?? "")).split("\n");
    const needed = [`list ${trust.list}`, `machines ${envoy.saved?.receipt.message.hostname}`, `program ${digest}`];
    const isSigned = list !== undefined && text !== null && authors.carriesEnough(text, "vigo-upgrade", list);
    if (!isSigned || !needed.every((line) => lines.includes(line)))
      this.#scene.fail(
        "P3",
        null,
        `${envoy.hostname} takes a program that its authors have not signed for it`,
        "authority",
      );
  }

  #judgeAnswer(asked: SimProcess, { bolt, order }: UpgradeRequest, answer: AdminAnswer, sentUs: number): void {
    const { processes } = this.#scene.world;
    const [server, ...others] = processes.filter(({ id, config }) => id === bolt || config.name === bolt);
    const process = server === undefined ? undefined : this.#processes.get(server);
    if (server === undefined || others.length > 0 || process?.epoch !== server.epoch()) return;
    // A relayed answer may be that of the process before.
    if (process.startedUs >= sentUs) return;
    // A name may have gone to a successor.
    if (server.id !== bolt && asked.status()?.bolts.find(({ name }) => name === bolt)?.id !== server.id) return;
    if (answer.type === "refused" && order !== null) return this.#judgeRefusal(server, order, answer.refusal);
    if (answer.type !== "upgrades") return;
    const { version, upgrades } = answer;
    if (version !== process.version)
      return this.#fail(server, `has the version ${process.version}, and says ${version}`);
    if (order !== null) {
      const [report, ...more] = upgrades;
      if (report?.envoy !== order.envoy || more.length > 0) this.#fail(server, "answers an order for another machine");
      else this.#judgeOrdered(server, order, report, sentUs);
      return;
    }
    if (upgrades.filter(({ state }) => state === "started").length > underWayMax)
      this.#fail(server, `has more than ${underWayMax} upgrades under way`);
    const begun = [...process.machines].filter(([, { attempt }]) => attempt !== null && attempt.begunUs < sentUs);
    if (begun.length < keptMax && begun.some(([id]) => !upgrades.some(({ envoy }) => envoy === id)))
      this.#fail(server, "has forgotten an upgrade");
    for (const report of upgrades) {
      const dealings = this.#dealings(server, report.envoy);
      const wrong = dealings.changedUs < sentUs ? this.#whyUntrue(report, dealings, version, sentUs) : null;
      if (wrong !== null) this.#fail(server, `reports ${dealings.shown?.hostname} as ${report.state}, ${wrong}`);
    }
  }

  #judgeRefusal(server: SimProcess, order: UpgradeOrder, { code, message }: { code: string; message: string }): void {
    const begun = [...(this.#processes.get(server)?.machines.values() ?? [])].filter(({ attempt }) => attempt !== null);
    if (code === "BUSY" && message.includes("upgrades") && begun.length < underWayMax)
      this.#fail(server, `refuses an upgrade as one too many, with ${begun.length} begun`);
    const hasAuthors = authorsOf(this.#scene.world).lists.size > 0;
    if (code === "AUTHOR_NEEDED" && (order.signing !== undefined || !hasAuthors))
      this.#fail(server, `asks for the signature of authors, which ${hasAuthors ? "the order has" : "are off"}`);
  }

  /** The answer to an order, or to its dry run. */
  #judgeOrdered(server: SimProcess, order: UpgradeOrder, { state, why }: UpgradeReport, sentUs: number): void {
    const dealings = this.#dealings(server, order.envoy);
    const target = this.#processes.get(server)?.version ?? "";
    const { shown, attempt, changedUs } = dealings;
    const isBegun = attempt !== null && attempt.begunUs >= sentUs;
    const wrongly = (text: string): void =>
      this.#fail(server, `answers ${state} (${why}) for ${order.hostname}, ${text}`);
    if (state === "started" && !order.dryRun && attempt === null) return wrongly("and has not told it");
    const stays = !this.#mayHaveMoved(dealings) && !(changedUs >= sentUs && !isBegun);
    if (!this.#scene.judges("P2 an upgrade stays with its bolt", stays)) return;
    const isNamed = shown?.hostname === order.hostname;
    // An upgrade that is under way is only reported.
    if (isBegun || (state === "started" && attempt !== null) || shown === null) return;
    const due = !isNamed
      ? "skipped"
      : shown.version === target
        ? "upgraded"
        : canRise(shown.version, target)
          ? "started"
          : "skipped";
    if (state !== due) wrongly(`which has ${shown.version}; the bolt has ${target}`);
  }

  /** Why a report of a list cannot be true; null if it can. */
  #whyUntrue({ state, why }: UpgradeReport, dealings: Dealings, target: string, sentUs: number): string | null {
    const { attempt, shown, hasShownTarget } = dealings;
    if (attempt === null) return "which was never ordered";
    const { gaveUp, heardUs, begunUs } = attempt;
    if (gaveUp !== null) return gaveUp.state === state && gaveUp.why === why ? null : `and it said: ${gaveUp.why}`;
    switch (state) {
      case "upgraded":
        return hasShownTarget ? null : "which has not checked in with the new version";
      case "started":
        if (shown?.version === target && !this.#mayHaveMoved(dealings))
          return "which has checked in with the new version";
        return sentUs - heardUs > silenceUs.most || sentUs - begunUs > wholeUs.most
          ? "long after it should have ended"
          : null;
      case "failed":
        return this.#mayBeOverdue(attempt) ? null : "which has neither given up nor fallen silent";
      case "skipped":
        return !attempt.isOffered || this.#mayHaveMoved(dealings) ? null : "which has begun";
    }
  }

  #mayBeOverdue({ heardUs, begunUs, longestSilenceUs }: Attempt): boolean {
    const nowUs = this.#nowUs();
    return Math.max(longestSilenceUs, nowUs - heardUs) > silenceUs.least || nowUs - begunUs > wholeUs.least;
  }

  /** Whether an upgrade has begun and has had no reason to end. */
  #isUnderWay(dealings: Dealings, target: string): boolean {
    const { attempt, hasShownTarget, shown } = dealings;
    if (attempt === null || attempt.gaveUp !== null || hasShownTarget || shown?.version === target) return false;
    return !this.#mayBeOverdue(attempt) && !this.#mayHaveMoved(dealings);
  }

  /** Whether the machine may have left the server, or changed its name, since that last served it. */
  #mayHaveMoved({ envoy, server, servedUs, attempt }: Dealings): boolean {
    const { history, struck, world } = this.#scene;
    const machine = world.envoyById(envoy);
    const sinceUs = Math.min(servedUs, attempt?.begunUs ?? Infinity);
    const isRenamed = history.events.some((event) => "do" in event && /^(?:rename|enroll-again)/u.test(event.do));
    const isGone =
      machine === undefined || machine.bannedUs < Infinity || machine.departures.hasAnySince(sinceUs, server.id);
    const isCloned = struck.excuses("agent image", [{ id: envoy }]) || struck.excuses("twin", [server]);
    const isOrdered = history.requests.some(({ request }) => {
      const isOfOne = request.type === "reassign" || request.type === "take-out";
      if (isOfOne)
        return envoy.startsWith(request.envoy) || machine?.enrollment.hostname.startsWith(request.envoy) === true;
      return movingOrders.has(request.type);
    });
    const mayHaveMoved = isRenamed || isGone || isCloned || isOrdered || history.hasRewoundSince(0, [server]);
    return !this.#scene.judges("P2 an upgrade is reported as it stands", !mayHaveMoved);
  }

  #dealings(server: SimProcess, envoy: EnvoyId): Dealings {
    const machines = this.#processes.get(server)?.machines;
    const known = machines?.get(envoy);
    if (known !== undefined) return known;
    const made = {
      server,
      envoy,
      servedUs: 0,
      shown: null,
      hasShownTarget: false,
      wasOffered: false,
      attempt: null,
      changedUs: 0,
    };
    machines?.set(envoy, made);
    return made;
  }

  #nowUs(): number {
    return this.#scene.world.loop.nowUs;
  }

  #fail(server: SimProcess | null, text: string): void {
    this.#scene.fail("P2", server, text);
  }
}

/** Whether an agent of one version can upgrade itself to the other: it is older, and not 0.1.0. */
function canRise(from: string | null, to: string): boolean {
  const numbersOf = (version: string): number[] => version.split(/[.+]/u).map(Number);
  if (from === null || from === "0.1.0") return false;
  const old = numbersOf(from);
  const next = numbersOf(to);
  const at = [0, 1, 2, 3].find((one) => old[one] !== next[one]);
  return at !== undefined && (old[at] ?? -1) < (next[at] ?? -1);
}
