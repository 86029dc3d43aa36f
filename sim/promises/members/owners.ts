/** Finds who owns a hostname, by trying every claim in the order of age (P8; VI-15, VI-16, VI-22, VI-26, VI-27, SB-14). */
import type { BoltId } from "../../../src/core/kernel/id.ts";
import { lastRelease } from "../../../src/core/kernel/oldest-peer.ts";
import type { RouteReport } from "../../../src/core/protocol/moves.ts";
import type { ClaimedNames } from "../../../src/core/roster/rest.ts";
import { fits, isValidHostname, normalForm, sharedHostname } from "./globs.ts";
import type { Seat } from "./member-list.ts";
import { differences, reportOf, stateOf, type BoltView } from "./bolt-views.ts";

interface Claim {
  readonly bolt: BoltId;
  readonly pattern: string;
}

/** The claims of all members, oldest first. */
export function claimsOf({ list }: BoltView): Claim[] {
  return list.members
    .flatMap(({ id, claims }) => claims.map(({ pattern, age }) => ({ bolt: id, pattern: normalForm(pattern), age })))
    .sort((a, b) => a.age - b.age);
}

/** How reports name the claim to the hostnames that no pattern matches. */
const rest = "(the rest)";

/** The members that take the rest, oldest claim first. */
function restClaims({ list }: BoltView): Claim[] {
  return list.members
    .flatMap(({ id, restSince }) => (restSince === null ? [] : { bolt: id, pattern: rest, age: restSince }))
    .sort((a, b) => a.age - b.age);
}

export function activeRestClaims(view: BoltView): Claim[] {
  return restClaims(view).filter(({ bolt }) => stateOf(view, bolt) === "active");
}

function claimsTo(view: BoltView, hostname: string): Claim[] {
  const matching = claimsOf(view).filter(({ pattern }) => fits(pattern, hostname));
  return matching.length > 0 ? matching : restClaims(view);
}

function activeClaims(view: BoltView): Claim[] {
  return claimsOf(view).filter(({ bolt }) => stateOf(view, bolt) === "active");
}

/** Whether a bolt has the patterns of these settings, and takes the rest if they say so. */
export function hasClaimed({ claims, restSince }: Seat, { patterns, takesRest = false }: ClaimedNames): boolean {
  return claims.map(({ pattern }) => pattern).join() === patterns.join() && takesRest === (restSince !== null);
}

/** The owner, and the pattern that says so; that is null for a pin. The bolt `without` counts as draining. */
export function ownerOf(
  view: BoltView,
  hostname: string,
  without?: BoltId,
): { readonly bolt: BoltId; readonly pattern: string | null } | null {
  const pin = view.list.pins().get(hostname);
  const matching = claimsTo(view, hostname);
  for (const { bolt, pattern } of [...(pin === undefined ? [] : [{ bolt: pin.bolt, pattern: null }]), ...matching]) {
    const takers = view.list.isMember(bolt) ? [bolt, view.list.standbyOf(bolt) ?? bolt] : [];
    const taker = takers.find((one) => one !== without && stateOf(view, one) === "active");
    if (taker !== undefined) return { bolt: taker, pattern };
  }
  return null;
}

/** The member whose pin or claim comes first, whatever its state. */
function claimantOf(view: BoltView, hostname: string): BoltId | undefined {
  const claims = [view.list.pins().get(hostname) ?? [], claimsTo(view, hostname)].flat();
  return claims.find(({ bolt }) => view.list.isMember(bolt))?.bolt;
}

/** The bolt at which a new machine lands: the owner of its hostname, or else the stand-in of the first claimant. */
export function enrollerOf(view: BoltView, hostname: string): BoltId | null {
  const owner = ownerOf(view, hostname);
  const away = claimantOf(view, hostname);
  // For 0.7.0, which knows no stand-ins.
  const isOld = (bolt: BoltId): boolean => reportOf(view, bolt)?.version?.startsWith(lastRelease) === true;
  if (owner !== null || away === undefined || isOld(away) || isOld(view.server.id)) return owner?.bolt ?? null;
  const named = view.list.counting("stand-ins").findLast(({ origin }) => origin === away)?.body;
  const fit = view.list.members
    .map(({ id }) => id)
    .filter((id) => stateOf(view, id) === "active" && !isOld(id) && named?.accepted?.includes(id) !== false);
  return fit.find((id) => id === named?.preferred) ?? fit[0] ?? null;
}

