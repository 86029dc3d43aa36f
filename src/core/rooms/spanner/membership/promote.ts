/**
 * Carries out `server promote`: a standby writes the TAKEOVER row of its primary (SB-30). A mistaken promotion loses
 * nothing, so it does not wait until the primary is stale. It is enough that no stream to the primary is open, here or
 * at two other bolts.
 *
 *   requested --> the primary and two others are asked --no sign of life, a whole copy--> TAKEOVER
 */
import type { BoltId } from "../../../kernel/id.ts";
import { done, refused, type Outcome, type Refusal } from "../../../kernel/refusal.ts";
import { ofMs } from "../../../kernel/time.ts";
import { whyStuck } from "../../../protocol/disk-advice.ts";
import type { Promote } from "../../../protocol/pair.ts";
import { findBolt, nameOf, ownName } from "../../../roster/names.ts";
import { pairingOf } from "../../../roster/pairs.ts";
import type { SignedRow, Takeover } from "../../../roster/row.ts";
import { hasDeparted } from "../../../roster/view.ts";
import type { CallId, World } from "../../context.ts";
import type { MemberReply } from "../../gather.ts";
import { whyNoWrites } from "../../storage.ts";
import type { SpannerWorld } from "../world.ts";
import { boltsToProbe } from "./declare-dead.ts";
import * as refusals from "./refusals.ts";
import { isMember } from "./own-phase.ts";
import { queueRow, type LogOrder, type MembershipContext, type MembershipRoom, type PromotionProbe } from "./state.ts";

type PromoteOrder = Extract<LogOrder, { type: "promote" }>;

/** After its own start a standby needs this long to open a stream. */
const dialingUs = ofMs(3_000);

export function onPromote(call: CallId, request: Promote, ctx: MembershipContext): void {
  const { world } = ctx;
  const found = primaryOf(request.bolt, world);
  if (!found.ok) return ctx.refuse(call, found.refusal);
  const target = found.value;
  const [row] = world.roster.view().fenced.get(target) ?? [];
  if (row !== undefined) return ctx.respond(call, { type: "promoted", target, row, dryRun: request.dryRun });
  const question = { kind: "probe", bolts: boltsToProbe(target, ctx), request: { type: "peer-view" } } as const;
  ctx.gather(call, question, { ...request, target });
}

/**
 * The primary to take over from: the one that `text` names, or without a name the only one this server stands by for.
 */
function primaryOf(text: string | null, world: World): Outcome<BoltId> {
  const view = world.roster.view();
  const primaries = pairingOf(view, world.self).primaries.filter((bolt) => !hasDeparted(view, bolt));
  const own = ownName(world);
  const names = primaries.map((bolt) => nameOf(world, bolt)).join(", ");
  if (text === null && primaries.length > 1) {
    const message = `This server is the standby for several servers: ${names}.`;
    return refused({ code: "BOLT_AMBIGUOUS", message, next: "vigocli server promote PRIMARY" });
  }
  const found = text === null ? null : findBolt(view, text);
  const target = primaries.find((bolt) => found === null || (found.ok && found.value.id === bolt));
  if (target === undefined) {
    const whom = names === "" ? "no server" : `${names} only`;
    const message = `This server (${own}) is the standby for ${whom}; nothing was changed.`;
    const next =
      "run this command on the standby, with the name of the primary. To see the roles, run vigocli peer status";
    return refused({ code: "NOT_STANDBY", message, ...(text === null ? {} : { value: text }), next });
  }
  if (world.self === null || !view.fenced.has(world.self)) return done(target);
  const message =
    "This server has itself been declared dead, so it cannot take over any machines; nothing was changed.";
  return refused({
    code: "TARGET_FENCED",
    message,
    next: `run \`vigocli peer return ${own}\`, then promote this server`,
  });
}

/** Queues the TAKEOVER once the primary and the other bolts were asked, unless something speaks against it. */
export function onPrimaryProbed(
  call: CallId,
  probe: PromotionProbe,
  replies: readonly MemberReply[],
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const { target, dryRun } = probe;
  const refusal = whyAlive(target, replies, room, ctx.world) ?? whyNoCopy(probe, ctx.world) ?? whyNoWrites(ctx.world);
  if (refusal !== null) return ctx.refuse(call, refusal);
  // SB-38: the rows that the primary acknowledged must be in effect here before its machines arrive.
  if (room.state.copyReadings.get(target)?.isDone === false && !probe.withoutCopy)
    return ctx.refuse(call, stillReading(nameOf(ctx.world, target)));
  if (dryRun) return ctx.respond(call, { type: "promoted", target, row: null, dryRun });
  if (!queueRow(room.state, { type: "promote", call, target })) ctx.refuse(call, refusals.busy);
}

/** Refuses if the primary shows a sign of life, or if this server has not run long enough to tell. */
function whyAlive(
  target: BoltId,
  replies: readonly MemberReply[],
  { neighbors }: MembershipRoom,
  world: World,
): Refusal | null {
  const name = nameOf(world, target);
  const { disk = [], isDiskFailed = false } = neighbors.diskOf(target);
  const stuck = whyStuck(name, disk, isDiskFailed);
  const alive = (what: string, againS: number | null): Refusal => ({
    ...refusals.notDead(`The primary ${name}`, stuck === null ? what : `${what}, although ${stuck.why}`, againS),
    next: stuck?.next ?? `stop the primary first or, for a planned change, run vigocli peer switchover ${name}`,
  });
  if (replies.some(({ bolt, reply }) => bolt === target && reply !== null)) return alive("it answers", null);
  // A stream to a machine that lost power ends within seconds, so the caller is told to retry.
  if (world.links.has(target)) return alive("it is still connected", 1);
  const observer = replies.find(
    ({ reply }) => reply?.type === "peer-view" && reply.view.bolts.some(({ id, linkUp }) => id === target && linkUp),
  );
  if (observer !== undefined) return alive(`${nameOf(world, observer.bolt)} is still connected to it`, 1);
  const silence = neighbors.silenceOf(target, world);
  return silence?.isHeard === false && silence.silentUs < dialingUs ? alive("this server has just started", 1) : null;
}

function whyNoCopy({ target, withoutCopy }: PromotionProbe, world: World): Refusal | null {
  if (withoutCopy || world.copy?.kept.some(({ primary, whole }) => primary === target && whole !== null) === true)
    return null;
  const name = nameOf(world, target);
  if (world.copy?.isOpening === true) return stillReading(name);
  return {
    code: "COPY_NONE",
    message:
      `This standby has no complete copy of server ${name}. ` +
      "After a promotion, runs would be missing, and removed machines could come back.",
    next: `start ${name} if you can. Otherwise run the same command with --without-copy`,
  };
}

function stillReading(name: string): Refusal {
  const message = `The copy of ${name} is still being read from disk; nothing was changed.`;
  return { code: "BUSY", message, retryAfterS: 1 };
}

/** The TAKEOVER to write. The checks are repeated, because the primary may have come back while the order waited. */
export function draftPromotion({ target }: PromoteOrder, room: MembershipRoom, world: SpannerWorld): Outcome<Takeover> {
  const refusal = isMember(world) ? whyAlive(target, [], room, world) : refusals.notAMember(world.phase);
  return refusal === null ? done({ kind: "takeover", target }) : refused(refusal);
}

export function onPromoted({ call, target }: PromoteOrder, { message }: SignedRow, ctx: MembershipContext): void {
  ctx.note({ what: "promoted", about: target, detail: `the standby takes over from ${nameOf(ctx.world, target)}` });
  ctx.respond(call, { type: "promoted", target, row: message.id, dryRun: false });
}
