/**
 * Founds a spanner by signing and storing the GENESIS row, which names the recovery key. Unless the operator brings
 * that key, it is generated, handed out once and stored nowhere. This file also writes the bolt's PROFILE, when
 * it becomes a member and whenever the contents change.
 *
 *   idle --init--> founding (key generated, GENESIS written) --stored--> idle, a member
 *                     `--disk failed--> idle, unadmitted, recovery key forgotten
 */
import { sameTexts } from "../../../kernel/collections.ts";
import { required } from "../../../kernel/assert.ts";
import { equalBytes } from "../../../kernel/bytes.ts";
import type { BoltId } from "../../../kernel/id.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import type { Secret } from "../../../kernel/verified.ts";
import type { AdminRequest } from "../../../protocol/admin.ts";
import type { StoreFailure } from "../../../protocol/durable.ts";
import type { Profile } from "../../../roster/profile.ts";
import type { Genesis, Rest, SignedRow } from "../../../roster/row.ts";
import type { CallId, World } from "../../context.ts";
import { followableMax } from "../incarnation.ts";
import { failedWrite, whyNoWrites } from "../../storage.ts";
import { claimRefusal } from "./claim-check.ts";
import { whyLost } from "./lost-database.ts";
import * as refusals from "./refusals.ts";
import { isMember, standingOf } from "./own-phase.ts";
import { queueRow, type MembershipContext, type MembershipRoom, type LogOrder } from "./state.ts";
import { hasPeers } from "../../../roster/pairs.ts";
import type { SpannerWorld } from "../world.ts";
import { ownSpannerId } from "./pairing.ts";

type InitRequest = Extract<AdminRequest, { type: "init" }>;
type GenesisOrder = Extract<LogOrder, { type: "genesis" }>;

/** `spanner init`. */
export function onInit(call: CallId, request: InitRequest, room: MembershipRoom, ctx: MembershipContext): void {
  const refusal = foundingRefusal(room, ctx.world);
  if (refusal !== null) return ctx.refuse(call, refusal);
  if (request.recoveryKey === ctx.world.self)
    return ctx.refuse(call, refusals.keyRejected(request.recoveryKey, "it is the key of this server"));
  if (request.dryRun) {
    return ctx.respond(call, {
      type: "founded",
      genesis: null,
      recoveryKey: null,
      recoverySeed: null,
      dryRun: true,
    });
  }
  room.state.change = { phase: "founding", call };
  if (request.recoveryKey !== undefined) return onRecoveryKey(call, request.recoveryKey, null, room);
  ctx.draw("recovery-key", { type: "recovery-key", call });
}

function foundingRefusal(room: MembershipRoom, world: SpannerWorld): Refusal | null {
  const { change } = room.state;
  if (change.phase !== "idle") return refusals.changeUnderWay(change.phase);
  const { phase } = standingOf(world);
  if (phase === "removed") return refusals.removedKey(required(world.self, "a removed bolt has no key"));
  if (phase !== "unadmitted" && hasPeers(world))
    return refusals.alreadyMember(`This server belongs to a spanner already (${phase}).`);
  return whyLost(world) ?? claimRefusal(world.config) ?? whyNoWrites(world) ?? world.restore.whyNoOtherSpanner();
}

/** Queues the GENESIS row once the recovery key is known. */
export function onRecoveryKey(call: CallId, publicKey: BoltId, secret: Secret | null, room: MembershipRoom): void {
  // The queue cannot be full: a server that is founding has written nothing yet.
  queueRow(room.state, { type: "genesis", call, recoveryKey: publicKey, recoverySeed: secret });
}

/** The GENESIS row to write. */
export function draftGenesis(order: GenesisOrder, world: World): Genesis {
  const { mode, name, addresses } = world.config;
  const spannerId = ownSpannerId(world);
  const patterns = mode === "standalone" ? ["*"] : world.config.patterns;
  return { kind: "genesis", spannerId, recoveryKey: order.recoveryKey, name, patterns, addresses };
}

/** The row that follows GENESIS at once if the founder takes the rest. */
export function foundersRest({ config }: World): readonly Rest[] {
  return config.mode === "spanner" && config.takesRest === true ? [{ kind: "rest", takes: true }] : [];
}

