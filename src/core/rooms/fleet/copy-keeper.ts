/** Who can answer for a silent bolt from a copy of its database: its standby, the keeper of that copy. */
import type { BoltId } from "../../kernel/id.ts";
import type { World } from "../context.ts";

/** Who has a copy of the database of `bolt`: this server, or else the standby of `bolt` if it is linked; or null. */
export function keeperOf(bolt: BoltId, world: World): BoltId | null {
  if (wholeUpTo(bolt, world) !== undefined) return world.self;
  const standby = world.roster.view().standbys.get(bolt);
  return standby !== undefined && world.links.has(standby) ? standby : null;
}

/** The time up to which the copy kept here is complete; undefined without a complete copy. */
export function wholeUpTo(bolt: BoltId, { copy }: World): number | undefined {
  return copy?.kept.find(({ primary }) => primary === bolt)?.whole?.upToMs;
}
