/**
 * Makes, lists and revokes enrollment tokens. Each lets a number of agents enroll whose hostname matches its pattern.
 * This bolt signs them and remembers them until they expire; the owners of its hostnames count the uses (EN-2).
 *
 * The maker of a token revokes it: its PROFILE names the id to every owner until the token would have expired (EN-7).
 * When the maker is away or refuses, the bolt that is asked does so, by the token's text or a keeper's note.
 * The revocation also enters the removal log, which no restore takes back.
 * When the PROFILE is full, it enters only the log.
 *
 *   request --who made it?--> the maker --stored--> named in its PROFILE
 *                             away or unknown, terms known --stored here--> named in this bolt's PROFILE
 */
import { encodeEnrollmentToken, nonceBytes, statementLimits, totalMark } from "../../../../fleet-model/statement.ts";
import { required } from "../../../../kernel/assert.ts";
import { sha256Hex } from "../../../../kernel/digest.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import { ofMs } from "../../../../kernel/time.ts";
import { parsePattern } from "../../../../pattern/glob.ts";
import { isInFuture } from "../../../../protocol/future.ts";
import type { PeerReply, PeerRequest } from "../../../../protocol/peer.ts";
import {
  enrollmentTokenLimits,
  shortKeyOf,
  type IssuedEnrollmentToken,
  type RevokedEnrollmentToken,
  type EnrollmentTokenList,
  type EnrollmentTokenRequest,
  type EnrollmentTokenReport,
  type EnrollmentTokenTerms,
} from "../../../../protocol/enrollment-tokens.ts";
import { nameOf } from "../../../../roster/names.ts";
import type { CallId, CallOutcome, World } from "../../../context.ts";
import { missingBolts, type MemberReply, type Question } from "../../../gather.ts";
import { whyNoWrites } from "../../../storage.ts";
import { isMovable } from "../moves/arrivals.ts";
import { totalUses } from "../removals/token-uses.ts";
import { reservedBefore } from "./reservations.ts";
import { usesLeft } from "./uses-left.ts";
import * as refusals from "../refusals.ts";
import {
  refuse,
  type EnvoysRoom,
  type EnvoysContinuation,
  type EnvoysContext,
  type KeptEnrollmentToken,
  type OperatorCaller,
  type TokenPurpose,
} from "../state.ts";
import { endpointsOf } from "../check-in/endpoints.ts";
import { announce, expectEntry } from "../removals/log-writer.ts";
import type { Announcement } from "../removals/removals-state.ts";
import { listedUses } from "./kept-tokens.ts";
import { endedTokens, firstListed, openTokens, tokensSetting } from "./token-store.ts";
import { done, type Outcome } from "../../../../kernel/refusal.ts";
import {
  isEphemeralPattern,
  subjectOf,
  tokenSubjectOf,
  tagDigits,
  taggedPattern,
  withoutTag,
} from "../../../../pattern/ephemeral.ts";
import { linesForToken, type TokenLines } from "../../../../policy/token-lines.ts";
import type { FleetWorld } from "../../world.ts";

type RequestOf<Type extends EnrollmentTokenRequest["type"]> = Extract<EnrollmentTokenRequest, { type: Type }>;