/** Founds the spanner of a standalone server, which no other server can join: it takes every hostname. */
export function foundStandalone(room: MembershipRoom, world: World): void {
  const { config, self, roster, storeFailed } = world;
  if (config.mode !== "standalone" || self === null || roster.size() > 0 || storeFailed !== null) return;
  if (whyLost(world) === null) queueRow(room.state, { type: "standalone" });
}

/** The GENESIS row of a standalone server. Only here is the recovery key the server's own key. */
export function draftStandalone({ config, self }: World): Genesis {
  const { name, addresses } = config;
  const recoveryKey = required(self, "a founding bolt has no key");
  return { kind: "genesis", spannerId: "standalone", recoveryKey, name, patterns: ["*"], addresses };
}

/** Answers the operator with the recovery secret. This is the only time that it is handed out. */
export function onFounded(order: GenesisOrder, row: SignedRow, room: MembershipRoom, ctx: MembershipContext): void {
  room.state.change = { phase: "idle" };
  const genesis = row.message.genesis ?? row.message.id;
  ctx.note({ what: "founded", detail: genesis });
  ctx.respond(order.call, {
    type: "founded",
    genesis,
    recoveryKey: order.recoveryKey,
    recoverySeed: order.recoverySeed,
    dryRun: false,
  });
}

/** The disk failed. If the row was written after all, a restart shows the spanner, but its recovery key is lost. */
export function onFoundingFailed(call: CallId, why: StoreFailure, room: MembershipRoom, ctx: MembershipContext): void {
  room.state.change = { phase: "idle" };
  ctx.refuse(call, failedWrite(why));
}

/**
 * Writes the PROFILE if it differs from the newest one on the roster. The new one must outrank every profile that this
 * key has signed. So if the stored one has a higher incarnation, as after a restore from a backup, the bolt first
 * raises its own incarnation above it (a jump), and this function runs again. If a thief of the key has signed an
 * incarnation above `followableMax`, the highest that a bolt jumps over, nothing is written.
 */
export function registerProfile(room: MembershipRoom, ctx: MembershipContext): void {
  const { world } = ctx;
  if (room.state.isWritingProfile || !isMember(world) || world.storeFailed !== null) return;
  const self = required(world.self, "a member has no key");
  const held = world.roster.profile(self)?.message;
  const wanted = profileOf(world, held);
  if (held !== undefined) {
    if (saysTheSame(held, wanted)) return;
    if (held.incarnation > followableMax) return;
    if (held.incarnation > world.incarnation) return ctx.emit({ type: "jump", above: held.incarnation });
  }
  room.state.isWritingProfile = true;
  ctx.store([], [{ type: "profile", profile: wanted }], { type: "profile" });
}

function profileOf(world: World, held: Profile | undefined): Profile {
  const { config } = world;
  const { addresses, tlsPin, caCertificate, softwareVersion, license } = config;
  return {
    genesis: required(world.roster.view().genesis, "a member has no genesis"),
    origin: required(world.self, "a member has no key"),
    term: held?.term ?? 0,
    incarnation: world.incarnation,
    seq: held?.incarnation === world.incarnation ? held.seq + 1 : 1,
    addresses,
    tlsPin,
    caCertificate,
    softwareVersion,
    state: world.service,
    license,
    revoked: world.revoked,
  };
}

function saysTheSame(a: Profile, b: Profile): boolean {
  return (
    a.tlsPin === b.tlsPin &&
    a.softwareVersion === b.softwareVersion &&
    a.state === b.state &&
    sameTexts(a.addresses.grpc, b.addresses.grpc) &&
    sameTexts(a.addresses.api, b.addresses.api) &&
    sameTexts(a.revoked, b.revoked) &&
    equalBytes(a.caCertificate, b.caCertificate) &&
    equalBytes(a.license, b.license)
  );
}

/** The PROFILE is on disk. Writes another one if the contents changed meanwhile. */
export function onProfileWritten(room: MembershipRoom, ctx: MembershipContext): void {
  room.state.isWritingProfile = false;
  registerProfile(room, ctx);
}
