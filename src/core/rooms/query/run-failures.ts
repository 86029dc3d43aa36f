/**
 * Finds which resources currently fail, and on how many envoys. Each bolt stores its own runs, so each is asked
 * for its newest failed ones, a page at a time. A run counts only if the fleet rows held here show it as its envoy's
 * latest.
 *
 *   failing envoys counted in the rows --> from each bolt pages of failed runs, then of degraded ones
 *   a page came --> the next one, while envoys are missing --> all bolts are done: answered
 */
import type { FleetRow } from "../../fleet-model/fleet-row.ts";
import type { FleetTree } from "../../fleet-model/fleet-tree.ts";
import { compareRunPositions, type RunPosition } from "../../fleet-model/run.ts";
import { compareText, sorted } from "../../kernel/collections.ts";
import { runPageMax } from "../../protocol/durable.ts";
import type { FailingResource, PeerRun, RunQuery } from "../../protocol/runs.ts";
import type { CallId } from "../context.ts";
import type { MemberReply } from "../gather.ts";
import { askCopy } from "./copied-runs.ts";
import { sourcesOf } from "./envoy-answers.ts";
import { heldFleets } from "./replicas.ts";
import { hasAllRuns, loadRuns, runPartOf, positionOf } from "./runs.ts";
import type { FailingRunsPage, PendingFailures, QueryContext, QueryRoom } from "./state.ts";

const failureLimits = {
  /** The most pages of one status that one bolt is asked for. */
  pages: 4,
  /** The most resources that are counted, and the most that are reported. */
  resources: 5_000,
  reported: 100,
} as const;

/** Asks all bolts for failed runs. `failing` is the number of failing envoys according to the rows held here. */
export function readFailures(room: QueryRoom, call: CallId, failing: number, ctx: QueryContext): void {
  const bolts = ctx.world.roster.view().members.map(({ id }) => id);
  const pending: PendingFailures = {
    type: "failures",
    failing,
    bolts,
    pages: new Map(),
    found: new Set(),
    resources: new Map(),
  };
  const query = queryOf(firstPage, null);
  const isStarted = ctx.gather(call, { kind: "failures", request: { type: "runs", query } }, pending);
  if (isStarted) loadRuns(room, query, { type: "own-runs", call }, ctx);
}

const firstPage: FailingRunsPage = { status: "failed", page: 0 };

function queryOf({ status }: FailingRunsPage, after: RunPosition | null): RunQuery {
  return { envoy: null, number: null, sinceMs: null, beforeMs: null, status, after, outcomes: true, limit: runPageMax };
}

/**
 * Counts the failures in one bolt's page of runs, and asks for its next page: more of the same status, or after the
 * failed runs the degraded ones. If the bolt gave no reply, starts over with the copy at its standby. Returns true if
 * another reply is to come.
 */
export function takeFailures(
  room: QueryRoom,
  call: CallId,
  pending: PendingFailures,
  { bolt, reply }: MemberReply,
  ctx: QueryContext,
): boolean {
  if (reply === null) {
    pending.pages.delete(bolt);
    return askCopy(call, queryOf(firstPage, null), bolt, ctx);
  }
  if (reply.type !== "runs") return false;
  const { runs, more } = reply;
  const asked = pending.pages.get(bolt) ?? firstPage;
  // The bolt that stores a run usually still serves its envoy, so its fleet is searched first.
  const fleets = heldFleets(
    room,
    [bolt, ...pending.bolts].map((one) => [one, null] as const),
    ctx.world,
  );
  for (const one of runs) {
    const row = pending.found.has(one.envoy) ? null : rowOf(one, fleets.values());
    if (row?.lastRun === one.run.number && row.lastRunMs === one.run.startedMs) countFailures(pending, one, row);
  }
  const last = runs.at(-1);
  const isNextAsked = more && asked.page + 1 < failureLimits.pages && pending.found.size < pending.failing;
  const after = isNextAsked && last !== undefined ? positionOf(last) : null;
  if (after === null && asked.status === "degraded") return false;
  const next: FailingRunsPage = after === null ? { status: "degraded", page: 0 } : { ...asked, page: asked.page + 1 };
  pending.pages.set(bolt, next);
  const query = queryOf(next, after);
  if (reply.copyUpToMs !== undefined) return askCopy(call, query, bolt, ctx);
  if (bolt === ctx.world.self) loadRuns(room, query, { type: "own-runs", call }, ctx);
  else ctx.askAgain(call, bolt, { type: "runs", query });
  return true;
}

/** The row of the envoy of a run in the first fleet that has one. */
function rowOf({ envoy, hostname }: PeerRun, fleets: Iterable<FleetTree>): FleetRow | null {
  if (hostname === null) return null;
  for (const tree of fleets) {
    const row = tree.get({ hostname, envoy });
    if (row !== undefined) return row;
  }
  return null;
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
  { failing, found, resources }: PendingFailures,
  replies: readonly MemberReply[],
  ctx: QueryContext,
): void {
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
