/**
 * Finds the token by which each group of ephemeral machines can grow (EP-120). A group is all machines whose tokens were
 * made for one pattern, whatever their tags. The bolt that has the machines judges, because their names outlast both the
 * token and its maker. It knows the tokens of other bolts from its notes (kept-tokens.ts).
 */
import { append } from "../../../../kernel/collections.ts";
import { isEphemeralPattern, withoutTag } from "../../../../pattern/ephemeral.ts";
import type { GroupReport, GroupToken } from "../../../../protocol/enrollment-tokens.ts";
import type { World } from "../../../context.ts";
import { isMemberKey } from "../../../spanner/keepers.ts";
import type { EnvoysRoom } from "../state.ts";
import { isRevoked } from "./enrollment-tokens.ts";
import { heirOf } from "./kept-tokens.ts";
import { machinesByGroup } from "./token-store.ts";

/** The groups that have machines on record here. */
export function groupReports(room: EnvoysRoom, world: World): GroupReport[] {
  if (world.phase !== "member" || room.ephemeral.machines.size === 0) return [];
  const tokens = tokensByGroup(room, world);
  return [...machinesByGroup(room)].map(([group, machines]) => {
    const known = (tokens.get(group) ?? []).sort((a, b) => b.expiresMs - a.expiresMs);
    return { group, machines, token: known.find(({ state }) => state === "valid") ?? known[0] ?? null };
  });
}

/** All tokens with {id} that this bolt knows, its own and those of others. */
export function tokensByGroup(room: EnvoysRoom, world: World): Map<string, GroupToken[]> {
  const byGroup = new Map<string, GroupToken[]>();
  const add = (token: Omit<GroupToken, "state" | "leftMs">, isCancelled: boolean): void => {
    const { id, pattern, count, madeMs, expiresMs } = token;
    if (!isEphemeralPattern(pattern)) return;
    const leftMs = expiresMs - world.wallMs;
    const isShutOut = isRevoked(room, id, world) || room.ledger.log.hasBan(pattern);
    const state = isShutOut ? "revoked" : leftMs <= 0 ? "expired" : isCancelled ? "cancelled" : "valid";
    append(byGroup, withoutTag(pattern), { id, pattern, count, madeMs, expiresMs, leftMs, state });
  };
  const { genesis } = world.roster.view();
  for (const token of room.tokens)
    if (token.issuer === undefined && !room.unsignedTokens.has(token.id))
      add(token, (token.genesis ?? genesis) !== genesis);
  for (const note of room.tokenNotes.byId.values())
    add(note, !isMemberKey(note.issuer, world) && heirOf(note, world) === null);
  return byGroup;
}
