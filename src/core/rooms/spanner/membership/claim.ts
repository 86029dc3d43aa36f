/**
 * Writes the rows that say which bolt serves a hostname.
 *
 * A CLAIM lists this bolt's patterns. It is written at a start or reload if those in server.yaml have changed.
 * Only new patterns are checked for overlap: those already in the roster stay, even if they are contested. A REST
 * is written along with it, if the bolt takes the rest or gives it up. After a succession or a restore, the claim in the
 * roster stays until the one in server.yaml is edited (GR-10).
 *
 * A PIN gives one hostname to a bolt, or back to the patterns; the last one counts (VI-22). The limit on pins is
 * checked by the author of a new one, not by the bolts that receive it.
 */
import { sameTexts } from "../../../kernel/collections.ts";
import { required } from "../../../kernel/assert.ts";
import type { BoltId, RowId } from "../../../kernel/id.ts";
import { done, refused, type Outcome, type Refusal } from "../../../kernel/refusal.ts";
import { parseHostname, type Hostname } from "../../../pattern/hostname.ts";
import type { AdminRequest } from "../../../protocol/admin.ts";
import type { LiveSettings } from "../../../protocol/membership.ts";
import { findBolt, ownName } from "../../../roster/names.ts";
import { claimOf, claimTexts, restRefusal, type ClaimedNames, type ConfiguredClaim } from "../../../roster/rest.ts";
import { pinLimit, type Claim, type Pin, type Rest, type SignedRow } from "../../../roster/row.ts";
import type { CallId, World } from "../../context.ts";
import { whyNoWrites } from "../../storage.ts";
import { overlapRefusal, patternsRefusal } from "./claim-check.ts";
import * as refusals from "./refusals.ts";
import { isMember } from "./own-phase.ts";
import { queueRow, type MembershipState, type MembershipContext, type MembershipRoom, type LogOrder } from "./state.ts";
import { offerOf } from "../../confirming.ts";
import type { SpannerWorld } from "../world.ts";

type ClaimOrder = Extract<LogOrder, { type: "claim" }>;

/** Queues a CLAIM if the patterns of server.yaml differ from the roster's. On an overlap the old claim stays. */
export function claimConfigured(room: MembershipRoom, ctx: MembershipContext): void {
  const { world } = ctx;
  const { patterns, takesRest } = world.config;
  const wanted = { patterns, takesRest };
  if (!claimsPatterns(world) || isSameClaim(wanted, ownClaim(world))) return;
  if (keepsClaim(world.config, world)) {
    const detail = `${claimTexts(ownClaim(world)).join(" ")}, although server.yaml says ${claimTexts(wanted).join(" ")}`;
    return ctx.note({ what: "patterns-inherited", detail });
  }
  queueRow(room.state, { type: "claim", call: null, wanted, settings: null });
}

/** Patterns in server.yaml mean nothing to a standalone server, also in a pair. */
function claimsPatterns(world: SpannerWorld): boolean {
  return world.config.mode === "spanner" && isMember(world);
}

/** The name and patterns in effect: the roster's once other bolts were admitted, otherwise those of server.yaml. */
export function claimInUse(world: SpannerWorld): { readonly name: string; readonly patterns: readonly string[] } {
  const { name, patterns } = world.config;
  const isAmongOthers = isMember(world) && world.roster.view().admitted.length > 1;
  return isAmongOthers ? { name: ownName(world), patterns: ownClaim(world).patterns } : { name, patterns };
}

