/**
 * The query room answers operators about the envoys and runs of all bolts, and peers about this bolt's. For that it
 * keeps a replica of every other bolt's fleet. Rules: test/rules/FLEET.md.
 */
import { clonePlain, memoized } from "../../../kernel/collections.ts";
import { NextDeadline, toMs, type Deadline, type Micros } from "../../../kernel/time.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { comparePlacements } from "../../../fleet-model/placement.ts";
import { FleetHistory } from "../../../fleet-model/fleet-history.ts";
import type { Software } from "../../../fleet-model/agent.ts";
import type { FleetKey } from "../../../fleet-model/fleet-row.ts";
import { FleetTree } from "../../../fleet-model/fleet-tree.ts";
import type { EnvoyLocation } from "../../../protocol/peer.ts";
import type { Room, Handlers, RequestHandlers } from "../../room.ts";
import type { World } from "../../context.ts";
import { findRows, reportFencedBolts, showMissedProof, startRecovery, rowsAge } from "./replicas.ts";
import { continueAll, hasScans, onParts } from "./pending-queries.ts";
import { answerPart, showFailures } from "./requests.ts";
import { onPulled, onPullDue, schedulePulls } from "./pulling.ts";
import { answerRuns, listRuns, showRun, loadRuns, ownReply, withHostnames } from "./runs.ts";
import { continueFailureScans, hasFailureScans, onReasons, scanFailures } from "./own-failures.ts";
import { answerFailures, listFailing, takeFailures } from "./run-failures.ts";
import { answerTrend, askTrend } from "./run-trend.ts";
import type { RunsView } from "../../../protocol/runs.ts";
import * as refusals from "./refusals.ts";
import { answerChunks, answerFleet } from "./serving.ts";
import type {
  AgentTables,
  QueryRoom,
  PeerBeacons,
  OwnFleet,
  QueryState,
  QueryContext,
  QueryContinuations,
} from "./state.ts";
import { lastFleetsOf, onReplicasWritten, restoreReplicas } from "./stored-replicas.ts";
import type { SavedFleetCopy } from "../../../protocol/fleet.ts";
import { answerTables, onTablesPulled } from "./agent-tables.ts";
import {
  onRefreshed,
  readAfterRefresh,
  refreshAfterMoves,
  refreshAfterOrder,
  watch,
  watchedMax,
} from "./refreshing.ts";
import { savedTables, storeTables } from "./stored-agent-tables.ts";
import { continuePreparing, MachineCounter, refuseWhilePreparing, startPreparing } from "./policy-states.ts";
import type { BoltReport, StatusReport } from "../../../protocol/status.ts";
import { answerFromCopy, askCopy, onCopiedName, onKeeperReply, readCopy } from "./copied-runs.ts";
import { lastFleetOf } from "./unserved/inherited.ts";
import {
  followGoneBolts,
  hurryPull,
  inheritedReply,
  onCopiedFleet,
  onInheritedPage,
  searchDueAt,
} from "./unserved/inheriting.ts";
import { detailOf } from "./presence.ts";
import { forgottenAt } from "./unserved/expiry.ts";
import { type ListedCounts, movingCounts, correctedCounts } from "./machines/counts.ts";
import { listingOf } from "./machines/listing.ts";
import type { LeftBehind, MachinesView } from "../../../protocol/machines.ts";
import type { VersionReport } from "../../../protocol/policy.ts";
import { LeftBehindFinder } from "./left-behind.ts";
import type { FleetEvent } from "../events.ts";
import type { FleetWorld } from "../world.ts";
import { machinesView } from "./machines/machines-view.ts";
import { copyOfQueries } from "./held-fleets.ts";
import type { AwaitedBy, SelfCheck } from "../../self-check.ts";
import { checkQuery } from "./self-check.ts";

export class Query implements Room<QueryContinuations, QueryState> {
  readonly #room: QueryRoom;
  readonly #soonest = new NextDeadline();
  readonly #counter = new MachineCounter();
  readonly #finder = new LeftBehindFinder();

