/**
 * Runs queries about envoys. The answer has one part for each bolt: that bolt's own reply or, failing that, a scan of
 * the replica of its fleet held here. Every part names its source. Scans share a work budget per step.
 *
 *   started --> calls to other bolts, and scans of the fleets held here, some rows a step
 *   the calls end: rows --> a part,   no answer --> a scan of the replica, or a missing part
 *   no scan left, no call open --> answered, or for a page at an offset the query of the next step
 */
import { factIndexOf } from "../../../fleet-model/fact-index.ts";
import type { FleetVersion } from "../../../fleet-model/fleet-history.ts";
import { isServedRow } from "../../../fleet-model/fleet-row.ts";
import { Bug, required } from "../../../kernel/assert.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { allEnvoys, type EnvoyFilter, type EnvoySource } from "../../../protocol/envoys.ts";
import type { PeerRequest } from "../../../protocol/peer.ts";
import { nameOf } from "../../../roster/names.ts";
import type { World } from "../../context.ts";
import { whyMissing, type MemberReply, type Question } from "../../gather.ts";
import type { FleetWorld } from "../world.ts";
import { answer, talliesOf } from "./envoy-answers.ts";
import { rowMatcher, pageOf, continueScan, type RowMatcher, scanStart } from "./envoy-scan.ts";
import { groupingByFacts, matchingFacts, RowFacts, tableOf } from "./facts.ts";
import { groupingOf, nextStep, type Counted } from "./offset-search.ts";
import { policyStatesOf } from "./policy-states.ts";
import { detailOf, presenceOf } from "./presence.ts";
import { continueTally, countsOf, startTally } from "./row-tally.ts";
import { readFailures } from "./run-failures.ts";
import { findRows } from "./replicas.ts";
import {
  queryLimits,
  type QueryCaller,
  type QueryRoom,
  type PendingQuery,
  type LocalScan,
  type Part,
  type QueryContext,
  type EnvoyRequest,
} from "./state.ts";
import { fleetsFor, sourceOf } from "./held-fleets.ts";

/** A bolt whose fleet is queried. `at` is the requested version, or null for the current one. */
export interface Target {
  readonly bolt: BoltId;
  readonly at: FleetVersion | null;
  /** Whether the bolt itself is called; otherwise the replica held here is recent enough. */
  readonly isCalled: boolean;
  /** The reason why it is not called although it should be; null otherwise. */
  readonly why: string | null;
}

/** Whether another query may start. */
export function hasCapacity({ queries }: QueryRoom): boolean {
  return queries.size < queryLimits.queries;
}

/** Starts a query and returns the rest of the budget; small ones are answered at once. */
export function startQuery(
  room: QueryRoom,
  caller: QueryCaller,
  request: EnvoyRequest,
  targets: readonly Target[],
  ctx: QueryContext,
  budget: number = queryLimits.budget,
): number {
  const number = room.nextQuery++;
  const versions = new Map(targets.map(({ bolt, at }) => [bolt, at] as const));
  const bolts = targets.flatMap(({ bolt, isCalled }) => (isCalled ? [bolt] : []));
  const fleets = fleetsFor(room, { caller, versions }, ctx.world);
  const pending: PendingQuery = { caller, request, parts: [], scans: [], versions, fleets, isAsking: bolts.length > 0 };
  const question: Question = {
    kind: "envoys",
    bolts,
    request: (bolt) => requestOf(request, versions.get(bolt) ?? null, ctx.world),
  };
  // `gather` returns false if it cannot start the calls; it has then refused the caller.
  if (pending.isAsking && !ctx.gather(caller.call, question, { type: "parts", query: number })) return budget;
  room.queries.set(number, pending);
  for (const { bolt, isCalled, why } of targets) if (!isCalled) startScan(room, pending, bolt, why, ctx.world);
  return continueQuery(room, number, pending, budget, ctx);
}

/** Continues the scans of all queries when they are due. */
export function continueAll(room: QueryRoom, ctx: QueryContext): void {
  if (room.queries.size === 0) return;
  let budget: number = queryLimits.budget;
  for (const [number, pending] of Array.from(room.queries)) {
    if (pending.scans.length > 0) budget = continueQuery(room, number, pending, budget, ctx);
    if (budget <= 0) return;
  }
}

