/**
 * Finds the bolt to which an agent is redirected when it cannot reach its owner and asks this bolt to adopt it: the
 * target of its hand-over, the standby of its owner, or the server that has replaced its owner.
 */
import { isServedRow } from "../../../../fleet-model/fleet-row.ts";
import { adoptedBy, compareHeights, isSamePlacement, type Placement } from "../../../../fleet-model/placement.ts";
import { placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import type { Hostname } from "../../../../pattern/hostname.ts";
import { hasDeparted, isLost } from "../../../../roster/view.ts";
import { accepts } from "../../../accepted-bolts.ts";
import { isInService } from "../../../who-counts.ts";
import { arrivalOf } from "../moves/handed.ts";
import { arrivedState, type PresentedPlacement } from "../records/placement-transitions.ts";
import { isFull, type Redirect } from "../records/record-writer.ts";
import type { EnvoysRoom } from "../state.ts";
import type { FleetWorld } from "../../world.ts";

/**
 * The redirect to the target of the envoy's hand-over. The target itself gives it, and so does any other bolt whose
 * listing has the machine there. Returns null when the record decides as usual.
 */
export function redirectToTarget(room: EnvoysRoom, presented: PresentedPlacement, world: FleetWorld): Redirect | null {
  const { envoy, hostname, held, adoptionRequest } = presented;
  if (adoptionRequest?.message.adopter !== world.self || held.owner === world.self) return null;
  const record = room.ledger.get(envoy)?.record;
  const move = offeredHere(room, record, world) ?? listedElsewhere(envoy, world);
  if (move?.hostname !== hostname || move.to.fence !== held.fence || move.to.generation <= held.generation) return null;
  const { to, placedBy } = move;
  if (!accepts(world, to.owner)) return null;
  const view = world.roster.view();
  // No agent is sent to an unreachable target if it can be adopted instead.
  const isReachable = !isLost(view, to.owner) && (to.owner === world.self || world.links.has(to.owner));
  if (!isReachable && isLost(view, held.owner)) return null;
  if (record === undefined ? isFull(room) : overridesMove(record, to)) return null;
  // An assignment is stored with a record. For an envoy that has none here, it says only where the agent is now.
  const seen: EnvoyRecord = { envoy, hostname, placedBy, token: null, state: arrivedState(held) };
  return { record: record ?? seen, to: { hostname, placement: to } };
}

type Move = Pick<EnvoyRecord, "hostname" | "placedBy"> & { readonly to: Placement };

/** A mere promise counts only while the bolt that lists the machine is out of reach, and so cannot let it go. */
function offeredHere(room: EnvoysRoom, record: EnvoyRecord | undefined, world: FleetWorld): Move | null {
  if (record?.state.type !== "granted") return null;
  const { envoy, hostname, placedBy, state } = record;
  const move = { hostname, placedBy, to: state.placement };
  if (arrivalOf(room, envoy) !== undefined) return move;
  if (state.how !== "offered") return null;
  const listed = world.machines.rowOf(envoy);
  return listed === undefined || (!world.links.has(listed.bolt) && compareHeights(listed.row, move.to) < 0)
    ? move
    : null;
}

function listedElsewhere(envoy: EnvoyId, world: FleetWorld): Move | null {
  const { row, bolt: owner } = world.machines.rowOf(envoy) ?? {};
  if (row === undefined || owner === undefined || owner === world.self) return null;
  if (!isServedRow(row) || row.reachability === "online") return null;
  return {
    hostname: row.hostname,
    placedBy: row.placedBy,
    to: { fence: row.fence, generation: row.generation, owner },
  };
}

/** Whether the record here answers the agent by itself, whatever is known of a move to this placement. */
function overridesMove(record: EnvoyRecord, to: Placement): boolean {
  const { type } = record.state;
  if (type === "held" || type === "removed") return true;
  return compareHeights(placementOf(record), to) > 0 || (type === "moved" && isSamePlacement(placementOf(record), to));
}

/**
 * If the record about to be written, `planned`, is an adoption and the lost owner has a standby, the agent is sent to
 * that standby instead. The standby's copy of the owner's database knows which envoys were removed (SB-15). The standby
 * itself sends the agent to the server that has replaced the owner (SB-40). Returns null when this bolt may write
 * `planned`.
 */
export function redirectToStandby(room: EnvoysRoom, planned: EnvoyRecord, world: FleetWorld): Redirect | null {
  const { envoy, hostname, state } = planned;
  if (state.type !== "granted" || state.how !== "adopted" || state.base === null) return null;
  const adopter = adopterFor(state.base.owner, hostname, world);
  if (adopter === null) return null;
  const record = { ...(room.ledger.get(envoy)?.record ?? planned), hostname, state: arrivedState(state.base) };
  return { record, to: { hostname, placement: adoptedBy(state.base, adopter) } };
}

/** The other bolt that is to adopt this envoy of a lost one; null when this bolt does. */
function adopterFor(lost: BoltId, hostname: Hostname, world: FleetWorld): BoltId | null {
  const { self, links, roster, copy } = world;
  const view = roster.view();
  const standby = view.standbys.get(lost);
  if (standby !== undefined && standby !== self) return isInService(standby, world) ? standby : null;
  // Once the lost primary's name is another key's, the roster has the two as no pair. Its own row still names this bolt.
  if (view.namings.get(lost)?.standby !== self || !hasDeparted(view, lost)) return null;
  const owner = roster.routing().route(hostname)?.owner.bolt;
  if (owner === undefined || view.standbys.get(owner) !== self) return null;
  const hasCopy = copy?.kept.some(({ primary, whole }) => primary === owner && whole !== null) === true;
  return hasCopy && links.has(owner) && accepts(world, owner) ? owner : null;
}
