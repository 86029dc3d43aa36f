/**
 * Finds out which bolt is the standby of which. Two bolts are a pair when their latest STANDBY rows name each other
 * (SB-13).
 */
import type { BoltId } from "../kernel/id.ts";
import type { Pairing } from "./row.ts";
import type { RosterView } from "./view.ts";

/** The spanner_id in the GENESIS of two standalone servers. */
export const pairId = "pair";

/**
 * The standby of each primary. A primary that has left or was removed keeps its standby, because the standby's copy
 * decides what becomes of the primary's envoys.
 */
export function agreedStandbys(
  namings: ReadonlyMap<BoltId, Pairing>,
  byId: RosterView["byId"],
): ReadonlyMap<BoltId, BoltId> {
  const standbys = new Map<BoltId, BoltId>();
  for (const [primary, { standby }] of namings) {
    if (standby === null || standby === primary || byId.get(standby)?.standing.status !== "member") continue;
    if (namings.get(standby)?.primaries.includes(primary) === true) standbys.set(primary, standby);
  }
  return standbys;
}

/** The standby of this bolt and the primaries whose standby it is, where both sides agree. */
export function pairingOf({ standbys }: Pick<RosterView, "standbys">, bolt: BoltId | null): Pairing {
  const primaries = [...standbys].flatMap(([primary, standby]) => (standby === bolt ? [primary] : []));
  return { standby: (bolt === null ? null : standbys.get(bolt)) ?? null, primaries };
}

/** Whether this server talks to other servers: in spanner mode, or as one of a standalone pair. */
export function hasPeers(world: {
  readonly config: { readonly mode: "standalone" | "spanner" };
  readonly roster: { view(): RosterView };
}): boolean {
  return world.config.mode === "spanner" || world.roster.view().spannerId === pairId;
}