/** Whether any scan is unfinished. */
export function hasScans({ queries }: QueryRoom): boolean {
  if (queries.size === 0) return false;
  for (const { scans } of queries.values()) if (scans.length > 0) return true;
  return false;
}

/** Takes the replies of the bolts that were called. */
export function onParts(room: QueryRoom, number: number, replies: readonly MemberReply[], ctx: QueryContext): void {
  const pending = room.queries.get(number);
  if (pending === undefined) return;
  pending.isAsking = false;
  for (const one of replies) {
    const part = livePart(one, ctx.world);
    if (part !== null) pending.parts.push(part);
    else startScan(room, pending, one.bolt, whyMissing(one), ctx.world);
  }
  continueQuery(room, number, pending, queryLimits.budget, ctx);
}

/** The part of an answer that a bolt's own reply makes; null if it did not reply with envoys. */
function livePart({ bolt, reply }: MemberReply, world: World): Part | null {
  if (reply?.type !== "envoys" && reply?.type !== "envoy") return null;
  const name = nameOf(world, bolt);
  const source: EnvoySource = { bolt, name, source: "live", ageMs: 0, version: reply.version, why: null };
  if (reply.type === "envoy") return { source, page: noPage, found: reply.found.filter(({ row }) => isServedRow(row)) };
  const { rows, more, agents, seen, moves, takenOut } = reply;
  return { source, page: { rows: rows.filter(isServedRow), more, agents, seen, moves, takenOut }, found: [] };
}

const noPage = { rows: [], more: false };

function requestOf(request: EnvoyRequest, at: FleetVersion | null, { policy, rollout }: FleetWorld): PeerRequest {
  if (request.type === "envoy") return { type: "envoy", envoy: request.text };
  if (request.type !== "page") throw new Bug("rows are counted where they are held");
  const query = { ...request.query, at };
  const isByPolicy = query.filter.policyState !== null && policy !== null && rollout === null;
  return { type: "envoys", query: isByPolicy ? { ...query, policyDigest: policy.digest } : query };
}

function startScan(room: QueryRoom, pending: PendingQuery, bolt: BoltId, why: string | null, world: FleetWorld): void {
  const source = sourceOf(room, pending, bolt, why, world);
  if (source.source === "missing") pending.parts.push({ source, page: noPage, found: [] });
  else pending.scans.push({ source, progress: scanStart, tally: startTally() });
}

/** Scans within the budget, answers the query when it is complete, and returns the rest of the budget. */
function continueQuery(
  room: QueryRoom,
  number: number,
  pending: PendingQuery,
  budget: number,
  ctx: QueryContext,
): number {
  let left = budget;
  while (left > 0) {
    const [scan] = pending.scans;
    if (scan === undefined) break;
    left -= scanFleet(room, pending, scan, left, ctx.world);
  }
  if (pending.scans.length > 0 || pending.isAsking) return left;
  room.queries.delete(number);
  // A query for failing resources only counts the failing envoys here, and then goes on to read their runs.
  if (pending.caller.type === "failures") {
    const counts = pending.parts.map(
      (part) => [part.source.bolt, countsOf(talliesOf([part]), allEnvoys).status] as const,
    );
    readFailures(room, pending.caller.call, new Map(counts), ctx);
    return left;
  }
  if (pending.request.type === "offset") return followStep(room, pending, pending.request, left, ctx);
  const again = targetsToAsk(pending, ctx.world);
  if (again !== null) return startQuery(room, pending.caller, pending.request, again, ctx, left);
  answer(pending, room, ctx);
  return left;
}

/**
 * A copy cannot show that an envoy is unknown, for it may be older than the envoy. So when no part has it, the bolts
 * whose copies were read are asked themselves. So is the bolt in whose copy it was found, unless copies will do. Null
 * if there is no need.
 */
