/**
 * Derives the standing of this server: its phase in the spanner, and the reason. It follows from the roster, and from
 * rows about this server that peers sent with their refusals. A membership change under way takes precedence.
 *
 *   standalone --made its own GENESIS--> member, of a spanner that no other server enters
 *   unadmitted --init--> founding --GENESIS on disk--> member
 *   unadmitted, orphaned --join--> joining --ADMIT verified and on disk--> member
 *   member --leave--> leaving --LEAVE on disk--> left
 *   member --a REMOVE of it counts--> removed        removed --that REMOVE is undone--> member
 *   member --its ADMIT stops counting--> orphaned    orphaned --it counts again--> member
 */
import { assertNever, required } from "../../../kernel/assert.ts";
import type { BoltId, RowId } from "../../../kernel/id.ts";
import { sponsorCutOff } from "../../../roster/removal-grounds.ts";
import type { Roster } from "../../../roster/roster.ts";
import type { Row, SignedRow } from "../../../roster/row.ts";
import { nameIn } from "../../../roster/names.ts";
import { isStandalone, type Member, type RosterView } from "../../../roster/view.ts";
import type { Phase, StatusReport } from "../../../protocol/status.ts";
import type { World } from "../../context.ts";
import { effectOf } from "../../../roster/shown-removal.ts";
import { whyLost } from "./lost-database.ts";
import type { MembershipChange } from "./state.ts";
import { hasPeers } from "../../../roster/pairs.ts";
import type { SpannerWorld } from "../world.ts";

/** A phase and one sentence for people. */
export interface OwnPhase extends Pick<StatusReport, "joinProgress"> {
  readonly phase: Phase;
  readonly why: string;
}

/** The standing of this server. */
export function standingOf(world: SpannerWorld): OwnPhase {
  const lost = whyLost(world);
  if (lost !== null) return { phase: "unadmitted", why: lost.message };
  const view = world.roster.view();
  if (!hasPeers(world)) return isStandalone(view) ? { ...standalone, phase: "member" } : standalone;
  return world.self === null ? unadmitted : (exitBesideRoster(world) ?? standingIn(view, world.self));
}

function exitBesideRoster(world: SpannerWorld): OwnPhase | undefined {
  const shown = world.shownRemoval();
  const effect = shown === undefined ? null : effectOf(shown, world);
  if (shown === undefined || effect === null) return exitByWaitingRow(world);
  const { id, origin } = shown.row;
  return effect === "orphaned" ? orphanedBy(id) : removedBy(origin, id, world.roster.view());
}

/**
 * Finds out whether this server is out of the spanner although its view still lists it as a member. That happens when a
 * REMOVE or LEAVE of this server has arrived but waits, because it refers to rows that are missing here. Members send
 * no rows to a server that is out, so the missing rows may never come, and the waiting row has to be believed. Once a
 * stream to the remover is open they do come, and the roster alone decides.
 *
 * A waiting REMOVE of this server's sponsor, the bolt that admitted it, can void that admission. Such a row is believed
 * even with open streams, since those bring no rows.
 */
function exitByWaitingRow({ self, roster, links }: World): OwnPhase | undefined {
  if (self === null || roster.waitingCount() === 0) return undefined;
  const view = roster.view();
  const own = view.byId.get(self);
  if (own?.standing.status !== "member") return undefined;
  const waiting = roster.waitingRows();
  const cutOff = waiting.find(({ message }) => cutsOff(message, own, roster));
  if (cutOff !== undefined) return orphanedBy(cutOff.message.id);
  const isStaying = ({ id }: Member): boolean =>
    !waiting.some(
      ({ message: { origin, body } }) => origin === view.recoveryKey && body.kind === "remove" && body.target === id,
    );
  for (const { message } of waiting) {
    const { id, origin, body } = message;
    if (body.kind === "leave" && origin === self && links.size === 0) return { phase: "left", why: leftText };
    if (body.kind !== "remove" || body.target !== self || !isElder(view, origin, own)) continue;
    const remover = origin === view.recoveryKey ? view.members.find(isStaying)?.id : origin;
    // If the remover is a member, only a stream to it brings the missing rows: other streams may lead to bolts that
    // were removed too, and lack the same rows. If it is not, any stream will do. For the recovery key, the oldest
    // member that it has not removed stands in as the remover.
    if (remover !== undefined && isMemberKey(view, remover) ? links.has(remover) : links.size > 0) continue;
    return removedBy(origin, id, view);
  }
  return undefined;
}

