/** The view against a slow reference, over generated row sets in every order of arrival, whole and with gaps. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { History } from "../../sim/fuzz/convergence/history.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import type { ServiceState } from "../../src/core/roster/profile.ts";
import { Roster } from "../../src/core/roster/roster.ts";
import type { Row, SignedRow } from "../../src/core/roster/row.ts";
import type { Routing } from "../../src/core/roster/routing.ts";
import type { Alarm, Contest, Member, PublishedPolicy, UndoneRow } from "../../src/core/roster/view.ts";
import { hostname, regexOf } from "../support/patterns.ts";
import { makeProfile } from "../support/roster-builder.ts";
import { keyOf } from "../support/toy-signatures.ts";
import { busyRosters } from "../support/roster-growth.ts";
import { mergeable } from "../../sim/fuzz/convergence/mergeable.ts";
import { ReferenceView } from "../../sim/fuzz/convergence/reference-view.ts";
import { sampled } from "../support/sampling.ts";

const pick = fc.nat({ max: 0xffff });

/** The view of a set of rows, in one form for the room and its reference. */
interface Meaning {
  readonly genesis: RowId | null;
  readonly spanner: readonly unknown[];
  readonly taken: readonly Member[];
  readonly members: readonly unknown[];
  readonly counting: readonly RowId[];
  readonly heads: readonly unknown[];
  readonly invites: readonly unknown[];
  readonly consumed: readonly RowId[];
  readonly orphans: readonly unknown[];
  readonly undone: readonly UndoneRow[];
  readonly alarms: readonly Alarm[];
  readonly fenced: readonly (readonly [BoltId, readonly RowId[]])[];
  readonly policies: readonly PublishedPolicy[];
  readonly pins: readonly (readonly [string, BoltId, RowId])[];
}

function meaningOf(roster: Roster): Meaning {
  const view = roster.view();
  const ids = roster.index.all().map(({ message }) => message.id);
  for (const [id, member] of view.byId) expect(member).toMatchObject({ id });
  for (const [mint, token] of view.invites) expect(token).toMatchObject({ mint });
  return {
    genesis: view.genesis,
    spanner: [view.spannerId, view.founder, view.recoveryKey],
    taken: view.admitted,
    members: view.members.map(({ id }) => id),
    counting: ids.filter((id) => view.counts(id)),
    heads: [...view.countingHeads],
    invites: [...view.invites.values()],
    consumed: [...view.consumedTokens],
    orphans: [...view.orphans.values()].sort((a, b) => (a.id < b.id ? -1 : 1)),
    undone: [...view.undone].sort((a, b) => ids.indexOf(a.row) - ids.indexOf(b.row)),
    alarms: view.alarms,
    fenced: [...view.fenced].sort(([a], [b]) => (a < b ? -1 : 1)),
    policies: view.policies,
    pins: [...view.pins]
      .map(([name, { bolt, row }]) => [name, bolt, row] as const)
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  };
}

function slowMeaningOf(rows: readonly Row[]): Meaning {
  const slow = ReferenceView.of(rows);
  const taken = slow.taken();
  return {
    genesis: slow.rows[0]?.id ?? null,
    spanner: ["test.spanner", slow.founder, slow.recoveryKey],
    taken,
    members: taken.filter(({ standing }) => standing.status === "member").map(({ id }) => id),
    counting: slow.rows.filter((row) => slow.counts(row)).map(({ id }) => id),
    heads: slow.countingHeads(),
    invites: slow.invites(),
    consumed: slow.consumedTokens(),
    orphans: slow.orphans(),
    undone: slow.undone(),
    alarms: slow.alarms(),
    fenced: slow.fenced(),
    policies: slow.policies(),
    pins: slow.pins(),
  };
}

/** A world and the rows that arrive: in any order, or as they were written. */
function arrivals(maxSteps: number, minShare: number): fc.Arbitrary<{ grown: History; order: readonly number[] }> {
  return busyRosters(maxSteps).chain((grown) => {
    const all = grown.rows.map((_, at) => at);
    const least = { minLength: Math.ceil(all.length * minShare) };
    const order = fc.oneof(fc.shuffledSubarray(all, least), fc.subarray(all, least));
    return fc.record({ grown: fc.constant(grown), order });
  });
}

const inOrder = (grown: History, order: readonly number[]): SignedRow[] => order.flatMap((at) => grown.rows[at] ?? []);
const messagesOf = (rows: readonly SignedRow[]): Row[] => rows.map(({ message }) => message);

test("VI-1 VI-2 VI-3 VI-4 VI-5 VI-6 VI-7 VI-8 VI-20 VI-22 in any order the view is that of the twin", async () => {
  await fc.assert(
    fc.property(arrivals(45, 1), ({ grown, order }) => {
      const rows = inOrder(grown, order);
      const roster = Roster.create();
      for (const row of rows) roster.merge([row]);
      expect(meaningOf(roster)).toEqual(slowMeaningOf(messagesOf(rows)));
    }),
    { numRuns: sampled(1_000) },
  );
});

test("VI-19 a view that is read after every row is that of the twin every time", async () => {
  await fc.assert(
    fc.property(arrivals(30, 0.9), ({ grown, order }) => {
      const roster = Roster.create();
      roster.merge(grown.rows.slice(0, 1));
      for (const row of inOrder(grown, order)) {
        if (roster.merge([row]).merged.length === 0) continue;
        expect(meaningOf(roster)).toEqual(slowMeaningOf(messagesOf(roster.index.all())));
      }
    }),
    { numRuns: sampled(500) },
  );
});

