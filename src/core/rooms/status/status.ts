/**
 * The status room: read-only reports about the bolt, its spanner, routes and evidence, and the fan-outs of
 * `--all-views` and `--verify`. Only this room reads the reports of the others.
 */
import { Bug, assertNever } from "../../kernel/assert.ts";
import { clonePlain } from "../../kernel/collections.ts";
import type { Deadline, Micros } from "../../kernel/time.ts";
import type { BoltId } from "../../kernel/id.ts";
import type { Outcome } from "../../kernel/refusal.ts";
import { done } from "../../kernel/refusal.ts";
import type { AdminAnswer, AdminRequest } from "../../protocol/admin.ts";
import type { LoadPage } from "../../protocol/durable.ts";
import type { PeerRequest } from "../../protocol/peer.ts";
import type { BoltReport, Phase, ServedPolicy, StatusReport } from "../../protocol/status.ts";
import { findBolt, ownName } from "../../roster/names.ts";
import { isStandalone } from "../../roster/view.ts";
import type { CallId, CallOutcome, RoomContext, World } from "../context.ts";
import { countOpenInvites } from "../membership/invite.ts";
import type { Neighbors } from "../membership/state.ts";
import type { PeerCaller, Room } from "../room.ts";
import type { FanOutContinuation, FanOutState } from "./all-views.ts";
import { FanOut, peerViewOf } from "./all-views.ts";
import { pinReports, routeReport, undoneReports } from "./reports.ts";
import { duplicateLimits } from "../../protocol/duplicates.ts";

export type StatusContinuation = FanOutContinuation | { readonly type: "evidence"; readonly call: CallId };

export interface StatusState {
  readonly fanOut: FanOutState;
}

/** The part of gossip that this room reads. */
export interface GossipReports extends Neighbors {
  reports(world: World): readonly Omit<BoltReport, "rowsAgeMs">[];
  isolated(world: World): boolean;
  multicastWorks(world: World): boolean | null;
  foreign(world: World): StatusReport["foreign"];
}

/** The part of the query room that this room reads. */
export interface ReplicaAges {
  /** Age of the rows of a bolt; null without any. */
  rowsAgeMs(bolt: BoltId, world: World): number | null;
}

const requests: ReadonlySet<AdminRequest["type"]> = new Set([
  "status",
  "all-views",
  "verify",
  "config-status",
  "bolt-show",
  "route-explain",
  "pins",
  "evidence",
]);

/** Phases in which a server takes part in gossip. */
const gossipPhases: ReadonlySet<Phase> = new Set(["member", "leaving", "orphaned"]);

export class Status implements Room<StatusContinuation, StatusState> {
  readonly #fanOut: FanOut;
  readonly #view: () => StatusReport;

  constructor(state: StatusState, view: () => StatusReport) {
    this.#fanOut = new FanOut(state.fanOut);
    this.#view = view;
  }

  static initial(): StatusState {
    return { fanOut: FanOut.initial() };
  }

  /** The status report, which all other reports are derived from. */
  status(
    world: World,
    phase: { readonly phase: Phase; readonly why: string },
    gossip: GossipReports,
    replicas: ReplicaAges,
  ): StatusReport {
    const view = world.roster.view();
    const isSpanner = world.config.mode === "spanner";
    const genesis = isStandalone(view) ? null : view.genesis;
    const duplicates = world.duplicates().slice(0, duplicateLimits.named);
    const isInGossip = isSpanner && gossipPhases.has(phase.phase);
    return {
      mode: world.config.mode,
      phase: isSpanner ? phase.phase : "standalone",
      phaseWhy: isSpanner ? phase.why : "This server shares its fleet with nobody.",
      self: world.self,
      // A member keeps the name of its admission, and a successor that of its predecessor.
      name: ownName(world),
      spannerId: world.config.spannerId,
      genesis,
      digest: genesis === null ? null : world.roster.digest().slice(0, 32),
      rows: world.roster.size(),
      isolated: isInGossip && gossip.isolated(world),
      multicastWorks: isInGossip ? gossip.multicastWorks(world) : null,
      bolts: gossip.reports(world).map((report) => ({ ...report, rowsAgeMs: replicas.rowsAgeMs(report.id, world) })),
      contested: world.roster.routing().contests(),
      alarms: view.alarms,
      undone: undoneReports(world),
      policy: servedPolicy(world.policy),
      licence: licenseSummary(world),
      openInvites: countOpenInvites(world, gossip),
      storeFailed: world.storeFailed,
      foreign: gossip.foreign(world),
      ...(duplicates.length === 0 ? {} : { duplicates }),
    };
  }

