/** What a machine gets that enrolls long after its freeze began, and what the operator is told if that is nothing. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import { checksOf } from "../../../../../../sim/world/doctor.ts";
import { playLines } from "../../../../../support/play-lines.ts";
import { listOf } from "../../../../../support/sim-fleet.ts";

function publish(atS: number, edition: number): string {
  return `{at: ${atS}s, do: publish-crates, on: b1, says: v${atS}, edition: ${edition}, lines: [{match: "*", crates: [base, assets]}]}`;
}

const manyVersions = Array.from({ length: 22 }, (_, at) => publish(45 + at, 3));

/** Version 2 is frozen, unless the steps publish more before. The last bolt restarts, and then gets a new machine. */
function played(bolts: 1 | 2, steps: readonly string[]): Verdict {
  const all = [
    ...(bolts === 1 ? [] : ["{at: 0s, do: found, on: b1}", "{at: 70s, do: admit, bolts: [b2], by: b1}"]),
    publish(5, 1),
    publish(10, 2),
    "{at: 40s, do: freeze, on: b1}",
    ...steps,
    `{at: 90s, fault: crash, bolt: b${bolts}, until: 92s}`,
    `{at: 95s, do: enroll, on: b${bolts}, hostname: web1.b${bolts}.example.com}`,
  ];
  const head = `bolts: {count: ${bolts}, tier1: 5s, checkin: 5s, each: {b1: {standalone: ${bolts === 1}}}}`;
  const verdict = playLines(["name: frozen", head, "settle: 60s", "steps:", ...all.map((step) => `  - ${step}`)]);
  expect(verdict.violations.map(({ text }) => text)).toEqual([]);
  return verdict;
}

test.each([1, 2] as const)(
  "the frozen version and its files outlast 22 others and a restart, with %i bolts",
  (bolts) => {
    expect(listOf(played(bolts, manyVersions), "b1").envoys).toMatchObject([{ status: "converged", policyVersion: 2 }]);
  },
);

test("the frozen version comes with its own release", () => {
  const verdict = played(1, ["{at: 20s, do: set-authors, on: b1, keys: [anna, bob, carol], need: 1}", publish(50, 3)]);
  expect(listOf(verdict, "b1").envoys).toMatchObject([{ status: "converged", policyVersion: 3 }]);
});

test.each([
  ["a rollback has withdrawn", ['{at: 50s, do: rollback, on: b1, version: "1"}']],
  ["this bolt lacks", ['{at: 42s, do: rollback, on: b1, version: "1"}', ...manyVersions]],
  ["this bolt lacks", [publish(50, 3), "{at: 60s, do: lose-files, bolt: b1}"]],
  ["the list of authors", ["{at: 50s, do: set-authors, on: b1, keys: [anna, bob, carol], need: 1}"]],
])("a new machine gets nothing, and the check says: %s (%#)", (cause, steps) => {
  const verdict = played(1, steps);
  expect(listOf(verdict, "b1").envoys).toMatchObject([{ policyVersion: 0 }]);
  expect(checksOf(verdict.run.bolt("b1")).find(({ check }) => check === "freeze")?.says).toContain(`because ${cause}`);
});
