/**
 * Checks enrollment tokens (P6) and their revocation (P2). A token lets in only its hostnames, only until it ends or is
 * revoked, and only its count: in total, or at each bolt if it has {id}. A machine is refused
 * a token only for one of these reasons.
 */
import type { Refusal } from "../../../src/core/kernel/refusal.ts";
import { matchesText } from "../../../src/core/pattern/glob.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { Concern } from "../../invariants/violation.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf } from "../history.ts";
import { areInTouch } from "../members/bolt-views.ts";
import { askedBy, heardBy, mayBeCut, mayHaveForgotten, type GroundTruth } from "./ground-truth.ts";
import { mayBeInherited, type MadeToken } from "./kept-tokens.ts";
import { idOf, type Admission, type Applicant } from "./applicants.ts";
import { mostKeptOffline } from "../ephemeral/kept-offline.ts";
import type { Enroll } from "../machines/key-history.ts";
import type { News } from "./news.ts";
import { idDigits, isEphemeralPattern, nameWithId } from "../../../src/core/pattern/ephemeral.ts";
import { vacantAt } from "../../world/confirmations.ts";

/** A restored bolt gets back each use of a token for at most this many machines. */
const exactUsesMax = 100;

export interface Use extends Admission {
  readonly atUs: number;
  /** Null where the use is not followed to other bolts. */
  readonly news: News | null;
}

export interface Token extends MadeToken {
  readonly id: string;
  readonly uses: Use[];
  /** The hostnames that each machine has asked for with it, and may have got. */
  readonly askers: Map<Applicant, Set<string>>;
  /** The machines that have asked with it since they were cloned. Each of the two may use it at another bolt. */
  readonly clonedAskers: Set<Applicant>;
  /** One for each confirmed revocation. */
  readonly revocations: News[];
  /** False for the token of a standalone server. */
  readonly isOfSpanner: boolean;
  /** Whether its count holds for all bolts together. */
  readonly isTotal: boolean;
}

function isFor(pattern: string, hostname: string): boolean {
  return matchesText(nameWithId(pattern, "?".repeat(idDigits)), hostname);
}

/** A token with {id} counts a machine only where it is now. */
export function isStillThere({ world }: GroundTruth["scene"], { machine, sinceUs }: Use): boolean {
  return !machine.envoy.departures.hasAnySince(0) && !world.calm.had("move", { fromUs: sinceUs, toUs: Infinity });
}

export class Tokens {
  readonly byId = new Map<string, Token>();
  readonly #truth: GroundTruth;
  readonly #revokes: SentRequest[] = [];
  /** The ids that a server has named when its clock was trusted. */
  readonly #inFuture = new Set<string>();
  readonly #unanswered = new Map<Applicant, Enroll>();
  /** For each of those orders, the bolts to which its server had no link when it was given. */
  readonly #unlinked = new Map<SentRequest, readonly string[]>();

  constructor(truth: GroundTruth) {
    this.#truth = truth;
  }

  onRequest(sent: SentRequest): void {
    if (sent.request.type !== "token-revoke" || isDryRun(sent.request)) return;
    this.#revokes.push(sent);
    this.#unlinked.set(sent, sent.to.status()?.bolts.flatMap(({ id, linkUp }) => (linkUp === false ? id : [])) ?? []);
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    const {
      scene: { world },
      knowledge,
    } = this.#truth;
    if (answer.type === "made-in-future") for (const { id } of answer.made) this.#inFuture.add(id);
    if (answer.type === "token-created" && answer.token !== null) {
      const id = idOf(answer.token);
      const contacts = world.processes.filter((other) => areInTouch(world, sent.to, other));
      this.byId.set(id, {
        id,
        signed: answer.token,
        order: sent,
        uses: [],
        askers: new Map(),
        clonedAskers: new Set(),
        revocations: [],
        isOfSpanner: sent.to.config.mode === "spanner",
        isTotal: !isEphemeralPattern(answer.token.message.pattern),
        contacts,
      });
    } else if (answer.type === "token-revoked" && !isDryRun(sent.request)) {
      const { id: subject } = answer.token;
      const told = this.#toldOf(sent, answer.unheard ?? []);
      const news = knowledge.tell({
        text: "the revocation of a token",
        subject,
        isEntry: ({ type }) => type === "revocation",
        told,
      });
      this.byId.get(subject)?.revocations.push(news);
    }
  }

