/**
 * Finds the enrollment tokens that a change of servers harms. A token ends with the bolt that holds it. It also has the
 * addresses of at most three bolts, those of the day on which it was made, and a new machine dials no others.
 */
import type { BoltId } from "../../../kernel/id.ts";
import { isEphemeralPattern, withoutTag } from "../../../pattern/ephemeral.ts";
import {
  enrollmentTokenLimits,
  isSpent,
  shortKeyOf,
  type UsedEnrollmentToken,
} from "../../../protocol/enrollment-tokens.ts";
import type { ChangePreview, PreviewedToken, UsableToken } from "../../../protocol/server-changes.ts";
import { boltNamed, nameOf } from "../../../roster/names.ts";
import type { World } from "../../context.ts";
import { endpointsOf } from "../../fleet/envoys/check-in/endpoints.ts";
import { isForOccasion } from "../../fleet/envoys/enrollment/lasting-tokens.ts";
import type { Remaining } from "../../fleet/known-bolts.ts";
import { livingMembers } from "../../who-counts.ts";

/** The tokens that this bolt knows, corrected and completed by what all bolts have listed. */
export function withListed(
  known: readonly UsableToken[],
  listed: readonly UsedEnrollmentToken[],
  { roster }: World,
): UsableToken[] {
  const byId = new Map(known.map((token) => [token.id, token]));
  for (const { id, pattern, count, madeMs, expiresMs, bolts, issuer, heir, usesLeft, isRevoked } of listed) {
    const holder = (heir === undefined ? undefined : boltNamed(heir, roster.view())) ?? issuer;
    const terms = { id, pattern, count, madeMs, expiresMs, bolts: bolts ?? byId.get(id)?.bolts };
    const left = usesLeft ?? count;
    if (isRevoked || isSpent(terms, count - left)) byId.delete(id);
    else byId.set(id, { ...terms, holder, left });
  }
  return [...byId.values()];
}

/** `isForGood`: the bolt that goes is no member afterwards. */
export function harmedTokens(
  world: World,
  tokens: readonly UsableToken[],
  { staying, going }: Remaining & { readonly going: BoltId },
  isForGood: boolean,
): Pick<ChangePreview, "endingTokens" | "strandedTokens"> {
  const stayingKeys = new Set([...staying].map(shortKeyOf));
  const ends = ({ holder }: UsableToken): boolean => isForGood && holder === going;
  const isStranded = ({ bolts = [] }: UsableToken): boolean =>
    bolts.includes(shortKeyOf(going)) && !bolts.some((key) => stayingKeys.has(key));
  const unharmed = newestByPattern(tokens.filter((token) => !ends(token) && !isStranded(token)));
  const shown = (token: UsableToken): PreviewedToken =>
    previewed(token, unharmed.get(withoutTag(token.pattern)), world);
  return {
    endingTokens: tokens.filter(ends).map(shown),
    strandedTokens: tokens.filter((token) => !ends(token) && isStranded(token)).map(shown),
  };
}

/** The tokens that may lie in a launch template or a script, where nobody looks at them. */
export function isWatched(token: Pick<UsableToken, "pattern" | "count" | "madeMs" | "expiresMs">): boolean {
  return isEphemeralPattern(token.pattern) || !isForOccasion(token);
}

/**
 * The tokens that name at most one living bolt, while a new one would name more. Only the newest for each pattern
 * counts, since no bolt can see which is in use. Other bolts do not know whether a token without {id} is spent.
 */
export function narrowTokens(world: World, tokens: readonly UsableToken[]): PreviewedToken[] {
  if (tokens.length === 0) return [];
  const living = new Set(livingMembers(world).map(shortKeyOf));
  const countOf = (keys: readonly string[]): number => keys.filter((key) => living.has(key)).length;
  const fresh = countOf(endpointsOf(world, enrollmentTokenLimits.bolts).map(({ bolt }) => shortKeyOf(bolt)));
  return [...newestByPattern(tokens).values()]
    .filter(({ holder, pattern }) => holder === world.self || isEphemeralPattern(pattern))
    .filter(({ bolts }) => bolts !== undefined && countOf(bolts) < Math.min(2, fresh))
    .map((token) => previewed(token, undefined, world));
}

function newestByPattern(tokens: readonly UsableToken[]): Map<string, UsableToken> {
  return new Map(tokens.toSorted((a, b) => a.madeMs - b.madeMs).map((token) => [withoutTag(token.pattern), token]));
}

function previewed(token: UsableToken, other: UsableToken | undefined, world: World): PreviewedToken {
  const { id, pattern, count, left, madeMs, bolts = [] } = token;
  const named = world.roster.view().admitted.filter((member) => bolts.includes(shortKeyOf(member.id)));
  const isNewer = other !== undefined && other.madeMs >= madeMs;
  const newer = isNewer ? { id: other.id, boltName: nameOf(world, other.holder) } : null;
  return { id, pattern, count, left, boltNames: named.map(({ name }) => name), newer };
}
