/**
 * Replaces the recovery key (KE-13). Every member has to answer first, because one that is cut off would go on
 * trusting the former key.
 *
 *   requested at the oldest bolt --all members answer--> RECOVERY queued --on disk--> answered
 */
import { sameTexts } from "../../../kernel/collections.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { done, refused, type Outcome, type Refusal } from "../../../kernel/refusal.ts";
import type { FormerRecoveryKey, RecoveryReplacement } from "../../../protocol/recovery.ts";
import { nameOf } from "../../../roster/names.ts";
import { recoveryKeysMax } from "../../../roster/recovery-keys.ts";
import { rowLimits, type ReplaceRecovery, type SignedRow } from "../../../roster/row.ts";
import type { CallId, World } from "../../context.ts";
import { missingBolts, type MemberReply } from "../../gather.ts";
import { whyNoWrites } from "../../storage.ts";
import * as refusals from "./refusals.ts";
import { isMember } from "./own-phase.ts";
import { queueRow, type LogOrder, type MembershipContext, type MembershipRoom } from "./state.ts";
import { offerOf } from "../../confirming.ts";
import type { SpannerWorld } from "../world.ts";

type RecoveryOrder = Extract<LogOrder, { type: "recovery" }>;

const changed: Refusal = {
  code: "RECOVERY_CHANGED",
  message: "The member list or the recovery key changed during this command; it replaced nothing.",
  next: "check `vigocli spanner status`, then run the same command again",
};

/** `spanner recovery show`. */
export function showRecovery(call: CallId, ctx: MembershipContext): void {
  const { world } = ctx;
  const { genesis, recoveryKey: key, members } = world.roster.view();
  if (genesis === null || key === null || world.phase === "unadmitted")
    return ctx.refuse(call, refusals.notAMember(world.phase));
  const oldest = members[0] === undefined ? null : { bolt: members[0].id, name: members[0].name };
  ctx.respond(call, { type: "recovery", genesis, key, cut: headsOf(key, world), oldest, former: formerKeys(world) });
}

function headsOf(key: BoltId, { roster }: World): ReplaceRecovery["cut"] {
  return roster.index.headIds(key).slice(0, rowLimits.cutHeads);
}

/**
 * The recovery keys that were replaced, with the bolt that did so. A replacement without the former key's consent can
 * be undone by removing that bolt with `undoCut`, the rows it wrote just before; otherwise `undoCut` is null.
 */
export function formerKeys(world: World): FormerRecoveryKey[] {
  return [...world.roster.view().recoveryKeys].flatMap(([key, { replacedBy }]) => {
    const row = replacedBy === null ? undefined : world.roster.get(replacedBy)?.message;
    if (row?.body.kind !== "recovery") return [];
    const undoCut = row.body.consent === null ? row.prev : null;
    return [{ key, by: row.origin, byName: nameOf(world, row.origin), replacedMs: row.wallMs, undoCut }];
  });
}

/** `spanner recovery replace`. */
export function onReplaceRecovery(call: CallId, request: RecoveryReplacement, ctx: MembershipContext): void {
  const { roster, self } = ctx.world;
  const refusal = whyNotReplace(request, ctx.world);
  if (refusal !== null) return ctx.refuse(call, refusal);
  const bolts = roster.view().members.flatMap(({ id }) => (id === self ? [] : [id]));
  ctx.gather(call, { kind: "heads", bolts, request: { type: "peer-view" } }, request);
}

/**
 * Checks a replacement. The request states the spanner, the replacing bolt and the former key's newest rows (`cut`) as
 * the operator saw them; if any of these has changed since, it is refused.
 */
function whyNotReplace({ genesis, by, former, key, cut }: RecoveryReplacement, world: SpannerWorld): Refusal | null {
  const view = world.roster.view();
  const [oldest] = view.members;
  if (!isMember(world) || oldest === undefined) return refusals.notAMember(world.phase);
  if (oldest.id !== world.self) {
    const message = `Only the oldest bolt can replace the recovery key, and that is ${oldest.name}.`;
    return { code: "NOT_THE_OLDEST", message, next: `run the same command on ${oldest.name}` };
  }
  if (former !== view.recoveryKey) return refusals.notTheRecoveryKey(former, view.recoveryKey);
  if (genesis !== view.genesis || by !== oldest.id || !sameTexts(cut, headsOf(former, world))) return changed;
  if (view.recoveryKeys.has(key) || world.roster.index.knowsKey(key))
    return refusals.keyRejected(key, "it was used in this spanner before");
  if (view.recoveryKeys.size >= recoveryKeysMax)
    return refusals.keyRejected(key, `a spanner has at most ${recoveryKeysMax} recovery keys in its life`);
  return whyNoWrites(world);
}

export function onMembersAnswered(
  call: CallId,
  request: RecoveryReplacement,
  replies: readonly MemberReply[],
  { state }: MembershipRoom,
  ctx: MembershipContext,
): void {
  const refusal = whyNotAll(replies, ctx.world);
  if (refusal !== null) return ctx.refuse(call, refusal);
  if (request.dryRun)
    return ctx.respond(call, { type: "recovery-replaced", key: request.key, row: null, dryRun: true });
  const asked = replies.map(({ bolt }) => bolt);
  if (!queueRow(state, { type: "recovery", call, request, asked })) ctx.refuse(call, refusals.busy);
}

/** Refuses unless every other member has answered. */
function whyNotAll(replies: readonly MemberReply[], world: World): Refusal | null {
  const missing = missingBolts(replies, "peer-view", world);
  if (missing.length === 0) return null;
  const message = "The recovery key was not replaced, because some bolts did not answer, and would go on trusting it.";
  return { code: "NO_ANSWER", message, value: missing.join(", "), next: "start or remove them, then ask again" };
}

/** The RECOVERY to write, checked again. */
export function draftRecovery({ request, asked }: RecoveryOrder, world: SpannerWorld): Outcome<ReplaceRecovery> {
  const wereAllAsked = world.roster.view().members.every(({ id }) => id === world.self || asked.includes(id));
  const refusal = whyNotReplace(request, world) ?? (wereAllAsked ? null : changed);
  const { former, key, cut, consent } = request;
  return refusal === null ? done({ kind: "recovery", former, key, cut, consent }) : refused(refusal);
}

export function onRecoverySettled(order: RecoveryOrder, outcome: Outcome<SignedRow>, ctx: MembershipContext): void {
  const { key } = order.request;
  if (!outcome.ok) return ctx.refuse(order.call, outcome.refusal);
  if (ctx.world.roster.view().recoveryKey !== key) return ctx.refuse(order.call, changed);
  const row = outcome.value.message.id;
  // It revokes the former key.
  const answer = { type: "recovery-replaced", key, row, dryRun: false } as const;
  ctx.confirm(order.call, answer, { needs: "all", requests: offerOf(ctx.world, row) });
}

/** Logs each use or replacement of the recovery key. Every bolt does so, as the one that was asked may be stolen. */
export function noteRecoveryRows(rows: readonly SignedRow[], ctx: MembershipContext): void {
  const { world } = ctx;
  for (const { message } of rows) {
    const { id, origin, body } = message;
    if (body.kind === "recovery" && world.roster.view().recoveryKeys.get(body.key)?.since === id) {
      const how = body.consent === null ? "without" : "with";
      ctx.note({ what: "recovery-replaced", about: origin, detail: `${body.key}, ${how} the former key` });
    } else if (body.kind === "remove" && world.roster.view().recoveryKeys.has(origin)) {
      ctx.note({ what: "recovery-used", about: body.target, detail: id });
    }
  }
}
