/**
 * Checks `where`, `expected` and rebalances (P2). A bolt that is asked for a machine names the bolt that serves it, and
 * says truly whether it belongs there. A confirmed rebalance brings every machine home, also across restarts (DR-1).
 */
import { comparePlacements, type Placement } from "../../../src/core/fleet-model/placement.ts";
import type { BoltId, EnvoyId } from "../../../src/core/kernel/id.ts";
import type { MoveReport, WhereReport } from "../../../src/core/protocol/moves.ts";
import type { Row } from "../../../src/core/roster/row.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import { shareKey, type SimProcess } from "../../world/process.ts";
import type { Audit, SentRequest } from "../../invariants/oracle.ts";
import { spreadUs } from "../enrollment/news.ts";
import type { Judge, Scene } from "../judge.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { MoveOrders } from "./move-orders.ts";
import { isPretext } from "./obstacles.ts";
import { ownerOf } from "./owners.ts";
import type { Placements } from "./placements.ts";
import { canWrite, differences, type BoltView, type BoltViews } from "./bolt-views.ts";

/** The machines that the audit asks for. */
const askedMax = 4;
/** A rebalance that nothing holds up has ended after this quiet. */
const restUs = 100_000_000;

interface Served {
  readonly envoy: SimEnvoy;
  readonly placement: Placement;
}

export class LocationsJudge implements Judge {
  readonly #scene: Scene;
  readonly #views: BoltViews;
  readonly #orders: MoveOrders;
  readonly #placements: Placements;
  readonly #asked = new Map<SentRequest, Served | undefined>();
  /** The machines that were served, and what each bolt knew, when a rebalance was ordered. */
  readonly #rebalanced = new Map<
    SentRequest,
    { readonly served: readonly Served[]; readonly views: readonly BoltView[] }
  >();

  constructor(scene: Scene, views: BoltViews, orders: MoveOrders, placements: Placements) {
    this.#scene = scene;
    this.#views = views;
    this.#orders = orders;
    this.#placements = placements;
  }