/** `envoys token create`: remembers a new token and has it signed. The operator is answered once it is on disk. */
export function makeEnrollmentToken(
  room: EnvoysRoom,
  call: CallId,
  {
    type,
    pattern,
    count,
    ttlMs,
    dryRun,
  }: Omit<RequestOf<"token-create">, "type"> & Pick<EnrollmentTokenRequest, "type">,
  ctx: EnvoysContext,
): void {
  const caller: OperatorCaller = { type: "admin", call };
  const parsed = patternForToken(pattern, ctx);
  if (!parsed.ok) return refuse(caller, parsed.refusal, ctx);
  if (count < 1 || count > statementLimits.count) {
    const message = `A token lets in 1 to ${statementLimits.count} agents.`;
    return refuse(caller, { code: "COUNT_INVALID", message, value: String(count) }, ctx);
  }
  const { world, random } = ctx;
  const noWrites = whyNoWrites(world);
  if (noWrites !== null) return refuse(caller, noWrites, ctx);
  const open = openTokens(room, world);
  if (open.length >= enrollmentTokenLimits.open)
    return refuse(caller, refusals.tooManyEnrollmentTokens(enrollmentTokenLimits.open), ctx);
  const isTotal = !isEphemeralPattern(parsed.value);
  if (dryRun)
    return ctx.respond(call, {
      type: "token-created",
      token: null,
      endpoints: [],
      ...meaningOf(parsed.value, world),
      ...(type === "token-renew" && { terms: { pattern: withoutTag(parsed.value), count, ttlMs } }),
      dryRun: true,
    });
  // The nonce need not be secret: it is the signature that cannot be guessed.
  const nonce = Uint8Array.from({ length: nonceBytes }, () => random.below(256));
  if (isTotal) nonce.set(totalMark);
  const token = {
    genesis: required(world.roster.view().genesis, "a member has no genesis"),
    issuer: required(world.self, "a member has no key"),
    nonce,
    pattern: parsed.value,
    count,
    expiresMs: world.wallMs + ttlMs,
  };
  const id = sha256Hex(encodeEnrollmentToken(token));
  const { genesis, expiresMs } = token;
  const endpoints = endpointsOf(world, enrollmentTokenLimits.bolts);
  const bolts = endpoints.map(({ bolt }) => shortKeyOf(bolt));
  const terms = { id, genesis, pattern: token.pattern, count, madeMs: world.wallMs, expiresMs, bolts };
  // The token is added before it is stored, so that the write of another one made meanwhile includes both.
  room.tokens = [...heldTokens(room, world), { ...terms, ...(isTotal && { isTotal }), isRevoked: false }];
  room.unsignedTokens.add(id);
  ctx.store([tokensSetting(room)], [{ type: "enrollment-token", token }], {
    type: "enrollment-token",
    forCall: call,
    call,
    id,
    endpoints,
  });
}

function patternForToken(text: string, { random }: EnvoysContext): Outcome<string> {
  if (isEphemeralPattern(text)) return taggedPattern(text, random.below(10 ** tagDigits));
  const parsed = parsePattern(text);
  return parsed.ok ? done(parsed.value.text) : parsed;
}

/** What a new token allows: a total, or if it is ephemeral, the lines of the live policy that its machines can get. */
export function meaningOf(
  pattern: string,
  { policy }: FleetWorld,
): { readonly isTotal?: true; readonly lines?: TokenLines } {
  if (!isEphemeralPattern(pattern)) return { isTotal: true };
  return policy === null ? {} : { lines: linesForToken(policy.policy.lines, pattern) };
}

/** The id under which bolts count the machines of a token. The record of an ephemeral one may not name its token. */
export function usesIdOf({ id, pattern }: Pick<IssuedEnrollmentToken, "id" | "pattern">): string {
  return isEphemeralPattern(pattern) ? subjectOf(pattern) : id;
}

/** Takes back a token that could not be stored, and so was never signed. */
export function forgetToken(room: EnvoysRoom, id: string): void {
  room.unsignedTokens.delete(id);
  room.tokens = room.tokens.filter((one) => one.id !== id);
}

/** Takes back a revocation that could not be stored. */
export function forgetRevocation(room: EnvoysRoom, id: string): void {
  room.tokens = room.tokens.map((one) => (one.id === id ? { ...one, isRevoked: false } : one));
}

/** `envoys token list`: asks all bolts for their tokens, and then for the uses of each token there. */
export function listEnrollmentTokens(room: EnvoysRoom, call: CallId, ctx: EnvoysContext): void {
  ctx.gather(call, tokensQuestion(room, "", ctx.world), { type: "enrollment-tokens" });
}

function tokensQuestion(room: EnvoysRoom, id: string, world: World): Question {
  return { kind: "records", request: { type: "enrollment-tokens", id }, own: issuedTokens(room, id, world) };
}

/** The members that have named their tokens, and those that have not. */
export type Attendance = Record<"bolts" | "silent", readonly BoltId[]>;

/** The second step of `envoys token list`: the bolts that have named their tokens are asked for the uses. */
export function countUses(
  room: EnvoysRoom,
  call: CallId,
  list: EnrollmentTokenList,
  { bolts, silent }: Attendance,
  ctx: EnvoysContext,
): void {
  const ids = list.tokens.slice(0, enrollmentTokenLimits.counted).map(usesIdOf);
  if (ids.length === 0) return answerTokens(room, call, list, [], ctx);
  const request = { type: "enrollment-token-uses", ids, silent, turn: 0 } as const;
  ctx.gather(
    call,
    {
      kind: "records",
      bolts,
      request,
      own: tokenUses(room, request, required(ctx.world.self, "a member has no key"), ctx.world),
    },
    { type: "uses", list },
  );
}

