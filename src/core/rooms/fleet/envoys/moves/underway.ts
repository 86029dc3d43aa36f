/**
 * Says for which of the machines that this bolt has handed over a move still waits. Every move waits for a machine that
 * runs. For one that is offline:
 *
 *   a rebalance waits   until the target was told of it
 *   a drain waits       until the target lists it and has its runs, and as long as it knows no other bolt
 *
 * An ephemeral machine that is offline is most likely gone, so a drain waits only until the target lists it.
 */
import { required } from "../../../../kernel/assert.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import type { World } from "../../../context.ts";
import { activeMembers } from "../../../who-counts.ts";
import { strandedBy } from "../../known-bolts.ts";
import type { FleetWorld } from "../../world.ts";
import type { EnvoysRoom } from "../state.ts";
import { offeredBack } from "./arrivals.ts";
import { isOffline } from "./offline.ts";

export interface Underway {
  /** How many envoys were handed over, and have not arrived anywhere or are still in this bolt's fleet. */
  readonly underway: number;
  /** How many of them the move does not wait for. */
  readonly unawaited: number;
  /** Those that have not arrived, and are waited for. */
  readonly awaited: readonly EnvoyId[];
}

export function underwayIn(move: "drain" | "rebalance", room: EnvoysRoom, world: FleetWorld): Underway {
  const { ledger, handed } = room;
  const envoys = [...ledger.underwayEnvoys().map(({ envoy }) => envoy), ...offeredBack(room, world)];
  const isIndependent = move === "drain" && envoys.length > 0 ? independence(room, world) : () => true;
  const isGone = (envoy: EnvoyId): boolean => !handed.untold.has(envoy) && !handed.leaving.has(envoy);
  const awaited = envoys.filter((envoy) => !(isGone(envoy) && isOffline(room, envoy, world) && isIndependent(envoy)));
  const arrived = [...handed.leaving.keys()].filter(
    (envoy) => !handed.machines.has(envoy) && !ledger.isPromised(envoy),
  );
  return { underway: envoys.length + arrived.length, unawaited: envoys.length - awaited.length, awaited };
}

/** Returns the test whether an offline machine needs nothing more of this bolt. */
function independence({ handed, absent, ephemeral }: EnvoysRoom, world: World): (envoy: EnvoyId) => boolean {
  const self = required(world.self, "a bolt that has handed machines over has no key");
  const isStranded = strandedBy({ staying: activeMembers(world, self), going: self }, world);
  return (envoy) => {
    if (handed.unlisted.has(envoy)) return false;
    if (ephemeral.machines.has(envoy)) return true;
    const departure = handed.machines.get(envoy);
    if (departure?.areRunsFetched !== true) return false;
    const seenMs = absent.heard.get(envoy)?.seenMs ?? 0;
    return !isStranded({ generation: departure.to.generation, bolt: self, seenMs });
  };
}
