/** Which servers can reach each other now, directly or through others, by the faults of the network alone. */
import type { LinkConditions } from "./link-conditions.ts";

/** A simulated server or a real one, by its number in the conditions of the network. */
interface Placed {
  readonly index: number;
}

/** Whether two servers can have a stream. That takes both directions, and an address at which one of them answers. */
export function canLink(a: Placed, b: Placed, conditions: LinkConditions): boolean {
  if (conditions.link(a.index, b.index).cutsStreams || conditions.link(b.index, a.index).cutsStreams) return false;
  return [a, b].some(({ index }) => conditions.link(index, index).answeredBy === index);
}

/**
 * Splits servers into the groups that streams connect. Only these servers pass anything on, so name the running members
 * of one spanner. Multicast alone connects nobody, since a bolt fetches what it has missed over a stream.
 */
export function sidesOf<Server extends Placed>(servers: readonly Server[], conditions: LinkConditions): Server[][] {
  if (!conditions.hasFaults()) return servers.length === 0 ? [] : [[...servers]];
  const left = new Set(servers);
  const sides: Server[][] = [];
  for (const first of left) {
    const side = [first];
    left.delete(first);
    for (const reached of side)
      for (const other of left) if (canLink(reached, other, conditions) && left.delete(other)) side.push(other);
    sides.push(side.sort((a, b) => a.index - b.index));
  }
  return sides;
}
