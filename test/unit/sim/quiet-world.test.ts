/** What a run costs while nothing happens: the requests between idle bolts, and the cheap look of the judges. */
import { expect, test } from "vitest";
import { playLines } from "../../support/play-lines.ts";

const world = [
  "name: quiet",
  "bolts: {count: 3, tier1: 5s, tier2: 1m}",
  "settle: 5m",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
];
/** The log records the use of the token. */
const enrollment = "  - {at: 20s, do: enroll, on: b1, hostname: web.b1.example.com}";
const restartBesideDead = ["  - {at: 40s, fault: stop, bolt: b3}", "  - {at: 45s, fault: crash, bolt: b1, until: 50s}"];

/** How often removal logs are compared in two idle minutes. */
function comparisons(steps: readonly string[]): number {
  let count = 0;
  playLines([...world, ...steps], {
    onRequest: (_bolt, request, atUs) => {
      const isComparison = "peer" in request && request.peer.type === "removal-digests";
      if (isComparison && atUs >= 200_000_000 && atUs < 320_000_000) count++;
    },
  });
  return count;
}

test("idle bolts compare their removal logs once in each tier 2 interval, and empty ones never", () => {
  expect([[], [enrollment], restartBesideDead].map(comparisons)).toEqual([0, 6, 0]);
});

test("the outline of a server says what its status says", () => {
  const steps = [
    "  - {at: 25s, do: publish, on: b1, says: one}",
    "  - {at: 26s, fault: disk-full, bolt: b2, until: 35s}",
  ];
  const lines = [...world, ...steps, "  - {at: 28s, do: publish, on: b2, says: two}", ...restartBesideDead];
  const seen = new Set<string>();
  playLines(lines, {
    onCheck: (atUs, run) => {
      for (const server of atUs < 70_000_000 ? run.world.processes : []) {
        const status = server.status();
        if (status === null) continue;
        const { phase, policy, storeFailed } = status;
        const links = new Set(status.bolts.filter(({ linkUp }) => linkUp === true).map(({ id }) => id));
        expect(server.outline()).toEqual({ phase, policy, storeFailed, links, isStalled: false });
        seen.add(`${links.size} links`).add(storeFailed === null ? "stores" : "fails");
      }
    },
  });
  expect([...seen]).toEqual(expect.arrayContaining(["1 links", "2 links", "fails"]));
});
