/**
 * Validates the requests of operators and peers about envoys, chooses which bolts to call and which replicas to read,
 * and starts the queries.
 */
import type { BoltId } from "../../../kernel/id.ts";
import { ofMs, type Micros } from "../../../kernel/time.ts";
import { parsePattern } from "../../../pattern/glob.ts";
import { findBolt } from "../../../roster/names.ts";
import { hasDeparted, isReplacedBy } from "../../../roster/view.ts";
import { parseFactFilter } from "../../../fleet-model/fact-filter.ts";
import type { FleetVersion } from "../../../fleet-model/fleet-history.ts";
import { done, refused, type Outcome } from "../../../kernel/refusal.ts";
import type { AdminRequest } from "../../../protocol/admin.ts";
import {
  allEnvoys,
  envoyPageMax,
  type ReadPreference,
  type EnvoyQuery,
  type EnvoysRequest,
} from "../../../protocol/envoys.ts";
import type { CallId, World } from "../../context.ts";
import { whyGone } from "../../spanner/gone-bolts.ts";
import { isAwayAndVacant } from "../../who-counts.ts";
import type { FleetWorld } from "../world.ts";
import { rowsAge } from "./replicas.ts";
import { hasCapacity, startQuery, type Target } from "./pending-queries.ts";
import { boltPrefix, decodeEnvoyCursor, parseVector, skippedReason } from "./cursors.ts";
import { pageAt } from "./offset-search.ts";
import * as refusals from "./refusals.ts";
import type { QueryCaller, QueryRoom, QueryContext, EnvoyRequest, WaitingRead } from "./state.ts";
import { formerSources } from "./unserved/unserved.ts";

type ListRequest = Extract<AdminRequest, { type: "envoys" }>;
type CountsRequest = Extract<AdminRequest, { type: "envoy-counts" }>;
type ShowRequest = Extract<AdminRequest, { type: "envoy-show" }>;

export function readEnvoys(room: QueryRoom, { call, request }: WaitingRead, ctx: QueryContext): void {
  if (request.type === "envoys") listEnvoys(room, call, request, ctx);
  else if (request.type === "envoy-counts") countEnvoys(room, call, request, ctx);
  else showEnvoy(room, call, request, ctx);
}

/** Whether a question is answered from the current replicas, without calling their bolts. */
export function readsReplicas(request: EnvoysRequest, world: World): boolean {
  if (request.type === "envoy-counts") return request.at === null;
  const { readPreference } = request;
  if (request.type === "envoy-show") return !isFanOut(readPreference, world) && !asksOwner(readPreference);
  return request.at === null && (needsCopies(request) || !isFanOut(readPreference, world));
}

/** An offset is looked up in the rows held here, and facts are in the agent tables held here. */
function needsCopies({ offset, filter }: ListRequest): boolean {
  return offset !== null || filter.facts !== undefined;
}

function asksOwner({ source, maxAgeMs }: ReadPreference): boolean {
  return source === null && maxAgeMs === null;
}

/** Starts the query for a page of envoys. */
function listEnvoys(room: QueryRoom, call: CallId, request: ListRequest, ctx: QueryContext): void {
  const { world } = ctx;
  const { filter, sort, descending, offset } = request;
  if (offset !== null && (request.cursor !== null || request.readPreference.source === "fanout"))
    return ctx.refuse(call, refusals.offsetInvalid(offset, request.cursor !== null));
  if (filter.facts !== undefined && request.readPreference.source === "fanout")
    return ctx.refuse(call, refusals.factsAreCopied);
  const isOfCopies = needsCopies(request);
  const readPreference = isOfCopies
    ? ({ ...request.readPreference, source: "local" } as const)
    : request.readPreference;
  const cursor = request.cursor === null ? null : decodeEnvoyCursor(request.cursor);
  const isOtherOrder = cursor !== null && (cursor.sort !== sort || cursor.descending !== descending);
  if (request.cursor !== null && (cursor === null || isOtherOrder))
    return ctx.refuse(call, refusals.cursorInvalid(request.cursor));
  const choice = choiceOf(room, request, world);
  if (!choice.ok) return ctx.refuse(call, choice.refusal);
  const { only, versions } = choice.value;
  const limit = Math.min(Math.max(1, request.limit), envoyPageMax);
  const query: EnvoyQuery = { filter, sort, descending, after: cursor?.position ?? null, limit, at: null };
  const silent = new Set(cursor?.silent);
  const targets = targetsOf(room, readPreference, { only, versions, silent, unserved: request.unserved }, world);
  const caller = {
    ...callerOf(call, readPreference, versions !== null, world),
    ...(request.omitsDisplaced && { omitsDisplaced: request.omitsDisplaced }),
    ...(request.omitsFacts && { omitsFacts: request.omitsFacts }),
  };
  if (!isOfCopies) return ask(room, caller, { type: "page", query }, targets, ctx);
  ask(room, caller, pageAt(query, offset ?? 0), targets.map(withoutCall), ctx);
}