/** The number of agents enrolled with each token here, and at this bolt's absent primaries and standbys. */
export function tokenUses(
  room: EnvoysRoom,
  { ids, silent, turn }: Extract<PeerRequest, { type: "enrollment-token-uses" }>,
  bolt: BoltId,
  world: World,
): PeerReply {
  const elsewhere = servedElsewhere(room);
  const counts = ids.map((id) => listedUses(room, id, silent, world) - (elsewhere.get(id)?.length ?? 0));
  return { type: "enrollment-token-uses", counts, reserved: reservedBefore(room, ids[0] ?? "", { turn, bolt }, world) };
}

/** By subject, the ephemeral machines that have a promise here, and that their source has not let go. They count there. */
function servedElsewhere(room: EnvoysRoom): ReadonlyMap<string | null, readonly unknown[]> {
  const records = room.ledger.expectedEnvoys().map((envoy) => room.ledger.get(envoy)?.record);
  const offered = records.filter((record) => record !== undefined).filter((record) => !isMovable(room, record));
  return Map.groupBy(offered, tokenSubjectOf);
}

/** The last step of `envoys token list`: sums each token's uses over all bolts, and answers the operator. */
export function answerTokens(
  room: EnvoysRoom,
  call: CallId,
  list: EnrollmentTokenList,
  replies: readonly MemberReply[],
  ctx: EnvoysContext,
): void {
  const counts = replies.flatMap(({ bolt, reply }) =>
    reply?.type === "enrollment-token-uses" ? [{ bolt, each: reply.counts }] : [],
  );
  const { more, copies } = list;
  const silent = missingBolts(replies, "enrollment-token-uses", ctx.world);
  const tokens = list.tokens.map((token, at) => {
    // The uses of a cancelled token have gone with its bolt.
    const isCounted = at < enrollmentTokenLimits.counted && token.cancelled === undefined;
    if (!isCounted) return { ...token, used: null, usesLeft: null };
    const uses = new Map(counts.map(({ bolt, each }) => [bolt, each[at] ?? 0]));
    const used = token.isTotal
      ? totalUses(room, token, uses, ctx.world)
      : [...uses.values()].reduce((sum, each) => sum + each, 0);
    return { ...token, used, usesLeft: usesLeft(token, used, uses, ctx.world) };
  });
  const missing = [...new Set([...list.missing, ...silent])];
  ctx.respond(call, { type: "token-list", tokens, more, missing, copies });
}

/** Tokens signed by this bolt whose id begins with `id`, the newest first. */
export function issuedTokens(room: EnvoysRoom, id: string, world: World): PeerReply {
  const fitting = openTokens(room, world).filter((one) => one.issuer === undefined && one.id.startsWith(id));
  const listed = firstListed(fitting.toReversed(), enrollmentTokenLimits.listed).map(issuedOf);
  return { type: "enrollment-tokens", tokens: listed, more: fitting.length > listed.length };
}

/**
 * Whether a token is revoked: the removal log or the PROFILE of some member names its id (EN-7). Just after an upgrade,
 * only this bolt's own list may.
 */
export function isRevoked({ ledger, tokens }: EnvoysRoom, token: string, { roster }: World): boolean {
  if (ledger.log.isRevoked(token) || tokens.some((one) => one.isRevoked && one.id === token)) return true;
  const { byId } = roster.view();
  return roster.profiles().some(({ message: { origin, revoked } }) => {
    return revoked.includes(token) && byId.get(origin)?.standing.status === "member";
  });
}

/**
 * The tokens to remember: those that have not expired, and the newest revoked ones that have, as many as fit a PROFILE.
 * This bolt's clock may be ahead, and a revocation that it dropped too early would make the token valid again at other
 * bolts (T28).
 */
export function rememberedTokens(room: EnvoysRoom, world: World): readonly KeptEnrollmentToken[] {
  const open = new Set(openTokens(room, world));
  const current = world.roster.view().genesis;
  const expired = room.tokens.filter((one) => one.isRevoked && !open.has(one) && (one.genesis ?? current) === current);
  const left = enrollmentTokenLimits.revoked - [...open].filter(({ isRevoked }) => isRevoked).length;
  const kept = new Set(left > 0 ? expired.slice(-left) : []);
  return room.tokens.filter((one) => open.has(one) || kept.has(one));
}

/** What stays of the list when it is stored. */
function heldTokens(room: EnvoysRoom, world: World): KeptEnrollmentToken[] {
  const held = new Set([...endedTokens(room, world), ...rememberedTokens(room, world)]);
  // A token from the future has to be revoked when the time is turned back, even if it has expired.
  return room.tokens.filter((one) => held.has(one) || isInFuture(one.madeMs, world.clockMs));
}

