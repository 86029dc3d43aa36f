/**
 * A server that wants to join a spanner sends a member a signed request. This file decides whether that member admits
 * it. The request is called a join claim here (not to be confused with a CLAIM row). It names an invite, and the
 * joiner's key, name, patterns and addresses.
 *
 * An invite admits only one key, so all checks run, in a fixed order, before it is spent (AD-5, T7). They have no
 * effects, so the admitting bolt repeats them just before it writes the ADMIT row.
 */
import { sameTexts } from "../../../kernel/collections.ts";
import type { BoltId, RowId } from "../../../kernel/id.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { encodeUtf8 } from "../../../kernel/utf8.ts";
import { parsePattern } from "../../../pattern/glob.ts";
import type { JoinClaim } from "../../../protocol/peer.ts";
import { nameOf } from "../../../roster/names.ts";
import { joinBytesMax, memberLimit, rowLimits, type MemberDetails, type SignedRow } from "../../../roster/row.ts";
import type { Member, RosterView, Invite } from "../../../roster/view.ts";
import type { World } from "../../context.ts";
import { whyNoWrites } from "../../storage.ts";
import type { SpannerWorld } from "../world.ts";
import { whyVoidByRestart, whyVoidByRoster } from "./invite-state.ts";
import * as refusals from "./refusals.ts";
import { claimInvalid } from "./refusals.ts";
import { isMember, removalOf } from "./own-phase.ts";
import type { Neighbors } from "./state.ts";
import { whyPairFull, whyUnexpected } from "./pairing.ts";

export type Verdict =
  /** The key is already a member by this row, which is sent as the answer. */
  | { readonly type: "admitted"; readonly row: RowId }
  | { readonly type: "refused"; readonly refusal: Refusal; readonly row: SignedRow | null }
  /** A bearer invite of another bolt, which alone may redeem it. */
  | { readonly type: "minter"; readonly minter: BoltId }
  /** The invite's MINT row has not reached this bolt. */
  | { readonly type: "unknown" }
  /** All checks passed, and this bolt may write the ADMIT. */
  | { readonly type: "admit"; readonly invite: Invite };

/**
 * Whether the request is a return: a member has lost its database but still has its key, and asks for the roster again
 * without an invite (AD-29). Such a claim names the GENESIS where others name the invite's MINT row.
 */
export function isReturn({ genesis, mint }: Pick<JoinClaim, "genesis" | "mint">): boolean {
  return mint === genesis;
}

/** Checks a claim whose signatures are already verified. */
export function checkClaim(claim: JoinClaim, world: SpannerWorld, neighbors: Neighbors): Verdict {
  const view = world.roster.view();
  if (view.genesis === null || claim.genesis !== view.genesis) {
    return rejected(
      refusals.wrongSpanner("The invite belongs to another spanner than the bolt that was asked.", claim.genesis),
    );
  }
  const invite = view.invites.get(claim.mint);
  const known = knownKeyVerdict(claim, view, invite, world);
  if (known !== null) return known;
  if (!isMember(world)) return rejected(refusals.notAMember(world.phase));
  if (isReturn(claim)) return rejected(refusals.keyRejected(claim.key, "it is no member, so it needs an invite"));
  if (invite === undefined) return { type: "unknown" };
  const closed = closedInviteRefusal(claim, view, invite, world);
  if (closed !== null) return rejected(closed);
  if (invite.bound === null && invite.minter !== world.self) return { type: "minter", minter: invite.minter };
  const refusal = admissionRefusal(claim, invite, world, neighbors);
  return refusal === null ? { type: "admit", invite } : rejected(refusal);
}

function rejected(refusal: Refusal, row: SignedRow | null = null): Verdict {
  return { type: "refused", refusal, row };
}

