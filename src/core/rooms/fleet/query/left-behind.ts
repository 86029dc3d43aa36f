/**
 * Finds the machines that have lacked the live policy for a day (QU-113). No bolt notes since when a machine is pending, so
 * that follows from the history. The machine has to be pending, and to have run no version as late as the one that was due
 * a day ago. That alone proves nothing, since a version that leaves its catalog alone is never reported. So either that
 * version is still the one that is due, or the machine has been offline all day.
 */
import { isServedRow, type FleetRow } from "../../../fleet-model/fleet-row.ts";
import type { Chunk } from "../../../fleet-model/fleet-tree.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { dayMs } from "../../../kernel/time.ts";
import { isEphemeral } from "../../../pattern/ephemeral.ts";
import type { LeftBehind } from "../../../protocol/machines.ts";
import type { VersionReport } from "../../../protocol/policy.ts";
import type { FleetWorld } from "../world.ts";
import { policyStatesOf } from "./policy-states.ts";
import { detailOf } from "./presence.ts";
import type { QueryRoom } from "./state.ts";

const namedMax = 3;
/** What was found in a chunk is kept for so long, since the checks run far more often than that changes. */
const keptMs = 600_000;

/** It holds no state of the bolt. */
export class LeftBehindFinder {
  #from: readonly unknown[] = [];
  #found = new WeakMap<Chunk, readonly string[]>();

  find(room: QueryRoom, versions: readonly VersionReport[], world: FleetWorld): LeftBehind {
    const dayAgoMs = world.wallMs - (world.wallMs % keptMs) - dayMs;
    const upToLive = versions.slice(0, versions.findLastIndex(({ isLive }) => isLive) + 1);
    const finished = upToLive.filter(({ isUnfinished }) => isUnfinished !== true);
    const due = finished.findLast(({ wallMs }) => wallMs <= dayAgoMs);
    if (due === undefined) return { count: 0, hostnames: [] };
    const isStillDue = due === finished.at(-1);
    const states = policyStatesOf(room, world);
    const pauses = world.pauses();
    const from = [states, dayAgoMs, due.version, isStillDue, JSON.stringify(pauses.brief())];
    if (from.some((one, at) => one !== this.#from[at])) this.#found = new WeakMap();
    this.#from = from;
    const isLongOff = (row: FleetRow, bolt: BoltId): boolean =>
      row.reachability === "offline" && (detailOf(room, bolt, row, world).seenMs ?? Infinity) <= dayAgoMs;
    // A machine without a run may have enrolled a moment ago.
    const hasMissed = (row: FleetRow, bolt: BoltId): boolean =>
      row.policyVersion < due.version && ((isStillDue && row.lastRun > 0) || isLongOff(row, bolt));
    const isOwed = (row: FleetRow): boolean =>
      isServedRow(row) && states.ofRow(row) === "pending" && !isEphemeral(row) && !pauses.isPaused(row);
    const hostnamesIn = (chunk: Chunk, bolt: BoltId): readonly string[] =>
      states.ofChunk(chunk).groups.some(({ policyState }) => policyState === "pending")
        ? chunk.rows.filter((row) => hasMissed(row, bolt) && isOwed(row)).map(({ hostname }) => hostname)
        : [];
    const found = world.machines
      .fleets()
      .flatMap(({ bolt, tree }) =>
        (tree?.chunks ?? []).map((chunk) => this.#found.getOrInsertComputed(chunk, () => hostnamesIn(chunk, bolt))),
      );
    const first = found.flatMap((some) => some.slice(0, namedMax));
    return { count: found.reduce((sum, some) => sum + some.length, 0), hostnames: first.sort().slice(0, namedMax) };
  }
}
