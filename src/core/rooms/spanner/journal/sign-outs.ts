/**
 * Has the other members end a person's sign-ins. A bolt keeps nothing of them but journal entries, so it passes the
 * order to its host as a note, before it replies.
 */
import { compareText } from "../../../kernel/collections.ts";
import type { EndSignIns } from "../../../protocol/sign-ins.ts";
import type { CallId } from "../../context.ts";
import type { MemberReply } from "../../gather.ts";
import { boltName, type JournalContext } from "./state.ts";

export function endSignInsElsewhere(call: CallId, request: EndSignIns, ctx: JournalContext): void {
  const { roster, self, phase } = ctx.world;
  const members = phase === "left" || phase === "removed" ? [] : roster.view().members;
  const bolts = members.map(({ id }) => id).filter((id) => id !== self);
  ctx.gather(call, { kind: "journal", bolts, request }, request);
}

export function endSignInsHere(call: CallId, { person, dryRun }: EndSignIns, ctx: JournalContext): void {
  if (!dryRun) ctx.note({ what: "sign-ins-ended", detail: person });
  ctx.respond(call, { type: "accepted" });
}

export function answerSignInsEnded(
  call: CallId,
  { dryRun }: EndSignIns,
  replies: readonly MemberReply[],
  ctx: JournalContext,
): void {
  const named = replies
    .map(({ bolt, reply }) => ({ name: boltName(ctx.world, bolt), reply }))
    .sort((a, b) => compareText(a.name, b.name));
  const endedAt = named.flatMap(({ name, reply }) => (reply?.type === "accepted" ? name : []));
  const missing = named.flatMap(({ name, reply }) => (reply?.type === "accepted" ? [] : { name, isTooOld: false }));
  ctx.respond(call, { type: "sign-ins-ended", endedAt, missing, dryRun });
}