  handlesAdmin(request: AdminRequest): boolean {
    return requests.has(request.type);
  }

  onAdmin(call: CallId, request: AdminRequest, ctx: RoomContext<StatusContinuation>): void {
    switch (request.type) {
      case "status":
        return ctx.respond(call, { type: "status", status: this.#view() });
      case "bolt-show":
        return ctx.respond(call, answerOf(this.#bolt(request.bolt, ctx.world)));
      case "route-explain":
        return ctx.respond(call, answerOf(routeReport(ctx.world, request.hostname)));
      case "pins":
        return ctx.respond(call, { type: "pins", pins: pinReports(ctx.world) });
      case "evidence":
        return this.#evidence(call, request, ctx);
      case "all-views":
      case "verify":
      case "config-status":
        return this.#fanOut.ask(call, request.type, this.#view(), ctx);
      default:
        throw new Bug(`unexpected request for the status room: ${request.type}`);
    }
  }

  handlesPeer(request: PeerRequest): boolean {
    return request.type === "peer-view";
  }

  onPeer(
    call: CallId,
    from: PeerCaller,
    _request: PeerRequest,
    _timeout: Micros,
    ctx: RoomContext<StatusContinuation>,
  ): void {
    if (from.type === "bolt" && isMember(ctx.world, from.bolt)) {
      return ctx.respond(call, { type: "peer-view", view: peerViewOf(this.#view()) });
    }
    const refusal = { code: "NOT_A_MEMBER", message: "Only members of this spanner are told how it looks from here." };
    ctx.respond(call, { type: "refused", refusal, row: null });
  }

  onReply(outcome: CallOutcome, continuation: StatusContinuation, ctx: RoomContext<StatusContinuation>): void {
    if (continuation.type === "evidence") throw new Bug("unexpected reply for evidence");
    this.#fanOut.onReply(outcome, continuation, ctx);
  }

  onLoaded(page: LoadPage, continuation: StatusContinuation, ctx: RoomContext<StatusContinuation>): void {
    switch (continuation.type) {
      case "evidence":
        return ctx.respond(continuation.call, {
          type: "evidence",
          evidence: page.type === "evidence" ? page.evidence : [],
        });
      case "view":
      case "rows":
        throw new Bug("unexpected page for a fan-out");
      default:
        return assertNever(continuation);
    }
  }

  onStored(): void {
    throw new Bug("unexpected write for the status room");
  }

  onStoreFailed(): void {
    throw new Bug("unexpected write for the status room");
  }

  onDrawn(): void {
    throw new Bug("unexpected key for the status room");
  }

  onFact(): void {
    return;
  }

  onDue(): void {
    return;
  }

  deadline(): Deadline | undefined {
    return undefined;
  }

  image(): StatusState {
    return clonePlain({ fanOut: this.#fanOut.image() });
  }

  #bolt(text: string, world: World): Outcome<AdminAnswer> {
    const found = findBolt(world.roster.view(), text);
    return found.ok ? done({ type: "bolt", status: this.#view(), bolt: found.value.id }) : found;
  }

  #evidence(
    call: CallId,
    request: Extract<AdminRequest, { type: "evidence" }>,
    ctx: RoomContext<StatusContinuation>,
  ): void {
    const about = request.bolt === null ? done(null) : findBolt(ctx.world.roster.view(), request.bolt);
    if (!about.ok) return ctx.respond(call, { type: "refused", refusal: about.refusal, row: null });
    const query = { type: "evidence", about: about.value?.id ?? null, limit: request.limit } as const;
    ctx.load(query, { type: "evidence", call });
  }
}

function servedPolicy(policy: World["policy"]): ServedPolicy | null {
  return policy === null ? null : { version: policy.version, row: policy.row, tree: policy.digest };
}

function licenseSummary({ license }: World): StatusReport["licence"] {
  const { nodes, expiresMs, counted, stage, why, blockedAtMs } = license.report();
  return { nodes, expiresMs, counted, stage, why, blockedAtMs };
}

function answerOf(outcome: Outcome<AdminAnswer>): AdminAnswer {
  return outcome.ok ? outcome.value : { type: "refused", refusal: outcome.refusal, row: null };
}

function isMember(world: World, bolt: BoltId): boolean {
  return world.roster.view().byId.get(bolt)?.standing.status === "member";
}
