/**
 * Mints, revokes and lists invites (AD-10). Each invite has a key pair. The MINT row publishes the public key; the
 * secret goes to the operator in the bundle, the text for the joiner, and is stored nowhere.
 *
 *   requested --invite key generated--> MINT written --stored--> bundle answered
 */
import { required } from "../../../kernel/assert.ts";
import type { BoltId, RowId } from "../../../kernel/id.ts";
import { sorted } from "../../../kernel/collections.ts";
import { done, refused, type Outcome, type Refusal } from "../../../kernel/refusal.ts";
import type { Secret } from "../../../kernel/verified.ts";
import type { AdminAnswer, AdminRequest } from "../../../protocol/admin.ts";
import { isInFuture } from "../../../protocol/future.ts";
import type { InviteReport } from "../../../protocol/membership.ts";
import { nameOf } from "../../../roster/names.ts";
import { compareRows, type Mint, type Revoke, type SignedRow } from "../../../roster/row.ts";
import type { RosterView, Invite } from "../../../roster/view.ts";
import type { CallId, World } from "../../context.ts";
import { whyNoWrites } from "../../storage.ts";
import { claimRefusal, overlapRefusal } from "./claim-check.ts";
import { admittedWith, stateOf } from "./invite-state.ts";
import * as refusals from "./refusals.ts";
import { isMember, isMemberKey, removalOf } from "./own-phase.ts";
import {
  membershipLimits,
  queueRow,
  type MembershipContext,
  type InviteBound,
  type Neighbors,
  type MembershipRoom,
  type LogOrder,
} from "./state.ts";
import { ownSpannerId, whyPairFull } from "./pairing.ts";
import { offerOf } from "../../confirming.ts";
import type { SpannerWorld } from "../world.ts";

type MintOrder = Extract<LogOrder, { type: "mint" }>;
type RevokeOrder = Extract<LogOrder, { type: "revoke" }>;

const ttlMsMin = 60_000;
const ttlMsMax = 30 * 86_400_000;

/** `spanner bolt invite`. */
export function onInvite(
  call: CallId,
  request: Extract<AdminRequest, { type: "invite" }>,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const { ttlMs, bound, dryRun } = request;
  const refusal = ttlRefusal(ttlMs) ?? mintRefusal(bound, room, ctx.world);
  if (refusal !== null) return ctx.refuse(call, refusal);
  if (dryRun) {
    return ctx.respond(call, { type: "invited", invite: null, bundle: null, tokenSeed: null, dryRun: true });
  }
  ctx.draw("token-key", { type: "token-key", call, ttlMs, bound });
}

function ttlRefusal(ttlMs: number): Refusal | null {
  if (Number.isSafeInteger(ttlMs) && ttlMs >= ttlMsMin && ttlMs <= ttlMsMax) return null;
  return {
    code: "TTL_INVALID",
    message: "An invite's lifetime must be from 1 minute to 30 days.",
    value: `${ttlMs} ms`,
    next: "--ttl 24h",
  };
}

function mintRefusal(bound: InviteBound | null, room: MembershipRoom, world: SpannerWorld): Refusal | null {
  if (!isMember(world)) return refusals.notAMember(world.phase);
  const refusal = whyPairFull(world) ?? whyNoWrites(world);
  if (refusal !== null) return refusal;
  if (hasTooManyOpenInvites(world, room.neighbors)) {
    return {
      code: "TOO_MANY_INVITES",
      message: `This bolt has ${membershipLimits.openInvites} open invites.`,
      next: "revoke the invites that you do not need. To see them, run vigocli spanner invite list",
    };
  }
  return bound === null ? null : boundRefusal(bound, room, world);
}

/** The refusal of a key-bound invite that could never be redeemed. */
function boundRefusal(bound: InviteBound, room: MembershipRoom, world: World): Refusal | null {
  const view = world.roster.view();
  const member = view.byId.get(bound.key);
  if (removalOf(bound.key, world) !== undefined) return refusals.removedKey(bound.key);
  if (member?.standing.status === "member" && member.id !== world.self) {
    const next =
      `if that server reports that it is orphaned, run \`vigocli spanner bolt remove ${member.name}\`. ` +
      "Then, on that server, run vigocli spanner identity --new";
    return refusals.alreadyMember(`This bolt lists the key as a member: ${member.name}.`, next);
  }
  if (member !== undefined) return refusals.alreadyMember(`The key is or was a member: ${member.name}.`);
  if (view.recoveryKeys.has(bound.key)) return refusals.keyRejected(bound.key, "it is the recovery key");
  const claimed = { name: bound.name, patterns: bound.patterns, addresses: { grpc: [], api: [] } };
  return claimRefusal(claimed) ?? overlapRefusal(world, room.neighbors, bound.patterns, bound.key);
}