function issuedOf({
  id,
  pattern,
  count,
  madeMs,
  expiresMs,
  isRevoked: is,
  bolts,
  isTotal,
}: KeptEnrollmentToken): IssuedEnrollmentToken {
  return { id, pattern, count, madeMs, expiresMs, isRevoked: is, bolts, isTotal };
}

/** All tokens in these replies, with the bolts that made them. */
export function reportsOf(room: EnvoysRoom, replies: readonly MemberReply[], world: World): EnrollmentTokenReport[] {
  return replies.flatMap(({ bolt, reply }) => {
    if (reply?.type !== "enrollment-tokens") return [];
    const made = { issuer: bolt, issuerName: nameOf(world, bolt) };
    return reply.tokens.map((one) => ({ ...one, ...made, isRevoked: one.isRevoked || isRevoked(room, one.id, world) }));
  });
}

const timeout = ofMs(5_000);

type RevokeRequest = Omit<Extract<EnrollmentTokenRequest, { type: "token-revoke" }>, "type">;

/** `envoys token revoke` and `renew` first ask all bolts which of them made the token whose id begins with `token`. */
export function findEnrollmentToken(
  room: EnvoysRoom,
  call: CallId,
  purpose: Extract<TokenPurpose, { token: string }>,
  ctx: EnvoysContext,
): void {
  ctx.gather(call, tokensQuestion(room, purpose.token.toLowerCase(), ctx.world), purpose);
}

/** Has the maker revoke the token. If no bolt claims it and its terms are known, this bolt revokes it instead. */
export function onEnrollmentTokenFound(
  room: EnvoysRoom,
  call: CallId,
  { token: text, terms, dryRun }: RevokeRequest,
  found: EnrollmentTokenList,
  ctx: EnvoysContext,
): void {
  const caller: OperatorCaller = { type: "admin", call };
  const [token, ...others] = found.tokens;
  if (others.length > 0) return refuse(caller, refusals.enrollmentTokenAmbiguous(text, others.length + 1), ctx);
  if (token === undefined) {
    const isOpen = terms !== null && terms.expiresMs > ctx.world.wallMs;
    if (isOpen) return revokeForMaker(room, caller, terms, dryRun, ctx);
    return refuse(caller, refusals.enrollmentTokenUnknown(text, found.missing), ctx);
  }
  if (token.keptBy !== undefined) return revokeForMaker(room, caller, token, dryRun, ctx);
  if (token.issuer === ctx.world.self) return revokeHere(room, caller, token, dryRun, ctx);
  const request = { type: "revoke-enrollment-token", id: token.id, dryRun } as const;
  ctx.call({ bolt: token.issuer }, request, timeout, { type: "relayed-revoke", forCall: call, call, token, dryRun });
}

export function onRelayedRevoke(
  room: EnvoysRoom,
  outcome: CallOutcome,
  { call, token, dryRun }: Extract<EnvoysContinuation, { type: "relayed-revoke" }>,
  ctx: EnvoysContext,
): void {
  const caller: OperatorCaller = { type: "admin", call };
  // The maker may be unable to write, or may have forgotten the token since it listed it, by a restore.
  if (!outcome.ok || outcome.reply.type === "refused") return revokeForMaker(room, caller, token, dryRun, ctx);
  answerRevoked(room, caller, token, dryRun, ctx);
}

/** Revokes a token that this bolt signed. */
export function revokeHere(
  room: EnvoysRoom,
  caller: OperatorCaller,
  { id }: Pick<IssuedEnrollmentToken, "id">,
  dryRun: boolean,
  ctx: EnvoysContext,
): void {
  const token = openTokens(room, ctx.world).find((one) => one.id === id);
  if (token === undefined) return refuse(caller, refusals.enrollmentTokenUnknown(id, []), ctx);
  storeRevoked(room, caller, token, dryRun, ctx);
}

/** Revokes a token in place of its maker. */
function revokeForMaker(
  room: EnvoysRoom,
  caller: OperatorCaller,
  terms: EnrollmentTokenTerms,
  dryRun: boolean,
  ctx: EnvoysContext,
): void {
  const { id, issuer, pattern, count, expiresMs } = terms;
  const genesis = required(ctx.world.roster.view().genesis, "a member has no genesis");
  // Only the maker knows when it was made, and only the maker is asked for that.
  const token: KeptEnrollmentToken = { id, genesis, issuer, pattern, count, expiresMs, madeMs: 0, isRevoked: false };
  storeRevoked(room, caller, token, dryRun, ctx);
}