/** The verdict on a key that is or was a member: the row that admitted it, or a refusal. Null for any other key. */
function knownKeyVerdict(
  claim: JoinClaim,
  view: RosterView,
  invite: Invite | undefined,
  world: SpannerWorld,
): Verdict | null {
  const removal = removalOf(claim.key, world);
  if (removal !== undefined) return rejected(refusals.removedKey(claim.key), removal);
  const member = view.byId.get(claim.key);
  if (member === undefined) return null;
  if (member.standing.status === "left") return rejected(refusals.leftForGood);
  // The joiner repeats a request that has succeeded, as when the answer was lost. It gets the same ADMIT again.
  const own = invite?.admits.find((admit) => admit.key === claim.key && admit.counts);
  if (own !== undefined) return { type: "admitted", row: own.row };
  // The signed request for a return never expires, so anyone who saw it could replay it to read the member list. It is
  // therefore refused while the member with that key is connected here, and so evidently has no need to return.
  if (isReturn(claim) && world.links.has(claim.key)) return rejected(refusals.keyInUse(member.name));
  // Two kinds of members get the row that admitted them without showing its invite: one that returns, provided that
  // this bolt is a member itself, and a successor.
  if (isReturn(claim) ? isMember(world) : isSuccessor(member, world))
    return { type: "admitted", row: member.admittedBy };
  const row = world.roster.get(member.admittedBy) ?? null;
  const next = "run the join with the invite that admitted it, or remove it and join with a new key";
  return rejected(
    refusals.alreadyMember("This key is a member already, by another invite; nothing was spent.", next),
    row,
  );
}

/**
 * Whether the member took the place of a bolt that left. Such a successor is admitted by that bolt's LEAVE row, not by
 * an ADMIT. Whatever invite it shows, it is answered with that LEAVE, and the invite stays unspent.
 */
function isSuccessor(member: Member, world: World): boolean {
  return world.roster.get(member.admittedBy)?.message.body.kind === "leave";
}

/**
 * The checks that any member can make from its roster: the request has the wrong invite secret or uses the recovery
 * key, or the invite is spent, revoked or void. Null if all pass.
 */
function closedInviteRefusal(claim: JoinClaim, view: RosterView, invite: Invite, world: World): Refusal | null {
  if (claim.tokenKey !== invite.tokenKey) return refusals.bundleCorrupt(invite.mint);
  if (view.recoveryKeys.has(claim.key)) return refusals.keyRejected(claim.key, "it is the recovery key");
  const spent = invite.admits[0];
  if (spent !== undefined)
    return refusals.inviteSpent(invite.mint, world.roster.get(spent.row)?.message.wallMs ?? null);
  if (invite.revoked !== null) return refusals.inviteRevoked(invite.mint);
  const whyVoid = whyVoidByRoster(invite, view);
  return whyVoid === null ? null : refusals.inviteVoid(invite.mint, whyVoid);
}

/**
 * The checks that only the admitting bolt makes: expiry by its clock, whether it has restarted since it made a bearer
 * invite, whether the joiner's details are valid and fit into the spanner, and whether the disk takes writes.
 */
function admissionRefusal(claim: JoinClaim, invite: Invite, world: World, neighbors: Neighbors): Refusal | null {
  if (world.wallMs >= invite.expiresMs) return refusals.inviteExpired(invite.mint, invite.expiresMs, world.wallMs);
  const whyVoid = whyVoidByRestart(invite, world, neighbors);
  if (whyVoid !== null) return refusals.inviteVoid(invite.mint, whyVoid);
  const { members } = world.roster.view();
  const bytes = world.roster.index.bytes();
  return (
    boundRefusal(claim, invite) ??
    claimRefusal(claim) ??
    whyPairFull(world) ??
    whyUnexpected(claim, world) ??
    overlapRefusal(world, neighbors, claim.patterns, claim.key) ??
    nameRefusal(claim.name, members) ??
    (members.length >= memberLimit ? refusals.spannerFull(members.length) : null) ??
    (bytes > joinBytesMax ? refusals.rosterTooLarge(bytes) : null) ??
    whyNoWrites(world)
  );
}

/** Refuses a name that a member already has. Commands and the setting `policy.accept` refer to bolts by name. */
function nameRefusal(name: string, members: readonly Member[]): Refusal | null {
  const key = members.find((member) => member.name === name)?.id.slice(0, 12);
  if (key === undefined) return null;
  return {
    code: "NAME_TAKEN",
    message: `A member (${key}) is named ${name} already; the invite is still valid.`,
    value: name,
    next:
      "set another spanner.name in server.yaml, restart vigosrv and join again. " +
      `If this server replaces that member, run vigocli spanner bolt remove ${key}`,
  };
}

