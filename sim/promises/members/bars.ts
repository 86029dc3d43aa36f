/**
 * When the manual refuses an order about members or placements. For each order this says which refusals apply: true if
 * the order has to be refused, false if that code would be untrue, and nothing where it depends on more than is known.
 */
import type { ErrorCode } from "../../../src/core/kernel/errors/catalog.ts";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { Scene } from "../judge.ts";
import { isValidHostname, isValidPattern } from "./globs.ts";
import { closedBy, invitesNamed, usesOf } from "./invites.ts";
import type { MemberList, Seat } from "./member-list.ts";
import { activeRestClaims, overlaps } from "./owners.ts";
import { rejects, reportOf, stateOf, type BoltView } from "./bolt-views.ts";

export type Bars = Partial<Record<ErrorCode, boolean | undefined>>;
type Request<Type extends AdminRequest["type"]> = Extract<AdminRequest, { type: Type }>;

/** The server that got an order, and all servers at that moment. */
export interface Situation {
  readonly scene: Scene;
  readonly here: BoltView;
  readonly all: readonly BoltView[];
}

/** The bars of an order that a member of a spanner has got. */
export function barsOf(request: AdminRequest, situation: Situation): Bars {
  const { here } = situation;
  const { list, server } = here;
  switch (request.type) {
    case "init":
    case "consent":
      return { ALREADY_MEMBER: true };
    case "invite":
      return inviteBars(request, here);
    case "invite-show":
    case "invite-revoke":
      return namedInviteBars(request, here);
    case "reconfigure":
      return claimBars(request.settings, here);
    case "route-explain":
      return { HOSTNAME_INVALID: !isValidHostname(request.hostname), NO_ROSTER: false };
    case "pin": {
      const HOSTNAME_INVALID = !isValidHostname(request.hostname);
      if (request.to === null)
        return { HOSTNAME_INVALID, NOT_PINNED: !list.pins().has(request.hostname.toLowerCase()) };
      return about(list, request.to, ({ id }) => ({
        HOSTNAME_INVALID,
        TARGET_NOT_A_MEMBER: !list.isMember(id),
        TOO_MANY_PINS: false,
      }));
    }
    case "bolt-show":
      return about(list, request.bolt, () => ({}));
    case "repoint":
      return about(list, request.bolt, ({ id }) => ({ REPOINT_SELF: id === server.id, BOLT_GONE: !list.isMember(id) }));
    case "leave":
      return leaveBars(request, here);
    case "remove":
      return about(list, request.bolt, (target) => removalBars(request, target, situation));
    case "recovery-replace":
      return {
        NOT_THE_OLDEST: list.members[0]?.id !== server.id,
        KEY_REJECTED:
          request.former !== list.recoveryKey() ||
          list.recoveryKeys.has(request.key) ||
          list.seats.has(request.key) ||
          undefined,
        NO_ANSWER: list.members.some(({ id }) => isDown(id, situation)) || undefined,
      };
    case "takeover":
      return about(list, request.bolt, ({ id }) => takeoverBars(id, situation));
    case "promote":
      return promotionBars(request, here);
    case "return":
      return at(situation, request.bolt, (there) => ({ NOT_FENCED: !there.list.isFenced(there.server.id) }));
    case "drain":
      return at(situation, request.bolt, (there) =>
        request.request.type === "start"
          ? { ...drainBars(request.to, there, list), BOLT_NOT_ACCEPTED: rejects(there, server.id) || undefined }
          : {},
      );
    case "reassign":
      return about(list, request.to, ({ id }) =>
        at(situation, request.from, (source) => reassignBars(id, source, situation)),
      );
    default:
      return {};
  }
}

/** The bars of an order that names a bolt. */
function about(list: MemberList, text: string, bars: (seat: Seat) => Bars): Bars {
  const [seat, other] = list.named(text);
  if (seat === undefined || other !== undefined)
    return { BOLT_UNKNOWN: seat === undefined, BOLT_AMBIGUOUS: other !== undefined };
  return { BOLT_AMBIGUOUS: false, ...bars(seat) };
}

/** The bars of an order that is passed on to the bolt that it names. */
function at({ here, all }: Situation, text: string, bars: (there: BoltView) => Bars): Bars {
  return about(here.list, text, ({ id }) => {
    const there = all.find(({ server }) => server.id === id);
    return there?.status.phase === "member" ? bars(there) : {};
  });
}

function isDown(bolt: BoltId, { scene }: Situation): boolean {
  return scene.world.byId(bolt)?.isUp() === false;
}

function inviteBars({ ttlMs, bound }: Request<"invite">, here: BoltView): Bars {
  const standing = bound === null ? undefined : here.list.seats.get(bound.key)?.standing;
  const patterns = bound?.patterns ?? [];
  return {
    TTL_INVALID: ttlMs < 60_000 || ttlMs > 30 * 86_400_000,
    TOO_MANY_INVITES: false,
    REMOVED: bound !== null && here.list.isKeptOut(bound.key),
    ALREADY_MEMBER: standing !== undefined,
    CLAIM_INVALID: !patterns.every(isValidPattern) || undefined,
    PATTERN_OVERLAP: bound !== null && overlaps(here, patterns, bound.key),
  };
}

