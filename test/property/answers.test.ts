/** Questions about envoys at one vector: every bolt answers the same bytes, from what it holds and by asking all. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { allEnvoys, envoySorts } from "../../src/core/protocol/envoys.ts";
import { fanOut, listOf, local, threeBolts, type ListOrder } from "../support/sim-fleet.ts";
import { playLines } from "../support/play-lines.ts";
import { sampled } from "../support/sampling.ts";

const names = ["b1", "b2", "b3"];
const fleet = [
  ...threeBolts,
  "  - {at: 60s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}",
  '  - {at: 70s, fault: agent-crash, envoys: "*1.b3.example.com"}',
  "settle: 60s",
];

const questions: fc.Arbitrary<Partial<ListOrder>> = fc.record({
  bolt: fc.constantFrom(null, null, ...names),
  sort: fc.constantFrom(...envoySorts),
  falling: fc.boolean(),
  limit: fc.integer({ min: 1, max: 130 }),
  filter: fc.record({
    hostname: fc.constantFrom(null, "*1*", "web*", "db7.b3.example.com"),
    status: fc.constantFrom(null, ["no-data", "failed"] as const),
    policyState: fc.constantFrom(null, "no-policy"),
    drift: fc.constant(null),
    reachability: fc.constantFrom(null, "online", "offline"),
    misplaced: fc.constantFrom(null, false, true),
    policyVersion: fc.constant(null),
  }),
});

test("QU-2 QU-5 any question at one vector has one answer, byte for byte, and so has the page after it", async () => {
  const verdict = playLines(fleet);
  expect(verdict.violations).toEqual([]);
  const { vector, envoys } = listOf(verdict, "b1", { readPreference: local, filter: allEnvoys });
  expect(envoys).toHaveLength(120);
  expect(new Set(envoys.map(({ reachability }) => reachability)).size).toBe(2);
  const answers = (question: Partial<ListOrder>): { readonly told: string; readonly next: string | null } => {
    const lists = names.flatMap((on) =>
      [local, fanOut].map((demand) => listOf(verdict, on, { ...question, readPreference: demand, at: vector })),
    );
    expect(lists.every(({ complete }) => complete)).toBe(true);
    const [told = "", ...others] = new Set(lists.map((list) => JSON.stringify([list.envoys, list.next, list.vector])));
    expect(others).toEqual([]);
    return { told, next: lists[0]?.next ?? null };
  };
  await fc.assert(
    fc.property(questions, (question) => {
      const { told, next } = answers(question);
      if (next !== null) expect(answers({ ...question, cursor: next }).told).not.toBe(told);
    }),
    { numRuns: sampled(100) },
  );
});