  onRequest(sent: SentRequest): void {
    const { request } = sent;
    if (request.type === "where")
      this.#asked.set(
        sent,
        this.#served().find(({ envoy }) => envoy.hostname === request.envoy),
      );
    if (request.type !== "rebalance" || request.request.type !== "rebalance") return;
    this.#rebalanced.set(sent, { served: this.#served(), views: this.#views.ofAll() });
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    if (answer.type === "where") this.#judgeWhere(sent.to, answer.where, this.#asked.get(sent));
    if (answer.type !== "rebalance" || sent.request.type !== "rebalance") return;
    const verb = sent.request.request.type;
    if (answer.complete !== answer.bolts.every(({ report }) => report !== null))
      this.#scene.fail("P2", sent.to, "is wrong about whether all bolts have answered an order to rebalance");
    for (const { bolt, report } of answer.bolts) {
      const server = this.#scene.world.byId(bolt);
      if (server === undefined || report === null) continue;
      const mayRun =
        verb === "rebalance" ||
        (verb === "rebalance-status" && this.#orders.rebalances(server, sent.sentUs).length > 0);
      // A bolt whose drain is over has nothing to rebalance.
      const isDrained = report.left === 0 && this.#orders.drains(server, sent.sentUs).length > 0;
      const isWrong = report.state === "rebalancing" ? !mayRun : verb === "rebalance" && !isDrained;
      if (isWrong) this.#scene.fail("P2", server, `is ${report.state} after ${verb}`);
      if (verb === "rebalance" && report.state === "rebalancing" && !this.#orders.mayBeActive(server, sent.sentUs))
        this.#scene.fail("P2", server, "accepts a rebalance while it is being drained");
    }
  }

  audit(audit: Audit): void {
    const { members, quietUs } = audit;
    const [first] = members;
    if (first === undefined || !this.#views.isSmallWorld()) return;
    if (quietUs >= restUs) this.#judgeExpected(first, audit);
    const status =
      quietUs < restUs || this.#rebalanced.size === 0
        ? null
        : audit.ask(first, { type: "rebalance", request: { type: "rebalance-status" } });
    const left = (status?.type === "rebalance" ? status.bolts : []).flatMap(({ bolt, report }) => {
      const view = this.#views.of(members.find(({ id }) => id === bolt));
      if (view === null || report === null) return [];
      if (report.state !== "rebalancing") return this.#leftBehind(view.server);
      this.#judgeStandstill(view, report, quietUs);
      return [];
    });
    for (const served of [...left, ...this.#served()].slice(0, askedMax)) {
      const answer = audit.ask(first, { type: "where", envoy: served.envoy.id });
      if (answer?.type !== "where") continue;
      this.#judgeWhere(first, answer.where, served);
      if (!left.includes(served) || (answer.where.found?.misplaced ?? null) === null) continue;
      const keeper = this.#scene.world.byId(served.placement.owner) ?? null;
      this.#scene.fail("P2", keeper, `has confirmed a rebalance, and keeps ${served.envoy.hostname} without a reason`);
    }
  }

  /** A rebalance that has had time for all its machines goes on only for one whose target really refuses it. */
  #judgeStandstill(view: BoltView, { left, stragglers }: MoveReport, quietUs: number): void {
    const scene = this.#scene;
    const { server } = view;
    const mayWait =
      left * 2_000_000 > quietUs || this.#orders.drains(server, scene.world.loop.nowUs - quietUs).length > 0;
    if (!scene.judges("P2 a rebalance stands still only for a true reason", !mayWait)) return;
    const isHeldUp = stragglers.some(({ hostname, why }) => {
      const to = ownerOf(view, hostname)?.bolt ?? server.id;
      return why !== "NOT_ARRIVED" && to !== server.id && !isPretext(scene, view, to, why);
    });
    if (!isHeldUp && canWrite(server))
      scene.fail("P2", server, "does not go on with its rebalance, and gives no true reason");
  }

  /** When all is quiet, `envoys expected` lists no machine that a member serves. */
  #judgeExpected(server: SimProcess, audit: Audit): void {
    const served = this.#served();
    const answer = audit.ask(server, { type: "expected" });
    if (answer?.type !== "expected" || answer.envoys.length === 0) return;
    const linked = (server.status()?.bolts ?? []).flatMap(({ id, linkUp }) => (linkUp === false ? [] : id));
    for (const { envoy, placement } of served) {
      const listed = answer.envoys.find((one) => one.envoy === envoy.id);
      const owner = this.#scene.world.byId(placement.owner);
      if (listed === undefined || owner === undefined || !linked.includes(placement.owner)) continue;
      // A guard may end at any time, and the bolt that adopts its machine tells of that in its next heartbeat.
      const ageUs = this.#scene.world.loop.nowUs - this.#placements.givenUs(envoy);
      if (listed.unserved === undefined || owner === server || ageUs > spreadUs(server, owner))
        this.#scene.fail("P2", server, `expects ${envoy.hostname} at ${listed.boltName}, and it is being served`);
    }
  }

  /** The machines that are being served, by a bolt that has lost none of its records since. */
  #served(): Served[] {
    if (!this.#views.isSmallWorld()) return [];
    const { world, history } = this.#scene;
    return world.envoys.flatMap((envoy) => {
      const placement = envoy.placement();
      if (placement === null || !this.#placements.isSettled(envoy) || !this.#placements.dependsOnOwner(envoy))
        return [];
      const owners = world.processes.filter(({ id }) => id === placement.owner);
      const isForgotten = history.hasRewoundSince(this.#placements.servedUs(envoy), owners);
      return isForgotten || owners.length > 1 || envoy.onRenamed !== null ? [] : { envoy, placement };
    });
  }

  /** The machines that are still where they were before the last rebalance, although they belonged elsewhere ever since. */
  #leftBehind(server: SimProcess): Served[] {
    const order = this.#orders.confirmedRebalance(server);
    const then = order && this.#rebalanced.get(order.sent);
    const before = then?.views.find((one) => one.server === server);
    const view = this.#views.of(server);
    if (
      order === undefined ||
      then === undefined ||
      before === undefined ||
      view === null ||
      server.config.policyAccept !== null
    )
      return [];
    const isRouting = ({ id, body }: Row): boolean =>
      !before.list.rows.has(id) && body.kind !== "mint" && body.kind !== "policy";
    const mayHaveDrained = this.#scene.world.processes.some(
      (one) => this.#orders.drains(one, order.sent.sentUs).length > 0,
    );
    const isSteady = !mayHaveDrained && ![...view.list.rows.values()].some(isRouting);
    if (!this.#scene.judges("P2 a rebalance leaves no machine behind", isSteady)) return [];
    return then.served.filter(({ envoy, placement }) => {
      // A rebalance does not wait for an ephemeral machine that its bolt has forgotten, and that may come back later.
      if (envoy.departures.hasAnySince(order.sent.sentUs, server.id)) return false;
      const isStill =
        placement.owner === server.id && envoy.placement() === placement && this.#placements.isSettled(envoy);
      return isStill && [before, view].every((one) => (ownerOf(one, envoy.hostname)?.bolt ?? server.id) !== server.id);
    });
  }

  #judgeWhere(server: SimProcess, { found, missing }: WhereReport, served: Served | undefined): void {
    const view = this.#views.of(server);
    if (view === null) return;
    const fail = (text: string): void => this.#scene.fail("P2", server, text);
    if (
      served !== undefined &&
      missing.length === 0 &&
      view.list.isMember(served.placement.owner) &&
      this.#placements.dependsOnOwner(served.envoy)
    ) {
      const { envoy, placement } = served;
      if (found === null || (found.envoy === envoy.id && comparePlacements(found.placement, placement) < 0))
        fail(`does not know where ${envoy.hostname} is served, although every bolt has answered`);
      else if (
        found.envoy === envoy.id &&
        comparePlacements(found.placement, placement) === 0 &&
        envoy.placement() === placement &&
        found.state !== "served"
      )
        fail(`shows ${envoy.hostname} as ${found.state}, and it is served`);
    }
    if (found === null) return;
    // A machine that an operator has reassigned stays, unless its hostname is pinned.
    const owner = ownerOf(view, found.hostname);
    const isHome =
      owner === null || owner.bolt === found.bolt || (found.placedBy === "operator" && owner.pattern !== null);
    const shown = { bolt: found.bolt, home: found.misplaced?.to ?? null };
    differences(`the place of ${found.hostname}`, shown, {
      bolt: found.placement.owner,
      home: isHome ? null : owner.bolt,
    }).forEach(fail);
    const order = this.#placements.reassignmentTo(found.envoy, found.placement);
    if (
      order !== undefined &&
      found.state === "served" &&
      found.placedBy !== "operator" &&
      !this.#mayBeHandedTwice(found.envoy, found.bolt, order)
    )
      fail(`has forgotten that an operator has placed ${found.hostname}`);
  }

  /**
   * A bolt knows nothing of a reassignment once it is restored or has forgotten the machine. Nor does a clone, which may
   * give the same placement again.
   */
  #mayBeHandedTwice(envoy: EnvoyId, at: BoltId, { sentUs }: SentRequest): boolean {
    const { history, world } = this.#scene;
    const sources = history.requests.flatMap(({ request, answer }) =>
      request.type === "reassign" && answer?.type === "reassigned" && answer.envoy === envoy ? request.from : [],
    );
    const senders = world.processes.filter(({ id, config }) => sources.includes(id) || sources.includes(config.name));
    const wereMoved = history.requests.some(({ request }) => request.type === "rebalance" || request.type === "drain");
    const isForgotten = (world.envoyById(envoy)?.departures.forgottenUs(at) ?? -1) > sentUs;
    return isForgotten || history.hasRewoundSince(sentUs) || (shareKey(senders) && wereMoved);
  }
}
