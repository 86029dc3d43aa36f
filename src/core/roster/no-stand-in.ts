/** Says why a bolt takes no machines and has no stand-in, in the same words for a machine that has to wait and for `route explain`. */
import { lastRelease } from "../kernel/oldest-peer.ts";
import type { PinStatus, Routing } from "./routing.ts";

export function whyAway({ state }: PinStatus): string {
  return state === "fenced" ? "was declared dead" : "was drained";
}

export function whyNoStandIn(routing: Routing, { bolt }: PinStatus): string {
  const { members, standIns, onLastRelease } = routing.input;
  // For 0.7.0.
  if (onLastRelease.has(bolt)) return `a bolt of ${lastRelease} has no stand-in`;
  const accepted = standIns.get(bolt)?.accepted ?? null;
  const active = members.filter(({ id }) => routing.stateOf(id) === "active");
  if (active.length === 0) return "no other bolt is active to stand in for it";
  return active.some(({ id }) => accepted?.includes(id) ?? true)
    ? `the bolts that could stand in for it run ${lastRelease}`
    : "its policy.accept allows no active bolt to stand in for it";
}
