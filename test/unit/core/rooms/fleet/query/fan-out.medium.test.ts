/** Answers about all envoys by asking every bolt, between simulated bolts. */
import { expect, test } from "vitest";
import { FleetTree } from "../../../../../../src/core/fleet-model/fleet-tree.ts";
import { noFleet, type FleetHead } from "../../../../../../src/core/protocol/fleet.ts";
import { allEnvoys } from "../../../../../../src/core/protocol/envoys.ts";
import { askSim, fanOut, listOf, listOrder } from "../../../../../support/sim-fleet.ts";
import { playLines } from "../../../../../support/play-lines.ts";

const three = [
  "name: three",
  "bolts: {count: 3, tier1: 5s, checkin: 5s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  '  - {at: 30s, do: enroll, on: b1, envoys: 12, hostname: "web{n}.b1.example.com"}',
  '  - {at: 30s, do: enroll, on: b1, envoys: 12, hostname: "app{n}.b2.example.com"}',
  '  - {at: 30s, do: enroll, on: b1, envoys: 12, hostname: "db{n}.b3.example.com"}',
];
const quiet = "settle: 60s";

test("QU-1 any bolt tells all envoys, and of each bolt that it was asked now", () => {
  const verdict = playLines([...three, quiet]);
  expect(verdict.violations).toEqual([]);
  const lists = ["b1", "b2", "b3"].map((on) => listOf(verdict, on));
  for (const list of lists) {
    expect(list.envoys).toHaveLength(36);
    expect(list.complete).toBe(true);
    expect(list.bolts.map(({ name, source, ageMs, why }) => ({ name, source, ageMs, why }))).toEqual(
      ["b1", "b2", "b3"].map((name) => ({ name, source: "live", ageMs: 0, why: null })),
    );
    expect(list.envoys).toEqual(lists[0]?.envoys);
    expect(list.vector).toBe(lists[0]?.vector);
  }
  const names = lists[0]?.envoys.map(({ hostname }) => hostname) ?? [];
  expect(names).toEqual([...names].sort());
  expect(lists[0]?.envoys.every(({ hostname, boltName }) => hostname.includes(`.${boltName}.`))).toBe(true);
});

test("filters and orders hold over all bolts", () => {
  const verdict = playLines([
    ...three,
    "  - {at: 60s, do: reassign, on: b1, envoy: web3.b1.example.com, from: b1, to: b2}",
    "  - {at: 80s, do: drain, on: b1, bolt: b3, to: b1}",
    "  - {at: 120s, do: drain-order, on: b1, bolt: b3, order: activate}",
    quiet,
  ]);
  const list = (over: Parameters<typeof listOf>[2]): string[] =>
    listOf(verdict, "b2", over).envoys.map(({ hostname }) => hostname);
  expect(list({ filter: { ...allEnvoys, hostname: "app*" } })).toHaveLength(12);
  expect(list({ filter: { ...allEnvoys, hostname: "web3.b1.example.com" } })).toHaveLength(1);
  expect(list({ filter: { ...allEnvoys, misplaced: true } })).toHaveLength(12);
  expect(list({ filter: { ...allEnvoys, misplaced: true } }).every((name) => name.startsWith("db"))).toBe(true);
  expect(list({ filter: { ...allEnvoys, status: "failed" } })).toEqual([]);
  expect(list({ bolt: "b3" })).toEqual([]);
  expect(list({ bolt: "b2" })).toContain("web3.b1.example.com");
  expect(list({ descending: true })).toEqual(list({}).reverse());
});

test("QU-5 pages follow each other without a gap at any bolt, in any order", () => {
  const verdict = playLines([...three, quiet]);
  for (const sort of ["hostname", "status", "last-run"] as const) {
    for (const descending of [false, true]) {
      const all = listOf(verdict, "b1", { sort, descending }).envoys.map(({ envoy }) => envoy);
      expect(new Set(all).size).toBe(36);
      const paged: string[] = [];
      let cursor: string | null = null;
      for (let page = 0; page < 20; page++) {
        const answer = listOf(verdict, `b${1 + (page % 3)}`, { sort, descending, cursor, limit: 7 });
        expect(answer.envoys.length).toBeLessThanOrEqual(7);
        paged.push(...answer.envoys.map(({ envoy }) => envoy));
        cursor = answer.next;
        if (cursor === null) break;
      }
      expect(paged).toEqual(all);
    }
  }
});