/** Whether one of these patterns shares a hostname with an active member other than `own`. */
export function overlaps(view: BoltView, patterns: readonly string[], own: BoltId): boolean {
  return activeClaims(view).some(
    ({ bolt, pattern }) => bolt !== own && patterns.some((one) => sharedHostname(normalForm(one), pattern) !== null),
  );
}

/** What is wrong in the answer of `route explain`. */
export function wrongInRoute(view: BoltView, asked: string, route: RouteReport): string[] {
  if (!isValidHostname(asked)) return ["explains the route of a text that is no hostname"];
  const hostname = asked.toLowerCase();
  const nameOf = (bolt: BoltId): string => view.list.seats.get(bolt)?.name ?? bolt.slice(0, 12);
  const owner = ownerOf(view, hostname);
  const pinned = view.list.pins().get(hostname)?.bolt;
  const others = claimsTo(view, hostname).filter(({ bolt }) => bolt !== owner?.bolt);
  const text = ({ bolt, pattern }: Claim): string => `${nameOf(bolt)} ${pattern}`;
  const active = activeClaims(view).map(text);
  const nearest = route.nearest.map(text).filter((one) => active.includes(one)).length;
  // A wrong owner mostly follows from a wrong idea of who is active.
  const states = [...new Set([route.owner, owner?.bolt ?? null])].flatMap((bolt) =>
    bolt === null ? [] : `; ${nameOf(bolt)} is ${stateOf(view, bolt)}`,
  );
  const wrong = differences(
    `the route of ${hostname}`,
    { ...route, others: route.others.map(text), nearest, standIn: route.standIn?.bolt ?? null },
    {
      hostname,
      owner: owner?.bolt ?? null,
      ownerName: owner && nameOf(owner.bolt),
      standIn: owner === null ? enrollerOf(view, hostname) : null,
      pattern: owner?.pattern ?? null,
      pin: pinned === undefined ? null : { bolt: pinned, name: nameOf(pinned), state: stateOf(view, pinned) },
      others: others.map(text),
      nearest: owner === null ? Math.min(active.length, 3) : 0,
    },
  );
  return wrong.slice(0, 1).map((one) => one + states.join(""));
}

/** What is wrong in the pattern conflicts of a status: each claim that overlaps an older one loses to the oldest. */
export function wrongInContests(view: BoltView): string[] {
  const claims = activeClaims(view);
  const contests = claims.flatMap((loser, at) => {
    const winner = claims
      .slice(0, at)
      .find(({ bolt, pattern }) => bolt !== loser.bolt && sharedHostname(loser.pattern, pattern) !== null);
    return winner === undefined ? [] : [[winner.bolt, winner.pattern, loser.bolt, loser.pattern]];
  });
  const [taker, ...rivals] = activeRestClaims(view);
  if (taker !== undefined) contests.push(...rivals.map(({ bolt }) => [taker.bolt, rest, bolt, rest]));
  const { contested, bolts } = view.status;
  const isWitnessed = contested.every(
    ({ witness, winnerPattern, loserPattern }) =>
      winnerPattern === rest ||
      (isValidHostname(witness) && fits(winnerPattern, witness) && fits(loserPattern, witness)),
  );
  const shown = {
    conflicts: contested.map((one) => [one.winner, one.winnerPattern, one.loser, one.loserPattern]),
    "marks of conflicts": bolts.filter(({ marks }) => marks.includes("contested")).map(({ name }) => name),
  };
  const parties = bolts.filter(({ id }) => contests.flat().includes(id)).map(({ name }) => name);
  return [
    ...differences("the status", shown, { conflicts: contests, "marks of conflicts": parties }),
    ...(isWitnessed ? [] : ["shows a pattern conflict with a hostname that the two patterns do not share"]),
  ];
}