/** A key-bound invite fixes the joiner's key, name and patterns. Refuses a request that differs in any of them. */
function boundRefusal(claim: JoinClaim, invite: Invite): Refusal | null {
  const { bound } = invite;
  if (bound === null) return null;
  if (bound.key !== claim.key) return refusals.keyRejected(claim.key, "the invite is bound to another key");
  if (bound.name !== claim.name) return refusals.inviteMismatch("name", bound.name, claim.name);
  if (!sameTexts(bound.patterns, claim.patterns)) {
    return refusals.inviteMismatch("patterns", bound.patterns.join(", "), claim.patterns.join(", "));
  }
  return null;
}

const nameForm = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;
/** Bytes of a row besides the claim: head, keys, proofs and lengths, generously. */
const rowOverheadBytes = 1_024;

/**
 * The first error in a bolt's name, addresses or patterns, or null. An ADMIT row with such an error would be ignored,
 * so this is checked before the invite is spent.
 */
export function claimRefusal(claimed: MemberDetails): Refusal | null {
  if (!nameForm.test(claimed.name)) {
    return claimInvalid("A bolt's name has 1 to 63 of a-z, 0-9 and -, and no - at its ends.", claimed.name);
  }
  const { grpc, api } = claimed.addresses;
  const long = [...grpc, ...api].find((address) => encodeUtf8(address).length > rowLimits.addressBytes);
  if (long !== undefined) return claimInvalid(`An address has at most ${rowLimits.addressBytes} bytes.`, long);
  if (grpc.length > rowLimits.addresses || api.length > rowLimits.addresses) {
    return claimInvalid(
      `A bolt has at most ${rowLimits.addresses} addresses of a kind.`,
      String(grpc.length + api.length),
    );
  }
  return patternsRefusal(claimed.patterns) ?? sizeRefusal(claimed);
}

/** The first error in a list of patterns, or null. */
export function patternsRefusal(patterns: readonly string[]): Refusal | null {
  if (patterns.length > rowLimits.patterns) {
    return claimInvalid(`A bolt has at most ${rowLimits.patterns} patterns.`, String(patterns.length));
  }
  for (const pattern of patterns) {
    const parsed = parsePattern(pattern);
    if (!parsed.ok) return claimInvalid(parsed.refusal.message, pattern);
  }
  return textsBytes(patterns) + rowOverheadBytes > rowLimits.rowBytes
    ? claimInvalid(`The patterns of a bolt fit in ${rowLimits.rowBytes - rowOverheadBytes} bytes.`, patterns[0] ?? "")
    : null;
}

function sizeRefusal(claimed: MemberDetails): Refusal | null {
  const addresses = [...claimed.addresses.grpc, ...claimed.addresses.api];
  const bytes = textsBytes(claimed.patterns) + textsBytes(addresses) + rowOverheadBytes;
  return bytes > rowLimits.rowBytes
    ? claimInvalid(
        `Patterns and addresses fit in ${rowLimits.rowBytes - rowOverheadBytes} bytes together.`,
        claimed.name,
      )
    : null;
}

function textsBytes(texts: readonly string[]): number {
  return texts.reduce((sum, text) => sum + encodeUtf8(text).length + 2, 0);
}

/**
 * Refuses patterns that share a hostname with those of a member other than `except`. The refusal names both patterns
 * and an example of such a hostname, the `witness` (T7). If the other member was never heard here, the advice is to
 * remove it: it may be an earlier joiner that lost its key after it was admitted.
 */
export function overlapRefusal(
  world: World,
  neighbors: Neighbors,
  patterns: readonly string[],
  except: BoltId | null,
): Refusal | null {
  const overlap = world.roster.routing().overlapping(patterns, except);
  if (overlap === undefined) return null;
  const { bolt, pattern, claimedPattern, witness } = overlap;
  const name = nameOf(world, bolt);
  const isSilent = bolt !== world.self && !neighbors.hasHeard(bolt);
  return {
    code: "PATTERN_OVERLAP",
    message:
      `Pattern "${pattern}" and pattern "${claimedPattern}" of ${name} both match "${witness}".` +
      (isSilent ? ` Bolt ${name} was admitted, but this server has never seen it online.` : ""),
    value: pattern,
    next: isSilent ? `vigocli spanner bolt remove ${bolt}` : `vigocli spanner route explain ${witness}`,
  };
}