function isElder(view: RosterView, key: BoltId, { order }: Member): boolean {
  return key === view.recoveryKey || (view.byId.get(key)?.order ?? Infinity) < order;
}

/** Whether the row voids this member's admission. */
function cutsOff({ origin, body }: Row, member: Member, roster: Roster): boolean {
  const view = roster.view();
  if (body.kind !== "remove" || !(origin === view.recoveryKey || isMemberKey(view, origin))) return false;
  const sponsor = sponsorCutOff(body, member, [], roster);
  return sponsor !== undefined && isElder(view, origin, sponsor);
}

/** The standing of a key by a roster. */
export function standingIn(view: RosterView, self: BoltId): OwnPhase {
  if (view.genesis === null || isStandalone(view)) return unadmitted;
  const member = view.byId.get(self);
  return member === undefined ? withoutSeat(view, self) : seated(view, member);
}

/** The standing that people see for a standalone server. Rooms treat it as a member of its own spanner. */
const standalone: OwnPhase = { phase: "standalone", why: "This server shares its fleet with nobody." };

const leftText = "This server left the spanner for good.";

const unadmitted: OwnPhase = {
  phase: "unadmitted",
  why: "This server has not founded or joined a spanner yet.",
};

function withoutSeat(view: RosterView, self: BoltId): OwnPhase {
  const orphan = view.orphans.get(self);
  return orphan === undefined ? unadmitted : orphanedBy(orphan.why.row);
}

function orphanedBy(row: RowId | null): OwnPhase {
  const by = row === null ? "" : ` (row ${row.slice(0, 12)})`;
  return { phase: "orphaned", why: `The admission of this server no longer counts${by}; ask for a key-bound invite.` };
}

function removedBy(remover: BoltId, row: RowId, view: RosterView): OwnPhase {
  return { phase: "removed", why: `Removed by ${nameIn(view, remover)} (row ${row.slice(0, 12)}).` };
}

function seated(view: RosterView, member: Member): OwnPhase {
  const { standing } = member;
  switch (standing.status) {
    case "member":
      if (member.sponsor === member.id) return { phase: "member", why: "Founded the spanner." };
      return { phase: "member", why: `Admitted by ${nameIn(view, member.sponsor)}.` };
    case "orphaned":
      return {
        phase: "orphaned",
        why: "The spanner has reached its member limit. This server is waiting for a free place.",
      };
    case "left":
      return { phase: "left", why: leftText };
    case "removed":
      return removedBy(standing.by, standing.row, view);
    default:
      return assertNever(standing);
  }
}

/** The standing, or the change under way. */
export function phaseOf(standing: OwnPhase, change: MembershipChange): OwnPhase {
  switch (change.phase) {
    case "idle":
      return standing;
    case "founding":
      return { phase: "founding", why: "The founding statement is being written." };
    case "asking": {
      if (change.announced === null) return { phase: "joining", why: "Asking a member for admission." };
      const joinProgress = { received: change.received.size, pages: change.announced.pages };
      return { phase: "joining", why: "Receiving the member list.", joinProgress };
    }
    case "taking":
      return { phase: "joining", why: "Storing the member list." };
    case "leaving":
      return { phase: "leaving", why: "The statement of leave is being written." };
    default:
      return assertNever(change);
  }
}

/** Whether this server is a member of a spanner that others may join, unlike that of a standalone server. */
export function isMember(world: SpannerWorld): boolean {
  const { self, roster } = world;
  const view = roster.view();
  return self !== null && !isStandalone(view) && isMemberKey(view, self) && exitBesideRoster(world) === undefined;
}

/** Whether this server is the only member of its spanner, and may move to another one without leaving any behind. */
export function isAlone({ self, roster }: World): boolean {
  const { members } = roster.view();
  return members.length === 1 && members[0]?.id === self;
}

/** Whether the key is a member. */
export function isMemberKey(view: RosterView, key: BoltId): boolean {
  return view.byId.get(key)?.standing.status === "member";
}

/** The REMOVE that keeps this key out. If its admission was undone, that is one which would count after a new one. */
export function removalOf(key: BoltId, { roster }: World): SignedRow | undefined {
  const view = roster.view();
  const standing = view.byId.get(key)?.standing;
  if (standing === undefined) return roster.index.removesOf(key).find(({ message }) => view.counts(message.id));
  return standing.status === "removed" ? required(roster.get(standing.row), "a removal has no row") : undefined;
}