function namedInviteBars(request: Request<"invite-show" | "invite-revoke">, { list, server }: BoltView): Bars {
  const [mint, other] = invitesNamed(list, request.invite);
  const found = { INVITE_UNKNOWN: mint === undefined, INVITE_AMBIGUOUS: other !== undefined };
  if (mint === undefined || request.type === "invite-show") return found;
  return { ...found, NOT_THE_MINTER: mint.origin !== server.id, TOKEN_SPENT: usesOf(list, mint.id).length > 0 };
}

/** Patterns that a bolt has already may stay, even in a conflict. A successor or a restored bolt keeps those in force. */
function claimBars({ patterns, takesRest, isClaimEdited }: Request<"reconfigure">["settings"], here: BoltView): Bars {
  const { list, server } = here;
  const own = list.seats.get(server.id);
  const fresh = patterns.filter((pattern) => own?.claims.some((one) => one.pattern === pattern) !== true);
  const mayKeep =
    isClaimEdited === false || (own !== undefined && list.rows.get(own.admittedBy)?.body.kind === "leave");
  const isTaking = takesRest === true && own?.restSince === null;
  const isOverlap = overlaps(here, fresh, server.id) || (isTaking && activeRestClaims(here).length > 0);
  return {
    CLAIM_INVALID:
      !patterns.every(isValidPattern) || (patterns.join().length > 14_000 ? undefined : patterns.length > 64),
    PATTERN_OVERLAP: isOverlap && mayKeep ? undefined : isOverlap,
  };
}

function leaveBars({ successor }: Request<"leave">, here: BoltView): Bars {
  const { list, server } = here;
  const hasEnvoys = (reportOf(here, server.id)?.counters.envoys ?? 0) > 0;
  if (successor === null) return { ENVOYS_HERE: list.members.length > 1 && hasEnvoys };
  const wasAdmitted = list.seats.has(successor.key) || list.all("admit").some(({ body }) => body.key === successor.key);
  return { ENVOYS_HERE: list.members.length === 1 && hasEnvoys, ALREADY_MEMBER: wasAdmitted || undefined };
}

function removalBars({ cut, recovery }: Request<"remove">, target: Seat, { here }: Situation): Bars {
  const { list, server } = here;
  const elders = list.members.filter(({ order }) => order < target.order);
  const isOwnOrder = recovery !== null || elders.some(({ id }) => id === server.id);
  const isOfTarget = cut?.every((row) => row === target.admittedBy || list.rows.get(row)?.origin === target.id) ?? true;
  // A former key may still undo its replacement, which the member list after the removal shows.
  const isFormerKey = recovery !== null && cut !== null && list.recoveryKeys.has(recovery.publicKey);
  const isWrongKey = recovery !== null && recovery.publicKey !== list.recoveryKey();
  return {
    REMOVE_SELF: recovery === null && target.id === server.id,
    REMOVED: recovery === null && cut === null && target.standing === "removed",
    KEY_REJECTED: isWrongKey && isFormerKey ? undefined : isWrongKey,
    CUT_INVALID: isOwnOrder ? !isOfTarget : undefined,
    REMOVE_NEEDS_ELDER: isOwnOrder ? false : !elders.some(({ id }) => reportOf(here, id)?.linkUp === true) || undefined,
  };
}

/** AD-20. The bolt asks two of those that it has streams to, so it is certain only what all of them would say. */
function takeoverBars(target: BoltId, situation: Situation): Bars {
  const { here, all } = situation;
  const found = { TAKEOVER_SELF: target === here.server.id, BOLT_GONE: !here.list.isMember(target) };
  const seen = reportOf(here, target);
  if (seen === undefined) return found;
  // An age from before the start of a process says nothing about the time since.
  const ageAt = (view: BoltView): number => {
    const report = reportOf(view, target);
    return report?.heardBy === "none" ? NaN : (report?.ageMs ?? NaN);
  };
  if (seen.linkUp === true || ageAt(here) < seen.staleAfterMs) return { ...found, NOT_DEAD: true };
  const linked = here.status.bolts.filter(({ linkUp }) => linkUp === true);
  const ages = linked
    .map(({ id }) => all.find(({ server }) => server.id === id))
    // A bolt that has not heard of this one's admission refuses its question.
    .map((one) => (one?.list.isMember(here.server.id) === true ? ageAt(one) : NaN));
  const isSilent = isDown(target, situation) && [ageAt(here), ...ages].every((age) => age > seen.staleAfterMs);
  const isHeard = ages.length > 0 && ages.every((age) => age < seen.staleAfterMs) && !here.list.isFenced(target);
  return { ...found, NOT_DEAD: isSilent ? false : isHeard || undefined };
}

