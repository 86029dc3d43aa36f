/** Decides whether an invite is still good. Joins, lists and the limit of open invites all go by this file. */
import type { BoltId } from "../../../kernel/id.ts";
import type { InviteState } from "../../../protocol/membership.ts";
import type { Invite, RosterView } from "../../../roster/view.ts";
import type { World } from "../../context.ts";
import type { Neighbors } from "./state.ts";

export function stateOf(invite: Invite, world: World, neighbors: Neighbors): InviteState {
  if (invite.admits.length > 0) return "spent";
  if (invite.revoked !== null) return "revoked";
  if (world.wallMs >= invite.expiresMs) return "expired";
  const why = whyVoidByRoster(invite, world.roster.view()) ?? whyVoidByRestart(invite, world, neighbors);
  return why === null ? "open" : "void";
}

/** The key that has joined with an invite. Of several, it is the one whose admission counts. */
export function admittedWith({ admits }: Invite): BoltId | undefined {
  return (admits.find(({ counts }) => counts) ?? admits[0])?.key;
}

/** Why the member list voids an invite: its MINT does not count, or it is a bearer invite of a bolt that is out. */
export function whyVoidByRoster({ mint, minter, bound }: Invite, view: RosterView): string | null {
  if (!view.counts(mint)) return "it was undone by the cut of a bolt's removal";
  const isMinterOut = view.byId.get(minter)?.standing.status !== "member";
  return bound === null && isMinterOut ? "the bolt that created it is not a member any more" : null;
}

/**
 * Why a bearer invite has ended with the incarnation that minted it; only the minter knows that for sure. Other bolts
 * cannot tell a jump from a restart, so both end it. So does a fork of the minter's log, if its ADMIT would be on
 * another branch and so not count (VI-3).
 */
export function whyVoidByRestart(invite: Invite, world: World, neighbors: Neighbors): string | null {
  const { mint, minter, bound } = invite;
  if (bound !== null) return null;
  const isCurrent =
    minter === world.self
      ? invite.incarnation === world.incarnation
      : invite.incarnation >= (neighbors.incarnationOf(minter) ?? invite.incarnation);
  const isGood = isCurrent && world.roster.isContinued(mint, minter);
  return isGood ? null : "the bolt that created it has restarted or was restored";
}
