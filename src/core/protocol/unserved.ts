/**
 * Types for unserved envoys: those of a bolt that is gone, which no other bolt has taken over. Every bolt lists them
 * from the last fleet of that bolt, until they are served or removed (FT-10).
 */
import type { FleetRow } from "../fleet-model/fleet-row.ts";
import type { BoltId } from "../kernel/id.ts";
import type { Counters } from "./fleet.ts";

/** Why a bolt serves nobody. `dead`: it is fenced, and no stream to it is open. */
export const goneReasons = ["dead", "removed", "left"] as const;
export type Gone = (typeof goneReasons)[number];

/** What became of an envoy's bolt. A `silent` one is stale and not linked, and may still serve agents that reach it. */
export const unservedReasons = ["silent", "dead", "removed", "left"] as const;
export type Unserved = (typeof unservedReasons)[number];

/** The unserved envoys of one bolt, in a status. */
export interface UnservedReport {
  readonly bolt: BoltId;
  readonly name: string;
  readonly why: Gone;
  /** Those that lists of envoys have, by their last state. */
  readonly counters: Counters;
  /** The number of further ones, which had enrolled there and never checked in. */
  readonly enrolled: number;
  /** The first of all these. */
  readonly hostnames: readonly string[];
}

/** Envoys of a bolt that is gone, which its last signed fleet lacks or has in an older state. */
export interface InheritedPage {
  readonly rows: readonly FleetRow[];
  /** Those that had enrolled and never checked in. */
  readonly enrolled: readonly FleetRow[];
}

/** The most rows in a page, which has to fit a message, and the most pages that are kept of one bolt. */
export const inheritedLimits = { rows: 128, pages: 8_192 } as const;

/** Requests a page, by its number from 0, of what the called bolt has inherited of this bolt. */
export interface InheritedRequest {
  readonly type: "inherited";
  readonly bolt: BoltId;
  readonly page: number;
}

/** Past the last page both lists are empty, and `isEarly` says that the called bolt may still get further pages. */
export interface InheritedReply extends InheritedPage {
  readonly type: "inherited";
  readonly isEarly: boolean;
}
