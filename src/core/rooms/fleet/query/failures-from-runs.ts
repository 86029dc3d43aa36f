/**
 * Works out the failures of a silent bolt from its newest runs, in the copy at its standby.
 *
 *   pages of the newest runs that failed --> the same for degraded ones --> earlier runs
 *
 * Only a few pages are read of each kind, so in a large fleet a series is known from its last runs alone.
 */
import { isServedRow, type SourcedRow } from "../../../fleet-model/fleet-row.ts";
import type { RunPosition } from "../../../fleet-model/run.ts";
import { failedIn, failuresOf, isTraced, tracedBack, type RunFailures } from "../../../fleet-model/run-series.ts";
import { append } from "../../../kernel/collections.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { runPageMax } from "../../../protocol/durable.ts";
import type { PeerReply } from "../../../protocol/peer.ts";
import type { FailurePart, FailureQuery, PeerRun, RunQuery } from "../../../protocol/runs.ts";
import type { CallId } from "../../context.ts";
import { askCopy } from "./copied-runs.ts";
import { countFailing, keepFirst, noFailures } from "./failure-tally.ts";
import { positionOf } from "./runs.ts";
import type { QueryContext, QueryRoom, RunReading } from "./state.ts";
import { invariant } from "../../../kernel/assert.ts";
import { listingOf } from "./machines/listing.ts";

type Status = NonNullable<RunReading["status"]>;

/** The most pages of one status that one bolt is asked for. */
const pagesMax = 4;

export function newReading(call: CallId, bolt: BoltId): RunReading {
  return { call, bolt, status: "failed", page: 0, isCut: false, newest: new Map(), earlier: new Map() };
}

/** Returns false if no copy can be reached. */
export function askForCopiedRuns(reading: RunReading, after: RunPosition | null, ctx: QueryContext): boolean {
  const query = queryOf(reading.status, after);
  return askCopy(reading.call, reading.status === null ? query : { ...query, newestOnly: true }, reading.bolt, ctx);
}

function queryOf(status: Status | null, after: RunPosition | null): RunQuery {
  return { envoy: null, number: null, sinceMs: null, beforeMs: null, status, after, outcomes: true, limit: runPageMax };
}

/**
 * Takes a page of runs, and asks for what comes next. Returns true exactly if it has asked, so that the query
 * waits for another reply. `reading.status` only moves forward, after at most `pagesMax` pages of runs each:
 *
 *   status       fills       pages left unread       then
 *   "failed"     `newest`    set `isCut`             "degraded"
 *   "degraded"   `newest`    set `isCut`             null, if a series in `newest` is not traced to its beginning
 *   null         `earlier`   only shorten a series   the end
 */
export function takeRuns(room: QueryRoom, reading: RunReading, reply: PeerReply, ctx: QueryContext): boolean {
  const { newest } = reading;
  if (reply.type !== "runs") {
    reading.isCut = true;
    return false;
  }
  room.ownFleet.upToDate(ctx.world);
  const { ranking } = listingOf(room, ctx.world);
  for (const { envoy, hostname, run } of reply.runs) {
    // This is 0 for an envoy that is not in `newest`, so `earlier` gets runs of failing envoys only.
    const highest = newest.get(envoy)?.run.number ?? 0;
    if (reading.status === null) {
      if (run.number < highest) append(reading.earlier, envoy, failuresOf(run));
    } else if (hostname !== null && run.number >= highest && isNewest(reading, run.number, ranking.rowOf(envoy)))
      newest.set(envoy, { envoy, hostname, run });
  }
  const last = reply.runs.at(-1);
  const hasMore = reply.more && lacksSome(reading);
  // Null ends this status: nothing is lacking or left, `pagesMax` is reached, or an empty page gives no cursor.
  const after = hasMore && ++reading.page < pagesMax && last !== undefined ? positionOf(last) : null;
  if (after === null) {
    if (reading.status === null) return false;
    reading.isCut ||= hasMore;
    reading.status = reading.status === "failed" ? "degraded" : null;
    reading.page = 0;
    if (reading.status === null && !lacksSome(reading)) return false;
  }
  invariant((after === null) === (reading.page === 0), "the cursor of a reading disagrees with its page number");
  const isAsked = askForCopiedRuns(reading, after, ctx);
  reading.isCut ||= !isAsked;
  return isAsked;
}

/** Whether further runs of the kind that is being read may add to the answer. */
function lacksSome(reading: RunReading): boolean {
  const { status, newest } = reading;
  return status !== null || [...newest.values()].some((one) => !isTraced(failuresIn(reading, one)));
}

function failuresIn({ earlier }: RunReading, { envoy, run }: Pick<PeerRun, "envoy" | "run">): RunFailures {
  const before = (earlier.get(envoy) ?? []).toSorted((a, b) => b.number - a.number);
  return before.reduce(tracedBack, failuresOf(run));
}

/** A copy may be newer than the rows held here, so these only rule out runs that were followed by another. */
function isNewest({ bolt }: RunReading, number: number, best: SourcedRow | undefined): boolean {
  return best === undefined || (best.bolt === bolt && isServedRow(best.row) && best.row.lastRun <= number);
}

/** What the bolt would have replied. `held` is the number of its failing envoys by the rows held here. */
export function partOf(reading: RunReading, query: FailureQuery, held: number): FailurePart {
  const { newest, isCut } = reading;
  const tally = noFailures();
  for (const { envoy, hostname, run } of newest.values())
    countFailing(tally, query, { envoy, hostname, failures: failuresIn(reading, { envoy, run }) });
  const rows = keepFirst(tally, query).map((row) => {
    const run = newest.get(row.envoy)?.run;
    return { ...row, detail: (run && failedIn(run).get(row.resource)) ?? "" };
  });
  const failing = Math.max(newest.size, isCut ? held : 0);
  return { rows, more: tally.more, failing, matching: tally.matching, isRead: !isCut && failing === newest.size };
}
