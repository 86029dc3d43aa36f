/**
 * The fallback list: the bolts an agent may turn to when its owner is gone, signed by this one. It is renewed
 * when endpoints have changed, and an agent gets the new one at its next check-in.
 *
 *   current --roster or profiles changed--> stale --it has agents, endpoints differ--> signing --> current
 *                                           stale --it has agents, endpoints are the same--> current
 */
import { statementLimits, type BoltEndpoint, type SignedFallback } from "../../../../fleet-model/statement.ts";
import { required } from "../../../../kernel/assert.ts";
import { sha256Hex } from "../../../../kernel/digest.ts";
import { endpointsOf } from "./endpoints.ts";
import type { CheckInDetails } from "../../../../fleet-model/rollout.ts";
import type { EnvoysContext, EnvoysRoom, FallbackList } from "../state.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import { settingNames, textSetting } from "../../../../kernel/stored-settings.ts";
import type { World } from "../../../context.ts";

/** How far above the roster's rank an agent is believed, so that none can have lists signed without end. */
const ranksAheadMax = 1_000;

/** The state at a start: rank and digest of the last list, so that a new one never has a lower rank. */
export function savedFallback(settings: ReadonlyMap<string, string>): FallbackList {
  const [rank = "0", key = ""] = (textSetting(settings, settingNames.fallback, /^\d+ /u) ?? "").split(" ");
  return { list: null, rank: Number(rank), key, isStale: true, isSigning: false };
}

/**
 * The fallback list, if its rank is above the one an agent holds. The call also starts renewing a stale list, and
 * returns null while the new one is being signed.
 */
export function fallbackAbove(room: EnvoysRoom, rank: number, ctx: EnvoysContext): SignedFallback | null {
  const held = room.fallback;
  if (held.isStale && !held.isSigning) renewFallback(room, ctx);
  // A list that is being replaced may name endpoints that are gone.
  if (held.isSigning || held.list === null) return null;
  return held.list.message.rank > rank ? held.list : null;
}

/** The list for a served agent, unless the one it holds will do. */
export function fallbackFor(
  room: EnvoysRoom,
  envoy: EnvoyId,
  { fallback, hasForeignList }: CheckInDetails,
  ctx: EnvoysContext,
): SignedFallback | null {
  const { pair } = room;
  // The rank of a list that another bolt has signed says nothing about its age.
  const rank = hasForeignList === true ? 0 : fallback;
  catchUp(room.fallback, rank, ctx.world);
  const list = fallbackAbove(room, rank, ctx);
  if (pair.listed !== null && (list !== null || rank >= room.fallback.rank)) pair.informed.add(envoy);
  return list;
}

/** A restore has set the rank back if an agent holds a higher one. The next list then has to outrank that. */
function catchUp(held: FallbackList, rank: number, { roster }: World): void {
  if (rank <= held.rank || held.isSigning || rank > roster.headRank() + ranksAheadMax) return;
  held.rank = rank;
  held.key = "";
  held.isStale = true;
}

/** Notes which standby the new list names, in its second place. If that has changed, all agents are to fetch it. */
function noteStandby({ pair, ledger }: EnvoysRoom, [own, next]: readonly BoltEndpoint[], { roster }: World): void {
  const listed = own !== undefined && next?.bolt === roster.view().standbys.get(own.bolt) ? (next?.bolt ?? null) : null;
  if (listed === pair.listed) return;
  pair.listed = listed;
  pair.informed.clear();
  pair.toInform = listed === null ? [] : [...ledger.heldEnvoys()];
}

/**
 * Called at the start, and when the roster or a profile has changed. A bolt with agents renews the list at once, because
 * the agent that starts a renewal does not get the new list, and the bolts that it knows may be gone by its next check-in.
 */
export function markFallbackStale(room: EnvoysRoom, ctx: EnvoysContext): void {
  room.fallback.isStale = true;
  if (!room.fallback.isSigning && room.ledger.held() > 0) renewFallback(room, ctx);
}

/** Called when the list is signed and its rank on disk; null: that failed. */
export function onFallbackSigned(room: EnvoysRoom, list: SignedFallback | null, ctx: EnvoysContext): void {
  room.fallback.isSigning = false;
  if (list === null) return;
  room.fallback.list = list;
  if (room.fallback.isStale) markFallbackStale(room, ctx);
}

function renewFallback(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { world } = ctx;
  const held = room.fallback;
  if (world.phase !== "member" || world.storeFailed !== null) return;
  const endpoints = endpointsOf(world, statementLimits.endpoints);
  noteStandby(room, endpoints, world);
  // The digest is on disk, so these names must not change.
  const named = endpoints.map(({ bolt, addresses, tlsPin }) => ({ bolt, addresses, tlsPin }));
  const key = sha256Hex(JSON.stringify(named));
  held.isStale = false;
  const isSame = key === held.key;
  if (isSame && held.list !== null) return;
  held.key = key;
  if (!isSame) held.rank = Math.max(world.roster.headRank(), held.rank + 1);
  held.isSigning = true;
  const genesis = required(world.roster.view().genesis, "a member has no genesis");
  const issuer = required(world.self, "a member has no key");
  const fallback = { genesis, issuer, rank: held.rank, endpoints };
  const kept = { type: "setting", name: settingNames.fallback, value: `${held.rank} ${key}` } as const;
  ctx.store([kept], [{ type: "fallback", fallback }], { type: "fallback" });
}
