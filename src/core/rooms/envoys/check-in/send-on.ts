/**
 * An agent that cannot reach its owner learns of its hand-over from the bolt that it asks instead: from the target
 * (PL-27), or from any other that was told of the move (PL-28).
 */
import { adoptedBy, compareHeights, isSamePlacement } from "../../../fleet-model/placement.ts";
import { placementOf, type EnvoyRecord } from "../../../fleet-model/record.ts";
import { isLost } from "../../../roster/view.ts";
import { accepts, whyNotAccepted } from "../../accepted-bolts.ts";
import type { CallId } from "../../context.ts";
import { openMove, targetOf } from "../moves/known-moves.ts";
import { arrivedState, type PresentedPlacement } from "../records/placement-transitions.ts";
import { isFull, writeRedirect } from "../records/record-writer.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";

/** Answers with the placement that the envoy is moving to; false when the record decides as usual. */
export function sendOn(room: EnvoysRoom, call: CallId, presented: PresentedPlacement, ctx: EnvoysContext): boolean {
  const { world } = ctx;
  const { envoy, hostname, held, adoptionRequest } = presented;
  if (adoptionRequest?.message.adopter !== world.self || held.owner === world.self) return false;
  const move = openMove(room, envoy, world);
  if (move?.row.hostname !== hostname || compareHeights(move.row, held) <= 0) return false;
  const to = targetOf(move);
  if (!accepts(world, to.owner)) return false;
  const view = world.roster.view();
  // An adoption is better than a target that is not there, and so is a source that may never have let go.
  const isThere = !isLost(view, to.owner) && (to.owner === world.self || world.links.has(to.owner));
  if (!isThere && (isLost(view, held.owner) || move.stage === "promised")) return false;
  // The source may be out of reach from here alone; whether its offer counts is for the target to say.
  const isInDoubt = move.stage === "promised" && world.locationsFrom(move.from, presented).length > 0;
  if (isInDoubt && to.owner !== world.self) return false;
  const record = room.ledger.get(envoy)?.record;
  if (record === undefined ? isFull(room) : decidesItself(record, to)) return false;
  const seen: EnvoyRecord = { envoy, hostname, placedBy: move.row.placedBy, token: null, state: arrivedState(held) };
  writeRedirect(room, record ?? seen, { hostname, placement: to }, call, ctx);
  return true;
}

/** Instead of this adoption, sends the agent to the standby of its owner, which knows who was taken out (SB-15). */
export function sendToStandby(room: EnvoysRoom, call: CallId, adoption: EnvoyRecord, ctx: EnvoysContext): boolean {
  const { envoy, hostname, state } = adoption;
  if (state.type !== "granted" || state.how !== "adopted" || state.base === null) return false;
  const view = ctx.world.roster.view();
  const standby = view.standbys.get(state.base.owner);
  if (standby === undefined || standby === ctx.world.self || isLost(view, standby)) return false;
  const record = room.ledger.get(envoy)?.record;
  // The agent may hold an earlier answer of this bolt already.
  if (record === adoption) return false;
  const rejected = whyNotAccepted(standby, ctx.world);
  const seen = { ...(record ?? adoption), hostname, state: arrivedState(state.base) };
  if (rejected === null) writeRedirect(room, seen, { hostname, placement: adoptedBy(state.base, standby) }, call, ctx);
  else ctx.respond(call, { type: "wait", retryMs: 5_000, refusal: rejected });
  return true;
}

function decidesItself(record: EnvoyRecord, to: PresentedPlacement["held"]): boolean {
  const { type } = record.state;
  if (type === "held" || type === "removed") return true;
  return compareHeights(placementOf(record), to) > 0 || (type === "moved" && isSamePlacement(placementOf(record), to));
}
