/**
 * All transitions of an envoy's record, as pure functions of the record and what the agent presents. Each decision
 * names the record to store and then the answer; no answer is given before the record is on disk (PL-5).
 *
 * Why no envoy is served twice: an agent holds one placement, which only rises, and a bolt serves only an agent that
 * presents exactly the placement on record. Why none is lost: a bolt that is shown the agent's receipt of a placement
 * here accepts it, whatever it has forgotten (PL-6), and an agent with a lower placement is given the higher one
 * (PL-7).
 */
import {
  adoptedBy,
  canRise,
  comparePlacements,
  firstPlacement,
  handedTo,
  isSamePlacement,
  type Placement,
} from "../../../../fleet-model/placement.ts";
import {
  earlierTokensMax,
  earlierTokensOf,
  placementOf,
  type EnvoyRecord,
  type Granted,
  type Moved,
  type PlacedBy,
} from "../../../../fleet-model/record.ts";
import type { Receipt, SignedAdoptionRequest, SignedReceipt } from "../../../../fleet-model/statement.ts";
import type { BoltId, EnvoyId, RowId } from "../../../../kernel/id.ts";
import type { Hostname } from "../../../../pattern/hostname.ts";
import type { EnrollmentRequest, OfferedEnvoy } from "../../../../protocol/peer.ts";
import type { TakeOut } from "../../../../protocol/moves.ts";
import { invariant } from "../../../../kernel/assert.ts";

/** A placement that an agent presents; receipt and adoption request are for `held`, signed with its key. */
export interface PresentedPlacement {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly held: Placement;
  readonly receipt: SignedReceipt | null;
  readonly adoptionRequest: SignedAdoptionRequest | null;
}

/** The answer that the record gives to a check-in, and the record to store before it is sent. */
export type PlacementDecision =
  | { readonly type: "serve"; readonly write: EnvoyRecord | null }
  /** Gives the agent the placement on record. */
  | { readonly type: "placed"; readonly write: EnvoyRecord | null }
  /** Asks the agent for its receipt. */
  | { readonly type: "show" }
  /** Names the owner, another bolt; the placement that the agent holds stays. */
  | { readonly type: "elsewhere"; readonly write: EnvoyRecord | null }
  | { readonly type: "removed" };

/**
 * What a bolt knows beside the record. `mayAdopt`: the owner is fenced or out of the spanner, so its envoys are
 * free. `higherPlacement`: the placement above `held` that other bolts have on record for this envoy, or that it was
 * removed since (PL-19); null when there is none.
 */
export interface PlacementContext {
  readonly self: BoltId;
  /** The spanner that this bolt belongs to now. */
  readonly genesis: RowId | null;
  mayAdopt(owner: BoltId): boolean;
  higherPlacement(key: Pick<PresentedPlacement, "envoy" | "hostname">, held: Placement): Placement | "removed" | null;
}

/** Decides a check-in. It says "serve" only if the record, after `write`, is `held` at exactly `presented.held`. */
export function decidePlacement(
  record: EnvoyRecord | undefined,
  presented: PresentedPlacement,
  context: PlacementContext,
): PlacementDecision {
  const decision = decideByRecord(record, presented, context);
  if (decision.type !== "serve") return decision;
  // A receipt of another placement never gets here: `whyInvalid` (check-in/decision.ts) has refused it.
  const served = decision.write ?? record;
  invariant(
    served?.state.type === "held" && isSamePlacement(placementOf(served), presented.held),
    "an agent is served at a placement that is not on record",
  );
  return decision;
}

/**
 * Decides a check-in by comparing `presented.held` with the placement on record. A record is `granted` (the agent has
 * yet to present the placement), `held` (served here), `moved` (gone to another bolt) or `removed` (taken out by an
 * operator). Either side may have been restored from a backup, so every cell can occur. The usual answers are:
 *
 *   record    agent is behind (`order < 0`)   `order === 0`     agent is ahead (`order > 0`)
 *   granted   `remindOfGrant`                 `acceptReceipt`   `followAgent`
 *   held      `placedOnRecord`                serve             `followAgent`
 *   moved     `placedOnRecord`                `decideByOwner`   `followAgent`
 *   removed   removed                         removed           `adoptOrRedirect`, if another bolt is the owner
 */
