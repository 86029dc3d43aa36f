/**
 * Claims and pins. Patterns that changed in server.yaml become a CLAIM, at start or on reload (AD-14). Only patterns
 * that are not in a row yet are checked for overlap: a claim in the roster stands, contested or not.
 *
 * A PIN says which bolt a hostname belongs to, or that patterns decide again; the last one counts (VI-22). The limit of
 * pins binds the author of a new one, not the readers (AD-19).
 */
import { required } from "../../kernel/assert.ts";
import type { BoltId } from "../../kernel/id.ts";
import { done, refused, type Outcome, type Refusal } from "../../kernel/refusal.ts";
import { parseHostname, type Hostname } from "../../pattern/hostname.ts";
import type { AdminRequest } from "../../protocol/admin.ts";
import type { LiveSettings } from "../../protocol/membership.ts";
import { findBolt, ownName } from "../../roster/names.ts";
import { pinLimit, type Claim, type Pin, type SignedRow } from "../../roster/row.ts";
import type { CallId, World } from "../context.ts";
import { whyNoWrites } from "../storage.ts";
import { overlapRefusal, patternsRefusal, sameTexts } from "./claim-check.ts";
import * as refusals from "./refusals.ts";
import { isMember } from "./standing.ts";
import { queueRow, type MembershipState, type MembershipContext, type MembershipRoom, type LogOrder } from "./state.ts";

type ClaimOrder = Extract<LogOrder, { type: "claim" }>;

/** Claims the patterns of server.yaml when they differ from the roster; an overlap leaves the old claim standing. */
export function claimConfigured(room: MembershipRoom, ctx: MembershipContext): void {
  const { world } = ctx;
  if (!claimsPatterns(world) || !isNewClaim(world.config.patterns, world)) return;
  if (hasInheritedPatterns(world)) {
    const detail = `${ownPatterns(world).join(" ")}, although server.yaml says ${world.config.patterns.join(" ")}`;
    return ctx.note({ what: "patterns-inherited", detail });
  }
  queueRow(room.state, { type: "claim", call: null, patterns: world.config.patterns, settings: null });
}

/** Patterns in server.yaml mean nothing to a standalone server, also in a pair. */
function claimsPatterns(world: World): boolean {
  return world.config.mode === "spanner" && isMember(world);
}

/** Name and patterns that count: among others those of the roster, else those of server.yaml, which a join claims. */
export function claimInUse(world: World): { readonly name: string; readonly patterns: readonly string[] } {
  const { name, patterns } = world.config;
  const isAmongOthers = isMember(world) && world.roster.view().admitted.length > 1;
  return isAmongOthers ? { name: ownName(world), patterns: ownPatterns(world) } : { name, patterns };
}

/** Reload of server.yaml: patterns become a CLAIM first, then all settings apply together. */
export function onReconfigure(
  call: CallId,
  request: Extract<AdminRequest, { type: "reconfigure" }>,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const { settings, dryRun } = request;
  const isClaim = claimsPatterns(ctx.world) && (isClaimPending(room.state) || needsClaim(settings, ctx.world));
  const refusal =
    patternsRefusal(settings.patterns) ?? (isClaim ? newClaimRefusal(settings.patterns, room, ctx.world) : null);
  if (refusal !== null) return ctx.respond(call, { type: "refused", refusal, row: null });
  if (dryRun) return ctx.respond(call, { type: "reconfigured", claimed: isClaim, dryRun: true });
  if (!isClaim) {
    ctx.offer({ type: "settings", settings });
    return ctx.respond(call, { type: "reconfigured", claimed: false, dryRun: false });
  }
  const isQueued = queueRow(room.state, { type: "claim", call, patterns: settings.patterns, settings });
  if (!isQueued) ctx.respond(call, { type: "refused", refusal: refusals.busy, row: null });
}

/** Whether a CLAIM waits to be written. Until then the roster shows the old patterns, and the last reload must win. */
function isClaimPending({ logWriter }: MembershipState): boolean {
  return logWriter.writing?.type === "claim" || logWriter.queue.some(({ type }) => type === "claim");
}

