/**
 * Checks that what was refused, or was a dry run, changed nothing at any bolt (P1). And a dry run answers as the order
 * does that follows it, unless something came between them. It knows no kind of order, so it holds for all.
 */
import type { Effect, Input } from "../../../src/core/bolt/machine.ts";
import { compareText } from "../../../src/core/kernel/collections.ts";
import { errorOf } from "../../../src/core/kernel/errors/catalog.ts";
import { receivedCode, type Refusal } from "../../../src/core/kernel/refusal.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { StatusReport } from "../../../src/core/protocol/status.ts";
import type { LimitationId } from "../../invariants/limitations/all.ts";
import type { Concern } from "../../invariants/violation.ts";
import { areEqual } from "../../world/equality.ts";
import { dryRunOf, orderIn } from "../../world/orders.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import { Consequences, keptOffer } from "./consequences.ts";

/** In larger worlds a status costs too much to take two for each order. */
const statusServersMax = 20;

/** A release lacks signatures, or was signed on top of another one than is live. */
const ofSignatures: ReadonlySet<string> = new Set(["AUTHOR_NEEDED", "TOO_MANY_PROPOSALS", "PLAN_CHANGED"]);

interface Order {
  readonly sent: SentRequest;
  /** The first lasting thing that followed from it; null without one. */
  changed: string | null;
  /** The answer to its dry run, if that came just before. */
  readonly preview: AdminAnswer | null;
  /** The last step of each server for this order or its dry run, and whether other steps came between them. */
  readonly lastSteps: Map<SimProcess, number>;
  isDisturbed: boolean;
  /** For a leave after its dry run, the rows that its server had. It is checked again once the journal is handed on. */
  readonly rowsAtLeave: number | undefined;
  /** Whether a server has asked a spanner to admit it, or a bolt has offered an envoy to another. */
  hasAskedReceiver: boolean;
  /** Whether a removal has asked other bolts for the rows of its target, or was passed on to an elder. */
  hasAskedMembers: boolean;
  hasAskedElder: boolean;
  hasLeftOffer: boolean;
  /** The refusal that the server knew any write would get, until the order calls another bolt. */
  knownRefusal: Refusal["code"] | null;
}

export class NoChange implements Judge {
  readonly #scene: Scene;
  readonly #consequences: Consequences;
  readonly #orders = new WeakMap<SentRequest, Order>();
  #lastDryRun: Order | null = null;

  constructor(scene: Scene) {
    this.#scene = scene;
    this.#consequences = new Consequences(scene.world.loop);
  }