function decideByRecord(
  record: EnvoyRecord | undefined,
  presented: PresentedPlacement,
  context: PlacementContext,
): PlacementDecision {
  // A missing record proves nothing: this bolt may have forgotten an envoy whose agent has the receipt (PL-6).
  if (record === undefined) return decideByOwner(record, presented, context);
  const order = comparePlacements(presented.held, placementOf(record));
  switch (record.state.type) {
    case "removed": {
      // A removed envoy may have enrolled at another bolt since, and now ask to be adopted from there. A receipt of a
      // placement at this bolt never undoes the removal (PL-6).
      if (order > 0 && presented.held.owner !== context.self) return adoptOrRedirect(record, null, presented, context);
      const higher = context.higherPlacement(presented, record.state.last);
      if (higher === null || higher === "removed") return { type: "removed" };
      // The envoy enrolled elsewhere after its removal, and then the machine's disk was restored to an older state.
      return { type: "placed", write: { ...record, state: arrivedState(higher) } };
    }
    case "held":
      if (order !== 0) return order > 0 ? followAgent(record, presented, context) : placedOnRecord;
      // Equal placements are not enough: a receipt of another spanner has to be replaced by one of this (GR-5).
      return isOfThisSpanner(record.state.receipt.message, presented.receipt, context)
        ? { type: "serve", write: null }
        : grantInThisSpanner(record, context);
    case "moved":
      if (order !== 0) return order > 0 ? followAgent(record, presented, context) : placedOnRecord;
      // A restored bolt may have heard from its peers that the envoy went on to this very bolt.
      return decideByOwner(record, presented, context);
    case "granted":
      // A grant serves nobody until the receipt proves that the agent has taken it (PL-4).
      if (order === 0) return acceptReceipt(record, presented);
      // This comes before `hasLeftGrant`, so that an earlier placement at this bolt is never taken for a move away.
      if (order < 0 && hasComeRound(record, record.state, presented, context)) return placedOnRecord;
      // Only here may a lower placement replace a higher one: the agent has gone past the grant's `base` another way.
      return order > 0 || hasLeftGrant(presented.held, record.state)
        ? followAgent(record, presented, context)
        : remindOfGrant(record, record.state, presented, context);
  }
}

/** Whether a receipt is of the spanner that this bolt belongs to now. */
function isOfSpanner(receipt: Receipt, { genesis }: Pick<PlacementContext, "genesis">): boolean {
  return genesis === null || receipt.genesis === genesis;
}

/**
 * Whether both the record and the agent's receipt are of this spanner. An agent whose disk was restored may have its
 * placement from a former owner that is in another spanner by now; it shows its receipt until it is served.
 */
export function isOfThisSpanner(
  held: Receipt,
  receipt: SignedReceipt | null,
  context: Pick<PlacementContext, "genesis">,
): boolean {
  return isOfSpanner(held, context) && (receipt === null || isOfSpanner(receipt.message, context));
}

/** Grants the next placement here, when the record or the agent's receipt is of another spanner (GR-5). */
function grantInThisSpanner(record: EnvoyRecord, { self }: PlacementContext): PlacementDecision {
  return { type: "placed", write: regrantedRecord(record, self) };
}

/** The record with a grant of the next placement at this bolt. */
export function regrantedRecord(record: EnvoyRecord, self: BoltId): EnvoyRecord {
  const base = placementOf(record);
  const state: Granted = { type: "granted", how: "followed", placement: handedTo(base, self), base };
  return { ...record, state };
}

const placedOnRecord: PlacementDecision = { type: "placed", write: null };

/** Decides for an agent that is not served here, when no record contradicts the placement that it holds. */
function decideByOwner(
  record: EnvoyRecord | undefined,
  presented: PresentedPlacement,
  context: PlacementContext,
): PlacementDecision {
  return presented.held.owner === context.self
    ? acceptReceipt(record, presented)
    : adoptOrRedirect(record, null, presented, context);
}

/** Follows an agent that holds a higher placement than the one on record; believed only with its receipt. */
function followAgent(record: EnvoyRecord, presented: PresentedPlacement, context: PlacementContext): PlacementDecision {
  if (presented.receipt === null) return { type: "show" };
  if (presented.held.owner === context.self) return acceptReceipt(record, presented);
  return adoptOrRedirect(
    record,
    { ...record, hostname: presented.hostname, state: arrivedState(presented.held) },
    presented,
    context,
  );
}

/**
 * Whether the envoy was handed on from here and back before its agent arrived. The agent is given the later placement
 * (PL-7), since the bolt that handed it back waits for that one.
 */
function hasComeRound(
  record: EnvoyRecord,
  grant: Granted,
  { held, hostname }: PresentedPlacement,
  { self }: PlacementContext,
): boolean {
  return grant.how === "offered" && held.owner === self && record.hostname === hostname;
}

/** Whether the agent has taken another placement since the grant, which is void then even if it is higher. */
function hasLeftGrant(held: Placement, grant: Granted): boolean {
  return grant.base !== null && comparePlacements(held, grant.base) > 0;
}

