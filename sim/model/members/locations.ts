/**
 * P2 for `where` and for rebalances. A bolt that is asked for a machine names the bolt that serves it, and says truly
 * whether it belongs there. A confirmed rebalance brings every machine home, also across restarts (DR-1).
 */
import { comparePlacements, type Placement } from "../../../src/core/fleet-model/placement.ts";
import type { WhereReport } from "../../../src/core/protocol/moves.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../history.ts";
import type { Audit, Judge, Scene } from "../judge.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { MoveOrders } from "./move-orders.ts";
import { ownerOf } from "./owners.ts";
import type { Placements } from "./placements.ts";
import { differences, type Sights } from "./sights.ts";

/** The machines that the audit asks for. */
const askedMax = 6;

interface Served {
  readonly envoy: SimEnvoy;
  readonly placement: Placement;
}

export class LocationsJudge implements Judge {
  readonly #scene: Scene;
  readonly #sights: Sights;
  readonly #orders: MoveOrders;
  readonly #placements: Placements;
  readonly #asked = new Map<SentRequest, Served | undefined>();
  /** The machines that were served when a rebalance was ordered. */
  readonly #rebalanced = new Map<SentRequest, readonly Served[]>();

  constructor(scene: Scene, sights: Sights, orders: MoveOrders, placements: Placements) {
    this.#scene = scene;
    this.#sights = sights;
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
    this.#sights.ofAll();
    this.#rebalanced.set(sent, this.#served());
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
      const isWrong = report.state === "rebalancing" ? !mayRun : verb === "rebalance";
      if (isWrong) this.#scene.fail("P2", server, `is ${report.state} after ${verb}`);
      if (verb === "rebalance" && !this.#orders.mayBeActive(server, sent.sentUs))
        this.#scene.fail("P2", server, "accepts a rebalance while it is being drained");
    }
  }

  audit({ members, quietUs, ask }: Audit): void {
    const left = members.flatMap((server) => (quietUs < 60_000_000 ? [] : this.#leftBehind(server)));
    const [first] = members;
    for (const served of first === undefined ? [] : [...left, ...this.#served()].slice(0, askedMax)) {
      const server = this.#scene.world.byId(served.placement.owner);
      if (first === undefined || server === undefined) continue;
      const answer = ask(first, { type: "where", envoy: served.envoy.id });
      if (answer?.type !== "where") continue;
      this.#judgeWhere(first, answer.where, served);
      if (!left.includes(served) || (answer.where.found?.misplaced ?? null) === null) continue;
      const status = ask(server, { type: "rebalance", request: { type: "rebalance-status" } });
      const report = status?.type === "rebalance" ? status.bolts.find(({ bolt }) => bolt === server.id)?.report : null;
      if (
        report &&
        report.stragglers.length < 100 &&
        !report.stragglers.some(({ envoy }) => envoy === served.envoy.id) &&
        report.left * 2_000_000 < quietUs
      )
        this.#scene.fail(
          "P2",
          server,
          `has confirmed a rebalance, and keeps ${served.envoy.hostname} without a reason`,
        );
    }
  }

  /** The machines that are being served, by a bolt that has lost none of its records since. */
  #served(): Served[] {
    if (!this.#sights.isSmallWorld()) return [];
    const { world, history } = this.#scene;
    return world.envoys.flatMap((envoy) => {
      const placement = envoy.placement();
      if (placement === null || !this.#placements.isSettled(envoy) || !this.#placements.dependsOnOwner(envoy))
        return [];
      const owners = world.processes.filter(({ id }) => id === placement.owner);
      const isForgotten = history.rewinds.some(
        ({ server, atUs }) => owners.includes(server) && atUs >= this.#placements.servedUs(envoy),
      );
      return isForgotten || owners.length > 1 || envoy.onRenamed !== null ? [] : { envoy, placement };
    });
  }

  /** The machines that are still where they were before the last rebalance, although they belonged elsewhere ever since. */
  #leftBehind(server: SimProcess): Served[] {
    const order = this.#orders.confirmedRebalance(server);
    const sight = this.#sights.of(server);
    if (
      order === undefined ||
      sight === null ||
      sight.sinceUs > order.sent.sentUs ||
      server.config.policyAccept !== null
    )
      return [];
    if (this.#orders.drains(server, order.sent.sentUs).length > 0) return [];
    return (this.#rebalanced.get(order.sent) ?? []).filter(({ envoy, placement }) => {
      const isStill =
        placement.owner === server.id && envoy.placement() === placement && this.#placements.isSettled(envoy);
      return isStill && (ownerOf(sight, envoy.hostname)?.bolt ?? server.id) !== server.id;
    });
  }

  #judgeWhere(server: SimProcess, { found, missing }: WhereReport, served: Served | undefined): void {
    const sight = this.#sights.of(server);
    if (sight === null) return;
    const fail = (text: string): void => this.#scene.fail("P2", server, text);
    if (
      served !== undefined &&
      missing.length === 0 &&
      sight.list.isMember(served.placement.owner) &&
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
    const owner = ownerOf(sight, found.hostname);
    const isHome =
      owner === null || owner.bolt === found.bolt || (found.placedBy === "operator" && owner.pattern !== null);
    const shown = { bolt: found.bolt, home: found.misplaced?.to ?? null };
    differences(`the place of ${found.hostname}`, shown, {
      bolt: found.placement.owner,
      home: isHome ? null : owner.bolt,
    }).forEach(fail);
    const isReassigned = this.#placements.wasReassignedTo(found.envoy, found.placement);
    if (
      isReassigned &&
      found.state === "served" &&
      found.placedBy !== "operator" &&
      this.#scene.history.rewinds.length === 0
    )
      fail(`has forgotten that an operator has placed ${found.hostname}`);
  }
}
