/**
 * Says how each bolt counts, so that nothing else decides whom to wait for.
 *
 *   a member is                 takes machines   orders              questions and checks       what only its disk has
 *   active                      yes              miss it             miss it                    misses it
 *   draining, with machines     no               miss it             miss it                    misses it
 *   dead, with machines         no               do without it       miss it                    misses it
 *   vacant                      no               do without it       do without it              misses it
 *
 * A member that others miss in their orders is "in service". Every member is asked while it is linked, whatever it counts
 * for. Since nobody waits for a bolt that is out of service, it must not act on what it knew (second-opinion.ts).
 */
import type { BoltId } from "../kernel/id.ts";
import type { MachinesView } from "../protocol/machines.ts";
import { runsLastRelease } from "../roster/releases.ts";
import { isLost } from "../roster/view.ts";
import type { PlainWorld } from "./context.ts";

export interface Counting extends Pick<PlainWorld, "roster" | "self" | "links" | "copy"> {
  readonly machines: Pick<MachinesView, "hasNone">;
}

/** Whether the bolt is a member that is neither being drained, leaving nor declared dead. */
export function takesMachines(bolt: BoltId, { roster }: Pick<Counting, "roster">): boolean {
  return roster.routing().stateOf(bolt) === "active";
}

/**
 * Whether another member is drained or declared dead, and has no machine. Both facts are signed and stored, so the answer
 * outlasts a restart. Links do not matter: that of a bolt which has lost power stays up for a while.
 */
export function isVacant(bolt: BoltId, world: Counting): boolean {
  if (bolt === world.self || !isDrainedOrDead(bolt, world.roster)) return false;
  return waitingPrimaries(bolt, world).length === 0 && world.machines.hasNone(bolt);
}

/** The primaries with `sync: one` whose writes wait for this standby. One that is no member any more writes nothing. */
export function waitingPrimaries(bolt: BoltId, { roster, self, copy }: Omit<Counting, "machines" | "links">): BoltId[] {
  const { standbys, standIns } = roster.view();
  return [...standbys.keys()].filter((primary) => {
    if (standbys.get(primary) !== bolt || roster.routing().stateOf(primary) === undefined) return false;
    if (primary === self) return copy?.sending?.isSynchronous === true;
    // For 0.7.0, which does not tell.
    return standIns.get(primary)?.isSynchronous === true || runsLastRelease(roster, primary);
  });
}

/**
 * Whether nothing more is expected of a bolt, because it is dead or out of the spanner. A copy then stands for its disk,
 * and a rollout passes it over once its machines are judged. One that is only silent may have more.
 */
export function isGivenUp(bolt: BoltId, { roster }: Pick<Counting, "roster">): boolean {
  return isLost(roster.view(), bolt);
}

/** Whether orders miss this bolt while it is silent. */
export function isInService(bolt: BoltId, world: Counting): boolean {
  return !isGivenUp(bolt, world) && !isVacant(bolt, world);
}

/** Whether the bolt is vacant and has no stream to this one, so that it is not even asked. */
export function isAwayAndVacant(bolt: BoltId, world: Counting): boolean {
  return !world.links.has(bolt) && isVacant(bolt, world);
}

/** Whether the others may have gone on without this bolt, because it is drained or dead. */
export function mayBeForgotten({ roster, self }: Pick<Counting, "roster" | "self">): boolean {
  return self !== null && isDrainedOrDead(self, roster);
}

function isDrainedOrDead(bolt: BoltId, roster: Counting["roster"]): boolean {
  const state = roster.routing().stateOf(bolt);
  return state === "draining" || state === "fenced";
}

/** The members that are not declared dead. The disk of one that is may be wiped at any time. */
export function livingMembers(world: Pick<Counting, "roster">, except: BoltId | null = null): readonly BoltId[] {
  return world.roster.view().members.flatMap(({ id }) => (id === except || isGivenUp(id, world) ? [] : id));
}

/** The members that take machines. Any other may be switched off at any time. */
export function activeMembers(world: Pick<Counting, "roster">, except: BoltId | null): Set<BoltId> {
  return new Set(livingMembers(world, except).filter((bolt) => takesMachines(bolt, world)));
}

export function livingPeers(world: Pick<Counting, "roster" | "self">): readonly BoltId[] {
  return livingMembers(world, world.self);
}

/** The other members that are in service. */
export function peersInService(world: Counting): readonly BoltId[] {
  return livingPeers(world).filter((bolt) => !isVacant(bolt, world));
}
