/** How much of a fleet is looked at for one question, and how that is told. */
import { expect, test } from "vitest";
import { fleetRow } from "../../../../../../src/core/fleet-model/fleet-row.ts";
import { FleetTree } from "../../../../../../src/core/fleet-model/fleet-tree.ts";
import type { Hostname } from "../../../../../../src/core/pattern/hostname.ts";
import { rowMatcher, scanStart, continueScan } from "../../../../../../src/core/rooms/fleet/query/envoy-scan.ts";
import { Roster } from "../../../../../../src/core/roster/roster.ts";
import { allEnvoys, type EnvoyFilter } from "../../../../../../src/core/protocol/envoys.ts";
import { envoyIdOfName, idOf } from "../../../../../support/durable-writes.ts";

const tree = FleetTree.of(
  Array.from({ length: 300 }, (_, at) =>
    fleetRow({
      envoy: envoyIdOfName(`web${at}`),
      hostname: `web${at}.example.com` as Hostname,
      fence: 0,
      generation: 1,
      placedBy: "route",
      status: "converged",
      drift: "none",
      reachability: "online",
      policyVersion: 1,
      fingerprint: "",
      lastRun: 1,
      lastRunMs: 1,
    }),
  ),
);
const query = { sort: "hostname", descending: false, after: null, limit: 10, at: null } as const;

test("QU-4 what is looked at counts, also where nothing fits, so no step looks through every fleet", () => {
  const looked = (filter: Partial<EnvoyFilter>, budget = 40_000): readonly [boolean, number] => {
    const given = { ...allEnvoys, ...filter };
    const matcher = rowMatcher(given, idOf("east"), Roster.create().routing());
    const { progress, cost } = continueScan(scanStart, tree, { ...query, filter: given }, matcher, budget);
    return [progress.isDone, cost / matcher.cost];
  };
  expect(looked({ status: "failed" })).toEqual([true, 300]);
  expect(looked({ hostname: "example*" })).toEqual([true, 300]);
  // Chunks in which no hostname has this part cost as much as with the cheapest filter.
  expect(looked({ hostname: "db*" })).toEqual([true, 100]);
  expect(looked({ hostname: "db*" }, 100)[0]).toBe(false);
  expect(looked({ status: "failed" }, 100)).toEqual([false, 100]);
  expect(looked({})).toEqual([true, 11]);
});

test("QU-4 a scan that passes over chunks finds the rows of a plain list, in steps of any size", () => {
  for (const hostname of ["*b29*", "web1*9*", "web7.example.com", "web2?7*", "*[0-4]9.example.com", "*com*web*"]) {
    const filter = { ...allEnvoys, hostname };
    const matcher = rowMatcher(filter, idOf("east"), Roster.create().routing());
    const plain = [...tree.rows()].filter(matcher.matches);
    for (const descending of [false, true]) {
      for (const budget of [1, 70, 40_000]) {
        const asked = { ...query, filter, descending, limit: 300 };
        let progress = scanStart;
        while (!progress.isDone) ({ progress } = continueScan(progress, tree, asked, matcher, budget));
        expect(progress.kept).toEqual(descending ? plain.toReversed() : plain);
      }
    }
  }
});
