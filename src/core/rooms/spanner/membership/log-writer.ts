/**
 * Writes this bolt's own rows, one order at a time. It takes each queued order, checks it again, drafts and stores its
 * row, and answers its caller. This is the only file that knows every kind of order.
 */
import { assertNever, required } from "../../../kernel/assert.ts";
import { done, refused, type Outcome, type Refusal } from "../../../kernel/refusal.ts";
import type { Secret } from "../../../kernel/verified.ts";
import type { Signed, StoreFailure } from "../../../protocol/durable.ts";
import { genesisHeader } from "../../../roster/roster.ts";
import { encodeRow, rowIdOfPayload } from "../../../roster/row-codec.ts";
import type { Genesis, RowDraft, RowHeader, SignedRow } from "../../../roster/row.ts";
import { numbered } from "../../../roster/policy-numbers.ts";
import { draftVouch } from "../../../roster/vouch.ts";
import type { CallId, World } from "../../context.ts";
import { failedWrite, whyNoWrites } from "../../storage.ts";
import type { Append } from "../events.ts";
import type { SpannerWorld } from "../world.ts";
import { countStatement, checkPace } from "./answers.ts";
import { claimRows, draftClaim, draftPin, onClaimFailed, onClaimed, onPinned } from "./claim.ts";
import { draftGenesis, draftStandalone, foundersRest, onFounded, onFoundingFailed } from "./found.ts";
import { draftMint, draftRevoke, onMinted, onRevoked } from "./invite.ts";
import { draftLeave, onLeaveSettled } from "./leave.ts";
import { draftAdmit, onAdmitFailed, onAdmitSettled } from "./redeem.ts";
import * as refusals from "./refusals.ts";
import { draftRemove, onRemoveSettled } from "./remove.ts";
import { isMember } from "./own-phase.ts";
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
import { draftStandIns } from "./stand-ins.ts";
import { draftPromotion, onPromoted } from "./promote.ts";

/** Starts the next order that passes its checks. Called after every input of the room. */
export function writeNext(room: MembershipRoom, ctx: MembershipContext): void {
  // While a join stores its rows, this bolt is between two spanners and has no log to append to.
  if (room.state.change.phase === "taking") return;
  // Rows that nobody has ordered wait like orders, unless an emergency is queued behind them (BK-102).
  if (ctx.world.restore.holdsOrders() && room.state.logWriter.queue.every((order) => callOf(order) === null)) return;
  for (let order = startNextRow(room.state); order !== undefined; order = startNextRow(room.state)) {
    const drafted = checkPace(order, room.state, ctx.world.now) ?? draftOf(order, room, ctx.world);
    if (drafted.ok) {
      countStatement(order, room.state, ctx.world.now);
      const as = signerOf(order);
      // A server that founds a spanner may still have its standalone roster, which is discarded here.
      const startsOver = order.type === "genesis" && ctx.world.roster.size() > 0;
      const writes = [
        ...(startsOver ? [{ type: "reset" } as const] : []),
        ...((order.type === "append" && order.writes) || []),
      ];
      const drafts = rowsOf(order, drafted.value, ctx.world).map((draft) => ({ type: "row", draft, as }) as const);
      return ctx.store(writes, drafts, { type: "row", forCall: callOf(order) });
    }
    finishRow(room.state);
    settle(order, drafted, room, ctx);
  }
}

/**
 * The rows of an order, each after the one before. They are stored together: an announcement that a failed publish left
 * behind would apply to the next publish of the same bytes, and half a change of patterns would orphan hostnames.
 */
function rowsOf(order: LogOrder, own: RowDraft, world: World): RowDraft[] {
  const rows: RowDraft[] = [];
  for (const body of bodiesOf(order, own.body, world)) {
    const last = rows.at(-1);
    rows.push({ header: last === undefined ? own.header : headerAfter(last), body });
  }
  return rows;
}

function bodiesOf(order: LogOrder, own: RowDraft["body"], world: World): readonly RowDraft["body"][] {
  if (order.type === "append") return [...(order.before ?? []), own];
  if (order.type === "claim" && own.kind === "claim") return claimRows(order, own, world);
  return order.type === "genesis" ? [own, ...foundersRest(world)] : [own];
}

function headerAfter({ header, body }: RowDraft): RowHeader {
  const id = rowIdOfPayload(encodeRow(header, body));
  return { ...header, genesis: header.genesis ?? id, seq: header.seq + 1, prev: id, seen: id, rank: header.rank + 1 };
}

function callOf(order: LogOrder): CallId | null {
  if ("requester" in order) return order.requester.call;
  return "call" in order ? order.call : null;
}

