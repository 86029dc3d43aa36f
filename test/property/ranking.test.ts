/** The ranking of fleets follows their changes, and always gives what a plain reading of its rule does. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { fleetRow, type SourcedRow, type FleetRow } from "../../src/core/fleet-model/fleet-row.ts";
import { FleetTree } from "../../src/core/fleet-model/fleet-tree.ts";
import { noHealth } from "../../src/core/fleet-model/run.ts";
import { Ranking, type ReportedFleet } from "../../src/core/rooms/fleet/query/machines/ranking.ts";
import type { BoltId, EnvoyId } from "../../src/core/kernel/id.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";

const bolts = ["a", "b", "c"] as BoltId[];
// Keys that end in 00 to 02 begin a chunk, so these fleets have several.
const envoys = [0, 1, 2, 3, 4].map((n) => String(n).padStart(64, "0") as EnvoyId);
const row = fc
  .record({
    envoy: fc.constantFrom(...envoys),
    hostname: fc.constantFrom(...(["web", "renamed"] as Hostname[])),
    fence: fc.nat(1),
    generation: fc.nat(2),
    placedBy: fc.constantFrom("route", "route", "nobody"),
  })
  .map((fields) => fleetRow({ ...noHealth, lastRun: 0, reachability: "online", ...fields }));
const edit = fc.record({
  bolt: fc.constantFrom(...bolts),
  standing: fc.constantFrom("active", "active", "fenced", "departed"),
  does: fc.constantFrom("put", "put", "put", "put", "drop", "drop", "nothing", "vanish"),
  row,
});

function winnerOf(envoy: EnvoyId, reports: ReadonlyMap<BoltId, ReportedFleet>) {
  const all = [...reports].flatMap(([bolt, { tree, standing }]) =>
    [...tree.rows()].flatMap((one) => (one.envoy === envoy ? { bolt, standing, row: one } : [])),
  );
  const isServed = all.some((one) => one.standing === "active" && one.row.placedBy !== "nobody");
  const rank = ({ bolt, row: one }: SourcedRow) => [one.fence, one.generation, one.placedBy, bolt, one.hostname].join();
  return all
    .filter(({ standing }) => !isServed || standing !== "departed")
    .sort((a, b) => (rank(a) < rank(b) ? 1 : -1))[0];
}

function expectRanked(ranking: Ranking, reports: ReadonlyMap<BoltId, ReportedFleet>): void {
  const winners = new Map(envoys.map((envoy) => [envoy, winnerOf(envoy, reports)]));
  for (const [envoy, winner] of winners) expect(ranking.rowOf(envoy)?.row).toBe(winner?.row);
  for (const [bolt, { tree }] of reports) {
    const rows = [...tree.rows()];
    const kept = rows.filter((one) => winners.get(one.envoy)?.row === one);
    expect(ranking.fleetOf(bolt).root()).toBe(FleetTree.of(kept).root());
    const taken = rows.filter((one) => one.placedBy !== "nobody" && winners.get(one.envoy)?.bolt !== bolt);
    expect([...ranking.takenFrom(bolt).values()].reduce((a, b) => a + b, 0)).toBe(taken.length);
  }
}

test("QU-120 each machine is in the one fleet with its highest placement, whatever was ranked before", async () => {
  const histories = fc.array(fc.array(edit, { maxLength: 4 }), { minLength: 10, maxLength: 20 });
  await fc.assert(
    fc.property(histories, (history) => {
      const ranking = new Ranking();
      const reports = new Map<BoltId, ReportedFleet>();
      for (const edits of history) {
        for (const { bolt, standing, does, row: one } of edits) {
          const changes = does === "nothing" ? [] : [{ before: one, after: does === "put" ? one : null }];
          if (does === "vanish") reports.delete(bolt);
          else reports.set(bolt, { standing, tree: (reports.get(bolt)?.tree ?? FleetTree.empty).with(changes) });
        }
        ranking.rank(reports);
        expectRanked(ranking, reports);
      }
    }),
  );
});

test("a large fleet is ranked as soon as one of its machines has moved", async () => {
  const [a, b] = bolts as [BoltId, BoltId];
  const first = {
    ...(await fc.sample(row, { numRuns: 1, seed: 1 }))[0],
    fence: 0,
    generation: 1,
    placedBy: "route",
  } as FleetRow;
  const rows = Array.from({ length: 20_001 }, (_, n) => ({ ...first, envoy: String(n).padStart(64, "0") as EnvoyId }));
  const reports = new Map<BoltId, ReportedFleet>([[a, { tree: FleetTree.of(rows), standing: "active" }]]);
  const ranking = new Ranking();
  ranking.rank(reports);
  expect([ranking.fleetOf(a).size, ranking.rowOf(first.envoy)?.bolt]).toEqual([20_001, a]);
  ranking.rank(new Map(reports).set(b, { tree: FleetTree.of([{ ...first, generation: 2 }]), standing: "active" }));
  expect([ranking.fleetOf(a).size, ranking.rowOf(first.envoy)?.bolt]).toEqual([20_000, b]);
});
