/** The endpoints that agents connect to: of this bolt, of others, and in the order in which an agent tries them. */
import { statementLimits, type BoltEndpoint, type Endpoint } from "../../../../fleet-model/statement.ts";
import { required } from "../../../../kernel/assert.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import { hashText, mix32 } from "../../../../kernel/random.ts";
import type { World } from "../../../context.ts";
import { accepts } from "../../../accepted-bolts.ts";

/** With fewer endpoints than these even a fenced bolt is listed: it may be back when it is needed. */
const enough = 3;

/**
 * At most `most` endpoints: this bolt, its standby, then members whose TLS pin is known. Each bolt chooses
 * a different order, so that the agents of a dead one do not all turn to the same few. Drained bolts come late, because
 * they hand on what they adopt. An agent trusts all of them, so only accepted bolts are named (KE-8).
 */
export function endpointsOf(world: World, most: number): readonly BoltEndpoint[] {
  const self = required(world.self, "a bolt that enrolls agents has no key");
  const { members, fenced, standbys } = world.roster.view();
  const own = hashText(self);
  const others: { readonly weight: number; readonly order: number; readonly endpoint: BoltEndpoint }[] = [];
  for (const { id } of members) {
    const at = id === self || !accepts(world, id) ? undefined : endpointOf(id, world);
    if (at === undefined || at.tlsPin === "") continue;
    const isActive = world.roster.profile(id)?.message.state === "active";
    // The standby comes first (-1), then active bolts (0), drained ones (1) and fenced ones (2).
    const order = id === standbys.get(self) ? -1 : fenced.has(id) ? 2 : isActive ? 0 : 1;
    others.push({ weight: mix32(own, hashText(id), 0x51ed27), order, endpoint: { bolt: id, ...at } });
  }
  const sorted = others.sort((a, b) => a.order - b.order || a.weight - b.weight);
  const chosen = sorted.filter(({ order }, before) => order < 2 || before < enough);
  const { tlsPin, addresses } = world.config;
  const first: BoltEndpoint = { bolt: self, addresses: withinLimits(addresses.grpc), tlsPin };
  return [first, ...chosen.slice(0, most - 1).map(({ endpoint }) => endpoint)];
}

/** The endpoint of another bolt, drained or not; undefined when its PROFILE is unknown. */
export function endpointOf(bolt: BoltId, { roster }: World): Endpoint | undefined {
  const profile = roster.profile(bolt)?.message;
  return profile && { addresses: withinLimits(profile.addresses.grpc), tlsPin: profile.tlsPin };
}

function withinLimits(addresses: readonly string[]): readonly string[] {
  const { addresses: most, addressBytes } = statementLimits;
  return addresses.filter((address) => address.length <= addressBytes).slice(0, most);
}
