/**
 * What is left of the count of an enrollment token (EN-2). A token whose count is no total is spent only when every bolt
 * that owns some of its hostnames has let that many machines in.
 */
import { memoized } from "../../../../kernel/collections.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import { isEphemeralPattern } from "../../../../pattern/ephemeral.ts";
import { matches, parsePattern } from "../../../../pattern/glob.ts";
import { isHostname, type Hostname } from "../../../../pattern/hostname.ts";
import { examplesOf, overlap } from "../../../../pattern/overlap.ts";
import { isSpent, type IssuedEnrollmentToken } from "../../../../protocol/enrollment-tokens.ts";
import type { Routing } from "../../../../roster/routing.ts";
import type { World } from "../../../context.ts";

type Terms = Pick<IssuedEnrollmentToken, "pattern" | "count" | "isTotal">;

/** The most machines that it still lets in at one bolt, after `total` uses. A bolt that is not in `uses` may have all left. */
export function usesLeft(
  { pattern, count, isTotal }: Terms,
  total: number,
  uses: ReadonlyMap<BoltId, number>,
  world: World,
): number {
  const { standbys, fenced, byId } = world.roster.view();
  const usesFor = (owner: BoltId): number => {
    const standby = byId.get(standbys.get(owner) ?? owner);
    const isInItsPlace = fenced.has(owner) || (standby?.patterns.length === 0 && standby.rest === null);
    const atStandby = standby !== undefined && standby.id !== owner && isInItsPlace ? uses.get(standby.id) : 0;
    return (uses.get(owner) ?? 0) + (atStandby ?? 0);
  };
  const owners = isTotal ? [] : ownersOf(pattern, world);
  return Math.max(0, count - (owners.length === 0 ? total : Math.min(...owners.map(usesFor))));
}

/** Whether this bolt can tell by the uses that it knows that no bolt lets a further machine in. */
export function isSpentEverywhere(token: Terms, used: number, world: World): boolean {
  if (!isSpent(token, used)) return false;
  if (token.isTotal) return true;
  const { standbys } = world.roster.view();
  return ownersOf(token.pattern, world).every((bolt) => bolt === world.self || standbys.get(bolt) === world.self);
}

/**
 * None where all uses count together: in a pair of standalone servers, for a group, and for a single hostname, which its
 * machine keeps whichever bolt owns it later.
 */
export function ownersOf(pattern: string, { config, roster }: World): readonly BoltId[] {
  if (config.mode === "standalone" || isEphemeralPattern(pattern) || isHostname(pattern)) return [];
  const routing = roster.routing();
  const known = ownersByPattern(routing);
  return known.getOrInsertComputed(pattern, () => findOwners(pattern, routing, roster.view().pins.keys()));
}

/** It is a cache, because the checks ask every few seconds. */
const ownersByPattern = memoized((_: Routing) => new Map<string, readonly BoltId[]>());

/** Asks who has the names that the pattern shares with each claim, those that are pinned, and some that may be nobody's. */
function findOwners(text: string, routing: Routing, pinned: Iterable<Hostname>): BoltId[] {
  const pattern = parsePattern(text);
  if (!pattern.ok) return [];
  const claimed = routing.input.members.flatMap(({ patterns }) => patterns.map((claim) => parsePattern(claim.pattern)));
  const names = [
    ...examplesOf(text),
    ...claimed.flatMap((other) => (other.ok ? (overlap(pattern.value, other.value) ?? []) : [])),
    ...[...pinned].filter((name) => matches(pattern.value, name)),
  ];
  return [...new Set(names.flatMap((name) => ownersOfName(name, routing)))];
}

/** A bolt that is drained or dead counts, since it may come back. */
function ownersOfName(name: Hostname, routing: Routing): BoltId[] {
  const pin = routing.pin(name);
  return pin === undefined || pin.state === "out" ? routing.claims(name).map(({ owner }) => owner.bolt) : [pin.bolt];
}