/** Counts envoys of the fleets held here, of any age. */
function countEnvoys(room: QueryRoom, call: CallId, request: CountsRequest, ctx: QueryContext): void {
  const { bolt, filter, at, unserved, by } = request;
  if (by !== undefined && at !== null) return ctx.refuse(call, refusals.factsHaveNoPast);
  const choice = choiceOf(room, { bolt, filter, at }, ctx.world);
  if (!choice.ok) return ctx.refuse(call, choice.refusal);
  const { only, versions } = choice.value;
  const targets = targetsOf(room, heldRows, { only, versions, silent: new Set(), unserved }, ctx.world);
  const caller = callerOf(call, heldRows, versions !== null, ctx.world);
  ask(room, caller, { type: "counts", filter, ...(by && { by }) }, targets.map(withoutCall), ctx);
}

/** Starts the query for failing resources. It first counts the failing envoys; run-failures.ts does the rest. */
export function showFailures(room: QueryRoom, call: CallId, ctx: QueryContext): void {
  const targets = targetsOf(room, heldRows, { only: null, versions: null, silent: new Set() }, ctx.world);
  ask(room, { type: "failures", call }, { type: "counts", filter: allEnvoys }, targets.map(withoutCall), ctx);
}

const heldRows: ReadPreference = { source: "local", maxAgeMs: null, fresh: false };

function withoutCall(target: Target): Target {
  return { ...target, isCalled: false };
}

/** The bolt and the versions that a request names. */
function choiceOf(
  { preparing }: QueryRoom,
  { bolt, filter, at }: Pick<ListRequest, "bolt" | "filter" | "at">,
  { roster }: World,
): Outcome<Pick<Choice, "only" | "versions">> {
  if (preparing !== null && filter.policyState !== null) return refused(refusals.policyNotWorkedOut);
  const pattern = filter.hostname === null ? null : parsePattern(filter.hostname);
  if (pattern?.ok === false) return pattern;
  const conditions = filter.facts === undefined ? null : parseFactFilter(filter.facts);
  if (conditions?.ok === false) return conditions;
  if (conditions !== null && at !== null) return refused(refusals.factsHaveNoPast);
  const only = bolt === null ? null : findBolt(roster.view(), bolt);
  if (only?.ok === false) return only;
  const vector = at === null ? null : parseVector(at, roster.view());
  if (vector?.ok === false) return vector;
  return done({ only: only?.value.id ?? null, versions: vector?.value ?? null });
}

function showEnvoy(room: QueryRoom, call: CallId, { envoy, readPreference }: ShowRequest, ctx: QueryContext): void {
  const targets = targetsOf(room, readPreference, { only: null, versions: null, silent: new Set() }, ctx.world);
  ask(
    room,
    callerOf(call, readPreference, false, ctx.world),
    { type: "envoy", text: envoy.toLowerCase() },
    targets,
    ctx,
  );
}

/** Answers a peer's request for a page of this bolt's own fleet, or for one envoy. */
export function answerPart(room: QueryRoom, call: CallId, envoyRequest: EnvoyRequest, ctx: QueryContext): void {
  const { self } = ctx.world;
  if (self === null || !hasCapacity(room)) return ctx.refuse(call, refusals.busy);
  const at = envoyRequest.type === "page" ? envoyRequest.query.at : null;
  const request = envoyRequest.type === "page" ? pageForPeer(room, envoyRequest.query, ctx.world) : envoyRequest;
  startQuery(room, { type: "peer", call }, request, [{ bolt: self, at, isCalled: false, why: null }], ctx);
}

