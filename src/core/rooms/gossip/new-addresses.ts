/**
 * Spreads new addresses by multicast. Profiles normally travel on streams, but bolts that all got new addresses at once
 * cannot open any. So a bolt whose address a peer may lack multicasts its PROFILE after its beacon.
 */
import type { Beacon } from "../../protocol/fleet.ts";
import { profileParts, type SignedProfile } from "../../roster/profile.ts";
import { clampInterval } from "./peer.ts";
import type { GossipContext, GossipRoom } from "./state.ts";

/** Multicasts this bolt's PROFILE if a peer may need it. Called after each beacon that this bolt sends. */
export function announceProfile({ state }: GossipRoom, beacon: Beacon, ctx: GossipContext): void {
  const { links, config, roster, now } = ctx.world;
  if (links.size >= state.peers.size || !config.multicast || beacon.stopping) return;
  const interval = clampInterval(config.tier1Us);
  const profile = roster.profile(beacon.author);
  // Wait half an interval: after an ordinary start the streams are open by then.
  if (profile === undefined || now - state.sender.startedAt < interval / 2) return;
  // A peer may lack it if we hear the peer by multicast, have no stream to it, and its roster differs from ours.
  const mayPeerLackIt = [...state.peers].some(([id, { multicastAt, newest }]) => {
    if (links.has(id) || multicastAt === null || newest === null) return false;
    return now - multicastAt <= 3 * interval && newest.message.digest !== beacon.digest;
  });
  // A bolt without any stream also sends now and then: others may hear it though it hears none of them.
  if (!mayPeerLackIt && (links.size > 0 || beacon.number % aloneEvery !== 0)) return;
  for (let part = 0; part < profileParts(profile); part++) ctx.multicast({ type: "profile", profile, part });
}

/** A bolt without any stream sends its PROFILE after every fourth beacon. */
const aloneEvery = 4;

/** A profile from the group is stored like any other, if it is newer than the one held. */
export function onProfileMessage({ state }: GossipRoom, profile: SignedProfile, ctx: GossipContext): void {
  const { origin } = profile.message;
  if (state.peers.has(origin) && !ctx.world.links.has(origin)) ctx.addRows([], [profile], null, null);
}
