/**
 * Finds the enrollment tokens whose end an operator should hear of: those that may lie in an image or a provisioning
 * script, where nobody looks at them until a new machine is refused. A token for one machine or for a few days is made
 * for an occasion, and is meant to end. A group that has machines is watched whatever its token is (group-tokens.ts).
 */
import type { IssuedEnrollmentToken } from "../../../../protocol/enrollment-tokens.ts";
import type { World } from "../../../context.ts";
import { knownUses } from "../removals/token-uses.ts";
import type { EnvoysRoom } from "../state.ts";
import { isRevoked } from "./enrollment-tokens.ts";
import { tokensByGroup } from "./group-tokens.ts";
import { inheritedTokens } from "./kept-tokens.ts";
import { openTokens } from "./token-store.ts";
import { isSpentEverywhere } from "./uses-left.ts";
import { withoutTag } from "../../../../pattern/ephemeral.ts";

const occasionMaxMs = 7 * 86_400_000;

/**
 * The valid tokens for several machines and for more than a week that this bolt has made or inherited. Of those for one
 * pattern it gives only the last to end, which replaces the others. One with {id} may be replaced at any bolt.
 * A token that counts at each bolt stays if others take it too.
 */
export function lastingTokens(room: EnvoysRoom, world: World): IssuedEnrollmentToken[] {
  const byPattern = new Map<string, IssuedEnrollmentToken>();
  // The token of another bolt stays on the own list when its revocation here could not be stored.
  const own = openTokens(room, world).filter(({ issuer }) => issuer === undefined);
  const inherited = inheritedTokens(room, world).map((note) => ({ ...note, isRevoked: false }));
  for (const token of [...inherited, ...own].reverse()) {
    const { id, expiresMs } = token;
    const pattern = withoutTag(token.pattern);
    if (isForOccasion(token)) continue;
    if (expiresMs <= (byPattern.get(pattern)?.expiresMs ?? 0)) continue;
    if (isSpentEverywhere(token, knownUses(room, token, world), world)) continue;
    if (!token.isRevoked && !isRevoked(room, id, world)) byPattern.set(pattern, token);
  }
  if (byPattern.size === 0) return [];
  const groups = tokensByGroup(room, world);
  return [...byPattern].flatMap(([pattern, token]) => {
    const later = groups.get(pattern)?.filter(({ expiresMs }) => expiresMs > token.expiresMs) ?? [];
    return later.some((one) => one.state === "valid" && !isForOccasion(one)) ? [] : token;
  });
}

export function isForOccasion({
  count,
  madeMs,
  expiresMs,
}: Pick<IssuedEnrollmentToken, "count" | "madeMs" | "expiresMs">): boolean {
  return count === 1 || expiresMs - madeMs <= occasionMaxMs;
}