function needsClaim(settings: LiveSettings, world: World): boolean {
  return isNewClaim(settings.patterns, world) && !isKept(settings, world);
}

function isNewClaim(patterns: readonly string[], world: World): boolean {
  return !sameTexts(patterns, ownPatterns(world));
}

/** Whether this bolt is a successor without a claim of its own: its inherited patterns are not lost to server.yaml. */
export function hasInheritedPatterns({ self, roster }: Pick<World, "self" | "roster">): boolean {
  const key = required(self, "a member has no key");
  const admitted = required(roster.view().byId.get(key), "a member is missing from its own view").admittedBy;
  if (roster.get(admitted)?.message.body.kind !== "leave") return false;
  return !roster.ofAuthor(key).some(({ message }) => message.body.kind === "claim");
}

/** Whether the reload leaves the patterns of server.yaml as they were, so that inherited ones stand. */
function isKept({ patterns }: LiveSettings, world: World): boolean {
  return sameTexts(patterns, world.config.patterns) && hasInheritedPatterns(world);
}

function ownPatterns(world: World): readonly string[] {
  const self = required(world.self, "a member has no key");
  const member = required(world.roster.view().byId.get(self), "a member is missing from its own view");
  return member.patterns.map(({ pattern }) => pattern);
}

function newClaimRefusal(patterns: readonly string[], room: MembershipRoom, world: World): Refusal | null {
  const old = new Set(ownPatterns(world));
  const fresh = patterns.filter((pattern) => !old.has(pattern));
  return patternsRefusal(patterns) ?? overlapRefusal(world, room.neighbors, fresh, world.self) ?? whyNoWrites(world);
}

/** The CLAIM to write, checked again. */
export function draftClaim(order: ClaimOrder, room: MembershipRoom, world: World): Outcome<Claim> {
  if (!isMember(world)) return refused(refusals.notAMember(world.phase));
  const refusal = newClaimRefusal(order.patterns, room, world);
  // Nobody would repeat a claim that no operator asked for, so it waits for the standby.
  const isWritten = refusal === null || (order.call === null && refusal.code === "STANDBY_AWAITED");
  return isWritten ? done({ kind: "claim", patterns: order.patterns }) : refused(refusal);
}

/** The CLAIM is on disk: its settings apply. */
export function onClaimed(order: ClaimOrder, ctx: MembershipContext): void {
  ctx.note({ what: "claimed", detail: order.patterns.join(" ") });
  if (order.settings !== null) ctx.offer({ type: "settings", settings: order.settings });
  if (order.call !== null) ctx.respond(order.call, { type: "reconfigured", claimed: true, dryRun: false });
}

/** Nothing was claimed and no setting applies. */
export function onClaimFailed(order: ClaimOrder, refusal: Refusal, ctx: MembershipContext): void {
  ctx.note({ what: "claim-refused", detail: `${refusal.code} ${refusal.message}` });
  if (order.call !== null) ctx.respond(order.call, { type: "refused", refusal, row: null });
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
  if (!checked.ok) return ctx.respond(call, { type: "refused", refusal: checked.refusal, row: null });
  const { hostname, bolt } = checked.value;
  const standing = ctx.world.roster.view().pins.get(hostname);
  if (request.dryRun) return ctx.respond(call, { type: "pinned", hostname, bolt, row: null, dryRun: true });
  if (standing !== undefined && standing.bolt === bolt) {
    return ctx.respond(call, { type: "pinned", hostname, bolt, row: standing.row, dryRun: false });
  }
  const isQueued = queueRow(room.state, { type: "pin", call, hostname, bolt });
  if (!isQueued) ctx.respond(call, { type: "refused", refusal: refusals.busy, row: null });
}

function checkPin(
  { hostname: text, to }: { readonly hostname: string; readonly to: string | null },
  world: World,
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
export function onPinned({ call, hostname, bolt }: PinOrder, row: SignedRow, ctx: MembershipContext): void {
  ctx.note({ what: "pinned", detail: hostname });
  ctx.respond(call, { type: "pinned", hostname, bolt, row: row.message.id, dryRun: false });
}