  onRequest(sent: SentRequest): void {
    if (orderIn(sent.request) === null) return;
    const dry = this.#dryRunBefore(sent);
    const order: Order = {
      sent,
      changed: null,
      preview: dry?.sent.answer ?? null,
      lastSteps: dry?.lastSteps ?? new Map<SimProcess, number>(),
      isDisturbed: dry !== null && (dry.isDisturbed || this.#isBesideAnother(sent)),
      rowsAtLeave: dry !== null && sent.request.type === "leave" ? sent.to.status()?.rows : undefined,
      hasAskedReceiver: false,
      hasAskedMembers: false,
      hasAskedElder: false,
      hasLeftOffer: false,
      knownRefusal: knownRefusalOf(sent.to),
    };
    if (dry !== null && dry.knownRefusal !== order.knownRefusal) order.knownRefusal = null;
    this.#orders.set(sent, order);
    const isSmall = this.#scene.world.processes.length <= statusServersMax;
    const before = isSmall && !sent.to.isSlow() ? sent.to.status() : null;
    const nextStep = this.#consequences.stepsOf(sent.to) + 1;
    this.#consequences.follow(sent.request, {
      onStep: (server, number) => {
        order.isDisturbed ||= (order.lastSteps.get(server) ?? number - 1) !== number - 1;
        order.lastSteps.set(server, number);
        // A change that is only in memory shows in the status, if the order is the server's very next step.
        if (server === sent.to && number === nextStep && isChanged(before, server))
          this.#onChange(order, `a change of the status of ${server.name}`);
      },
      onCall: (type) => {
        order.knownRefusal = null;
        order.hasAskedReceiver ||= ["join-order", "offer-envoy", "offer-expected"].includes(type);
        order.hasAskedMembers ||= type === "heads" || type === "remove";
        order.hasAskedElder ||= type === "remove";
      },
      onLasting: (server, what, isDone) => {
        if (what === keptOffer && sent.request.type === "reassign" && !sent.request.dryRun) order.hasLeftOffer = true;
        else if (isDone || isDryRun(sent.request)) this.#onChange(order, `${what} at ${server.name}`);
      },
    });
  }

  onInput(server: SimProcess, input: Input, effects: readonly Effect[]): void {
    this.#consequences.onInput(server, input, effects);
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    const order = this.#orders.get(sent);
    if (order === undefined) return;
    if (isDryRun(sent.request)) {
      this.#lastDryRun = order;
      if ("dryRun" in answer && !answer.dryRun) this.#fail(order, "was a dry run, and its answer denies that");
      return;
    }
    if ("dryRun" in answer && answer.dryRun) this.#fail(order, "was no dry run, and its answer says that it was");
    this.#judgeChange(order);
    const leavesOffer = order.hasLeftOffer && outcomeOf(sent) === "refused";
    this.#scene.judges("P1 a refused order has left no offer", !leavesOffer, "offer-left", [sent.to]);
    const isForeseen = answer.type === "refused" && answer.refusal.code === order.knownRefusal && !order.isDisturbed;
    if (isForeseen && order.preview !== null && order.preview.type !== "refused")
      this.#fail(order, `is refused with ${order.knownRefusal}, which its dry run knew and did not say`);
    if (answer.type === "refused" && order.rowsAtLeave !== undefined)
      order.isDisturbed ||= sent.to.status()?.rows !== order.rowsAtLeave;
    const difference = order.preview === null || order.isDisturbed ? null : differenceOf(order.preview, answer);
    if (difference === null) return;
    const limitation = this.#whyUnforeseen(order, sent, answer, difference);
    if (this.#scene.judges("P1 a dry run could know the answer", limitation === undefined, limitation, [sent.to]))
      this.#fail(order, `answers otherwise than its dry run: ${difference}`);
  }

  /** The known limitation by which the dry run of an order could not know its answer, if there is one. */
  #whyUnforeseen(order: Order, sent: SentRequest, answer: AdminAnswer, difference: string): LimitationId | undefined {
    if (answer.type === "refused") {
      const isSigned = "sent" in sent.request && sent.request.sent !== undefined;
      if (order.hasAskedReceiver) return "dry-run-asks-no-target";
      if (isSigned && ofSignatures.has(answer.refusal.code)) return "dry-run-unsigned";
      if (order.hasAskedElder) return "dry-run-of-removal";
    } else if (order.hasAskedMembers && /^in removed\.(?:cut|by|waiting)/u.test(difference))
      return "dry-run-of-removal";
    if (difference === "in removed.waiting" && this.#bringsBack(sent)) return "dry-run-of-removal";
    if (order.preview?.type === "removals-undone" && wordOf(answer) === "CUT_INVALID" && !this.#isRemoved(sent))
      return "dry-run-of-removal";
    const hasOtherWitness = [order.preview, answer].some(isHeardByOther) && (sent.to.outline()?.links.size ?? 0) > 2;
    return hasOtherWitness ? "dry-run-other-witnesses" : undefined;
  }

  /** Whether this very process has confirmed the removal of the bolt that an undoing names, and does not list it. */
  #isRemoved({ to, epoch, request }: SentRequest): boolean {
    if (request.type !== "removals-undo") return false;
    const isListed = to.status()?.bolts.some(({ id, marks }) => id === request.bolt && !marks.includes("orphaned"));
    const isConfirmed = (one: SentRequest): boolean =>
      one.answer?.type === "removed" && !one.answer.dryRun && one.answer.target === request.bolt;
    const removals = this.#scene.history.requests.filter(isConfirmed);
    return isListed === false && removals.some((one) => one.to === to && one.epoch === epoch);
  }

  /** Whether the cut of this removal has undone another removal, whose bolt is listed again. */
  #bringsBack({ to, answer }: SentRequest): boolean {
    return this.#scene.history.requests.some(({ answer: earlier }) => {
      if (answer?.type !== "removed" || earlier?.type !== "removed" || earlier.dryRun) return false;
      return earlier.by === answer.target && to.status()?.bolts.some(({ id }) => id === earlier.target) === true;
    });
  }

  #dryRunBefore({ to, request, sentUs }: SentRequest): Order | null {
    const last = this.#lastDryRun;
    if (last?.sent.to !== to || last.sent.answeredUs !== sentUs || isDryRun(request)) return null;
    return areEqual(last.sent.request, dryRunOf(request)) ? last : null;
  }

  /** Whether another request is under way, whose write may come first. */
  #isBesideAnother(sent: SentRequest): boolean {
    const recent = this.#scene.history.requests.slice(-100);
    return recent.some((one) => one !== sent && one.answer === null && one.epoch === one.to.epoch());
  }

  #onChange(order: Order, what: string): void {
    if (order.changed !== null) return;
    order.changed = what;
    this.#judgeChange(order);
  }

  #judgeChange(order: Order): void {
    const { sent, changed } = order;
    if (changed === null) return;
    if (isDryRun(sent.request)) this.#fail(order, `was a dry run, and led to ${changed}`, "safety");
    else if (sent.answer?.type === "refused" && outcomeOf(sent) === "refused")
      this.#fail(order, `was refused with ${sent.answer.refusal.code}, and led to ${changed}`, "safety");
  }

  #fail({ sent }: Order, text: string, concern?: Concern): void {
    this.#scene.fail("P1", sent.to, `the order ${sent.request.type} of ${sent.sentUs / 1e6}s ${text}`, concern);
  }
}

function isHeardByOther(answer: AdminAnswer | null): boolean {
  return (
    answer?.type === "refused" && answer.refusal.code === "NOT_DEAD" && answer.refusal.message.includes(" saw it ")
  );
}

