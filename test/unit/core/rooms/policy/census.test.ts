/** On how many machines of the spanner something leaves the policy. */
import { expect, test } from "vitest";
import { encodePolicy } from "../../../../../src/core/policy/codec.ts";
import type { Resource } from "../../../../../src/core/policy/resource.ts";
import { a } from "../../../../support/apply-catalog.ts";
import { checkIn } from "../../../../support/harness-agents.ts";
import { Harness } from "../../../../support/harness.ts";
import { planOf, RolloutHarness } from "../../../../support/rollout-harness.ts";
import { keyOf } from "../../../../support/toy-signatures.ts";

test("machines of other bolts count at once, a silent bolt is named, and old agents keep their jobs", () => {
  const harness = new Harness("b", "c", "d");
  harness.responders.set(keyOf("d"), ({ end }) => end({ ok: false, why: "unreachable", perhapsDone: false }));
  const b = harness.bolt("b");
  const c = harness.bolt("c");
  harness.link();
  const publish = (resources: readonly Resource[], dryRun = false): unknown => {
    const lines = [{ match: "*", crates: ["one"], variables: [] }];
    const policy = encodePolicy({ lines, crates: [{ name: "one", variables: [], resources }], sources: [] });
    return b.execute({ type: "config-publish", policy, comment: "", dryRun });
  };
  expect(publish([a("file"), a("cron")])).not.toHaveProperty("leaving");
  const of = (level: number): object => ({ software: { version: null, level } });
  checkIn(b, "own", of(3));
  checkIn(b, "own-old", of(2));
  checkIn(c, "other-old", of(2));
  for (let at = 0; at < 510; at++) checkIn(c, `other${at}`, of(3));
  const resources = [
    { resource: "file /file", machines: 513 },
    { resource: "cron job", machines: 2 },
  ];
  const leaving = { stays: { resources }, jobs: { count: 1, machines: 511 }, uncounted: ["d"] };
  for (const dryRun of [true, false]) expect(publish([], dryRun)).toMatchObject({ dryRun, leaving });
});

test("an abort names only what the canary's guard cannot revert", () => {
  const fleet = new RolloutHarness({ west: ["a", "b"] });
  const crates = [{ name: "one", variables: [], resources: [a("file"), a("cron"), a("package")] }];
  const lines = [{ match: "*", crates: ["one"], variables: [] }];
  const policy = encodePolicy({ lines, crates, sources: [], plan: planOf("a") });
  fleet.bolt("west").execute({ type: "config-publish", policy, comment: "", dryRun: false });
  fleet.pass(1);
  const stays = { resources: [{ resource: "package package", machines: 1 }] };
  expect(fleet.bolt("west").execute({ type: "rollout-abort", comment: "", dryRun: false })).toMatchObject({
    leaving: { stays, jobs: { count: 0 } },
  });
});
