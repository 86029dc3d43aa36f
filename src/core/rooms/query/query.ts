/**
 * The query room: answers operators about all envoys and peers about this bolt's, and holds replicas of all other
 * fleets in memory. Rules: docs/rules/QUERY.md and docs/rules/FLEET.md.
 */
import { Bug } from "../../kernel/assert.ts";
import { clonePlain } from "../../kernel/collections.ts";
import { NextDeadline, toMs } from "../../kernel/time.ts";
import type { Deadline, Micros } from "../../kernel/time.ts";
import type { BoltId } from "../../kernel/id.ts";
import { comparePlacements } from "../../fleet-model/placement.ts";
import { FleetHistory } from "../../fleet-model/fleet-history.ts";
import type { FleetKey } from "../../fleet-model/fleet-row.ts";
import { FleetTree } from "../../fleet-model/fleet-tree.ts";
import type { LoadPage } from "../../protocol/durable.ts";
import type { AdminRequest } from "../../protocol/admin.ts";
import type { EnvoyLocation, PeerRequest } from "../../protocol/peer.ts";
import type { PeerCaller, Room } from "../room.ts";
import type { CallId, CallOutcome, Fact, World } from "../context.ts";
import { reportFencedBolts, startRecovery, heldFleets, rowsAge } from "./replicas.ts";
import { continueAll, hasScans, onPart, findRows } from "./pending-queries.ts";
import { answerPart, countEnvoys, listEnvoys, showEnvoy, showFailures } from "./requests.ts";
import { onPulled, onPullDue, schedulePulls } from "./pulling.ts";
import { answerRuns, listRuns, onRunsLoaded, onRunsPart, showRun } from "./runs.ts";
import { onFailuresLoaded, onFailuresPart } from "./run-failures.ts";
import { countByBolt, takenOverFrom } from "./taken-over.ts";
import * as refusals from "./refusals.ts";
import { answerChunks, answerFleet } from "./serving.ts";
import type { QueryRoom, PeerBeacons, OwnFleet, QueryContinuation, QueryState, QueryContext } from "./state.ts";

const peerRequests: ReadonlySet<PeerRequest["type"]> = new Set(["envoys", "envoy", "fleet", "chunks", "runs"]);
const adminRequests: ReadonlySet<AdminRequest["type"]> = new Set([
  ...(["envoys", "envoy-counts", "envoy-show"] as const),
  ...(["runs", "run-failures", "run-show"] as const),
]);

export class Query implements Room<QueryContinuation, QueryState> {
  readonly #room: QueryRoom;
  readonly #soonest = new NextDeadline();

