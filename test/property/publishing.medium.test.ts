/** Schedules of publishing over a whole spanner: splits, crashes between effects, and one policy in the end. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Verdict } from "../../sim/play/play.ts";
import { playLines } from "../support/play-lines.ts";

function play(seed: number, ...lines: string[]): Verdict {
  return playLines(lines, { seed });
}

const four = [
  "name: four",
  "bolts: {count: 4, tier1: 5s, tier2: 30s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}",
];
const end = ["expect:", "  - {finally: {that: one policy everywhere}}", "settle: 150s"];

const deeds = fc.array(
  fc.record({
    at: fc.integer({ min: 60, max: 150 }),
    on: fc.integer({ min: 1, max: 4 }),
    does: fc.constantFrom("publish", "publish", "rollback", "crash"),
    word: fc.constantFrom("one", "two", "three"),
  }),
  { minLength: 2, maxLength: 8 },
);

test("PO-7 whatever is published where, during splits and crashes, one policy is live everywhere in the end", async () => {
  await fc.assert(
    fc.property(deeds, fc.boolean(), fc.nat({ max: 1_000 }), (some, splits, seed) => {
      const steps = some.map(({ at, on, does, word }) => {
        if (does === "crash") return `  - {at: ${at}s, fault: crash, bolt: b${on}, until: ${at + 20}s}`;
        if (does === "rollback") return `  - {at: ${at}s, do: rollback, on: b${on}, version: "1"}`;
        return `  - {at: ${at}s, do: publish, on: b${on}, says: ${word}}`;
      });
      const split = splits ? ["  - {at: 70s, fault: partition, groups: [[b1, b2], [b3, b4]], until: 160s}"] : [];
      const verdict = play(seed, ...four, "  - {at: 50s, do: publish, on: b1, says: zero}", ...split, ...steps, ...end);
      expect(verdict.violations).toEqual([]);
    }),
    { numRuns: 25 },
  );
});

test("PO-10 wherever the publisher dies, everyone has the old policy or everyone the new one", () => {
  const outcomes = new Set<string>();
  for (let number = 0; number < 16; number++) {
    const verdict = play(
      1,
      ...four,
      "  - {at: 40s, do: publish, on: b1, says: old}",
      `  - {at: 60s, fault: crash-at-effect, bolt: b1, number: ${number}, until: 90s}`,
      "  - {at: 61s, do: publish, on: b1, says: new, id: told}",
      ...end,
    );
    expect(verdict.violations).toEqual([]);
    const served = verdict.run.world.processes.map((process) => process.bolt()?.policy?.version ?? 0);
    expect(new Set(served).size, `death before effect ${number}`).toBe(1);
    if (verdict.run.answers.get("told") === "published") expect(served[0]).toBe(2);
    outcomes.add(String(served[0]));
  }
  expect([...outcomes].sort()).toEqual(["1", "2"]);
});

test("PO-9 wherever a bolt dies while it fetches a policy, it has it in the end", () => {
  for (let number = 0; number < 24; number += 2) {
    const verdict = play(
      1,
      ...four,
      `  - {at: 60s, fault: crash-at-effect, bolt: b4, number: ${number}, until: 70s}`,
      "  - {at: 60s, do: publish, on: b1, says: new}",
      ...end,
    );
    const served = verdict.run.world.processes.map((process) => process.bolt()?.policy?.version ?? 0);
    expect(served, `death before effect ${number}`).toEqual([1, 1, 1, 1]);
  }
});

test("PO-12 an envoy is not handed to a bolt with an older policy until it has caught up", () => {
  const verdict = play(
    1,
    ...four,
    "  - {at: 40s, do: publish, on: b1, says: old}",
    '  - {at: 50s, do: enroll, on: b1, hostname: "web{n}.b1.example.com"}',
    "  - {at: 80s, fault: disk-slow, bolt: b3, by: 30s, until: 200s}",
    "  - {at: 90s, do: publish, on: b1, says: new}",
    "  - {at: 95s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b3, id: early}",
    "  - {at: 300s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b3, id: late}",
    "settle: 60s",
  );
  expect(verdict.run.answers.get("early")).toBe("POLICY_BEHIND");
  expect(verdict.run.answers.get("late")).toBe("reassigned");
});
