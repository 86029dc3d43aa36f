/**
 * Finds the enrollment tokens of bolts that did not answer, or are no members, to list, renew or revoke them. If
 * there are such bolts, those that have answered are asked a second time, for what they keep (kept-tokens.ts).
 */
import type { EnrollmentTokenList, EnrollmentTokenReport, TokenNote } from "../../../../protocol/enrollment-tokens.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import { compareText } from "../../../../kernel/collections.ts";
import { nameOf } from "../../../../roster/names.ts";
import type { CallId, World } from "../../../context.ts";
import type { MemberReply } from "../../../gather.ts";
import { formerBolts, isMemberKey, keepersOf } from "../../../spanner/keepers.ts";
import { isGivenUp, isVacant } from "../../../who-counts.ts";
import type { EnvoysContext, EnvoysRoom, TokenPurpose } from "../state.ts";
import { countUses, isRevoked, onEnrollmentTokenFound, reportsOf, type Attendance } from "./enrollment-tokens.ts";
import { heirOf, notesReply } from "./kept-tokens.ts";
import { renewToken } from "./renewing.ts";

/** Goes on after the members have named their own tokens. */
export function onOwnTokens(
  room: EnvoysRoom,
  call: CallId,
  purpose: TokenPurpose,
  own: readonly MemberReply[],
  ctx: EnvoysContext,
): void {
  const { bolts, silent } = attendanceOf(own);
  if (silent.length === 0 && formerBolts(ctx.world).length === 0)
    return onNotedTokens(room, call, { purpose, own }, [], ctx);
  const id = "token" in purpose ? purpose.token.toLowerCase() : "";
  const request = { type: "noted-tokens", id, silent } as const;
  const question = { kind: "records", bolts, request, own: notesReply(room, request, ctx.world) } as const;
  ctx.gather(call, question, { type: "noted-tokens", purpose, own });
}

function attendanceOf(own: readonly MemberReply[]): Attendance {
  const hasAnswered = ({ reply }: MemberReply): boolean => reply?.type === "enrollment-tokens";
  const silent = own.flatMap((one) => (hasAnswered(one) ? [] : [one.bolt]));
  return { bolts: own.filter(hasAnswered).map(({ bolt }) => bolt), silent };
}

export function onNotedTokens(
  room: EnvoysRoom,
  call: CallId,
  { purpose, own }: { readonly purpose: TokenPurpose; readonly own: readonly MemberReply[] },
  noted: readonly MemberReply[],
  ctx: EnvoysContext,
): void {
  const { world } = ctx;
  const live = reportsOf(room, own, world);
  const listed = new Set(live.map(({ id }) => id));
  const kept = keptReports(room, noted, world).filter(({ id }) => !listed.has(id));
  const isDead = (bolt: BoltId): boolean => isMemberKey(bolt, world) && isGivenUp(bolt, world);
  const copies = noted.flatMap(({ bolt: keeper, reply }) => {
    const ofDead = reply?.type === "noted-tokens" ? reply.copies.filter(({ bolt }) => isDead(bolt)) : [];
    return ofDead.map(({ bolt, asOfMs }) => ({
      bolt,
      name: nameOf(world, bolt),
      keptBy: nameOf(world, keeper),
      asOfMs,
    }));
  });
  const isKept = (bolt: BoltId): boolean =>
    copies.some((one) => one.bolt === bolt) ||
    (isVacant(bolt, world) && noted.some((one) => one.reply !== null && keepersOf(bolt, world).includes(one.bolt)));
  const missing = [
    ...own.filter(({ bolt, reply }) => reply?.type !== "enrollment-tokens" && !isKept(bolt)),
    ...noted.filter(({ reply }) => reply === null),
  ];
  const list: EnrollmentTokenList = {
    tokens: [...live, ...kept].sort((a, b) => b.madeMs - a.madeMs),
    more: [...own, ...noted].some(({ reply }) => reply !== null && "more" in reply && reply.more),
    missing: missing.map(({ bolt }) => nameOf(world, bolt)),
    copies,
  };
  if (purpose.type === "revoke") onEnrollmentTokenFound(room, call, purpose, list, ctx);
  else if (purpose.type === "token-renew") renewToken(room, call, purpose, list, ctx);
  else countUses(room, call, list, attendanceOf(own), ctx);
}

/** Each token once, by the word of its heir, or else of the keeper that has heard of it last. */
function keptReports(room: EnvoysRoom, noted: readonly MemberReply[], world: World): EnrollmentTokenReport[] {
  const all = noted.flatMap(({ bolt: keeper, reply }) =>
    reply?.type === "noted-tokens" ? reply.notes.map((note) => ({ note, keeper })) : [],
  );
  const isHeir = ({ note, keeper }: (typeof all)[number]): number =>
    Number(heirOf(note, world) !== null) + Number(heirOf(note, world) === keeper);
  all.sort((a, b) => isHeir(a) - isHeir(b) || a.note.asOfMs - b.note.asOfMs || compareText(a.keeper, b.keeper));
  const each = new Map(all.map((one) => [one.note.id, one]));
  return [...each.values()].map(({ note, keeper }) => keptReport(room, note, keeper, world));
}

/** A cancelled token counts as revoked, so that a program which knows only that field does not take it for open. */
function keptReport(room: EnvoysRoom, note: TokenNote, keeper: BoltId, world: World): EnrollmentTokenReport {
  const { id, issuer, pattern, count, madeMs, expiresMs, asOfMs, bolts, isTotal } = note;
  const terms = { id, issuer, issuerName: nameOf(world, issuer), pattern, count, madeMs, expiresMs, bolts, isTotal };
  const report = { ...terms, isRevoked: isRevoked(room, id, world), keptBy: nameOf(world, keeper), asOfMs };
  const heir = heirOf(note, world);
  if (heir !== null) return { ...report, heir: nameOf(world, heir) };
  const standing = world.roster.view().byId.get(issuer)?.standing.status ?? "orphaned";
  return standing === "member" ? report : { ...report, isRevoked: true, cancelled: standing };
}