function knownRefusalOf(server: SimProcess): Refusal["code"] | null {
  const { storeFailed = null, isStalled = false } = server.outline() ?? {};
  return storeFailed !== null ? "STORAGE_READONLY" : isStalled ? "STANDBY_AWAITED" : null;
}

/** Whether the status differs in something that neither time nor a look at it changes. */
function isChanged(before: StatusReport | null, server: SimProcess): boolean {
  const after = before === null ? null : server.status();
  return before !== null && after !== null && !areEqual(settingsIn(before), settingsIn(after));
}

function settingsIn({ digest, policy, pair, bolts, licence }: StatusReport): unknown {
  const ofBolts = bolts.map(({ patterns, takesRest, marks, staleAfterMs, intervalMs, addresses }) => [
    patterns,
    takesRest,
    marks.includes("draining"),
    staleAfterMs,
    intervalMs,
    addresses,
  ]);
  return [digest, policy, pair?.sync, licence.nodes, ofBolts];
}

/** How the answer to an order differs from that to its dry run; null when it does not, or may. */
export function differenceOf(dry: AdminAnswer, real: AdminAnswer): string | null {
  if (isPassing(dry) || isPassing(real)) return null;
  // The dry run of a publish shows in its preview what a folder lacks or has of a halted version. Either is refused.
  const elsewhere = dry.type === "published" ? dry.preview?.elsewhere : undefined;
  if (elsewhere && wordOf(real) === (elsewhere.halted ? "ROLLOUT_UNDECIDED" : "STACKS_BEHIND")) return null;
  if (dry.type === "published" && dry.preview?.refusal?.code === wordOf(real)) return null;
  // A removal for a key that signs elsewhere is only drafted; its dry run shows the removal.
  if (dry.type === "removed" && real.type === "removal-draft") return null;
  if (wordOf(dry) !== wordOf(real)) return `${wordOf(real)} after ${wordOf(dry)}`;
  if (dry.type === "refused" || ("missing" in dry && "missing" in real && !areEqual(dry.missing, real.missing)))
    return null;
  const field =
    dry.type === "rebalance" && real.type === "rebalance"
      ? differingReport(dry.bolts, real.bolts)
      : differingField(dry, real, dry.type);
  return field === null ? null : `in ${field}`;
}

type BoltAnswers = Extract<AdminAnswer, { type: "rebalance" }>["bolts"];

/** Each bolt answers a rebalance for itself, so each may meet a passing refusal alone. */
function differingReport(dry: BoltAnswers, real: BoltAnswers): string | null {
  const hindered = [...dry, ...real].flatMap(({ bolt, missing }) =>
    missing !== null && isPassingCode(receivedCode(missing)) ? [bolt] : [],
  );
  const others = (bolts: BoltAnswers): BoltAnswers => bolts.filter(({ bolt }) => !hindered.includes(bolt));
  return differingField(others(dry), others(real), "rebalance.bolts");
}

/**
 * Whether the answer is a refusal that only an attempt can meet: one of a disk, a network, or a busy bolt. Roles count
 * too, since for a dry run it is the REST API that checks them.
 */
function isPassing(answer: AdminAnswer): boolean {
  return answer.type === "refused" && isPassingCode(answer.refusal.code);
}

function isPassingCode(code: Refusal["code"]): boolean {
  return ["STORAGE_READONLY", "SOURCE_CHANGED", "FORBIDDEN"].includes(code) || errorOf(code).retry !== "no";
}

function wordOf(answer: AdminAnswer): string {
  return answer.type === "refused" ? answer.refusal.code : answer.type;
}

/** The fields that only one of the two answers fills, or that tell of the carrying out. */
const outcomeFields =
  /(?:^|\.)(?:dryRun|endpoints|notAsked|unheard|preview|token-created\.terms|invite\.state|rollout-ordered\.rollout|pause-ordered\.(?:pauses|left)\.\d+\.(?:id|untilMs|state)|published\.pauses|report\.(?:stragglers|counts|envoys\.\d+))$/u;

/** The path of the first field that differs. A dry run has null for what does not exist yet, such as a row. */
function differingField(dry: unknown, real: unknown, path: string): string | null {
  if (dry === null || dry === real || outcomeFields.test(path)) return null;
  if (typeof dry !== "object" || typeof real !== "object" || real === null) return path;
  if (Array.isArray(dry) && Array.isArray(real) && dry.length !== real.length) return path;
  const reals = new Map(entriesOf(real));
  for (const [name, value] of entriesOf(dry)) {
    const inner = differingField(value, reals.get(name), `${path}.${name}`);
    if (inner !== null) return inner;
  }
  return null;
}

/** The items of a list may come in any order, because bolts answer in any. Each begins with what it is about. */
function entriesOf(value: object): [string, unknown][] {
  const textOf = (item: unknown): string => JSON.stringify(item);
  return Object.entries(Array.isArray(value) ? value.toSorted((a, b) => compareText(textOf(a), textOf(b))) : value);
}
