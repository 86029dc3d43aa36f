/**
 * The log writer: takes the queued orders one by one, drafts the row of each after checking it at that moment, and
 * answers its caller. The one place that knows every kind of order.
 */
import { assertNever, required } from "../../kernel/assert.ts";
import { done, refused, type Outcome, type Refusal } from "../../kernel/refusal.ts";
import type { Secret } from "../../kernel/verified.ts";
import type { Signed, StoreFailure, Write } from "../../protocol/durable.ts";
import { genesisHeader } from "../../roster/roster.ts";
import type { Genesis, PublishPolicy, RowDraft, SignedRow } from "../../roster/row.ts";
import type { CallId, Fact, World } from "../context.ts";
import { failedWrite, whyNoWrites } from "../storage.ts";
import { countStatement, checkPace } from "./answers.ts";
import { draftClaim, draftPin, onClaimFailed, onClaimed, onPinned } from "./claim.ts";
import { draftGenesis, draftStandalone, onFounded, onFoundingFailed } from "./found.ts";
import { draftMint, draftRevoke, onMinted, onRevoked } from "./invite.ts";
import { draftLeave, onLeaveSettled } from "./leave.ts";
import { draftAdmit, onAdmitFailed, onAdmitSettled } from "./redeem.ts";
import * as refusals from "./refusals.ts";
import { draftRemove, onRemoveSettled } from "./remove.ts";
import { isMember } from "./standing.ts";
import {
  finishRow,
  queueRow,
  startNextRow,
  type MembershipContext,
  type MembershipRoom,
  type LogOrder,
} from "./state.ts";
import { draftReturn, draftTakeover, onFenced, onReturnSettled } from "./declare-dead.ts";
import { draftRecovery, onRecoverySettled } from "./recovery-key.ts";
import { draftStandby, onStandbyNamed } from "./pairing.ts";
import { draftPromotion, onPromoted } from "./promote.ts";

/** Starts the next order that still holds; called after every input of the room. */
export function writeNext(room: MembershipRoom, ctx: MembershipContext): void {
  // Between two spanners there is no log to write in.
  if (room.state.change.phase === "taking") return;
  for (let order = startNextRow(room.state); order !== undefined; order = startNextRow(room.state)) {
    const drafted = checkPace(order, room.state, ctx.world.now) ?? draftOf(order, room, ctx.world);
    if (drafted.ok) {
      countStatement(order, room.state, ctx.world.now);
      const as = signerOf(order);
      // Before its founding a server has at most the roster of a standalone one, which ends here.
      const startsOver = order.type === "genesis" && ctx.world.roster.size() > 0;
      const writes = [...(startsOver ? [{ type: "reset" } as const] : []), ...writesOf(order)];
      return ctx.store(writes, [{ type: "row", draft: drafted.value, as }], { type: "row", forCall: callOf(order) });
    }
    finishRow(room.state);
    settle(order, drafted, room, ctx);
  }
}

function callOf(order: LogOrder): CallId | null {
  if ("requester" in order) return order.requester.call;
  return "call" in order ? order.call : null;
}

/** The row under way is on disk and in the roster. */
export function onRowStored(signed: readonly Signed[], room: MembershipRoom, ctx: MembershipContext): void {
  const order = required(finishRow(room.state), "a row was stored that was not being written");
  const first = signed[0];
  if (first?.type !== "row") return settle(order, refused(failedWrite("stopped")), room, ctx);
  settle(order, done(first.row), room, ctx);
}

/** The row under way did not reach the disk, as far as is known. */
export function onRowFailed(why: StoreFailure, room: MembershipRoom, ctx: MembershipContext): void {
  const order = required(finishRow(room.state), "a row failed that was not being written");
  if (order.type === "admit") return onAdmitFailed(order, why, room, ctx);
  if (order.type === "genesis") return onFoundingFailed(order.call, why, room, ctx);
  settle(order, refused(failedWrite(why)), room, ctx);
}

const withdrawn: Refusal = {
  code: "WITHDRAWN",
  message: "The change was dropped, because it is no longer needed or this server is no longer a member.",
};

function draftOf(order: LogOrder, room: MembershipRoom, world: World): Outcome<RowDraft> {
  switch (order.type) {
    case "genesis":
      return done(foundingDraft(draftGenesis(order, world), world));
    case "standalone":
      return done(foundingDraft(draftStandalone(world), world));
    case "mint":
      return withHead(draftMint(order, room, world), world);
    case "revoke":
      return withHead(draftRevoke(order, world), world);
    case "admit": {
      const admit = draftAdmit(order, room, world);
      return withHead(admit === null ? refused(withdrawn) : done(admit), world);
    }
    case "claim":
      return withHead(draftClaim(order, room, world), world);
    case "policy":
      return withHead(draftPolicy(order, world), world);
    case "rollback":
      return withHead(isMember(world) && whyNoWrites(world) === null ? done(order.body) : refused(withdrawn), world);
    case "takeover":
      return withHead(draftTakeover(order, room, world), world);
    case "promote":
      return withHead(draftPromotion(order, room, world), world);
    case "standby":
      return withHead(isMember(world) ? done(draftStandby(world)) : refused(withdrawn), world);
    case "return":
      return withHead(draftReturn(world), world);
    case "pin":
      return withHead(draftPin(order, world), world);
    case "recovery":
      return withHead(draftRecovery(order, world), world);
    case "leave":
      return withHead(draftLeave(order, world), world);
    case "remove": {
      const origin = order.recovery?.publicKey ?? world.self;
      return withHead(draftRemove(order, world), world, origin);
    }
    default:
      return assertNever(order);
  }
}

