/**
 * Which drains and rebalances may be in force at a bolt, by the orders and their answers alone. An order may hold until
 * a later one is confirmed; an uncertain one may or may not, and a restored disk brings earlier ones back.
 */
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { MoveRequest } from "../../../src/core/protocol/moves.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf } from "../history.ts";
import type { Scene } from "../judge.ts";
import type { BoltViews } from "./bolt-views.ts";

type Verb = MoveRequest["type"];

export interface MoveOrder {
  readonly sent: SentRequest;
  readonly verb: Verb;
  /** The bolt that it is for; null for all. */
  readonly server: SimProcess | null;
  /** The bolt that a drain names as its target. */
  readonly to: BoltId | null;
  readonly perS: number;
}

/** The bolts that a drain or a reassignment names. */
interface Parties {
  readonly from: SimProcess | undefined;
  readonly to: SimProcess | undefined;
}

/** How long after its answer an uncertain order may still arrive. */
const lateUs = 30_000_000;
const ends: readonly Verb[] = ["activate", "cancel"];

export class MoveOrders {
  readonly #scene: Pick<Scene, "world" | "history">;
  readonly #orders: MoveOrder[] = [];
  readonly #views: BoltViews;
  readonly #parties = new Map<SentRequest, Parties>();

  constructor(scene: Pick<Scene, "world" | "history">, views: BoltViews) {
    this.#scene = scene;
    this.#views = views;
  }

  add(sent: SentRequest): void {
    const { request } = sent;
    if (request.type === "drain" || request.type === "reassign") {
      const from = this.#named(sent, request.type === "drain" ? request.bolt : request.from);
      this.#parties.set(sent, { from, to: request.to === null ? undefined : this.#named(sent, request.to) });
    }
    if ((request.type !== "drain" && request.type !== "rebalance") || isDryRun(request)) return;
    const { from, to } = this.partiesOf(sent);
    const server = request.type === "drain" ? from : null;
    const perS = "perS" in request.request ? request.request.perS : 0;
    if (server !== undefined) this.#orders.push({ sent, verb: request.request.type, server, to: to?.id ?? null, perS });
  }

  partiesOf(sent: SentRequest): Parties {
    return this.#parties.get(sent) ?? { from: undefined, to: undefined };
  }

  /** Whether a reassign to this bolt failed at its source when the target may have had the offer already. */
  mayHaveLeftOffer({ hostname }: SimEnvoy, to: BoltId): boolean {
    return this.#scene.history.requests.some((sent) => {
      const { request, answer } = sent;
      if (request.type !== "reassign" || request.dryRun || answer?.type !== "refused") return false;
      const isLate = ["STORAGE_READONLY", "PLACEMENT_CHANGED", "TARGET_UNAVAILABLE"].includes(answer.refusal.code);
      return isLate && hostname.startsWith(request.envoy) && this.partiesOf(sent).to?.id === to;
    });
  }

  /** The server that a key or a name meant to the bolt that got the order. */
  #named({ to }: SentRequest, text: string): SimProcess | undefined {
    const { processes } = this.#scene.world;
    const byKey = (key: string | undefined): SimProcess | undefined => processes.find(({ id }) => id === key);
    return (
      byKey(text) ?? byKey(this.#views.of(to)?.list.named(text)[0]?.id) ?? processes.find(({ name }) => name === text)
    );
  }

  /** The drains that may have been in force, paused or not, at some moment since `fromUs`. */
  drains(server: SimProcess, fromUs: number): MoveOrder[] {
    return this.#standing(server, ["start"], ["start", ...ends], fromUs);
  }

  /** Those that may also have been running. */
  runningDrains(server: SimProcess, fromUs: number): MoveOrder[] {
    const mayRun = this.#standing(server, ["start", "resume"], ["pause", ...ends], fromUs).length > 0;
    return mayRun ? this.drains(server, fromUs) : [];
  }

  mayBePaused(server: SimProcess, fromUs: number): boolean {
    return this.#standing(server, ["pause"], ["start", "resume", ...ends], fromUs).length > 0;
  }

  /** Whether the bolt may have been without a drain at some moment since `fromUs`. */
  mayBeActive(server: SimProcess, fromUs: number): boolean {
    const isDrained = this.#at(server, ["start"]).some((order) => this.#holds(order, server, fromUs));
    return !isDrained || this.#standing(server, ends, ["start"], fromUs).length > 0;
  }

  /** The rebalances that were not stopped before `fromUs`. They may have ended by themselves. */
  rebalances(server: SimProcess, fromUs: number): MoveOrder[] {
    return this.#standing(server, ["rebalance"], ["rebalance", "rebalance-stop"], fromUs);
  }

  /** The last moment at which this drain or rebalance may have been running. */
  runningUntilUs(order: MoveOrder, server: SimProcess): number {
    const mayRun = (fromUs: number): boolean =>
      (order.verb === "start" ? this.runningDrains(server, fromUs) : this.rebalances(server, fromUs)).includes(order);
    const endsUs = this.#orders.flatMap(({ sent }) => sent.answeredUs ?? []).filter((atUs) => !mayRun(atUs));
    return Math.min(this.#scene.world.loop.nowUs, ...endsUs);
  }

  /** The last order about rebalances, if it is a start that this bolt has confirmed. */
  confirmedRebalance(server: SimProcess): MoveOrder | undefined {
    const { nowUs } = this.#scene.world.loop;
    const isStopped = this.#standing(server, ["rebalance-stop"], ["rebalance"], nowUs).length > 0;
    return isStopped
      ? undefined
      : this.#at(server, ["rebalance"]).findLast((order) => this.#holds(order, server, nowUs));
  }

  #at(server: SimProcess, verbs: readonly Verb[]): MoveOrder[] {
    return this.#orders.filter(
      (order) =>
        verbs.includes(order.verb) &&
        (order.server ?? server).id === server.id &&
        outcomeAt(order, server) !== "refused",
    );
  }

  /** The orders with these verbs that no order with one of the `opposites` has surely undone before `fromUs`. */
  #standing(server: SimProcess, verbs: readonly Verb[], opposites: readonly Verb[], fromUs: number): MoveOrder[] {
    const later = this.#at(server, opposites).filter((order) => this.#holds(order, server, fromUs));
    return this.#at(server, verbs).filter((order) => {
      const { sentUs, answeredUs } = order.sent;
      const doneUs = (answeredUs ?? sentUs) + (outcomeAt(order, server) === "confirmed" ? 0 : lateUs);
      return !later.some(({ sent }) => sent.sentUs > doneUs);
    });
  }

  /** Whether the order was confirmed by then, and the bolt has neither lost it nor a twin that may have got it. */
  #holds(order: MoveOrder, server: SimProcess, byUs: number): boolean {
    const { world, history } = this.#scene;
    const { sentUs, answeredUs } = order.sent;
    if (answeredUs === null || answeredUs > byUs || outcomeAt(order, server) !== "confirmed") return false;
    const isLost = history.rewinds.some((one) => one.server === server && one.toUs <= answeredUs && sentUs <= one.atUs);
    return !isLost && !world.processes.some((other) => other !== server && other.id === server.id);
  }
}

/** A rebalance has an outcome at each bolt. One that did not answer may have got the order. */
function outcomeAt({ sent }: MoveOrder, server: SimProcess): ReturnType<typeof outcomeOf> {
  if (sent.answer?.type !== "rebalance") return outcomeOf(sent);
  const entry = sent.answer.bolts.find(({ bolt }) => bolt === server.id);
  if (entry === undefined) return "refused";
  return entry.report === null ? "uncertain" : "confirmed";
}
