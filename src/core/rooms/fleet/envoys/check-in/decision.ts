/**
 * Decides what a bolt does with a check-in. Nothing is changed or sent here; check-in.ts carries the decision out.
 *
 * Nearly always the agent presents the placement on record, and is served. For any other agent the first of these steps
 * that applies decides:
 *
 *   1. its record cannot be written now         it is told to come back
 *   2. its signed statements are invalid        it is refused
 *   3. this bolt is a standby                   the copies of its primaries are asked first (copy-lookup.ts)
 *   4. it is being handed over                  it is redirected to the target (redirects.ts)
 *   5. a removed bolt placed it, unconfirmed    it waits for an operator (unconfirmed.ts)
 *   6. otherwise                                its record and its placement decide (placement-transitions.ts)
 *
 * A banned machine is refused before all that. From step 4 on, a removal in the log counts like a tombstone here (enforcement.ts).
 */
import type { AgentReply, CheckIn } from "../../../../fleet-model/agent.ts";
import {
  canRise,
  compareHeights,
  comparePlacements,
  isSamePlacement,
  type Placement,
} from "../../../../fleet-model/placement.ts";
import { placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import type { SignedReceipt } from "../../../../fleet-model/statement.ts";
import { required } from "../../../../kernel/assert.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import type { Refusal } from "../../../../kernel/refusal.ts";
import { isLost } from "../../../../roster/view.ts";
import { whyNotAccepted } from "../../../accepted-bolts.ts";
import type { World } from "../../../context.ts";
import {
  decideLifted,
  decidePlacement,
  regrantedRecord,
  isOfThisSpanner,
  type PlacementContext,
  type PlacementDecision,
  type PresentedPlacement,
} from "../records/placement-transitions.ts";
import { hasCurrentAssignment, isFull, mustWait, type Redirect } from "../records/record-writer.ts";
import type { ServedEnvoy } from "../records/served-envoy.ts";
import * as refusals from "../refusals.ts";
import { needsCopiesForEnvoy } from "../standby/copy-lookup.ts";
import type { EnvoysRoom } from "../state.ts";
import { redirectToStandby, redirectToTarget } from "./redirects.ts";
import { elsewhereReply, placedReply, waitReply } from "./replies.ts";
import { conflictOf, judgeAssignment, type Unconfirmed } from "./unconfirmed.ts";
import { recordForCheckIn } from "../removals/enforcement.ts";
import { bannedRefusal } from "../ephemeral/bans.ts";
import type { FleetWorld } from "../../world.ts";

export type CheckInDecision =
  /** The agent gets its policy, and nothing is written. */
  | { readonly type: "serve" }
  /** The agent gets this reply at once, and nothing is written. */
  | { readonly type: "reply"; readonly reply: AgentReply }
  /** The check-in is decided anew once the copies have been read. */
  | { readonly type: "ask-copies" }
  /** The record is stored, and then the agent is answered. */
  | { readonly type: "write"; readonly record: EnvoyRecord; readonly answer: "serve" | "placed" | "elsewhere" }
  | { readonly type: "redirect"; readonly redirect: Redirect }
  | Unconfirmed
  /** The agent asks to be adopted. A standby counts such agents, whatever is decided `next`. */
  | { readonly type: "count-asking"; readonly next: CheckInDecision }
  /** Only a bolt that has left vouches for the envoy. The operator is notified, whatever is decided `next`. */
  | { readonly type: "believe-former-bolt"; readonly issuer: BoltId; readonly next: CheckInDecision };

/** One object for all check-ins, so that deciding the usual one allocates nothing. */
const serveAsUsual: CheckInDecision = { type: "serve" };

/** `hasAskedCopies` is true when the check-in is decided anew after `ask-copies`. */
export function decideCheckIn(
  room: EnvoysRoom,
  envoy: EnvoyId,
  request: CheckIn,
  world: FleetWorld,
  hasAskedCopies: boolean,
): CheckInDecision {
  const isUsual = !isChanging(room, envoy) && isServed(room.served.get(envoy), request, world);
  return isUsual ? serveAsUsual : decideUnserved(room, envoy, request, world, hasAskedCopies);
}

/** Whether the record is being stored, or has to be rewritten for a removal or a ban. */
function isChanging({ writing, removals: { overruled }, ephemeral: { banned } }: EnvoysRoom, envoy: EnvoyId): boolean {
  return writing.has(envoy) || (overruled.size > 0 && overruled.has(envoy)) || (banned.size > 0 && banned.has(envoy));
}

/** Whether a tombstone for this placement is being stored because the log has the removal, which is final already. */
function isBeingStruck({ writing, removals }: EnvoysRoom, envoy: EnvoyId, held: Placement): boolean {
  const state = removals.overruled.has(envoy) ? writing.get(envoy)?.state : undefined;
  return state?.type === "removed" && comparePlacements(held, state.last) <= 0;
}

/** Steps 1 to 3. They are kept out of `decideCheckIn`, so that it is small enough for V8 to inline. */
function decideUnserved(
  room: EnvoysRoom,
  envoy: EnvoyId,
  request: CheckIn,
  world: FleetWorld,
  hasAskedCopies: boolean,
): CheckInDecision {
  if (isBeingStruck(room, envoy, request.held)) return refuse(refusals.envoyRemoved(request.hostname));
  // The name on record goes first, since a check-in without statements proves none.
  const key = room.ledger.get(envoy)?.record ?? { envoy, hostname: request.hostname };
  if (room.ledger.log.isBanned(key)) return refuse(bannedRefusal(key));
  if (mustWait(room, envoy)) return wait(refusals.busy, 1_000);
  const wrong = whyInvalid(envoy, request, world);
  if (wrong !== null) return refuse(refusals.statementInvalid(wrong));
  if (!hasAskedCopies && needsCopiesForEnvoy(room, envoy, request, world)) return { type: "ask-copies" };
  const next = decideWhere(room, { envoy, ...request }, world);
  return request.adoptionRequest === null ? next : { type: "count-asking", next };
}

/** Steps 4 to 6: where an agent with valid statements belongs. */
function decideWhere(room: EnvoysRoom, presented: PresentedPlacement & CheckIn, world: FleetWorld): CheckInDecision {
  const { record, isLifted } = recordForCheckIn(room.ledger, presented, world);
  const redirect = record?.state.type === "removed" ? null : redirectToTarget(room, presented, world);
  if (redirect !== null) return { type: "redirect", redirect };
  const isReadmitted = isLifted && record !== undefined;
  const conflict = isReadmitted ? conflictOf(room, presented, world) : null;
  if (conflict !== null) return refuse(conflict);
  const context = placementContext(world);
  const placement = isReadmitted
    ? decideLifted(record, presented, context)
    : decidePlacement(record, presented, context);
  const isWritten = "write" in placement && placement.write !== null;
  const objection = isWritten ? judgeAssignment(room, presented, world) : null;
  if (objection?.type === "unconfirmed") return objection;
  const next = decideAnswer(room, placement, presented, world);
  return objection === null ? next : { type: "believe-former-bolt", issuer: objection.issuer, next };
}

/** Applies the limits and the settings of this bolt to what the record has decided. */
function decideAnswer(
  room: EnvoysRoom,
  placement: PlacementDecision,
  { envoy, hostname, held }: PresentedPlacement,
  world: FleetWorld,
): CheckInDecision {
  if (placement.type === "show") return { type: "reply", reply: { type: "show" } };
  if (placement.type === "removed") return refuse(refusals.envoyRemoved(hostname));
  const { type: answer, write } = placement;
  if (answer === "elsewhere" && write === null)
    return { type: "reply", reply: elsewhereReply(room.reportedBy, held, world) };
  const entry = room.ledger.get(envoy);
  const onRecord = answer === "placed" ? entry?.record : undefined;
  const record = required(write ?? onRecord, "a changed placement has no record to write");
  // Any member's report can change a record, so the bolt that it names may be one that is not trusted here (KE-8).
  const rejected = answer === "placed" ? whyNotAccepted(placementOf(record).owner, world) : null;
  if (rejected !== null) {
    // A restored agent was adopted twice, and the other adopter has won the tie. It cannot be sent there, so it stays.
    const isTie = held.owner === world.self && compareHeights(placementOf(record), held) === 0;
    return isTie ? { type: "write", record: regrantedRecord(record, held.owner), answer } : refuse(rejected);
  }
  if (entry === undefined && isFull(room)) return wait(refusals.tooManyEnvoys, 60_000);
  if (answer !== "placed") return { type: "write", record, answer };
  // An adoption on record is not redirected: the agent may have received it already.
  const redirect = write === null ? null : redirectToStandby(room, write, world);
  if (redirect !== null) {
    const distrusted = whyNotAccepted(redirect.to.placement.owner, world);
    return distrusted === null ? { type: "redirect", redirect } : wait(distrusted, 5_000);
  }
  if (write === null && entry?.assignment && hasCurrentAssignment(entry, world))
    return { type: "reply", reply: placedReply(room, record, entry.assignment) };
  return { type: "write", record, answer };
}

function wait(refusal: Refusal, retryMs: number): CheckInDecision {
  return { type: "reply", reply: waitReply(refusal, retryMs) };
}

function refuse(refusal: Refusal): CheckInDecision {
  return { type: "reply", reply: { type: "refused", refusal } };
}

/** Whether the agent presents exactly the placement it is served by, of this spanner (PL-3). */
export function isServed(
  served: ServedEnvoy | undefined,
  { held, receipt = null }: { readonly held: Placement; readonly receipt?: SignedReceipt | null },
  { roster }: World,
): served is ServedEnvoy {
  if (served === undefined || !isSamePlacement(served.placement, held)) return false;
  return isOfThisSpanner(served, receipt, roster.view());
}

/**
 * Why the signed statements of a check-in are invalid; null when they hold. They must be of this agent and the
 * placement it presents. A receipt may be of a spanner that this bolt was in before, or will be in again; an adoption
 * request is for this spanner alone. An agent signs its receipts itself, so one counts only beside the assignment it
 * answers, of a bolt that is or was a member (PL-24).
 */
function whyInvalid(envoy: EnvoyId, request: CheckIn, { self, roster }: World): string | null {
  const { hostname, held, receipt, assignment, adoptionRequest } = request;
  const view = roster.view();
  if (!canRise(held)) return refusals.placementTooHigh;
  if (adoptionRequest !== null && adoptionRequest.message.genesis !== view.genesis) return "it is of another spanner";
  for (const statement of [receipt, assignment, adoptionRequest]) {
    if (statement === null) continue;
    const { message } = statement;
    if (message.envoy !== envoy) return "it is of another agent";
    if (message.hostname !== hostname) return "it is of another hostname";
    if (comparePlacements(message.placement, held) !== 0) return "it is of another placement";
  }
  if (receipt === null && adoptionRequest === null) return null;
  if (assignment === null) return "without the assignment it answers it proves nothing";
  const { issuer, genesis } = assignment.message;
  if (receipt !== null && receipt.message.genesis !== genesis) return "it is of another spanner than its assignment";
  return issuer === self || view.byId.has(issuer) ? null : "no bolt that is known here placed it there";
}

/** A fenced bolt, or one that is no member, adopts no envoys. A drained one does, and hands them on. */
function isAdopting({ phase, roster, self }: World): boolean {
  return phase === "member" && self !== null && !roster.view().fenced.has(self);
}

function placementContext(world: FleetWorld): PlacementContext {
  const view = world.roster.view();
  return {
    self: world.self ?? ("" as NonNullable<FleetWorld["self"]>),
    genesis: view.genesis,
    mayAdopt: (owner) => isAdopting(world) && isLost(view, owner),
    higherPlacement: (key, held) => {
      const above = view.members
        .flatMap(({ id }) => world.locationsFrom(id, key))
        .filter(({ placement }) => comparePlacements(placement, held) > 0)
        .sort((a, b) => comparePlacements(b.placement, a.placement));
      return above[0]?.state === "removed" ? "removed" : (above[0]?.placement ?? null);
    },
  };
}
