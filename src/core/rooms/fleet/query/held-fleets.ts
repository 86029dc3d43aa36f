/** Chooses the fleets that a query reads here. All are taken at its start, so that each machine is in one of its parts. */
import { type FleetVersion, compareFleetVersions } from "../../../fleet-model/fleet-history.ts";
import { FleetTree } from "../../../fleet-model/fleet-tree.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { micros, toMs } from "../../../kernel/time.ts";
import type { EnvoySource } from "../../../protocol/envoys.ts";
import { nameOf } from "../../../roster/names.ts";
import { isLost, type MemberStanding } from "../../../roster/view.ts";
import type { World } from "../../context.ts";
import { isVacant } from "../../who-counts.ts";
import type { FleetWorld } from "../world.ts";
import { versionText } from "./cursors.ts";
import { listingOf } from "./machines/listing.ts";
import { heldFleet, momentOf, rowsAge, versionZero } from "./replicas.ts";
import type { HeldFleet, PendingQuery, QueryRoom } from "./state.ts";
import { lastFleetOf } from "./unserved/inherited.ts";
import { clonePlain } from "../../../kernel/collections.ts";

/** The fleets of the queried bolts, without those that are not held at the requested version. */
export function fleetsFor(
  room: QueryRoom,
  { caller, versions }: Pick<PendingQuery, "caller" | "versions">,
  world: World,
): Map<BoltId, HeldFleet> {
  const fleets = new Map<BoltId, HeldFleet>();
  const earlier = new Map<BoltId, FleetTree>();
  for (const [bolt, at] of versions) {
    const fleet = claimedAt(room, bolt, at, world);
    if (fleet !== null) fleets.set(bolt, fleet);
    // A version that is not held here outranks nothing. Its bolt is asked, and the merge drops the lower rows.
    if (at !== null) earlier.set(bolt, fleet?.reported ?? FleetTree.empty);
  }
  // At a vector, the copy of a bolt that can be asked has to give what that bolt itself would (QU-2).
  const isCorrected = (bolt: BoltId): boolean =>
    !earlier.has(bolt) || (bolt !== world.self && isLost(world.roster.view(), bolt));
  const corrected = [...fleets].filter(([bolt]) => isCorrected(bolt));
  // A peer ranks the answers itself. It may lack the fleet with the higher row, and would then miss the machine.
  if (corrected.length === 0 || caller.type === "peer") return fleets;
  const listing = listingOf(room, world, earlier.size > 0 ? { earlier } : {});
  for (const [bolt, fleet] of corrected)
    fleets.set(bolt, { ...fleet, tree: listing.bolts.get(bolt)?.tree ?? fleet.tree });
  return fleets;
}

function claimedAt(room: QueryRoom, bolt: BoltId, at: FleetVersion | null, world: World): HeldFleet | null {
  const { self, roster, now } = world;
  const held = heldFleet(room, bolt, world);
  const newest = held?.version ?? versionZero;
  const version = at ?? newest;
  const isLast = bolt !== self && compareFleetVersions(version, newest) === 0;
  const reported = (isLast ? lastFleetOf(room, bolt)?.tree : held?.treeAt(version)) ?? null;
  if (reported === null) return null;
  const age = rowsAge(room, bolt, world);
  // Without a replica nothing tells how old the inherited rows are, except that they are younger than their bolt.
  const admission = roster.view().byId.get(bolt)?.admittedBy;
  const admittedMs = admission === undefined ? 0 : (roster.get(admission)?.message.wallMs ?? 0);
  return { version, reported, tree: reported, asOf: age === null ? momentOf(admittedMs, world) : micros(now - age) };
}

/** Why a former member is not asked. */
const formerTexts: Partial<Record<MemberStanding["status"], string>> = {
  removed: "it was removed",
  left: "it has left",
};

/** Names the source of a part that is read here. `why` tells the operator why the bolt itself gave no answer. */
export function sourceOf(
  room: QueryRoom,
  { fleets, versions }: PendingQuery,
  bolt: BoltId,
  why: string | null,
  world: FleetWorld,
): EnvoySource {
  const name = nameOf(world, bolt);
  const fleet = fleets.get(bolt);
  if (fleet === undefined) {
    const held = heldFleet(room, bolt, world)?.version;
    const at = versions.get(bolt) ?? null;
    const reason =
      held === undefined || at === null
        ? (why ?? "its list of envoys has not reached this server yet")
        : `the copy here is at version ${versionText(held)}, and ${versionText(at)} is not kept`;
    return { bolt, name, source: "missing", ageMs: null, version: null, why: reason };
  }
  const { version, asOf } = fleet;
  if (bolt === world.self) return { bolt, name, source: "live", ageMs: 0, version, why };
  const source = {
    bolt,
    name,
    source: "cache",
    ageMs: Math.round(toMs(micros(world.now - asOf))),
    version,
    why,
  } as const;
  const former = formerTexts[world.roster.view().byId.get(bolt)?.standing.status ?? "member"];
  return former === undefined ? unlessVacant(source, world) : { ...source, why: former, isFinal: true };
}

/** Marks the part of a vacant bolt that has not replied, so that nobody takes it for missed. */
export function unlessVacant(source: EnvoySource, world: FleetWorld): EnvoySource {
  if (source.source === "live" || !isVacant(source.bolt, world)) return source;
  return { ...source, why: "it is out of service, and has no machine", isFinal: true, isVacant: true };
}

/** Copies queries into an image or out of one. An image is plain data, so it has the rows of each fleet. */
export function copyOfQueries<From, To>(
  queries: ReadonlyMap<number, PendingQuery<From>>,
  convert: (fleet: From) => To,
): Map<number, PendingQuery<To>> {
  const copies = [...queries].map(([number, { fleets, ...rest }]) => {
    const converted = [...fleets].map(([bolt, one]) => {
      return [bolt, { ...one, reported: convert(one.reported), tree: convert(one.tree) }] as const;
    });
    return [number, { ...clonePlain(rest), fleets: new Map(converted) }] as const;
  });
  return new Map(copies);
}
