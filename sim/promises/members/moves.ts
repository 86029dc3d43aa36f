/**
 * Checks placements, as machines see them (P2, P8). A new machine lands at the owner of its hostname. It moves only by
 * an order, to the bolt that the order means and at its rate, and is adopted only from a bolt that an operator gave up.
 *
 * A machine learns of a move when it next asks. So the move happened between its last served check-in and this reply,
 * and an order is looked for in that span.
 */
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { Placement } from "../../../src/core/fleet-model/placement.ts";
import type { BoltId, RowId } from "../../../src/core/kernel/id.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { mayHaveForgotten } from "../enrollment/ground-truth.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import type { Judge, Scene } from "../judge.ts";
import { mayHaveHappened } from "./effects.ts";
import type { MoveOrder, MoveOrders } from "./move-orders.ts";
import { enrollerOf, ownerOf } from "./owners.ts";
import type { Placements } from "./placements.ts";
import { reportOf, type BoltView, type BoltViews } from "./bolt-views.ts";

/** A hand-over is over, one way or the other, this long after it began. */
const handOverUs = 6_000_000;
/** Streams are open again this long after a fault. */
const relinkUs = 40_000_000;

/** The orders after which the machines of a bolt may be adopted. */
const givingUp: readonly AdminRequest["type"][] = ["takeover", "promote", "remove", "remove-signed", "leave"];

export class MovesJudge implements Judge {
  readonly #scene: Scene;
  readonly #views: BoltViews;
  readonly #orders: MoveOrders;
  readonly #placements: Placements;
  /** When each enrollment token was made. */
  readonly #tokensUs = new Map<object, number>();
  /** The number of machines that only this order can have moved. */
  readonly #moved = new Map<string, number>();
  /** For each server, the takeovers of it that it had whenever an operator gave up another bolt. */
  readonly #fences = new Map<SimProcess, readonly RowId[]>();
  /** When a process was last held up, so that a hand-over may have taken longer. */
  #stalledUntilUs = 0;

  constructor(scene: Scene, views: BoltViews, orders: MoveOrders, placements: Placements) {
    this.#scene = scene;
    this.#views = views;
    this.#orders = orders;
    this.#placements = placements;
  }