  constructor(state: QueryState, beacons: PeerBeacons, ownFleet: OwnFleet) {
    const replicas = [...state.replicas].map(([author, { history, proof, confirmedAt }]) => {
      return [author, { history: new FleetHistory(history), proof, confirmedAt }] as const;
    });
    this.#room = {
      beacons,
      ownFleet,
      queries: new Map(clonePlain(state.queries)),
      runQueries: new Map(clonePlain(state.runQueries)),
      failures: new Map(clonePlain(state.failures)),
      nextQuery: state.nextQuery,
      replicas: new Map(replicas),
      nextPullAt: state.nextPullAt,
      pull: clonePlain(state.pull),
      nextPull: state.nextPull,
      rejectedVersions: new Map(state.rejectedVersions),
      beforeRestore: state.beforeRestore,
      fencedBolts: new Map(state.fencedBolts),
    };
  }

  static initial(): QueryState {
    const none = {
      queries: new Map(),
      runQueries: new Map(),
      failures: new Map(),
      nextQuery: 1,
      replicas: new Map(),
      rejectedVersions: new Map(),
    };
    return { ...none, nextPullAt: null, pull: null, nextPull: 1, beforeRestore: null, fencedBolts: new Map() };
  }

  start(ctx: QueryContext): void {
    schedulePulls(this.#room, hasFleet(ctx.world), ctx);
  }

  /** Age of the rows of a bolt, ms; 0 for this bolt, null without a replica. */
  rowsAgeMs(bolt: BoltId, world: World): number | null {
    const age = rowsAge(this.#room, bolt, world);
    return age === null ? null : Math.round(toMs(age));
  }

  /** The number of envoys that other bolts took over from each of these, by new bolt; only in a turn. */
  takenOverFrom(silent: readonly BoltId[], world: World): ReadonlyMap<BoltId, ReadonlyMap<BoltId, number>> {
    const bolts = [...this.#room.replicas.keys(), ...(world.self === null ? [] : [world.self])];
    const held = bolts.map((bolt) => [bolt, null] as const);
    const fleets = heldFleets(this.#room, held, world);
    return new Map([...takenOverFrom(silent, fleets)].map(([bolt, taken]) => [bolt, countByBolt(taken)] as const));
  }

  /** The last known locations, at that bolt, of this envoy or of a hostname, key or beginning of a key. */
  lastKnownLocations(bolt: BoltId, envoy: FleetKey | string): readonly EnvoyLocation[] {
    const tree = this.replicaOf(bolt)?.tree ?? FleetTree.empty;
    const rows = typeof envoy === "string" ? findRows(tree, envoy.toLowerCase()) : [tree.get(envoy) ?? []].flat();
    return rows.map((row): EnvoyLocation => {
      const { envoy: key, fence, generation, hostname, placedBy } = row;
      const location = { envoy: key, hostname, placement: { fence, generation, owner: bolt } };
      return placedBy === "nobody"
        ? { ...location, state: "removed", placedBy: "operator" }
        : { ...location, state: "held", placedBy };
    });
  }

  /** The replica of another bolt's fleet; null without one. */
  replicaOf(author: BoltId): FleetHistory | null {
    return this.#room.replicas.get(author)?.history ?? null;
  }

  handlesAdmin(request: AdminRequest): boolean {
    return adminRequests.has(request.type);
  }

  onAdmin(call: CallId, request: AdminRequest, ctx: QueryContext): void {
    if (!hasFleet(ctx.world) && !servesAlone(ctx.world)) {
      return ctx.respond(call, { type: "refused", refusal: refusals.noFleetHere(ctx.world.phase), row: null });
    }
    if (request.type === "runs") return listRuns(this.#room, call, request, ctx);
    if (request.type === "run-failures") return showFailures(this.#room, call, ctx);
    if (request.type === "run-show") return showRun(this.#room, call, request, ctx);
    if (request.type === "envoys") return listEnvoys(this.#room, call, request, ctx);
    if (request.type === "envoy-counts") return countEnvoys(this.#room, call, request, ctx);
    if (request.type === "envoy-show") return showEnvoy(this.#room, call, request, ctx);
    throw new Bug(`unexpected request for the query room: ${request.type}`);
  }

  handlesPeer(request: PeerRequest): boolean {
    return peerRequests.has(request.type);
  }

  onPeer(call: CallId, from: PeerCaller, request: PeerRequest, _timeout: Micros, ctx: QueryContext): void {
    const isMember = from.type === "bolt" && ctx.world.roster.view().byId.get(from.bolt)?.standing.status === "member";
    if (!isMember) return ctx.respond(call, { type: "refused", refusal: refusals.notAMember, row: null });
    if (request.type === "envoys") return answerPart(this.#room, call, { type: "page", query: request.query }, ctx);
    if (request.type === "envoy") return answerPart(this.#room, call, { type: "envoy", text: request.envoy }, ctx);
    if (request.type === "runs") return answerRuns(this.#room, call, request.query, ctx);
    if (request.type === "fleet") return answerFleet(this.#room, call, request.requests, ctx);
    if (request.type === "chunks") return answerChunks(this.#room, call, request.request, ctx);
    throw new Bug(`unexpected request for the query room: ${request.type}`);
  }

  onReply(outcome: CallOutcome, continuation: QueryContinuation, ctx: QueryContext): void {
    if (continuation.type === "part") return onPart(this.#room, outcome, continuation, ctx);
    if (continuation.type === "pull") {
      onPulled(this.#room, outcome, continuation.pull, ctx);
      return reportFencedBolts(this.#room, ctx);
    }
    if (continuation.type === "failing-runs") return onFailuresPart(this.#room, outcome, continuation, ctx);
    if (continuation.type === "runs") return onRunsPart(this.#room, outcome, continuation, ctx);
    throw new Bug(`unexpected reply for ${continuation.type}`);
  }

  /** Evidence was stored, which nothing waits for. */
  onStored(): void {
    return;
  }

  onStoreFailed(): void {
    return;
  }

  onDrawn(): void {
    throw new Bug("unexpected key for the query room");
  }

  onLoaded(page: LoadPage, continuation: QueryContinuation, ctx: QueryContext): void {
    if (continuation.type === "failing-runs") return onFailuresLoaded(this.#room, page, continuation, ctx);
    const isOurs = continuation.type === "own-runs" || continuation.type === "peer-runs";
    if (!isOurs) throw new Bug(`unexpected page for ${continuation.type}`);
    onRunsLoaded(this.#room, page, continuation, ctx);
  }

  onFact(fact: Fact, ctx: QueryContext): void {
    if (fact.type === "phase") schedulePulls(this.#room, hasFleet(ctx.world), ctx);
    if (fact.type === "merged" || fact.type === "own-row") reportFencedBolts(this.#room, ctx);
    if (fact.type === "arrived" && hasHigherPlacement(this.#room, fact)) ctx.offer({ type: "served-elsewhere" });
    if (fact.type === "past-beacon") startRecovery(this.#room, fact.beacon, ctx);
  }

  onDue(ctx: QueryContext): void {
    continueAll(this.#room, ctx);
    onPullDue(this.#room, ctx);
  }

  deadline(): Deadline | undefined {
    return this.#soonest
      .consider(hasScans(this.#room) ? (0 as Micros) : null, "look through fleets")
      .consider(this.#room.nextPullAt, "bring copies of fleets up to date")
      .take();
  }

  image(): QueryState {
    const {
      queries,
      runQueries,
      failures,
      nextQuery,
      replicas,
      nextPullAt,
      pull,
      nextPull,
      rejectedVersions,
      beforeRestore,
      fencedBolts,
    } = this.#room;
    const images = [...replicas].map(([author, { history, proof, confirmedAt }]) => {
      return [author, { history: history.image(), proof, confirmedAt }] as const;
    });
    const pulls = {
      nextPullAt,
      pull: clonePlain(pull),
      nextPull,
      rejectedVersions: new Map(rejectedVersions),
      beforeRestore,
      fencedBolts: new Map(fencedBolts),
    };
    const pending = {
      queries: clonePlain(queries),
      runQueries: clonePlain(runQueries),
      failures: clonePlain(failures),
    };
    return { ...pending, nextQuery, replicas: new Map(images), ...pulls };
  }
}

/**
 * Whether another bolt has the envoy with a higher placement: it took the envoy over, and the agent came back here with
 * an older disk (PL-18).
 */
function hasHigherPlacement(
  { replicas }: QueryRoom,
  { envoy, placement }: Extract<Fact, { type: "arrived" }>,
): boolean {
  return [...replicas].some(([owner, { history }]) => {
    const row = history.tree.get(envoy);
    return row !== undefined && comparePlacements({ ...row, owner }, placement) > 0;
  });
}

/** An orphaned or leaving bolt still serves its envoys. */
function hasFleet({ phase, self }: World): boolean {
  return self !== null && (phase === "member" || phase === "leaving" || phase === "orphaned");
}

/** Between two spanners a server still has the envoys of its first one (GR-2). */
function servesAlone({ self, roster }: World): boolean {
  return self !== null && roster.view().byId.get(self)?.standing.status === "member";
}
