/**
 * Spreads new addresses by multicast. They travel in profiles, on streams, but bolts that all got new addresses at once
 * cannot open any. So a bolt whose address a peer may lack multicasts a hint after its beacon (GS-122).
 *
 * A hint is not stored or relayed. It only adds addresses to dial, and the server there must still prove the peer's key.
 * The profile then comes over the new stream.
 */
import type { Beacon } from "../../../protocol/fleet.ts";
import { hintedAddressesMax, type AddressHint } from "../../../protocol/peer.ts";
import { clampInterval, compareHighWater } from "./peer.ts";
import type { GossipContext, GossipRoom } from "./state.ts";

/** Multicasts this bolt's addresses if a peer may need them. Called after each beacon that this bolt sends. */
export function announceAddresses({ state }: GossipRoom, beacon: Beacon, ctx: GossipContext): void {
  const { links, config, now } = ctx.world;
  if (links.size >= state.peers.size || !config.multicast || beacon.stopping) return;
  const interval = clampInterval(config.tier1Us);
  // Wait half an interval: after an ordinary start the streams are open by then.
  if (now - state.sender.startedAt < interval / 2) return;
  // A peer may lack them if we hear the peer by multicast, have no stream to it, and its roster differs from ours.
  const mayPeerLackThem = [...state.peers].some(([id, { multicastAt, newest }]) => {
    if (links.has(id) || multicastAt === null || newest === null) return false;
    return now - multicastAt <= 3 * interval && newest.message.digest !== beacon.digest;
  });
  // A bolt without any stream also sends now and then: others may hear it though it hears none of them.
  if (!mayPeerLackThem && (links.size > 0 || beacon.number % aloneEvery !== 0)) return;
  const { genesis, author, incarnation, number } = beacon;
  const addresses = config.addresses.grpc.slice(0, hintedAddressesMax);
  ctx.multicast({ type: "hint", hint: { genesis, author, incarnation, number, addresses } });
}

/** A bolt without any stream sends its addresses after every fourth beacon. */
const aloneEvery = 4;

/** Keeps a hint unless a later beacon or hint of its author has come, so a replay cannot displace newer addresses. */
export function onHint({ state }: GossipRoom, hint: AddressHint): void {
  const peer = state.peers.get(hint.author);
  if (peer === undefined || compareHighWater(hint, peer.highWater) < 0) return;
  // The addresses of a process never change, so its first hint is enough.
  if (hint.incarnation <= (state.hints.get(hint.author)?.incarnation ?? 0)) return;
  state.hints = new Map([...state.hints, [hint.author, hint]]);
}
