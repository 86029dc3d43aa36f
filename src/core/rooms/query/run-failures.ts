/**
 * Finds which resources currently fail, and on how many envoys. Each bolt stores its own runs, so each is asked
 * which of its envoys fail, and for its newest failed runs, a page at a time. A run counts only if its envoy's row
 * shows it as the latest. For this bolt, and for one whose runs come from a copy, the rows are those held here.
 *
 *   from each bolt: the rows of failed envoys --> pages of failed runs --> the same for degraded ones
 *   a page came --> the next one, while envoys are missing --> all bolts are done: answered
 */
import { isServedRow, type FleetKey, type FleetRow } from "../../fleet-model/fleet-row.ts";
import type { FleetTree } from "../../fleet-model/fleet-tree.ts";
import { compareRunPositions, type RunPosition } from "../../fleet-model/run.ts";
import { compareText, sorted } from "../../kernel/collections.ts";
import type { BoltId } from "../../kernel/id.ts";
import { runPageMax } from "../../protocol/durable.ts";
import { allEnvoys, envoyPageMax } from "../../protocol/envoys.ts";
import type { PeerRequest } from "../../protocol/peer.ts";
import type { FailingResource, PeerRun, RunQuery } from "../../protocol/runs.ts";
import type { CallId } from "../context.ts";
import type { MemberReply } from "../gather.ts";
import { askCopy } from "./copied-runs.ts";
import { sourcesOf } from "./envoy-answers.ts";
import { compareByPlacement, type SourcedRow } from "./merging.ts";
import { heldFleets } from "./replicas.ts";
import { hasAllRuns, loadRuns, runPartOf, positionOf } from "./runs.ts";
import type { FailingAt, FailingStatus, PendingFailures, QueryContext, QueryRoom } from "./state.ts";

type Fleets = ReadonlyMap<BoltId, FleetTree>;

const failureLimits = {
  /** The most pages of one status that one bolt is asked for. */
  pages: 4,
  /** The most resources that are counted, and the most that are reported. */
  resources: 5_000,
  reported: 100,
} as const;

/** Asks all bolts for their failing envoys. `counts` has their numbers by the rows held here. */
export function readFailures(
  room: QueryRoom,
  call: CallId,
  counts: ReadonlyMap<BoltId, FailingAt["counts"]>,
  ctx: QueryContext,
): void {
  const bolts = ctx.world.roster.view().members.map(({ id }): [BoltId, FailingAt] => {
    const { failed = 0, degraded = 0 } = counts.get(id) ?? {};
    return [id, { status: "failed", page: 0, rows: null, counts: { failed, degraded } }];
  });
  const pending: PendingFailures = { type: "failures", bolts: new Map(bolts), found: new Set(), resources: new Map() };
  const isStarted = ctx.gather(call, { kind: "failures", request: rowsRequest("failed") }, pending);
  if (isStarted) loadRuns(room, queryOf("failed", null), { type: "own-runs", call }, ctx);
}

function rowsRequest(status: FailingStatus): PeerRequest {
  const order = { sort: "last-run", descending: true, after: null } as const;
  return { type: "envoys", query: { filter: { ...allEnvoys, status }, ...order, limit: envoyPageMax, at: null } };
}

function queryOf(status: FailingStatus, after: RunPosition | null): RunQuery {
  return { envoy: null, number: null, sinceMs: null, beforeMs: null, status, after, outcomes: true, limit: runPageMax };
}

/**
 * Takes one bolt's rows, or counts the failures in a page of its runs, and asks for what comes next. If the bolt gave
 * no reply, starts over with the copy at its standby. Returns true if another reply is to come.
 */