  /** The bolts that have to know a revocation: all that its answer does not name, unless they are vacant. */
  #toldOf(sent: SentRequest, unheard: readonly string[]): SimProcess[] {
    const { scene } = this.#truth;
    const { to } = sent;
    const unnamed = to.status()?.bolts.find(({ id, name, linkUp, marks, isVacant }) => {
      // A drained bolt without machines lets nobody in, but a dead one may only be cut off.
      const mayAdmit = id !== to.id && !marks.includes("orphaned") && (!isVacant || marks.includes("fenced"));
      return mayAdmit && linkUp === false && !unheard.includes(name) && this.#unlinked.get(sent)?.includes(id) === true;
    });
    if (unnamed !== undefined)
      scene.fail("P6", to, `revokes a token, and does not say that ${unnamed.name} was not told`);
    const vacant = vacantAt(to);
    return [to, ...askedBy(scene, sent, unheard).filter((one) => one !== to && !vacant.includes(one.id))];
  }

  /** A request that is given up for one with another token may have been carried out all the same. */
  onAsking(machine: Applicant, request: Enroll): void {
    const earlier = this.#unanswered.get(machine);
    if (earlier !== undefined && idOf(earlier.token) !== idOf(request.token)) this.onAsked(machine, earlier, false);
    this.#unanswered.set(machine, request);
  }

  /** Notes who may have used a token. `isInVain`: no request of this machine can have succeeded so far. */
  onAsked(machine: Applicant, { token, hostname }: Enroll, isInVain: boolean): void {
    const { askers, clonedAskers } = this.byId.get(idOf(token)) ?? {};
    this.#unanswered.delete(machine);
    if (machine.key.hasClone) clonedAskers?.add(machine);
    askers?.set(machine, isInVain ? new Set() : (askers.get(machine) ?? new Set()).add(hostname));
  }

  onAdmission(admission: Admission): void {
    const { scene, clocks, knowledge } = this.#truth;
    const { request, assignment, owner, sinceUs } = admission;
    const token = this.byId.get(idOf(request.token));
    if (token === undefined) return;
    const { pattern, expiresMs, issuer } = token.signed.message;
    const deciders = owner === null ? scene.world.processes : [owner];
    const fail = (what: string, concern: Concern = "safety"): void =>
      scene.fail("P6", owner, `lets ${assignment.hostname} in with a token ${what}`, concern);
    const isKnown = (news: News): boolean => deciders.every((one) => knowledge.binds(one, news, sinceUs));
    if (!this.#mayHaveUsedOther(token, admission.machine))
      token.uses.push({ ...admission, atUs: scene.world.loop.nowUs, news: this.#newsOf(token, admission) });
    if (!isFor(pattern, assignment.hostname)) fail("for other hostnames", "authority");
    if (deciders.every((one) => clocks.earliestMs(one, sinceUs) >= expiresMs)) fail("that has expired", "authority");
    const hasRemoval = (one: SimProcess): boolean => (knowledge.logOf(one).removedUs.get(issuer) ?? Infinity) < sinceUs;
    const isOut = deciders.every(hasRemoval) && !mayBeCut(scene) && !this.#isMember(issuer, owner);
    if (isOut && !mayBeInherited(scene, token)) fail("of a bolt that was removed", "authority");
    if (token.revocations.length > 0) {
      if (
        scene.judges(
          "P6 a bolt has heard of a revocation",
          token.revocations.some(isKnown),
          knowledge.ignoranceOf(token.revocations),
          [...deciders, assignment.hostname],
        )
      )
        fail("that was revoked");
    }
    if (owner !== null) this.#judgeCount(token, owner, sinceUs, fail);
  }

  #newsOf({ id, signed }: Token, { machine, request, owner, sinceUs }: Admission): News | null {
    const { scene, knowledge } = this.#truth;
    if (machine.envoy.isEphemeral) return null;
    if (owner === null || signed.message.count > exactUsesMax || !scene.machines.hasAllMachines()) return null;
    // A repeated request may have been decided by a process that died before it had logged the use.
    const isFresh =
      request.renames === undefined
        ? !request.again
        : knowledge.startedUs(owner) < sinceUs && machine.key.asked.size === 2;
    return knowledge.tell({
      text: `the use of a token by ${request.hostname}`,
      subject: machine.envoy.id,
      isEntry: (entry) => entry.type === "use" && entry.token === id,
      told: [],
      ...(isFresh && !machine.key.hasClone && { writer: owner }),
    });
  }

  /** Whether a new machine may have got in with an earlier token, and missed the reply. Then it spends no second one. */
  #mayHaveUsedOther(token: Token, machine: Applicant): boolean {
    const tokens = [...this.byId.values()];
    if (tokens.some(({ uses }) => uses.some((use) => use.machine === machine))) return false;
    return tokens.some((other) => other !== token && (other.askers.get(machine)?.size ?? 0) > 0);
  }

  /** A refusal of the token needs a reason. */
  onRefusal(machine: Applicant, by: SimProcess, request: Enroll, { code, message }: Refusal): void {
    const { scene, clocks } = this.#truth;
    const token = this.byId.get(idOf(request.token));
    if (token === undefined || (code !== "VOUCHER_REFUSED" && code !== "VOUCHER_EXPIRED")) return;
    const { pattern, expiresMs, count } = token.signed.message;
    const renamesEphemeral = request.renames !== undefined && machine.envoy.isEphemeral;
    const isRight =
      code === "VOUCHER_EXPIRED"
        ? clocks.latestOfAllMs() >= expiresMs
        : !isFor(pattern, request.hostname) ||
          renamesEphemeral ||
          !scene.machines.hasAllMachines() ||
          this.mayBeRevoked(token) ||
          this.mayBeVoid(token) ||
          this.mostUses(token, machine, request.hostname) >= count;
    if (!isRight) scene.fail("P6", by, `refuses ${request.hostname} a good token: ${message}`);
  }

  mayBeRevoked({ id }: Token): boolean {
    if (this.#inFuture.has(id)) return true;
    return this.#revokes.some((sent) => {
      if (sent.answer?.type === "token-revoked") return sent.answer.token.id === id;
      return (
        outcomeOf(sent) === "uncertain" && sent.request.type === "token-revoke" && id.startsWith(sent.request.token)
      );
    });
  }

  /** Whether its maker may be out of the spanner, or some server is in another spanner. */
  mayBeVoid({ signed: { message }, isOfSpanner }: Token): boolean {
    const { history, world } = this.#truth.scene;
    const maker = world.byId(message.issuer);
    const mayBeOut = history.requests.some((sent) => {
      const { request, to } = sent;
      const isAbout =
        request.type === "leave" ? to === maker : request.type === "remove" && request.bolt === message.issuer;
      return isAbout && !isDryRun(request) && outcomeOf(sent) !== "refused";
    });
    const isUnconfirmed = (server: SimProcess): boolean => {
      const status = server.status();
      // A restore may have taken it back to the time before it entered its spanner.
      if (server === maker && isOfSpanner && status?.phase === "standalone") return true;
      if (status === null || status.genesis === null) return false;
      return (
        status.genesis !== message.genesis || (status.phase === "member" && !this.#isMember(message.issuer, server))
      );
    };
    return mayBeOut || mayBeCut(this.#truth.scene) || world.processes.some(isUnconfirmed);
  }

  /** The most uses that a token can have, beside that which one machine asks for. */
  mostUses(token: Token, asker?: Applicant, hostname?: string): number {
    let uses = 0;
    for (const machine of this.#truth.applicants.all()) {
      const names = token.askers.get(machine) ?? new Set();
      const isOwn = machine.envoy.enrollment.token === token.signed;
      // A request that has got no reply may have been carried out.
      const mayHaveAsked = machine.askingSinceUs !== null && (isOwn || machine.key.given.size > 0);
      if (machine === asker)
        uses += this.#mayHaveSpent(machine)
          ? Math.max(names.size, Number(isOwn && machine.key.given.size === 0))
          : [...names].filter((one) => one !== hostname).length;
      else if (!this.#isFreed(machine))
        uses +=
          Math.max(names.size, Number(mayHaveAsked)) +
          Number(mayHaveAsked && names.size > 0 && machine.key.given.size > 0);
    }
    return uses;
  }

  /** Whether it was enrolled before. One that never got the answer loses its use too when it is removed. */
  #mayHaveSpent(machine: Applicant): boolean {
    const isRemoval = ({ request }: SentRequest): boolean => request.type === "take-out" && request.kind === "remove";
    return machine.key.given.size > 0 || this.#truth.applicants.takeOutsOf(machine).some(isRemoval);
  }

  /** The uses that still count: `envoys replace` gives one back. */
  lastingUses(token: Token): Use[] {
    const { scene, applicants } = this.#truth;
    const isReplace = ({ request }: SentRequest): boolean => request.type === "take-out" && request.kind === "replace";
    const lasting = token.uses.filter((use) => {
      const { machine } = use;
      const takeOuts = applicants.takeOutsOf(machine);
      if (machine.envoy.isEphemeral) return takeOuts.length === 0 && isStillThere(scene, use);
      if (takeOuts.some(isReplace) && !this.#isEndedByRemoval(token, machine)) return false;
      if (takeOuts.length === 0 || token.signed.message.count <= exactUsesMax) return true;
      const hasOther = [...this.byId.values()].some((other) => other !== token && other.askers.has(machine));
      const isKept = !hasOther && machine.askingSinceUs === null;
      return scene.judges("P6 no use of a token was given back", isKept, "token-use-given-back", [machine.envoy]);
    });
    return [...new Map(lasting.map((use) => [use.machine, use])).values()];
  }

  /** Whether the machine was removed for sure, and had enrolled with another token before anybody replaced it. */
  #isEndedByRemoval(token: Token, machine: Applicant): boolean {
    const { scene, applicants } = this.#truth;
    const [first, second] = applicants.takeOutsOf(machine);
    if (first?.answer?.type !== "taken-out" || first.answer.kind !== "remove" || first.answer.missing.length > 0)
      return false;
    const mayBeUndone = scene.history.requests.some(
      ({ request, sentUs }) => request.type === "removals-undo" && sentUs > first.sentUs,
    );
    const mayBeForgotten = scene.history.hasRewoundSince(token.order.sentUs);
    if (mayBeUndone || mayBeForgotten || token.signed.message.count > exactUsesMax) return false;
    const timesOf = ({ uses }: Token): number[] => uses.flatMap((use) => (use.machine === machine ? use.atUs : []));
    const isBetween = (atUs: number): boolean => atUs > (first.answeredUs ?? 0) && atUs < (second?.sentUs ?? 0);
    return (
      timesOf(token).every((atUs) => atUs < first.sentUs) && [...this.byId.values()].flatMap(timesOf).some(isBetween)
    );
  }

  #judgeCount(token: Token, owner: SimProcess, sinceUs: number, fail: (what: string) => void): void {
    const { scene } = this.#truth;
    const { message } = token.signed;
    const count = message.count + (isEphemeralPattern(message.pattern) ? mostKeptOffline(scene, owner) : 0);
    if (token.uses.length <= count) return;
    const lasting = this.lastingUses(token);
    if (!lasting.some((use) => use === token.uses.at(-1))) return;
    const here = lasting.filter((use) => use.owner === owner);
    const forgotten = here.filter((use) => {
      return (
        use !== token.uses.at(-1) &&
        mayHaveForgotten(scene, owner, use.sinceUs) &&
        !this.#isRecalled(use, owner, sinceUs)
      );
    });
    const isForgiven = here.length > count && here.length - forgotten.length <= count;
    const ignorance = isForgiven
      ? this.#truth.knowledge.ignoranceOf(forgotten.flatMap(({ news }) => news ?? []))
      : undefined;
    const isRemembered = scene.judges("P6 a bolt remembers the uses of a token", !isForgiven, ignorance, [owner]);
    if (here.length > count) {
      if (isRemembered) fail("whose uses are spent");
    } else if (here.length + lasting.filter((use) => this.#isInherited(use, owner, sinceUs)).length > count)
      fail("whose uses were spent at its primary");
    else if (token.isTotal && lasting.length > count) {
      const unknown = lasting.filter(
        (use) => use !== token.uses.at(-1) && !this.#hasToCount(token, use, owner, sinceUs),
      );
      const ignorance = this.#truth.knowledge.ignoranceOf(unknown.flatMap(({ news }) => news ?? []));
      if (
        scene.judges("P6 an owner knows the uses at others", lasting.length - unknown.length > count, ignorance, [
          owner,
        ])
      )
        fail("whose uses were spent at other bolts");
    }
  }

  /** An owner counts its own uses, those in its log, and those of the owners that it reaches. */
  #hasToCount({ signed }: Token, use: Use, owner: SimProcess, sinceUs: number): boolean {
    const { scene } = this.#truth;
    const { owner: other, assignment } = use;
    if (this.#isRecalled(use, owner, sinceUs)) return true;
    if (other === null || mayHaveForgotten(scene, other, use.sinceUs)) return false;
    if (other === owner) return true;
    const { hostname } = assignment;
    const isOwner =
      hostname !== signed.message.pattern && other.config.patterns.some((one) => matchesText(one, hostname));
    return isOwner && heardBy(scene, owner, sinceUs).includes(other);
  }

  #isRecalled({ news }: Use, owner: SimProcess, sinceUs: number): boolean {
    return (
      news !== null &&
      this.#truth.knowledge.binds(owner, news, sinceUs) &&
      !mayHaveForgotten(this.#truth.scene, owner, Infinity)
    );
  }

  /** Whether a standby that has taken over must count this use at its primary (SB-35). */
  #isInherited({ owner: primary, news, sinceUs: usedUs }: Use, standby: SimProcess, sinceUs: number): boolean {
    const { history, struck } = this.#truth.scene;
    const status = standby.status();
    if (primary === null || status?.standbys?.[primary.id] !== standby.id) return false;
    if (history.hasRewoundSince(usedUs, [primary, standby])) return false;
    if (struck.excuses("copy", [standby]) || struck.excuses("twin", [primary, standby])) return false;
    const orders = history.requests.filter(
      ({ request }) => !isDryRun(request) && /^(?:promote|takeover|return|drain)$/u.test(request.type),
    );
    const [first] = orders;
    const isInCharge =
      first?.answer?.type === "promoted" && first.to === standby && (first.answeredUs ?? Infinity) < sinceUs;
    const isFenced = status.bolts.some(({ id, marks }) => id === primary.id && marks.includes("fenced"));
    return (
      isInCharge &&
      isFenced &&
      orders.length === 1 &&
      news !== null &&
      this.#truth.knowledge.knows(standby, news, first.sentUs)
    );
  }

  /** Whether `envoys replace` has surely given back the one use of this machine, at every bolt. */
  #isFreed(machine: Applicant): boolean {
    const { scene, applicants } = this.#truth;
    const order = machine.removal?.order;
    if (order?.answer?.type !== "taken-out" || order.answer.kind !== "replace" || order.answer.missing.length > 0)
      return false;
    const isPlain =
      machine.askingSinceUs === null &&
      !applicants.mayBeRenamed(machine) &&
      applicants.takeOutsOf(machine).length === 1;
    // A reply that is on its way may have been decided before the removal.
    const isSettled = (order.answeredUs ?? Infinity) + 10_000_000 < scene.world.loop.nowUs;
    const hasPair = scene.world.processes.some(({ config }) => config.peers !== undefined);
    return isPlain && isSettled && !hasPair && !scene.history.hasRewoundSince(order.sentUs);
  }

  #isMember(bolt: string, at: SimProcess | null): boolean {
    return at?.status()?.bolts.some(({ id, marks }) => id === bolt && !marks.includes("orphaned")) === true;
  }
}
