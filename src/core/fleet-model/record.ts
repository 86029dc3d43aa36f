/**
 * The record of one envoy at a bolt, on disk and in one state at a time;
 * `src/core/rooms/fleet/envoys/records/placement-transitions.ts` has the transitions.
 *
 *               enroll, offer, adopt          receipt of that placement
 *   (nothing) ----------------------> granted ---------------------------> held
 *       |                                |  receipt of another bolt's        |  the target took the offer,
 *       |                                v                                   v  or a receipt of another bolt's
 *       |                              moved <-------------------------------+
 *       |                                |  receipt of a higher placement at this bolt
 *       +--------------------------------+---------------------------------> held
 *
 *   held --- its receipt is of another spanner ---> granted, by this bolt in this spanner
 *   any --- remove, replace ---> removed --- enroll, offer of a higher placement ---> granted
 *
 * Only `held` serves, and only an agent that presents exactly the placement held (PL-3).
 */
import type { BoltId, EnvoyId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { Routing } from "../roster/routing.ts";
import type { Placement } from "./placement.ts";
import type { SignedReceipt } from "./statement.ts";
import { tokenSubjectOf } from "../pattern/ephemeral.ts";

/** Reasons for a placement, in the order of their codes. A rebalance does not undo an operator's choice. */
export const placedByAll = ["route", "operator", "drain"] as const;
export type PlacedBy = (typeof placedByAll)[number];

/** A placement that the agent has not presented yet: not served, and not counted (PL-4). */
export interface Granted {
  readonly type: "granted";
  /** `followed`: granted by the same bolt again, in another spanner. */
  readonly how: "enrolled" | "offered" | "adopted" | "followed";
  readonly placement: Placement;
  /** The accepted placement it was derived from; null after an enrollment. */
  readonly base: Placement | null;
}

/** Served: the receipt proves that the agent has taken this placement. */
export interface Held {
  readonly type: "held";
  readonly receipt: SignedReceipt;
}
/**
 * The agent of a moved envoy, in the order of the codes. `arrived`: it has taken its new placement. `pushed`: it has
 * not, and a push waited for it at the hand-over; the agent gets the push together with its new placement.
 */
export const movedAgents = ["underway", "arrived", "pushed"] as const;

/** Served by another bolt. */
export interface Moved {
  readonly type: "moved";
  readonly to: Placement;
  readonly agent: (typeof movedAgents)[number];
}

/** `replace`: another key is to take over the hostname, and may use the same token once more. */
export type TakeOutKind = "remove" | "replace";

/** Taken out by an operator; no placement up to `last` is accepted again. */
export interface Removed {
  readonly type: "removed";
  readonly kind: TakeOutKind;
  readonly last: Placement;
}

export type EnvoyState = Granted | Held | Moved | Removed;

export interface EnvoyRecord {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly placedBy: PlacedBy;
  /** Id of the token it enrolled with at this bolt; null when it came another way. */
  readonly token: string | null;
  /** Ids of the tokens that gave it its earlier hostnames here, whose uses stay spent; left out without any. */
  readonly earlierTokens?: readonly string[];
  readonly state: EnvoyState;
}

/** Earlier tokens that a record keeps: the newest ones. */
export const earlierTokensMax = 64;

/** The earlier tokens of a record, for the one that follows it. */
export function earlierTokensOf(record: EnvoyRecord | undefined): Pick<EnvoyRecord, "earlierTokens"> {
  return record?.earlierTokens === undefined ? {} : { earlierTokens: record.earlierTokens };
}

/** The placement of a record: served, granted, or known to be at another bolt. */
export function placementOf({ state }: EnvoyRecord): Placement {
  switch (state.type) {
    case "granted":
      return state.placement;
    case "held":
      return state.receipt.message.placement;
    case "moved":
      return state.to;
    case "removed":
      return state.last;
  }
}

/** Handed over, and not known to have arrived. */
export function isUnderway(state: EnvoyState): boolean {
  return state.type === "moved" && state.agent !== "arrived";
}

/** Enrolled and not checked in yet: such an envoy is not counted as served, but uses a seat of the license. */
export function isEnrolling(state: EnvoyState): boolean {
  return state.type === "granted" && state.how === "enrolled";
}

/**
 * The bolt where a misplaced envoy belongs, by a pin or a pattern. Changes of the roster never move an envoy
 * (PL-15): it is listed as misplaced, and moved when an operator orders it.
 */
export interface Misplaced {
  readonly to: BoltId;
  readonly by: "pin" | "pattern";
}

/**
 * Null when the envoy is where it belongs, no bolt claims it, or an operator moved it there. A pin outweighs an earlier
 * move.
 */
export function misplaced(
  routing: Routing,
  { hostname, placedBy, at }: { readonly hostname: Hostname; readonly placedBy: PlacedBy; readonly at: BoltId },
): Misplaced | null {
  const owned = routing.route(hostname);
  if (owned === undefined || owned.owner.bolt === at) return null;
  const by = owned.pattern === null ? "pin" : "pattern";
  return placedBy === "operator" && by === "pattern" ? null : { to: owned.owner.bolt, by };
}

/** The ways to name an envoy, for help texts. */
export const envoyNaming = "its hostname, its key, or ten or more digits that begin it";

/**
 * The beginning of a key: at least ten digits, as tables show. Hostnames such as `db01` or `cafe` are hex digits too,
 * and with fewer digits an order for such a machine could hit another one whose key begins so by chance.
 */
const beginning = /^[0-9a-f]{10,63}$/u;

export function isKeyBeginning(text: string): boolean {
  return beginning.test(text);
}

/** Whether the envoy has enrolled with a token whose id begins so, or with the ephemeral one of this subject. */
export function cameBy(record: EnvoyRecord, beginning: string): boolean {
  const { token, earlierTokens } = record;
  if (tokenSubjectOf(record) === beginning) return record.state.type !== "moved";
  return token?.startsWith(beginning) === true || earlierTokens?.some((id) => id.startsWith(beginning)) === true;
}