test("a cursor, a vector, a pattern or a bolt that is none is refused with its code", () => {
  const verdict = playLines([...three, quiet]);
  const code = (over: Parameters<typeof listOrder>[0]): string => {
    const answer = askSim(verdict, "b1", listOrder(over));
    return answer.type === "refused" ? answer.refusal.code : answer.type;
  };
  const cursor = listOf(verdict, "b1", { limit: 5 }).next;
  expect(code({ cursor: "00" })).toBe("CURSOR_INVALID");
  expect(code({ cursor: "zz" })).toBe("CURSOR_INVALID");
  expect(code({ cursor, descending: true })).toBe("CURSOR_INVALID");
  expect(code({ cursor })).toBe("envoys");
  expect(code({ at: "b1:1.2" })).toBe("VECTOR_INVALID");
  expect(code({ filter: { ...allEnvoys, hostname: "[" } })).toMatch(/INVALID/u);
  expect(code({ bolt: "b9" })).toBe("BOLT_UNKNOWN");
});

test("QU-1 who does not answer is named, and the next page does not wait for it again", () => {
  const verdict = playLines([...three, quiet]);
  const { world } = verdict.run;
  verdict.run.bolt("b3").crash(false);
  const first = listOf(verdict, "b1", { limit: 5 });
  expect(first.complete).toBe(false);
  const [, , b3] = first.bolts;
  expect(b3).toMatchObject({ name: "b3", why: "unreachable" });
  expect(b3?.source).not.toBe("live");
  const before = world.loop.nowUs;
  let { next } = first;
  for (let page = 2; page <= 5; page++) {
    const later = listOf(verdict, "b1", { limit: 5, cursor: next });
    expect(later).toMatchObject({
      complete: false,
      bolts: [{}, {}, { source: b3?.source, why: "it did not answer before" }],
    });
    ({ next } = later);
  }
  expect(world.loop.nowUs - before).toBeLessThanOrEqual(800_000);
});

test("one envoy is found by name, by key and by the beginning of a key, at any bolt", () => {
  const verdict = playLines([...three, quiet]);
  const show = (envoy: string): unknown => askSim(verdict, "b2", { type: "envoy-show", envoy, readPreference: fanOut });
  const shown = show("web3.b1.example.com");
  expect(shown).toMatchObject({ type: "envoy", complete: true, envoy: { boltName: "b1" } });
  const { envoy, token } = shown as { envoy: { envoy: string }; token: string };
  expect(token).toMatch(/^[0-9a-f]{64}$/u);
  expect(show(envoy.envoy)).toMatchObject({ envoy: { hostname: "web3.b1.example.com" } });
  expect(show(envoy.envoy.slice(0, 20))).toMatchObject({ envoy: { hostname: "web3.b1.example.com" } });
  expect(show("nobody.example.com")).toMatchObject({ refusal: { code: "ENVOY_UNKNOWN" } });
});

test("QU-2 at the versions that an answer tells, later questions give the same envoys from every bolt", () => {
  const verdict = playLines([...three, quiet]);
  const first = listOf(verdict, "b1");
  askSim(verdict, "b1", {
    type: "reassign",
    envoy: "web3.b1.example.com",
    from: "b1",
    to: "b2",
    dryRun: false,
  });
  verdict.run.world.run(verdict.run.world.loop.nowUs + 30_000_000);
  expect(listOf(verdict, "b2").vector).not.toBe(first.vector);
  // Only the present facts are kept, so an answer at a vector has none.
  const withoutFacts = first.envoys.map((envoy) => ({ ...envoy, facts: undefined }));
  for (const on of ["b1", "b2", "b3"]) {
    const again = listOf(verdict, on, { at: first.vector });
    expect(again).toMatchObject({ complete: true, vector: first.vector });
    expect(again.envoys.map((envoy) => ({ ...envoy, misplaced: false }))).toEqual(withoutFacts);
  }
});

test("every bolt is told version and root of every fleet, and they change with it", () => {
  expect(noFleet.root).toBe(FleetTree.empty.root());
  const verdict = playLines([...three, quiet]);
  const b1 = verdict.run.bolt("b1");
  const b2 = verdict.run.bolt("b2");
  const told = (): FleetHead | undefined => b2.bolt()?.beaconOf(b1.id)?.message.fleet;
  const own = b1.bolt()?.fleetRows;
  expect(told()).toEqual({ version: own?.version.version, root: own?.tree.root() });
  expect(own?.tree.size).toBe(12);
  const before = told();
  askSim(verdict, "b1", { type: "reassign", envoy: "web3.b1.example.com", from: "b1", to: "b2", dryRun: false });
  verdict.run.world.run(verdict.run.world.loop.nowUs + 30_000_000);
  expect(told()?.root).not.toBe(before?.root);
  expect(told()?.version).toBeGreaterThan(before?.version ?? 0);
  expect(b1.bolt()?.fleetRows?.tree.size).toBe(11);
});
