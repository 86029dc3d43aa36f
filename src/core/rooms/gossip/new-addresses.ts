/**
 * Bolts that all got new addresses at once cannot dial each other, and profiles travel on streams. So a bolt whose
 * address a peer may lack sends its PROFILE to the group, beside its beacon (GS-28).
 */
import type { Beacon } from "../../protocol/fleet.ts";
import { profileParts, type SignedProfile } from "../../roster/profile.ts";
import { clampInterval } from "./peer.ts";
import type { GossipContext, GossipRoom } from "./state.ts";

/** Called after each own beacon. */
export function announceProfile({ state }: GossipRoom, beacon: Beacon, ctx: GossipContext): void {
  const { links, config, roster, now } = ctx.world;
  if (links.size >= state.peers.size || !config.multicast || beacon.stopping) return;
  const interval = clampInterval(config.tier1Us);
  const profile = roster.profile(beacon.author);
  // After an ordinary start the streams are open by then.
  if (profile === undefined || now - state.sender.startedAt < interval / 2) return;
  const isMissed = [...state.peers].some(([id, { multicastAt, newest }]) => {
    if (links.has(id) || multicastAt === null || newest === null) return false;
    return now - multicastAt <= 3 * interval && newest.message.digest !== beacon.digest;
  });
  // Without any stream: others may hear this bolt though it hears none of them.
  if (!isMissed && (links.size > 0 || beacon.number % aloneEvery !== 0)) return;
  for (let part = 0; part < profileParts(profile); part++) ctx.multicast({ type: "profile", profile, part });
}

const aloneEvery = 4;

/** A profile from the group is stored like any other, if it is newer than the one held. */
export function onProfileMessage({ state }: GossipRoom, profile: SignedProfile, ctx: GossipContext): void {
  const { origin } = profile.message;
  if (state.peers.has(origin) && !ctx.world.links.has(origin)) ctx.addRows([], [profile], null, null);
}
