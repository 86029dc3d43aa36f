/**
 * Finds the runs that an answer lacks although all bolts have replied: those that stayed at a bolt which is out of the
 * spanner, and those whose numbers are missing between the runs of an envoy.
 */
import type { FleetRow } from "../../../fleet-model/fleet-row.ts";
import type { Chunk } from "../../../fleet-model/fleet-tree.ts";
import { isFailing } from "../../../fleet-model/run.ts";
import { memoized } from "../../../kernel/collections.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { toMs } from "../../../kernel/time.ts";
import { runsOfEnvoyMax } from "../../../protocol/durable.ts";
import type { EnvoySource } from "../../../protocol/envoys.ts";
import { notHandedOver, type RunGap, type RunQuery, type RunReport } from "../../../protocol/runs.ts";
import { nameOf } from "../../../roster/names.ts";
import { hasDeparted } from "../../../roster/view.ts";
import type { World } from "../../context.ts";
import type { MemberReply } from "../../gather.ts";
import type { FleetWorld } from "../world.ts";
import { findRows } from "./replicas.ts";
import type { QueryRoom } from "./state.ts";
import { unservedFleets } from "./unserved/unserved.ts";

/** The unserved envoys of a bolt that has left or was removed. */
interface Stranded {
  readonly source: EnvoySource;
  readonly failing: number;
  /** The start of the newest of their runs; 0 without any. */
  readonly lastRunMs: number;
}

export function missingSource(bolt: BoltId, why: string, world: World): EnvoySource {
  return { bolt, name: nameOf(world, bolt), source: "missing", ageMs: null, version: null, why };
}

function departedSource(bolt: BoltId, world: World): EnvoySource {
  const how = world.roster.view().byId.get(bolt)?.standing.status === "left" ? "has left" : "was removed";
  return missingSource(bolt, `it ${how}, and ${notHandedOver}`, world);
}

function summaryOf(rows: readonly FleetRow[]): Omit<Stranded, "source"> {
  const lastRunMs = rows.reduce((newest, row) => Math.max(newest, row.lastRunMs), 0);
  return { failing: rows.filter(({ status }) => isFailing(status)).length, lastRunMs };
}

const summaryOfChunk = memoized(({ rows }: Chunk) => summaryOf(rows));

/** By the last fleets of the bolts that are out of the spanner. `envoy`: only the one that this text names. */
export function strandedEnvoys(room: QueryRoom, envoy: string | null, world: World): Stranded[] {
  const departed = unservedFleets(room, world).filter(({ why }) => why !== "dead");
  return departed.map(({ bolt, tree }) => {
    const parts = envoy === null ? tree.chunks.map(summaryOfChunk) : [summaryOf(findRows(tree, envoy))];
    const failing = parts.reduce((sum, part) => sum + part.failing, 0);
    const lastRunMs = parts.reduce((newest, part) => Math.max(newest, part.lastRunMs), 0);
    return { source: departedSource(bolt, world), failing, lastRunMs };
  });
}

/** The bolts out of the spanner that have runs which the query asks for, and of which no copy was read. */
export function departedWithRuns(
  room: QueryRoom,
  query: RunQuery,
  replies: readonly MemberReply[],
  world: World,
): EnvoySource[] {
  const view = world.roster.view();
  if (view.admitted.length === view.members.length) return [];
  const fromMs = Math.max(1, query.sinceMs ?? 0, world.wallMs - toMs(world.config.retentionUs));
  const bolts = new Set([
    ...replies.flatMap(({ reply }) => (reply?.type === "runs" ? (reply.left ?? []) : [])),
    ...strandedEnvoys(room, query.envoy, world).flatMap(({ source, lastRunMs }) =>
      lastRunMs >= fromMs ? [source.bolt] : [],
    ),
  ]);
  for (const { bolt, reply } of replies) if (reply?.type === "runs") bolts.delete(bolt);
  return [...bolts].filter((bolt) => hasDeparted(view, bolt)).map((bolt) => departedSource(bolt, world));
}

/**
 * The numbers that are missing between the runs of one envoy on a page of all its runs. A page is ordered by time, so
 * if others follow or precede it and the machine's clock went back, the numbers say nothing. A former bolt may keep
 * older runs than the present one does, so the numbers of runs that are due to be dropped are not missing.
 */
export function gapsIn(runs: readonly RunReport[], query: RunQuery, isLastPage: boolean, world: FleetWorld): RunGap[] {
  const { envoy, number, status, sinceMs, beforeMs, after } = query;
  if (envoy === null || [number, status, sinceMs, beforeMs].some((filter) => filter !== null)) return [];
  const listed = after === null ? runs : [after, ...runs];
  if (listed.some((run) => run.envoy !== listed[0]?.envoy)) return [];
  const numbers = listed.map((run) => run.number);
  const falling = numbers.toSorted((a, b) => b - a);
  if ((after !== null || !isLastPage) && falling.some((one, at) => one !== numbers[at])) return [];
  const expired = runs.filter(({ heldMs }) => heldMs < world.wallMs - toMs(world.config.retentionUs));
  const oldestKept = Math.max(falling[0] ?? 0, lastRunOf(runs, world)) - runsOfEnvoyMax + 1;
  return falling.flatMap((one, at) => {
    const below = falling[at + 1] ?? one;
    const from = Math.max(below + 1, oldestKept);
    return from < one && expired.every((run) => run.number !== below) ? [{ from, to: one - 1 }] : [];
  });
}

/** The number of the newest run of the listed envoy by the fleets held here, since it may be on an earlier page. */
function lastRunOf(runs: readonly RunReport[], world: FleetWorld): number {
  const envoy = runs.find((run) => run.hostname !== null)?.envoy;
  return envoy === undefined ? 0 : (world.machines.rowOf(envoy)?.row.lastRun ?? 0);
}
