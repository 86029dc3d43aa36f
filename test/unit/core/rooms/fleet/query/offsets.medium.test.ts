/** Pages by their position in the list, between simulated bolts and in large fleets. */
import { expect, test } from "vitest";
import {
  fleetRow,
  isServedRow,
  type FleetRow,
  type FleetRowFields,
} from "../../../../../../src/core/fleet-model/fleet-row.ts";
import { FleetTree } from "../../../../../../src/core/fleet-model/fleet-tree.ts";
import { drifts, statuses } from "../../../../../../src/core/fleet-model/run-codec.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import { Random } from "../../../../../../src/core/kernel/random.ts";
import type { Hostname } from "../../../../../../src/core/pattern/hostname.ts";
import {
  allEnvoys,
  envoySorts,
  type EnvoyFilter,
  type EnvoyQuery,
} from "../../../../../../src/core/protocol/envoys.ts";
import { comparePositions, positionOf } from "../../../../../../src/core/protocol/envoy-order.ts";
import { rowMatcher } from "../../../../../../src/core/rooms/fleet/query/envoy-scan.ts";
import { groupingOf, nextStep, pageAt } from "../../../../../../src/core/rooms/fleet/query/offset-search.ts";
import { startTally, continueTally } from "../../../../../../src/core/rooms/fleet/query/row-tally.ts";
import { Roster } from "../../../../../../src/core/roster/roster.ts";
import { envoyIdOfName, idOf } from "../../../../../support/durable-writes.ts";
import { advance, askSim, listOf, listOrder, local } from "../../../../../support/sim-fleet.ts";
import { playLines } from "../../../../../support/play-lines.ts";

const three = [
  "name: three",
  "bolts: {count: 3, tier1: 5s, checkin: 5s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  '  - {at: 30s, do: enroll, on: b1, envoys: 12, hostname: "web{n}.b1.example.com"}',
  '  - {at: 30s, do: enroll, on: b1, envoys: 12, hostname: "app{n}.b2.example.com"}',
  '  - {at: 30s, do: enroll, on: b3, envoys: 12, hostname: "mix{n}.b3.example.com", beside: b1}',
  "  - {at: 40s, do: publish, on: b1, says: one}",
  "settle: 60s",
];

test("a page at an offset is that part of the list, in every order, with every filter and at a vector", () => {
  const verdict = playLines(three);
  const { vector } = listOf(verdict, "b2", { readPreference: local });
  const orders = envoySorts.flatMap((sort) => [false, true].map((descending) => ({ sort, descending })));
  for (const order of orders) {
    for (const given of [{}, { filter: { ...allEnvoys, hostname: "*1*" } }, { bolt: "b3" }, { at: vector }]) {
      const whole = listOf(verdict, "b2", { ...order, ...given, readPreference: local }).envoys;
      for (const offset of [0, 1, 7, whole.length - 1, whole.length, 1_000]) {
        const page = listOf(verdict, "b2", { ...order, ...given, readPreference: local, offset, limit: 5 });
        expect({ order, given, offset, envoys: page.envoys }).toEqual({
          order,
          given,
          offset,
          envoys: whole.slice(offset, offset + 5),
        });
        const next = listOf(verdict, "b1", { ...order, ...given, readPreference: local, cursor: page.next, limit: 5 });
        if (page.next !== null) expect(next.envoys).toEqual(whole.slice(offset + 5, offset + 10));
        else expect(offset + 5).toBeGreaterThanOrEqual(whole.length);
      }
    }
  }
});

test("for an offset no bolt is asked, and envoys of a dead one are where they are now", () => {
  const verdict = playLines(three);
  verdict.run.bolt("b3").crash(false);
  advance(verdict, 30);
  const began = verdict.run.world.loop.nowUs;
  const page = listOf(verdict, "b1", { offset: 30, readPreference: { source: null, maxAgeMs: null, fresh: false } });
  expect(verdict.run.world.loop.nowUs - began).toBeLessThan(200_000);
  expect(page.envoys.length).toBe(6);
  expect(page.complete).toBe(true);
  expect(page.bolts.map(({ source }) => source)).toEqual(["live", "cache", "cache"]);
  askSim(verdict, "b1", { type: "takeover", bolt: verdict.run.bolt("b3").id, dryRun: false });
  for (let second = 0; second < 90; second += 5) {
    const whole = listOf(verdict, "b1", { sort: "policy", readPreference: local }).envoys;
    const half = listOf(verdict, "b1", { sort: "policy", readPreference: local, offset: 18 }).envoys;
    expect({ whole: whole.length, half }).toEqual({ whole: 36, half: whole.slice(18) });
    advance(verdict, 5);
  }
  expect(listOf(verdict, "b1", { readPreference: local }).envoys.some(({ boltName }) => boltName === "b3")).toBe(false);
});

