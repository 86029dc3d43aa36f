/**
 * When a bolt goes out of service or comes back, its hostnames are given by another bolt than a moment before. The copy of
 * that one's fleet lacks its newest machines, so it is asked whether it has given a name (EN-4).
 */
import type { BoltId } from "../../../../kernel/id.ts";
import { after, micros } from "../../../../kernel/time.ts";
import { isEphemeral } from "../../../../pattern/ephemeral.ts";
import type { EnrollmentRequest } from "../../../../protocol/peer.ts";
import type { World } from "../../../context.ts";
import { mayBeForgotten } from "../../../who-counts.ts";
import { silenceOf } from "../records/absent.ts";
import type { EnvoysRoom } from "../state.ts";

/** Called when the roster may have changed. A machine that never checks in gets its row only after a silence. */
export function followReturn({ moves }: EnvoysRoom, world: World): void {
  if (mayBeForgotten(world)) moves.backUntil = "away";
  else if (moves.backUntil === "away")
    moves.backUntil = after(world.now, micros(silenceOf(world) + 2 * world.config.tier1Us));
}

/** The linked bolt that may have given this hostname lately; undefined without one. */
export function formerOwner({ moves }: EnvoysRoom, newcomer: EnrollmentRequest, world: World): BoltId | undefined {
  const { self, roster, links, now } = world;
  if (self === null || isEphemeral(newcomer)) return undefined;
  const routing = roster.routing();
  const claimant = routing.claimant(newcomer.hostname)?.bolt;
  const isJustBack = moves.backUntil !== "away" && now < moves.backUntil;
  const inItsPlace = (): BoltId | undefined =>
    routing.route(newcomer.hostname, self)?.owner.bolt ?? routing.standInOf(self);
  const bolt = claimant !== self ? claimant : isJustBack ? inItsPlace() : undefined;
  return bolt !== undefined && links.has(bolt) ? bolt : undefined;
}