function foundingDraft(body: Genesis, { self, incarnation, wallMs }: World): RowDraft {
  return { header: genesisHeader(required(self, "a founding bolt has no key"), incarnation, wallMs), body };
}

/** Appends the body to its author's log as held now. */
function withHead(
  body: Outcome<RowDraft["body"]>,
  world: World,
  origin: World["self"] = world.self,
): Outcome<RowDraft> {
  if (!body.ok) return body;
  const author = required(origin, "a server in spanner mode has no key");
  const header = world.roster.nextHeader(author, world.incarnation, world.wallMs);
  return done({ header, body: body.value });
}

function signerOf(order: LogOrder): Secret | null {
  return order.type === "remove" ? (order.recovery?.seed ?? null) : null;
}

/** Answers the caller: the row, or why there is none. */
function settle(order: LogOrder, outcome: Outcome<SignedRow>, room: MembershipRoom, ctx: MembershipContext): void {
  switch (order.type) {
    case "genesis":
      return outcome.ok ? onFounded(order, outcome.value, room, ctx) : refuse(order.call, outcome.refusal, ctx);
    case "standalone":
    case "rollback":
      return;
    case "mint":
      return outcome.ok ? onMinted(order, outcome.value, room, ctx) : refuse(order.call, outcome.refusal, ctx);
    case "revoke":
      return outcome.ok ? onRevoked(order, room, ctx) : refuse(order.call, outcome.refusal, ctx);
    case "admit":
      return onAdmitSettled(order, outcome.ok ? outcome.value : null, room, ctx);
    case "claim":
      return outcome.ok ? onClaimed(order, ctx) : onClaimFailed(order, outcome.refusal, ctx);
    case "policy":
      return onPolicySettled(order, outcome, ctx);
    case "takeover":
      return outcome.ok ? onFenced(order, outcome.value, ctx) : refuse(order.call, outcome.refusal, ctx);
    case "promote":
      return outcome.ok ? onPromoted(order, outcome.value, ctx) : refuse(order.call, outcome.refusal, ctx);
    case "standby":
      return outcome.ok ? onStandbyNamed(outcome.value, ctx) : undefined;
    case "return":
      return onReturnSettled(order, outcome, ctx);
    case "pin":
      return outcome.ok ? onPinned(order, outcome.value, ctx) : refuse(order.call, outcome.refusal, ctx);
    case "recovery":
      return onRecoverySettled(order, outcome, ctx);
    case "leave":
      return onLeaveSettled(order, outcome, room, ctx);
    case "remove":
      return onRemoveSettled(order, outcome, ctx);
    default:
      return assertNever(order);
  }
}

function refuse(call: CallId, refusal: Refusal, ctx: MembershipContext): void {
  ctx.respond(call, { type: "refused", refusal, row: null });
}

type PolicyOrder = Extract<LogOrder, { type: "policy" }>;

export function onPublish(
  { call, tree, bytes, comment, above, rollback }: Extract<Fact, { type: "publish" }>,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  if (rollback !== undefined) queueRow(room.state, { type: "rollback", body: { kind: "rollback", tree, ...rollback } });
  if (queueRow(room.state, { type: "policy", call, tree, bytes, comment, above })) return;
  ctx.offer({ type: "published", call, outcome: refused(refusals.busy) });
}

export function draftPolicy({ tree, comment, above }: PolicyOrder, world: World): Outcome<PublishPolicy> {
  if (!isMember(world)) return refused(refusals.notAMember(world.phase));
  const noWrites = whyNoWrites(world);
  if (noWrites !== null) return refused(noWrites);
  const highest = world.roster.view().policies.reduce((most, { version }) => Math.max(most, version), above);
  // A policy with the largest number keeps no bolt from publishing: rows decide what is live, numbers are for people
  // (T13).
  return done({ kind: "policy", version: Math.min(highest + 1, Number.MAX_SAFE_INTEGER), tree, comment });
}

/** The writes in the transaction of the row: the bytes of a policy (PO-10). */
export function writesOf(order: LogOrder): readonly Write[] {
  return order.type === "policy" ? [{ type: "policy", digest: order.tree, bytes: order.bytes }] : [];
}

export function onPolicySettled({ call }: PolicyOrder, outcome: Outcome<SignedRow>, ctx: MembershipContext): void {
  if (!outcome.ok) return ctx.offer({ type: "published", call, outcome });
  const { id, body } = outcome.value.message;
  const version = body.kind === "policy" ? body.version : 0;
  ctx.offer({ type: "published", call, outcome: done({ row: id, version }) });
}
