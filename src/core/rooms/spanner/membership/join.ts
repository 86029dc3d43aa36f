/**
 * The joiner's side of a join. The operator gives this server a bundle, the decoded text of an invite. The server asks
 * one member's URL after another for the rows that admit it, several pages at once, and verifies them (AD-11).
 *
 *   idle --join--> asking(url, page) --page--> asking(same url, next pages)
 *                        |  |--final refusal--> idle, refused
 *                        |  |--no proof from this url--> asking(next url, page 0); after the last: idle, refused with
 *                        |  |                            the most telling failure
 *                        |  `--last page, verified--> taking --rows on disk--> idle, a member
 *                        |                            `--disk failed--> idle, refused; the same key may ask again
 *
 * The joiner's clock plays no part (T6). After a lost answer it is uncertain whether the invite was spent on this key,
 * until an ADMIT or a final refusal settles that.
 */
import { required } from "../../../kernel/assert.ts";
import type { BoltId, RowId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import { done, refused, type Outcome, type Refusal } from "../../../kernel/refusal.ts";
import { ofMs, toMs } from "../../../kernel/time.ts";
import { newWindow, notePart, stallTime, windowSize } from "../../../kernel/transfer.ts";
import type { AdminRequest } from "../../../protocol/admin.ts";
import type { Bundle } from "../../../protocol/membership.ts";
import type { StoreFailure } from "../../../protocol/durable.ts";
import type { PeerReply } from "../../../protocol/peer.ts";
import { Roster } from "../../../roster/roster.ts";
import type { Row, SignedRow } from "../../../roster/row.ts";
import { noAnswerText, type CallId, type CallOutcome, type World } from "../../context.ts";
import { whyNoWrites } from "../../storage.ts";
import { joinPagesMax, pageBytes } from "./answers.ts";
import { claimRefusal, isReturn } from "./claim-check.ts";
import { whyBoundElsewhere, whyLost } from "./lost-database.ts";
import { settlesInvite, rememberUncertain } from "./redeem.ts";
import * as refusals from "./refusals.ts";
import { isAlone, isMember, standingOf } from "./own-phase.ts";
import {
  membershipLimits,
  type MembershipContext,
  type MembershipContinuations,
  type PendingJoin,
  type ProvenAdmission,
  type JoinFailure,
  type MembershipRoom,
} from "./state.ts";
import { ownSpannerId } from "./pairing.ts";
import { hasPeers } from "../../../roster/pairs.ts";
import type { SpannerWorld } from "../world.ts";

/** The time for a URL to show that a member answers there. The further pages are a transfer. */
const joinTimeout = ofMs(10_000);
/** Each page is a connection of its own, and a member allows one source 20 attempts at once. */
const pagesAtOnce = 12;

const unproven = "The server that was asked did not prove the admission it claims";
const mintForgotten = "the bolt that created it does not know it any more, as after a restore from a backup";

/** The weight of each failure; when every URL failed, the heaviest is the answer. */
const weights = { unreachable: 1, undecided: 2, wrongPin: 3, unverified: 4 } as const;

type JoinRequest = Extract<AdminRequest, { type: "join" }>;
type Pages = Pick<PendingJoin, "attempt" | "announced" | "received" | "asked" | "window">;
type AskedPage = Extract<MembershipContinuations["call"], { type: "join-page" }>;
type Admitted = Extract<PeerReply, { type: "admitted" }>;

/** `spanner bolt join`. */
export function onJoin(call: CallId, request: JoinRequest, room: MembershipRoom, ctx: MembershipContext): void {
  const { bundle, dryRun } = request;
  const { world } = ctx;
  const again = ownAdmission(bundle, world);
  if (again !== null) return ctx.respond(call, { type: "joined", ...again, dryRun });
  const from = (request.from.length > 0 ? request.from : bundle.addresses).slice(0, membershipLimits.joinUrls);
  const refusal = joinRefusal(bundle, from, room, world);
  if (refusal !== null) return ctx.refuse(call, refusal);
  const self = required(world.self, "a server in spanner mode has no key");
  if (dryRun) return ctx.respond(call, { type: "joined", bolt: self, sponsor: null, admit: null, dryRun: true });
  const { tokenSeed, linkLocal } = request;
  askUrl({ phase: "asking", call, bundle, tokenSeed, urls: from, urlIndex: 0, linkLocal, worst: null }, room, ctx);
}

/** Finds out whether this invite has already admitted this server, as when the operator repeats a join. */
function ownAdmission(bundle: Bundle, world: SpannerWorld): { bolt: BoltId; sponsor: BoltId; admit: RowId } | null {
  const { self } = world;
  const member = self === null ? undefined : world.roster.view().byId.get(self);
  if (self === null || member === undefined || !isMember(world)) return null;
  const body = world.roster.get(member.admittedBy)?.message.body;
  if (body?.kind !== "admit" || body.mint !== bundle.mint) return null;
  return { bolt: self, sponsor: member.sponsor, admit: member.admittedBy };
}

function joinRefusal(
  bundle: Bundle,
  from: readonly string[],
  room: MembershipRoom,
  world: SpannerWorld,
): Refusal | null {
  const { change } = room.state;
  if (change.phase !== "idle") return refusals.changeUnderWay(change.phase);
  const { phase } = standingOf(world);
  if (phase === "removed") return refusals.removedKey(required(world.self, "a removed bolt has no key"));
  if (phase !== "unadmitted" && phase !== "orphaned" && !maySwitchSpanner(bundle, room, world)) {
    return refusals.alreadyMember(`This server cannot join a spanner in its current phase (${phase}).`);
  }
  if (bundle.spannerId !== ownSpannerId(world)) {
    return refusals.wrongSpanner(
      `The invite is for spanner "${bundle.spannerId}", but this server is configured for a different one.`,
      world.config.spannerId,
      "if the invite is right, run vigocli spanner prepare with its --spanner-id, restart vigosrv, and join again",
    );
  }
  const { genesis } = world.roster.view();
  // A cut may have undone its admission, and its LEAVE with that. A new admission would make the LEAVE count again.
  const hasLeft =
    world.self !== null && world.roster.ofAuthor(world.self).some(({ message }) => message.body.kind === "leave");
  if (hasLeft && genesis === bundle.genesis) return refusals.leftForGood;
  if (genesis !== null && genesis !== bundle.genesis && !maySwitchSpanner(bundle, room, world)) {
    return refusals.wrongSpanner("The invite is for a different spanner that has the same name.", bundle.genesis);
  }
  if (genesis !== bundle.genesis && world.takesOnlySignedPolicies()) {
    const message =
      "This server's machines take only signed policies, so they would refuse those of the spanner it is to join.";
    return {
      code: "AUTHORS_ON",
      message,
      next:
        "to turn that protection off, run `vigocli authors off`. " +
        "When `vigocli authors` shows no machine behind, join again",
    };
  }
  if (from.length === 0) {
    return {
      code: "NO_ADDRESS",
      message: "The invite names no address to ask.",
      next: "run the same command with --from URL",
    };
  }
  return (
    whyBoundElsewhere(bundle.genesis, world) ??
    claimRefusal(world.config) ??
    whyNoWrites(world) ??
    world.restore.whyNoOtherSpanner()
  );
}

/** Whether this server may move to the bundle's spanner: it is alone in its own, and no row is being written (GR-4). */
function maySwitchSpanner({ genesis }: Bundle, { state }: MembershipRoom, world: World): boolean {
  const isQuiet = state.logWriter.writing === null && state.logWriter.queue.length === 0 && state.admissions.size === 0;
  return genesis !== world.roster.view().genesis && isAlone(world) && isQuiet;
}

/** Asks the current URL from the first page on. Replies to earlier requests are ignored from now on. */
function askUrl(join: Omit<PendingJoin, keyof Pages>, room: MembershipRoom, ctx: MembershipContext): void {
  const pages: Pages = {
    attempt: ++room.state.attempt,
    announced: null,
    received: new Map(),
    asked: 1,
    window: newWindow(),
  };
  room.state.change = { ...join, ...pages };
  requestPage(room.state.change, 0, ctx);
}

function requestPage(join: PendingJoin, page: number, ctx: MembershipContext): void {
  const { config, self, now } = ctx.world;
  const { bundle, tokenSeed } = join;
  const url = required(join.urls[join.urlIndex], "a join is past its last URL");
  const claim = {
    genesis: bundle.genesis,
    mint: bundle.mint,
    tokenKey: bundle.tokenKey,
    key: required(self, "a server in spanner mode has no key"),
    name: config.name,
    patterns: config.mode === "standalone" ? [] : config.patterns,
    addresses: config.addresses,
  };
  const pin = bundle.addresses.includes(url) ? bundle.pin : null;
  const order = { type: "join-order", claim, tokenSeed, page } as const;
  ctx.call({ url, pin, linkLocal: join.linkLocal }, order, page === 0 ? joinTimeout : stallTime, {
    type: "join-page",
    attempt: join.attempt,
    page,
    askedMs: toMs(now),
  });
}

/** A URL answered with a page or a refusal, or did not answer. */
export function onJoinReply(
  outcome: CallOutcome,
  asked: AskedPage,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const join = room.state.change;
  if (join.phase !== "asking" || join.attempt !== asked.attempt) return;
  if (!outcome.ok) return onLost(outcome, join, room, ctx);
  const { reply } = outcome;
  if (reply.type === "admitted") return onPage(reply, asked, join, room, ctx);
  if (reply.type === "refused") return onRefused(reply, join, room, ctx);
  onUnproven(join, room, ctx);
}

/**
 * Handles a call that brought no answer. If the request may have arrived, the invite may be spent, and that is
 * remembered. A timeout while the invite is already uncertain gets its own refusal, since answers are lost repeatedly.
 */
function onLost(
  failure: Extract<CallOutcome, { ok: false }>,
  join: PendingJoin,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const url = required(join.urls[join.urlIndex], "a join is past its last URL");
  if (failure.why === "wrong-identity")
    return tryNextUrl({ weight: weights.wrongPin, refusal: refusals.pinMismatch(url) }, join, room, ctx);
  if (failure.why === "late" && failure.perhapsDone && room.state.uncertain.has(pairOf(join, ctx)))
    return tryNextUrl(
      { weight: weights.unverified, refusal: refusals.answersLost(join.bundle.mint, url) },
      join,
      room,
      ctx,
    );
  if (failure.perhapsDone || join.announced !== null) rememberUncertain(room.state, pairOf(join, ctx));
  const cause = failure.cause ?? (failure.why === "late" ? "no answer in time" : noAnswerText(failure));
  const refusal = refusals.membersUnreachable(url, cause, join.urls.length - 1);
  tryNextUrl({ weight: weights.unreachable, refusal }, join, room, ctx);
}

function onRefused(
  reply: Extract<PeerReply, { type: "refused" }>,
  join: PendingJoin,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const url = required(join.urls[join.urlIndex], "a join is past its last URL");
  const { bundle } = join;
  // A member that has lost its database may show another invite than the one that admitted it, and is told that it is a
  // member already. It then asks once more, as a returning member, for the whole roster. Such a request names the
  // GENESIS in place of the invite (AD-29).
  const isSeated = reply.refusal.code === "ALREADY_MEMBER" && reply.row !== null;
  if (isSeated && whyLost(ctx.world) !== null && !isReturn(bundle)) {
    cover("a member without its database came back by another invite");
    return askUrl(asReturn(join), room, ctx);
  }
  const isForgotten = reply.refusal.code === "TOKEN_UNVERIFIABLE" && join.bundle.addresses.includes(url);
  // An address in the bundle is the minter's, as the pin proves. The minter stored the MINT before it handed out the
  // bundle, so if it does not know the invite, it has lost it.
  const refusal = isForgotten ? refusals.inviteVoid(join.bundle.mint, mintForgotten) : reply.refusal;
  if (refusal.code === "TOKEN_UNCERTAIN") rememberUncertain(room.state, pairOf(join, ctx));
  // After WRONG_SPANNER, another address may still lead to a member of the right spanner.
  if (isForgotten || !settlesInvite(refusal) || refusal.code === "WRONG_SPANNER")
    return tryNextUrl({ weight: weights.undecided, refusal }, join, room, ctx);
  room.state.uncertain.delete(pairOf(join, ctx));
  failJoin(refusal, reply.row, join, room, ctx);
}

function asReturn(join: PendingJoin): PendingJoin {
  return { ...join, bundle: { ...join.bundle, mint: join.bundle.genesis } };
}

function onPage(
  reply: Admitted,
  asked: AskedPage,
  join: PendingJoin,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const { admit, page, pages, rows } = reply;
  const announced = join.announced ?? { admit, pages };
  const fits = page === asked.page && pages > page;
  if (!fits || announced.admit !== admit || announced.pages !== pages) return onUnproven(join, room, ctx);
  if (pages > joinPagesMax) return onUnverified(refusals.rosterTooLarge(pages * pageBytes), join, room, ctx);
  const { received, window } = join;
  received.set(page, rows);
  if (received.size < pages) {
    const nowMs = toMs(ctx.world.now);
    notePart(window, asked.askedMs, nowMs);
    const upTo = Math.max(join.asked, Math.min(pages, received.size + windowSize(window, nowMs, pagesAtOnce)));
    room.state.change = { ...join, announced, asked: upTo };
    for (let next = join.asked; next < upTo; next++) requestPage(join, next, ctx);
    return;
  }
  const all = [...received].sort(([a], [b]) => a - b).flatMap(([, some]) => some);
  const self = required(ctx.world.self, "a server in spanner mode has no key");
  const verified = verifyAdmission(all, admit, self, join.bundle, ctx.world);
  if (!verified.ok) return onUnverified(verified.refusal, join, room, ctx);
  onProven({ bundle: join.bundle, rows: all, admit, sponsor: verified.value }, join, room, ctx);
}

function onProven(proven: ProvenAdmission, join: PendingJoin, room: MembershipRoom, ctx: MembershipContext): void {
  const { bundle } = proven;
  // An invite brings only the rows up to the admission. A member that has lost its database needs its own later rows
  // too, or its next row forks its log. So it asks the same bolt once more, as a returning member (AD-29).
  if (whyLost(ctx.world) !== null && ctx.world.config.former?.genesis === bundle.genesis && !isReturn(bundle))
    return askUrl({ ...asReturn(join), urls: join.urls.slice(0, join.urlIndex + 1), proven }, room, ctx);
  if (isMove(bundle, ctx.world) && !maySwitchSpanner(bundle, room, ctx.world)) {
    return failJoin(
      refusals.alreadyMember("This server's own spanner changed during the join, so it stays there."),
      null,
      join,
      room,
      ctx,
    );
  }
  takeRows(proven, join, room, ctx);
}

function isMove(bundle: Bundle, { roster }: World): boolean {
  const { genesis } = roster.view();
  return genesis !== null && genesis !== bundle.genesis;
}

function takeRows(
  { bundle, rows, admit, sponsor }: ProvenAdmission,
  { call, attempt }: PendingJoin,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  room.state.change = { phase: "taking", call, attempt, bundle };
  const continuation = { type: "joined", forCall: call, attempt, admit, sponsor } as const;
  if (isMove(bundle, ctx.world)) ctx.switchSpanner(rows, continuation);
  else ctx.addRows(rows, [], continuation, ctx.world.self);
}

function onUnproven(join: PendingJoin, room: MembershipRoom, ctx: MembershipContext): void {
  onUnverified(refusals.inviteUncertain(join.bundle.mint, unproven), join, room, ctx);
}

/**
 * Handles an answer that does not prove our admission. The server that gave it may still have passed our signed request
 * on to a member, so the invite may be spent.
 */
function onUnverified(refusal: Refusal, join: PendingJoin, room: MembershipRoom, ctx: MembershipContext): void {
  rememberUncertain(room.state, pairOf(join, ctx));
  ctx.note({ what: "join-answer-disbelieved", detail: refusal.code });
  // The rows themselves prove the removal: no other member will say otherwise.
  if (refusal.code === "REMOVED") return failJoin(refusal, null, join, room, ctx);
  tryNextUrl({ weight: weights.unverified, refusal }, join, room, ctx);
}

/** Tries the next URL; after the last, the most telling failure is the answer. */
function tryNextUrl(failure: JoinFailure, join: PendingJoin, room: MembershipRoom, ctx: MembershipContext): void {
  const worst = join.worst !== null && join.worst.weight >= failure.weight ? join.worst : failure;
  if (join.urlIndex + 1 < join.urls.length) {
    return askUrl({ ...join, urlIndex: join.urlIndex + 1, worst }, room, ctx);
  }
  const isUncertain = worst.weight < weights.unverified && room.state.uncertain.has(pairOf(join, ctx));
  const refusal = isUncertain
    ? refusals.inviteUncertain(join.bundle.mint, "An answer was lost on its way")
    : worst.refusal;
  failJoin(refusal, null, join, room, ctx);
}

function failJoin(
  refusal: Refusal,
  row: SignedRow | null,
  join: PendingJoin,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  if (join.proven !== undefined) return takeRows(join.proven, join, room, ctx);
  room.state.change = { phase: "idle" };
  ctx.note({ what: "join-failed", detail: refusal.code });
  ctx.respond(join.call, { type: "refused", refusal, row });
}

/** The key of this invite and this server in `state.uncertain`. */
function pairOf(join: PendingJoin, ctx: MembershipContext): string {
  return `${join.bundle.mint}:${ctx.world.self ?? ""}`;
}

/** The rows that admit this server are on its disk. */
export function onJoined(
  continuation: { readonly attempt: number; readonly admit: RowId; readonly sponsor: BoltId },
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const change = room.state.change;
  if (change.phase !== "taking" || change.attempt !== continuation.attempt) return;
  room.state.change = { phase: "idle" };
  const bolt = required(ctx.world.self, "a server in spanner mode has no key");
  room.state.uncertain.delete(`${change.bundle.mint}:${bolt}`);
  ctx.note({ what: "joined", about: continuation.sponsor, detail: continuation.admit });
  ctx.respond(change.call, {
    type: "joined",
    bolt,
    sponsor: continuation.sponsor,
    admit: continuation.admit,
    dryRun: false,
  });
}

/** The spanner admitted this server, but its own disk failed: the same key will get the same row again. */
export function onJoinNotStored(
  attempt: number,
  why: StoreFailure,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const change = room.state.change;
  if (change.phase !== "taking" || change.attempt !== attempt) return;
  room.state.change = { phase: "idle" };
  // The invite is spent even if nothing reached this disk, so the code must not say that nothing was changed.
  const refusal: Refusal = {
    code: "STORAGE_UNCERTAIN",
    message: `The spanner admitted this server, but its own disk failed (${why}).`,
    next: "repair the disk, then run the same join again",
  };
  ctx.refuse(change.call, refusal);
}

/**
 * Verifies the received rows, whoever sent them, and returns the bolt that admitted this server (AD-11, T8). The rows
 * must make our key a member of the bundle's spanner in one of these ways:
 *
 * - by an ADMIT for the bundle's invite, which the minter wrote unless the invite is key-bound;
 * - by the LEAVE of a bolt that we consented to succeed;
 * - for a member that has lost its database, by whatever row admitted it.
 */
export function verifyAdmission(
  rows: readonly SignedRow[],
  admit: RowId,
  self: BoltId,
  bundle: Bundle,
  world: World,
): Outcome<BoltId> {
  const isSameSpanner = world.roster.view().genesis === bundle.genesis;
  const scratch = isSameSpanner ? Roster.restore(world.roster.image()) : Roster.create();
  scratch.merge(rows);
  const view = scratch.view();
  if (view.genesis !== bundle.genesis || !hasPeers({ config: world.config, roster: scratch })) {
    return refused(
      refusals.wrongSpanner("The answer does not reach the founding statement that the invite names.", bundle.genesis),
    );
  }
  // All these rows will be stored, and an empty roster takes its genesis from the first row that founds one.
  if (rows.some(({ message }) => (message.genesis ?? message.id) !== bundle.genesis)) {
    return refused(refusals.inviteUncertain(bundle.mint, unproven));
  }
  const member = view.byId.get(self);
  const row = scratch.get(admit)?.message;
  if (member?.standing.status === "removed") return refused(refusals.removedKey(self));
  const isSeated = member?.standing.status === "member" && row !== undefined && view.counts(admit);
  if (!isSeated || !admits(row, scratch, self, bundle)) return refused(refusals.inviteUncertain(bundle.mint, unproven));
  return done(row.origin);
}

function admits(row: Row, scratch: Roster, self: BoltId, bundle: Bundle): boolean {
  if (isReturn(bundle)) return scratch.view().byId.get(self)?.admittedBy === row.id;
  const { body } = row;
  if (body.kind === "leave") return body.successor?.key === self;
  if (body.kind !== "admit" || body.key !== self || body.mint !== bundle.mint) return false;
  const mint = scratch.get(bundle.mint)?.message;
  if (mint?.body.kind !== "mint" || mint.origin !== bundle.minter || mint.body.tokenKey !== bundle.tokenKey)
    return false;
  return mint.body.bound !== null || row.origin === bundle.minter;
}