  constructor(
    state: QueryState,
    beacons: PeerBeacons,
    ownFleet: OwnFleet,
    ownRuns: RunsView,
    failedGroups: QueryRoom["failedGroups"],
  ) {
    const replicas = [...state.replicas].map(([author, { history, proof, confirmedAt }]) => {
      return [author, { history: new FleetHistory(history), proof, confirmedAt }] as const;
    });
    this.#room = {
      beacons,
      ownFleet,
      queries: copyOfQueries(state.queries, (rows) => FleetTree.of(rows)),
      nextQuery: state.nextQuery,
      ownRuns,
      failedGroups,
      failureScans: new Map(clonePlain(state.failureScans)),
      preparing: state.preparing,
      neededCatalogs: clonePlain(state.neededCatalogs),
      ...copyOfTables(state.agentTables),
      refreshing: clonePlain(state.refreshing),
      replicas: new Map(replicas),
      nextPullAt: state.nextPullAt,
      pull: clonePlain(state.pull),
      nextPull: state.nextPull,
      rejectedVersions: new Map(state.rejectedVersions),
      beforeRestore: state.beforeRestore,
      lastFleets: clonePlain(state.lastFleets),
      fencedBolts: new Map(state.fencedBolts),
    };
  }

  static initial(saved: readonly SavedFleetCopy[] = [], settings: ReadonlyMap<string, string> = new Map()): QueryState {
    const none = {
      queries: new Map(),
      nextQuery: 1,
      failureScans: new Map(),
      preparing: null,
      neededCatalogs: { seen: new Set<number>(), queued: [] },
      agentTables: {
        ...savedTables(settings),
        tablePull: null,
        tableRounds: new Map(),
        storedTables: { at: null, serials: 0 },
      },
      refreshing: {
        watched: new Map(),
        hasOpenOrder: false,
        isOwed: false,
        awaited: new Set<BoltId>(),
        waiting: [],
        next: [],
      },
      replicas: new Map(),
      rejectedVersions: new Map(),
      lastFleets: lastFleetsOf(saved, settings),
    };
    return { ...none, nextPullAt: null, pull: null, nextPull: 1, beforeRestore: null, fencedBolts: new Map() };
  }

  /** Age of the rows of a bolt, ms; 0 for this bolt, null without a replica. */
  rowsAgeMs(bolt: BoltId, world: World): number | null {
    const age = rowsAge(this.#room, bolt, world);
    return age === null ? null : Math.round(toMs(age));
  }

  /** Gives a bolt that was not heard since this start the counts of its last known fleet, marked as stale. */
  withLastKnown<Report extends Omit<BoltReport, "rowsAgeMs">>(report: Report, world: World): Report {
    const last = report.ageMs === null ? this.#room.replicas.get(report.id)?.proof.message : undefined;
    if (last === undefined) return report;
    const marks = ["stale", ...report.marks.filter((mark) => mark !== "never heard" && mark !== "stale")];
    return { ...report, marks, counters: last.counters, ageMs: this.rowsAgeMs(report.id, world) };
  }

  /** Gives a bolt the counts of the beacon that a refresh has fetched, while that is its newest. */
  withRefreshed<Report extends Pick<BoltReport, "id" | "counters">>(report: Report): Report {
    const proof = this.#room.replicas.get(report.id)?.proof.message;
    const heard = this.#room.beacons.newestOf(report.id)?.message;
    const isNewer = proof !== undefined && proof.incarnation === heard?.incarnation && proof.number > heard.number;
    return isNewer ? { ...report, counters: proof.counters } : report;
  }

  /** What a status says about the machines of all bolts, beyond the counts in their heartbeats. */
  counts(world: FleetWorld): ListedCounts & Pick<StatusReport, "machines"> {
    const listing = listingOf(this.#room, world);
    const machines = this.#counter.count(listing, this.#room, world);
    return {
      ...(machines && { machines }),
      ...movingCounts(listing, this.#room, world),
      ...(hasFleet(world) && correctedCounts(listing, world)),
    };
  }

  forgottenAt(bolt: BoltId): number {
    return forgottenAt(this.#room, bolt);
  }

  /** Where the replica of that bolt's fleet has this envoy, or those with this hostname, key or key prefix. */
  lastKnownLocations(bolt: BoltId, envoy: FleetKey | string): readonly EnvoyLocation[] {
    const tree = this.reportedBy(bolt) ?? FleetTree.empty;
    const rows = typeof envoy === "string" ? findRows(tree, envoy.toLowerCase()) : [tree.get(envoy) ?? []].flat();
    return rows.map((row): EnvoyLocation => {
      const { envoy: key, fence, generation, hostname, placedBy } = row;
      const location = { envoy: key, hostname, placement: { fence, generation, owner: bolt } };
      return placedBy === "nobody"
        ? { ...location, state: "removed", placedBy: "operator" }
        : { ...location, state: "held", placedBy };
    });
  }

  /** The machines with this hostname, key or beginning of a key in the fleets held here, each with its agent if known. */
  find(text: string, world: FleetWorld): readonly (FleetKey & { readonly agent: Software | undefined })[] {
    return world.machines.fleets().flatMap(({ bolt, tree }) =>
      findRows(tree ?? FleetTree.empty, text.toLowerCase()).map((row) => ({
        envoy: row.envoy,
        hostname: row.hostname,
        agent: detailOf(this.#room, bolt, row, world).agent,
      })),
    );
  }

  /** The replica of another bolt's fleet with the rows that are inherited of it; null without either. */
  reportedBy(bolt: BoltId): FleetTree | null {
    return lastFleetOf(this.#room, bolt)?.tree ?? null;
  }

  leftBehind(versions: readonly VersionReport[], world: FleetWorld): LeftBehind {
    return this.#finder.find(this.#room, versions, world);
  }

  machines(world: FleetWorld, isInStep: () => boolean): MachinesView {
    return machinesView(this.#room, world, isInStep);
  }

  /** The replica of another bolt's fleet; null without one. */
  replicaOf(author: BoltId): FleetHistory | null {
    return this.#room.replicas.get(author)?.history ?? null;
  }

  handlers(ctx: QueryContext): Handlers<QueryContinuations, FleetEvent> {
    const room = this.#room;
    const { world } = ctx;
    const followGone = (): void => followGoneBolts(room, ctx);
    const followRoster = (): void => {
      reportFencedBolts(room, ctx);
      followGone();
    };
    const seekGone = (): void => {
      followGone();
      hurryPull(room, world);
    };
    return {
      start: () => {
        restoreReplicas(room, world);
        startPreparing(room, world);
        schedulePulls(room, hasFleet(world), ctx);
        followGone();
      },
      stop: () => storeTables(room, true, ctx),
      stored: { replicas: () => onReplicasWritten(room, ctx) },
      notStored: { replicas: () => onReplicasWritten(room, ctx) },
      due: () => {
        refuseWhilePreparing(room, ctx);
        continuePreparing(room, world);
        continueAll(room, ctx);
        continueFailureScans(room, ctx);
        onPullDue(room, ctx);
        followGone();
      },
      ...this.#requestHandlers(ctx),
      replied: {
        tables: (_, outcome) => onTablesPulled(room, outcome, ctx),
        refresh: ({ bolt, step }, outcome) => onRefreshed(room, bolt, step, outcome, ctx),
        "copied-runs": ({ call, bolt }, outcome) => onKeeperReply(call, bolt, outcome, ctx),
        pull: ({ pull }, outcome) => {
          onPulled(room, outcome, pull, ctx);
          followRoster();
        },
        inherited: (request, outcome) => onInheritedPage(room, request, outcome, ctx),
      },
      loaded: {
        "copied-fleet": ({ bolt }, page) => onCopiedFleet(room, bolt, page, ctx),
        "copied-name": (asked, page) => onCopiedName(asked, page, ctx),
        "copied-runs": (asked, page) =>
          answerFromCopy(asked, page.type === "runs" ? withHostnames(room, page, asked.query) : null, ctx),
        "own-runs": ({ call, query }, page) => ctx.addReply(call, ownReply(room, page, query)),
        "peer-runs": ({ call, query }, page) => ctx.respond(call, ownReply(room, page, query)),
        reasons: ({ call }, page) => onReasons(room, call, page, ctx),
      },
      followUp: {
        runs: ({ query }, call, { bolt, reply }) => reply === null && askCopy(call, query, bolt, ctx),
        failures: (pending, call, reply) => takeFailures(room, call, pending, reply, ctx),
      },
      gathered: {
        parts: ({ query }, _, replies) => onParts(room, query, replies, ctx),
        runs: (pending, call, replies) => answerRuns(room, call, pending, replies, ctx),
        failures: (pending, call, replies) => answerFailures(room, call, pending, replies, ctx),
        trend: (pending, call, replies) => answerTrend(call, pending, replies, ctx),
      },
      events: {
        ordered: ({ bolts }) => {
          watch(room, bolts, world);
          room.refreshing.hasOpenOrder = true;
        },
        "fleets-changed": ({ bolts }) => refreshAfterMoves(room, bolts, ctx),
        journaled: () => refreshAfterOrder(room, ctx),
        appended: ({ call, kind, outcome }) => {
          if (kind === "policy" && call !== null && outcome.ok && world.links.size <= watchedMax)
            watch(room, [...world.links].sort(), world);
        },
        policy: () => startPreparing(room, world),
        phase: () => {
          schedulePulls(room, hasFleet(world), ctx);
          followGone();
        },
        merged: followRoster,
        "own-row": followRoster,
        linked: ({ bolt }) => {
          showMissedProof(room, bolt, ctx);
          seekGone();
        },
        "dead-bolts": seekGone,
        "primary-away": followGone,
        arrived: (event) => {
          if (hasHigherPlacement(room, event)) ctx.emit({ type: "served-elsewhere" });
        },
        "past-beacon": ({ beacon }) => startRecovery(room, beacon, ctx),
      },
    };
  }

  #requestHandlers(ctx: QueryContext): RequestHandlers {
    const room = this.#room;
    const { world } = ctx;
    return {
      adminRefusal: () => (hasFleet(world) || servesAlone(world) ? null : refusals.noFleetHere(world.phase)),
      admin: {
        runs: (request, call) => listRuns(room, call, request, ctx),
        "run-failures": (_, call) => showFailures(room, call, ctx),
        "run-failing": (request, call) => listFailing(room, call, request, ctx),
        "run-trend": ({ span }, call) => askTrend(room, call, span, ctx),
        "run-show": (request, call) => showRun(room, call, request, ctx),
        envoys: (request, call) => readAfterRefresh(room, { call, request }, ctx),
        "envoy-counts": (request, call) => readAfterRefresh(room, { call, request }, ctx),
        "envoy-show": (request, call) => readAfterRefresh(room, { call, request }, ctx),
      },
      member: {
        envoys: ({ query }, call) => answerPart(room, call, { type: "page", query }, ctx),
        envoy: ({ envoy }, call) => answerPart(room, call, { type: "envoy", text: envoy }, ctx),
        runs: ({ query }, call) =>
          query.copyOf === undefined
            ? loadRuns(room, query, { type: "peer-runs", call }, ctx)
            : readCopy({ call, bolt: query.copyOf, query, isForPeer: true }, ctx),
        failures: ({ query }, call) => scanFailures(room, call, { query, isForPeer: true }, ctx),
        "run-hours": ({ from }, call) => ctx.respond(call, { type: "run-hours", ...room.ownRuns.hoursFrom(from) }),
        inherited: (request, call) => ctx.respond(call, inheritedReply(room, request, world)),
        fleet: ({ requests }, call) => answerFleet(room, call, requests, ctx),
        "agent-tables": ({ requests }, call) => answerTables(room, call, requests, ctx),
        chunks: ({ request }, call) => answerChunks(room, call, request, ctx),
      },
    };
  }

  deadline(): Deadline | undefined {
    return this.#soonest
      .consider(hasScans(this.#room) ? (0 as Micros) : null, "look through fleets")
      .consider(this.#room.preparing === null ? null : (0 as Micros), "work out policy states")
      .consider(hasFailureScans(this.#room) ? (0 as Micros) : null, "look through failures")
      .consider(this.#room.nextPullAt, "bring copies of fleets up to date")
      .consider(searchDueAt(this.#room), "ask for the envoys of a bolt that is gone")
      .take();
  }

  selfCheck(awaited: AwaitedBy<QueryContinuations>): SelfCheck<QueryState> {
    return checkQuery(this.#room, awaited);
  }

  image(): QueryState {
    const { queries, nextQuery, replicas, nextPullAt, pull, nextPull, rejectedVersions, beforeRestore, fencedBolts } =
      this.#room;
    const images = [...replicas].map(([author, { history, proof, confirmedAt }]) => {
      return [author, { history: history.image(), proof, confirmedAt }] as const;
    });
    const pulls = {
      preparing: this.#room.preparing,
      neededCatalogs: clonePlain(this.#room.neededCatalogs),
      agentTables: copyOfTables(this.#room),
      refreshing: clonePlain(this.#room.refreshing),
      nextPullAt,
      pull: clonePlain(pull),
      nextPull,
      rejectedVersions: new Map(rejectedVersions),
      beforeRestore,
      fencedBolts: new Map(fencedBolts),
      lastFleets: clonePlain(this.#room.lastFleets),
      failureScans: clonePlain(this.#room.failureScans),
    };
    return {
      queries: copyOfQueries(
        queries,
        memoized((tree: FleetTree) => [...tree.rows()]),
      ),
      nextQuery,
      replicas: new Map(images),
      ...pulls,
    };
  }
}

/**
 * Whether another bolt has the envoy with a higher placement. Then that bolt took it over, and the agent came back here
 * because its own disk was restored (PL-18).
 */
function hasHigherPlacement(
  { replicas }: QueryRoom,
  { envoy, placement }: Extract<FleetEvent, { type: "arrived" }>,
): boolean {
  return [...replicas].some(([owner, { history }]) => {
    const row = history.tree.get(envoy);
    return row !== undefined && comparePlacements({ ...row, owner }, placement) > 0;
  });
}

/** Tables are immutable, so only the maps are copied. */
function copyOfTables({ tables, tablePull, tableRounds, storedTables, storedFacts }: AgentTables): AgentTables {
  return {
    tables: new Map(tables),
    tablePull,
    tableRounds: new Map(tableRounds),
    storedTables,
    storedFacts: new Map(storedFacts),
  };
}

/** An orphaned or leaving bolt still serves its envoys. */
function hasFleet({ phase, self }: World): boolean {
  return self !== null && (phase === "member" || phase === "leaving" || phase === "orphaned");
}

/**
 * Whether the roster still lists this server as a member, whatever its phase. A server that is on its way from a
 * spanner of its own into another one keeps serving its envoys meanwhile (GR-2).
 */
function servesAlone({ self, roster }: World): boolean {
  return self !== null && roster.view().byId.get(self)?.standing.status === "member";
}