test("an offset beside a cursor or source=fanout is refused, and says what to leave out", () => {
  const verdict = playLines(three);
  const { next: cursor } = listOf(verdict, "b1", { limit: 5 });
  const ask = (over: Parameters<typeof listOrder>[0]): unknown =>
    askSim(verdict, "b1", listOrder({ offset: 5, ...over }));
  expect(ask({ cursor, readPreference: local })).toMatchObject({
    refusal: { code: "OFFSET_INVALID", value: "5", next: "leave out one of the two" },
  });
  expect(ask({})).toMatchObject({
    refusal: { code: "OFFSET_INVALID", next: "ask without source=fanout, or by cursor" },
  });
  expect(ask({ readPreference: local })).toMatchObject({ type: "envoys" });
});

const routing = Roster.create().routing();

/** Rows of one fleet in many chunks; hostnames of all fleets are mixed. */
function rowsOf(name: string, size: number, random: Random): FleetRow[] {
  return Array.from({ length: size }, (_, at) => {
    const lastRunMs = random.below(3) === 0 ? 0 : 1_800_000_000_000 + random.below(300_000);
    const fields: FleetRowFields = {
      envoy: envoyIdOfName(`${name}${at}`),
      hostname: `h${random.below(2_000)}.example.com` as Hostname,
      fence: 0,
      generation: 1,
      placedBy: "route",
      reachability: random.below(9) === 0 ? "offline" : "online",
      status: required(statuses[random.below(4)], "a status"),
      drift: required(drifts[random.below(3)], "a drift"),
      policyVersion: random.below(5),
      fingerprint: "",
      lastRun: 1,
      lastRunMs,
    };
    return fleetRow(fields);
  });
}

test("the row before an offset is found by counting, a part of the rows at a time, also among equal ones", () => {
  const random = new Random({ seed: 11, counter: 0 });
  const bolts = ["east", "west", "north"].map((name, place) => ({
    bolt: idOf(name),
    rows: rowsOf(name, 6_000 * place, random),
  }));
  const fleets = bolts.map(({ bolt, rows }) => ({ bolt, tree: FleetTree.of(rows) }));
  /** Takes the steps of the search, and ends with the position that the page follows. */
  const search = (query: EnvoyQuery, offset: number): EnvoyQuery["after"] => {
    let request = pageAt(query, offset);
    while (request.type === "offset") {
      const { filter, ...grouping } = groupingOf(request);
      const counted = fleets.map(({ bolt, tree }) => {
        const matcher = rowMatcher(filter, bolt, routing);
        const tally = startTally();
        while (tally.chunk < tree.chunks.length) {
          expect(continueTally(tally, tree, matcher, grouping, 2_000)).toBeLessThanOrEqual(2_000);
        }
        return { tree, counts: tally.counts, matches: matcher.matches };
      });
      request = nextStep(request, counted);
    }
    return request.type === "page" ? request.query.after : null;
  };
  const filters: Partial<EnvoyFilter>[] = [{}, { status: "failed" }, { hostname: "h1*", drift: "none" }];
  for (const sort of envoySorts) {
    for (const descending of [false, true]) {
      for (const over of filters) {
        const filter = { ...allEnvoys, ...over };
        const query: EnvoyQuery = { filter, sort, descending, after: null, limit: 50, at: null };
        const whole = bolts
          .flatMap(({ bolt, rows }) => rows.filter(rowMatcher(filter, bolt, routing).matches))
          .map((row) => positionOf(row, sort))
          .sort((a, b) => comparePositions(a, b, descending));
        for (const offset of [1, 2, random.below(whole.length), random.below(whole.length), whole.length]) {
          expect([sort, descending, over, offset, search(query, offset)]).toEqual([
            sort,
            descending,
            over,
            offset,
            offset === 0 ? null : whole[offset - 1],
          ]);
        }
        expect(search(query, whole.length + 9)).toEqual(whole.at(-1));
      }
    }
  }
  expect(fleets.every(({ tree }) => [...tree.rows()].every(isServedRow))).toBe(true);
});