test("VI-13 the view of a set with gaps is that of the rows whose ancestry is whole", async () => {
  await fc.assert(
    fc.property(arrivals(45, 0.8), fc.array(pick, { maxLength: 4 }), ({ grown, order }, batches) => {
      const [genesis] = grown.rows;
      const rows = [...(genesis === undefined ? [] : [genesis]), ...inOrder(grown, order)];
      const roster = Roster.create();
      const cuts = [0, ...batches.map((at) => at % rows.length).sort((a, b) => a - b), rows.length];
      cuts.forEach((end, at) => {
        roster.merge(rows.slice(cuts[at - 1] ?? 0, end));
        if (end > 0) expect(meaningOf(roster)).toEqual(slowMeaningOf(mergeable(messagesOf(rows.slice(0, end)))));
      });
    }),
    { numRuns: sampled(600) },
  );
});

interface SlowClaim {
  readonly bolt: BoltId;
  readonly pattern: string;
  readonly isActive: boolean;
}

/** Every claim, oldest first, by plain sorting. */
function slowClaims(members: readonly Member[], states: ReadonlyMap<BoltId, string>): SlowClaim[] {
  const claims = members.flatMap(({ id, patterns }) => {
    return patterns.map((claimed) => ({ ...claimed, bolt: id, isActive: states.get(id) === "active" }));
  });
  return claims.sort((a, b) => a.age.rank - b.age.rank || (a.age.id < b.age.id ? -1 : a.age.id > b.age.id ? 1 : 0));
}

/** Contests without their witnesses, which must match both patterns. */
function contestsOf(routing: Routing): Omit<Contest, "witness">[] {
  return routing.contests().map(({ witness, ...contest }) => {
    expect(witness).toMatch(regexOf(contest.winnerPattern));
    expect(witness).toMatch(regexOf(contest.loserPattern));
    return contest;
  });
}

/** Patterns of grown worlds share a hostname when and only when they are one. */
function slowContests(active: readonly SlowClaim[]): Omit<Contest, "witness">[] {
  return active.flatMap(({ bolt: loser, pattern: loserPattern }, at) => {
    const older = active.slice(0, at).find((one) => one.bolt !== loser && one.pattern === loserPattern);
    return older === undefined ? [] : [{ winner: older.bolt, winnerPattern: older.pattern, loser, loserPattern }];
  });
}

function slowFenced(roster: Roster): BoltId[] {
  return ReferenceView.of(messagesOf(roster.index.all()))
    .fenced()
    .map(([bolt]) => bolt);
}

/** The bolt that a name is pinned to, or its successor; undefined when that is no active member. */
function slowPin(roster: Roster, host: string, states: ReadonlyMap<BoltId, string>): BoltId | undefined {
  const rows = messagesOf(roster.index.all());
  const pin = ReferenceView.of(rows)
    .pins()
    .find(([name]) => name === host)?.[1];
  let bolt = pin;
  for (const { id, admittedBy } of roster.view().admitted) {
    const row = roster.get(admittedBy)?.message;
    if (row?.body.kind === "leave" && row.origin === bolt) bolt = id;
  }
  return bolt !== undefined && states.get(bolt) === "active" ? bolt : undefined;
}

const hosts = ["a-1", "b-1", "c-1", "d-1", "e-1", "p0-1", "p1-1", "p2-1", "p3-1", "q-1"].map(hostname);
const wanted = ["q-*", "p0-*", "p1-*", "a-*"];
const someStates = fc.array(fc.constantFrom<ServiceState>("active", "active", "draining", "leaving"), { maxLength: 5 });

test("VI-15 VI-16 VI-22 owners, contests and overlaps are what a scan of all claims says", async () => {
  const seen = { pinned: 0 };
  await fc.assert(
    fc.property(busyRosters(60), someStates, (grown, some) => {
      const roster = Roster.create();
      roster.merge(grown.rows);
      const names = [..."abcde"].slice(0, some.length);
      const profiled = new Map(names.map((name, at) => [keyOf(name), some[at] ?? "active"]));
      for (const name of names) {
        if (!roster.index.knowsKey(keyOf(name))) continue;
        const state = profiled.get(keyOf(name)) ?? "active";
        expect(roster.mergeProfile(makeProfile(name, grown.genesis, { state }))).toBe(true);
      }
      const fenced = new Set(roster.index.size() === 0 ? [] : slowFenced(roster));
      const states = new Map<BoltId, string>(
        roster.view().members.map(({ id }) => [id, fenced.has(id) ? "fenced" : (profiled.get(id) ?? "active")]),
      );
      const claims = slowClaims(roster.view().members, states);
      const active = claims.filter(({ isActive }) => isActive);
      const routing = roster.routing();
      for (const host of hosts) {
        const matching = claims.filter(({ pattern }) => regexOf(pattern).test(host));
        expect(routing.claims(host).map(({ owner }) => owner.bolt)).toEqual(matching.map(({ bolt }) => bolt));
        const pinned = slowPin(roster, host, states);
        if (pinned !== undefined) seen.pinned++;
        expect(routing.route(host)?.owner.bolt).toBe(pinned ?? matching.find(({ isActive }) => isActive)?.bolt);
      }
      expect(contestsOf(routing)).toEqual(slowContests(active));
      const others = active.filter(({ bolt }) => bolt !== keyOf("a"));
      const pattern = wanted.find((text) => others.some((one) => one.pattern === text));
      const overlap = routing.overlapping(wanted, keyOf("a"));
      expect({ pattern: overlap?.pattern, bolt: overlap?.bolt }).toEqual({
        pattern,
        bolt: others.find((one) => one.pattern === pattern)?.bolt,
      });
    }),
    { numRuns: sampled(400) },
  );
  expect(seen.pinned).toBeGreaterThan(sampled(20));
});
