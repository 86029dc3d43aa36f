/** Lists the enrollment tokens that would let a machine in, as far as this bolt knows without asking another. */
import type { TokenNote } from "../../../../protocol/enrollment-tokens.ts";
import type { UsableToken } from "../../../../protocol/server-changes.ts";
import type { World } from "../../../context.ts";
import { isMemberKey } from "../../../spanner/keepers.ts";
import { knownUses } from "../removals/token-uses.ts";
import type { EnvoysRoom } from "../state.ts";
import { isRevoked, usesIdOf } from "./enrollment-tokens.ts";
import { heirOf, openNotes, ownNotes } from "./kept-tokens.ts";
import { isSpentEverywhere, usesLeft } from "./uses-left.ts";

/** Its own and those that it keeps for others. `isWanted` is asked first, which spares the dearer tests. */
export function usableTokens(room: EnvoysRoom, world: World, isWanted: (token: TokenNote) => boolean): UsableToken[] {
  return [...ownNotes(room, world), ...openNotes(room, world)].filter(isWanted).flatMap((note) => {
    const { id, issuer, pattern, count, madeMs, expiresMs, bolts, isTotal } = note;
    const holder = heirOf(note, world) ?? issuer;
    if (!isMemberKey(holder, world) || isRevoked(room, id, world) || room.ledger.log.hasBan(pattern)) return [];
    const used = knownUses(room, { id: usesIdOf(note), count, isTotal }, world);
    if (isSpentEverywhere(note, used, world)) return [];
    const left = usesLeft(note, used, new Map(world.self === null ? [] : [[world.self, used]]), world);
    return { id, pattern, count, madeMs, expiresMs, bolts, holder, left };
  });
}