/**
 * Answers an agent that holds a lower placement than the one granted to it here. The agent is given the grant if that
 * came from an enrollment, or if its own placement is of this bolt too. A grant from a hand-over is not given here: the
 * agent learns of it from the source, or by `redirectToTarget`. A request for adoption is decided anew.
 */
function remindOfGrant(
  record: EnvoyRecord,
  grant: Granted,
  presented: PresentedPlacement,
  context: PlacementContext,
): PlacementDecision {
  if (grant.how === "enrolled" || presented.held.owner === context.self) return placedOnRecord;
  const decision = adoptOrRedirect(record, null, presented, context);
  const isRepeat =
    decision.type === "placed" && isSamePlacement(adoptedBy(presented.held, context.self), grant.placement);
  return isRepeat && grant.how === "adopted" ? placedOnRecord : decision;
}

/** Serves an agent that presents a placement at this bolt, once it has shown its receipt for that placement. */
function acceptReceipt(
  record: EnvoyRecord | undefined,
  { envoy, hostname, receipt }: PresentedPlacement,
): PlacementDecision {
  if (receipt === null) return { type: "show" };
  const { placedBy, token } = record ?? unknown;
  return {
    type: "serve",
    write: { envoy, hostname, placedBy, token, ...earlierTokensOf(record), state: { type: "held", receipt } },
  };
}

/** Adopts an envoy of another bolt when the agent asks for it and the owner is fenced or out; else names the owner. */
function adoptOrRedirect(
  record: EnvoyRecord | undefined,
  write: EnvoyRecord | null,
  presented: PresentedPlacement,
  context: PlacementContext,
): PlacementDecision {
  const { envoy, hostname, held, adoptionRequest } = presented;
  const isRequested = adoptionRequest?.message.adopter === context.self && held.owner !== context.self;
  if (!isRequested || !context.mayAdopt(held.owner)) return { type: "elsewhere", write };
  if (context.higherPlacement(presented, held) === "removed") return { type: "removed" };
  const state: Granted = { type: "granted", how: "adopted", placement: adoptedBy(held, context.self), base: held };
  const { token } = record ?? unknown;
  return { type: "placed", write: { envoy, hostname, placedBy: "route", token, ...earlierTokensOf(record), state } };
}

/**
 * The record after an enrollment. A key that was enrolled before begins two generations above its highest known
 * placement. One would not do, because the row that tells other bolts of a removal has that generation (PL-19).
 */
export function enrolledRecord(
  record: EnvoyRecord | undefined,
  { envoy, hostname, last }: Omit<EnrollmentRequest, "token">,
  token: string,
  self: BoltId,
): EnvoyRecord {
  const had = [record === undefined ? null : placementOf(record), last].filter((one) => one !== null && canRise(one));
  const highest = had.reduce((a, b) => (a === null || (b !== null && comparePlacements(b, a) > 0) ? b : a), null);
  const placement = highest === null ? firstPlacement(self) : handedTo(handedTo(highest, self), self);
  const state: Granted = { type: "granted", how: "enrolled", placement, base: null };
  return { envoy, hostname, placedBy: "route", token, ...earlierTokensOf(record), state };
}

/** The record of an envoy that is let in again without a token, because its removal at `last` is lifted. */
export function readmittedRecord(record: EnvoyRecord, last: Placement, self: BoltId): EnvoyRecord {
  const placement = handedTo(handedTo(last, self), self);
  return { ...record, state: { type: "granted", how: "enrolled", placement, base: null } };
}

/**
 * Decides a check-in by a tombstone whose removal is lifted. The bolt lets the envoy in again if the agent's placement
 * is its own, or if it could adopt the envoy.
 */
export function decideLifted(
  tombstone: EnvoyRecord,
  presented: PresentedPlacement,
  context: PlacementContext,
): PlacementDecision {
  const { held, receipt, adoptionRequest } = presented;
  const last = placementOf(tombstone);
  const by = context.higherPlacement(presented, last);
  if (by !== null && by !== "removed") return { type: "placed", write: { ...tombstone, state: arrivedState(by) } };
  if (receipt === null) return { type: "show" };
  const isAdopted = adoptionRequest?.message.adopter === context.self && context.mayAdopt(held.owner);
  if (held.owner !== context.self && !isAdopted) return { type: "elsewhere", write: null };
  return { type: "placed", write: readmittedRecord(tombstone, last, context.self) };
}

/**
 * The record at the owner of an envoy's new hostname. `base`: its placement under the old one. Coming from another bolt
 * it is an offer, which is void once the agent goes elsewhere (PL-4).
 */