/** The row under way is on disk and in the roster. */
export function onRowStored(signed: readonly Signed[], room: MembershipRoom, ctx: MembershipContext): void {
  const order = required(finishRow(room.state), "a row was stored that was not being written");
  const last = signed.at(-1);
  if (last?.type !== "row") return settle(order, refused(failedWrite("stopped")), room, ctx);
  settle(order, done(last.row), room, ctx);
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

function draftOf(order: LogOrder, room: MembershipRoom, world: SpannerWorld): Outcome<RowDraft> {
  switch (order.type) {
    case "genesis":
      return done(foundingDraft(draftGenesis(order, world), world));
    case "standalone":
      return done(foundingDraft(draftStandalone(world), world));
    case "mint":
      return withHeader(draftMint(order, room, world), world);
    case "revoke":
      return withHeader(draftRevoke(order, world), world);
    case "admit": {
      const admit = draftAdmit(order, room, world);
      return withHeader(admit === null ? refused(withdrawn) : done(admit), world);
    }
    case "claim":
      return withHeader(draftClaim(order, room, world), world);
    case "append": {
      const refusal = whyNoRow(world);
      return withHeader(refusal === null ? done(numbered(order.body, world.roster.view())) : refused(refusal), world);
    }
    case "takeover":
      return withHeader(draftTakeover(order, room, world), world);
    case "promote":
      return withHeader(draftPromotion(order, room, world), world);
    case "standby":
      return withHeader(isMember(world) ? done(draftStandby(world)) : refused(withdrawn), world);
    case "stand-ins": {
      const body = draftStandIns(world);
      return withHeader(body === null ? refused(withdrawn) : done(body), world);
    }
    case "vouch": {
      const { roster, self, incarnation, wallMs } = world;
      const draft = self === null || whyNoRow(world) !== null ? null : draftVouch(roster, self, incarnation, wallMs);
      return draft === null ? refused(withdrawn) : done(draft);
    }
    case "return":
      return withHeader(draftReturn(world), world);
    case "pin":
      return withHeader(draftPin(order, world), world);
    case "recovery":
      return withHeader(draftRecovery(order, world), world);
    case "leave":
      return withHeader(draftLeave(order, world), world);
    case "remove": {
      const origin = order.recovery?.publicKey ?? world.self;
      return withHeader(draftRemove(order, world), world, origin);
    }
    default:
      return assertNever(order);
  }
}

function foundingDraft(body: Genesis, { self, incarnation, wallMs }: World): RowDraft {
  return { header: genesisHeader(required(self, "a founding bolt has no key"), incarnation, wallMs), body };
}

/** Adds the header that appends the body to its author's log. */
function withHeader(
  body: Outcome<RowDraft["body"]>,
  world: World,
  origin: World["self"] = world.self,
): Outcome<RowDraft> {
  if (!body.ok) return body;
  const author = required(origin, "a server in spanner mode has no key");
  const header = world.roster.nextHeader(author, world.incarnation, world.wallMs);
  return done({ header, body: body.value });
}

/** The secret of the recovery key if that key signs the row; null means this bolt's own key. */
function signerOf(order: LogOrder): Secret | null {
  return order.type === "remove" ? (order.recovery?.seed ?? null) : null;
}

/** Answers the caller of an order with the row, or with the reason why none was written. */
function settle(order: LogOrder, outcome: Outcome<SignedRow>, room: MembershipRoom, ctx: MembershipContext): void {
  switch (order.type) {
    case "genesis":
      return outcome.ok ? onFounded(order, outcome.value, room, ctx) : ctx.refuse(order.call, outcome.refusal);
    case "standalone":
    case "stand-ins":
    case "vouch":
      return;
    case "mint":
      return outcome.ok ? onMinted(order, outcome.value, room, ctx) : ctx.refuse(order.call, outcome.refusal);
    case "revoke":
      if (outcome.ok) return onRevoked(order, room, ctx);
      return order.call === null ? undefined : ctx.refuse(order.call, outcome.refusal);
    case "admit":
      return onAdmitSettled(order, outcome.ok ? outcome.value : null, room, ctx);
    case "claim":
      return outcome.ok ? onClaimed(order, ctx) : onClaimFailed(order, outcome.refusal, ctx);
    case "append":
      return ctx.emit({ type: "appended", call: order.call, kind: order.body.kind, outcome });
    case "takeover":
      return outcome.ok ? onFenced(order, outcome.value, ctx) : ctx.refuse(order.call, outcome.refusal);
    case "promote":
      return outcome.ok ? onPromoted(order, outcome.value, ctx) : ctx.refuse(order.call, outcome.refusal);
    case "standby":
      return outcome.ok ? onStandbyNamed(outcome.value, ctx) : undefined;
    case "return":
      return onReturnSettled(order, outcome, ctx);
    case "pin":
      return outcome.ok ? onPinned(order, outcome.value, ctx) : ctx.refuse(order.call, outcome.refusal);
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

/** Queues a row that another room wants written. */
export function onAppend(order: Append, room: MembershipRoom, ctx: MembershipContext): void {
  if (!queueRow(room.state, order)) settle(order, refused(refusals.busy), room, ctx);
}

function whyNoRow(world: SpannerWorld): Refusal | null {
  return isMember(world) ? whyNoWrites(world) : refusals.notAMember(world.phase);
}
