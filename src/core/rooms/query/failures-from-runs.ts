/**
 * Works out the failures of a bolt that cannot tell them itself, from its newest runs: those in the copy at its standby
 * if it is silent, or its own if it is of a release that keeps no series. A series is then known from its newest run
 * alone.
 *
 *   a copy:         pages of the newest runs that failed --> the same for degraded ones
 *   an older bolt:  its rows of failed envoys --> pages of failed runs, while envoys are missing --> the same again
 */
import { isServedRow, type FleetKey, type FleetRow } from "../../fleet-model/fleet-row.ts";
import type { FleetTree } from "../../fleet-model/fleet-tree.ts";
import type { RunPosition } from "../../fleet-model/run.ts";
import { failedIn, failuresOf } from "../../fleet-model/run-series.ts";
import type { BoltId, EnvoyId } from "../../kernel/id.ts";
import { runPageMax } from "../../protocol/durable.ts";
import { allEnvoys, envoyPageMax } from "../../protocol/envoys.ts";
import type { PeerReply } from "../../protocol/peer.ts";
import type { FailurePart, FailureQuery, PeerRun, RunQuery } from "../../protocol/runs.ts";
import type { CallId } from "../context.ts";
import { askCopy } from "./copied-runs.ts";
import { countFailing, keepFirst, noFailures } from "./failure-tally.ts";
import { compareByPlacement, type SourcedRow } from "./merging.ts";
import { heldFleets } from "./replicas.ts";
import { positionOf } from "./runs.ts";
import type { QueryContext, QueryRoom } from "./state.ts";

type Status = "failed" | "degraded";

/** The most pages of one status that one bolt is asked for. */
const pagesMax = 4;

/** How far the runs of one bolt have been read. */
export interface RunReading {
  readonly call: CallId;
  readonly bolt: BoltId;
  status: Status;
  page: number;
  /** The bolt's own rows of the envoys with that status; null for a copy. */
  rows: ReadonlyMap<EnvoyId, FleetRow> | null;
  /** The number of such rows of both statuses. */
  listed: number;
  /** Whether rows or pages were left unread. */
  isCut: boolean;
  readonly newest: Map<EnvoyId, FleetKey & Pick<PeerRun, "run">>;
}

export function newReading(call: CallId, bolt: BoltId): RunReading {
  return { call, bolt, status: "failed", page: 0, rows: null, listed: 0, isCut: false, newest: new Map() };
}

export function askForRows({ call, bolt, status }: RunReading, ctx: QueryContext): void {
  const order = { sort: "last-run", descending: true, after: null } as const;
  const query = { filter: { ...allEnvoys, status }, ...order, limit: envoyPageMax, at: null };
  ctx.askAgain(call, bolt, { type: "envoys", query });
}

/** Returns false if no copy can be reached. */
export function askForCopiedRuns(reading: RunReading, after: RunPosition | null, ctx: QueryContext): boolean {
  return askCopy(reading.call, { ...queryOf(reading.status, after), newestOnly: true }, reading.bolt, ctx);
}

function queryOf(status: Status, after: RunPosition | null): RunQuery {
  return { envoy: null, number: null, sinceMs: null, beforeMs: null, status, after, outcomes: true, limit: runPageMax };
}

/** Takes rows or a page of runs, and asks for what comes next. Returns true if another reply is to come. */
export function takeRuns(room: QueryRoom, reading: RunReading, reply: PeerReply, ctx: QueryContext): boolean {
  const { call, bolt, newest } = reading;
  const members = ctx.world.roster.view().members.map(({ id }) => [id, null] as const);
  const fleets = heldFleets(room, members, ctx.world);
  if (reply.type === "envoys") {
    const rows = reply.rows.filter((row) => isServedRow(row) && highestRow(row, { row, bolt }, fleets)?.row === row);
    reading.rows = new Map(rows.map((row) => [row.envoy, row]));
    reading.listed += rows.length;
    reading.isCut ||= reply.more;
    ctx.askAgain(call, bolt, { type: "runs", query: queryOf(reading.status, null) });
    return true;
  }
  if (reply.type !== "runs") return false;
  for (const { envoy, hostname, run } of reply.runs) {
    if (hostname === null || run.number < (newest.get(envoy)?.run.number ?? 0)) continue;
    if (isNewest(reading, { envoy, hostname }, run.number, fleets)) newest.set(envoy, { envoy, hostname, run });
  }
  const last = reply.runs.at(-1);
  const lacksSome = reply.more && (reading.rows === null || [...reading.rows.keys()].some((key) => !newest.has(key)));
  const after = lacksSome && ++reading.page < pagesMax && last !== undefined ? positionOf(last) : null;
  if (after === null) {
    reading.isCut ||= lacksSome;
    if (reading.status === "degraded") return false;
    reading.status = "degraded";
    reading.page = 0;
  }
  if (reading.rows === null) {
    const isAsked = askForCopiedRuns(reading, after, ctx);
    reading.isCut ||= !isAsked;
    return isAsked;
  }
  if (after === null) askForRows(reading, ctx);
  else ctx.askAgain(call, bolt, { type: "runs", query: queryOf(reading.status, after) });
  return true;
}

/** A copy may be newer than the rows held here, so these only rule out runs that were followed by another. */
function isNewest({ bolt, rows }: RunReading, key: FleetKey, number: number, fleets: Fleets): boolean {
  if (rows !== null) return rows.get(key.envoy)?.lastRun === number;
  const best = highestRow(key, null, fleets);
  return best === null || (best.bolt === bolt && isServedRow(best.row) && best.row.lastRun <= number);
}

type Fleets = ReadonlyMap<BoltId, FleetTree>;

/** The envoy's row with the highest placement. The fleet of a bolt that it has left may still have another. */
function highestRow(key: FleetKey, known: SourcedRow | null, fleets: Fleets): SourcedRow | null {
  let best = known;
  for (const [bolt, tree] of fleets) {
    const row = tree.get(key);
    if (row !== undefined && (best === null || compareByPlacement({ row, bolt }, best) > 0)) best = { row, bolt };
  }
  return best;
}

/** What the bolt would have replied. `held` is the number of its failing envoys by the rows held here. */
export function partOf({ newest, listed, isCut }: RunReading, query: FailureQuery, held: number): FailurePart {
  const tally = noFailures();
  for (const { envoy, hostname, run } of newest.values())
    countFailing(tally, query, { envoy, hostname, failures: failuresOf(run) });
  const rows = keepFirst(tally, query).map((row) => {
    const run = newest.get(row.envoy)?.run;
    return { ...row, detail: (run && failedIn(run).get(row.resource)) ?? "" };
  });
  const failing = Math.max(newest.size, listed, isCut ? held : 0);
  return { rows, more: tally.more, failing, matching: tally.matching, isRead: !isCut && failing === newest.size };
}