export function renamedRecord(
  record: EnvoyRecord | undefined,
  { envoy, hostname, base }: Pick<EnvoyRecord, "envoy" | "hostname"> & { readonly base: Placement },
  token: string,
  self: BoltId,
): EnvoyRecord {
  const enrolled = enrolledRecord(record, { envoy, hostname, last: base }, token, self);
  const offered: Granted = { type: "granted", how: "offered", placement: placementOf(enrolled), base };
  const renamed = base.owner === self ? enrolled : { ...enrolled, state: offered };
  if (record === undefined || record.token === null) return renamed;
  return { ...renamed, earlierTokens: [...(record.earlierTokens ?? []), record.token].slice(-earlierTokensMax) };
}

/** The tombstone of an envoy. The use of its token counts on, except with `replace`, which lets another key use it. */
export function removedRecord(
  record: EnvoyRecord | undefined,
  { envoy, hostname, last, kind }: Omit<TakeOut, "dryRun">,
): EnvoyRecord {
  const { placedBy, token } = record ?? unknown;
  const state = { type: "removed", kind, last } as const;
  return { envoy, hostname, placedBy, token: kind === "replace" ? null : token, ...earlierTokensOf(record), state };
}

/** The offer of a hand-over. The source shows the agent's receipt, or has none because it only expects the envoy. */
export type Offer = { readonly by: PlacedBy } & (
  | { readonly receipt: SignedReceipt }
  | { readonly expected: OfferedEnvoy }
);

/** The offer of an envoy that is held or granted. */
export function offerOf(record: EnvoyRecord, by: PlacedBy): Offer {
  const { envoy, hostname, state } = record;
  if (state.type === "held") return { receipt: state.receipt, by };
  const placement = placementOf(record);
  return { expected: { envoy, hostname, placement, base: acceptedOf(record) ?? placement }, by };
}

export function offeredIn(offer: Offer): OfferedEnvoy {
  if ("expected" in offer) return offer.expected;
  const { envoy, hostname, placement } = offer.receipt.message;
  return { envoy, hostname, placement, base: placement };
}

export type OfferDecision =
  | { readonly type: "took"; readonly write: EnvoyRecord | null }
  /** This bolt knows that the agent has taken a higher placement than the source has on record. */
  | { readonly type: "superseded"; readonly by: Placement; readonly receipt: SignedReceipt | null };

/** Decides at the target of a hand-over. The offer is taken unless the agent is known to have gone further. */
export function onOffer(record: EnvoyRecord | undefined, offer: Offer, self: BoltId): OfferDecision {
  const { envoy, hostname, placement, base } = offeredIn(offer);
  const accepted = record === undefined ? null : acceptedOf(record);
  // A removal at the offered placement itself voids the offer. Any other record needs a higher placement to do so.
  const least = record?.state.type === "removed" ? 0 : 1;
  if (accepted !== null && comparePlacements(accepted, placement) >= least) {
    return { type: "superseded", by: accepted, receipt: record?.state.type === "held" ? record.state.receipt : null };
  }
  const state: Granted = { type: "granted", how: "offered", placement: handedTo(placement, self), base };
  const { by: placedBy } = offer;
  const promise = { envoy, hostname, placedBy, token: record?.token ?? null, ...earlierTokensOf(record), state };
  return { type: "took", write: record !== undefined && isRepeat(record, promise) ? null : promise };
}

/** The highest placement that the agent is known to have taken. */
function acceptedOf({ state }: EnvoyRecord): Placement | null {
  switch (state.type) {
    case "granted":
      return state.base;
    case "held":
      return state.receipt.message.placement;
    case "moved":
      return state.agent === "arrived" ? state.to : null;
    case "removed":
      return state.last;
  }
}

function isRepeat(record: EnvoyRecord, promise: EnvoyRecord): boolean {
  const isSame =
    record.state.type === "granted" && record.state.how === "offered" && record.placedBy === promise.placedBy;
  return isSame && record.hostname === promise.hostname && isSamePlacement(placementOf(record), placementOf(promise));
}

/** The record at the source after the target has taken its offer. */
export function handedOverRecord(record: EnvoyRecord, target: BoltId, isPushed: boolean): EnvoyRecord {
  const to = handedTo(placementOf(record), target);
  return { ...record, state: { type: "moved", to, agent: isPushed ? "pushed" : "underway" } };
}

/** The state of an envoy whose agent has taken this placement of another bolt. */
export function arrivedState(to: Placement): Moved {
  return { type: "moved", to, agent: "arrived" };
}

/** Defaults for an envoy without an earlier record. */
const unknown = { placedBy: "route", token: null } as const;