/** Handles a reload of server.yaml. Changed patterns are first written as a CLAIM; then all settings apply together. */
export function onReconfigure(
  call: CallId,
  request: Extract<AdminRequest, { type: "reconfigure" }>,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const { settings, dryRun } = request;
  // As at any start, the other settings hold even if the patterns are refused.
  const { patterns, takesRest } = ctx.world.config;
  if (request.isConfirmed === true) ctx.emit({ type: "settings", settings: { ...settings, patterns, takesRest } });
  const isClaim = claimsPatterns(ctx.world) && (isClaimPending(room.state) || needsClaim(settings, ctx.world));
  const refusal = patternsRefusal(settings.patterns) ?? (isClaim ? newClaimRefusal(settings, room, ctx.world) : null);
  if (refusal !== null) return ctx.refuse(call, refusal);
  if (dryRun) return ctx.respond(call, { type: "reconfigured", claimed: isClaim, dryRun: true });
  if (!isClaim) {
    ctx.emit({ type: "settings", settings });
    return ctx.respond(call, { type: "reconfigured", claimed: false, dryRun: false });
  }
  const isQueued = queueRow(room.state, { type: "claim", call, wanted: settings, settings });
  if (!isQueued) ctx.refuse(call, refusals.busy);
}

/** Whether a CLAIM waits to be written. Until then the roster shows the old patterns, and the last reload must win. */
function isClaimPending({ logWriter }: MembershipState): boolean {
  return logWriter.writing?.type === "claim" || logWriter.queue.some(({ type }) => type === "claim");
}

function needsClaim(settings: LiveSettings, world: World): boolean {
  return !isSameClaim(settings, ownClaim(world)) && !keepsClaim(settings, world);
}

function isSameClaim(a: ClaimedNames, b: ClaimedNames): boolean {
  return sameTexts(claimTexts(a), claimTexts(b));
}

/** Whether this bolt took the place of one that left, and has written no CLAIM since. */
export function hasInheritedPatterns({ self, roster }: Pick<World, "self" | "roster">): boolean {
  const key = required(self, "a member has no key");
  const admitted = required(roster.view().byId.get(key), "a member is missing from its own view").admittedBy;
  if (roster.get(admitted)?.message.body.kind !== "leave") return false;
  return !roster.ofAuthor(key).some(({ message }) => message.body.kind === "claim");
}

/** Whether the claim in the roster stays. Until its host has recorded the succession, a successor compares by itself. */
export function keepsClaim(configured: ConfiguredClaim, world: World): boolean {
  if (configured.isClaimEdited !== undefined) return !configured.isClaimEdited;
  return isSameClaim(configured, world.config) && hasInheritedPatterns(world);
}

function ownClaim(world: World): ReturnType<typeof claimOf> {
  const self = required(world.self, "a member has no key");
  return claimOf(required(world.roster.view().byId.get(self), "a member is missing from its own view"));
}

function newClaimRefusal({ patterns, takesRest }: ClaimedNames, room: MembershipRoom, world: World): Refusal | null {
  const own = ownClaim(world);
  const fresh = patterns.filter((pattern) => !own.patterns.includes(pattern));
  return (
    patternsRefusal(patterns) ??
    overlapRefusal(world, room.neighbors, fresh, world.self) ??
    (takesRest === true && !own.takesRest ? whyNoRest(world) : null) ??
    whyNoWrites(world)
  );
}

function whyNoRest(world: World): Refusal | null {
  return restRefusal(world.roster.routing().restTakers()[0]?.name);
}

/**
 * The rows of a change, given its CLAIM. Other bolts may get them one by one, so the rest is taken before patterns are
 * given up, and given up after they are claimed. A change between `*` and the rest then leaves no name without an owner.
 */
export function claimRows({ wanted }: ClaimOrder, claim: Claim, world: World): readonly (Claim | Rest)[] {
  const rest: Rest = { kind: "rest", takes: wanted.takesRest === true };
  if (rest.takes === ownClaim(world).takesRest) return [claim];
  return rest.takes ? [rest, claim] : [claim, rest];
}

/** The CLAIM to write, checked again. */
export function draftClaim(order: ClaimOrder, room: MembershipRoom, world: SpannerWorld): Outcome<Claim> {
  if (!isMember(world)) return refused(refusals.notAMember(world.phase));
  const refusal = newClaimRefusal(order.wanted, room, world);
  // The claim at a start has no operator who could retry it. So it is not refused just because this bolt is waiting for
  // its standby; the write waits too.
  const isWritten = refusal === null || (order.call === null && refusal.code === "STANDBY_AWAITED");
  return isWritten ? done({ kind: "claim", patterns: order.wanted.patterns }) : refused(refusal);
}