export function takeFailures(
  room: QueryRoom,
  call: CallId,
  pending: PendingFailures,
  { bolt, reply }: MemberReply,
  ctx: QueryContext,
): boolean {
  const at = pending.bolts.get(bolt);
  if (at === undefined) return false;
  if (reply === null) {
    beginStatus(at, "failed");
    return askCopy(call, queryOf("failed", null), bolt, ctx);
  }
  const fleets = heldFleets(
    room,
    [...pending.bolts.keys()].map((one) => [one, null] as const),
    ctx.world,
  );
  if (reply.type === "envoys") {
    const rows = reply.rows.filter((row) => highestRow(row, { row, bolt }, fleets) === row);
    at.rows = new Map(rows.map((row) => [row.envoy, row]));
    at.counts[at.status] = reply.more ? Math.max(rows.length, at.counts[at.status]) : rows.length;
    ctx.askAgain(call, bolt, { type: "runs", query: queryOf(at.status, null) });
    return true;
  }
  if (reply.type !== "runs") return false;
  for (const one of reply.runs) {
    const row = pending.found.has(one.envoy) ? undefined : rowOf(one, at, fleets);
    if (row?.lastRun === one.run.number && row.lastRunMs === one.run.startedMs) countFailures(pending, one, row);
  }
  const last = reply.runs.at(-1);
  const lacksSome =
    at.rows === null
      ? pending.found.size < failingIn(pending)
      : [...at.rows.keys()].some((envoy) => !pending.found.has(envoy));
  const after =
    reply.more && lacksSome && ++at.page < failureLimits.pages && last !== undefined ? positionOf(last) : null;
  if (after === null && at.status === "degraded") return false;
  if (after === null) beginStatus(at, "degraded");
  const query = queryOf(at.status, after);
  if (reply.copyUpToMs !== undefined) return askCopy(call, query, bolt, ctx);
  if (bolt === ctx.world.self) loadRuns(room, query, { type: "own-runs", call }, ctx);
  else ctx.askAgain(call, bolt, after === null ? rowsRequest(at.status) : { type: "runs", query });
  return true;
}

function beginStatus(at: FailingAt, status: FailingStatus): void {
  at.status = status;
  at.page = 0;
  at.rows = null;
}

function failingIn({ bolts }: PendingFailures): number {
  return [...bolts.values()].reduce((sum, { counts }) => sum + counts.failed + counts.degraded, 0);
}

/** The row that says which run of an envoy is its newest: its bolt's own, or else one that is held here. */
function rowOf({ envoy, hostname }: PeerRun, { rows }: FailingAt, fleets: Fleets): FleetRow | undefined {
  if (rows !== null) return rows.get(envoy);
  return hostname === null ? undefined : highestRow({ hostname, envoy }, null, fleets);
}

/** The envoy's row with the highest placement. The fleet of a bolt that it has left may still have another. */
function highestRow(key: FleetKey, known: SourcedRow | null, fleets: Fleets): FleetRow | undefined {
  let best = known;
  for (const [bolt, tree] of fleets) {
    const row = tree.get(key);
    if (row !== undefined && (best === null || compareByPlacement({ row, bolt }, best) > 0)) best = { row, bolt };
  }
  return best !== null && isServedRow(best.row) ? best.row : undefined;
}

/** Counts the envoy at each resource that failed in its newest run. */
function countFailures({ found, resources }: PendingFailures, { run }: PeerRun, { envoy, hostname }: FleetRow): void {
  found.add(envoy);
  const { startedMs, number } = run;
  // Maps each failed resource to its error text. The key null stands for an error of the run as a whole.
  const failed = new Map<string | null, string>(run.error === null ? [] : [[null, run.error]]);
  for (const { id, result, detail } of run.outcomes) if (result === "failed") failed.set(id, detail);
  for (const [id, detail] of failed) {
    const name = id === null ? "" : `:${id}`;
    const before = resources.get(name);
    if (before === undefined && resources.size === failureLimits.resources) continue;
    const newest = { startedMs, envoy, number };
    const isNewer = before === undefined || compareRunPositions(newest, before.newest) < 0;
    const shown = { resource: id, example: { envoy, hostname, number }, detail, newest };
    const sinceMs = Math.min(before?.sinceMs ?? startedMs, startedMs);
    resources.set(name, { ...(isNewer ? shown : before), envoys: (before?.envoys ?? 0) + 1, sinceMs });
  }
}

export function answerFailures(
  call: CallId,
  pending: PendingFailures,
  replies: readonly MemberReply[],
  ctx: QueryContext,
): void {
  const { found, resources } = pending;
  const failing = Math.max(failingIn(pending), found.size);
  const parts = replies.map((one) => runPartOf(one, ctx.world));
  const all = sorted(
    resources.values(),
    (a, b) => b.envoys - a.envoys || compareText(a.resource ?? "", b.resource ?? ""),
  );
  const failures = all.slice(0, failureLimits.reported).map(reportOf);
  const more = found.size < failing || failures.length < resources.size;
  const sources = sourcesOf(parts, ctx.world);
  const complete = hasAllRuns(sources, ctx.world);
  ctx.respond(call, { type: "run-failures", failures, failing, more, complete, bolts: sources });
}

function reportOf({ resource, envoys, example, detail, sinceMs }: FailingResource): FailingResource {
  return { resource, envoys, example, detail, sinceMs };
}