function targetsToAsk({ caller, request, parts }: PendingQuery, { self, links }: World): Target[] | null {
  if (request.type !== "envoy") return null;
  const owners = parts.filter(({ found }) => found.length > 0);
  const wanted = owners.length === 0 ? parts : caller.type === "admin" && caller.asksOwner ? owners : [];
  if (!wanted.some(({ source }) => source.source === "cache" && source.why === null)) return null;
  return parts.map((part) => {
    const { bolt, why, source } = part.source;
    if (source === "cache" && !wanted.includes(part)) return { bolt, at: null, isCalled: false, why };
    const isCalled = bolt !== self && why === null && links.has(bolt);
    return { bolt, at: null, isCalled, why: isCalled || bolt === self ? null : (why ?? "unreachable") };
  });
}

/** Takes the next step towards the page that begins at an offset, with the rest of the budget. */
function followStep(
  room: QueryRoom,
  pending: PendingQuery,
  request: Extract<EnvoyRequest, { type: "offset" }>,
  budget: number,
  ctx: QueryContext,
): number {
  const { world } = ctx;
  const fleets = pending.parts.flatMap(({ source: { bolt }, counted }): Counted[] => {
    const tree = pending.fleets.get(bolt)?.tree;
    if (tree === undefined || counted === undefined) return [];
    return [{ tree, counts: counted.counts, matches: matcherOf(room, request.query.filter, bolt, world).matches }];
  });
  const targets = [...pending.versions].map(([bolt, at]) => ({ bolt, at, isCalled: false, why: null }));
  return startQuery(room, pending.caller, nextStep(request, fleets), targets, ctx, budget);
}

/**
 * Continues the first scan of a query, and returns how much of the budget it used. Depending on the request, a scan
 * looks up one envoy, counts rows, or collects a page. A finished scan is replaced by its part of the answer.
 */
function scanFleet(room: QueryRoom, pending: PendingQuery, scan: LocalScan, budget: number, world: FleetWorld): number {
  const { source } = scan;
  const { bolt } = source;
  const { tree } = required(pending.fleets.get(bolt), "a scan has no fleet");
  if (pending.request.type === "envoy") {
    const rows = findRows(tree, pending.request.text).filter(isServedRow);
    pending.scans.shift();
    pending.parts.push({
      source,
      page: noPage,
      found: rows.map((row) => ({ row, ...detailOf(room, bolt, row, world) })),
    });
    return 1 + tree.size / 4;
  }
  if (pending.request.type !== "page") {
    const { filter, ...grouping } = groupingOf(pending.request);
    const isByFacts = pending.request.type === "counts" && pending.request.by !== undefined;
    const facts = isByFacts ? rowFactsOf(room, source.bolt, world) : undefined;
    const groups = facts === undefined ? grouping : groupingByFacts(grouping, facts, scan.tally.commons);
    const cost = continueTally(scan.tally, tree, matcherOf(room, filter, bolt, world, facts), groups, budget);
    if (scan.tally.chunk === tree.chunks.length) {
      pending.scans.shift();
      const { counts, commons } = scan.tally;
      pending.parts.push({ source, page: noPage, found: [], counted: { counts, commons } });
    }
    return 1 + cost;
  }
  const { query } = pending.request;
  const { progress, cost } = continueScan(
    scan.progress,
    tree,
    query,
    matcherOf(room, query.filter, bolt, world),
    budget,
  );
  scan.progress = progress;
  if (!progress.isDone) return cost;
  pending.scans.shift();
  const page = pageOf(progress, query);
  const isForPeer = pending.caller.type === "peer" && (pending.versions.get(source.bolt) ?? null) === null;
  pending.parts.push({
    source,
    page: isForPeer ? { ...page, ...presenceOf(room, source.bolt, page.rows, world) } : page,
    found: [],
  });
  return 1 + cost;
}

function matcherOf(
  room: QueryRoom,
  filter: EnvoyFilter,
  bolt: BoltId,
  world: FleetWorld,
  facts: RowFacts | undefined = filter.facts === undefined ? undefined : rowFactsOf(room, bolt, world),
): RowMatcher {
  const plain = rowMatcher(filter, bolt, world.roster.routing(), policyStatesOf(room, world));
  return facts === undefined ? plain : matchingFacts(plain, filter.facts, facts);
}

function rowFactsOf(room: QueryRoom, bolt: BoltId, world: World): RowFacts {
  return new RowFacts(factIndexOf(tableOf(room, bolt, world)));
}