/** The CLAIM is on disk: its settings apply. */
export function onClaimed(order: ClaimOrder, ctx: MembershipContext): void {
  ctx.note({ what: "claimed", detail: claimTexts(order.wanted).join(" ") });
  if (order.settings !== null) ctx.emit({ type: "settings", settings: order.settings });
  if (order.call !== null) ctx.respond(order.call, { type: "reconfigured", claimed: true, dryRun: false });
}

/** The CLAIM was not written, so none of the new settings apply. */
export function onClaimFailed(order: ClaimOrder, refusal: Refusal, ctx: MembershipContext): void {
  ctx.note({ what: "claim-refused", detail: `${refusal.code} ${refusal.message}` });
  if (order.call !== null) ctx.refuse(order.call, refusal);
}

type PinOrder = Extract<LogOrder, { type: "pin" }>;

/** `spanner pin` and `spanner unpin`. */
export function onPin(
  call: CallId,
  request: Extract<AdminRequest, { type: "pin" }>,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const checked = checkPin(request, ctx.world);
  if (!checked.ok) return ctx.refuse(call, checked.refusal);
  const { hostname, bolt } = checked.value;
  const current = ctx.world.roster.view().pins.get(hostname);
  if (request.dryRun) return ctx.respond(call, { type: "pinned", hostname, bolt, row: null, dryRun: true });
  if (current !== undefined && current.bolt === bolt) {
    return confirmPin({ call, hostname, bolt }, current.row, ctx);
  }
  const isQueued = queueRow(room.state, { type: "pin", call, hostname, bolt });
  if (!isQueued) ctx.refuse(call, refusals.busy);
}

function checkPin(
  { hostname: text, to }: { readonly hostname: string; readonly to: string | null },
  world: SpannerWorld,
): Outcome<{ readonly hostname: Hostname; readonly bolt: BoltId | null }> {
  if (!isMember(world)) return refused(refusals.notAMember(world.phase));
  const hostname = parseHostname(text);
  if (!hostname.ok) return hostname;
  const found = to === null ? done(null) : findBolt(world.roster.view(), to);
  if (!found.ok) return found;
  const body = pinBody(hostname.value, found.value?.id ?? null, world);
  return body.ok ? done({ hostname: body.value.hostname, bolt: body.value.bolt }) : body;
}

/** The body of the PIN, checked against the roster. */
function pinBody(hostname: Hostname, bolt: BoltId | null, world: World): Outcome<Pin> {
  const { pins, byId } = world.roster.view();
  const noWrites = whyNoWrites(world);
  if (noWrites !== null) return refused(noWrites);
  if (bolt === null && !pins.has(hostname)) return refused(refusals.notPinned(hostname));
  const member = bolt === null ? undefined : byId.get(bolt);
  if (bolt !== null && member?.standing.status !== "member") return refused(refusals.pinToNobody(member?.name ?? bolt));
  if (bolt !== null && pins.size >= pinLimit && !pins.has(hostname)) return refused(refusals.tooManyPins(pinLimit));
  return done({ kind: "pin", hostname, bolt });
}

/** The PIN to write. */
export function draftPin({ hostname, bolt }: PinOrder, world: World): Outcome<Pin> {
  return pinBody(hostname, bolt, world);
}

/** The PIN is on disk and in the roster. */
export function onPinned(order: PinOrder, row: SignedRow, ctx: MembershipContext): void {
  ctx.note({ what: "pinned", detail: order.hostname });
  confirmPin(order, row.message.id, ctx);
}

function confirmPin({ call, hostname, bolt }: Omit<PinOrder, "type">, row: RowId, ctx: MembershipContext): void {
  const answer = { type: "pinned", hostname, bolt, row, dryRun: false } as const;
  ctx.confirm(call, answer, { needs: "one", requests: offerOf(ctx.world, row) });
}