function hasTooManyOpenInvites(world: World, neighbors: Neighbors): boolean {
  const own = [...world.roster.view().invites.values()].filter(({ minter }) => minter === world.self);
  const { openInvites: most } = membershipLimits;
  return own.length >= most && own.filter((invite) => stateOf(invite, world, neighbors) === "open").length >= most;
}

/** Queues the MINT once the invite's key pair has been generated. */
export function onTokenKey(
  request: { readonly call: CallId; readonly ttlMs: number; readonly bound: InviteBound | null },
  tokenKey: BoltId,
  tokenSeed: Secret,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const { call, ttlMs, bound } = request;
  const isQueued = queueRow(room.state, { type: "mint", call, ttlMs, bound, tokenKey, tokenSeed });
  if (!isQueued) ctx.refuse(call, refusals.busy);
}

/** The MINT to write. */
export function draftMint(order: MintOrder, room: MembershipRoom, world: SpannerWorld): Outcome<Mint> {
  const refusal = mintRefusal(order.bound, room, world);
  if (refusal !== null) return refused(refusal);
  return done({ kind: "mint", tokenKey: order.tokenKey, expiresMs: world.wallMs + order.ttlMs, bound: order.bound });
}

/** The MINT is on disk. Answers the operator with the parts of the bundle. */
export function onMinted(order: MintOrder, row: SignedRow, room: MembershipRoom, ctx: MembershipContext): void {
  const { world } = ctx;
  const view = world.roster.view();
  const mint = row.message.id;
  const invite = required(view.invites.get(mint), "a stored MINT made no invite");
  ctx.note({ what: "invited", detail: mint });
  ctx.respond(order.call, {
    type: "invited",
    invite: inviteReport(invite, world, room.neighbors),
    bundle: {
      genesis: required(view.genesis, "a member has no genesis"),
      spannerId: ownSpannerId(world),
      mint,
      minter: invite.minter,
      tokenKey: invite.tokenKey,
      expiresMs: invite.expiresMs,
      pin: world.config.tlsPin,
      addresses: world.config.addresses.api,
    },
    tokenSeed: order.tokenSeed,
    dryRun: false,
  });
}

/** `spanner invite revoke`. */
export function onRevoke(
  call: CallId,
  request: Extract<AdminRequest, { type: "invite-revoke" }>,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const found = findInvite(ctx.world.roster.view(), request.invite);
  if (!found.ok) return ctx.refuse(call, found.refusal);
  const invite = found.value;
  const refusal = revokeRefusal(invite, ctx.world);
  if (refusal !== null) return ctx.refuse(call, refusal);
  if (request.dryRun || invite.revoked !== null) return answerRevoked(call, invite, request.dryRun, room, ctx);
  const isQueued = queueRow(room.state, { type: "revoke", call, mint: invite.mint });
  if (!isQueued) ctx.refuse(call, refusals.busy);
}

/**
 * Why the invite cannot be revoked here, or null. A REVOKE counts only in the log of the minter. Written elsewhere, it
 * could tell the operator that the invite is dead while the minter, beyond a partition, admits somebody with it.
 */
function revokeRefusal(invite: Invite, world: SpannerWorld): Refusal | null {
  if (!isMember(world)) return refusals.notAMember(world.phase);
  if (invite.minter !== world.self) return notTheMinter(invite, world);
  const spent = invite.admits[0];
  if (spent !== undefined)
    return refusals.inviteSpent(invite.mint, world.roster.get(spent.row)?.message.wallMs ?? null);
  return whyNoWrites(world);
}

function notTheMinter({ mint, minter, bound }: Invite, world: World): Refusal {
  const name = nameOf(world, minter);
  const refusal = { code: "NOT_THE_MINTER", value: mint } as const;
  if (isMemberKey(world.roster.view(), minter)) {
    const message = `Only ${name}, which created this invite, can revoke it.`;
    return { ...refusal, message, next: "run the same command with --server URL-OF-THAT-BOLT" };
  }
  const message = `The bolt that created this invite, ${name}, is not a member any more, so nobody can revoke it.`;
  const next =
    bound === null
      ? "nothing is needed, because no other bolt accepts this invite"
      : `if the invited server joins before the invite expires, run vigocli spanner bolt remove ${bound.key}`;
  return { ...refusal, message, next };
}