  onEvent(event: ScenarioEvent): void {
    if (!("fault" in event)) return;
    if (event.fault === "agent-old-image") for (const envoy of this.#scene.world.envoys) this.#placements.keep(envoy);
    if (event.fault === "pause" || event.fault === "slow" || event.fault === "disk-slow")
      this.#stalledUntilUs = Math.max(this.#stalledUntilUs, event.until ?? Infinity);
  }

  onRequest({ request }: SentRequest): void {
    if (!givingUp.includes(request.type)) return;
    const target = "bolt" in request ? request.bolt : null;
    for (const server of this.#views.isSmallWorld() ? this.#scene.world.processes : []) {
      if (target === server.id || this.#fences.get(server)?.length === 0) continue;
      const own = fencesOf(this.#views.of(server));
      this.#fences.set(server, this.#fences.get(server)?.filter((row) => own.includes(row)) ?? own);
    }
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    if (answer.type === "token-created" && answer.token !== null) {
      this.#tokensUs.set(answer.token, this.#scene.world.loop.nowUs);
      this.#views.ofAll();
    }
    if (answer.type === "reassigned" && answer.placement.owner !== this.#orders.partiesOf(sent).to?.id)
      this.#scene.fail("P2", sent.to, `has reassigned ${answer.hostname} to another bolt than was ordered`, "safety");
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    if (reply.type !== "placed" && reply.type !== "enrolled" && reply.type !== "refused" && reply.type !== "wait")
      return;
    if (!this.#views.isSmallWorld()) return;
    if ("refusal" in reply) {
      if (request.type === "enroll" && reply.refusal.code === "NO_OWNER") this.#judgeLanding(envoy, by, request, null);
      return;
    }
    const { placement } = reply.assignment.message;
    if (!this.#placements.give(envoy, placement)) return;
    const owner = this.#scene.world.byId(placement.owner);
    if (request.type === "enroll" && owner !== undefined && placement.generation === 1)
      this.#judgeLanding(envoy, owner, request, owner.id);
    // A machine that has asked for another name goes to the owner of that name.
    if (request.type !== "check-in" || envoy.onRenamed !== null || placement.owner === request.held.owner) return;
    if (placement.fence === request.held.fence) this.#judgeHandOver(envoy, by, request.held, placement);
    else if (placement.fence === request.held.fence + 1) this.#judgeAdoption(envoy, by, request.held, placement);
  }

  /** The bolt that enrolls a machine, or says that nobody owns it, is judged by what it knew since the token was made. */
  #judgeLanding(
    envoy: SimEnvoy,
    server: SimProcess,
    request: Extract<AgentRequest, { type: "enroll" }>,
    owner: BoltId | null,
  ): void {
    const madeUs = this.#tokensUs.get(envoy.enrollment.token) ?? -1;
    const view = this.#steadySince(server, madeUs);
    if (view === null || request.renames !== undefined || (request.again && owner !== null)) return;
    const hostname = request.hostname.toLowerCase();
    const dueBy = (one: BoltView): BoltId | null => enrollerOf(one, hostname);
    const due = dueBy(view);
    if (due === owner) return;
    const maySubstitute = envoy.isEphemeral && owner !== null;
    const { world, judges } = this.#scene;
    const isOwnerThere = (): boolean =>
      ownerOf(view, hostname) !== null && world.calm.holdsSince(world.loop.nowUs, "members");
    if (maySubstitute && !judges("P8 no bolt had to substitute for the owner", isOwnerThere())) return;
    // A placement names a key, so a clone or a thief may have enrolled the machine, by rows of its own.
    const mayHaveEnrolled = (twin: SimProcess): boolean => {
      if (twin === server || twin.id !== owner || !twin.isUp()) return false;
      const its = this.#steadySince(twin, madeUs);
      return its === null || dueBy(its) === owner;
    };
    if (!this.#scene.judges("P8 no bolt's view explains an owner", !this.#scene.world.processes.some(mayHaveEnrolled)))
      return;
    this.#scene.fail(
      "P8",
      server,
      `${owner === null ? "finds no owner for" : "has enrolled"} ${hostname}, which belongs to ${this.#name(due)}`,
      "safety",
    );
  }

  /** Failover is never automatic (PL-10), and a fenced bolt takes no machines (PL-16). */
  #judgeAdoption(envoy: SimEnvoy, by: SimProcess, held: Placement, placement: Placement): void {
    const { requests } = this.#scene.history;
    const isGivenUp = requests.some((sent) => givingUp.includes(sent.request.type) && mayHaveHappened(sent));
    const view = placement.generation === 0 ? this.#steadySince(by, this.#placements.servedUs(envoy)) : null;
    const now = placement.generation === 0 ? this.#views.of(by) : null;
    const wasLost =
      now === null ||
      now.list.all("takeover").some(({ body }) => body.target === held.owner) ||
      now.list.all("remove").some(({ body }) => body.target === held.owner) ||
      !now.list.isMember(held.owner);
    const isBack = view !== null && view.list.isMember(held.owner) && !view.list.isFenced(held.owner);
    if (!isGivenUp || (by.id !== held.owner && (!wasLost || isBack)))
      this.#scene.fail(
        "P2",
        by,
        `lets ${envoy.hostname} be adopted from ${this.#name(held.owner)}, which no operator has given up`,
        "safety",
      );
    else if (placement.owner === by.id && (fencesOf(view).length > 0 || this.#wasFencedFirst(by, now)))
      this.#scene.fail("P2", by, `adopts ${envoy.hostname}, although it is fenced`, "safety");
  }

  /** Whether the server has known that it is fenced since before any other bolt was given up. */
  #wasFencedFirst(server: SimProcess, now: BoltView | null): boolean {
    const isKept = fencesOf(now).some((row) => this.#fences.get(server)?.includes(row));
    return isKept && !mayHaveForgotten(this.#scene, server, 0);
  }

  #judgeHandOver(envoy: SimEnvoy, by: SimProcess, held: Placement, placement: Placement): void {
    const { world } = this.#scene;
    // Only the source tells of a move at once. Others may pass on a later one, or a promise of long ago.
    // A restored source or its clone makes a forgotten hand-over again.
    const hasMemory = !mayHaveForgotten(this.#scene, by, 0);
    const isDirect = hasMemory && by.id === held.owner && placement.generation === held.generation + 1;
    const lastUs = this.#placements.servedUs(envoy) - handOverUs;
    const fromUs = isDirect && lastUs > this.#stalledUntilUs ? lastUs : 0;
    const sources = isDirect ? [by] : world.processes;
    const to = placement.owner;
    const isReassigned = this.#placements.ordersAbout(envoy, "reassign").some((sent) => {
      const isOver = sent.answer?.type === "reassigned" && (sent.answeredUs ?? 0) < fromUs;
      return this.#orders.partiesOf(sent).to?.id === to && !isOver;
    });
    const view = isDirect ? this.#steadySince(by, fromUs) : null;
    const mayDrainTo = view === null || this.#mayDrainTo(view, envoy, to, fromUs);
    const drains = sources
      .flatMap((one) => this.#orders.runningDrains(one, fromUs))
      .filter((one) => (one.to === null ? mayDrainTo : one.to === to));
    const mayRebalanceTo = view === null || this.#mayRebalanceTo(view, envoy, held, to);
    const rebalances = mayRebalanceTo ? sources.flatMap((one) => this.#orders.rebalances(one, fromUs)) : [];
    const [order, other] = [...drains, ...rebalances];
    const what = `${envoy.hostname} to ${this.#name(to)}`;
    const target = world.byId(to);
    if (target !== undefined && !this.#orders.mayBeActive(target, fromUs - handOverUs))
      this.#scene.fail("P2", by, `has handed ${what}, which is being drained`, "safety");
    if (isReassigned) return;
    const isByOffer = order === undefined && by.id !== held.owner && this.#orders.mayHaveLeftOffer(envoy, to);
    if (this.#scene.judges("P2 no earlier offer explains a move", !isByOffer, "offer-left", [envoy])) {
      if (order === undefined)
        this.#scene.fail("P2", by, `has handed ${what}, and no order in force says so`, "safety");
      else if (other === undefined && isDirect) this.#judgeRate(order, by);
    }
  }

  /** A drain spreads only the machines whose next owner it cannot reach, or does not trust. */
  #mayDrainTo(view: BoltView, envoy: SimEnvoy, to: BoltId, fromUs: number): boolean {
    const owner = ownerOf(view, enrolledName(envoy), view.server.id)?.bolt ?? to;
    const isClear = this.#scene.world.calm.isClear({ fromUs: fromUs - relinkUs, toUs: Infinity }, "links");
    const isCalm = isClear && reportOf(view, owner)?.linkUp === true;
    return owner === to || !isCalm || view.server.config.policyAccept !== null;
  }

  /** A rebalance brings a machine to its owner, but one that an operator has reassigned only for a pin. */
  #mayRebalanceTo(view: BoltView, envoy: SimEnvoy, held: Placement, to: BoltId): boolean {
    const owner = ownerOf(view, enrolledName(envoy));
    const order = this.#placements.reassignmentTo(envoy.id, held);
    const isPlaced = order !== undefined && !this.#scene.history.hasRewoundSince(order.sentUs);
    return owner?.bolt === to && (owner.pattern === null || !isPlaced);
  }

  /** A bolt begins hand-overs once a second. It has had no more turns than seconds before the order was paused or ended. */
  #judgeRate(order: MoveOrder, source: SimProcess): void {
    const { sent, perS, verb } = order;
    const key = `${source.index} ${sent.sentUs} ${verb}`;
    const moved = (this.#moved.get(key) ?? 0) + 1;
    this.#moved.set(key, moved);
    // A clock may run a tenth too fast.
    const turns = Math.ceil((1.1 * (this.#orders.runningUntilUs(order, source) - sent.sentUs)) / 1_000_000);
    if (moved > perS * turns)
      this.#scene.fail("P2", source, `has moved ${moved} machines in ${turns} s, at a rate of ${perS}`);
  }

  /** What a server knows, if it has known the same since then. */
  #steadySince(server: SimProcess, fromUs: number): BoltView | null {
    const view = this.#views.of(server);
    return view !== null && view.sinceUs <= fromUs ? view : null;
  }

  #name(bolt: BoltId | null): string {
    return (bolt === null ? undefined : this.#scene.world.byId(bolt)?.name) ?? "nobody";
  }
}

/** The takeovers by which a server knows that it is fenced. */
function fencesOf(view: BoltView | null): RowId[] {
  return view?.list.takeovers.flatMap(({ id, body }) => (body.target === view.server.id ? id : [])) ?? [];
}

/** Bolts place a machine by the hostname in its receipt, whatever it calls itself by now. */
function enrolledName({ saved, hostname }: SimEnvoy): string {
  return saved?.receipt.message.hostname ?? hostname.toLowerCase();
}
