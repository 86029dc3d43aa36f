/**
 * Answers for this bolt which of its envoys fail, on what, and since when. The series are in memory; only the reasons
 * of the rows that are shown come from the disk.
 *
 *   asked --> the failing envoys are counted, some a step (QU-4) --> the runs of the rows are loaded --> replied
 */
import { failedIn } from "../../../fleet-model/run-series.ts";
import { required } from "../../../kernel/assert.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import type { LoadPage } from "../../../protocol/durable.ts";
import type { PeerReply } from "../../../protocol/peer.ts";
import { limitOf } from "../../../protocol/tiny-limits.ts";
import type { CallId } from "../../context.ts";
import { countFailing, fittingRows, keepFirst, noFailures } from "./failure-tally.ts";
import * as refusals from "./refusals.ts";
import { queryLimits, type QueryContext, type QueryRoom, type FailureScan } from "./state.ts";
import { listingOf } from "./machines/listing.ts";

/** The envoys and resources that one step looks at. */
const budget = 20_000;

/** `isForPeer`: the call is a peer's, and else an operator's question that waits for this bolt's own reply. */
export function scanFailures(
  room: QueryRoom,
  call: CallId,
  { query, isForPeer }: Pick<FailureScan, "query" | "isForPeer">,
  ctx: QueryContext,
): void {
  if (isForPeer && room.failureScans.size >= queryLimits.queries) return ctx.refuse(call, refusals.busy);
  const gone = adoptedElsewhere(room, ctx);
  const all = room.ownRuns.candidates();
  const envoys = gone.size === 0 ? all : all.filter((envoy) => !gone.has(envoy));
  const failing = room.ownRuns.failingCount() - [...gone].filter((key) => room.ownRuns.failingOf(key)).length;
  const scan = { isForPeer, query, envoys, failing, tally: noFailures(), rows: [], loads: 0 };
  room.failureScans.set(call, scan);
  continueScan(room, call, scan, ctx);
}

/** A bolt that was declared dead, or restored, may not have heard yet that others serve its envoys. */
function adoptedElsewhere(room: QueryRoom, { world }: QueryContext): ReadonlySet<EnvoyId> {
  room.ownFleet.upToDate(world);
  const own = world.self === null ? undefined : listingOf(room, world).bolts.get(world.self);
  const changes = own?.tree.changesSince(own.reported) ?? [];
  return new Set(changes.flatMap(({ before, after }) => (after === null && before !== null ? before.envoy : [])));
}

export function hasFailureScans({ failureScans }: QueryRoom): boolean {
  return failureScans.size > 0 && [...failureScans.values()].some(({ envoys }) => envoys !== null);
}

/** Goes on with the oldest scan. */
export function continueFailureScans(room: QueryRoom, ctx: QueryContext): void {
  for (const [call, scan] of room.failureScans) if (scan.envoys !== null) return continueScan(room, call, scan, ctx);
}

function continueScan(room: QueryRoom, call: CallId, scan: FailureScan, ctx: QueryContext): void {
  for (let left = limitOf(ctx.world.config, "envoy-page", budget); left > 0; left--) {
    const envoy = scan.envoys?.pop();
    if (envoy === undefined) return loadReasons(room, call, scan, ctx);
    const failing = room.ownRuns.failingOf(envoy);
    if (failing !== null) left -= countFailing(scan.tally, scan.query, failing);
  }
}

function loadReasons(room: QueryRoom, call: CallId, scan: FailureScan, ctx: QueryContext): void {
  scan.envoys = null;
  scan.rows = keepFirst(scan.tally, scan.query);
  const runs = new Map(scan.rows.map(({ envoy, number }) => [envoy, number]));
  scan.loads = runs.size;
  if (runs.size === 0) return reply(room, call, scan, ctx);
  const any = { status: null, sinceMs: null, beforeMs: null, after: null };
  for (const [envoy, number] of runs)
    ctx.load({ type: "runs", ...any, envoy, number, outcomes: true, limit: 1 }, { type: "reasons", call });
}

/** The reason of a run that has expired stays empty. */
export function onReasons(room: QueryRoom, call: CallId, page: LoadPage, ctx: QueryContext): void {
  const scan = required(room.failureScans.get(call), "a run was loaded for no scan");
  for (const { envoy, run } of page.type === "runs" ? page.runs : []) {
    const reasons = failedIn(run);
    scan.rows = scan.rows.map((row) =>
      row.envoy === envoy ? { ...row, detail: reasons.get(row.resource) ?? "" } : row,
    );
  }
  if (--scan.loads === 0) reply(room, call, scan, ctx);
}

function reply(room: QueryRoom, call: CallId, scan: FailureScan, ctx: QueryContext): void {
  room.failureScans.delete(call);
  const { seen, matching, more, isCut } = scan.tally;
  const rows = fittingRows(scan.rows);
  // An envoy may have recovered while the others were counted.
  const failing = Math.max(seen, Math.min(scan.failing, room.ownRuns.failingCount()));
  const isRead = seen === failing && !isCut;
  const part: PeerReply = {
    type: "failures",
    rows,
    more: more || rows.length < scan.rows.length,
    failing,
    matching,
    isRead,
  };
  if (scan.isForPeer) ctx.respond(call, part);
  else ctx.addReply(call, part);
}