/** SB-30. */
function promotionBars({ bolt, withoutCopy }: Request<"promote">, here: BoltView): Bars {
  const { list, server, status } = here;
  const named = bolt === null ? list.members : list.named(bolt);
  const [primary, other] = named.filter(({ id }) => list.isMember(id) && list.standbyOf(id) === server.id);
  if (primary === undefined) return { NOT_STANDBY: true };
  if (other !== undefined) return { BOLT_AMBIGUOUS: true };
  const isNew = !list.isFenced(primary.id);
  const copy = status.pair?.primaries.find((one) => one.bolt === primary.id)?.copy;
  return {
    NOT_STANDBY: false,
    TARGET_FENCED: list.isFenced(server.id),
    NOT_DEAD: isNew && (reportOf(here, primary.id)?.linkUp === true || undefined),
    COPY_NONE: isNew && !withoutCopy && (copy === undefined ? undefined : (copy?.whole ?? null) === null),
  };
}

/** The other bolts that may take envoys from this one. */
export function targetsOf(source: BoltView): BoltId[] {
  return source.status.bolts.flatMap(({ id, linkUp }) =>
    linkUp === true && stateOf(source, id) === "active" ? id : [],
  );
}

/** DR-6. */
function drainBars(to: string | null, source: BoltView, names: MemberList): Bars {
  const hasNoTarget = targetsOf(source).length === 0;
  if (to === null) return { LAST_BOLT: hasNoTarget };
  return about(names, to, ({ id }) => ({
    ...targetBars(id, source, source),
    TARGET_UNAVAILABLE: reportOf(source, id)?.linkUp === false,
  }));
}

/** The target of a hand-over has the last word on whether it takes envoys. */
function reassignBars(to: BoltId, source: BoltView, { here, all }: Situation): Bars {
  const target = all.find(({ server }) => server.id === to);
  if (target?.status.phase !== "member") return {};
  return {
    ...targetBars(to, source, target),
    POLICY_BEHIND: isBehind(target, source) || undefined,
    BOLT_NOT_ACCEPTED: rejects(source, here.server.id) || rejects(source, to) || undefined,
  };
}

function targetBars(to: BoltId, source: BoltView, decider: BoltView): Bars {
  return {
    TARGET_IS_SOURCE: to === source.server.id,
    TARGET_NOT_A_MEMBER: !source.list.isMember(to),
    TARGET_FENCED: decider.list.isFenced(to),
    TARGET_DRAINING: reportOf(decider, to)?.marks.includes("draining"),
  };
}

/** Whether the target serves no policy, or one that came before that of the source in the same bolt's log. */
function isBehind(target: BoltView, source: BoltView): boolean {
  const offered = source.status.policy?.row ?? null;
  const served = target.status.policy?.row ?? null;
  return offered !== null && served !== offered && (served === null || source.list.isWithin(served, [offered]));
}

/** The bars of a join by a server that is in no spanner, at the member that decides it (AD-2 to AD-6, AD-101). */
export function joinBars(
  { bundle }: Request<"join">,
  joiner: { readonly id: BoltId; readonly name: string; readonly patterns: readonly string[] },
  { scene, here }: Situation,
): Bars {
  const { list } = here;
  const seat = list.seats.get(joiner.id);
  const isAdmittedByIt = usesOf(list, bundle.mint).some((row) => row.body.key === joiner.id && list.admits(row));
  const isHeir = seat !== undefined && list.rows.get(seat.admittedBy)?.body.kind === "leave";
  if (list.isKeptOut(joiner.id) || seat?.standing === "left")
    return { REMOVED: list.isKeptOut(joiner.id), ALREADY_MEMBER: seat?.standing === "left" };
  const open = {
    TOKEN_SPENT: false,
    TOKEN_REVOKED: false,
    TOKEN_EXPIRED: false,
    PATTERN_OVERLAP: false,
    NAME_TAKEN: false,
  };
  if (seat !== undefined) return isAdmittedByIt || isHeir ? { ...open, ALREADY_MEMBER: false } : open;
  const [mint] = invitesNamed(list, bundle.mint);
  if (mint === undefined) return {};
  const closed = closedBy(scene, here, mint);
  const { bound } = mint.body;
  return {
    REMOVED: false,
    TOKEN_SPENT: closed.spent,
    TOKEN_REVOKED: closed.revoked,
    TOKEN_EXPIRED: closed.expired,
    TOKEN_VOID: closed.void,
    KEY_REJECTED: bound !== null && bound.key !== joiner.id,
    INVITE_MISMATCH: bound !== null && (bound.name !== joiner.name || bound.patterns.join() !== joiner.patterns.join()),
    CLAIM_INVALID: !joiner.patterns.every(isValidPattern) || undefined,
    PATTERN_OVERLAP: overlaps(here, joiner.patterns, joiner.id),
    NAME_TAKEN: list.members.some(({ name }) => name === joiner.name),
    SPANNER_FULL: false,
  };
}