/** The caller's policy decides who is pending. A bolt that cannot judge by it sends the rows of every policy state. */
function pageForPeer({ preparing }: QueryRoom, query: EnvoyQuery, { policy, rollout }: FleetWorld): EnvoyRequest {
  const canJudge = preparing === null && rollout === null && policy !== null && policy.digest === query.policyDigest;
  return { type: "page", query: canJudge ? query : { ...query, filter: { ...query.filter, policyState: null } } };
}

function ask(
  room: QueryRoom,
  caller: QueryCaller,
  envoyRequest: EnvoyRequest,
  targets: readonly Target[],
  ctx: QueryContext,
): void {
  if (!hasCapacity(room)) return ctx.refuse(caller.call, refusals.busy);
  startQuery(room, caller, envoyRequest, targets, ctx);
}

function callerOf(call: CallId, readPreference: ReadPreference, isAtVersions: boolean, world: World): QueryCaller {
  const maxAge = readPreference.maxAgeMs === null ? null : ofMs(readPreference.maxAgeMs);
  return {
    type: "admin",
    call,
    maxAge,
    fresh: readPreference.fresh,
    isFanOut: isFanOut(readPreference, world),
    asksOwner: asksOwner(readPreference),
    isAtVersions,
  };
}

function isFanOut({ source }: ReadPreference, { config }: World): boolean {
  return (source ?? config.fallbackAdmin) === "fanout";
}

interface Choice {
  readonly only: BoltId | null;
  readonly versions: ReadonlyMap<BoltId, FleetVersion> | null;
  readonly silent: ReadonlySet<string>;
  readonly unserved?: boolean | undefined;
}

/**
 * Decides for each chosen bolt whether it is called, or its fleet is read here. This bolt is never called, nor is a
 * former member, a vacant one that is away, or one that did not answer for the previous page (`silent`).
 */
function targetsOf(
  room: QueryRoom,
  readPreference: ReadPreference,
  { only, versions, silent, unserved }: Choice,
  world: FleetWorld,
): Target[] {
  const view = world.roster.view();
  const all =
    versions === null ? [...view.members.map(({ id }) => id), ...formerSources(room, world)] : [...versions.keys()];
  const named = only === null ? all : all.filter((bolt) => bolt === only || isReplacedBy(view, bolt, only));
  const chosen = unserved === undefined ? named : named.filter((bolt) => (whyGone(bolt, world) !== null) === unserved);
  const fansOut = isFanOut(readPreference, world);
  return chosen.map((bolt) => {
    const why = bolt !== world.self && silent.has(boltPrefix(bolt)) ? skippedReason : null;
    const isHere = bolt === world.self || why !== null || hasDeparted(view, bolt) || isAwayAndVacant(bolt, world);
    const at = versions?.get(bolt) ?? null;
    // The replica may not have reached the version yet, or have skipped it.
    const isLacking = at !== null && room.replicas.get(bolt)?.history.has(at) !== true;
    const isCalled = !isHere && (fansOut || isLacking || !isRecentEnough(room, bolt, readPreference, world));
    return { bolt, at, isCalled, why };
  });
}

/** Whether the replica of a bolt's fleet is recent enough, so that the bolt need not be called. */
function isRecentEnough(room: QueryRoom, bolt: BoltId, { maxAgeMs, fresh }: ReadPreference, world: World): boolean {
  const age: Micros | null = rowsAge(room, bolt, world);
  // A replica loaded from disk may be of any age until a beacon confirms it, so a linked bolt is asked instead.
  if (age === null || (room.lastFleets.unconfirmed.has(bolt) && world.links.has(bolt))) return false;
  return !(maxAgeMs !== null && age > ofMs(maxAgeMs)) && !(fresh && age > room.beacons.staleAfterOf(bolt, world));
}
