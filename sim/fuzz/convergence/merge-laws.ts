/**
 * Judges the roster as a CRDT. However the rows and profiles of a history reach a replica, it has to end as one that
 * merged them all at once (RO-1). That one has to mean what the slow models say, or replicas could agree on nonsense.
 */
import { mix32 } from "../../../src/core/kernel/random.ts";
import type { SignedProfile } from "../../../src/core/roster/profile.ts";
import { Roster, type RosterImage } from "../../../src/core/roster/roster.ts";
import { ownersOf, scanFindings } from "../../invariants/owners.ts";
import { memberFindings, tokenFindings, type Finding } from "../../invariants/roster-checks.ts";
import { MemberList } from "../../promises/members/member-list.ts";
import { historyBolts, keyOfName, historyHostnames, idsOf, type GrownRoster } from "./history.ts";

const deliveries: Readonly<Record<string, (grown: GrownRoster) => Roster>> = {
  "took the rows one by one": (grown) => delivered(grown, 1),
  "took some rows late or twice": (grown) => delivered(grown, 6),
  "took the rows in any order": (grown) => delivered(grown, 1_000),
  "merged the rosters of all bolts": mergedInGroups,
};

/** The first law that the history breaks. */
export function brokenLaw(grown: GrownRoster): Finding | undefined {
  const whole = Roster.restore({ ...grown, waiting: [] });
  if (whole.size() !== grown.rows.length) return ["I6", "a roster that was given all rows does not hold them all"];
  const expected = stateOf(whole);
  for (const [how, deliver] of Object.entries(deliveries)) {
    const state = stateOf(deliver(grown));
    const part = Object.keys(expected).find((name) => !isSame(state[name], expected[name]));
    if (part !== undefined)
      return ["I6", `a replica that ${how} differs in its ${part} from one that took all at once`];
  }
  if (whole.merge(grown.rows).merged.length > 0 || grown.profiles.some((profile) => whole.mergeProfile(profile)))
    return ["I6", "a roster takes for news what it has merged before"];
  if (grown.profiles.some((profile) => isLost(profile, whole)))
    return ["I6", "a roster does not hold the newest profile of a bolt"];
  if (!meansWhatTheModelSays(whole)) return ["I4", "the members, claims or counting rows differ from the slow model"];
  const [found] = [...tokenFindings(whole.view()), ...memberFindings(whole), ...scanFindings(whole, historyHostnames)];
  return (
    found && [found[0], historyBolts.reduce<string>((text, name) => text.replaceAll(keyOfName(name), name), found[1])]
  );
}

/** Everything is overtaken by fewer than `delayMax` later writes. Its own step decides, so shrinking keeps the rest. */
function delivered({ written, profiles }: GrownRoster, delayMax: number): Roster {
  const arrivals = written.flatMap((one, at) =>
    (mix32(one.pick, delayMax, 0) % 5 === 0 ? [1, 2] : [1]).map((copy) => {
      const chance = mix32(one.pick, delayMax, copy);
      return { one, at: at + (chance % delayMax), isRead: (chance >>> 16) % 4 === 0 };
    }),
  );
  const replica = Roster.create();
  for (const { one, isRead } of arrivals.sort((a, b) => a.at - b.at)) {
    if ("row" in one) replica.merge([one.row]);
    else replica.mergeProfile(one.profile);
    if (!isRead) continue;
    // Reading fills the caches, which later arrivals have to renew.
    replica.digest();
    replica.routing();
  }
  // A profile that comes before the admission of its bolt is dropped, and a later exchange brings it again.
  for (const profile of profiles) replica.mergeProfile(profile);
  return replica;
}

/** Merges whole states, as (a + (b + (c + (d + e)))). */
function mergedInGroups({ holdings, profiles }: GrownRoster): Roster {
  const reversed = profiles.toReversed();
  return holdings.reduceRight((others, holding) => {
    const own: RosterImage = { rows: holding.all(), waiting: [], profiles: reversed };
    const roster = Roster.restore(own);
    roster.merge(others.index.all());
    for (const profile of others.profiles()) roster.mergeProfile(profile);
    return roster;
  }, Roster.create());
}

/** All that can be read from a roster, by the words for it. Two rosters are equal if these are. */
function stateOf(roster: Roster): Record<string, unknown> {
  const view = roster.view();
  const rows = idsOf(roster.index.all());
  return {
    rows: [rows, roster.waitingCount(), roster.missingIds()],
    profiles: roster.profiles().map(({ message }) => roster.profileHash(message.origin)),
    spanner: [view.genesis, view.spannerId, view.founder, view.recoveryKey, view.recoveryKeys],
    members: [view.admitted, view.members, view.byId, view.orphans],
    "counting rows": [rows.filter((id) => view.counts(id)), view.countingHeads, view.undone],
    invites: [view.invites, view.consumedTokens],
    alarms: view.alarms,
    takeovers: view.fenced,
    policies: view.policies,
    pins: view.pins,
    standbys: [view.namings, view.standbys],
    "owners of hostnames": ownersOf(roster, historyHostnames),
    digest: roster.digest(),
  };
}

/** Deep equality, in which the order of maps and sets counts: it reaches lists and digests. */
function isSame(a: unknown, b: unknown): boolean {
  if (a === b || typeof a !== "object" || typeof b !== "object" || a === null || b === null) return a === b;
  const ours = partsOf(a);
  const theirs = partsOf(b);
  return ours.length === theirs.length && ours.every((part, at) => isSame(part, theirs[at]));
}

function partsOf(value: object): readonly unknown[] {
  if (Array.isArray(value)) return value as unknown[];
  return Symbol.iterator in value ? [...(value as Iterable<unknown>)] : (Object.values(value) as unknown[]);
}

function isLost({ message }: SignedProfile, roster: Roster): boolean {
  const held = roster.profile(message.origin)?.message;
  if (held === undefined) return roster.view().byId.has(message.origin);
  return (message.term - held.term || message.incarnation - held.incarnation || message.seq - held.seq) > 0;
}

function meansWhatTheModelSays(roster: Roster): boolean {
  const view = roster.view();
  const rows = roster.index.all().map(({ message }) => message);
  const model = MemberList.of(rows);
  if (model === null || rows.some(({ id }) => view.counts(id) !== model.counts(id))) return false;
  return isSame(
    view.members.map(({ id, patterns }) => [id, view.fenced.has(id), patterns.map((one) => [one.pattern, one.age.id])]),
    model.members.map(({ id, claims }) => [
      id,
      model.isFenced(id),
      claims.map((one) => [one.pattern, rows[one.age]?.id]),
    ]),
  );
}