function storeRevoked(
  room: EnvoysRoom,
  caller: OperatorCaller,
  token: KeptEnrollmentToken,
  dryRun: boolean,
  ctx: EnvoysContext,
): void {
  const { world } = ctx;
  const others = openTokens(room, world).filter((one) => one.isRevoked && one.id !== token.id);
  const isFull = others.length >= enrollmentTokenLimits.revoked;
  // A peer that is refused revokes the token itself.
  const refusal =
    whyNoWrites(world) ??
    (isFull && caller.type === "peer" ? refusals.tooManyRevoked(enrollmentTokenLimits.revoked) : null);
  if (refusal !== null) return refuse(caller, refusal, ctx);
  const answer = revokedEnrollmentToken(token, world);
  if (dryRun) return answerRevoked(room, caller, answer, dryRun, ctx);
  if (isFull) return logRevocation(room, { call: caller.call, isOnlyLogged: true }, answer, ctx);
  // A token that is revoked already is stored again, because the first write may not be on disk yet.
  const revoked = { ...token, isRevoked: true };
  const held = heldTokens(room, world);
  const isKnown = held.some(({ id }) => id === token.id);
  const isNew = !held.some((one) => one.id === token.id && one.isRevoked);
  room.tokens = isKnown ? held.map((one) => (one.id === token.id ? revoked : one)) : [...held, revoked];
  ctx.store([tokensSetting(room)], [], { type: "revoked", forCall: caller.call, caller, token: answer, isNew });
}

/** Called when the revocation is on disk: the PROFILE names it from now on. */
export function onRevoked(
  room: EnvoysRoom,
  caller: OperatorCaller,
  token: RevokedEnrollmentToken,
  waits: number,
  ctx: EnvoysContext,
): void {
  offerRevoked(room, ctx);
  if (waits === 0) expectEntry(room, { type: "revocation", token: token.id }, ctx.world);
  // With a synchronous standby, the operator is answered only once the standby has the revocation, which it learns from
  // the PROFILE alone. So the answer waits for two empty commits, counted by `waits`. The commit of the PROFILE begins
  // before the second of them, and commits end in order (SB-38).
  if (ctx.world.copy?.sending?.isSynchronous === true && waits < 2)
    return ctx.store([], [], { type: "revoked", caller, token, waits: waits + 1 });
  answerRevoked(room, caller, token, false, ctx);
}

/**
 * At a start, recovers revocations that the database lacks, as after a restore from an older backup. They are taken
 * from this bolt's PROFILE, or without one from `config.former`. Only the ids of those tokens are known, so they are
 * kept like expired ones.
 */
export function recallRevoked(room: EnvoysRoom, { config, roster, self }: World): void {
  const named = (self === null ? undefined : roster.profile(self)?.message) ?? config.former;
  const lost = named?.revoked.filter((id) => room.tokens.every((token) => token.id !== id)) ?? [];
  const recalled = lost.map((id) => ({ id, pattern: "", count: 0, madeMs: 0, expiresMs: 0, isRevoked: true }));
  room.tokens = [...recalled, ...room.tokens];
}

/** Gives the revoked tokens to the PROFILE. */
export function offerRevoked(room: EnvoysRoom, ctx: EnvoysContext): void {
  const revoked = rememberedTokens(room, ctx.world).flatMap(({ id, isRevoked }) => (isRevoked ? [id] : []));
  ctx.emit({ type: "revoked", tokens: revoked });
}

function answerRevoked(
  room: EnvoysRoom,
  caller: OperatorCaller,
  token: RevokedEnrollmentToken,
  dryRun: boolean,
  ctx: EnvoysContext,
): void {
  if (caller.type === "peer") return ctx.respond(caller.call, { type: "accepted" });
  if (dryRun) return ctx.respond(caller.call, revokedAnswer(token, dryRun));
  logRevocation(room, { call: caller.call }, token, ctx);
}

function logRevocation(
  room: EnvoysRoom,
  waiting: Omit<Announcement, "answer">,
  token: RevokedEnrollmentToken,
  ctx: EnvoysContext,
): void {
  announce(room, [{ type: "revocation", token: token.id }], { ...waiting, answer: revokedAnswer(token, false) }, ctx);
}

function revokedAnswer(token: RevokedEnrollmentToken, dryRun: boolean): Announcement["answer"] {
  const { id, issuer, issuerName, pattern, count, expiresMs } = token;
  return { type: "token-revoked", token: { id, issuer, issuerName, pattern, count, expiresMs }, dryRun };
}

function revokedEnrollmentToken(token: KeptEnrollmentToken, world: World): RevokedEnrollmentToken {
  const issuer = token.issuer ?? required(world.self, "a bolt that signs tokens has no key");
  return { ...token, issuer, issuerName: nameOf(world, issuer) };
}
