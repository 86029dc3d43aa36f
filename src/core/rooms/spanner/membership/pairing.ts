/**
 * Keeps this bolt's STANDBY row, which names its standby and its primaries, in line with server.yaml (SB-13). A pair of
 * standalone servers is internally a spanner of two, in which the primary claims every hostname and no third server is
 * admitted.
 */
import type { BoltId } from "../../../kernel/id.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import type { AdminRequest } from "../../../protocol/admin.ts";
import { noPeers } from "../../../protocol/pair.ts";
import type { JoinClaim } from "../../../protocol/peer.ts";
import { namedPeers, nameOf, ownName } from "../../../roster/names.ts";
import { hasPeers, pairId } from "../../../roster/pairs.ts";
import type { NameStandby, SignedRow } from "../../../roster/row.ts";
import { accepts } from "../../accepted-bolts.ts";
import type { World } from "../../context.ts";
import type { SpannerWorld } from "../world.ts";
import { notInSpannerMode } from "./refusals.ts";
import { isMember } from "./own-phase.ts";
import { queueRow, type LogOrder, type MembershipContext, type MembershipRoom } from "./state.ts";

/** Queues the next row that server.yaml calls for. Once that row is merged, this function runs again. */
export function followPeers({ state }: MembershipRoom, world: SpannerWorld): void {
  const { writing, queue } = state.logWriter;
  if (!isMember(world) || world.storeFailed !== null || state.change.phase === "taking") return;
  const isPending = (type: LogOrder["type"]): boolean => [writing, ...queue].some((order) => order?.type === type);
  if (isNewNaming(world) && !isPending("standby")) queueRow(state, { type: "standby" });
  const patterns = world.config.mode === "standalone" ? newPatterns(world) : null;
  if (patterns !== null && !isPending("claim"))
    queueRow(state, { type: "claim", call: null, wanted: { patterns }, settings: null });
}

/** The STANDBY row to write. A standby that `policy.accept` excludes gets neither a copy nor envoys (KE-8). */
export function draftStandby(world: World): NameStandby {
  const { standby, primaries } = namedPeers(world.config.peers ?? noPeers, world.roster.view(), world.self);
  const accepted = standby !== null && accepts(world, standby) ? standby : null;
  return { kind: "standby", standby: accepted, primaries, isStandalone: world.config.mode === "standalone" };
}

function isNewNaming(world: World): boolean {
  const held = world.self === null ? undefined : world.roster.view().namings.get(world.self);
  const { standby, primaries, isStandalone } = draftStandby(world);
  const isSame = standby === (held?.standby ?? null) && primaries.join() === (held?.primaries ?? []).join();
  return !isSame || isStandalone !== (held?.isStandalone ?? false);
}

export function onStandbyNamed({ message: { body } }: SignedRow, ctx: MembershipContext): void {
  if (body.kind !== "standby") return;
  const names = (bolts: readonly BoltId[]): string => bolts.map((bolt) => nameOf(ctx.world, bolt)).join(", ") || "none";
  const detail = `standby: ${names(body.standby === null ? [] : [body.standby])}; standby of: ${names(body.primaries)}`;
  ctx.note({ what: "standby-named", detail });
}

/**
 * The patterns that a standalone server must claim now, or null for no change.
 *
 * One server of a pair, the owner, claims "*" and the other nothing. The owner is chosen among the members that have a
 * standby or, if none has, among those not declared dead: the first that has patterns already, or else the oldest. The
 * owner claims "*" only when no other active claim overlaps. The other server gives up its claim only while it has a
 * stream to the owner.
 */
function newPatterns({ roster, self, links }: World): readonly string[] | null {
  const { members, standbys, fenced } = roster.view();
  const candidates = members.filter(({ id }) => standbys.has(id));
  const among = candidates.length > 0 ? candidates : members.filter(({ id }) => !fenced.has(id));
  const owner = among.find(({ patterns }) => patterns.length > 0) ?? among[0];
  if (owner === undefined) return null;
  if (owner.id === self)
    return owner.patterns.length === 0 && roster.routing().overlapping(["*"], self) === undefined ? ["*"] : null;
  return links.has(owner.id) && members.some(({ id, patterns }) => id === self && patterns.length > 0) ? [] : null;
}

/**
 * Refuses membership requests at a standalone server that is not in a pair. It still takes `init` and `join` if
 * server.yaml names a peer, because they form the pair, and always the three requests in the first line.
 */
export function whyNotStandalone(type: AdminRequest["type"], world: World): Refusal | null {
  if (type === "identity" || type === "reconfigure" || type === "promote") return null;
  const { standby, standbyOf } = world.config.peers ?? noPeers;
  const isPairing = (type === "init" || type === "join") && (standby !== null || standbyOf.length > 0);
  return world.self !== null && (hasPeers(world) || isPairing) ? null : notInSpannerMode;
}

/** The spanner_id in the invites that this server mints and accepts. */
export function ownSpannerId({ config }: World): string {
  return config.mode === "standalone" ? pairId : config.spannerId;
}

/** Refuses a third member if one of the two is a standalone server. A bolt that was declared dead is not counted. */
export function whyPairFull({ roster, config, self }: World): Refusal | null {
  const { members, fenced, namings } = roster.view();
  const seated = members.filter(({ id }) => !fenced.has(id));
  const isOtherStandalone = seated.some(({ id }) => id !== self && namings.get(id)?.isStandalone === true);
  if (seated.length < 2 || !(config.mode === "standalone" || isOtherStandalone)) return null;
  return {
    code: "PAIR_FULL",
    message: `A pair cannot have a third server, and this one already has ${seated.map(({ name }) => name).join(" and ")}.`,
    next:
      "to replace a server, run `vigocli peer remove NAME`. " +
      "If a server has lost its database, run `vigocli peer join --again` there. " +
      "For more than two servers, each needs `spanner.mode: spanner` and a commercial license",
  };
}

/** A standalone server admits only a server that its server.yaml names under `peers`. */
export function whyUnexpected({ key, name }: JoinClaim, world: World): Refusal | null {
  const { standby, standbyOf } = world.config.peers ?? noPeers;
  const named = standby === null ? standbyOf : [standby, ...standbyOf];
  if (world.config.mode === "spanner" || named.includes(name) || named.includes(key)) return null;
  const own = ownName(world);
  return {
    code: "PEER_UNEXPECTED",
    message: `This server is named ${name}, and ${own} expects ${named[0] ?? "nobody"}; the invite is still valid.`,
    value: name,
    next: `put ${name} under peers in server.yaml of ${own}, reload it, and join again`,
  };
}
