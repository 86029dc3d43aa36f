/** Which servers can reach each other now, directly or through others, by the faults of the network alone. */
import type { SimEnvoy } from "./envoy.ts";
import type { LinkConditions, LinkState } from "./link-conditions.ts";
import type { SimProcess } from "./process.ts";

/** A simulated server or a real one, by its number in the conditions of the network. */
interface Placed {
  readonly index: number;
}

/** Whether two servers can have a stream. That takes both directions, and an address at which one of them answers. */
export function canLink(a: Placed, b: Placed, conditions: LinkConditions): boolean {
  return isOpen(a.index, b.index, conditions) && (hasItsAddress(a, conditions) || hasItsAddress(b, conditions));
}

/** Whether a machine can connect to a server. No cut parts it from the bolt beside which it stands. */
export function reachesBolt({ site }: SimEnvoy, server: SimProcess, conditions: LinkConditions): boolean {
  return (site === server.index || isOpen(site, server.index, conditions)) && hasItsAddress(server, conditions);
}

function isOpen(a: number, b: number, conditions: LinkConditions): boolean {
  const passes = (link: LinkState): boolean => !link.cutsStreams && link.streamLossPerMillion < 1_000_000;
  return !conditions.hasFaults() || (passes(conditions.link(a, b)) && passes(conditions.link(b, a)));
}

function hasItsAddress({ index }: Placed, conditions: LinkConditions): boolean {
  return !conditions.hasFaults() || conditions.link(index, index).answeredBy === index;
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

/** Servers that can reach each other at the end of a run, and the machines that they have to serve. */
export interface Side {
  readonly servers: readonly SimProcess[];
  /** The other servers that run. Their rows and machines are not expected here. */
  readonly apart: readonly SimProcess[];
  readonly machines: readonly SimEnvoy[];
}