function answerRevoked(
  call: CallId,
  invite: Invite,
  dryRun: boolean,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const answer = { type: "revoked", invite: inviteReport(invite, ctx.world, room.neighbors), dryRun } as const;
  if (dryRun) ctx.respond(call, answer);
  else ctx.confirm(call, answer, { needs: "all", requests: offerOf(ctx.world, invite.revoked) });
}

/** The REVOKE to write; an invite spent in the meantime is not revoked. */
export function draftRevoke(order: RevokeOrder, world: SpannerWorld): Outcome<Revoke> {
  const invite = required(world.roster.view().invites.get(order.mint), "a minted invite is missing from the roster");
  const refusal = revokeRefusal(invite, world);
  return refusal === null ? done({ kind: "revoke", mint: order.mint }) : refused(refusal);
}

/** The invite is revoked. */
export function onRevoked(order: RevokeOrder, room: MembershipRoom, ctx: MembershipContext): void {
  const invite = required(
    ctx.world.roster.view().invites.get(order.mint),
    "a minted invite is missing from the roster",
  );
  ctx.note({ what: "revoked", detail: order.mint satisfies RowId });
  if (order.call !== null) answerRevoked(order.call, invite, false, room, ctx);
}

/** The unused invites that this bolt has made after `clockMs`. */
export function futureInvites(world: SpannerWorld, clockMs: number): Invite[] {
  const own = [...world.roster.view().invites.values()].filter(
    ({ minter }) => isMember(world) && minter === world.self,
  );
  return own.filter(
    ({ mintedMs, admits, revoked }) => isInFuture(mintedMs, clockMs) && admits.length === 0 && revoked === null,
  );
}

export function revokeFutureInvites({ state }: MembershipRoom, world: SpannerWorld): void {
  for (const { mint } of futureInvites(world, world.wallMs)) queueRow(state, { type: "revoke", call: null, mint });
}

/** `spanner invite list`, oldest first. */
export function onInviteList(call: CallId, room: MembershipRoom, ctx: MembershipContext): void {
  const { world } = ctx;
  const minted = sorted(world.roster.view().invites.values(), (a, b) =>
    compareRows(placeOf(a, world), placeOf(b, world)),
  );
  const invites = minted.map((invite) => inviteReport(invite, world, room.neighbors));
  ctx.respond(call, { type: "invites", invites });
}

function placeOf(invite: Invite, world: World): Parameters<typeof compareRows>[0] {
  return { rank: world.roster.get(invite.mint)?.message.rank ?? 0, id: invite.mint };
}

/** `spanner invite show`. */
export function onInviteShow(
  call: CallId,
  request: Extract<AdminRequest, { type: "invite-show" }>,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const found = findInvite(ctx.world.roster.view(), request.invite);
  const answer: AdminAnswer = found.ok
    ? { type: "invites", invites: [inviteReport(found.value, ctx.world, room.neighbors)] }
    : { type: "refused", refusal: found.refusal, row: null };
  ctx.respond(call, answer);
}

/** The invite whose id begins with this text. */
export function findInvite(view: RosterView, text: string): Outcome<Invite> {
  const wanted = text.toLowerCase();
  const found = [...view.invites.values()].filter((invite) => wanted !== "" && invite.mint.startsWith(wanted));
  const first = found[0];
  const next = "vigocli spanner invite list -o wide";
  if (first === undefined) {
    return refused({ code: "INVITE_UNKNOWN", message: "No invite has this id or id prefix.", value: text, next });
  }
  if (found.length === 1) return done(first);
  return refused({
    code: "INVITE_AMBIGUOUS",
    message: `${found.length} invites have this id prefix; give more of the id.`,
    value: text,
    next,
  });
}

/** One invite with its state now, and the key that used it. */
export function inviteReport(invite: Invite, world: World, neighbors: Neighbors): InviteReport {
  return {
    id: invite.mint,
    minter: invite.minter,
    minterName: nameOf(world, invite.minter),
    mode: invite.bound === null ? "bearer" : "key-bound",
    state: stateOf(invite, world, neighbors),
    mintedMs: invite.mintedMs,
    expiresMs: invite.expiresMs,
    boundTo: invite.bound,
    admitted: admittedWith(invite) ?? null,
  };
}

/** The number of usable invites of all members, as far as is known here. */
export function countOpenInvites(world: World, neighbors: Neighbors): number {
  let open = 0;
  for (const invite of world.roster.view().invites.values()) if (stateOf(invite, world, neighbors) === "open") open++;
  return open;
}
