/** What the rooms of the spanner (membership, gossip, journal) may read, and what they show to all others. */
import type { BoltId } from "../../kernel/id.ts";
import type { FleetHead } from "../../protocol/fleet.ts";
import type { MachinesView } from "../../protocol/machines.ts";
import type { ShownRemoval } from "../../roster/shown-removal.ts";
import type { Continuations, RoomContext, World } from "../context.ts";
import type { SpannerEvent } from "./events.ts";

export interface SpannerViews {
  /** The removal that a peer has shown to this bolt, and that the roster cannot merge. */
  shownRemoval(): ShownRemoval | undefined;
}

/** All that the spanner reads of the higher parts, each with its reason. */
export interface SpannerReadsAbove {
  /** A heartbeat announces the head of this bolt's fleet. */
  fleetHead(): FleetHead;
  /** The bolt that a drain of this one names with `--to` is its stand-in, which a row tells the others. */
  drainTarget(): BoltId | null;
  /** A bolt that leaves or is removed leaves machines behind, and the order has to say so. One without any may be vacant. */
  readonly machines: Pick<MachinesView, "leftBy" | "hasNone">;
  /** Machines that take only signed policies would refuse those of another spanner, so their bolt may not join one. */
  takesOnlySignedPolicies(): boolean;
}

export interface SpannerWorld extends World, SpannerViews, SpannerReadsAbove {}
export type SpannerContext<Own extends Continuations> = RoomContext<Own, SpannerWorld, SpannerEvent>;
